import { getHeapStatistics } from "node:v8";
import { word, workersMax } from "./shared-memory.ts";

/** If a heap is fuller than this, the exploration ends. Otherwise the runtime would end the process. */
const fullShare = 0.85;
/** The heap is measured once in this many calls, because that takes some microseconds. */
const callsPerMeasurement = 16;

/** The sizes of all workers' heaps, which hold the model's values and what was learnt about them. */
export class Heaps {
  /** True if this worker's heap can hardly grow. */
  isFull = false;
  readonly #control: Int32Array;
  readonly #worker: number;
  #calls = 0;

  constructor(control: Int32Array, worker: number) {
    this.#control = control;
    this.#worker = worker;
    this.#measure();
  }

  /** The size of all heaps together. */
  get bytes(): number {
    let kibibytes = 0;
    for (let worker = 0; worker < workersMax; worker++) {
      kibibytes += this.#control[word.heaps + worker]!;
    }
    return 1024 * kibibytes;
  }

  /** Measures the heap now and then. Call it often. Returns true if it has measured. */
  sample(): boolean {
    if (++this.#calls % callsPerMeasurement !== 0) return false;
    this.#measure();
    return true;
  }

  #measure(): void {
    const { used_heap_size: used, heap_size_limit: limit } = getHeapStatistics();
    this.#control[word.heaps + this.#worker] = used / 1024;
    this.isFull = used > fullShare * limit;
  }
}
