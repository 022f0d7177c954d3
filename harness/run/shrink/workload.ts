import { nsPerMs } from "../../../checkers/support/time-units.ts";
import { type RunManifest, clientsOf, renderRun } from "../../../results/index.ts";
import { scheduleOfRun } from "../../schedules/schedule.ts";
import { dimensionsIn } from "../dimensions/choose.ts";
import type { RunSize, ShrinkTask, Shrunk, StoredRun } from "../run-kind.ts";
import type { RunSpec } from "../spec.ts";
import { shrinkByDeltaDebugging } from "./by-delta-debugging.ts";
import { type Candidate, effective, heldMs, sizeOf } from "./candidate.ts";
import { Trials } from "./trials.ts";

/** How often a candidate runs on real servers before it counts as passing. */
const dockerRepeats = 3;

/** Leaves out faults, clients, dimensions and time for as long as the incident returns. */
export async function shrinkWorkload(
  { directory, manifest, spec }: StoredRun,
  task: ShrinkTask,
): Promise<Shrunk> {
  const { incident, results, progress, over } = task;
  const original = effective({
    // The faults of nodes may have needed more time.
    durationMs: Math.max(spec.time, manifest.durationMs),
    clients: spec.clients,
    dimensions: dimensionsIn(spec.dimensions).map((dimension) => dimension.name),
    ...scheduleOfRun(manifest, directory),
  });
  // An embedded run is deterministic. On real servers, a failing candidate may pass by luck.
  const repeats = task.repeats ?? (spec.cluster === "docker" ? dockerRepeats : 1);
  const log = (line: string): void => progress.note(line);
  const trials = new Trials({
    originalSpec: spec,
    original: directory,
    incident: incident.title,
    repeats,
    results,
    log,
    over,
  });
  try {
    progress.phase(`shrinking ${sizeOf(original)}`);
    // If the original does not fail again, the passes of smaller candidates would mean nothing.
    if (await trials.fails(original)) await search(trials, original, incident.startNs, over, spec);
  } finally {
    trials.close();
  }

  const common = { before: runSizeOf(original), runs: trials.runs };
  if (trials.smallestFailure === undefined) return { ...common, found: undefined };
  const { candidate, directory: kept } = trials.smallestFailure;
  await renderRun(kept.path);
  const found = {
    directory: kept.path,
    history: kept.file("history"),
    manifest: kept.manifest as RunManifest,
  };
  return { ...common, found: { ...found, size: runSizeOf(candidate) } };
}

function runSizeOf(candidate: Candidate): RunSize {
  const { durationMs, clients, faults, steps } = candidate;
  const figures = { faults: faults.length + steps.length, heldMs: heldMs(candidate), durationMs, clients };
  return { words: sizeOf(candidate), figures };
}

/**
 * Leaves the smallest failing run in `trials.smallestFailure`. It first tries to drop all that follows the
 * start of the incident, because that makes every later trial shorter.
 */
async function search(
  trials: Trials,
  original: Candidate,
  startNs: number | undefined,
  over: AbortSignal,
  spec: RunSpec,
): Promise<void> {
  const clients = clientsOf(spec);
  // Without a program, the clients are the nodes themselves.
  const keepsClients = clients.has("relay") && !clients.has("contract");
  const cut = startNs === undefined ? undefined : cutAfter(original, startNs);
  const failing = cut !== undefined && (await trials.fails(cut)) ? cut : original;
  await shrinkByDeltaDebugging(failing, trials.fails, () => over.aborted, { keepsClients });
}

/** The first guess ends this long after the start of the incident. */
const marginMs = 1000;

/** The same run, cut off shortly after this moment; undefined if that is its end. */
function cutAfter(original: Candidate, timeNs: number): Candidate | undefined {
  const durationMs = Math.ceil(timeNs / nsPerMs + marginMs);
  return durationMs < original.durationMs ? effective({ ...original, durationMs }) : undefined;
}
