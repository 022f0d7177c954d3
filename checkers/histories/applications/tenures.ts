import type { Event } from "../../../model/index.ts";
import type { Tenure } from "../../../model/recipes/index.ts";
import { nodeName } from "../../../model/sequential/znodes/index.ts";
import { searchIndex } from "../../../model/ascending.ts";
import { type HistoryMoment, inOrderOfEvents } from "../zookeeper/history/moments.ts";
import type { ZnodeCall } from "../zookeeper/history/calls.ts";
import { writesOf } from "../zookeeper/history/written.ts";
import type { ZookeeperHistory } from "../zookeeper/history/zookeeper-history.ts";
import { initialZxid } from "../../support/zxids.ts";
import type { ElectionOptions, SeenCandidacy } from "./ownership.ts";
import { epochOf } from "../../../model/zxid.ts";
import type { Overlap } from "../recipes/holders.ts";
import { nsPerMs } from "../../support/time-units.ts";
import { outlastsFailover } from "../zookeeper/partial/epochs.ts";

/*
 * Traffic does not say when an application believes that it owns a lock or leads. This file infers that from
 * what its session was told. A *grant* is a response which shows the session that it is the owner:
 *
 *     getChildren: its znode is first     a grant: the tenure begins
 *     setData: ok                         served while it surely believes that it is the owner
 *     notification about the election     it may step down now, and the traffic would not show that
 *     setData: ok                         so this only raises `doubtfulZxid`
 *     getChildren: its znode is first     another grant: its belief is sure again
 *     delete of its znode                 the release: the tenure ends
 *
 * A *moment* is one thing that happens to a session: a response (`answered`, or `other` for pings and for
 * reads that are not a `ZnodeCall`), a request that never got one (`invoked`), a notification (`watch`), or a
 * change of its connection (`sessionEvent`).
 */

/** A response to a session that had every reason to act as the owner when it asked. */
type OwnerResponse = Pick<ZnodeCall, "invokedAt" | "completedAt" | "zxid"> & { readonly isWrite: boolean };

/**
 * The claim that traffic implies: from the response that makes a session the owner, until it gives that up or
 * learns that it has lost it.
 */
export interface ImpliedTenure extends Tenure {
  readonly session: string;
  readonly znode: string;
  readonly candidacy: SeenCandidacy;
  readonly begin: Event & { readonly zxid: number };
  readonly ownerResponses: OwnerResponse[];
  /** Its request to delete its znode, if it surely had heard of no loss before. */
  release?: ZnodeCall;
  /** The newest zxid at which it was served, but may have stepped down unseen; `initialZxid` if none. */
  doubtfulZxid: number;
}

/** The tenures in the order of their zxids. */
export function impliedTenures(
  history: ZookeeperHistory,
  candidacies: readonly SeenCandidacy[],
  options: ElectionOptions,
): readonly ImpliedTenure[] {
  const moments = Map.groupBy(
    [...inOrderOfEvents(history, history.open)],
    (moment) => connectionOf(moment).session,
  );
  return candidacies
    .filter(({ grants }) => grants.length > 0)
    .map((candidacy) => traceTenure(candidacy, moments.get(candidacy.grants[0]!.session)!, history, options))
    .sort((a, b) => a.begin.zxid - b.begin.zxid);
}

function connectionOf(moment: HistoryMoment): { readonly session: string; readonly server?: string } {
  if ("invoked" in moment) return moment.invoked;
  if ("answered" in moment) return moment.answered;
  if ("other" in moment) return moment.other;
  return "watch" in moment ? moment.watch : moment.sessionEvent;
}

/**
 * Follows a session from its first grant to the end of its tenure. `moments` are those of that session.
 */
function traceTenure(
  candidacy: SeenCandidacy,
  moments: readonly HistoryMoment[],
  { events }: ZookeeperHistory,
  options: ElectionOptions,
): ImpliedTenure {
  const { session, zxid, reply } = candidacy.grants[0]!;
  const begin = { ...reply.read(), zxid };
  const tenure: ImpliedTenure = {
    process: `session ${session}`,
    session,
    znode: candidacy.znode,
    candidacy,
    begin,
    ownerResponses: [],
    doubtfulZxid: initialZxid,
  };

  const grants = new Set(candidacy.grants);
  let belief: OwnerBelief = { kind: "doubtful" };
  for (const moment of momentsFrom(moments, begin)) {
    const call = answeredAt(moment);
    if (call !== undefined && grants.has(call)) belief = { kind: "granted", server: call.server };
    const isSure = isSureAt(moment, belief, options);

    // The first moment is the grant itself. It can be a create of the znode, which `endsTenure` would take
    // for the beginning of the znode's next life.
    if (moment.index > begin.index && endsTenure(candidacy, moment, options.election)) {
      if (isSure && call?.op === "delete") tenure.release = call;
      tenure.end = events.at(endIndex(moment, begin));
      break;
    }

    const served = successAt(moment);
    if (served !== undefined) {
      if (isSure) tenure.ownerResponses.push(served);
      else tenure.doubtfulZxid = Math.max(tenure.doubtfulZxid, served.zxid);
    }

    if (raisesDoubt(moment, candidacy, options)) belief = { kind: "doubtful" };
  }
  return tenure;
}

/** A session can have many tenures, so this does not copy the rest of its moments for each. */
function* momentsFrom(moments: readonly HistoryMoment[], first: Event): Generator<HistoryMoment> {
  const start = searchIndex(moments, ({ index }) => index >= first.index);
  for (let position = start; position < moments.length; position++) yield moments[position]!;
}

type OwnerBelief =
  /** This server gave the last grant, and nothing has raised a doubt since. */
  | { readonly kind: "granted"; readonly server: string }
  /** The session may have learned of a loss. Only another grant ends the doubt. */
  | { readonly kind: "doubtful" };

/** True if the session surely believes at this moment that it is the owner. */
function isSureAt(
  moment: HistoryMoment,
  belief: OwnerBelief,
  { hasAllRequests = false }: ElectionOptions,
): boolean {
  if (belief.kind === "doubtful") return false;
  // If requests are missing, a session that has moved may have learned of a loss from an unrecorded server.
  return hasAllRequests || belief.server === connectionOf(moment).server;
}

/** True if the application may step down after this moment, and the traffic would not show that. */
function raisesDoubt(
  moment: HistoryMoment,
  { znode }: SeenCandidacy,
  { election, hasAllRequests = false }: ElectionOptions,
): boolean {
  const mayHaveMoved = "sessionEvent" in moment && !hasAllRequests;
  const isNotified = "watch" in moment && (moment.watch.path === election || moment.watch.path === znode);
  return mayHaveMoved || isNotified;
}

/**
 * The index of a tenure's last event. A write may take effect as soon as it is sent, so its invocation
 * counts, unless that came before the grant.
 */
function endIndex(last: HistoryMoment, begin: Event): number {
  const call = answeredAt(last);
  return call?.isWrite === true ? Math.max(begin.index, call.invokedAt) : last.index;
}

function answeredAt(moment: HistoryMoment): ZnodeCall | undefined {
  return "answered" in moment ? moment.answered : undefined;
}

/** The successful response at this moment, if any. Of an `other` response, only the arrival is known. */
function successAt(moment: HistoryMoment): OwnerResponse | undefined {
  const { index } = moment;
  if ("other" in moment)
    return { invokedAt: index, completedAt: index, zxid: moment.other.zxid, isWrite: false };
  return "answered" in moment && moment.answered.outcome === "ok" ? moment.answered : undefined;
}

/** True if the session gives up its znode here, or can tell that it is gone. */
function endsTenure(candidacy: SeenCandidacy, moment: HistoryMoment, election: string): boolean {
  const { znode } = candidacy;
  if ("sessionEvent" in moment) return moment.sessionEvent.f === "session-expired";
  if ("watch" in moment) return moment.watch.type === "NodeDeleted" && moment.watch.path === znode;
  if ("other" in moment) return false;
  const call = "invoked" in moment ? moment.invoked : moment.answered;
  return givesUpZnode(call, znode) || revealsLoss(call, candidacy, election);
}

/** A create of the same path counts too, because it succeeds only if the old znode is gone. */
function givesUpZnode(call: ZnodeCall, znode: string): boolean {
  if (call.op === "closeSession") return true;
  return writesOf(call)
    .filter(({ path }) => path === znode)
    .some(({ op }) => op === "delete" || (op === "create" && call.outcome === "ok"));
}

/** True if the response tells the session that its znode is gone. */
function revealsLoss(call: ZnodeCall, { znode, czxid }: SeenCandidacy, election: string): boolean {
  const { path, error, stat, children } = call;
  // An owner that guards its writes with a `check` learns of its loss when that check fails.
  if (call.op === "multi") return error !== undefined && mayHaveFailedCheck(call);
  if (path !== znode && path !== election) return false;
  if (error === "NoNode") return true;

  // Another czxid means that the znode was deleted and created again.
  if (path === znode) return stat !== undefined && stat.czxid !== czxid;
  return children !== undefined && !children.includes(nodeName(znode));
}

/** True if a failed multi has failed at a `check`, or has one and does not show where it failed. */
function mayHaveFailedCheck({ operations, results }: ZnodeCall): boolean {
  for (const [index, result] of (results ?? []).entries()) {
    // The operations before the one that failed have the error "ok".
    if (result.op === "error" && result.error !== "ok") return operations[index]?.op === "check";
  }
  return operations.some(({ op }) => op === "check");
}

/**
 * Looks for proof that a session still acted as the owner of an election when the next one took over.
 *
 * A partial history may lack the end of a session. So a tenure without an end proves nothing, and two tenures
 * overlap only if a response shows that the older one lived on. Three kinds of responses can show that.
 */
export function findOverlap(
  older: ImpliedTenure,
  newer: ImpliedTenure,
  { events }: ZookeeperHistory,
  { election, clockErrorMs }: ElectionOptions,
): Overlap | undefined {
  if (older.session === newer.session) return undefined;
  const { ownerResponses, release } = older;
  const takeover = newer.begin;
  const shownBy = (index: number): Overlap => ({
    older,
    newer,
    end: older.end,
    evidence: { path: election, shownBy: events.at(index) },
  });

  // 1. The older session was still served after the takeover.
  const signOfLife = findSignOfLife(older, takeover.zxid);
  if (signOfLife !== undefined) return shownBy(signOfLife);

  // 2. It asked to delete its znode only after the takeover, by the zxids and by the clocks.
  const isReleasedLater = release?.hasOwnZxid === true && release.zxid > takeover.zxid;
  if (isReleasedLater && clockErrorMs !== undefined) {
    const latestTakeoverNs = takeover.time + nsPerMs * clockErrorMs;
    if (events.timeAt(release.invokedAt) > latestTakeoverNs) return shownBy(release.completedAt);
  }

  // 3. A server of an older epoch kept serving it. Those zxids are all lower, so only clocks can show this.
  const inOlderEpoch = ownerResponses.filter((reply) => epochOf(reply.zxid) < epochOf(takeover.zxid));
  const servedTimes = inOlderEpoch.map(({ completedAt }) => events.timeAt(completedAt));
  const isSplitBrain = outlastsFailover(servedTimes, takeover.time, clockErrorMs);
  const beganAfterNewerEnded = newer.end !== undefined && older.begin.time > newer.end.time;
  if (!isSplitBrain || beganAfterNewerEnded) return undefined;
  return {
    ...shownBy(inOlderEpoch.at(-1)!.completedAt),
    doubt: clockErrorMs === undefined ? "unknown-clocks" : undefined,
  };
}

/**
 * The index of a response which proves that the tenure's session was alive after `zxid`. A later write proves
 * that. A read may have been in flight when the session expired, so it counts only if it was sent after
 * another response had reached `zxid`.
 */
function findSignOfLife({ ownerResponses }: ImpliedTenure, zxid: number): number | undefined {
  const replies = ownerResponses.filter((reply) => reply.zxid >= zxid);
  const proof = replies.find((reply) => {
    const isLaterWrite = reply.isWrite && reply.zxid > zxid;
    return isLaterWrite || reply.invokedAt > replies[0]!.completedAt;
  });
  return proof?.completedAt;
}
