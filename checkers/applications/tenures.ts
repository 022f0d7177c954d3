import type { Event } from "../../model/index.ts";
import type { Tenure } from "../../model/recipes/index.ts";
import { nodeName } from "../../model/sequential/znodes/index.ts";
import { firstThat } from "../ascending.ts";
import { groupBy } from "../group-by.ts";
import { type HistoryMoment, inOrderOfEvents } from "../zookeeper/history/moments.ts";
import type { Step } from "../zookeeper/history/steps.ts";
import { writesOf } from "../zookeeper/history/written.ts";
import type { ZookeeperHistory } from "../zookeeper/history/zookeeper-history.ts";
import type { SeenCandidacy, ElectionOptions } from "./ownership.ts";

/** A response to a session that had every reason to act as the owner when it asked. */
type Served = Pick<Step, "invokedAt" | "completedAt" | "zxid"> & { readonly isWrite: boolean };

/**
 * The claim that traffic implies: from the response that makes a session the owner, until it gives that up or
 * learns that it has lost it.
 */
export interface ImpliedTenure extends Tenure {
  readonly session: string;
  readonly znode: string;
  readonly candidacy: SeenCandidacy;
  readonly begin: Event & { readonly zxid: number };
  readonly served: Served[];
  /** Its request to delete its znode, if it surely had heard of no loss before. */
  release?: Step;
  /** The newest zxid at which it was served, but may have stepped down unseen. */
  doubtfulZxid: number;
}

/** The tenures in the order of their zxids. */
export function impliedTenures(
  history: ZookeeperHistory,
  candidacies: readonly SeenCandidacy[],
  options: ElectionOptions,
): readonly ImpliedTenure[] {
  const moments = groupBy(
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
  { election, hasAllRequests = false }: ElectionOptions,
): ImpliedTenure {
  const { session, zxid, reply } = candidacy.grants[0]!;
  const begin = { ...reply.read(), zxid };
  const grants = new Set(candidacy.grants);
  const tenure: ImpliedTenure = {
    process: `session ${session}`,
    session,
    znode: candidacy.znode,
    candidacy,
    begin,
    served: [],
    doubtfulZxid: 0,
  };

  /** The server of the last grant, as long as the session cannot have learned of a loss since. */
  let sureOn: string | undefined;
  const first = firstThat(moments.length, (i) => moments[i]!.index >= begin.index);
  for (let at = first; at < moments.length; at++) {
    const moment = moments[at]!;
    const { index } = moment;
    const step = "answered" in moment ? moment.answered : undefined;
    if (step !== undefined && grants.has(step)) sureOn = step.server;
    const isSure = sureOn !== undefined && (hasAllRequests || sureOn === connectionOf(moment).server);
    if (index > begin.index && endsTenure(candidacy, moment, election)) {
      if (isSure && step?.op === "delete") tenure.release = step;
      tenure.end = events.at(step?.isWrite === true ? Math.max(begin.index, step.invokedAt) : index);
      break;
    }

    const mayHaveMoved = "sessionEvent" in moment && !hasAllRequests;
    const isNotified = "watch" in moment && [election, tenure.znode].includes(moment.watch.path);
    if (mayHaveMoved || isNotified) sureOn = undefined;

    const served = successAt(moment);
    if (served === undefined) continue;
    if (isSure) tenure.served.push(served);
    else tenure.doubtfulZxid = Math.max(tenure.doubtfulZxid, served.zxid);
  }
  return tenure;
}

function successAt(moment: HistoryMoment): Served | undefined {
  const { index } = moment;
  if ("other" in moment)
    return { invokedAt: index, completedAt: index, zxid: moment.other.zxid, isWrite: false };
  return "answered" in moment && moment.answered.outcome === "ok" ? moment.answered : undefined;
}

/** True if the session gives up its znode here, or can tell that it is gone. */
function endsTenure({ znode, czxid }: SeenCandidacy, moment: HistoryMoment, election: string): boolean {
  if ("sessionEvent" in moment) return moment.sessionEvent.f === "session-expired";
  if ("watch" in moment) return moment.watch.type === "NodeDeleted" && moment.watch.path === znode;
  if ("other" in moment) return false;
  const step = "invoked" in moment ? moment.invoked : moment.answered;
  const { path, error, stat, children } = step;
  const replaces = ({ op, path: written }: { op: string; path: string }): boolean =>
    written === znode && (op === "delete" || (op === "create" && step.outcome === "ok"));
  if (step.op === "closeSession" || writesOf(step).some(replaces)) return true;
  // That is how a fenced owner finds out.
  if (step.op === "multi") return error !== undefined && mayHaveFailedCheck(step);
  if (path === znode) return error === "NoNode" || (stat !== undefined && stat.czxid !== czxid);
  return path === election && (error === "NoNode" || children?.includes(nodeName(znode)) === false);
}

function mayHaveFailedCheck({ operations, results }: Step): boolean {
  const failed = results?.findIndex((result) => result.op === "error" && result.error !== "ok") ?? -1;
  return operations.some(({ op }, at) => op === "check" && (failed === -1 || at === failed));
}
