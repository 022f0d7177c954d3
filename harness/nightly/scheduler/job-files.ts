import { closeSync, existsSync, fstatSync, openSync, readdirSync, readSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { encodeHeader } from "../../../model/index.ts";
import { readManifest, runFiles, runsNamed, type Manifest } from "../../../results/index.ts";
import { nightlyFiles } from "../../../results/nightly/index.ts";
import { commandOf } from "../../io/terminal/summary.ts";
import type { Job } from "../plan/job.ts";

/* What a job leaves in the directory of its nightly run: stored runs, and its output. */

/** A run that a job has stored. */
export interface KeptRun {
  readonly directory: string;
  readonly manifest: Manifest;
}

/** The newest run of a job. A job that could not start at first may have left several. */
export function newestRun(nightlyRun: string, { id, topic }: Job): KeptRun | undefined {
  const folder = join(nightlyRun, nightlyFiles.runs, id);
  if (!existsSync(folder)) return undefined;

  // A reproduction's runs show what the servers did. Its record says what that means for the harness.
  const scenarios = subfoldersOf(folder).filter(
    (path) => topic.kind !== "reproduction" || basename(path) === "reproduce",
  );
  const runs = scenarios
    .flatMap(subfoldersOf)
    .filter((directory) => existsSync(join(directory, runFiles.manifest)))
    .map((directory) => ({ directory, manifest: readManifest(directory) }));
  return runs.toSorted((a, b) => Date.parse(a.manifest.startedAt) - Date.parse(b.manifest.startedAt)).at(-1);
}

/** The command that replays a job's run. It prefers the name, because the path is too long for a line. */
export function replayCommand(nightlyRun: string, { directory }: KeptRun): string {
  // A nightly run is at RESULTS/nightly-PLAN/TIME-SEED. A worker's jobs are elsewhere, and are not found.
  const results = dirname(dirname(nightlyRun));
  const name = basename(directory);
  const [found, other] = runsNamed(name, results);
  const isUnambiguous = found === directory && other === undefined;
  return isUnambiguous ? commandOf("replay", name, "--results", results) : commandOf("replay", directory);
}

function subfoldersOf(folder: string): readonly string[] {
  const entries = readdirSync(folder, { withFileTypes: true });
  return entries.filter((entry) => entry.isDirectory()).map(({ name }) => join(folder, name));
}

/** True if anything was recorded. The manifest counts operations only at the end, so the history decides. */
export function hasBegun({ directory, manifest }: KeptRun): boolean {
  const history = join(directory, runFiles.history);
  const workload = "spec" in manifest ? manifest.spec?.["workload"] : undefined;
  const header = encodeHeader(undefined, { as: String(workload ?? manifest.scenario) });
  const isRecorded = existsSync(history) && statSync(history).size > Buffer.byteLength(header);
  return isRecorded || manifest.outcome !== null;
}

/** The file for a job's output. */
export function logOf(nightlyRun: string, job: string): string {
  return join(nightlyRun, nightlyFiles.logs, `${job}.log`);
}

const tailBytes = 4096;

/** The last line that a process wrote, without the program's name; "" if there is none. */
export function lastLine(path: string): string {
  if (!existsSync(path)) return "";
  const descriptor = openSync(path, "r");
  try {
    const { size } = fstatSync(descriptor);
    const tail = Buffer.alloc(Math.min(tailBytes, size));
    readSync(descriptor, tail, 0, tail.length, size - tail.length);
    const line = tail.toString("utf8").trimEnd().split("\n").at(-1) ?? "";
    return line.replace(/^zabcheck: /, "");
  } finally {
    closeSync(descriptor);
  }
}
