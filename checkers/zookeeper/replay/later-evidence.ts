import type { Stat } from "../../../model/history/index.ts";
import {
  countFrom,
  nodeName,
  noOwner,
  parentPath,
  sequenceNumber,
} from "../../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../../model/zxid.ts";
import { firstThat } from "../../ascending.ts";
import type { Step } from "../history/steps.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import { forEachStat, type StatVisitor } from "./implied-transactions.ts";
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
      if (step.children !== undefined && step.zxid > 0) append(this.#lists, step.path, step);
    }
    for (const stats of this.#stats.values()) stats.sort((a, b) => a.mzxid - b.mzxid);
    for (const lists of this.#lists.values()) lists.sort((a, b) => a.zxid - b.zxid);
  }

  readonly #visitStat: StatVisitor = (path, stat, { zxid }) => {
    if (stat.ephemeralOwner !== noOwner || this.#maybeDeleted.has(path))
      this.#markAlive(path, stat.czxid, zxid);
    // Equal consecutive Stats are one object.
    if (this.#maybeWritten.has(path) && this.#stats.get(path)?.at(-1) !== stat)
      append(this.#stats, path, stat);
  };

  /** True if another change of the data at `zxid` does not contradict the versions that are seen later. */
  mayChangeData(path: string, node: ReplayedNode, zxid: Zxid): boolean {
    const stats = this.#stats.get(path);
    const next = stats?.[firstThat(stats.length, (at) => stats[at]!.mzxid >= zxid)];
    if (next?.czxid !== node.czxid) return true;
    // Either this change makes the next version that is seen, or it needs a free version before that.
    const changes = countFrom(node.version, next.version);
    return next.mzxid === zxid ? changes === 1 : changes > 1;
  }

  /** True if the node may be gone from `zxid` on. */
  mayDelete(path: string, node: ReplayedNode, zxid: Zxid): boolean {
    if ((this.#lastSeen.get(path)?.get(node.czxid) ?? 0) >= zxid) return false;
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
    let at = firstListFrom(lists, zxid);
    if (at === lists.length) return true;
    while (hasChild(lists[at], name)) at++;
    const seenAt = lists[at - 1]?.zxid ?? 0;
    const goneAt = lists[at]?.zxid ?? Infinity;
    const outlivesSession = this.#sessions.endedBefore(session) <= seenAt;
    const vanishesBeforeSession = goneAt <= this.#sessions.lastAlive(session);
    if (outlivesSession) return false;
    return !vanishesBeforeSession || this.#deletedByClients.has(path);
  }

  /** True if the first list of the siblings from `zxid` on contains the node. */
  #isInNextList(path: string, zxid: Zxid): boolean {
    const lists = this.#lists.get(parentPath(path));
    return lists !== undefined && hasChild(lists[firstListFrom(lists, zxid)], nodeName(path));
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

function firstListFrom(lists: readonly Step[], zxid: Zxid): number {
  return firstThat(lists.length, (at) => lists[at]!.zxid >= zxid);
}

function hasChild(list: Step | undefined, name: string): boolean {
  return list?.children?.includes(name) === true;
}

function append<Item>(byPath: Map<string, Item[]>, path: string, item: Item): void {
  const items = byPath.get(path);
  if (items === undefined) byPath.set(path, [item]);
  else items.push(item);
}
