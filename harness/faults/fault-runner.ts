import { isDeepStrictEqual } from "node:util";
import type { AppliedFault } from "../../clusters/index.ts";
import {
  OperationError,
  type Fault,
  type ServerName,
  type FaultEvent,
  faultEventDraft,
} from "../../model/index.ts";
import { withServerNames } from "../../results/index.ts";
import type { FaultContext } from "../clients/run-context.ts";
import type { ScriptedOperations } from "../clients/scripted-operations.ts";
import { type StrikeClients, isClientFault } from "./client-faults.ts";
import { isAwaited, parseStrike } from "./failpoints/strike.ts";
import { failpointFamily } from "./families/failpoints.ts";
import { type Arrival, type Inject, Striker } from "./failpoints/striker.ts";
import type { TargetedFamily } from "./families/fault-family.ts";
import { plainFamilies } from "./families/index.ts";
import { targetedFamily, faultsMax, type Schedule, type TimedFault, stepFamily } from "./schedule.ts";
import type { TakeProgramStep } from "./program-steps.ts";
import { Script } from "./script.ts";
import type { SeenMessages } from "./seen-messages.ts";
import { formatStep } from "./step-text.ts";
import type { ScheduleStep } from "./step.ts";
import { type Trigger, watchTrigger } from "./triggers.ts";

/** The longest sleep without a check whether the run has ended. */
const sliceMs = 200;

/**
 * How long to wait while the cluster refuses a fault. This is longer than other faults last, plus the time
 * that servers need to serve again on a busy machine.
 */
const refusedMsMax = 20_000;

/** The least time between two targeted faults. */
const workMs = 3000;

/** On a busy machine, servers take this many times as long to start and to join. */
const busyFactor = 3;

/**
 * How many times to wait for a leader when a plan targets it. The total is the same as for a refused fault.
 */
const leaderAttempts = refusedMsMax / sliceMs;

/** What the history says about a fault. */
type Entry = Pick<TimedFault, "family" | "plan">;

/** One of the faults that a targeted fault consists of. */
interface Part {
  readonly entry: Entry;
  readonly id: number;
  readonly handle: AppliedFault;
  readonly trigger: Trigger | undefined;
}

/** What a schedule can do with the clients of a run. */
interface FaultClients {
  readonly scripted?: ScriptedOperations | undefined;
  /** Absent unless they are programs. */
  readonly strike?: StrikeClients | undefined;
  readonly direct?: TakeProgramStep | undefined;
}

interface Resolved {
  readonly fault: Fault;
  readonly leader: ServerName | undefined;
}

/**
 * Applies and undoes the faults of a schedule. Two may overlap. Every fault is written to the history before
 * and after each step.
 */
export class FaultRunner {
  /** Exists if the servers have failpoints. */
  readonly striker: Striker | undefined;
  readonly #context: FaultContext;
  readonly #schedule: Schedule;
  #applied = 0;
  #failed = 0;
  /** The number of the cluster's repairs that are in the history. */
  #recordedRepairs = 0;

  readonly #seen: SeenMessages | undefined;
  readonly #clients: FaultClients;
  /** Resolves when the last of the queued targeted faults has ended. */
  #targetedQueue: Promise<void> = Promise.resolve();
  /** The next number for a part of a targeted fault. */
  #nextPart = faultsMax;
  /** The position of the first step that was not taken. */
  #firstMissedStep = Infinity;
  /** The triggers of the steps that are in force, by id. */
  readonly #triggers = new Map<number, Trigger>();

  /** `seen` is needed for schedules with steps, or with targeted faults. */
  constructor(context: FaultContext, schedule: Schedule, seen?: SeenMessages, clients: FaultClients = {}) {
    this.#context = context;
    this.#seen = seen;
    this.#clients = clients;
    this.#schedule = schedule;
    const { failpoints } = context.cluster;
    this.striker = failpoints && new Striker(context, failpoints, this.#inject);
  }

  /** The number of faults that took effect. */
  get applied(): number {
    return this.#applied;
  }

  /** The number of faults that could not be applied or undone. */
  get failed(): number {
    return this.#failed;
  }

  /** Resolves when every fault of the schedule is undone, or when the run ends. */
  async run(): Promise<void> {
    const startNs = this.#context.cluster.clock.now();
    await Promise.all([
      ...this.#schedule.faults.map((entry, id) => this.#runTimedFault(entry, id, startNs)),
      this.#runSteps(),
      this.striker?.watch(),
    ]);
  }

  /** The first step of the schedule that was not taken; undefined if all were. */
  get stoppedAt(): ScheduleStep | undefined {
    return this.#schedule.steps[this.#firstMissedStep];
  }

  /**
   * Records which of the steps that are still in force have never fired. Call it before the cluster is
   * healed.
   */
  async concludeSteps(): Promise<void> {
    for (const id of this.#triggers.keys()) await this.#conclude(id);
  }

  async #conclude(id: number): Promise<void> {
    const error = await this.#triggers.get(id)?.conclude();
    this.#triggers.delete(id);
    this.#noteUnfired(stepFamily, id, error);
  }

  /** Records that an applied fault had no effect, if there is such a reason. */
  #noteUnfired(family: string, id: number, error: string | undefined): void {
    if (error === undefined) return;
    this.#applied--;
    this.#record({ family, id, action: "unfired", error });
  }

  /** Takes the steps of the schedule one after the other. Steps after a failed one are not reached. */
  async #runSteps(): Promise<void> {
    const { faults, steps } = this.#schedule;
    const seen = this.#seen;
    if (steps.length === 0 || seen === undefined) return;
    const entryOf = (id: number): Entry => ({
      family: stepFamily,
      plan: { step: formatStep(steps[id - faults.length]!) },
    });
    const miss = (id: number): void => {
      this.#firstMissedStep = Math.min(this.#firstMissedStep, id - faults.length);
    };
    const handles = new Map<number, AppliedFault>();
    const script = new Script({
      run: this.#context,
      seen,
      scripted: this.#clients.scripted,
      apply: async (id, fault, leader) => {
        // A breakpoint that is set again forgets that it was reached.
        for (const [earlier, trigger] of this.#triggers)
          if (fault.kind === "breakpoint" && isDeepStrictEqual(trigger.fault, fault))
            await this.#conclude(earlier);
        const trigger = watchTrigger(fault, this.#context.cluster, seen);
        const handle = await this.#applyAndRecord(entryOf(id), id, { fault, leader });
        if (handle === undefined) miss(id);
        else {
          if (trigger !== undefined) this.#triggers.set(id, trigger);
          this.#applied++;
          handles.set(id, handle);
        }
        return handle !== undefined;
      },
      undo: async (id) => {
        await this.#conclude(id);
        await this.#undo(entryOf(id), id, handles.get(id)!);
      },
      direct: async (id, step) =>
        this.#clients.direct?.(step, () => {
          this.#applied++;
          for (const action of ["apply", "applied", "undone"] as const)
            this.#record({ id, action, ...entryOf(id) });
        }),
      taken: (id) => this.#record({ id, action: "applied", ...entryOf(id) }),
    });

    const stop = await script.run(steps, faults.length);
    if (stop === undefined) return;
    this.#failed++;
    miss(stop.stoppedAt);
    this.#record({ id: stop.stoppedAt, action: "failed", ...entryOf(stop.stoppedAt), error: stop.reason });
  }

  async #runTimedFault(entry: TimedFault, id: number, startNs: number): Promise<void> {
    if (!(await this.#sleepUntil(startNs + entry.startMs * 1e6))) return;
    if (isClientFault(entry.family)) return this.#runClientFault({ ...entry, family: entry.family }, id);
    if (entry.family === failpointFamily.name) return this.#awaitFailpoint(entry, id);
    const targeted = targetedFamily(entry.family);
    if (targeted !== undefined) {
      // Each targeted fault needs the servers in the state in which the previous one left them.
      const dueNs = this.#context.cluster.clock.now();
      this.#targetedQueue = this.#targetedQueue.then(async () => {
        if (this.#context.cluster.clock.now() > dueNs + sliceMs * 1e6) await this.#letClientsWork();
        return this.#runTargetedFault(targeted, entry, id);
      });
      return this.#targetedQueue;
    }

    const resolved = await this.#resolve(entry);
    if (resolved === undefined) {
      this.#record({ family: entry.family, id, action: "skipped", plan: entry.plan, error: "no target" });
      return;
    }
    const trigger = watchTrigger(resolved.fault, this.#context.cluster, this.#seen);
    const handle = await this.#applyAndRecord(entry, id, resolved);
    if (handle === undefined) return;
    this.#applied++;
    await this.#sleepUntil(this.#context.cluster.clock.now() + entry.holdMs * 1e6);
    this.#noteUnfired(entry.family, id, await trigger?.conclude());
    await this.#undo(entry, id, handle);
  }

  async #awaitFailpoint({ family, plan, holdMs }: TimedFault, id: number): Promise<void> {
    const strike = parseStrike(plan);
    const untilNs = this.#context.now() + refusedMsMax * 1e6;
    const isOver = (): boolean => this.#context.now() > untilNs;
    const isWanted = ({ point, recall }: Arrival): boolean => {
      // The search may have struck here several times in a row.
      if (isAwaited(strike, point)) recall();
      return isAwaited(strike, point);
    };
    const arrival = await this.striker?.next(strike.action, isWanted, isOver);
    if (arrival !== undefined) return this.striker?.strike(id, arrival, strike, holdMs);
    this.#record({ family, id, action: "skipped", plan, error: `no thread reached ${strike.at}` });
  }

  readonly #inject: Inject = async (id, plan, fault, undo) => {
    const entry = { family: failpointFamily.name, plan };
    const handle = await this.#applyAndRecord(
      entry,
      id,
      { fault, leader: undefined },
      undo && { fault, undo },
    );
    if (handle === undefined) return undefined;
    this.#applied++;
    return () => this.#undo(entry, id, handle);
  };

  /**
   * On a busy machine, targeted faults fall behind their schedule. Without a gap, clients would hardly get a
   * response.
   */
  async #letClientsWork(): Promise<void> {
    const { cluster } = this.#context;
    for (let attempt = 0; attempt < leaderAttempts && !this.#context.stopping; attempt++) {
      if ([...(await cluster.roles()).values()].includes("leader")) break;
      await this.#context.sleep(sliceMs);
    }
    await this.#sleepUntil(cluster.clock.now() + workMs * 1e6);
  }

  async #runClientFault(fault: Parameters<StrikeClients>[0], id: number): Promise<void> {
    const { family, plan } = fault;
    let hasBegun = false;
    await this.#clients.strike?.(fault, () => {
      if (hasBegun) return;
      hasBegun = true;
      this.#applied++;
      this.#record({ family, id, action: "apply", plan });
      this.#record({ family, id, action: "applied" });
    });
    const error = family === "lose-reply" ? "the client sent no such request" : "no such program was running";
    this.#record(
      hasBegun ? { family, id, action: "undone" } : { family, id, action: "skipped", plan, error },
    );
  }

  /** Takes the steps of a targeted fault, and undoes what they leave. */
  async #runTargetedFault(family: TargetedFamily, entry: TimedFault, id: number): Promise<void> {
    if (this.#seen === undefined || this.#context.stopping) return;
    const { clock } = this.#context.cluster;
    const untilNs = clock.now() + busyFactor * entry.holdMs * 1e6;
    const begun = new Map<number, Part>();
    /** For each part that waits for something: why it has not fired, or undefined. */
    const misses: (string | undefined)[] = [];
    const script: Script = new Script({
      run: this.#context,
      seen: this.#seen,
      apply: async (step, fault) => {
        // Each targeted fault gives the letters a new meaning, so a reader could not resolve them.
        const text = withServerNames(formatStep(steps[step]!), script.letters);
        const part = {
          entry: { family: fault.kind, plan: { step: text } },
          id: this.#nextPart++,
        };
        const trigger = watchTrigger(fault, this.#context.cluster, this.#seen);
        const handle = await this.#applyAndRecord(part.entry, part.id, { fault, leader: undefined });
        if (handle === undefined) return false;
        if (begun.size === 0) {
          this.#applied++;
          this.#record({ family: entry.family, id, action: "applied" });
        }
        begun.set(step, { ...part, handle, trigger });
        return true;
      },
      undo: async (step) => {
        const part = begun.get(step);
        if (part?.trigger !== undefined) misses.push(await part.trigger.conclude());
        if (part !== undefined) await this.#undo(part.entry, part.id, part.handle);
      },
      isOver: () => clock.now() >= untilNs,
    });

    const steps = family.steps(entry.plan);
    this.#record({ family: entry.family, id, action: "apply", plan: entry.plan });
    const error = (await script.run(steps))?.reason ?? "none of its faults could be applied";
    await script.heal();
    if (begun.size === 0)
      return this.#record({ family: entry.family, id, action: "skipped", plan: entry.plan, error });
    // Kills alone do not show that a targeted fault has hit its moment: one of its triggers must have fired.
    if (!misses.includes(undefined)) this.#noteUnfired(entry.family, id, misses[0]);
    this.#record({ family: entry.family, id, action: "undone" });
  }

  /**
   * Applies a fault, with events before and after it; undefined if it could not be applied. `own` is one that
   * needs no cluster.
   */
  async #applyAndRecord(
    entry: Entry,
    id: number,
    resolved: Resolved,
    own?: AppliedFault,
  ): Promise<AppliedFault | undefined> {
    const { family, plan } = entry;
    const { fault, leader = null } = resolved;
    this.#record({ family, id, action: "apply", plan, fault, leader });
    const handle = own ?? (await this.#recordingErrors(entry, id, () => this.#applyWithRetry(fault)));
    if (handle === undefined) return undefined;
    this.#record({ family: entry.family, id, action: "applied" });
    return handle;
  }

  /**
   * Applies a fault. If the cluster refuses it in its current state, for example because of another fault, it
   * waits a little.
   */
  async #applyWithRetry(fault: Fault): Promise<AppliedFault> {
    const { cluster } = this.#context;
    const untilNs = cluster.clock.now() + refusedMsMax * 1e6;
    for (;;) {
      try {
        return await cluster.apply(fault);
      } catch (error) {
        const isRefused = error instanceof OperationError && error.code === "fault";
        if (!isRefused || this.#context.stopping || cluster.clock.now() >= untilNs) throw error;
      }
      await this.#context.sleep(sliceMs);
    }
  }

  async #undo(entry: Entry, id: number, handle: AppliedFault): Promise<void> {
    this.#record({ family: entry.family, id, action: "undo" });
    const undone = await this.#recordingErrors(entry, id, async () => {
      await handle.undo();
      return true;
    });
    for (const repair of this.#context.cluster.repairs.slice(this.#recordedRepairs)) {
      this.#recordedRepairs++;
      this.#record({ family: entry.family, id, action: "finding", repair });
    }
    if (undone === undefined) return;
    this.#record({ family: entry.family, id, action: "undone" });
  }

  async #recordingErrors<T>(entry: Entry, id: number, step: () => Promise<T>): Promise<T | undefined> {
    try {
      return await step();
    } catch (error) {
      if (!(error instanceof OperationError)) throw error;
      // A fault that does not fit the current state of the ensemble has done nothing.
      if (error.code === "fault") {
        this.#record({ family: entry.family, id, action: "skipped", plan: entry.plan, error: error.message });
        return undefined;
      }
      this.#failed++;
      this.#record({ family: entry.family, id, action: "failed", error: error.message });
      return undefined;
    }
  }

  /** If a plan needs a leader, it waits a little for one, because faults often cause elections. */
  async #resolve(entry: TimedFault): Promise<Resolved | undefined> {
    const family = plainFamilies.find(({ name }) => name === entry.family);
    for (let attempt = 0; attempt < leaderAttempts && family !== undefined; attempt++) {
      const { cluster } = this.#context;
      const roles = await cluster.roles();
      const leader = [...roles].find(([, role]) => role === "leader" || role === "standalone")?.[0];
      const { servers, voters, spares } = cluster;
      const fault = family.resolve(entry.plan, { servers, voters, spares, leader });
      if (fault !== undefined) return { fault, leader };
      if (this.#context.stopping) return undefined;
      await this.#context.sleep(sliceMs);
    }
    return undefined;
  }

  /** Returns false if the run ends first. */
  async #sleepUntil(atNs: number): Promise<boolean> {
    while (!this.#context.stopping) {
      const leftMs = (atNs - this.#context.cluster.clock.now()) / 1e6;
      if (leftMs <= 0) return true;
      await this.#context.sleep(Math.min(sliceMs, leftMs));
    }
    return false;
  }

  #record(event: FaultEvent): void {
    this.#context.record(faultEventDraft(event));
  }
}
