import { type formatVersions, readStored } from "../../model/formats/index.ts";
import type { Json } from "../../model/index.ts";
import type { JobResult, JobTopic } from "./summary.ts";

/** A job as the plan defines it. */
export interface PlannedJob {
  /** Unique within its nightly run, the same in every session, and valid as a file name. */
  readonly id: string;
  readonly topic: JobTopic;
  /** The expected duration. */
  readonly expectedMs: number;
}

/** The parts of `nightly.json` that readers of results need. */
export interface PlannedNightlyRun {
  readonly formatVersion: (typeof formatVersions)["nightly run"];
  readonly zabcheck: string;
  /** The plan's name. */
  readonly name: string;
  readonly seed: number;
  readonly startedAt: string;
  readonly jobs: readonly PlannedJob[];
  /** The command that resumes it. */
  readonly resume?: string | undefined;
}

/**
 * One line of a nightly run's journal. Each is on disk before the step that it announces. `Owner` identifies
 * a process.
 */
export type JournalLine<Owner = Json> =
  /** A process begins to work on the nightly run, for the first time or to resume it. */
  | { readonly event: "session"; readonly at: string; readonly owner: Owner }
  | { readonly event: "started"; readonly at: string; readonly job: string }
  /** The job's process exists. */
  | { readonly event: "running"; readonly at: string; readonly job: string; readonly owner: Owner }
  /** The job could not start, and will be started again. */
  | { readonly event: "postponed"; readonly at: string; readonly job: string; readonly reason: string }
  | { readonly event: "ended"; readonly at: string; readonly job: string; readonly result: JobResult }
  /** The nightly run is complete. */
  | { readonly event: "finished"; readonly at: string };

/** The state of a nightly run according to its journal. */
export interface NightlyState<Owner = Json> {
  readonly results: ReadonlyMap<string, JobResult>;
  /** Jobs that were started and have not ended, with their processes if known. */
  readonly underWay: ReadonlyMap<string, Owner | null>;
  /** How often each job was started. */
  readonly starts: ReadonlyMap<string, number>;
  /** How often each job could not start. */
  readonly postponed: ReadonlyMap<string, number>;
  /** The process that is working on the nightly run, or last did. */
  readonly owner: Owner | undefined;
  /** The total duration of all sessions. */
  readonly activeMs: number;
  /** When the last line was written, in ISO 8601; "" if there is none. */
  readonly lastAt: string;
  readonly finished: boolean;
}

/** Adds up the lines of a journal. */
export function stateOfNightlyRun<Owner>(lines: readonly JournalLine<Owner>[]): NightlyState<Owner> {
  const results = new Map<string, JobResult>();
  const underWay = new Map<string, Owner | null>();
  const starts = new Map<string, number>();
  const postponed = new Map<string, number>();
  let owner: Owner | undefined;
  let finished = false;
  let activeMs = 0;
  let lastMs: number | undefined;
  for (const line of lines) {
    const nowMs = Date.parse(line.at);
    // The time between two sessions does not count.
    if (line.event !== "session" && lastMs !== undefined) activeMs += Math.max(0, nowMs - lastMs);
    lastMs = nowMs;
    switch (line.event) {
      case "session":
        owner = line.owner;
        break;
      case "started":
        underWay.set(line.job, null);
        starts.set(line.job, (starts.get(line.job) ?? 0) + 1);
        break;
      case "running":
        underWay.set(line.job, line.owner);
        break;
      case "postponed":
        underWay.delete(line.job);
        postponed.set(line.job, (postponed.get(line.job) ?? 0) + 1);
        break;
      case "ended":
        underWay.delete(line.job);
        results.set(line.job, line.result);
        break;
      case "finished":
        finished = true;
    }
  }
  return { results, underWay, starts, postponed, owner, activeMs, lastAt: lines.at(-1)?.at ?? "", finished };
}

/** The lines of a journal. Skips lines torn by a kill, because what they announce was not done. */
export function journalLines(text: string): readonly JournalLine[] {
  return text.split("\n").flatMap((text) => {
    try {
      const line = readStored<Partial<JournalLine> | null>("journal line", JSON.parse(text), {
        where: "the journal",
      });
      const isWhole = line?.at !== undefined && (line.event !== "ended" || line.result !== undefined);
      return isWhole ? [line as JournalLine] : [];
    } catch {
      return [];
    }
  });
}
