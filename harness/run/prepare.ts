import type { Trace } from "../../checkers/models/index.ts";
import type { Cluster } from "../../clusters/cluster.ts";
import { prepareProgramImages } from "../../clusters/index.ts";
import { InputError, plural } from "../../model/index.ts";
import { type MachineLimit, type RunManifest, clientsOf } from "../../results/index.ts";
import { drawTargetedPace } from "../schedules/targeted-schedule.ts";
import type { ChosenFaults } from "../schedules/choose-faults.ts";
import { drawClientFaults } from "../schedules/client-faults.ts";
import type { Aim } from "../schedules/node-faults.ts";
import type { InjectionAction } from "../schedules/failpoints/injection.ts";
import type { Family, ServerSetup } from "../schedules/faults/fault-family.ts";
import { type Schedule, type TimedFault, familiesIn, scriptedClientsIn } from "../schedules/schedule.ts";
import { requirePlans } from "../schedules/plan-fields.ts";
import { copiesIn, formatProgramStep } from "../schedules/program-steps.ts";
import { tryCleanup } from "../io/terminal/cleanup.ts";
import { type Progress, duration } from "../io/terminal/progress.ts";
import { asApplication } from "../workloads/application.ts";
import { loadWorkload } from "../workloads/index.ts";
import type { PreparedWorkload } from "../workloads/prepare.ts";
import { hasStep, plans } from "./systematic/plans.ts";
import type { BuiltInWorkload, Workload } from "../workloads/workload.ts";
import { makeCluster } from "./clusters.ts";
import { failpointsOf } from "./failpoints.ts";
import { fitToRelease } from "./fit-to-release.ts";
import { requireMemory } from "./memory.ts";
import { prepareClients, withVariantOf } from "./prepare-clients.ts";
import {
  assumedAims,
  clientFaultsOf,
  faultsOfNodes,
  nodesOf,
  possibleClientFaults,
  requireNodes,
} from "./prepare-nodes.ts";
import { type PossibleChecks, possibleChecks } from "./prevented-checks.ts";
import {
  type LeaveOut,
  type ServerFaults,
  drawServerFaults,
  faultsOfRun,
  prepareSchedule,
} from "./server-faults.ts";
import type { RunSpec } from "./spec.ts";

/** A run that can begin. Its cluster exists, but has not started. */
export interface PreparedRun extends PossibleChecks {
  readonly spec: RunSpec;
  readonly workload: BuiltInWorkload;
  readonly clients: PreparedWorkload;
  readonly cluster: Cluster;
  readonly schedule: Schedule;
  /** For an application: the schedule that replaces it, once the nodes have shown their roles and sessions. */
  readonly redraw?: (aims: readonly Aim[]) => Schedule;
  /** What a search for failpoints may do. Empty if the run has no such search. */
  readonly searchActions: readonly InjectionAction[];
  readonly requestedFaults: RunManifest["requestedFaults"];
  readonly machineLimits: readonly MachineLimit[];
  /**
   * The trace that the workload performs. It is stored, so that the run can be checked and repeated later.
   */
  readonly trace?: Trace;
}

/** The parts of a run that its spec does not give. */
export interface Overrides {
  /** Replaces the schedule that the spec would give. */
  readonly schedule?: Schedule;
  /** The workload itself, where the spec has only its name. */
  readonly workload?: Workload;
}

/**
 * Longer than a schedule with steps takes: the end of a session would be a transaction that the schedule does
 * not have.
 */
const scriptedSessionMs = 60_000;

/**
 * Creates the cluster and the schedule of a run. Throws InputError and OperationError before anything is
 * written.
 *
 * The faults have one of three sources. The first two give a *fixed* schedule.
 *
 *     source                 the servers' faults      the faults of a program's copies
 *     overrides.schedule     from that schedule       from that schedule
 *     requested.schedule     from that schedule       from that schedule, and drawn if --faults names any
 *     neither                drawn from the seed      drawn from the seed
 *
 * The spec is completed and validated first, because that needs no cleanup. Faults are drawn last, because
 * only the cluster knows which of them it supports.
 */
export async function prepareRun(
  requested: RunSpec,
  progress: Progress,
  overrides: Overrides = {},
): Promise<PreparedRun> {
  const loaded = overrides.workload ?? (await loadWorkload(requested.workload));
  const workload = await withVariantOf(
    requested,
    clientsOf(requested).has("relay") ? asApplication(loaded) : loaded,
  );
  const fixedSchedule = overrides.schedule ?? requested.schedule;
  const machineLimits: MachineLimit[] = [];
  const leaveOut: LeaveOut = (name, { reason, isMachineLimit }) => {
    progress.note(`without ${name}: ${reason}`);
    if (isMachineLimit === true) machineLimits.push({ name, reason });
  };
  const completed = completeSpec(requested, workload, fixedSchedule);
  const spec = await fitToRelease(completed, fixedSchedule, leaveOut, progress.note);
  const hasProgramSteps = programCopiesIn(fixedSchedule) > 0;
  if (fixedSchedule !== undefined) requireSchedule(spec, fixedSchedule);
  const nodes = nodesOf(spec);
  const clients = prepareClients(spec, workload, {
    isDirected: hasProgramSteps,
    nodes,
    faults: possibleClientFaults(spec, fixedSchedule),
    note: progress.note,
  });
  if (hasProgramSteps || spec.faults === "systematic") requireScenarios(spec, workload, fixedSchedule);
  requireMemory(spec, fixedSchedule);
  const choice = faultsOfRun(spec);

  await prepareContainers(spec, progress);
  const setup = setupFor(
    fixedSchedule === undefined ? choice.families : familiesIn(fixedSchedule),
    fixedSchedule,
  );
  const cluster = await makeCluster(spec, progress.note, setup, failpointsOf(spec, fixedSchedule));
  progress.note(`seed ${spec.seed}`);
  if (spec.dimensions !== undefined) progress.note(describeRandomSettings(spec));

  try {
    const serverFaults = await (fixedSchedule === undefined
      ? drawServerFaults(cluster, spec, leaveOut)
      : prepareSchedule(cluster, fixedSchedule));
    const granted = withGrantedSessionTimeout(spec, cluster, progress);
    // A repeated run already has the clients' faults in its schedule, so they are not drawn again.
    const clientFaults = overrides.schedule === undefined ? clientFaultsOf(spec) : [];
    const faults = withClientFaults(
      serverFaults,
      { ...choice, clientFaults },
      granted,
      assumedAims(granted, nodes),
    );
    const checks = await possibleChecks(cluster, spec, leaveOut);
    return { ...faults, ...checks, spec: granted, workload, clients, cluster, machineLimits };
  } catch (error) {
    await tryCleanup(() => cluster.stop(), progress.note);
    throw error;
  }
}

async function prepareContainers(
  { programImage, nodeImages = {}, compose }: RunSpec,
  progress: Progress,
): Promise<void> {
  const images = [programImage, ...Object.values(nodeImages)].filter((image) => image !== undefined);
  if (images.length > 0 || compose !== undefined) await prepareProgramImages(images, progress.note);
}

function setupFor(families: readonly Family[], schedule: Schedule | undefined): ServerSetup {
  const setups = families.flatMap(({ setup = [] }) => setup);
  const ofSteps = schedule?.steps.flatMap((step) => (step.do === "break" ? [step.breakpoint] : [])) ?? [];
  return {
    breakpoints: [...ofSteps, ...setups.flatMap(({ breakpoints }) => breakpoints)],
    jvmFlags: setups.flatMap(({ jvmFlags }) => jvmFlags),
  };
}

function describeRandomSettings({ workload, faults, clients, dimensions }: RunSpec): string {
  return `${workload} with ${plural(clients, "client")}; faults: ${faults}; dimensions: ${dimensions}`;
}

/** Adapts the options to a fixed schedule. Without one, adds those that the seed decides. */
function completeSpec(requested: RunSpec, workload: Workload, fixedSchedule: Schedule | undefined): RunSpec {
  if (fixedSchedule === undefined) return withTargetedKeys(requested, workload);

  const spec = withScriptedClients(requested, fixedSchedule);
  return {
    ...spec,
    // A spec with random faults stays without a schedule, even if an override replaces them.
    schedule: requested.schedule === undefined ? undefined : fixedSchedule,
    clients: Math.max(spec.clients, programCopiesIn(fixedSchedule)),
  };
}

/** A step such as "c2 joins" needs three copies of the user's program. */
function programCopiesIn(schedule: Schedule | undefined): number {
  return copiesIn(schedule?.steps.filter((step) => step.do === "program") ?? []);
}

/** Draws the faults of the clients, adds them to the schedule, and says which must take effect. */
function withClientFaults(
  { families, schedule, searchActions }: ServerFaults,
  { clientFaults, isOpen }: ChosenFaults,
  spec: RunSpec,
  assumed: readonly Aim[],
): Pick<PreparedRun, "schedule" | "redraw" | "searchActions" | "requestedFaults"> {
  // `lose-reply` is never required, because a program may never send a write.
  const required = clientFaults.filter((name) => name !== "lose-reply");
  const withFaults = (drawn: readonly TimedFault[]): Schedule => ({
    ...schedule,
    faults: [...schedule.faults, ...drawn].toSorted((a, b) => a.startMs - b.startMs),
  });
  const areOfNodes = assumed.length > 0 && clientFaults.length > 0;
  const redraw = (aims: readonly Aim[]): Schedule => withFaults(faultsOfNodes(spec, aims));
  const names = [...families.map(({ name }) => name), ...required];
  // For a group such as "all", one fault that takes effect is enough. Named faults must each take effect.
  // So must an upgrade to the build under test, because the run would otherwise test only another release.
  const upgrades = families.filter(({ needs }) => needs === "upgrade").map(({ name }) => name);
  const ofGroup = spec.upgradeFrom === undefined ? "any" : upgrades;
  const requestedFaults = isOpen && families.length > 0 ? ofGroup : names;
  const drawn = areOfNodes
    ? { schedule: redraw(assumed), redraw }
    : { schedule: withFaults(drawClientFaults(clientFaults, spec)) };
  return { ...drawn, searchActions, requestedFaults };
}

/** Throws InputError unless the run can play scenarios, which say when each copy joins and leaves. */
function requireScenarios(spec: RunSpec, { name, programs }: Workload, schedule: Schedule | undefined): void {
  const plan = spec.program === undefined ? undefined : programs?.task.plan;
  const usesOwnZookeeper = spec.system === undefined && spec.connect === undefined;
  if (plan === undefined || !usesOwnZookeeper || clientsOf(spec).has("names"))
    throw new InputError(
      "systematic faults, and steps such as 'c0 joins', are for programs in a workload with scenarios",
      `run one of ${Object.keys(plans).join(", ")} with --program, and without nodes, --system and --connect`,
    );
  const foreign = schedule?.steps
    .filter((step) => step.do === "program")
    .find((step) => !hasStep(plans[plan], step));
  if (foreign !== undefined)
    throw new InputError(
      `the workload ${name} has no step '${formatProgramStep(foreign)}'`,
      "see docs/programs.md",
    );
  if (spec.faults === "systematic" && spec.clients < 2)
    throw new InputError("systematic faults need at least two clients", "leave --clients out");
}

/** Clients must use the timeout that the servers grant. */
function withGrantedSessionTimeout(spec: RunSpec, { timing }: Cluster, progress: Progress): RunSpec {
  const [min, max] = timing?.sessionMs ?? [0, Infinity];
  const sessionTimeout = Math.min(max, Math.max(min, spec.sessionTimeout));
  if (sessionTimeout !== spec.sessionTimeout)
    progress.note(`with these settings, sessions have a timeout of ${duration(sessionTimeout)}`);
  return { ...spec, sessionTimeout };
}

/** With targeted faults, the seed chooses the number of keys, unless the user has given one. */
function withTargetedKeys(spec: RunSpec, { hasManyKeys }: Workload): RunSpec {
  if (spec.faults !== "targeted" || hasManyKeys !== true || clientsOf(spec).has("contract")) return spec;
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

/** Throws InputError for a schedule that would fail only when its faults are due. */
function requireSchedule(spec: RunSpec, schedule: Schedule): void {
  requirePlans(schedule);
  requireNodes(spec, schedule);
}
