import { appendFileSync } from "node:fs";
import { join } from "node:path";
import type { ExplorationProgress } from "../../checkers/exploration/index.ts";
import type { Manifest } from "../store/manifest.ts";
import { RunDirectory } from "../store/run-directory.ts";

/** The file that grows while an exploration is going on: JSON lines of `ProgressLine`. */
export const progressFile = "progress.jsonl";

export interface ProgressLine extends ExplorationProgress {
  /** Since the exploration's begin. */
  readonly seconds: number;
}

/** What is known of an exploration before it ends. */
export interface BegunExploration {
  readonly model: string;
  readonly variant: string | null;
  readonly startedAt: string;
  readonly zabcheck: string;
  readonly host: Manifest["host"];
  readonly seed: number;
}

/** The lines become rarer as time goes on, but there is one at least every 30 s, as a sign of life. */
const [intervalMsMin, intervalMsMax] = [1000, 30_000];
const intervalShare = 1 / 200;

/**
 * Writes down how an exploration gets on, for those who follow it. It creates the exploration's directory with the first
 * line, so a short exploration leaves only its result.
 */
export class ExplorationLog {
  readonly #root: string;
  readonly #begun: BegunExploration;
  #run: RunDirectory | undefined;
  #nextMs = intervalMsMin;

  constructor(root: string, begun: BegunExploration) {
    this.#root = root;
    this.#begun = begun;
  }

  /** The directory, for the result; undefined if nothing was written. */
  get run(): RunDirectory | undefined {
    return this.#run;
  }

  /** A line that cannot be written is left out. If the result cannot be written either, that is an error then. */
  add(progress: ExplorationProgress, elapsedMs: number): void {
    if (elapsedMs < this.#nextMs) return;
    this.#nextMs = elapsedMs + Math.min(intervalMsMax, Math.max(intervalMsMin, elapsedMs * intervalShare));
    const line: ProgressLine = { seconds: elapsedMs / 1000, ...progress };
    try {
      this.#run ??= RunDirectory.create(this.#root, manifestOf(this.#begun));
      appendFileSync(join(this.#run.path, progressFile), `${JSON.stringify(line)}\n`);
    } catch {
      return;
    }
  }

  /** Removes the directory of an exploration that has failed. */
  discard(): void {
    this.#run?.discard();
    this.#run = undefined;
  }
}

function manifestOf({ model, variant, ...common }: BegunExploration): Manifest {
  return {
    ...common,
    format: "zabcheck-run",
    formatVersion: 1,
    scenario: `explore-${model}`,
    cluster: { kind: "model", version: `the model ${model}`, servers: [], defect: variant },
    parameters: {},
    schedule: [],
    endedAt: null,
    status: "running",
    error: null,
    operations: 0,
    outcome: null,
    verdicts: [],
  };
}
