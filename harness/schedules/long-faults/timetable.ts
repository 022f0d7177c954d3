import { nsPerMs } from "../../../checkers/support/time-units.ts";
import type { FaultContext } from "../../clients/run-context.ts";
import { sliceMs } from "../fault-injector.ts";

/**
 * When the faults of a schedule begin. Nobody knows beforehand how long a long fault lasts, so the schedule's
 * time stands still for it. All times are on the cluster's clock, not the history's.
 */
export class Timetable {
  readonly #context: FaultContext;
  #delayNs = 0;
  #isHeld = false;

  constructor(context: FaultContext) {
    this.#context = context;
  }

  get isHeld(): boolean {
    return this.#isHeld;
  }

  /** When something that was planned for this time is due; Infinity while the schedule is held. */
  dueNs(plannedNs: number): number {
    return this.#isHeld ? Infinity : plannedNs + this.#delayNs;
  }

  /** Returns false if the run ends first. */
  async sleepUntil(atNs: () => number): Promise<boolean> {
    while (!this.#context.stopping) {
      const leftMs = (atNs() - this.#context.cluster.clock.now()) / nsPerMs;
      if (leftMs <= 0) return true;
      await this.#context.sleep(Math.min(sliceMs, leftMs));
    }
    return false;
  }

  /** No fault begins during `work`. What it takes beyond `plannedMs` delays all later ones. */
  async holdFor(plannedMs: number, work: () => Promise<void>): Promise<void> {
    const { clock } = this.#context.cluster;
    // Two faults can be due at the same moment.
    while (this.#isHeld) await this.#context.sleep(sliceMs);
    this.#isHeld = true;
    const plannedEndNs = clock.now() + plannedMs * nsPerMs;
    try {
      await work();
    } finally {
      this.#isHeld = false;
      this.#delayNs += Math.max(0, clock.now() - plannedEndNs);
    }
  }
}
