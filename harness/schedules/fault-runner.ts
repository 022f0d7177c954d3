import { nsPerMs } from "../../checkers/support/time-units.ts";
import type { FaultContext } from "../clients/run-context.ts";
import { type ClientFault, type InjectIntoClients, isClientFault } from "./client-faults.ts";
import { isAwaited, parseInjection } from "./failpoints/injection.ts";
import { failpointFamily } from "./faults/failpoints.ts";
import { type Arrival, type InjectionRecorder, FailpointInjector } from "./failpoints/failpoint-injector.ts";
import type { FaultFamily, TargetedFamily } from "./faults/fault-family.ts";
import { plainFamilies } from "./faults/index.ts";
import {
  FaultInjector,
  type NumberedPlan,
  type ResolvedFault,
  refusedMsMax,
  sliceMs,
} from "./fault-injector.ts";
import { type Schedule, type TimedFault, faultsMax, targetedFamily } from "./schedule.ts";
import type { SeenMessages } from "./seen-messages.ts";
import { type StepClients, StepRunner } from "./step-runner.ts";
import { type ScheduleStep, isFaultStep } from "./step.ts";
import { type Trigger, watchTrigger } from "./triggers.ts";
import type { AppliedFault } from "../../clusters/index.ts";
import { type Fault, type FaultKind, traitsOf } from "../../model/index.ts";
import { withServerNames } from "../../results/index.ts";
import { Script, type ScriptStop } from "./script.ts";
import { formatStep } from "./step-text.ts";

/** How long clients work undisturbed before a targeted fault that has had to wait for the previous one. */
const workMs = 3000;

/** How often to look for a leader, once in each `sliceMs`. That takes as long as a refused fault may wait. */
const leaderAttempts = refusedMsMax / sliceMs;

/** A timed fault, with its position in the schedule as its id. */
type TimedEntry = TimedFault & NumberedPlan;

/** What a schedule can do with the clients of a run. */
interface FaultClients extends StepClients {
  /** Absent unless they are programs. */
  readonly inject?: InjectIntoClients | undefined;
}

/**
 * Performs a schedule. Its timed faults run concurrently, each at its own time, and may overlap. A timed
 * fault is a plain fault of the cluster, a fault of clients, an injection at a failpoint, or a targeted
 * fault, which is a short script. Beside them, `StepRunner` takes the schedule's own steps.
 */
export class FaultRunner {
  /** Exists if the servers have failpoints. */
  readonly failpointInjector: FailpointInjector | undefined;
  readonly #context: FaultContext;
  readonly #schedule: Schedule;
  readonly #injector: FaultInjector;
  readonly #steps: StepRunner;
  readonly #seenMessages: SeenMessages | undefined;
  readonly #clients: FaultClients;
  /** Resolves when the last of the queued targeted faults has ended. */
  #targetedQueue: Promise<void> = Promise.resolve();
  /** For each exclusive kind: resolves when the last of its queued faults has ended. */
  readonly #exclusiveQueues = new Map<FaultKind, Promise<void>>();
  /** The parts of targeted faults have ids above those of any schedule. */
  #nextPartId = faultsMax;

  /** `seenMessages` is needed for schedules with steps, or with targeted faults. */
  constructor(
    context: FaultContext,
    schedule: Schedule,
    seenMessages?: SeenMessages,
    clients: FaultClients = {},
  ) {
    this.#context = context;
    this.#seenMessages = seenMessages;
    this.#clients = clients;
    this.#schedule = schedule;
    this.#injector = new FaultInjector(context);
    this.#steps = new StepRunner(context, this.#injector, schedule);
    const { failpoints } = context.cluster;
    this.failpointInjector =
      failpoints && new FailpointInjector(context, failpoints, this.#injectionRecorder);
  }

  /** The number of faults that took effect. */
  get applied(): number {
    return this.#injector.appliedCount;
  }

  /** The number of faults that could not be applied or undone. */
  get failed(): number {
    return this.#injector.failedCount;
  }

  /** Resolves when every fault of the schedule is undone, or when the run ends. */
  async run(): Promise<void> {
    const startNs = this.#context.cluster.clock.now();
    await Promise.all([
      ...this.#schedule.faults.map((fault, id) => this.#runTimedFault({ ...fault, id }, startNs)),
      this.#steps.run(this.#seenMessages, this.#clients),
      this.failpointInjector?.watch(),
    ]);
  }

  /** The first step of the schedule that was not taken; undefined if all were. */
  get stoppedAt(): ScheduleStep | undefined {
    return this.#steps.stoppedAt;
  }

  /**
   * Records which of the steps that are still in force have never fired. Call it before the cluster is
   * healed.
   */
  concludeSteps(): Promise<void> {
    return this.#steps.concludeAll();
  }

  async #runTimedFault(entry: TimedEntry, startNs: number): Promise<void> {
    if (!(await this.#sleepUntil(startNs + entry.startMs * nsPerMs))) return;
    if (isClientFault(entry.family)) return this.#runClientFault({ ...entry, family: entry.family });
    if (entry.family === failpointFamily.name) return this.#awaitFailpoint(entry);
    const targeted = targetedFamily(entry.family);
    if (targeted !== undefined) return this.#queueTargetedFault(targeted, entry);

    const family = plainFamilies.find(({ name }) => name === entry.family);
    if (family === undefined) return this.#injector.recordSkipped(entry, "no target");
    if (traitsOf(family.needs).isExclusive) return this.#queueExclusiveFault(family, entry);
    return this.#runPlainFault(family, entry);
  }

  /** It begins when the previous fault of its kind is undone, however long that takes. */
  #queueExclusiveFault(family: FaultFamily, entry: TimedEntry): Promise<void> {
    const previous = this.#exclusiveQueues.get(family.needs) ?? Promise.resolve();
    const ended = previous.then(() =>
      this.#context.stopping
        ? this.#injector.recordSkipped(entry, "an earlier fault of its kind lasted until the run ended")
        : this.#runPlainFault(family, entry),
    );
    this.#exclusiveQueues.set(family.needs, ended);
    return ended;
  }

  async #runPlainFault(family: FaultFamily, entry: TimedEntry): Promise<void> {
    const resolved = await this.#resolve(family, entry);
    if (resolved === undefined) return this.#injector.recordSkipped(entry, "no target");

    // Some faults act only when something happens, such as a certain message. We watch for that from before
    // the fault is applied, and record the fault as "unfired" if it never happens.
    const trigger = watchTrigger(resolved.fault, this.#context.cluster, this.#seenMessages);
    const handle = await this.#injector.apply(entry, resolved);
    if (handle === undefined) return;
    this.#injector.countApplied();

    await this.#sleepUntil(this.#context.cluster.clock.now() + entry.holdMs * nsPerMs);
    const whyUnfired = await trigger?.conclude();
    if (whyUnfired !== undefined) this.#injector.retractUnfired(entry, whyUnfired);
    await this.#injector.undo(entry, handle);
  }

  /** If a plan needs a leader, it waits a little for one, because faults often cause elections. */
  async #resolve(family: FaultFamily, entry: TimedFault): Promise<ResolvedFault | undefined> {
    for (let attempt = 0; attempt < leaderAttempts; attempt++) {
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

  async #awaitFailpoint(entry: TimedEntry): Promise<void> {
    const injection = parseInjection(entry.plan);
    const deadlineNs = this.#context.now() + refusedMsMax * nsPerMs;
    const isOver = (): boolean => this.#context.now() > deadlineNs;
    const isWanted = ({ point, recall }: Arrival): boolean => {
      if (!isAwaited(injection, point)) return false;
      // A server reports each call stack only once in a period. The schedule may name this point several
      // times in a row, so we ask the server to report it again.
      recall();
      return true;
    };
    const arrival = await this.failpointInjector?.next(injection.action, isWanted, isOver);
    if (arrival !== undefined)
      return this.failpointInjector?.inject(entry.id, arrival, injection, entry.holdMs);
    this.#injector.recordSkipped(entry, `no thread reached ${injection.at}`);
  }

  /** How the injector gets its faults into the history. */
  readonly #injectionRecorder: InjectionRecorder = {
    apply: async (id, plan, fault) => {
      const entry = { id, family: failpointFamily.name, plan };
      const handle = await this.#injector.apply(entry, { fault });
      if (handle === undefined) return undefined;
      this.#injector.countApplied();
      return () => this.#injector.undo(entry, handle);
    },
    recordApplied: async (id, plan, handle) => {
      const entry = { id, family: failpointFamily.name, plan };
      this.#injector.recordApplied(entry, handle.fault);
      this.#injector.countApplied();
      return () => this.#injector.undo(entry, handle);
    },
  };

  async #runClientFault(entry: TimedEntry & { readonly family: ClientFault }): Promise<void> {
    const { family, id, plan } = entry;
    // The callback says that the fault has really hit a client. That may happen several times, or never.
    let hasBegun = false;
    await this.#clients.inject?.(entry, () => {
      if (hasBegun) return;
      hasBegun = true;
      this.#injector.countApplied();
      this.#injector.record({ family, id, action: "apply", plan });
      this.#injector.record({ family, id, action: "applied" });
    });
    if (hasBegun) return this.#injector.record({ family, id, action: "undone" });
    const error = family === "lose-reply" ? "the client sent no such request" : "no such program was running";
    this.#injector.recordSkipped(entry, error);
  }

  /** Each targeted fault needs the servers in the state in which the previous one left them. */
  #queueTargetedFault(targeted: TargetedFamily, entry: TimedEntry): Promise<void> {
    const { clock } = this.#context.cluster;
    const dueNs = clock.now();
    this.#targetedQueue = this.#targetedQueue.then(async () => {
      const isLate = clock.now() > dueNs + sliceMs * nsPerMs;
      if (isLate) await this.#letClientsWork();
      return this.#runTargetedFault(targeted, entry);
    });
    return this.#targetedQueue;
  }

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
    await this.#sleepUntil(cluster.clock.now() + workMs * nsPerMs);
  }

  async #runTargetedFault(targeted: TargetedFamily, entry: TimedEntry): Promise<void> {
    if (this.#seenMessages === undefined || this.#context.stopping) return;
    const environment = {
      context: this.#context,
      injector: this.#injector,
      seen: this.#seenMessages,
      nextPartId: () => this.#nextPartId++,
    };
    await new TargetedFaultRun(entry, targeted.steps(entry.plan), environment).perform();
  }

  /** `atNs` is on the cluster's clock, not the history's. Returns false if the run ends first. */
  async #sleepUntil(atNs: number): Promise<boolean> {
    while (!this.#context.stopping) {
      const leftMs = (atNs - this.#context.cluster.clock.now()) / nsPerMs;
      if (leftMs <= 0) return true;
      await this.#context.sleep(Math.min(sliceMs, leftMs));
    }
    return false;
  }
}

/** On a busy machine, servers take this many times as long to start and to join. */
const busyFactor = 3;

/** One of the faults that a targeted fault consists of. */
interface Part {
  readonly entry: NumberedPlan;
  readonly handle: AppliedFault;
  readonly trigger: Trigger | undefined;
}

interface TargetedFaultEnvironment {
  readonly context: FaultContext;
  readonly injector: FaultInjector;
  readonly seen: SeenMessages;
  /** Returns an id that no other fault of the run has. */
  readonly nextPartId: () => number;
}

/**
 * Performs one targeted fault: a short script that aims at one moment of the protocol. The history records
 * the whole, and also each part, which is a plain fault that one of its steps applies.
 */
class TargetedFaultRun {
  readonly #entry: TimedFault & NumberedPlan;
  readonly #steps: readonly ScheduleStep[];
  readonly #environment: TargetedFaultEnvironment;
  /** The parts that were applied, by the position of their step. */
  readonly #parts = new Map<number, Part>();
  #hasTriggerFired = false;
  /** The reason given by the first trigger that did not fire. */
  #whyUnfired: string | undefined;

  constructor(
    entry: TimedFault & NumberedPlan,
    steps: readonly ScheduleStep[],
    environment: TargetedFaultEnvironment,
  ) {
    this.#entry = entry;
    this.#steps = steps;
    this.#environment = environment;
  }

  /** Takes the steps, and undoes what they leave. */
  async perform(): Promise<void> {
    const { context, injector, seen } = this.#environment;
    const { family, id, plan, holdMs } = this.#entry;
    const { clock } = context.cluster;
    const untilNs = clock.now() + busyFactor * holdMs * nsPerMs;
    const script: Script = new Script({
      run: context,
      seenMessages: seen,
      apply: (step, fault) => this.#applyPart(step, fault, script),
      undo: (step) => this.#undoPart(step),
      isOver: () => clock.now() >= untilNs,
    });

    injector.record({ family, id, action: "apply", plan });
    const stop = await script.run(this.#steps);
    await script.heal();

    if (this.#parts.size === 0)
      return injector.recordSkipped(this.#entry, stop?.reason ?? "none of its faults could be applied");
    const whyMissed = this.#whyMissed(stop);
    if (whyMissed !== undefined) injector.retractUnfired(this.#entry, whyMissed);
    injector.record({ family, id, action: "undone" });
  }

  /** Why the script has missed its moment, although some parts took place. Undefined if it has not. */
  #whyMissed(stop: ScriptStop | undefined): string | undefined {
    if (stop !== undefined && this.#steps.slice(stop.stoppedAt).some(isFaultStep)) return stop.reason;
    // A part with a trigger waits for an event, such as a message to hold. One that fires is enough.
    return this.#hasTriggerFired ? undefined : this.#whyUnfired;
  }

  /** Returns false if the fault could not be applied. */
  async #applyPart(step: number, fault: Fault, { letters }: Script): Promise<boolean> {
    const { context, injector, seen, nextPartId } = this.#environment;
    // Each targeted fault gives the letters L, A, B a new meaning, so the history gets the servers' names.
    const text = withServerNames(formatStep(this.#steps[step]!), letters);
    const entry = { id: nextPartId(), family: fault.kind, plan: { step: text } };
    const trigger = watchTrigger(fault, context.cluster, seen);
    const handle = await injector.apply(entry, { fault });
    if (handle === undefined) return false;

    // The whole counts as applied with its first part.
    if (this.#parts.size === 0) {
      injector.countApplied();
      injector.record({ family: this.#entry.family, id: this.#entry.id, action: "applied" });
    }
    this.#parts.set(step, { entry, handle, trigger });
    return true;
  }

  async #undoPart(step: number): Promise<void> {
    const part = this.#parts.get(step);
    if (part === undefined) return;

    if (part.trigger !== undefined) {
      const whyUnfired = await part.trigger.conclude();
      if (whyUnfired === undefined) this.#hasTriggerFired = true;
      else this.#whyUnfired ??= whyUnfired;
    }
    await this.#environment.injector.undo(part.entry, part.handle);
  }
}
