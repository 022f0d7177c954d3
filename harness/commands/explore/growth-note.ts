import { describeGrowth, findGrowth } from "../../../checkers/models/index.ts";
import { runModelUntil } from "../../../checkers/support/running-calls.ts";
import { terminated } from "../../../checkers/support/watchdog.ts";
import type { Model } from "../../../model/index.ts";

/** Most searches have ended by then. */
const afterMs = 10_000;
const walksMs = 3000;
/** After `--time`, the walks get this long. Most growth shows much sooner. */
const lateWalksMs = 200;

/** Tells the user once why a search does not end, if a variable keeps growing. */
export class GrowthNote {
  readonly #model: Model<unknown>;
  readonly #deadline: number;
  readonly #note: (line: string) => void;
  #hasLooked = false;

  constructor(model: Model<unknown>, deadline: number, note: (line: string) => void) {
    this.#model = model;
    this.#deadline = deadline;
    this.#note = note;
  }

  /** Takes the time since the search began; Infinity if it was cut short. */
  update(elapsedMs: number): void {
    if (this.#hasLooked || elapsedMs < afterMs) return;
    this.#hasLooked = true;
    const untilMs = Math.min(performance.now() + walksMs, this.#deadline + lateWalksMs);
    try {
      const growth = runModelUntil(untilMs, () => findGrowth(this.#model, () => performance.now() > untilMs));
      if (growth !== undefined && growth !== terminated) this.#note(describeGrowth(growth));
    } catch {
      // The search itself reports an error in the model, with its path.
    }
  }
}
