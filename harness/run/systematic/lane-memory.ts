import { sumBy } from "../../../checkers/support/collections.ts";
import { availableMemory, machineMemory } from "../../../checkers/support/machine-memory.ts";
import { type Capacity, memoryShare } from "../capacity.ts";
import type { Lane } from "./search-lane.ts";

const measurementMs = 1000;

type Machine = Readonly<Record<"totalBytes" | "availableBytes", () => number>>;

const thisMachine: Machine = { totalBytes: machineMemory, availableBytes: availableMemory };

/**
 * How many lanes fit into memory. A JVM grows long after its start, so each lane counts with the most that any
 * lane has held.
 */
export class LaneMemory {
  readonly #capacityBytes: number;
  readonly #machine: Machine;
  #peakBytes = 0;
  /** What all lanes may hold together. */
  #usableBytes = 0;
  #measuredMs = -Infinity;

  constructor({ memoryBytes, engineBytes = Infinity }: Capacity, machine: Machine = thisMachine) {
    this.#machine = machine;
    this.#capacityBytes = Math.min(memoryBytes, memoryShare * engineBytes);
  }

  /** Before the first measurement, none is known to fit. */
  get lanesMax(): number {
    return Math.floor(this.#usableBytes / Math.max(1, this.#peakBytes));
  }

  /** Call it often. */
  async measureIfDue(lanes: Iterable<Pick<Lane, "residentBytes">>): Promise<void> {
    if (performance.now() - this.#measuredMs >= measurementMs) await this.measure(lanes);
  }

  async measure(lanes: Iterable<Pick<Lane, "residentBytes">>): Promise<void> {
    this.#measuredMs = Infinity;
    const sizes = await Promise.all(Array.from(lanes, (lane) => lane.residentBytes()));
    this.#measuredMs = performance.now();
    this.#peakBytes = Math.max(this.#peakBytes, ...sizes);
    // Other processes, this one included, may have grown since the capacity was determined.
    const spareBytes = this.#machine.availableBytes() - (1 - memoryShare) * this.#machine.totalBytes();
    this.#usableBytes = Math.min(this.#capacityBytes, spareBytes + sumBy(sizes, (bytes) => bytes));
  }
}
