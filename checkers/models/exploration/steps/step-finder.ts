import { withRoom } from "../states/growable-memory.ts";
import type { Row } from "../states/layout.ts";
import type { Transitions } from "./transitions.ts";

/** Rows that are expanded together. */
export interface Rows {
  readonly rows: Row;
  /** Where the first row begins, and the number of ints in a row. */
  readonly firstOffset: number;
  readonly stride: number;
  readonly count: number;
}

/** The steps from some rows: for each the record of its effect, and where its row begins. */
export interface EnabledSteps {
  readonly effects: Int32Array;
  readonly offsets: Int32Array;
  readonly count: number;
}

/** One row, as `Rows`. */
export function oneRow(row: Row): Rows {
  return { rows: row, firstOffset: 0, stride: row.length, count: 1 };
}

/** Finds the enabled steps of rows. */
export class StepFinder implements EnabledSteps {
  effects: Int32Array = new Int32Array(1 << 12);
  offsets: Int32Array = new Int32Array(1 << 12);
  count = 0;
  readonly #transitions: Transitions;
  /** Where the row begins whose steps are being found. */
  #rowStart = 0;

  constructor(transitions: Transitions) {
    this.#transitions = transitions;
  }

  /** The result is valid until the model's actions run again. Throws ModelError and PackingOutgrown. */
  find(rows: Rows): EnabledSteps {
    const transitions = this.#transitions;
    this.count = 0;
    transitions.effects.dropTemporary();
    this.#findSteps(rows, "remembered");
    // The effects of direct actions are temporary, so they must come last.
    if (transitions.hasDirect) this.#findSteps(rows, "direct");
    return this;
  }

  #findSteps({ rows, firstOffset, stride, count }: Rows, actions: "remembered" | "direct"): void {
    const transitions = this.#transitions;
    for (let row = 0; row < count; row++) {
      this.#rowStart = firstOffset + row * stride;
      transitions.suspects.row = row;
      transitions.checkMemory?.();
      if (actions === "direct") transitions.forEachDirectEffect(rows, this.#rowStart, this.#add);
      else transitions.forEachRememberedEffect(rows, this.#rowStart, this.#add);
    }
  }

  readonly #add = (effect: number): void => {
    if (this.count === this.effects.length) {
      this.effects = withRoom(this.effects, this.count + 1);
      this.offsets = withRoom(this.offsets, this.count + 1);
    }
    this.effects[this.count] = this.#transitions.effects.recordOf(effect);
    this.offsets[this.count++] = this.#rowStart;
  };
}
