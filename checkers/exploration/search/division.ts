import type { Row } from "../states/packing.ts";
import type { Program } from "./program.ts";

/** States are divided by a variable only if it has more values than this. */
const valuesMin = 4096;
/** A worker gets runs of this many ids, because values with nearby ids are close together in memory. */
const runLength = 64;

/**
 * Divides new states among workers by the variable that has the most values, such as a queue. Each worker learns the effects
 * for the values that it meets. If only one worker meets a value, the others save that time and memory. The division cannot
 * change a result.
 */
export class Division {
  readonly #program: Program;
  /** For each worker: the steps to its states. */
  readonly #steps: readonly number[][];
  #component = -1;

  constructor(program: Program, workers: number) {
    this.#program = program;
    this.#steps = Array.from({ length: workers }, () => []);
  }

  /** Chooses the variable with the most values, except for tables. Returns false if none has enough values. */
  choose(): boolean {
    const { layout, store } = this.#program;
    let most = valuesMin;
    for (const { index, shape } of layout.variables) {
      if (shape.kind === "entry" && store.count(index) > most)
        [this.#component, most] = [shape.component, store.count(index)];
    }
    return most > valuesMin;
  }

  /**
   * Sorts the first `count` steps of `fresh` by the worker that gets the state after the step. A step is a position in `effects`
   * and `offsets` (see `Walk`). Returns where the steps of each worker end.
   */
  sort(
    rows: Row,
    effects: Int32Array,
    offsets: Int32Array,
    fresh: Int32Array,
    count: number,
  ): readonly number[] {
    const allEffects = this.#program.transitions.effects;
    for (let f = 0; f < count; f++) {
      const step = fresh[f]!;
      const id = allEffects.writtenId(effects[step]!, this.#component, rows, offsets[step]!);
      this.#steps[Math.floor(id / runLength) % this.#steps.length]!.push(step);
    }
    let end = 0;
    return this.#steps.map((steps) => {
      fresh.set(steps, end);
      return (end += steps.splice(0).length);
    });
  }
}
