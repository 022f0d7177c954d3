import type { Stat } from "../../../model/history/index.ts";
import {
  countFrom,
  nodeName,
  noOwner,
  parentPath,
  sequenceNumber,
} from "../../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../../model/zxid.ts";
import { firstAtLeast } from "../../ascending.ts";
import type { Step } from "../history/steps.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import { forEachStat, type StatVisitor } from "./implied-transactions.ts";
import type { SessionLives } from "./session-lives.ts";
import type { UnansweredWrite } from "./unanswered-writes.ts";

/** The versions of one path's data that answers show, in the order of the zxids that made them. */
interface Versions {
  readonly mzxids: Zxid[];
  readonly czxids: Zxid[];
  readonly versions: number[];
}

/** The lists of one node's children that answers show, in the order of their zxids. */
interface ChildLists {
  zxids: Zxid[];
  names: (readonly string[])[];
}

/** A node in the replay for which a change is considered. */
interface ReplayedNode {
  readonly czxid: Zxid;
  readonly version: number;
}

/**
 * What later responses show, as seen from the current position of the replay: the versions that a node's data
 * will have, and how long the node will exist. An unseen transaction that contradicts this cannot have
 * happened here, because no continuation would explain those responses.
 */
export class LaterEvidence {
  readonly #versions = new Map<string, Versions>();
  /** By path and czxid: the greatest zxid at which that node was seen. */
  readonly #lastSeen = new Map<string, Map<Zxid, Zxid>>();
  readonly #lists = new Map<string, ChildLists>();
  /** Paths that a client tried to delete. */
  readonly #deletedByClients: ReadonlySet<string>;
  readonly #sessions: SessionLives;

  readonly #written = new Set<string>();
  readonly #deleted = new Set<string>();
  readonly #latest = new Map<string, Stat>();

  /** Keeps only what matters for the unanswered writes and the ends of sessions. */
  constructor(
    { answered, deletedPaths }: Pick<ZookeeperHistory, "answered" | "deletedPaths">,
    candidates: readonly UnansweredWrite[],
    sessions: SessionLives,
  ) {
    this.#sessions = sessions;
    this.#deletedByClients = deletedPaths;
    for (const { requests } of candidates) {
      for (const { op, path } of requests) {
        if (op === "setData") this.#written.add(path);
        else if (op === "delete") this.#deleted.add(path);
      }
    }
    for (const step of answered) {
      forEachStat(step, this.#visitStat);
      this.#addList(step);
    }
    for (const versions of this.#versions.values()) sortByMzxid(versions);
    for (const lists of this.#lists.values()) sortByZxid(lists);
  }

  readonly #visitStat: StatVisitor = (path, stat, { zxid }) => {
    if (stat.ephemeralOwner !== noOwner || this.#deleted.has(path)) this.#markAlive(path, stat.czxid, zxid);
    if (!this.#written.has(path)) return;
    const last = this.#latest.get(path);
    if (last === stat) return;
    this.#latest.set(path, stat);
    this.#addVersion(path, stat.mzxid, stat.czxid, stat.version);
  };

  /** True if another change of the data at `zxid` does not contradict the versions that are seen later. */
  mayChangeData(path: string, node: ReplayedNode, zxid: Zxid): boolean {
    const known = this.#versions.get(path);
    if (known === undefined) return true;
    const next = firstAtLeast(known.mzxids, zxid);
    if (known.czxids[next] !== node.czxid) return true;
    const version = known.versions[next] as number;
    const changes = countFrom(node.version, version);
    return known.mzxids[next] === zxid ? changes === 1 : changes > 1;
  }

  /** True if the node may be gone from `zxid` on. */
  mayDelete(path: string, node: ReplayedNode, zxid: Zxid): boolean {
    if ((this.#lastSeen.get(path)?.get(node.czxid) ?? 0) >= zxid) return false;
    return !isSequentialName(path) || this.#isListed(path, zxid) !== true;
  }

  /**
   * True if the session can have created the sequential ephemeral node at `zxid`. The node must disappear
   * when the session ends or when a client deletes it, and not before.
   */
  mayOwn(path: string, session: string, zxid: Zxid): boolean {
    const lists = this.#lists.get(parentPath(path));
    if (lists === undefined) return true;
    const name = nodeName(path);
    let at = firstAtLeast(lists.zxids, zxid);
    if (at === lists.zxids.length) return true;
    while (at < lists.zxids.length && (lists.names[at] as readonly string[]).includes(name)) at++;
    const seenAt = at === 0 ? 0 : (lists.zxids[at - 1] as Zxid);
    const goneAt = lists.zxids[at] ?? Infinity;
    if (this.#sessions.endedBefore(session) <= seenAt) return false;
    return this.#sessions.lastAlive(session) < goneAt || this.#deletedByClients.has(path);
  }

  /**
   * True if the first list of the siblings from `zxid` on contains the node; undefined if there is no such
   * list.
   */
  #isListed(path: string, zxid: Zxid): boolean | undefined {
    const lists = this.#lists.get(parentPath(path));
    return lists?.names[firstAtLeast(lists.zxids, zxid)]?.includes(nodeName(path));
  }

  #addList({ path, zxid, children }: Step): void {
    if (children === undefined || zxid <= 0) return;
    let lists = this.#lists.get(path);
    if (lists === undefined) this.#lists.set(path, (lists = { zxids: [], names: [] }));
    lists.zxids.push(zxid);
    lists.names.push(children);
  }

  #addVersion(path: string, mzxid: Zxid, czxid: Zxid, version: number): void {
    let known = this.#versions.get(path);
    if (known === undefined) this.#versions.set(path, (known = { mzxids: [], czxids: [], versions: [] }));
    known.mzxids.push(mzxid);
    known.czxids.push(czxid);
    known.versions.push(version);
  }

  #markAlive(path: string, czxid: Zxid, zxid: Zxid): void {
    const lives = this.#lastSeen.get(path) ?? new Map<Zxid, Zxid>();
    this.#lastSeen.set(path, lives.set(czxid, Math.max(zxid, lives.get(czxid) ?? 0)));
  }
}

/** True for the name of a sequential node. It never occurs again while its parent exists. */
function isSequentialName(path: string): boolean {
  return sequenceNumber(path) !== undefined;
}

function sortByMzxid(versions: Versions): void {
  const order = sortedIndexes(versions.mzxids);
  for (const list of [versions.mzxids, versions.czxids, versions.versions]) {
    const sorted = order.map((at) => list[at] as number);
    for (let i = 0; i < sorted.length; i++) list[i] = sorted[i] as number;
  }
}

function sortByZxid(lists: ChildLists): void {
  const order = sortedIndexes(lists.zxids);
  lists.names = order.map((at) => lists.names[at] as readonly string[]);
  lists.zxids = order.map((at) => lists.zxids[at] as Zxid);
}

function sortedIndexes(numbers: readonly number[]): number[] {
  return numbers.map((_, i) => i).sort((a, b) => (numbers[a] as number) - (numbers[b] as number));
}
