import { setTimeout as sleep } from "node:timers/promises";
import {
  OperationError,
  type ProcessFact,
  type ProcessorSample,
  type ServerName,
} from "../../../model/index.ts";
import type { Shell } from "../engine/shell.ts";

const sampleEveryMs = 500;
const pollMs = 200;
/** A frozen server answers only when it runs again. */
const readMsMax = 3_600_000;
/** How long the end of a run waits for the last sample. */
const lastSampleMsMax = 3000;

/**
 * Prints each thread's time on a processor and in the run queue, and the state of those that wait for a disk
 * ("D"). Linux shows this to every container, unlike `cpu.pressure`, which needs cgroup v2. The variable of
 * a clock fault would only slow `grep` down.
 */
const readThreads = String.raw`LD_PRELOAD= grep -sHE '^[0-9]+ [0-9]+ [0-9]+$|\) D ' /proc/[0-9]*/task/*/schedstat /proc/[0-9]*/task/*/stat`;

/** The threads of a container at one moment. */
export interface ThreadReading {
  readonly atMs: number;
  /** By the thread's file. */
  readonly threads: ReadonlyMap<string, { readonly ranNs: number; readonly queuedNs: number }>;
  readonly awaitsDisk: boolean;
}

/** Undefined if the image has no `grep`, or if the kernel does not count these times. */
export function parseThreads(output: string, atMs: number): ThreadReading | undefined {
  const threads = new Map<string, { ranNs: number; queuedNs: number }>();
  for (const [, file, ran, queued] of output.matchAll(/^(\S+)\/schedstat:([1-9]\d*) (\d+) \d+$/gm))
    threads.set(file!, { ranNs: Number(ran), queuedNs: Number(queued) });
  return threads.size === 0 ? undefined : { atMs, threads, awaitsDisk: output.includes("/stat:") };
}

/** What happened between two readings. A thread that has ended in between takes its last times along. */
export function sampleBetween(before: ThreadReading, after: ThreadReading): ProcessorSample {
  const growthMs = (time: "ranNs" | "queuedNs"): number => {
    let sumNs = 0;
    for (const [file, times] of after.threads)
      sumNs += Math.max(0, times[time] - (before.threads.get(file)?.[time] ?? 0));
    return Math.round(sumNs / 1e6);
  };
  const forMs = Math.ceil(after.atMs - before.atMs);
  return {
    forMs,
    ranMs: growthMs("ranNs"),
    queuedMs: growthMs("queuedNs"),
    lateMs: Math.max(0, forMs - sampleEveryMs),
    awaitsDisk: after.awaitsDisk,
  };
}

/** What a watch needs of its server. Each function may throw OperationError. */
export interface WatchedServer {
  readonly name: ServerName;
  /** Opens a shell in the server's own container. It ends with the server's process. */
  openShell(): Promise<Pick<Shell, "run" | "close">>;
  answers(): Promise<boolean>;
  isRunning(): Promise<boolean>;
}

/** One process of the server. */
interface Life {
  readonly shell: Promise<Pick<Shell, "run" | "close"> | undefined>;
  readonly ending: AbortController;
  watching?: Promise<void>;
}

/**
 * Reports when a server's process listens and when it ends, and what it gets from the machine in between. If
 * that cannot be measured, there are no samples, and the checks say so where it matters.
 */
export class ProcessWatch {
  readonly #server: WatchedServer;
  readonly #report: (fact: ProcessFact) => void;
  #life: Life | undefined;
  #isStopped = false;

  constructor(server: WatchedServer, report: (fact: ProcessFact) => void) {
    this.#server = server;
    this.#report = report;
  }

  /** Call it when a process has been started. */
  begin(): void {
    if (this.#isStopped) return;
    // The previous one may have exited by itself a moment ago.
    this.#reportEnd();
    const life: Life = { shell: orNothing(this.#server.openShell()), ending: new AbortController() };
    this.#life = life;
    // If the history cannot be written or the Engine is gone, the clients and the faults report that.
    life.watching = this.#watch(life).catch(() => undefined);
  }

  /** Resolves when no shell is being opened. The Engine can hang if it freezes or kills a container then. */
  async settle(): Promise<void> {
    await this.#life?.shell;
  }

  /** Call it before the process is ended. */
  async end(): Promise<void> {
    await this.settle();
    this.#reportEnd();
  }

  #reportEnd(): void {
    if (this.#life !== undefined) this.#report({ f: "down", server: this.#server.name });
    this.#forget();
  }

  /** Takes a last sample, and reports nothing after it. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#life?.ending.abort();
    await Promise.race([this.#life?.watching, sleep(lastSampleMsMax, undefined, { ref: false })]);
    this.#forget();
  }

  #forget(): void {
    this.#life?.ending.abort();
    void this.#life?.shell.then((shell) => shell?.close());
    this.#life = undefined;
  }

  async #watch(life: Life): Promise<void> {
    const { name: server } = this.#server;
    const { signal } = life.ending;
    const rest = (ms: number): Promise<void> => sleep(ms, undefined, { signal }).catch(() => undefined);
    const isCurrent = (): boolean => this.#life === life;

    // Measuring begins at once, so that no time is missing when the server listens.
    let before = await this.#read(life);
    const listening = (async () => {
      while (!signal.aborted && !(await this.#server.answers())) await rest(pollMs);
      if (!signal.aborted) this.#report({ f: "listens", server });
    })().catch(() => undefined);

    while (!signal.aborted) {
      await rest(sampleEveryMs);
      const after = await this.#read(life);
      if (after === undefined && !(await this.#server.isRunning()) && isCurrent()) this.#reportEnd();
      if (before !== undefined && after !== undefined && isCurrent())
        this.#report({ f: "processor", server, ...sampleBetween(before, after) });
      before = after;
    }
    await listening;
  }

  async #read(life: Life): Promise<ThreadReading | undefined> {
    const shell = await life.shell;
    if (shell === undefined || this.#life !== life) return undefined;
    const result = await orNothing(shell.run(readThreads, "", readMsMax));
    return result && parseThreads(result.output, performance.now());
  }
}

async function orNothing<T>(operation: Promise<T>): Promise<T | undefined> {
  try {
    return await operation;
  } catch (error) {
    if (error instanceof OperationError) return undefined;
    throw error;
  }
}
