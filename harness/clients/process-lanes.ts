import { RunContext } from "./run-context.ts";

/** The lane of a session's ordinary requests. Only pipelined requests use others. */
export const mainLane = 0;

/**
 * A process of the history has one open operation at most. So each request in flight takes its own lane, and
 * each lane has its own process number.
 */
export class ProcessLanes {
  readonly #context: RunContext;
  /** The current process of each lane. */
  readonly #processes: number[];
  #newest: number;

  constructor(context: RunContext, firstProcess: number) {
    this.#context = context;
    this.#processes = [firstProcess];
    this.#newest = firstProcess;
  }

  get count(): number {
    return this.#processes.length;
  }

  processOf(lane: number): number {
    return this.#processes[lane]!;
  }

  /** Returns a new lane. */
  add(): number {
    const lane = this.count;
    this.renew(lane);
    return lane;
  }

  /** Gives a lane a process that the history has not had, as after an operation with an unknown outcome. */
  renew(lane: number): void {
    this.#newest = this.#context.successor(this.#newest);
    this.#processes[lane] = this.#newest;
  }
}
