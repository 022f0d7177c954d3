import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { formatVersions } from "../../model/formats/index.ts";
import type { ExplorationManifest, Manifest } from "../store/manifest.ts";
import { RunDirectory } from "../store/run-directory.ts";
import type { ProgressLine } from "./progress.ts";

/** The file that grows while an exploration is running: JSON lines of `ProgressLine`. */
export const progressFile = "progress.jsonl";

/** What is known of an exploration before it ends. */
export interface BegunExploration {
  readonly model: string;
  readonly variant: string | null;
  readonly startedAt: string;
  readonly zabcheck: string;
  readonly host: Manifest["host"];
  readonly seed: number;
  readonly command: string;
  readonly writer?: NonNullable<Manifest["writer"]>;
}

/**
 * The interval between two lines is this share of the elapsed time, within these limits. So lines become less
 * frequent over time, but one is still written every 30 s as a heartbeat.
 */
const intervalMsMin = 1000;
const intervalMsMax = 30_000;
const intervalShare = 1 / 200;

/**
 * Logs an exploration's progress for readers that follow it. It creates the exploration's directory with the
 * first line, so a short exploration leaves only its result.
 */
export class ExplorationLog {
  readonly #root: string;
  readonly #begun: BegunExploration;
  #run: RunDirectory<ExplorationManifest> | undefined;
  #nextMs = intervalMsMin;

  constructor(root: string, begunExploration: BegunExploration) {
    this.#root = root;
    this.#begun = begunExploration;
  }

  /** The directory, for the result; undefined if nothing was written. */
  get run(): RunDirectory<ExplorationManifest> | undefined {
    return this.#run;
  }

  /** Writes a line if the next one is due. */
  add(line: ProgressLine): void {
    const elapsedMs = 1000 * line.seconds;
    if (elapsedMs < this.#nextMs) return;
    this.#nextMs = elapsedMs + Math.min(intervalMsMax, Math.max(intervalMsMin, elapsedMs * intervalShare));
    try {
      this.#run ??= RunDirectory.create(this.#root, manifestOf(this.#begun));
      appendFileSync(join(this.#run.path, progressFile), `${JSON.stringify(line)}\n`);
    } catch {
      // The exploration continues without this line. If the problem lasts, storing the result reports it.
    }
  }

  /** Removes the directory of an exploration that has failed. */
  discard(): void {
    this.#run?.discard();
    this.#run = undefined;
  }
}

/** The manifest of an exploration that is still running. */
export function manifestOf(begunExploration: BegunExploration): ExplorationManifest {
  return {
    format: "zabcheck-run",
    formatVersion: formatVersions.manifest,
    kind: "exploration",
    scenario: `explore-${begunExploration.model}`,
    ...begunExploration,
    showsWitness: false,
    endedAt: null,
    status: "running",
    error: null,
    outcome: null,
    verdicts: [],
  };
}
