import { join, relative } from "node:path";
import { worst, type Verdict } from "../../../checkers/index.ts";
import { RunDirectory, renderRun, type Manifest } from "../../../results/index.ts";
import { hostOf } from "../../terminal/host.ts";
import { version } from "../../terminal/version.ts";
import { museumScenario } from "./exhibits.ts";

export interface MuseumRecord {
  readonly verdicts: readonly Verdict[];
  /** The directories of the runs from which it was judged. */
  readonly runs: readonly string[];
  readonly isInterrupted: boolean;
}

/** Stores an exhibit's results like a run, with their own page. Returns the directory. `command` reproduces them. */
export async function storeRecord(
  results: string,
  { name, command }: { readonly name: string; readonly command: string },
  startedAt: string,
  { verdicts, runs, isInterrupted }: MuseumRecord,
): Promise<string> {
  const manifest: Manifest = {
    format: "zabcheck-run",
    formatVersion: 1,
    zabcheck: version(),
    scenario: museumScenario,
    seed: 0,
    cluster: { kind: "docker", version: `exhibit ${name}`, servers: [], defect: null },
    parameters: {
      command,
      // Relative to the record's own directory, so that the results can be moved.
      runs: runs.map((run) => join("..", "..", relative(results, run))),
    },
    schedule: [],
    host: hostOf(),
    startedAt,
    endedAt: new Date().toISOString(),
    status: isInterrupted ? "interrupted" : "complete",
    error: null,
    operations: 0,
    outcome: isInterrupted ? "unknown" : worst(verdicts.map(({ verdict }) => verdict)),
    verdicts,
  };
  const directory = RunDirectory.create(results, manifest);
  await renderRun(directory.path);
  directory.link();
  return directory.path;
}
