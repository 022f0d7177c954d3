import type { EventType } from "../../model/history/index.ts";
import type { RunContext } from "./run-context.ts";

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

  /**
   * The process for a new operation on a lane. A workload may overlap its requests, or give one worker several
   * sessions, so the lane's process can be busy.
   */
  begin(lane: number): number {
    const { busyProcesses } = this.#context;
    while (busyProcesses.has(this.processOf(lane))) this.renew(lane);
    busyProcesses.add(this.processOf(lane));
    return this.processOf(lane);
  }

  /** After an unknown outcome, the process stays busy forever. */
  end(process: number, type: EventType): void {
    if (type !== "info") this.#context.busyProcesses.delete(process);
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
