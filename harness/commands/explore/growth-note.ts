import { describeGrowth, findGrowth } from "../../../checkers/models/exploration/index.ts";
import type { Model } from "../../../model/index.ts";

/** Most searches have ended by then. */
const afterMs = 10_000;
const walksMs = 3000;

/** Tells the user once why a search does not end, if a variable keeps growing. */
export class GrowthNote {
  readonly #model: Model<unknown>;
  readonly #note: (line: string) => void;
  #hasLooked = false;

  constructor(model: Model<unknown>, note: (line: string) => void) {
    this.#model = model;
    this.#note = note;
  }

  /** Takes the time since the search began; Infinity if it was cut short. */
  update(elapsedMs: number): void {
    if (this.#hasLooked || elapsedMs < afterMs) return;
    this.#hasLooked = true;
    const untilMs = performance.now() + walksMs;
    try {
      const growth = findGrowth(this.#model, () => performance.now() > untilMs);
      if (growth !== undefined) this.#note(describeGrowth(growth));
    } catch {
      // The search itself reports an error in the model, with its path.
    }
  }
}
