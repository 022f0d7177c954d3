import { latestFeatures, hexZxid } from "../../model/index.ts";
import type { EmbeddedServer } from "../embedded/server.ts";
import type { ClientSocket } from "./client-socket.ts";

/** What the four-letter words report about one server. */
export interface WordContext {
  readonly server: EmbeddedServer;
  readonly port: number;
  readonly clients: ReadonlySet<ClientSocket>;
}

const version = `${latestFeatures.version}-zabcheck`;

/**
 * ZooKeeper's responses to four-letter words, by word. Differs: latencies are not measured and shown as 0,
 * and `mntr` has only the values that mean something here.
 */
const responses: { readonly [word: string]: (context: WordContext) => string } = {
  ruok: () => "imok",
  isro: () => "rw",
  srvr: (context) => ifServing(context, () => status(context)),
  stat: (context) => ifServing(context, () => status(context, `Clients:\n${connections(context)}\n`)),
  cons: (context) => ifServing(context, () => `${connections(context)}\n`),
  conf: (context) => ifServing(context, () => configuration(context)),
  envi: () => `Environment:\nzookeeper.version=${version}\nhost.name=localhost\n`,
  mntr: (context) => ifServing(context, () => monitored(context)),
  dump: (context) => ifServing(context, () => sessions(context)),
  wchs: (context) => ifServing(context, () => `Total watches:${context.server.tree.watchCount}\n`),
};

export const wordBytes = 4;

export function isWord(text: string): boolean {
  return Object.hasOwn(responses, text);
}

export function respondToWord(word: string, context: WordContext): string {
  return responses[word]?.(context) ?? "";
}

function ifServing(context: WordContext, respond: () => string): string {
  return context.server.role === "none"
    ? "This ZooKeeper instance is not currently serving requests\n"
    : respond();
}

/** The response to `srvr`. For `stat`, `clientList` comes after its first line. */
function status(context: WordContext, clientList = ""): string {
  const { server } = context;
  const lines = [
    "Latency min/avg/max: 0/0.0/0",
    `Received: ${total(context, "received")}`,
    `Sent: ${total(context, "sent")}`,
    `Connections: ${context.clients.size}`,
    `Outstanding: ${total(context, "queued")}`,
    `Zxid: ${hexZxid(server.tree.tree.lastProcessedZxid)}`,
    `Mode: ${server.role}`,
    `Node count: ${nodeCount(server)}`,
  ];
  return `Zookeeper version: ${version}\n${clientList}${lines.join("\n")}\n`;
}

/** One line for each client: " /127.0.0.1:50312[1](queued=0,recved=3,sent=3,sid=0x100,to=4000)". */
function connections({ clients }: WordContext): string {
  let text = "";
  for (const { address, session, timeoutMs, queued, received, sent } of clients) {
    const fields = [`queued=${queued}`, `recved=${received}`, `sent=${sent}`];
    const hasSession = session !== "";
    if (hasSession) fields.push(`sid=${session}`, `to=${timeoutMs}`);
    text += ` /${address}[1](${fields.join(",")})\n`;
  }
  return text;
}

function configuration({ server, port }: WordContext): string {
  const { tickMs, maxSessionTimeoutMs, initLimitTicks, syncLimitTicks } = server.timing;
  return [
    `clientPort=${port}`,
    `tickTime=${tickMs}`,
    `minSessionTimeout=${2 * tickMs}`,
    `maxSessionTimeout=${maxSessionTimeoutMs}`,
    `serverId=${server.id + 1}`,
    `initLimit=${initLimitTicks}`,
    `syncLimit=${syncLimitTicks}`,
    "",
  ].join("\n");
}

/** The response to `mntr`, with lines such as "zk_znode_count\t5". */
function monitored(context: WordContext): string {
  const { server, clients } = context;
  const { tree } = server.tree;
  const ephemerals = [...tree.sessions.keys()].reduce((sum, each) => sum + tree.ephemeralsOf(each).size, 0);
  const values = {
    version,
    server_state: server.role,
    ephemerals_count: ephemerals,
    num_alive_connections: clients.size,
    outstanding_requests: total(context, "queued"),
    znode_count: nodeCount(server),
    global_sessions: tree.sessions.size,
    packets_received: total(context, "received"),
    packets_sent: total(context, "sent"),
    watch_count: server.tree.watchCount,
    uptime: Math.floor(server.now() / 1e6),
  };
  return Object.entries(values)
    .map(([name, value]) => `zk_${name}\t${value}\n`)
    .join("");
}

/**
 * The response to `dump`:
 *
 *     SessionTracker dump:
 *     Global Sessions(1):
 *     0x100   4000ms
 *     ephemeral nodes dump:
 *     Sessions with Ephemerals (1):
 *     0x100:
 *             /lock
 */
function sessions({ server }: WordContext): string {
  const { tree } = server.tree;
  const lines = ["SessionTracker dump:", `Global Sessions(${tree.sessions.size}):`];
  for (const [session, timeoutMs] of tree.sessions) lines.push(`${session}\t${timeoutMs}ms`);

  const owners = [...tree.sessions.keys()].filter((session) => tree.ephemeralsOf(session).size > 0);
  lines.push("ephemeral nodes dump:", `Sessions with Ephemerals (${owners.length}):`);
  for (const owner of owners) {
    lines.push(`${owner}:`);
    for (const path of tree.ephemeralsOf(owner)) lines.push(`\t${path}`);
  }
  return `${lines.join("\n")}\n`;
}

/** ZooKeeper counts the root twice. */
function nodeCount(server: EmbeddedServer): number {
  return server.tree.tree.size + 1;
}

function total({ clients }: WordContext, what: "received" | "sent" | "queued"): number {
  return [...clients].reduce((sum, client) => sum + client[what], 0);
}
