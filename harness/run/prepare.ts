import type { Cluster, Support } from "../../clusters/cluster.ts";
import { ServedCluster, prepareProgramImage, serverVariants, systems } from "../../clusters/index.ts";
import { InputError, Random } from "../../model/index.ts";
import type { MachineLimit, RunManifest } from "../../results/index.ts";
import { drawTargetedPace, drawTargetedSchedule } from "../faults/targeted-schedule.ts";
import { chooseFaults, tryFamilies } from "../faults/choose-faults.ts";
import { drawClientFaults } from "../faults/client-faults.ts";
import { drawSchedule } from "../faults/draw-schedule.ts";
import { type StrikeAction, parseStrike } from "../faults/failpoints/strike.ts";
import { failpointFamily } from "../faults/families/failpoints.ts";
import { type Family, kindsOf } from "../faults/families/fault-family.ts";
import { allFamilies } from "../faults/families/index.ts";
import { type Schedule, kindsOfFaults, scriptedClientsIn } from "../faults/schedule.ts";
import { copiesIn } from "../faults/program-steps.ts";
import { formatStep } from "../faults/step-text.ts";
import { type ScheduleStep, needsInterposer } from "../faults/step.ts";
import { named } from "../terminal/named.ts";
import { hintOfNames } from "../terminal/names.ts";
import { type Progress, duration } from "../terminal/progress.ts";
import { loadWorkload } from "../workloads/index.ts";
import { type PreparedWorkload, prepareWorkload } from "../workloads/prepare.ts";
import { withApplication } from "../workloads/with-application.ts";
import { withPrograms } from "../workloads/with-programs.ts";
import type { Workload } from "../workloads/workload.ts";
import { isServerVariant, makeCluster, withReadyUpgrade } from "./clusters.ts";
import { drawActions, failpointsOf } from "./failpoints.ts";
import { requireMemory } from "./memory.ts";
import { hasPrograms } from "./parse-spec.ts";
import { type RunSpec, clusterKindOf } from "./spec.ts";

/** A run that can begin. Its cluster exists, but has not started. */
export interface PreparedRun {
  readonly spec: RunSpec;
  readonly workload: Workload;
  readonly clients: PreparedWorkload;
  readonly cluster: Cluster;
  readonly schedule: Schedule;
  /** What a search for failpoints may do. Empty if the run has no such search. */
  readonly searchActions: readonly StrikeAction[];
  readonly requestedFaults: RunManifest["requestedFaults"];
  readonly machineLimits: readonly MachineLimit[];
  /** False if the messages between real servers are neither recorded nor checked. */
  readonly recordsMessages: boolean;
}

/** The parts of a run that its spec does not give. */
export interface Overrides {
  /** Replaces the schedule that the spec would give. */
  readonly schedule?: Schedule;
  /** The workload itself, where the spec has only its name. */
  readonly workload?: Workload;
}

/**
 * How long faults last, and how long the ensemble has to recover before the next. Virtual time is cheap and
 * can be full of faults. Real servers take seconds to recover, and a run without operations proves nothing.
 */
const pace = {
  embedded: { holdMs: [1_500, 6_000], gapMs: [1_000, 5_000] },
  docker: { holdMs: [500, 4_000], gapMs: [2_000, 8_000] },
  connected: { holdMs: [500, 4_000], gapMs: [2_000, 8_000] },
  /** Some systems take seconds to replace a leader. */
  system: { holdMs: [5_000, 10_000], gapMs: [3_000, 6_000] },
} as const;

/** The share of runs with all faults that upgrade their servers. The others test their release to the end. */
const upgradeShare = 0.25;

/**
 * Longer than a schedule with steps takes: the end of a session would be a transaction that the schedule does
 * not have.
 */
const scriptedSessionMs = 60_000;

/**
 * Creates the cluster and the schedule of a run. Throws InputError and OperationError before anything is
 * written.
 */
export async function prepareRun(
  requested: RunSpec,
  progress: Progress,
  overrides: Overrides = {},
): Promise<PreparedRun> {
  const workload = overrides.workload ?? (await loadWorkload(requested.workload));
  const given = overrides.schedule ?? requested.schedule;
  const copies = copiesIn(given?.steps.filter((step) => step.do === "program") ?? []);
  const fitted =
    given === undefined ? await withDrawnOptions(requested, workload) : withScriptedClients(requested, given);
  const spec = {
    ...fitted,
    schedule: requested.schedule && given,
    clients: Math.max(fitted.clients, copies),
  };
  const clients = prepareClients(spec, workload, copies > 0);
  if (copies > 0 || spec.faults === "systematic") requireScenarios(spec, workload);
  requireMemory(spec, given);
  const choice = chooseFaults(spec.faults);

  if (spec.programImage !== undefined) await prepareProgramImage(spec.programImage, progress.note);
  const breakpoints = given?.steps.flatMap((step) => (step.do === "break" ? [step.breakpoint] : []));
  const cluster = await makeCluster(spec, progress.note, breakpoints, failpointsOf(spec, given));
  progress.note(`seed ${spec.seed}`);
  const machineLimits: MachineLimit[] = [];
  const leaveOut: LeaveOut = (name, { reason, isMachineLimit }) => {
    progress.note(`without ${name}: ${reason}`);
    if (isMachineLimit === true) machineLimits.push({ name, reason });
  };
  try {
    const serverFaults = await (given === undefined
      ? drawServerFaults(cluster, spec, leaveOut)
      : prepareSchedule(cluster, given));
    const granted = withGrantedSessionTimeout(spec, cluster, progress);
    // A run that is repeated has the clients' faults in its schedule.
    const clientFaults = hasPrograms(spec) && overrides.schedule === undefined ? choice.clientFaults : [];
    const faults = withClientFaults(serverFaults, { ...choice, clientFaults }, granted);
    const recordsMessages = spec.messages && (await canRecordMessages(cluster, leaveOut));
    return { ...faults, spec: granted, workload, clients, cluster, machineLimits, recordsMessages };
  } catch (error) {
    await cluster.stop();
    throw error;
  }
}

/** Adds the options that the seed decides: the number of keys, and whether the servers are upgraded. */
async function withDrawnOptions(requested: RunSpec, workload: Workload): Promise<RunSpec> {
  const spec = withTargetedKeys(requested, workload);
  const drawsUpgrade =
    ["all", "all-but-disk"].includes(spec.faults) &&
    new Random(spec.seed).fork("upgrade").chance(upgradeShare);
  return drawsUpgrade ? withReadyUpgrade(spec) : spec;
}

/** The faults of a run that hit its servers. */
interface ServerFaults extends Pick<PreparedRun, "schedule" | "searchActions"> {
  /** The families that the run must try. */
  readonly families: readonly Family[];
}

async function drawServerFaults(cluster: Cluster, spec: RunSpec, leaveOut: LeaveOut): Promise<ServerFaults> {
  const { families, isOpen } = chooseFaults(spec.faults);
  const usable = await prepareFaults(cluster, families, isOpen ? leaveOut : refuse);
  const isSearch = usable.includes(failpointFamily);
  const searchActions = await prepareActions(
    cluster,
    isSearch ? drawActions(spec.seed, spec.servers) : [],
    leaveOut,
  );
  const bounds = {
    durationMs: spec.time,
    servers: cluster.voters.length,
    observers: cluster.servers.length - cluster.voters.length,
    wholeRound: !isOpen,
    ...paceOf(cluster),
  };
  const draw = spec.faults === "targeted" ? drawTargetedSchedule : drawSchedule;
  return { families, searchActions, schedule: draw(spec.seed, isSearch ? [] : usable, bounds) };
}

/** Throws InputError unless the cluster supports every fault and step of the schedule. */
async function prepareSchedule(cluster: Cluster, schedule: Schedule): Promise<ServerFaults> {
  const families = allFamilies.filter(({ name }) => schedule.faults.some(({ family }) => family === name));
  await prepareFaults(cluster, families, refuse);
  await prepareSteps(cluster, schedule.steps);
  const failpoints = schedule.faults.filter(({ family }) => family === failpointFamily.name);
  const actions = failpoints.map(({ plan }) => parseStrike(plan).action);
  await prepareActions(cluster, actions, refuse);
  return { families, schedule, searchActions: [] };
}

function withClientFaults(
  { families, schedule, searchActions }: ServerFaults,
  { clientFaults, isOpen }: ReturnType<typeof chooseFaults>,
  spec: RunSpec,
): Pick<PreparedRun, "schedule" | "searchActions" | "requestedFaults"> {
  // A program may never write, so a run need not lose a reply. With other systems, it cannot.
  const required = clientFaults.filter((name) => name !== "lose-reply");
  const drawn = drawClientFaults(spec.system === undefined ? clientFaults : required, spec);
  const faults = [...schedule.faults, ...drawn].toSorted((a, b) => a.startMs - b.startMs);
  const names = [...families.map(({ name }) => name), ...required];
  return {
    schedule: { ...schedule, faults },
    searchActions,
    requestedFaults: isOpen && families.length > 0 ? "any" : names,
  };
}

function requireScenarios(spec: RunSpec, { programs }: Workload): void {
  if (
    spec.program === undefined ||
    programs?.task.turns === undefined ||
    (spec.system ?? spec.connect) !== undefined
  )
    throw new InputError(
      "systematic faults, and steps such as 'c0 joins', are for programs in an election or at a lock",
      "run leader-election or lock with --program, and without --system and --connect",
    );
  if (spec.faults === "systematic" && spec.clients < 2)
    throw new InputError("systematic faults need at least two clients", "leave --clients out");
}

/**
 * The clients of a run: the workload's own, or copies of a program. Throws InputError if they do not fit the
 * spec.
 */
export function prepareClients(
  spec: RunSpec,
  workload: Workload,
  isDirected: boolean = false,
): PreparedWorkload {
  const { variant, options } = spec;
  const own = hasPrograms(spec) ? [] : (workload.variants ?? []);
  if (variant !== undefined && !own.includes(variant)) {
    if (!isServerVariant(variant))
      throw new InputError(
        `unknown variant '${variant}'`,
        hintOfNames(variant, [...own, ...Object.keys(serverVariants)]),
      );
    if (clusterKindOf(spec) !== "embedded")
      throw new InputError(
        `real servers have no variant ${variant}`,
        "leave it out, or use the embedded ensemble",
      );
  }
  if (workload.needsLogs === true && spec.connect !== undefined)
    throw new InputError(
      `the workload ${workload.name} is checked by the servers' transaction logs, which --connect cannot read`,
      "choose another workload",
    );
  if (spec.app !== undefined)
    return withApplication({ command: spec.app, image: spec.programImage }, options);
  if (!hasPrograms(spec))
    return { ...prepareWorkload(workload, options), variant: own.find((name) => name === variant) };
  const system = spec.system === undefined ? undefined : named("system", spec.system, systems);
  if (system?.workloads.includes(workload.name) === false)
    throw new InputError(
      `${system.name} has no ${workload.name}`,
      `its workloads are: ${system.workloads.join(", ")}`,
    );
  return withPrograms(workload, {
    command: spec.program,
    image: spec.programImage,
    system,
    isDirected,
    options,
  });
}

/** The servers for which `pace` was chosen give up on each other after this time. */
const usualDetectionMs = 2000;

/** Slower servers need longer faults to notice them, and longer to recover. */
function paceOf({ kind, timing }: Cluster): {
  readonly [part in "holdMs" | "gapMs"]: readonly [number, number];
} {
  const factor = Math.max(1, (timing?.detectionMs ?? 0) / usualDetectionMs);
  const scaled = ([min, max]: readonly [number, number], by: number): readonly [number, number] => [
    Math.round(min * by),
    Math.round(max * by),
  ];
  // An election and a synchronization take no longer with a longer tick, so the gaps grow less.
  return { holdMs: scaled(pace[kind].holdMs, factor), gapMs: scaled(pace[kind].gapMs, Math.sqrt(factor)) };
}

/** Clients must use the timeout that the servers grant. */
function withGrantedSessionTimeout(spec: RunSpec, { timing }: Cluster, progress: Progress): RunSpec {
  const [min, max] = timing?.sessionMs ?? [0, Infinity];
  const sessionTimeout = Math.min(max, Math.max(min, spec.sessionTimeout));
  if (sessionTimeout !== spec.sessionTimeout)
    progress.note(`with these settings, sessions have a timeout of ${duration(sessionTimeout)}`);
  return { ...spec, sessionTimeout };
}

function withTargetedKeys(spec: RunSpec, { hasManyKeys }: Workload): RunSpec {
  if (spec.faults !== "targeted" || hasManyKeys !== true || hasPrograms(spec)) return spec;
  return { ...spec, options: { keys: String(drawTargetedPace(spec.seed).keys), ...spec.options } };
}

/** Steps that request single writes and reads decide the number of clients. */
function withScriptedClients(spec: RunSpec, schedule: Schedule): RunSpec {
  const clients = scriptedClientsIn(schedule);
  if (clients === 0) return spec;
  if (spec.workload !== "register")
    throw new InputError(
      `clients of the workload ${spec.workload} cannot take the steps 'write at' and 'read at'`,
      "use the workload register",
    );
  const sessionTimeout = Math.max(scriptedSessionMs, spec.sessionTimeout);
  return { ...spec, clients, sessionTimeout, options: { ...spec.options, keys: String(clients) } };
}

/** What to do about a fault or a check that the cluster does not support. */
type LeaveOut = (name: string, support: Extract<Support, { supported: false }>) => void;

const refuse: LeaveOut = (name, { reason }) => {
  throw new InputError(`the fault ${name} cannot be injected: ${reason}`, "leave it out of --faults");
};

/** A machine that cannot show the messages between servers can still run them. */
async function canRecordMessages(cluster: Cluster, leaveOut: LeaveOut): Promise<boolean> {
  if (cluster.recordMessages === undefined || cluster.kind === "system") return false;
  // Recording and holding messages need the same support.
  const support = await cluster.supports("hold");
  if (!support.supported) leaveOut("follows-zab", support);
  return support.supported;
}

/** Throws InputError if a step cannot be taken here. */
async function prepareSteps(cluster: Cluster, steps: readonly ScheduleStep[]): Promise<void> {
  for (const kind of kindsOfFaults({ faults: [], steps })) {
    const support = await cluster.supports(kind);
    if (!support.supported)
      throw new InputError(
        `the fault ${kind} cannot be injected: ${support.reason}`,
        "leave its steps out of the schedule",
      );
    await cluster.prepare([kind]);
  }
  for (const step of steps) {
    if (needsInterposer(step) && cluster.letPass === undefined)
      throw new InputError(`the step '${formatStep(step)}' needs real servers`, "use --cluster docker");
    if ("session" in step && !(cluster instanceof ServedCluster))
      throw new InputError(
        `the step '${formatStep(step)}' is for programs on the embedded ensemble`,
        "use --program, without --cluster docker",
      );
  }
}

/** Prepares the cluster for the families that it supports, and returns them. */
async function prepareFaults(
  cluster: Cluster,
  chosen: readonly Family[],
  leaveOut: LeaveOut,
): Promise<readonly Family[]> {
  const usable: Family[] = [];
  for (const { family, support } of await tryFamilies(cluster, chosen)) {
    if (support.supported) usable.push(family);
    else leaveOut(family.name, support);
  }
  await cluster.prepare([...new Set(usable.flatMap(kindsOf))]);
  return usable;
}

/**
 * The same for the actions at failpoints. Some of them are families too, but the family `delay` slows links,
 * not threads.
 */
async function prepareActions(
  cluster: Cluster,
  actions: readonly StrikeAction[],
  leaveOut: LeaveOut,
): Promise<readonly StrikeAction[]> {
  const needed = allFamilies.filter(
    ({ name }) => name !== "delay" && actions.some((action) => action === name),
  );
  const usable = await prepareFaults(cluster, needed, leaveOut);
  return actions.filter((action) =>
    needed.every((family) => family.name !== action || usable.includes(family)),
  );
}
