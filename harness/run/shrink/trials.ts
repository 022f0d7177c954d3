import { mkdirSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { incidentsOf } from "../../../checkers/index.ts";
import { OperationError } from "../../../model/index.ts";
import { RunDirectory, type RunManifest, unwritable } from "../../../results/index.ts";
import { withOnlyDimensions } from "../random-options.ts";
import { prepareRun } from "../prepare.ts";
import { performRun } from "../run.ts";
import { signRun } from "../signature.ts";
import type { RunSpec } from "../spec.ts";
import { shellQuote } from "../../../model/command-words.ts";
import { noProgress } from "../../io/terminal/progress.ts";
import { effective, sizeOf, type Candidate } from "./candidate.ts";

export interface TrialOptions {
  /** The options of the original run. */
  readonly originalSpec: RunSpec;
  /** The directory of the original run. */
  readonly original: string;
  /** The title of the incident that must return. */
  readonly incident: string;
  /**
   * How often a candidate runs before it counts as passing. On real servers, the same schedule does not
   * always fail.
   */
  readonly repeats: number;
  readonly results: string;
  /** Ends the current trial. All later ones count as passing. */
  readonly over: AbortSignal;
  readonly log: (line: string) => void;
}

/** The smallest failing run so far, in the store. */
interface SmallestFailure {
  readonly candidate: Candidate;
  readonly directory: RunDirectory;
}

/** What the runs of one candidate have shown. `directory` is that of the failing run. */
type CandidateResult =
  | { readonly outcome: "failed"; readonly directory: string }
  | { readonly outcome: "passed" }
  | { readonly outcome: "interrupted" };

/**
 * Runs candidates. Each has a folder that is deleted afterwards, except for the last one that failed, which
 * moves to the store.
 */
export class Trials {
  readonly #options: TrialOptions;
  readonly #scratch: string;
  readonly #outcomeCache = new Map<string, boolean>();
  #smallestFailure: SmallestFailure | undefined;
  #runs = 0;

  /** Throws OperationError if the results cannot be written. */
  constructor(options: TrialOptions) {
    this.#options = options;
    this.#scratch = makeScratch(resolve(options.results));
  }

  get smallestFailure(): SmallestFailure | undefined {
    return this.#smallestFailure;
  }

  /** The number of runs so far. */
  get runs(): number {
    return this.#runs;
  }

  /**
   * True if the incident returns in one of a candidate's runs. That run then becomes `smallestFailure`.
   * Remembers results, so that no candidate is tried twice.
   */
  readonly fails = async (wantedCandidate: Candidate): Promise<boolean> => {
    const candidate = effective(wantedCandidate);
    const key = JSON.stringify(candidate);
    const known = this.#outcomeCache.get(key);
    if (known !== undefined) return known;

    const result = await this.#runUntilFailure(candidate);
    if (result.outcome === "interrupted") return false;
    if (result.outcome === "failed") this.#keep(candidate, result.directory);
    this.#outcomeCache.set(key, result.outcome === "failed");
    return result.outcome === "failed";
  };

  /** Removes temporary files. */
  close(): void {
    rmSync(this.#scratch, { recursive: true, force: true });
  }

  async #runUntilFailure(candidate: Candidate): Promise<CandidateResult> {
    const { repeats, over } = this.#options;
    for (let attempt = 0; attempt < repeats && !over.aborted; attempt++) {
      const directory = await this.#run(candidate);
      if (directory !== undefined) return { outcome: "failed", directory };
    }
    return over.aborted ? { outcome: "interrupted" } : { outcome: "passed" };
  }

  /**
   * Returns the run's directory if it failed as expected. Returns undefined if the run could not be
   * performed, or did not fail in that way.
   */
  async #run(candidate: Candidate): Promise<string | undefined> {
    const { originalSpec, over, original, incident, log } = this.#options;
    this.#runs++;
    const { durationMs: time, clients, faults, steps, dimensions = [] } = candidate;
    const spec = withOnlyDimensions(originalSpec, dimensions);
    try {
      const prepared = await prepareRun({ ...spec, time, clients }, noProgress, {
        schedule: { faults, steps },
      });
      const origin = { kind: "shrink", of: original } as const;
      const { directory, manifest } = await performRun(prepared, {
        results: this.#scratch,
        progress: noProgress,
        signal: over,
        origin,
        report: false,
      });
      if (failsIn(manifest, incident)) return directory;
      rmSync(directory, { recursive: true, force: true });
    } catch (error) {
      if (!(error instanceof OperationError)) throw error;
      log(`trial ${this.#runs} could not run: ${error.message}`);
    }
    return undefined;
  }

  /**
   * The search tries only candidates that are smaller than the last failure, so the newest is the smallest.
   */
  #keep(candidate: Candidate, path: string): void {
    const directory = RunDirectory.open(path, signRun);
    directory.moveTo(this.#options.results);
    directory.update({ command: `zabcheck replay ${shellQuote(directory.path)}` });
    const before = this.#smallestFailure;
    this.#smallestFailure = { candidate, directory };
    // The previous run is deleted last, so that the store has a failing run even if we are killed.
    before?.directory.discard();
    this.#options.log(`trial ${this.#runs}: it fails with ${sizeOf(candidate)}`);
  }
}

/** A run that was ended early has not followed its schedule, so its schedule would not reproduce it. */
function failsIn({ verdicts, status }: RunManifest, incident: string): boolean {
  return status === "complete" && incidentsOf(verdicts).some(({ title }) => title === incident);
}

const scratchName = /^\.shrinking-(\d+)-/;

/**
 * A temporary folder on the same file system as the results, so that runs can be moved. Deletes those of
 * killed processes.
 */
function makeScratch(results: string): string {
  try {
    mkdirSync(results, { recursive: true });
    for (const name of readdirSync(results)) {
      const pid = Number(scratchName.exec(name)?.[1] ?? 0);
      if (pid > 0 && !isAlive(pid)) rmSync(join(results, name), { recursive: true, force: true });
    }
    return mkdtempSync(join(results, `.shrinking-${process.pid}-`));
  } catch (error) {
    throw unwritable(results, error);
  }
}

function isAlive(pid: number): boolean {
  try {
    // Signal 0 only tests for the process. EPERM means that it exists, but belongs to another user.
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "EPERM";
  }
}
