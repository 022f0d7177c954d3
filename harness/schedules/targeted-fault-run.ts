import { nsPerMs } from "../../checkers/support/time-units.ts";
import type { AppliedFault } from "../../clusters/index.ts";
import type { Fault } from "../../model/index.ts";
import { withServerNames } from "../../results/index.ts";
import type { FaultContext } from "../clients/run-context.ts";
import type { FaultInjector, NumberedPlan } from "./fault-injector.ts";
import type { TimedFault } from "./schedule.ts";
import { Script, type ScriptStop } from "./script.ts";
import type { SeenMessages } from "./seen-messages.ts";
import { formatStep } from "./step-text.ts";
import { type ScheduleStep, isFaultStep } from "./step.ts";
import { type Trigger, watchTrigger } from "./triggers.ts";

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
export class TargetedFaultRun {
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
