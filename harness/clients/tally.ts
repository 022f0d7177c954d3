import { faultsProcess, workerOf } from "../../model/history/index.ts";
import { type Event, isResponse, parseFaultEvent, watchesProcess } from "../../model/index.ts";
import { clientProcess } from "../../model/recipes/index.ts";
import { OutageMeter } from "./outages.ts";

/** How many operations of one kind were begun, and how many were answered. */
export interface Responses {
  invoked: number;
  answered: number;
}

/**
 * What a run must know about its history while it records it. The memory for this does not grow with the
 * history.
 */
export class HistoryTally {
  /** By operation, for workers only. The setup and the final reads test nothing. */
  readonly operations: Map<string, Responses> = new Map();
  readonly outages: OutageMeter = new OutageMeter();
  /** The responses to all processes. */
  responses = 0;
  hasWatchEvents = false;
  hasClockFaults = false;
  readonly #clients: number;
  /** For programs, the operations that they were asked for count, and not their requests. */
  readonly #programs: readonly string[];

  constructor(clients: number, hasPrograms: boolean) {
    this.#clients = clients;
    this.#programs = hasPrograms ? Array.from({ length: clients }, (_, i) => clientProcess(i)) : [];
  }

  add(event: Event): void {
    const { process, f, type } = event;
    this.outages.add(event);
    if (isResponse(event)) this.responses++;
    this.hasWatchEvents ||= process === watchesProcess;
    this.hasClockFaults ||= process === faultsProcess && parseFaultEvent(event)?.fault?.kind === "clock";
    if (!this.#isWorker(process)) return;
    const count = this.operations.get(f) ?? { invoked: 0, answered: 0 };
    if (type === "invoke") {
      this.operations.set(f, count);
      count.invoked++;
    } else if (isResponse(event)) count.answered++;
  }

  #isWorker(process: Event["process"]): boolean {
    return typeof process === "number"
      ? this.#programs.length === 0 && workerOf(process, this.#clients) !== undefined
      : this.#programs.includes(process);
  }
}
