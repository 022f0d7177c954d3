import { readClocks } from "../../clusters/index.ts";
import type { ClockReading, Cluster } from "../../clusters/cluster.ts";
import { type ServerTraits, ensembleTraits, redactData } from "../../model/index.ts";
import { Random } from "../../model/random.ts";
import { settlingDraft } from "../../model/recipes/index.ts";
import type { HistoryRecorder, Recorded } from "../../results/index.ts";
import type { ScriptedOperations } from "./scripted-operations.ts";
import { HistoryTally } from "./tally.ts";

export interface RunContextOptions {
  readonly cluster: Cluster;
  readonly recorder: HistoryRecorder;
  readonly seed: number;
  /** The number of workers. One more process sets things up. */
  readonly workers: number;
  /** Operations per second of all workers together; 0 for as many as possible. */
  readonly rate: number;
  readonly sessionTimeoutMs: number;
  readonly requestTimeoutMs: number;
  /** True if the clients are programs. Then their operations count, and not their requests. */
  readonly hasPrograms?: boolean;
  /** Present if clients do only what the schedule asks for. */
  readonly scripted?: ScriptedOperations;
}

/** The parts of a run that the faults of a schedule use. */
export type FaultContext = Pick<RunContext, "cluster" | "stopping" | "stop" | "sleep" | "now" | "record">;

/**
 * Shared by everything in a run: the ensemble, its clock, the history, the seed, and the run's phase. Clients
 * work until `stop`, and may finish what they began between `settle` and `settled`. `close` ends the history.
 */
export class RunContext {
  readonly cluster: Cluster;
  readonly recorder: HistoryRecorder;
  readonly tally: HistoryTally;
  readonly options: RunContextOptions;
  /** What all servers can do. In a mixed ensemble, that is what the oldest can. */
  readonly traits: ServerTraits;
  /** The history's time 0 on the cluster's clock. */
  readonly startNs: number;
  /** The same moment on the clocks that the servers' logs and messages use. */
  readonly startedAt: ClockReading;
  #stopping = false;
  #isClosed = false;
  #stoppedNs = Infinity;
  /** In the final phase, clients may begin operations until this time. */
  #settlingUntilNs = -Infinity;
  #operations = 0;
  /** For each open connection of our clients: the function that ends it. */
  readonly connections: Set<() => void> = new Set();
  readonly #shared = new Map<string, unknown>();

  constructor(options: RunContextOptions) {
    this.options = options;
    this.startedAt = readClocks(options.cluster.clocksAhead);
    this.cluster = options.cluster;
    this.recorder = options.recorder;
    this.tally = new HistoryTally(options.workers, options.hasPrograms === true);
    [this.traits] = ensembleTraits(options.cluster.version, options.cluster.build);
    this.startNs = options.cluster.clock.now();
  }

  /** True when no new operation should begin. */
  get stopping(): boolean {
    return this.#stopping && this.cluster.clock.now() >= this.#settlingUntilNs;
  }

  stop(): void {
    if (!this.#stopping) this.#stoppedNs = this.now();
    this.tally.outages.stopAt(this.#stoppedNs);
    this.#stopping = true;
  }

  /** The end of the workload, in ns since the run's start. */
  get stoppedNs(): number {
    return this.#stoppedNs;
  }

  /** Lets clients finish after faults were undone, until `settled` is called or `forMs` has elapsed. */
  settle(forMs: number): void {
    this.#settlingUntilNs = this.cluster.clock.now() + forMs * 1e6;
    this.record(settlingDraft("settling"));
  }

  /** Ends the phase that `settle` began. `hindrance` says what may have kept clients from finishing. */
  settled(hindrance?: string): void {
    this.#settlingUntilNs = -Infinity;
    this.record(settlingDraft("settled", hindrance));
  }

  /** Ends the connections that are still open, so that no event arrives later, and closes the history. */
  close(): void {
    try {
      for (const end of this.connections) end();
    } finally {
      this.#isClosed = true;
      this.recorder.close();
    }
  }

  /** The number of operations so far. */
  get operations(): number {
    return this.#operations;
  }

  /** An object that the workers of this run share, by name. The first worker that asks for it creates it. */
  shared<T>(name: string, create: () => T): T {
    if (!this.#shared.has(name)) this.#shared.set(name, create());
    return this.#shared.get(name) as T;
  }

  /** Random choices for one purpose. They do not depend on what others draw. */
  random(purpose: string): Random {
    return new Random(this.options.seed).fork(`run/${purpose}`);
  }

  /** Nanoseconds since the run's start, as in events. */
  now(): number {
    return this.cluster.clock.now() - this.startNs;
  }

  /**
   * Appends an event with the current time. After `close` it does nothing, so an operation in flight stays
   * open.
   */
  record(event: Omit<Recorded, "time">): void {
    if (this.#isClosed) return;
    // Notes and failures of programs and faults quote commands. Checks need the other events as they are.
    const mayQuote = typeof event.process === "string" && (event.type === "info" || event.type === "fail");
    this.tally.add(this.recorder.append({ time: this.now(), ...(mayQuote ? redactData(event) : event) }));
    const isRequest = typeof event.process === "number";
    const isCounted = this.options.hasPrograms === true ? !isRequest : isRequest;
    if (isCounted && event.type === "invoke") this.#operations++;
  }

  /**
   * The number of the process that replaces one whose operation ended with `info`, as in Jepsen. The
   * remainder is the worker's number.
   */
  successor(process: number): number {
    return process + this.options.workers + 1;
  }

  sleep(ms: number): Promise<void> {
    return this.cluster.clock.sleep(ms);
  }
}
