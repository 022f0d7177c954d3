import type { Row } from "../states/packing.ts";
import type { Frontier } from "../storage/frontier.ts";
import { GrowingInts } from "../storage/shared-memory.ts";
import type { Program } from "./program.ts";

/** Fills chunks of the next level. Call `ensureRoom`, write up to `room` rows at `offset`, then `add`. */
export class NextLevel {
  /** For each state by number: [number of the state before, instance]. */
  parents: Int32Array = new Int32Array(0);
  readonly #program: Program;
  readonly #frontier: Frontier;
  readonly #allParents: GrowingInts;
  /** The chunk that is being filled, and the number of its rows' packing. The chunk is -1 if none is open. */
  #chunk = -1;
  #packing = -1;
  #rowCount = 0;
  #rowsMax = 0;

  constructor(program: Program, frontier: Frontier, parents: SharedArrayBuffer) {
    this.#program = program;
    this.#frontier = frontier;
    this.#allParents = new GrowingInts(parents);
  }

  /** Makes sure that another row can be added. Returns false if there is no memory. */
  ensureRoom(): boolean {
    const { stride, packings } = this.#program;
    const packing = packings.length - 1;
    if (this.#chunk >= 0 && packing === this.#packing && this.room > 0) return true;
    this.finish();
    const rowsMax = this.#frontier.rowsMax(stride);
    const chunk = this.#frontier.allocate(packing, rowsMax);
    if (chunk === undefined) return false;
    this.#chunk = chunk;
    this.#packing = packing;
    this.#rowsMax = rowsMax;
    const parents = this.#allParents.ensureLength(2 * (this.number + rowsMax));
    if (parents === undefined) return false;
    this.parents = parents;
    return true;
  }

  /** The number of rows that still fit into the chunk. */
  get room(): number {
    return this.#rowsMax - this.#rowCount;
  }

  /** The memory that holds the rows, and the position of the next one. */
  get rows(): Row {
    return this.#frontier.rows;
  }
  get offset(): number {
    return this.#frontier.offset(this.#chunk) + this.#rowCount * this.#program.stride;
  }

  /** The number of the next state. */
  get number(): number {
    return this.#frontier.firstNumber(this.#chunk) + this.#rowCount;
  }

  /** Counts rows that have been written. */
  add(rows: number): void {
    this.#rowCount += rows;
  }

  /** Hands over the current chunk. */
  finish(): void {
    if (this.#chunk >= 0 && this.#rowCount > 0) this.#frontier.publish(this.#chunk, this.#rowCount);
    else if (this.#chunk >= 0) this.#frontier.release(this.#chunk);
    this.#chunk = -1;
    this.#rowCount = 0;
  }
}
