import type { ClientRequest, SubRequest } from "../../../model/index.ts";
import { createIfAbsent } from "../../clients/create-if-absent.ts";
import { ownSession } from "../../clients/own-session.ts";
import type { RunContext } from "../../clients/run-context.ts";
import type { Session } from "../../clients/session.ts";
import { javaProperty } from "./java-property.ts";
import { patience, turns } from "./turns.ts";

const root = "/zabcheck-large";
const paths = ["a", "b", "c"].map((name) => `${root}/${name}`);

/** The default of jute.maxbuffer: the longest request that a server accepts. */
export const requestBytesMax = 0xfffff;
/** A server keeps its last transactions in its heap, each several times. So there are only a few. */
export const roundsMax = 6;
const roundEveryMs = 2500;
const childrenInList = 500;

/** A write that makes something large, a read that returns it, and a write that takes it away. */
type Round = readonly [grow: ClientRequest, read: ClientRequest, shrink: ClientRequest];

export async function setUpLargeValues(session: Session): Promise<void> {
  for (const path of [root, ...paths]) await createIfAbsent(session, path, "");
}

/** Writes large values, and reads each through another server. None stays, which keeps snapshots small. */
export async function writeLargeValues(context: RunContext, timeMs: number): Promise<void> {
  const bytes = Math.min(requestBytesMax, javaProperty(context.cluster, "jute.maxbuffer") ?? Infinity);
  const session = ownSession(context, "large values", { patience });
  const rounds = [longestValue, longMulti, longList];
  const offset = context.random("large values").below(rounds.length);
  const count = Math.min(roundsMax, Math.ceil(timeMs / roundEveryMs));
  for await (const turn of turns(context, count, timeMs)) {
    const [grow, read, shrink] = rounds[(offset + turn) % rounds.length]!(bytes, turn);
    await session.perform(grow);
    session.move();
    await session.perform(read);
    let shrunk = await session.perform(shrink);
    while (shrunk.type === "info" && !context.stopping) shrunk = await session.perform(shrink);
  }
  await session.close();
}

function setData(path: string, data: string): SubRequest & ClientRequest {
  return { op: "setData", path, data, version: -1 };
}

/** No two parts of it are equal, so a part in the wrong place shows. */
function valueOf(bytes: number, name: string): string {
  return Array.from({ length: Math.ceil(bytes / 64) }, (_, part) => `${name}.${part}`.padEnd(64, "."))
    .join("")
    .slice(0, bytes);
}

/** A request of exactly `bytes`. */
function longestValue(bytes: number, turn: number): Round {
  const path = paths[0]!;
  // The xid, the type, two lengths and the version take four bytes each.
  const data = valueOf(bytes - 20 - path.length, String(turn));
  return [setData(path, data), { op: "getData", path }, setData(path, "")];
}

function longMulti(bytes: number, turn: number): Round {
  // This leaves room for the path and the headers of each part.
  const valueBytes = Math.floor(bytes / paths.length) - 50;
  const operations = paths.map((path, i) => setData(path, valueOf(valueBytes, `${turn}.${i}`)));
  return [
    { op: "multi", operations },
    { op: "getData", path: paths.at(-1)! },
    { op: "multi", operations: paths.map((path) => setData(path, "")) },
  ];
}

/** The history has each name four times, so the list takes only a quarter of `bytes`. */
function longList(bytes: number, turn: number): Round {
  const path = `${root}/list-${turn}`;
  const length = Math.floor((childrenInList * bytes) / requestBytesMax);
  const nameBytes = Math.floor(requestBytesMax / 4 / childrenInList);
  const children = Array.from({ length }, (_, child) => `${path}/${String(child).padEnd(nameBytes, "-")}`);
  const create = (each: string): SubRequest => ({ op: "create", path: each, data: "", mode: "persistent" });
  const remove = (each: string): SubRequest => ({ op: "delete", path: each, version: -1 });
  return [
    { op: "multi", operations: [path, ...children].map(create) },
    { op: "getChildren", path },
    { op: "multi", operations: [...children, path].map(remove) },
  ];
}
