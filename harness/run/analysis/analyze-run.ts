import { join } from "node:path";
import {
  type ElectionOptions,
  type Observation,
  type Outcome,
  type ReadServerLog,
  type Verdict,
  observe,
  observeLeaders,
  readHistory,
  storedVerdict,
  bypassWarnings,
  checkEvidence,
  failedCheck,
  hasGaps,
  present,
  timeoutsIn,
  zookeeperPurpose,
  outcomeOf,
} from "../../../checkers/index.ts";
import { omitUndefined } from "../../../checkers/support/collections.ts";
import { nsPerMs } from "../../../checkers/support/time-units.ts";
import { type Event, InputError, type ServerDisk, inWords, plural } from "../../../model/index.ts";
import {
  type RunDirectory,
  type RunEvidence,
  type RunManifest,
  clientsOf,
  readRunManifest,
  runFiles,
} from "../../../results/index.ts";
import { scheduleOfRun, scriptedClientsIn } from "../../schedules/schedule.ts";
import { isModule } from "../../../model/command-words.ts";
import { type Progress, noProgress } from "../../io/terminal/progress.ts";
import { asApplication } from "../../workloads/application.ts";
import { loadWorkload } from "../../workloads/index.ts";
import type { Workload } from "../../workloads/workload.ts";
import { runOwnChecks } from "../../workloads/checks.ts";
import { runKindOf } from "../kind-of-run.ts";
import { type StoredRun, causeEvidenceIn, evidenceInRun, isShared, readLogsOfRun } from "./evidence.ts";
import { runEvidence } from "./run-evidence.ts";
import { checkRunCoverage } from "./run-coverage.ts";
import { countedIn } from "../../clients/tally.ts";
import { totalIdleMs, totalOutageMs } from "../../clients/outages.ts";
import { serverVariants } from "../../../clusters/index.ts";

/** The result of checking a run. */
export interface RunAnalysis {
  readonly outcome: Outcome;
  readonly verdicts: readonly Verdict[];
  readonly operations: number;
  /** What the run has exercised; absent for other systems, because it counts what happens to ZooKeeper. */
  readonly evidence?: RunEvidence;
  readonly observations?: readonly Observation[];
  /** The checks that did not run, because such a run lacks their evidence. */
  readonly withoutEvidence: readonly string[];
  /** What was not checked now, and why. */
  readonly warnings: readonly string[];
}

/** Options of `analyzeRun`. A caller can pass in data that it has already loaded. */
export interface CheckingOptions {
  /** The run's history. By default it is read from the directory. */
  readonly events?: readonly Event[];
  /** The run's workload. By default, the built-in workload that the manifest names. */
  readonly workload?: Workload | undefined;
  /** For an application: these replace the run's own options. */
  readonly election?: string | undefined;
  readonly guards?: readonly string[] | undefined;
  readonly progress?: Progress;
  /** Receives the decoded disks with the run's verdicts. */
  readonly onDisks?: (disks: readonly ServerDisk[], verdicts: readonly Verdict[]) => void;
}

/**
 * Checks a run from its directory alone: history, disks, messages and logs. A run calls this at its end, and
 * `zabcheck check` at any later time, so both give the same verdicts. A run that was killed can be violated,
 * but cannot hold. Writes nothing. Throws InputError if the directory does not hold a run.
 *
 * @example
 * import { analyzeRun } from "zabcheck/harness";
 *
 * const { outcome, verdicts } = await analyzeRun("zabcheck-results/register/latest");
 */
export async function analyzeRun(directory: string, options: CheckingOptions = {}): Promise<RunAnalysis> {
  const { progress = noProgress } = options;
  const run = await readRun(directory, options.events);
  const { manifest, events } = run;
  const lookup = await findWorkload(run, options.workload);
  const found = lookup.kind === "found" ? lookup.workload : undefined;
  const clients = clientsOf(manifest.spec);
  const workload = found && clients.has("relay") ? asApplication(found) : found;
  const operations = countOperations(run);

  progress.phase("reading the evidence");
  // Other systems than ZooKeeper have no logs that we can read. Then `logs` is undefined.
  const logs = await readLogsOfRun(run);
  const election = electionOf(run, options);
  const evidence = { ...evidenceInRun(run, workload, logs ?? []), election };
  const disks = present(evidence.disks);

  progress.phase(`checking ${plural(operations, "operation")}`);
  const { own, purposes } = await runOwnChecks(workload ?? {}, evidence.history, { onError: failedCheck });
  // The bugs that can be seeded into servers take effect when those fail.
  const hasServerVariant = Object.hasOwn(serverVariants, String(manifest.spec["variant"]));
  // Steps that request each write and read decide what the run is for.
  const required = scriptedClientsIn(run.schedule) > 0 ? [zookeeperPurpose()] : purposes;
  const checked = await checkEvidence({
    ...evidence,
    own,
    purposes: evidence.purposes ?? (hasServerVariant ? [...required, { checks: ["recovery"] }] : required),
    run: {
      // Episodes have their own cover condition.
      coverage:
        evidence.episodes === undefined ? (isViolated) => coverageVerdict(run, isViolated) : undefined,
      isAboutNodes: clients.has("names"),
      prevented: (manifest.notChecked ?? []).map(({ name }) => name),
      causes: { ...causeEvidenceIn(manifest), logs: present(evidence.serverLogs)?.logs, disks: disks?.disks },
      onRow: (share, name) => progress.update(share, name),
    },
  });
  // A workload that the caller gives may be another one than the run's.
  const isOwnWorkload = lookup.kind === "found" && options.workload === undefined;
  const oldVerdicts = isOwnWorkload ? [] : keptVerdicts(manifest, checked.verdicts, lookup);
  const verdicts = [...checked.verdicts.map(storedVerdict), ...oldVerdicts];
  if (disks !== undefined) options.onDisks?.(disks.disks, verdicts);

  const isOfApplication = evidence.application !== undefined;
  const observations = isOfApplication
    ? [...observeLeaders(evidence.history.reports), ...observe(evidence.history.calls, election?.election)]
    : undefined;
  // The manifest calls these figures `evidence`. They are unrelated to the evidence that checks need.
  const exercised =
    logs === undefined || evidence.episodes !== undefined ? undefined : countExercised(run, logs, verdicts);
  const warnings = [...(isOfApplication ? bypassWarnings(events) : []), ...keptWarnings(lookup, oldVerdicts)];
  return {
    outcome: outcomeOf([{ verdict: checked.outcome }, ...oldVerdicts]),
    verdicts,
    withoutEvidence: evidence.episodes === undefined ? checked.withoutEvidence : [],
    operations,
    ...omitUndefined({ observations, evidence: exercised }),
    warnings,
  };
}

/** What the run has exercised: its elections, the effects of its faults, and so on. No check reads this. */
function countExercised(
  { manifest, events, schedule, stoppedNs }: StoredRun,
  logs: readonly ReadServerLog[],
  verdicts: readonly Verdict[],
): RunEvidence {
  const { logsZeroMs: zeroMs = 0, failpoints } = manifest;
  const clients = clientsOf(manifest.spec);
  return runEvidence({ events, schedule, verdicts, logs, zeroMs, stoppedNs, failpoints, clients });
}

/**
 * The application's election, as the caller or else the run names it. A run has one clock. On the user's
 * ensemble, it lacks the requests of other clients, which may take part in the election.
 */
function electionOf(
  { manifest: { spec, cluster }, events }: StoredRun,
  options: CheckingOptions,
): ElectionOptions | undefined {
  const { election, guards } = options.election === undefined ? spec : options;
  if (typeof election !== "string") return undefined;
  return {
    election,
    guards: Array.isArray(guards) ? guards.map(String) : [],
    hasAllRequests: !isShared({ cluster }) && !hasGaps(events),
    clockErrorMs: 0,
  };
}

/**
 * Stores the verdicts in the run's manifest. A run that never reached its end counts as interrupted from now
 * on.
 */
export function saveAnalysis(directory: RunDirectory, analysis: RunAnalysis): void {
  const { warnings: _, ...stored } = analysis;
  const { endedAt } = directory.manifest;
  let { status } = directory.manifest;
  if (status === "running") status = "interrupted";
  if (status === "checking") status = "complete";
  directory.update({
    ...stored,
    status,
    endedAt: endedAt ?? new Date().toISOString(),
  });
}

async function readRun(directory: string, preloaded: readonly Event[] | undefined): Promise<StoredRun> {
  const manifest = readRunManifest(directory);
  const events = preloaded ?? (await readHistory(join(directory, runFiles.history), "zabcheck")).events;
  // A run that was killed has not stored when its workload ended, so its last event stands in.
  const stoppedNs = manifest.stoppedNs ?? events.at(-1)?.time ?? 0;
  return { directory, manifest, events, schedule: scheduleOfRun(manifest, directory), stoppedNs };
}

/** The run's workload, or why it cannot be loaded. */
type WorkloadLookup =
  | { readonly kind: "found"; readonly workload: Workload | undefined }
  | { readonly kind: "unavailable"; readonly problem: string };

async function findWorkload(
  { directory, manifest: { spec, origin } }: StoredRun,
  preloaded: Workload | undefined,
): Promise<WorkloadLookup> {
  if (preloaded !== undefined) return { kind: "found", workload: preloaded };
  if (runKindOf({ cluster: spec["cluster"] }).onlyWorkload !== undefined)
    return { kind: "found", workload: undefined };
  // The directory may come from a stranger, so we never load a module only because its manifest names it.
  if (isModule(spec.workload)) {
    return {
      kind: "unavailable",
      problem: `they would execute the module ${spec.workload}; if you trust it, give it with --workload`,
    };
  }

  try {
    if (origin?.kind === "trace") {
      // Only a replayed trace needs this code, so other runs do not load it.
      const { loadTrace, readTrace, traceWorkload } = await import("../traces/trace-workload.ts");
      const path = join(directory, runFiles.trace);
      return { kind: "found", workload: await traceWorkload(await loadTrace(readTrace(path), path)) };
    }
    return { kind: "found", workload: await loadWorkload(spec.workload) };
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return { kind: "unavailable", problem: error.message };
  }
}

function coverageVerdict(run: StoredRun, isViolated: boolean): Verdict {
  const { manifest, events, schedule, stoppedNs } = run;
  const { clients, requestedFaults, machineLimits, notChecked, durationMs } = manifest;
  // A long outage counts against a run only if clients wrote all the time and no step directed the ensemble.
  const isSteady = timeoutsIn(events) !== undefined && schedule.steps.length === 0;
  return checkRunCoverage({
    events,
    clients,
    counted: countedIn(manifest.spec),
    schedule,
    requestedFaults,
    machineLimits,
    notChecked,
    durationMs,
    search: manifest.search,
    isViolated,
    workedMs: stoppedNs / nsPerMs,
    // Only a run that has reached its end has a verdict on recovery.
    interrupted: manifest.status === "interrupted" || manifest.recovery === undefined,
    outageMs: isSteady ? totalOutageMs(events, stoppedNs) : undefined,
    idleMs: totalIdleMs(events, stoppedNs),
  });
}

/**
 * The stored verdicts that did not hold and were not checked again, after one that says if the workload cannot
 * be loaded. Stored passes are dropped, because nothing has confirmed them.
 */
function keptVerdicts(
  { verdicts }: RunManifest,
  freshVerdicts: readonly Verdict[],
  lookup: WorkloadLookup,
): readonly Verdict[] {
  const missingName = "workload";
  const checked = new Set([missingName, ...freshVerdicts.map(({ name }) => name)]);
  const kept = verdicts.filter(({ name, verdict }) => verdict !== "holds" && !checked.has(name));
  // A check that has thrown is stored as `unknown` under its own name, which its verdicts need not have.
  if (lookup.kind === "found") return kept.filter(({ verdict }) => verdict === "violated");
  const detail = `Its own checks did not run: ${lookup.problem}`;
  return [{ name: missingName, verdict: "unknown", detail }, ...kept];
}

function keptWarnings(lookup: WorkloadLookup, kept: readonly Verdict[]): readonly string[] {
  if (lookup.kind !== "found") return [`the workload's own checks did not run again: ${lookup.problem}`];
  const names = kept.map(({ name }) => name);
  return names.length === 0
    ? []
    : [`this workload does not check ${inWords(names)}, so the run's verdict stays`];
}

function countOperations({ events, manifest }: StoredRun): number {
  // The process of an operation has a name, and that of a request has a number.
  const processType = countedIn(manifest.spec) === "requests" ? "number" : "string";
  return events.filter(({ type, process }) => type === "invoke" && typeof process === processType).length;
}
