import { type StoredFormatName, readStored } from "../../../model/formats/index.ts";
import { failuresOf, nightlyRunBefore } from "../../nightly/failures.ts";
import { journalLines, stateOfNightlyRun, type PlannedNightlyRun } from "../../nightly/journal.ts";
import type { JobTopic, JobSummary, NightlySummary } from "../../nightly/summary.ts";
import { nightlyRunsBefore, type Entry, type Listing } from "../common/data.ts";
import { store } from "../common/store.ts";

/** A job of a nightly run, with its result if it has one. */
export interface ShownJob {
  readonly id: string;
  readonly topic: JobTopic;
  readonly state: "done" | "running" | "killed" | "waiting";
  readonly result: JobSummary | null;
}

/** An earlier nightly run of the same plan. */
export interface EarlierNightlyRun {
  readonly entry: Entry;
  readonly summary: NightlySummary;
}

/** A nightly run, whether it has ended or not. */
export interface ShownNightlyRun extends Pick<NightlySummary, "failures" | "gone" | "comparedWith"> {
  readonly seed: number;
  readonly zabcheck: string;
  readonly jobs: readonly ShownJob[];
  /** Null before the nightly run has ended. */
  readonly summary: NightlySummary | null;
  /** The oldest first. */
  readonly earlier: readonly EarlierNightlyRun[];
}

/** Loads a nightly run and those before it. */
export async function loadNightlyRun({ entry }: Listing): Promise<ShownNightlyRun> {
  const earlier = await earlierNightlyRuns(entry);
  const hasSummary = entry.state === "ended" || entry.state === "interrupted";
  if (!hasSummary) return loadJournal(entry, earlier);
  const summary = await loadSummary(entry.id);
  const { failures, gone, comparedWith, seed, zabcheck } = summary;
  const jobs = summary.jobs.map((result): ShownJob => ({
    id: result.id,
    topic: result.topic,
    state: "done",
    result,
  }));
  return { failures, gone, comparedWith, seed, zabcheck, jobs, summary, earlier };
}

/** A nightly run without a summary: its plan, and what its journal says so far. */
async function loadJournal(
  { id, startedAt, state }: Entry,
  earlier: readonly EarlierNightlyRun[],
): Promise<ShownNightlyRun> {
  const [plannedRun, journal] = await Promise.all([
    loadStored<PlannedNightlyRun>("nightly run", id, "nightly.json"),
    store.text(id, "journal.jsonl"),
  ]);
  const { results, underWay, starts } = stateOfNightlyRun(journalLines(journal));
  const summaries = earlier.map(({ summary }) => summary);
  const before = nightlyRunBefore(summaries);
  const jobs = plannedRun.jobs.map(({ id, topic }): ShownJob => {
    const result = results.get(id);
    if (result === undefined) {
      const begun = state === "going on" ? "running" : "killed";
      return { id, topic, state: underWay.has(id) ? begun : "waiting", result: null };
    }
    return { id, topic, state: "done", result: { id, topic, ...result, starts: starts.get(id) ?? 0 } };
  });
  return {
    // With the ending "ended early", a job that was not run, or was stopped, does not count as a failure.
    failures: failuresOf(plannedRun.jobs, results, startedAt, summaries, "ended early"),
    // A failure is gone only when all of its jobs have looked for it.
    gone: [],
    comparedWith: before?.startedAt ?? null,
    seed: plannedRun.seed,
    zabcheck: plannedRun.zabcheck,
    jobs,
    summary: null,
    earlier,
  };
}

async function earlierNightlyRuns(nightlyRun: Entry): Promise<readonly EarlierNightlyRun[]> {
  const before = nightlyRunsBefore(await store.index(), nightlyRun).toReversed();
  const loaded = await Promise.all(
    before.map(async (entry): Promise<readonly EarlierNightlyRun[]> => {
      try {
        return [{ entry, summary: await loadSummary(entry.id) }];
      } catch {
        // Nightly runs that were killed have no summary.
        return [];
      }
    }),
  );
  return loaded.flat();
}

function loadSummary(id: string): Promise<NightlySummary> {
  return loadStored("nightly summary", id, "summary.json");
}

async function loadStored<Value>(format: StoredFormatName, id: string, path: string): Promise<Value> {
  return readStored<Value>(format, await store.json(id, path), { where: path });
}
