import type { Stat } from "../../../../model/history/index.ts";
import { clientOwner, isSequential, ownerFor } from "../../../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../../../model/zxid.ts";
import type { KindOfChange } from "../../../verdicts/sentences/index.ts";
import { hasZxid } from "../../../support/zxids.ts";
import { forEachStat, lengthOf, type StatVisitor } from "../history/for-each-stat.ts";
import { isServerManaged } from "../history/server-managed.ts";
import { anyVersion, mayBeSameOwner, type ZnodeCall } from "../history/calls.ts";
import { changeByEvent, type ZookeeperHistory } from "../history/zookeeper-history.ts";
import { type UnansweredPart, type UnansweredWrite, UnansweredWrites } from "./unanswered.ts";

/** A change that an unknown transaction has made, according to a Stat or a watch event. */
export interface DatedChange {
  readonly type: KindOfChange;
  readonly path: string;
  readonly zxid: Zxid;
  /** The index of the event that shows it. */
  readonly shownAt: number;
  readonly stat?: Stat | undefined;
  readonly data?: string | null | undefined;
}

/** By zxid, and then by type and path. */
export type DatedChanges = ReadonlyMap<Zxid, ReadonlyMap<string, DatedChange>>;

/** Collects the changes at the zxids for which `isUnknown` is true. */
export function datedChangesOf(history: ZookeeperHistory, isUnknown: (zxid: Zxid) => boolean): DatedChanges {
  const changes = new Map<Zxid, Map<string, DatedChange>>();
  const add = (change: DatedChange): void => {
    if (isServerManaged(change.path)) return;
    const ofTransaction = changes.getOrInsertComputed(change.zxid, () => new Map<string, DatedChange>());
    const key = `${change.type} ${change.path}`;
    const before = ofTransaction.get(key);
    const saysMore = before === undefined || (before.data === undefined && change.data !== undefined);
    if (saysMore) ofTransaction.set(key, change);
  };
  const addStat: StatVisitor = (path, stat, { completedAt: shownAt }, data) => {
    const { czxid, mzxid, pzxid } = stat;
    if (isUnknown(czxid))
      add({ type: "created", path, zxid: czxid, shownAt, stat, data: mzxid === czxid ? data : undefined });
    if (mzxid > czxid && isUnknown(mzxid)) add({ type: "data", path, zxid: mzxid, shownAt, stat, data });
    if (pzxid > czxid && isUnknown(pzxid)) add({ type: "children", path, zxid: pzxid, shownAt });
  };
  history.answered.forEach((call) => forEachStat(call, addStat));
  for (const { type, path, zxid, index } of history.watches.filter(hasZxid)) {
    const change = changeByEvent[type];
    if (change !== undefined && isUnknown(zxid)) add({ type: change, path, zxid, shownAt: index });
  }
  return changes;
}

/** An unanswered write that is the only possible cause of a dated change. */
export interface PlacedWrite {
  readonly call: ZnodeCall;
  readonly zxid: Zxid;
  readonly shownAt: number;
  /** The path of each part; undefined if the number of a sequential znode is unknown. */
  readonly paths: readonly string[] | undefined;
}

export interface Placement {
  readonly placed: PlacedWrite[];
  /** The changes that no request can have made. */
  readonly unrequested: DatedChange[];
}

/**
 * In a whole history, each creation and each change of data needs a request. If only one can have made all
 * those of a transaction, it has that zxid. This narrows its bounds in `writes`. Nothing is guessed.
 */
export function placeWrites(
  changes: DatedChanges,
  writes: readonly UnansweredWrite[],
  floor: Zxid,
): Placement {
  const unanswered = new UnansweredWrites(writes);
  const used = new Set<UnansweredWrite>();
  const placement: Placement = { placed: [], unrequested: [] };
  for (const zxid of [...changes.keys()].filter((each) => each >= floor).sort((a, b) => a - b)) {
    const shown = [...changes.get(zxid)!.values()].filter(
      ({ type }) => type === "created" || type === "data",
    );
    const causes = shown.map((change) =>
      unanswered
        .find(change.type === "created" ? "create" : "setData", change.path)
        .filter((cause) => !used.has(cause.write) && canMake(cause, change)),
    );
    let fitting = [...new Set(causes[0]?.map(({ write }) => write))];
    const unrequested = shown.find((_, at) => {
      const ofChange = new Set(causes[at]!.map(({ write }) => write));
      fitting = fitting.filter((write) => ofChange.has(write));
      return fitting.length === 0;
    });
    if (unrequested !== undefined) placement.unrequested.push(unrequested);

    // If only overtaken writes fit, one of them was late, which `client-order` reports.
    const inOrder = fitting.filter(({ upTo }) => zxid <= upTo);
    const write = inOrder[0] ?? fitting.at(-1);
    if (write === undefined || inOrder.length > 1) continue;
    used.add(write);
    write.after = zxid - 1;
    write.upTo = zxid;
    const paths = pathsOf(write, shown, causes);
    placement.placed.push({ call: write.call, zxid, shownAt: shown[0]!.shownAt, paths });
  }
  return placement;
}

function canMake({ write, part }: UnansweredPart, { zxid, shownAt, stat, data }: DatedChange): boolean {
  if (zxid <= write.after || shownAt < write.call.invokedAt) return false;
  if (stat === undefined || (part.op !== "create" && part.op !== "setData")) return true;
  if (part.op === "create") {
    const owner = clientOwner(ownerFor(part.mode, write.call.session, part.ttlMs));
    if (!mayBeSameOwner(owner, stat.ephemeralOwner)) return false;
    // A later write, or a later part of the same multi, has replaced its data.
    if (stat.mzxid > zxid || stat.version !== 0) return true;
  } else if (part.version > anyVersion && stat.version !== ((part.version + 1) | 0)) return false;
  return data === undefined
    ? (lengthOf(part.data) ?? stat.dataLength) === stat.dataLength
    : data === part.data;
}

/** `causes` has the parts that can have made each of the `shown` changes. */
function pathsOf(
  write: UnansweredWrite,
  shown: readonly DatedChange[],
  causes: readonly (readonly UnansweredPart[])[],
): readonly string[] | undefined {
  const { parts } = write.call;
  const sequential = parts.filter((part) => part.op === "create" && isSequential(part.mode));
  if (sequential.length === 0) return parts.map(({ path }) => path);
  const numbered = shown.find(({ path }, at) =>
    causes[at]!.every((cause) => cause.write !== write || cause.part.path !== path),
  );
  if (numbered === undefined || sequential.length > 1) return undefined;
  return parts.map((part) => (part === sequential[0] ? numbered.path : part.path));
}
