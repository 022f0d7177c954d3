import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { createServer } from "node:tls";
import { expect, onTestFinished, test } from "vitest";
import { startProcess } from "../../../results/testing/index.ts";
import { asUser, stranger } from "../../../clusters/testing/index.ts";
import { refusalOfOtherUser } from "./admission.ts";
import { ClientNetwork } from "./client-network.ts";
import { launchOnce } from "./launch.ts";

/** The user to whom nodes change. */
const service = stranger + 1;

/** A relay to a server that tells a secret to whoever has its key. */
async function relay(host = "127.0.0.1") {
  const psk = Buffer.from("the user's key");
  const server = createServer({ pskCallback: () => psk }, (socket) =>
    socket.on("error", () => {}).end("secret"),
  );
  const seen = { connections: 0, notes: [] as string[] };
  server.on("connection", () => seen.connections++);
  await once(server.listen(0, "127.0.0.1"), "listening");
  const tls = { pskCallback: () => ({ psk, identity: "user" }), checkServerIdentity: () => undefined };
  const endpoint = { host: "127.0.0.1", port: (server.address() as AddressInfo).port, tls };
  const network = await ClientNetwork.open(new Map([["s1", endpoint]]), undefined, {
    listen: [{ host, port: 0 }],
    note: (line) => seen.notes.push(line),
  });
  onTestFinished(() => network.close().then(() => void server.close()));
  return { seen, client: `bash -c 'cat </dev/tcp/127.0.0.1/${network.ports[0]}'` };
}

const as = (uid: number, command: string): string => `${asUser(uid).join(" ")} ${command}`;

async function outside(command: string): Promise<string> {
  return (await startProcess("sh", ["-c", command]).ended).stdout;
}

async function node(command: string) {
  const handle = await launchOnce({ command, environment: {} });
  onTestFinished(() => handle.kill());
  return handle;
}

test("the user gets the keys; another one reaches no server, and is named once", async () => {
  const { seen, client } = await relay();
  expect(await outside(as(stranger, client))).toBe("");
  expect(await outside(as(stranger, client))).toBe("");
  expect(seen).toEqual({ connections: 0, notes: [expect.stringContaining(`from user ${stranger}`)] });
  expect(await outside(client)).toBe("secret");
});

test("an address that is not the loopback lets everybody in", async () => {
  const { client } = await relay("0.0.0.0");
  expect(await outside(as(stranger, client))).toBe("secret");
});

test.each([
  ["changes to another user", (client: string) => as(service, `env -i ${client}`)],
  [
    "leaves such a process behind",
    (client: string) => as(service, `env -i sh -c "(sleep 0.1; ${client}) &"`),
  ],
  ["starts such a daemon", (client: string) => as(service, `setsid --fork ${client}`)],
])("a node gets the keys if its command %s", async (name, commandOf) => {
  const { seen, client } = await relay();
  const heard = await text((await node(commandOf(client))).stdout);
  // Only root can read the variables by which a daemon is known.
  const canTell = !name.includes("daemon") || process.geteuid!() === 0;
  expect(heard, seen.notes.join("\n")).toBe(canTell ? "secret" : "");
});

test("a process of a node's user is no node, even with the node's mark", async () => {
  const { seen, client } = await relay();
  const { stdout, stdin } = await node(
    `echo $(env | grep ZABCHECK_PROCESS_); ${as(service, "sh -c 'echo; read x'")}`,
  );
  let printed = "";
  stdout.on("data", (bytes) => (printed += String(bytes)));
  await expect.poll(() => printed).toMatch(/=1\n\n$/);
  const marked = `sh -c "ulimit -S -w ${/\d{14}/.exec(printed)![0]}; ${printed.trim()} ${client}"`;
  expect(await outside(as(service, marked))).toBe("");
  expect(seen).toEqual({ connections: 0, notes: [expect.stringContaining(`user ${service}`)] });
  stdin.end();
});

const ofNode = { id: 1, isOfNode: true };
const other = { id: 2, isOfNode: false };

test.each([
  ["all its processes are of nodes", 7, [ofNode], undefined],
  ["it also has others", 7, [ofNode, other], expect.stringContaining("cannot tell")],
  ["it has no node", 7, [other], expect.stringContaining("not from a running node")],
  ["its processes are hidden", 7, [], expect.stringContaining("not from a running node")],
  ["it is root, and has a node", 0, [ofNode, other], undefined],
  ["it is root, and has no node", 0, [other], expect.stringContaining("not from a running node")],
])("a user whose sockets we may not see: %s", (_, uid, processes, refusal) => {
  expect(refusalOfOtherUser(uid, processes, () => undefined)).toEqual(refusal);
});
