import { isClientFault, plural } from "../../model/index.ts";
import { type RunDirectory, clientsOf } from "../../results/index.ts";
import { monitor } from "../clients/monitor.ts";
import { RunContext, type FaultContext } from "../clients/run-context.ts";
import { writeSteadily } from "../clients/steady-writes.ts";
import { makeWorker } from "../clients/worker.ts";
import { effectOfRun } from "./dimensions/choose.ts";
import type { InjectionCounts } from "../schedules/failpoints/counts.ts";
import { FaultRunner } from "../schedules/fault-runner.ts";
import { type Schedule, formatSchedule } from "../schedules/schedule.ts";
import { SeenMessages } from "../schedules/seen-messages.ts";
import { wholeRun } from "./analysis/run-coverage.ts";
import { duration, type Progress } from "../io/terminal/progress.ts";
import type { Settle } from "../workloads/workload.ts";
import { searchFailpoints } from "./failpoint-search.ts";
import { isMemoryFull } from "./memory.ts";
import { workOvertime } from "./overtime.ts";
import type { PreparedRun } from "./prepare.ts";
import { type RunSpec, runsUntilStopped } from "./spec.ts";

const progressIntervalMs = 250;
/** A fault that takes a moment must begin before the run ends. */
const afterFaultMs = 1000;

interface WorkloadEnvironment {
  readonly directory: RunDirectory;
  readonly progress: Progress;
  readonly seenMessages: SeenMessages | undefined;
}

interface WorkloadResult {
  readonly faults: FaultRunner;
  readonly settles: readonly (Settle | void)[];
  readonly injectionCounts: InjectionCounts | undefined;
}

/**
 * Lets the clients work under the faults until the time is up. Returns what the recovery needs: the faults,
 * and each client's `Settle`, which finishes its work once the ensemble has healed.
 *
 * The run ends in two phases, so that clients can see what the last faults did. `isTimeUp` ends it for the
 * faults, and `context.stop()` for everybody. Each wait before that races with `failure`, so that an error in
 * any task ends the run at once.
 */
export async function runWorkload(
  request: PreparedRun,
  context: RunContext,
  { directory, progress, seenMessages }: WorkloadEnvironment,
): Promise<WorkloadResult> {
  const { cluster, spec, searchActions, clients } = request;
  let isTimeUp = false;
  const faultContext = endingWhen(context, () => isTimeUp);
  const isSteady = needsSteadyWrites(request, context);
  progress.phase(request.redraw === undefined ? phaseOf(request, spec.time) : "starting the nodes");
  const workers = Array.from({ length: context.options.workers }, (_, i) =>
    clients.work(makeWorker(context, i, clients)),
  );
  // The time that clients need to start does not count.
  if (clients.begun !== undefined) await Promise.race([clients.begun(context), firstFailure(workers)]);
  const startNs = cluster.clock.now();

  const { schedule, timeMs } = finalSchedule(request, directory, progress);
  const faults = new FaultRunner(faultContext, schedule, seenMessages, {
    scripted: context.options.scripted,
    inject: clients.inject,
    awaitHealth: clients.awaitHealth,
    direct: clients.direct,
    lastWriteNs: isSteady ? (server) => context.tally.lastWritesNs.get(server) ?? 0 : undefined,
  });
  const progressTimer = setInterval(() => {
    const elapsedMs = (cluster.clock.now() - startNs) / 1e6;
    const counts = `${plural(context.operations, "operation")}, ${plural(faults.applied, "fault")}`;
    progress.update(runsUntilStopped(spec) ? null : elapsedMs / timeMs, counts);
  }, progressIntervalMs);
  try {
    const faulting = Promise.all([
      faults.run(),
      // A run with a search has servers with failpoints, and so it has an injector.
      searchActions.length > 0
        ? searchFailpoints(request, faultContext, faults.failpointInjector!, directory)
        : undefined,
    ]);
    const background = isSteady ? startBackground(request, context) : [];

    const failure = firstFailure([...workers, ...background, faulting]);
    const plannedEndNs = runsUntilStopped(spec) ? Infinity : startNs + timeMs * 1e6;
    const endNs = (): number => faults.endNs(startNs, plannedEndNs);
    await Promise.race([sleepUntil(context, endNs, () => guardMemory(request, context, directory)), failure]);
    isTimeUp = true;
    // Real servers can take long to finish a restart or an upgrade. That tests nothing unless clients see it.
    if (cluster.has("build")) await Promise.race([faulting, failure]);
    const ownRate = clientsOf(spec).has("realTime") ? undefined : spec.rate;
    if (isSteady) await Promise.race([workOvertime(context, spec.time, ownRate), failure]);

    context.stop();
    const [, injectionCounts] = await faulting;
    const settles = await Promise.all(workers);
    await Promise.all(background);
    return { faults, settles, injectionCounts };
  } finally {
    clearInterval(progressTimer);
  }
}

/** The faults of an application are drawn again, now that its roles and its session timeouts are known. */
function finalSchedule(
  request: PreparedRun,
  directory: RunDirectory,
  progress: Progress,
): { readonly schedule: Schedule; readonly timeMs: number } {
  const { spec, clients, redraw } = request;
  if (redraw === undefined) return { schedule: request.schedule, timeMs: timeOf(spec, request.schedule) };
  const aims = clients.aims!();
  const schedule = redraw(aims);
  const timeMs = timeOf(spec, schedule);
  directory.update({ schedule: formatSchedule(schedule), durationMs: timeMs });
  const timeouts = new Set(aims.map(({ sessionMs }) => duration(sessionMs)));
  progress.note(`the nodes have a session timeout of ${[...timeouts].join(", or ")}`);
  progress.phase(phaseOf(request, timeMs));
  return { schedule, timeMs };
}

/** The faults of named nodes follow their session timeout, which the user need not know. So all get their time. */
function timeOf(spec: RunSpec, { faults }: Schedule): number {
  const ofNodes = clientsOf(spec).has("names") ? faults.filter(({ family }) => isClientFault(family)) : [];
  return ofNodes.reduce(
    (ms, { startMs, holdMs }) => Math.max(ms, startMs + holdMs + afterFaultMs),
    spec.time,
  );
}

/** The clients that work beside those of the workload. */
function startBackground({ spec }: PreparedRun, context: RunContext): readonly Promise<void>[] {
  const loads = effectOfRun(spec).loads.flatMap((load) => load.work?.(context, spec.time) ?? []);
  return [writeSteadily(context), ...(spec.vary ? [monitor(context)] : []), ...loads];
}

/** A trace ends with its last step, whatever the time limit is. */
function phaseOf({ clients, spec, trace }: PreparedRun, timeMs: number): string {
  if (runsUntilStopped(spec)) return "recording until Ctrl-C";
  return `running ${clients.name}${trace === undefined ? ` for ${duration(timeMs)}` : ""}`;
}

/**
 * Whether an extra client should write all the time, so that outages can be measured. In virtual time, every
 * workload writes often enough. A user's own ensemble gets only the requested load, and a schedule that
 * directs the clients must have no other writes.
 */
export function needsSteadyWrites(
  { cluster, clients, workload }: PreparedRun,
  { options }: RunContext,
): boolean {
  const followsSteps = options.scripted !== undefined || clients.direct !== undefined;
  return cluster.has("build") && !followsSteps && workload.isScripted !== true;
}

/** The run as its faults see it. It can end for them before it ends for the clients. */
function endingWhen(context: RunContext, isOver: () => boolean): FaultContext {
  return {
    cluster: context.cluster,
    startNs: context.startNs,
    get stopping() {
      return context.stopping || isOver();
    },
    get isInterrupted() {
      return context.isInterrupted;
    },
    stop: () => context.stop(),
    sleep: (ms) => context.sleep(ms),
    now: () => context.now(),
    record: (event) => context.record(event),
  };
}

const sliceMs = 100;

/** A shorter run with a verdict is worth more than a long one without. */
function guardMemory({ clients }: PreparedRun, context: RunContext, directory: RunDirectory): void {
  if (!isMemoryFull(directory, context.tally.writes)) return;
  if (clients.stopRecording !== undefined)
    return clients.stopRecording("the check of a longer history would not fit into memory");
  context.stop();
  const reason = `it ended after ${duration(context.now() / 1e6)}, because the check of a longer one would not fit into memory`;
  const { machineLimits = [] } = directory.manifest;
  directory.update({ machineLimits: [...machineLimits, { name: wholeRun, reason }] });
}

/** `atNs` is on the cluster's clock, not the history's. Returns early if the run stops. */
async function sleepUntil(context: RunContext, atNs: () => number, meanwhile?: () => void): Promise<void> {
  while (!context.stopping) {
    const leftMs = (atNs() - context.cluster.clock.now()) / 1e6;
    if (leftMs <= 0) return;
    meanwhile?.();
    await context.sleep(Math.min(sliceMs, leftMs));
  }
}

/** Rejects with the first failure among workers and faults. Never resolves if there is none. */
function firstFailure(promises: readonly Promise<unknown>[]): Promise<never> {
  return new Promise((_, reject) => {
    for (const promise of promises) promise.catch(reject);
  });
}
