import type { Incident } from "../../../checkers/index.ts";
import type { ChangedMethod, ClassCoverage } from "../../../clusters/index.ts";
import type { Suspect } from "../../../results/nightly/index.ts";
import type { KnownJob } from "./job-coverage.ts";
import type { AppliedFault } from "./measured-runs.ts";
import { keyOf } from "./shares.ts";
import { executionOf, frameOf, isOnStack, nameOf } from "./tested-changes.ts";

type Report = readonly ClassCoverage[];

/** What is known about one incident of a nightly run. */
export interface IncidentCoverage {
  /** As its first job has it. */
  readonly incident: Pick<Incident, "startNs" | "evidence">;
  /** Those of that job, the earliest first. */
  readonly faults: readonly AppliedFault[];
  /** What ran on the incident's servers in that job. */
  readonly onItsServers: Report;
  /** What ran in each job with the incident, the first job first. */
  readonly failing: readonly Report[];
  /** What ran in each job that holds. */
  readonly passing: readonly Report[];
  /** The jobs of earlier nightly runs. */
  readonly earlier: readonly KnownJob[];
}

/**
 * The changed methods that ran in an incident's first job. Those on its stack come first. Then come those
 * that ran on its servers, because a follower can also suffer from its leader's code. Among equals, the
 * Ochiai coefficient of the changed lines decides (Abreu et al., TAIC PART 2007): it is high for a line that
 * ran in the failing jobs and in few others. Earlier nightly runs had other lines, so they only break the
 * remaining ties, by the share of their passing jobs that ran the method.
 */
export function suspectsOf(changed: readonly ChangedMethod[], known: IncidentCoverage): readonly Suspect[] {
  const { incident, faults, onItsServers, failing } = known;
  const lastFault = faults.findLast(({ fromMs }) => fromMs * 1e6 <= (incident.startNs ?? -Infinity));
  // The details quote the servers' exceptions, whose frames have no common format.
  const details = JSON.stringify(incident.evidence.map((finding) => finding.details));
  const quotedFrames = new Set(details.match(/[\w$]+\.[\w$<>]+(?![\w$]|\.\w)/g));

  const ranked = changed.flatMap((method) => {
    const isThere = quotedFrames.has(frameOf(method)) || isOnStack(method, lastFault?.stack ?? []);
    const hasRunIn = (report: Report): boolean => isThere || executionOf(method, report)?.hasRun === true;
    if (!hasRunIn(failing[0]!)) return [];
    const suspect = { name: nameOf(method), isOnStack: isThere, isOnItsServers: hasRunIn(onItsServers) };
    const passes = known.earlier.filter((job) => job.holds && job.reaches(keyOf(method))).length;
    return { suspect, score: ochiai(method, known), passes };
  });
  const rank = ({ suspect }: (typeof ranked)[number]): number =>
    Number(suspect.isOnStack) + Number(suspect.isOnItsServers);
  return ranked
    .toSorted((a, b) => rank(b) - rank(a) || b.score - a.score || a.passes - b.passes)
    .map(({ suspect }) => suspect);
}

/** That of the method's most suspicious changed line. */
function ochiai(method: ChangedMethod, { failing, passing }: IncidentCoverage): number {
  const linesIn = (report: Report): readonly boolean[] => executionOf(method, report)?.lines ?? [];
  const inFailing = failing.map(linesIn);
  const inPassing = passing.map(linesIn);
  const scores = inFailing[0]!.map((_, line) => {
    const failed = inFailing.filter((lines) => lines[line]).length;
    const passed = inPassing.filter((lines) => lines[line]).length;
    return failed === 0 ? 0 : failed / Math.sqrt(failing.length * (failed + passed));
  });
  return Math.max(0, ...scores);
}
