import { randomBytes } from "node:crypto";
import { worst, type Outcome } from "../../../checkers/index.ts";
import { type Cluster, type System, systems } from "../../../clusters/index.ts";
import { InputError, type Json } from "../../../model/index.ts";
import { Random } from "../../../model/random.ts";
import { headlineOf, type Manifest } from "../../../results/index.ts";
import { makeCluster, withUpgrade } from "../../run/clusters.ts";
import { exitWith, print, printJson } from "../../terminal/command-line.ts";
import type { RunFlags } from "./flags.ts";
import { evidenceLines } from "../../evidence/text.ts";
import { aimedFamilies } from "../../faults/aimed.ts";
import { drawAimedSchedule } from "../../faults/aimed-schedule.ts";
import type { Family } from "../../faults/fault-family.ts";
import { tryFamilies } from "../faults/faults-command.ts";
import { allFamilies, families } from "../../faults/index.ts";
import { upgrade } from "../../faults/upgrade.ts";
import {
  drawSchedule,
  errandClientsIn,
  kindsOfSteps,
  readScheduleFile,
  type Schedule,
  stepOf,
  writtenSchedule,
} from "../../faults/schedule.ts";
import { needsInterposer, parseStep } from "../../faults/steps.ts";
import { withInterruption } from "../../terminal/interruption.ts";
import { counted, type KnownDefects } from "../../terminal/known-defects.ts";
import { compiled, readLogPatterns, type WrittenLogPattern } from "../../run/log-patterns.ts";
import { named } from "../../terminal/named.ts";
import { makeProgress, type Progress } from "../../terminal/progress.ts";
import { recordedFlags } from "../replay/recorded-flags.ts";
import type { RunRequest } from "../../run/request.ts";
import { run, type RunResult } from "../../run/run.ts";
import { commandOfRun, rateOf, withAimedPace, withErrands } from "./run-words.ts";
import { allVerdictLines } from "../../terminal/verdicts.ts";
import { type Mishap, mishaps } from "../../subjects/mishaps.ts";
import { subjectWorkload } from "../../subjects/subject-workload.ts";
import { workloads } from "../../workloads/index.ts";
import type { PreparedWorkload } from "../../workloads/workload.ts";

/**
 * How long faults last, and how long the ensemble has to recover before the next. Virtual time is cheap and can be
 * full of faults. Real servers take seconds to recover, and a run without operations proves nothing.
 */
const pace = {
  embedded: { holdMs: [1_500, 6_000], gapMs: [1_000, 5_000] },
  docker: { holdMs: [500, 4_000], gapMs: [2_000, 8_000] },
  /** Some take seconds to replace a leader. */
  system: { holdMs: [5_000, 10_000], gapMs: [3_000, 6_000] },
} as const;

/** The share of runs with all faults that upgrade their servers. The others test their release to the end. */
const upgradeShare = 0.25;

/** `zabcheck run`. Exits with the verdict's exit code. Throws InputError and OperationError. */
export async function runCommand(name: string, flags: RunFlags): Promise<void> {
  const progress = await makeProgress();
  const request = await prepareRun(name, flags, progress, givenSchedule(flags));
  if (flags.printSchedule === true) {
    await request.cluster.stop();
    print(JSON.stringify(writtenSchedule(request.schedule), null, 2));
    return;
  }
  const result = await withInterruption(
    (interruption) => run(request, progress, interruption),
    progress.note,
  );
  progress.done();
  if (flags.json === true) printJson(runOutputOf(result));
  else for (const line of runLines(result)) print(line);
  exitWith(exitOutcome(result.manifest, flags.knownDefects));
}

/** The outcome that decides the exit code. */
export function exitOutcome({ outcome, verdicts }: Manifest, how?: KnownDefects): Outcome {
  if (outcome === null) return "unknown";
  return worst(counted([outcome, ...verdicts.map(({ verdict }) => verdict)], how));
}

/** The parts of a run that are given instead of drawn from the seed. */
export interface Given {
  /** Replaces the schedule that the seed would give. */
  readonly schedule?: Schedule;
  /** Additional parameters for the manifest, such as the origin of this run. */
  readonly parameters?: { readonly [name: string]: Json };
}

function givenSchedule({ schedule: path, faults }: RunFlags): Given {
  if (path === undefined) return {};
  if (faults !== "none")
    throw new InputError("--schedule and --faults exclude each other", "give one of them");
  return { schedule: readScheduleFile(path) };
}

/**
 * Prepares a run with the command line's options. The cluster exists but has not started. Throws InputError and
 * OperationError before anything is written.
 */
export async function prepareRun(
  name: string,
  asked: RunFlags,
  progress: Progress,
  given: Given = {},
): Promise<RunRequest> {
  const seed = asked.seed ?? randomBytes(4).readUInt32BE();
  const wanted =
    given.schedule === undefined
      ? withAimedPace(name, asked, seed)
      : withErrands(name, asked, errandClientsIn(given.schedule));
  const entry = named("workload", name, workloads);
  const system = wanted.system === undefined ? undefined : systemFor(wanted.system, name);
  const { faults: wantedFaults, mishaps } = faultsOf(wanted);
  const isProgram = wanted.subject !== undefined || system !== undefined;
  const prepared = isProgram ? undefined : entry.prepare(wanted.option);
  if (wanted.diskEvents === true && (wanted.cluster !== "docker" || system !== undefined))
    throw new InputError("--disk-events needs real ZooKeeper servers", "use --cluster docker");
  const logPatterns = patternsOf(wanted);
  const chosen = given.schedule === undefined ? familiesOf(wantedFaults) : familiesIn(given.schedule);
  const { time: durationMs, servers, observers = 0, clients, results } = wanted;
  const rate = rateOf(wanted);
  // Not chosen by name, so those that do not work here can be left out.
  const isOpen = given.schedule === undefined && choices.has(wantedFaults);
  const isDrawn = isOpen && wanted.upgradeTo === undefined;
  const upgrades =
    chosen.includes(upgrade) && (!isDrawn || new Random(seed).fork("upgrade").chance(upgradeShare));
  const flags = upgrades ? await withUpgrade(wanted, isOpen) : wanted;
  const cluster = await makeCluster(flags, seed, progress.note);
  const workload = prepared ?? programsIn(name, flags, mishaps, cluster, system);
  progress.note(`seed ${seed}`);
  const usable = await prepareFaults(cluster, chosen, isOpen, progress);
  await prepareSteps(cluster, given.schedule ?? []);
  const bounds = {
    durationMs,
    servers,
    observers,
    wholeRound: !isOpen,
    ...(system !== undefined ? pace.system : flags.cluster === "embedded" ? pace.embedded : pace.docker),
  };
  const draw = wanted.faults === "aimed" ? drawAimedSchedule : drawSchedule;
  const schedule = given.schedule ?? draw(seed, usable, bounds);
  const faults = [...usable.map(({ name }) => name), ...mishaps];
  // A run that is repeated or shrunk uses the families that remain in its schedule.
  const requiredFaults = choices.has(wantedFaults) ? [] : chosen.map((family) => family.name);
  const wantsFaults = given.schedule === undefined ? chosen.length > 0 : schedule.length > 0;
  return {
    workload,
    cluster,
    defect: flags.defect ?? null,
    schedule,
    requiredFaults,
    wantsFaults,
    seed,
    durationMs,
    clients,
    rate,
    sessionTimeoutMs: flags.sessionTimeout,
    results,
    messages: flags.messages !== false && (await canRecordMessages(cluster, progress)),
    diskEvents: flags.diskEvents === true,
    logPatterns: compiled(logPatterns),
    parameters: {
      faults,
      ...(observers === 0 ? {} : { observers }),
      flags: recordedFlags({
        ...flags,
        // The manifest contains the patterns themselves, because the file may change before the run is repeated.
        ...(flags.logPatterns === undefined ? {} : { logPatterns: JSON.stringify(logPatterns) }),
      }),
      command: commandOfRun(
        name,
        { ...flags, faults: isOpen ? flags.faults : faults.join(",") || "none" },
        seed,
      ),
      ...given.parameters,
    },
  };
}

/** The faults that hit servers, and the mishaps of individual clients, which apply only to programs. */
function faultsOf({ faults, subject, system }: RunFlags): {
  readonly faults: string;
  readonly mishaps: readonly Mishap[];
} {
  const names = faults.split(",").map((name) => name.trim());
  const own = mishaps.filter((name) => names.includes(name));
  if (subject === undefined && system === undefined) {
    if (own.length === 0) return { faults, mishaps: [] };
    throw new InputError(`--faults: ${own[0]} strikes programs`, "add --subject, or leave it out");
  }
  if (faults === "all") return { faults, mishaps };
  const others = names.filter((name) => !mishaps.includes(name as Mishap));
  return { faults: others.join(",") || "none", mishaps: own };
}

/** Throws InputError, before the cluster starts, if no program can take part. */
function programsIn(
  name: string,
  { subject, subjectImage, option }: RunFlags,
  mishaps: readonly Mishap[],
  cluster: Cluster,
  system: System | undefined,
): PreparedWorkload {
  return subjectWorkload({
    name,
    ...(subject === undefined ? {} : { command: subject }),
    ...(system === undefined ? {} : { system }),
    ...(subjectImage === undefined ? {} : { image: subjectImage }),
    mishaps,
    option,
    endpoints: () => cluster.endpoints?.() ?? new Map(),
  });
}

/** Throws InputError for a workload that makes no sense there. */
function systemFor(name: string, workload: string): System {
  const system = named("system", name, systems);
  if (system.workloads.includes(workload)) return system;
  throw new InputError(`${name} has no ${workload}`, `its workloads are: ${system.workloads.join(", ")}`);
}

function patternsOf({ logPatterns, cluster }: RunFlags): readonly WrittenLogPattern[] {
  if (logPatterns === undefined) return [];
  if (cluster === "docker") return readLogPatterns(logPatterns);
  throw new InputError("--log-patterns: embedded servers log no errors", "use --cluster docker");
}

/** Words for `--faults` that stand for several families. */
const choices: ReadonlyMap<string, readonly Family[]> = new Map<string, readonly Family[]>([
  ["all", families],
  ["aimed", aimedFamilies],
]);

function familiesOf(list: string): readonly Family[] {
  if (list === "none") return [];
  const names = new Set(list.split(",").map((name) => name.trim()));
  const alone = [...choices.keys(), "none"].find((name) => names.has(name));
  if (alone !== undefined && names.size > 1) {
    throw new InputError(
      `--faults: '${alone}' cannot be part of a list`,
      `use --faults ${alone}, or name single faults`,
    );
  }
  return choices.get(list) ?? [...names].map((name) => named("fault", name, allFamilies));
}

/** The families in a schedule. */
function familiesIn(schedule: Schedule): readonly Family[] {
  return allFamilies.filter(({ name }) => schedule.some(({ family }) => family === name));
}

/** A machine that cannot show the messages between servers can still run them. */
async function canRecordMessages(cluster: Cluster, progress: Progress): Promise<boolean> {
  if (cluster.recordMessages === undefined || cluster.kind === "system") return false;
  // Recording and holding messages need the same support.
  const support = await cluster.supports("hold");
  if (!support.supported) progress.note(`without the messages between the servers: ${support.reason}`);
  return support.supported;
}

/** Stops the cluster and throws InputError if a step of the schedule cannot be taken here. */
async function prepareSteps(cluster: Cluster, schedule: Schedule): Promise<void> {
  try {
    for (const kind of kindsOfSteps(schedule)) {
      const support = await cluster.supports(kind);
      if (!support.supported)
        throw new InputError(`no ${kind} here: ${support.reason}`, "leave its steps out of the schedule");
      await cluster.prepare([kind]);
    }
    const single = schedule
      .map(stepOf)
      .find((text) => text !== undefined && needsInterposer(parseStep(text)));
    if (single !== undefined && cluster.letPass === undefined)
      throw new InputError(`the step '${single}' needs real servers`, "use --cluster docker");
  } catch (error) {
    await cluster.stop();
    throw error;
  }
}

/**
 * Prepares the cluster for the families that it supports, and returns them. If they were not chosen by name, it leaves out
 * the others and prints a note. If the user named a family that is not supported, it stops the cluster and throws
 * InputError.
 */
async function prepareFaults(
  cluster: Cluster,
  chosen: readonly Family[],
  isOpen: boolean,
  progress: Progress,
): Promise<readonly Family[]> {
  try {
    const usable: Family[] = [];
    for (const { family, support } of await tryFamilies(cluster, chosen)) {
      if (support.supported) usable.push(family);
      else if (isOpen) progress.note(`without ${family.name}: ${support.reason}`);
      else throw new InputError(`no ${family.name} here: ${support.reason}`, "leave it out of --faults");
    }
    await cluster.prepare(usable.map(({ needs }) => needs));
    return usable;
  } catch (error) {
    await cluster.stop();
    throw error;
  }
}

/** The object that `zabcheck run --json` prints. */
export function runOutputOf({ manifest, directory, history }: RunResult): object {
  return {
    verdict: manifest.outcome ?? "unknown",
    checks: manifest.verdicts,
    operations: manifest.operations,
    history,
    directory,
    seed: manifest.seed,
    ...(manifest.evidence === undefined ? {} : { evidence: manifest.evidence }),
  };
}

/** The result of a run, for people. */
export function runLines({ manifest, directory }: RunResult): readonly string[] {
  const { verdicts, operations, cluster, seed, status, evidence } = manifest;
  const outcome = worst(verdicts.map(({ verdict }) => verdict));
  const ended = status === "interrupted" ? "; ended early" : "";
  return [
    ...(outcome === "holds" ? [] : [headlineOf(verdicts), ""]),
    ...allVerdictLines(verdicts),
    "",
    ...(evidence === undefined ? [] : evidenceLines(evidence)),
    `${outcome}: ${manifest.scenario} on ${cluster.version}, ${cluster.servers.length} servers, ${operations} operations, ${manifest.schedule.length} faults scheduled, seed ${seed}${ended}`,
    `report: ${directory}/report.html`,
    ...(outcome === "holds" ? [] : [`again:  ${String(manifest.parameters["command"])}`]),
  ];
}
