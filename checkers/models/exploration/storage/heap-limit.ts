import { getHeapStatistics } from "node:v8";
import { oldSpaceBytesMax } from "../../../support/watchdog.ts";
import type { ControlBlock } from "./control.ts";

/** If a heap is fuller than this, the exploration ends. Otherwise the runtime would end the process. */
const fullShare = 0.85;
/** The heap is measured once in this many calls, because that takes some microseconds. */
const callsPerMeasurement = 16;

/** The sizes of all workers' heaps, which hold the model's values and what was learnt about them. */
export class Heaps {
  /** True if this worker's heap can hardly grow. */
  isFull = false;
  readonly #kibibytesByWorker: Int32Array;
  readonly #worker: number;
  #calls = 0;

  constructor(control: ControlBlock, { worker }: { worker: number }) {
    this.#kibibytesByWorker = control.heapKibibytes;
    this.#worker = worker;
    this.measure();
  }

  /** The size of all heaps together. */
  get bytes(): number {
    return 1024 * this.#kibibytesByWorker.reduce((sum, kibibytes) => sum + kibibytes, 0);
  }

  /** Measures the heap now and then. Call it often. Returns true if it has measured. */
  sample(): boolean {
    if (this.#calls++ % callsPerMeasurement !== 0) return false;
    this.measure();
    return true;
  }

  measure(): void {
    const heap = getHeapStatistics();
    this.#kibibytesByWorker[this.#worker] = heap.used_heap_size / 1024;
    this.isFull = heap.used_heap_size > fullShare * oldSpaceBytesMax(heap);
  }
}
