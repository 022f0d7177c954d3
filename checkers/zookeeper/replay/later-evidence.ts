import type { Stat } from "../../../model/history/index.ts";
import {
  countFrom,
  nodeName,
  noOwner,
  parentPath,
  sequenceNumber,
} from "../../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../../model/zxid.ts";
import { searchFirst, searchIndex } from "../../ascending.ts";
import { appendTo, getOrCreate } from "../../collections.ts";
import { afterAllZxids, hasZxid, initialZxid } from "../../zxids.ts";
import { type StatVisitor, forEachStat } from "../history/for-each-stat.ts";
import type { Step } from "../history/steps.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import type { SessionLives } from "./session-lives.ts";
import type { UnansweredWrite } from "./unanswered-writes.ts";

/** A node in the replay for which a change is considered. */
interface ReplayedNode {
  readonly czxid: Zxid;
  readonly version: number;
}

/**
 * What later responses show, as seen from the current position of the replay: the versions that a node's data
 * will have, and how long the node will exist. An unseen transaction that contradicts this cannot have
 * happened here, because no continuation would explain those responses.
 *
 * For example, /a has version 3 in the replay, and a later read shows version 4 with mzxid 1:9. Then no
 * unanswered setData can have happened at 1:7, because the read would show at least version 5.
 */
export class LaterEvidence {
  /** By path: the Stats that responses show, in the order of their mzxids. */
  readonly #stats = new Map<string, Stat[]>();
  /** By path and czxid: the greatest zxid at which that node was seen. */
  readonly #lastSeen = new Map<string, Map<Zxid, Zxid>>();
  /** By path: the responses to getChildren, in the order of their zxids. */
  readonly #lists = new Map<string, Step[]>();
  /** Paths that a client tried to delete. */
  readonly #deletedByClients: ReadonlySet<string>;
  readonly #sessions: SessionLives;
  /** The paths of unanswered setData requests, and those of unanswered deletes. */
  readonly #maybeWritten = new Set<string>();
  readonly #maybeDeleted = new Set<string>();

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
        if (op === "setData") this.#maybeWritten.add(path);
        else if (op === "delete") this.#maybeDeleted.add(path);
      }
    }
    for (const step of answered) {
      forEachStat(step, this.#visitStat);
      if (step.children !== undefined && hasZxid(step)) appendTo(this.#lists, step.path, step);
    }
    for (const stats of this.#stats.values()) stats.sort((a, b) => a.mzxid - b.mzxid);
    for (const lists of this.#lists.values()) lists.sort((a, b) => a.zxid - b.zxid);
  }

  readonly #visitStat: StatVisitor = (path, stat, { zxid }) => {
    const mayDisappearUnseen = stat.ephemeralOwner !== noOwner || this.#maybeDeleted.has(path);
    if (mayDisappearUnseen) this.#markAlive(path, stat.czxid, zxid);

    if (!this.#maybeWritten.has(path)) return;
    // Equal consecutive Stats are one object, so a repeated one is recognized by its identity.
    const isRepeated = this.#stats.get(path)?.at(-1) === stat;
    if (!isRepeated) appendTo(this.#stats, path, stat);
  };

  /** True if another change of the data at `zxid` does not contradict the versions that are seen later. */
  mayChangeData(path: string, node: ReplayedNode, zxid: Zxid): boolean {
    const stats = this.#stats.get(path);
    const next = stats && searchFirst(stats, ({ mzxid }) => mzxid >= zxid);
    // If no later Stat shows this same znode, nothing restricts the change.
    if (next?.czxid !== node.czxid) return true;
    // If the next Stat has this very zxid, the change must make exactly its version. Otherwise a later write
    // makes that version, so there must be room for two writes.
    const changes = countFrom(node.version, next.version);
    return next.mzxid === zxid ? changes === 1 : changes > 1;
  }

  /** The zxid of the node's last change so far that a Stat shows, or else that of its creation. */
  lastShownChange(path: string, node: Pick<Stat, "czxid" | "mzxid">): Zxid {
    const stats = this.#stats.get(path) ?? [];
    const last = stats[searchIndex(stats, ({ mzxid }) => mzxid > node.mzxid) - 1];
    return Math.max(node.czxid, last?.mzxid ?? initialZxid);
  }

  /** True if the node may be gone from `zxid` on. */
  mayDelete(path: string, node: ReplayedNode, zxid: Zxid): boolean {
    const lastSeenZxid = this.#lastSeen.get(path)?.get(node.czxid) ?? initialZxid;
    if (lastSeenZxid >= zxid) return false;
    // A list shows only names, and an ordinary name may belong to a node that was deleted and created again.
    // A sequential name is never reused, so a later list with it proves that this node still exists.
    return !isSequentialName(path) || !this.#isInNextList(path, zxid);
  }

  /**
   * True if the session can have created the sequential ephemeral node at `zxid`. The node must disappear
   * when the session ends or when a client deletes it, and not before.
   */
  mayOwn(path: string, session: string, zxid: Zxid): boolean {
    const lists = this.#lists.get(parentPath(path));
    if (lists === undefined) return true;
    const name = nodeName(path);
    const firstList = firstListFrom(lists, zxid);
    if (firstList === lists.length) return true;

    // The node disappeared between the last list that has it and the first one that lacks it.
    let firstWithout = firstList;
    while (hasChild(lists[firstWithout], name)) firstWithout++;
    const lastListedZxid = lists[firstWithout - 1]?.zxid ?? initialZxid;
    const goneZxid = lists[firstWithout]?.zxid ?? afterAllZxids;

    const outlivesSession = this.#sessions.endedBefore(session) <= lastListedZxid;
    if (outlivesSession) return false;
    const vanishesBeforeSession = goneZxid <= this.#sessions.lastAlive(session);
    return !vanishesBeforeSession || this.#deletedByClients.has(path);
  }

  /** True if the first list of the siblings from `zxid` on contains the node. */
  #isInNextList(path: string, zxid: Zxid): boolean {
    const lists = this.#lists.get(parentPath(path));
    return lists !== undefined && hasChild(lists[firstListFrom(lists, zxid)], nodeName(path));
  }

  #markAlive(path: string, czxid: Zxid, zxid: Zxid): void {
    const lastSeenByCzxid = getOrCreate(this.#lastSeen, path, () => new Map<Zxid, Zxid>());
    lastSeenByCzxid.set(czxid, Math.max(zxid, lastSeenByCzxid.get(czxid) ?? initialZxid));
  }
}

/** True for the name of a sequential node. It never occurs again while its parent exists. */
function isSequentialName(path: string): boolean {
  return sequenceNumber(path) !== undefined;
}

function firstListFrom(lists: readonly Step[], zxid: Zxid): number {
  return searchIndex(lists, (list) => list.zxid >= zxid);
}

function hasChild(list: Step | undefined, name: string): boolean {
  return list?.children?.includes(name) === true;
}
