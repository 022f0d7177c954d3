/* Chooses the faults of a run's servers, and prepares the cluster for them before it starts. */
import type { Cluster, Support } from "../../clusters/cluster.ts";
import { ServedCluster } from "../../clusters/index.ts";
import { InputError } from "../../model/index.ts";
import { effectOfRun } from "./dimensions/choose.ts";
import { drawActions } from "./dimensions/styles.ts";
import {
  type ChosenFaults,
  chooseFaults,
  drawSchedule,
  silentMinority,
  tryFamilies,
} from "../schedules/choose-faults.ts";
import { type InjectionAction, parseInjection } from "../schedules/failpoints/injection.ts";
import { failpointFamily } from "../schedules/faults/failpoints.ts";
import { type Family, kindsOf } from "../schedules/faults/fault-family.ts";
import { allFamilies } from "../schedules/faults/index.ts";
import { drawMinoritySchedule, withLongFaults } from "../schedules/long-faults/draw.ts";
import { type Schedule, familiesIn, kindsOfFaults } from "../schedules/schedule.ts";
import { formatStep } from "../schedules/step-text.ts";
import { type ScheduleStep, needsInterposer } from "../schedules/step.ts";
import { drawTargetedSchedule } from "../schedules/targeted-schedule.ts";
import type { RunSpec } from "./spec.ts";

/** The faults of a run that hit its servers. */
export interface ServerFaults {
  readonly schedule: Schedule;
  /** What a search for failpoints may do. Empty if the run has no such search. */
  readonly searchActions: readonly InjectionAction[];
  /** The families that the run must try. */
  readonly families: readonly Family[];
}

/** What to do about a fault or a check that the cluster does not support. */
export type LeaveOut = (name: string, support: Extract<Support, { supported: false }>) => void;

function refusing(source: "--faults" | "the schedule"): LeaveOut {
  return (name, { reason }) => {
    throw new InputError(`the fault ${name} cannot be injected: ${reason}`, `leave it out of ${source}`);
  };
}

/** With `--vary`, the seed may have drawn a fault that does not work here, so every choice is open. */
export function faultsOfRun({ faults, vary }: RunSpec): ChosenFaults {
  const choice = chooseFaults(faults);
  return vary && choice.families.length > 0 ? { ...choice, isOpen: true } : choice;
}

/** The groups of faults that have a pace of their own. */
const drawsOfGroups = new Map<string, typeof drawMinoritySchedule>([
  ["targeted", drawTargetedSchedule],
  [silentMinority, drawMinoritySchedule],
]);

/** Draws a schedule from the seed. Throws InputError if a fault that was chosen by name is not supported. */
export async function drawServerFaults(
  cluster: Cluster,
  spec: RunSpec,
  leaveOut: LeaveOut,
): Promise<ServerFaults> {
  const { families, isOpen } = faultsOfRun(spec);
  // A group such as "all" is open: it may lose the families that do not work here. A named family must work,
  // and must get its turn (`wholeRound`).
  const usableFamilies = await prepareFaults(cluster, families, isOpen ? leaveOut : refusing("--faults"));
  const isSearch = usableFamilies.includes(failpointFamily);
  const searchActions = await prepareActions(
    cluster,
    isSearch ? drawActions(spec.seed, spec.servers) : [],
    leaveOut,
  );
  const { faultLength } = spec;
  const bounds = {
    durationMs: spec.time,
    servers: cluster.voters.length,
    observers: cluster.servers.length - cluster.voters.length,
    wholeRound: !chooseFaults(spec.faults).isOpen,
    ...paceOf(cluster, isSearch ? paceBesideSearch : effectOfRun(spec).pace),
    ...(faultLength !== undefined && { holdMs: [faultLength, faultLength] as const }),
  };
  const draw = drawsOfGroups.get(spec.faults) ?? drawSchedule;
  // A search chooses its injections while the servers run.
  const timedFamilies = usableFamilies.filter((family) => family !== failpointFamily);
  const { servers, voters, spares } = cluster;
  const usualShare = faultLength === undefined ? effectOfRun(spec).longFaultShare : 0;
  const share = spec.faults === silentMinority ? 1 : usualShare;
  const { faults: drawn } = await draw(spec.seed, timedFamilies, bounds, { servers, voters, spares });
  const faults = withLongFaults(drawn, spec.seed, { servers, voters, spares, durationMs: spec.time, share });
  return { families, searchActions, schedule: { faults, steps: [] } };
}

/** Throws InputError unless the cluster supports every fault and step of the schedule. */
export async function prepareSchedule(cluster: Cluster, schedule: Schedule): Promise<ServerFaults> {
  const families = familiesIn(schedule);
  const refuse = refusing("the schedule");
  await prepareFaults(cluster, families, refuse);
  await prepareSteps(cluster, schedule.steps);
  const failpoints = schedule.faults.filter(({ family }) => family === failpointFamily.name);
  const actions = failpoints.map(({ plan }) => parseInjection(plan).action);
  await prepareActions(cluster, actions, refuse);
  return { families, schedule, searchActions: [] };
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

/** The servers for which `pace` was chosen give up on each other after this time. */
const usualDetectionMs = 2000;

/** A search needs a healthy ensemble, so other faults must leave it time. */
const paceBesideSearch = { hold: 1, gap: 3 };

/** Slower servers need longer faults to notice them, and longer to recover. */
function paceOf(
  { kind, timing }: Cluster,
  { hold, gap }: typeof paceBesideSearch,
): {
  readonly [part in "holdMs" | "gapMs"]: readonly [number, number];
} {
  const factor = Math.max(1, (timing?.detectionMs ?? 0) / usualDetectionMs);
  const scaled = ([min, max]: readonly [number, number], by: number): readonly [number, number] => [
    Math.round(min * by),
    Math.round(max * by),
  ];
  // An election and a synchronization take no longer with a longer tick, so the gaps grow less.
  return {
    holdMs: scaled(pace[kind].holdMs, hold * factor),
    gapMs: scaled(pace[kind].gapMs, gap * Math.sqrt(factor)),
  };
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
    if (needsInterposer(step) && !cluster.has("messages"))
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
  chosenFamilies: readonly Family[],
  leaveOut: LeaveOut,
): Promise<readonly Family[]> {
  const usableFamilies: Family[] = [];
  for (const { family, support } of await tryFamilies(cluster, chosenFamilies)) {
    if (support.supported) usableFamilies.push(family);
    else leaveOut(family.name, support);
  }
  await cluster.prepare([...new Set(usableFamilies.flatMap(kindsOf))]);
  return usableFamilies;
}

/**
 * Prepares the cluster for the actions at failpoints, and returns those that it supports. An action such as
 * `kill` needs the family of the same name. `delay` is an exception: that family slows links, not threads.
 */
async function prepareActions(
  cluster: Cluster,
  actions: readonly InjectionAction[],
  leaveOut: LeaveOut,
): Promise<readonly InjectionAction[]> {
  const needed = allFamilies.filter(
    ({ name }) => name !== "delay" && actions.some((action) => action === name),
  );
  const usableFamilies = await prepareFaults(cluster, needed, leaveOut);
  const unsupported = needed.filter((family) => !usableFamilies.includes(family)).map(({ name }) => name);
  return actions.filter((action) => !unsupported.includes(action));
}
