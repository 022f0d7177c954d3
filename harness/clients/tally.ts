import { isWrite, showsAvailability } from "../../checkers/index.ts";
import { faultsProcess, workerOf } from "../../model/history/index.ts";
import {
  type Event,
  type Fault,
  type ServerName,
  isResponse,
  parseFaultEvent,
  traitsOf,
  watchesProcess,
} from "../../model/index.ts";
import { isClientProcess } from "../../model/recipes/index.ts";
import { clientsOf } from "../../results/index.ts";
import { OutageMeter } from "./outages.ts";

/** The work of a run: its clients' requests to ZooKeeper, or the operations that programs were asked for. */
export type Counted = "requests" | "operations";

export function countedIn(spec: Parameters<typeof clientsOf>[0]): Counted {
  return clientsOf(spec).has("contract") ? "operations" : "requests";
}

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
  /** By id: the faults that have begun, and were not undone yet. */
  readonly activeFaults: Map<number, Fault> = new Map();
  /** When each server last answered a write. */
  readonly lastWritesNs: Map<ServerName, number> = new Map();
  /** The responses to all processes. */
  responses = 0;
  /** The writes that all processes have begun. */
  writes = 0;
  hasWatchEvents = false;
  hasClockFaults = false;
  /** Infinity until a fault begins. */
  firstFaultNs: number = Infinity;
  /** When a fault last began or ended. */
  lastFaultNs = 0;
  readonly #clients: number;
  readonly #counted: Counted;

  constructor(clients: number, counted: Counted = "requests") {
    this.#clients = clients;
    this.#counted = counted;
  }

  add(event: Event): void {
    const { process, f, type } = event;
    this.outages.add(event);
    if (isResponse(event)) this.responses++;
    if (type === "invoke" && isWrite(event)) this.writes++;
    if (event.server !== undefined && isWrite(event) && showsAvailability(event))
      this.lastWritesNs.set(event.server, event.time);
    this.hasWatchEvents ||= process === watchesProcess;
    if (process === faultsProcess) this.#addFaultEvent(event);
    if (!this.#isWorker(process)) return;

    const count = this.operations.get(f);
    if (type === "invoke") {
      if (count === undefined) this.operations.set(f, { invoked: 1, answered: 0 });
      else count.invoked++;
    } else if (count !== undefined && isResponse(event)) count.answered++;
  }

  #addFaultEvent(event: Event): void {
    const change = parseFaultEvent(event);
    if (change === undefined) return;
    this.lastFaultNs = event.time;
    if (change.action === "apply") this.firstFaultNs = Math.min(this.firstFaultNs, event.time);
    this.hasClockFaults ||= change.fault !== undefined && traitsOf(change.fault.kind).setsWallClock === true;
    if (change.action === "undone" || change.action === "skipped") this.activeFaults.delete(change.id);
    else if (change.fault !== undefined) this.activeFaults.set(change.id, change.fault);
  }

  #isWorker(process: Event["process"]): boolean {
    if (this.#counted === "operations") return isClientProcess(process);
    return typeof process === "number" && workerOf(process, this.#clients) !== undefined;
  }
}
