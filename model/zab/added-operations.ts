/*
 * Operations that a variant's own steps answer. One step invokes a read and another answers it, so the history
 * has the whole time in which the read may take effect. The model invokes a write when a leader proposes it.
 * That is the latest possible moment, so it makes the strictest history.
 */
import { disabled, ModelError, type Server } from "../specification/index.ts";
import {
  accepts,
  answerRead,
  answerWrite,
  invokeRead,
  isOwnWrite,
  loseRead,
  type OpenRead,
  type ReadOperation,
  type WithClient,
} from "./client-history.ts";
import { isSameZxid, type Log, type ZabZxid } from "./protocol/log.ts";
import { deliveredBy, type AnyZab, type Outcome } from "./protocol/state.ts";

/** A lost connection ends a process, so each read has its own: between the writers and the built-in reader. */
const firstProcess = 50;

/**
 * A client invokes a read at this server. Returns `disabled` if the server does not serve that client, if a
 * read waits there, or if `--reads` allows no more. The read ends without a response if the server stops
 * serving.
 */
export function beginRead(state: AnyZab, server: Server, operation: ReadOperation = "getData"): Outcome {
  const zab = withOperations(state, "beginRead");
  if (operation !== "getData" && operation !== "sync+getData")
    throw new ModelError(`beginRead takes "getData" or "sync+getData", and got ${JSON.stringify(operation)}`);
  if (zab.reads >= zab.addedReadsMax || zab.delivered[server] === null || zab.addedReads[server] !== null)
    return disabled;
  const isOwn = !zab.waiting.some(isOwnWrite) && !isClientReading(zab);
  if (isOwn && !accepts(zab, server)) return disabled;
  const open = { process: firstProcess + zab.reads, isOwn };
  zab.reads++;
  zab.addedReads[server] = open;
  invokeRead(zab, open, operation);
}

/**
 * The server answers its waiting read with the last write of `visible`, by default with what it has
 * delivered. Returns `disabled` if no read waits there.
 */
export function endRead(state: AnyZab, server: Server, visible?: Log): Outcome {
  const zab = withOperations(state, "endRead");
  const open = zab.addedReads[server];
  if (open === null) return disabled;
  zab.addedReads[server] = null;
  answerRead(zab, open, server, visible ?? deliveredBy(zab, server));
}

/** Whether a read waits at this server: `beginRead` has invoked it, and it has not ended. */
export function isReading(state: AnyZab, server: Server): boolean {
  return withOperations(state, "isReading").addedReads[server] !== null;
}

/** The write with this zxid gets its response. Returns `disabled` if no client waits for it. */
export function endWrite(state: AnyZab, zxid: ZabZxid): Outcome {
  const zab = withOperations(state, "endWrite");
  const open = zab.waiting.find(({ write }) => isSameZxid(zab.everProposed.at(write - 1)!.zxid, zxid));
  if (open === undefined) return disabled;
  // A leader may answer before anybody has logged the write.
  const term = zab.term[zab.leader[open.server] ?? open.server];
  const known =
    term?.awaits === "ACK"
      ? [...term.committed, ...term.open.map(({ transaction }) => transaction)]
      : [...zab.log[open.server]];
  const at = known.findIndex((each) => isSameZxid(each.zxid, zxid));
  if (at === -1) return disabled;
  answerWrite(zab, open, at + 1);
}

/** Ends the reads at servers that have stopped serving. */
export function loseReads(zab: WithClient, servers: readonly Server[]): void {
  for (const server of servers) {
    const open = zab.addedReads[server];
    if (open === null || zab.delivered[server] !== null) continue;
    zab.addedReads[server] = null;
    loseRead(zab, open, server);
  }
}

/** Whether the client waits for the response to a read. */
export function isClientReading(zab: WithClient): boolean {
  return (
    "addedReads" in zab && Object.values(zab.addedReads).some((open) => (open as OpenRead | null)?.isOwn)
  );
}

function withOperations(zab: AnyZab, caller: string): WithClient {
  if ("addedReadsMax" in zab) return zab as WithClient;
  const operation = caller === "endWrite" ? "setData" : "getData";
  throw new ModelError(`${caller} needs the variant's field operations: ["${operation}"]`);
}
