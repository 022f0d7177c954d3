import type { MessageEvent } from "../../model/index.ts";
import type { ZabZxid } from "../../model/zab/index.ts";
import { InOrder } from "./in-order.ts";
import { later, zxidOf } from "./zxids.ts";

/**
 * One learner's connection to one leader, with what the record later reveals about it. A server does not report everything
 * when it happens. For example, only a follower's next history shows which proposals it logged before it died.
 */
export interface LearnerConnection {
  readonly leader: number;
  readonly learner: number;
  /** The position of FOLLOWERINFO among the events. */
  readonly begin: number;
  /** From LEADERINFO; undefined if the leader never answered, so that the connection had no effect. */
  epoch?: number;
  /** What the leader sent between ACKEPOCH and NEWLEADER. */
  readonly sync: Sync;
  readonly order: InOrder;
  /** The learner has acknowledged NEWLEADER. */
  acknowledged: boolean;
  /** The leader has sent UPTODATE. */
  upToDate: boolean;
}

export interface Sync {
  mode?: "DIFF" | "TRUNC" | "SNAP";
  /** The zxid of the packet that starts the synchronization. */
  zxid: ZabZxid;
  readonly proposals: ZabZxid[];
  /** The last of these transactions that the leader commits before NEWLEADER. */
  committed: ZabZxid;
}

/** The recorded connections between leaders and learners, without observers. */
export function linksOf(events: readonly MessageEvent[]): ReadonlyMap<string, LearnerConnection> {
  const links = new Map<string, LearnerConnection>();
  const done = new Set<string>();
  for (const [begin, event] of events.entries()) {
    const { action, type, from, to, link: name, port, zxid = "0" } = event;
    // The leader has the new epoch when it sends it, even if a fault holds the message until the connection ends.
    const isSent = action === "pass" || (action === "hold" && type === "LEADERINFO");
    if (port !== 2888 || !isSent || type === undefined) continue;
    if (type === "FOLLOWERINFO") {
      const sync: Sync = { zxid: [0, 0], proposals: [], committed: [0, 0] };
      const order = new InOrder();
      const said = { acknowledged: false, upToDate: false };
      links.set(name, { leader: to, learner: from, begin, sync, order, ...said });
    }
    const link = links.get(name);
    if (link === undefined || done.has(name) || from !== link.leader) continue;
    if (type === "LEADERINFO") [link.epoch] = zxidOf(zxid);
    if (type === "DIFF" || type === "TRUNC" || type === "SNAP") {
      link.sync.mode = type;
      link.sync.zxid = zxidOf(zxid);
    }
    // 3.4 repeats the transaction that it is about to apply.
    const last = link.sync.proposals.at(-1);
    if (type === "PROPOSAL" && (last === undefined || later(zxidOf(zxid), last)))
      link.sync.proposals.push(zxidOf(zxid));
    if (type === "COMMIT") link.sync.committed = zxidOf(zxid);
    if (type === "NEWLEADER") done.add(name);
  }
  return links;
}

/** Where the leader's history ended when it began to synchronize a learner. */
export function endOf({ sync }: LearnerConnection): ZabZxid {
  return sync.proposals.at(-1) ?? sync.zxid;
}
