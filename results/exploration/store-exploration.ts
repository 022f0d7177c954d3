import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Trace } from "../../checkers/models/index.ts";
import { outcomeOf } from "../../checkers/verdicts/verdict.ts";
import { InputError } from "../../model/index.ts";
import type { Manifest, ExplorationManifest } from "../store/manifest.ts";
import { RunDirectory, refuseSpecialFiles } from "../store/run-directory.ts";
import { writeAtomically } from "../store/write-file.ts";
import { manifestOf } from "./exploration-log.ts";
import type { KeptExploration } from "./kept-exploration.ts";

/** The files besides manifest.json and report.html. */
const files = { exploration: "exploration.json", trace: "trace.json" } as const;

/** The parts of the manifest that only the caller knows. */
export interface ExplorationHost {
  readonly zabcheck: string;
  readonly host: Manifest["host"];
  readonly seed: number;
}

/**
 * Stores an exploration like a run, below `<root>/explore-<model>/`, or in its existing directory. Returns
 * the directory. `renderRun` writes its report. Throws OperationError if it cannot be written.
 */
export function storeExploration(
  root: string,
  keptExploration: KeptExploration,
  trace: Trace | null,
  { zabcheck, host, seed }: ExplorationHost,
  begunDirectory?: RunDirectory<ExplorationManifest>,
): string {
  const { result, startedAt, command } = keptExploration;
  const finding = keptExploration.details?.finding;
  const manifest: ExplorationManifest = {
    ...manifestOf({ model: result.model, variant: result.variant, startedAt, zabcheck, host, seed, command }),
    showsWitness: result.counterexample?.kind === "witness",
    ...(finding === undefined ? {} : { finding: finding.sentence }),
    endedAt: new Date(Date.parse(startedAt) + Math.round(1000 * result.seconds)).toISOString(),
    status: result.ending === "interrupted" ? "interrupted" : "complete",
    outcome: outcomeOf(result.verdicts),
    verdicts: result.verdicts,
  };
  const run = begunDirectory ?? RunDirectory.create(root, manifest);
  writeAtomically(join(run.path, files.exploration), `${JSON.stringify(keptExploration)}\n`);
  if (trace !== null) writeAtomically(join(run.path, files.trace), `${JSON.stringify(trace)}\n`);
  // Live readers load the files once the manifest says that the exploration has ended.
  run.update(manifest);
  return run.path;
}

export function isExploration(directory: string): boolean {
  return existsSync(join(directory, files.exploration));
}

/**
 * The file with the counterexample of an exploration; undefined if the directory contains something else.
 * Throws InputError if the exploration found none.
 */
export function explorationTrace(directory: string): string | undefined {
  if (!isExploration(directory)) return undefined;
  const trace = join(directory, files.trace);
  refuseSpecialFiles(trace);
  if (existsSync(trace)) return trace;
  throw new InputError(
    `${directory}: the exploration found no counterexample`,
    "choose an exploration with a violation",
  );
}

/** Reads a stored exploration. Throws InputError if it cannot be read. */
export function readExploration(directory: string): KeptExploration {
  const source = join(directory, files.exploration);
  refuseSpecialFiles(source);
  try {
    return JSON.parse(readFileSync(source, "utf8")) as KeptExploration;
  } catch (error) {
    throw new InputError(`${source}: cannot be read as an exploration`, "explore again", error);
  }
}
