import { assert } from "../../../model/errors.ts";
import { headInts, nothing, targetKind } from "./decisions.ts";
import { rowBits, walkGeneration } from "./step-loops.ts";
import { withRoom } from "../states/growable-memory.ts";
import type { Row } from "../states/packing.ts";
import type { Transitions } from "./transitions.ts";

/** The largest number of rows in a walk. */
export const walkRowsMax: number = 2 ** rowBits;

/**
 * Finds the enabled effects of many rows at once. All rows take one step through the decisions before any takes the
 * next. So rows that ask the same node are close together, and their cache misses overlap.
 */
export class Walk {
  /** The records of the enabled effects, and the positions of the rows in which they are enabled. */
  effects: Int32Array = new Int32Array(1 << 12);
  offsets: Int32Array = new Int32Array(1 << 12);
  /** The position of the row on which the model's functions ran last. */
  at = 0;
  readonly #transitions: Transitions;
  #items: Int32Array = new Int32Array(1 << 12);
  #next: Int32Array = new Int32Array(1 << 12);
  /** [items for the next generation, enabled effects]. */
  readonly #state: Int32Array = new Int32Array(2);

  constructor(transitions: Transitions) {
    this.#transitions = transitions;
  }

  /** Fills `effects` and `offsets` for at most `walkRowsMax` rows. Returns the number of enabled effects. */
  run(rows: Row, first: number, stride: number, count: number): number {
    assert(count <= walkRowsMax, "rows whose numbers fit into the items of a walk");
    const state = this.#state;
    state[0] = state[1] = 0;
    if (count === 0) return 0;
    this.at = first;
    const start = this.#transitions.start(rows, first);
    for (let row = 0; row < count; row++) {
      this.#reserve(1);
      this.#follow(start, row, first + row * stride);
    }
    while (state[0]! > 0) this.#generation(rows, first, stride);
    if (this.#transitions.hasDirect) {
      for (let row = 0; row < count; row++) {
        this.at = first + row * stride;
        this.#transitions.runDirect(rows, this.at, this.#addDirect);
      }
    }
    return state[1]!;
  }

  readonly #addDirect = (record: number): void => {
    this.#reserve(1);
    const enabled = this.#state[1]!++;
    this.effects[enabled] = record;
    this.offsets[enabled] = this.at;
  };

  #generation(rows: Row, first: number, stride: number): void {
    const count = this.#state[0]!;
    [this.#items, this.#next] = [this.#next, this.#items];
    this.#state[0] = 0;
    const { decisions } = this.#transitions;
    for (let i = 0; i < count; i++) {
      this.#reserve(count - i);
      i = walkGeneration(
        decisions.heads,
        decisions.code,
        rows,
        first,
        stride,
        this.#items,
        i,
        count,
        this.#next,
        this.effects,
        this.offsets,
        this.#state,
      );
      if (i < count) this.#learn(this.#items[i]!, rows, first, stride);
    }
  }

  /** Learns the target of an item, and follows it. */
  #learn(item: number, rows: Row, first: number, stride: number): void {
    const { decisions } = this.#transitions;
    const row = item & (walkRowsMax - 1);
    const node = item >>> rowBits;
    this.at = first + row * stride;
    const word = decisions.heads[headInts * node]!;
    const key = rows[this.at + word]! & decisions.heads[headInts * node + 1]!;
    const target = this.#transitions.learn(node, key, rows, this.at);
    this.#reserve(1);
    this.#follow(target, row, this.at);
  }

  /** Adds the enabled effects and the next nodes of a target. */
  #follow(target: number, row: number, at: number): void {
    if (target === nothing) return;
    const { code } = this.#transitions.decisions;
    let waiting = this.#state[0]!;
    let enabled = this.#state[1]!;
    const number = target >> 2;
    const kind = target & 3;
    if (kind === targetKind.node) {
      this.#next[waiting++] = (number << rowBits) | row;
    } else if (kind === targetKind.effect) {
      this.effects[enabled] = number;
      this.offsets[enabled++] = at;
    } else {
      const endOfEffects = number + 2 + code[number]!;
      const end = endOfEffects + code[number + 1]!;
      for (let k = number + 2; k < endOfEffects; k++) {
        this.effects[enabled] = code[k]!;
        this.offsets[enabled++] = at;
      }
      for (let k = endOfEffects; k < end; k++) this.#next[waiting++] = (code[k]! << rowBits) | row;
    }
    this.#state[0] = waiting;
    this.#state[1] = enabled;
  }

  /** Makes room for the effects and nodes of this many targets. */
  #reserve(targets: number): void {
    const { widestFork, mostEffects } = this.#transitions.decisions;
    const waiting = this.#state[0]! + targets * widestFork;
    this.#next = withRoom(this.#next, waiting);
    const enabled = this.#state[1]! + targets * mostEffects;
    this.effects = withRoom(this.effects, enabled);
    this.offsets = withRoom(this.offsets, enabled);
  }
}
