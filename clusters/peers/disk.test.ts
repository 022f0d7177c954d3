import { expect, test } from "vitest";
import { type ZnodeTree, hexZxid } from "../../model/index.ts";
import { Deviation, type History, type Request, emptyHistory, setups } from "../../model/peers/index.ts";
import { snapshotOf } from "../protocol/disk/snapshot-writer.ts";
import { Addresses, realZxid } from "./addresses.ts";
import { Contents } from "./contents.ts";
import { DiskReader } from "./disk.ts";
import type { Network } from "./network.ts";

/* The tolerance "snapshots ahead of their logs". The files end at 1:2, and the server has applied more. */

const writes = [
  { kind: "createSession", session: 1 },
  { kind: "create", session: 1 },
  { kind: "createSession", session: 3 },
  { kind: "closeSession", session: 1 },
  { kind: "setData", session: 3 },
] as const;

type Change = (tree: ZnodeTree, contents: Contents) => void;

/** The snapshot has the tree after `applied` writes, of the `known` ones, with a change. */
function read(applied: number, known: number, change?: Change): string | number {
  const contents = new Contents(new Addresses(setups[0]!, {} as Network));
  const histories: History[] = [emptyHistory];
  for (const [at, fields] of writes.slice(0, known).entries()) {
    const write = { ...fields, number: at + 1, at: 1 } satisfies Request;
    histories.push({ ...emptyHistory, zxid: 11 + at, length: at + 1, previous: histories.at(-1)!, write });
    contents.name(11 + at, histories.at(-1)!);
    contents.sessionId(write.session);
  }
  const tree = contents.treeOf(histories[applied]!).copy();
  change?.(tree, contents);
  const files = new Map([[`version-2/snapshot.${hexZxid(realZxid(12)).slice(2)}`, snapshotOf(tree)]]);
  const reader = new DiskReader(contents);
  try {
    expect(reader.read(files, new Map()).written.history).toBe(histories[2]);
    return reader.snapshotsAhead.size;
  } catch (error) {
    if (error instanceof Deviation && "type" in error.seen) return `wrong ${error.seen.type}`;
    throw error;
  }
}

const header = { cxid: 0, zxid: realZxid(12), timeMs: 0 };
const withWrongData: Change = (tree, contents) =>
  tree.applyWithoutResponse(
    { ...header, session: contents.sessionId(1) },
    { type: "setData", path: "/a", data: "wrong", version: 0 },
  );
const withStranger: Change = (tree) =>
  tree.applyWithoutResponse({ ...header, session: "0x99" }, { type: "createSession", timeoutMs: 1 });
const withoutFirstSession: Change = (tree, contents) =>
  tree.applyWithoutResponse(
    { ...header, session: contents.sessionId(1) },
    { type: "closeSession", paths: [] },
  );

test.each<readonly [string, number, number, Change | undefined, string | number]>([
  ["just its own transactions", 2, 5, undefined, 0],
  ["a session that is created later", 3, 3, undefined, 1],
  ["no session where that ends later", 4, 4, undefined, 1],
  ["a later write", 5, 5, undefined, 1],
  ["a wrong znode beside that session", 3, 3, withWrongData, "wrong znode"],
  ["another session than the later one", 2, 3, withStranger, "wrong session"],
  ["no session where that never ends", 2, 3, withoutFirstSession, "wrong session"],
])("a snapshot with %s", (_, applied, known, change, expected) => {
  expect(read(applied, known, change)).toBe(expected);
});
