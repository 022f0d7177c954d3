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

/** The claim that traffic implies: from the response that makes a session the owner, until it gives that up or learns that it has lost it. */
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
  const moments = groupBy([...inOrderOfEvents(history, history.open)], (moment) => partOf(moment).session);
  return candidacies
    .filter(({ grants }) => grants.length > 0)
    .map((each) => follow(each, moments.get(each.grants[0]!.session)!, history, options))
    .sort((a, b) => a.begin.zxid - b.begin.zxid);
}

function partOf(moment: HistoryMoment): { readonly session: string; readonly server?: string } {
  if ("asked" in moment) return moment.asked;
  if ("answered" in moment) return moment.answered;
  return "other" in moment ? moment.other : "watch" in moment ? moment.watch : moment.life;
}

function follow(
  candidacy: SeenCandidacy,
  moments: readonly HistoryMoment[],
  { events }: ZookeeperHistory,
  { election, hasAllRequests = false }: ElectionOptions,
): ImpliedTenure {
  const { session, zxid, reply } = candidacy.grants[0]!;
  const [begin, grants] = [{ ...reply.read(), zxid }, new Set(candidacy.grants)];
  const tenure: ImpliedTenure = {
    process: `session ${session}`,
    session,
    znode: candidacy.znode,
    candidacy,
    begin,
    served: [],
    doubtfulZxid: 0,
  };
  /** The server of its last grant, as long as it cannot have learned anything else since. */
  let sureOn: string | undefined;
  for (
    let at = firstThat(moments.length, (i) => moments[i]!.index >= begin.index);
    at < moments.length;
    at++
  ) {
    const moment = moments[at]!;
    const { index } = moment;
    const step = "answered" in moment ? moment.answered : undefined;
    if (step !== undefined && grants.has(step)) sureOn = step.server;
    const isSure = sureOn !== undefined && (hasAllRequests || sureOn === partOf(moment).server);
    if (index > begin.index && ends(candidacy, moment, election)) {
      if (isSure && step?.op === "delete") tenure.release = step;
      tenure.end = events.at(step?.isWrite === true ? Math.max(begin.index, step.invokedAt) : index);
      break;
    }
    if (
      "life" in moment
        ? !hasAllRequests
        : "watch" in moment && [election, tenure.znode].includes(moment.watch.path)
    )
      sureOn = undefined;
    const other =
      "other" in moment
        ? { invokedAt: index, completedAt: index, zxid: moment.other.zxid, isWrite: false }
        : undefined;
    const served = step?.outcome === "ok" ? step : other;
    if (served === undefined) continue;
    if (isSure) tenure.served.push(served);
    else tenure.doubtfulZxid = Math.max(tenure.doubtfulZxid, served.zxid);
  }
  return tenure;
}

/** True if the session gives up its znode here, or can tell that it is gone. */
function ends({ znode, czxid }: SeenCandidacy, moment: HistoryMoment, election: string): boolean {
  if ("life" in moment) return moment.life.f === "session-expired";
  if ("watch" in moment) return moment.watch.type === "NodeDeleted" && moment.watch.path === znode;
  if ("other" in moment) return false;
  const step = "asked" in moment ? moment.asked : moment.answered;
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
