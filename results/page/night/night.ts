import { failuresOf, nightBefore } from "../../nights/failures.ts";
import { journalLines, stateOfNight, type PlannedNight } from "../../nights/journal.ts";
import type { JobTopic, JobSummary, NightSummary } from "../../nights/summary.ts";
import { nightsBefore, type Entry, type Listing } from "../common/data.ts";
import { store } from "../common/store.ts";

/** A job of a night, with its result if it has one. */
export interface ShownJob {
  readonly id: string;
  readonly topic: JobTopic;
  readonly state: "done" | "running" | "waiting";
  readonly result: JobSummary | null;
}

/** An earlier night of the same plan. */
export interface EarlierNight {
  readonly entry: Entry;
  readonly summary: NightSummary;
}

/** A night, whether it has ended or not. */
export interface ShownNight extends Pick<NightSummary, "failures" | "gone" | "comparedWith"> {
  readonly seed: number;
  readonly zabcheck: string;
  readonly jobs: readonly ShownJob[];
  /** Null before the night has ended. */
  readonly summary: NightSummary | null;
  /** The oldest first. */
  readonly earlier: readonly EarlierNight[];
}

/** Loads a night and those before it. */
export async function loadNight({ entry }: Listing): Promise<ShownNight> {
  const earlier = await earlierNights(entry);
  const hasSummary = entry.state === "ended" || entry.state === "interrupted";
  if (!hasSummary) return loadJournal(entry, earlier);
  const summary = await store.json<NightSummary>(entry.id, "summary.json");
  const { failures, gone, comparedWith, seed, zabcheck } = summary;
  const jobs = summary.jobs.map((result): ShownJob => ({
    id: result.id,
    topic: result.topic,
    state: "done",
    result,
  }));
  return { failures, gone, comparedWith, seed, zabcheck, jobs, summary, earlier };
}

/** A night without a summary: its plan, and what its journal says so far. */
async function loadJournal({ id, startedAt }: Entry, earlier: readonly EarlierNight[]): Promise<ShownNight> {
  const [planned, journal] = await Promise.all([
    store.json<PlannedNight>(id, "night.json"),
    store.text(id, "journal.jsonl"),
  ]);
  const { results, underWay, starts } = stateOfNight(journalLines(journal));
  const before = nightBefore(earlier.map(({ summary }) => summary));
  const jobs = planned.jobs.map(({ id, topic }): ShownJob => {
    const result = results.get(id);
    if (result === undefined) {
      return { id, topic, state: underWay.has(id) ? "running" : "waiting", result: null };
    }
    return { id, topic, state: "done", result: { id, topic, ...result, starts: starts.get(id) ?? 0 } };
  });
  return {
    failures: failuresOf(planned.jobs, results, startedAt, before, "ended early"),
    // A failure is gone only when all of its jobs have looked for it.
    gone: [],
    comparedWith: before?.startedAt ?? null,
    seed: planned.seed,
    zabcheck: planned.zabcheck,
    jobs,
    summary: null,
    earlier,
  };
}

async function earlierNights(night: Entry): Promise<readonly EarlierNight[]> {
  const before = nightsBefore(await store.index(), night).toReversed();
  const loaded = await Promise.all(
    before.map(async (entry): Promise<readonly EarlierNight[]> => {
      try {
        return [{ entry, summary: await store.json<NightSummary>(entry.id, "summary.json") }];
      } catch {
        // Nights that were killed have no summary.
        return [];
      }
    }),
  );
  return loaded.flat();
}
