import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { worst, type Outcome } from "../../../checkers/index.ts";
import {
  failuresOf,
  goneSince,
  makeNightlyDirectory,
  nightlyFiles,
  type JobResult,
  type JobTopic,
  type JournalLine,
  type NightlySummary,
  type PlannedNightlyRun,
} from "../../nightly/index.ts";
import { manifestFor } from "./store.ts";

const releases = ["3.9.5", "3.8.6", "3.6.4"];
const workloads = ["register", "lock", "leader-election", "queue"];
const faultLists = ["targeted", "kill,partition"];

/** Every release with every workload and every list of faults, and a model. */
export const topics: readonly JobTopic[] = [
  ...releases.flatMap((release) =>
    workloads.flatMap((name) =>
      faultLists.map((faults): JobTopic => ({
        kind: "run",
        name,
        where: `zookeeper ${release}`,
        faults,
        seed: 7,
      })),
    ),
  ),
  { kind: "exploration", name: "zab", where: "model", faults: "", seed: null },
];

export interface WrittenNightlyRun {
  readonly plan: PlannedNightlyRun;
  readonly directory: string;
  /** Appends to the journal. */
  note(line: JournalLine): void;
  /** Ends a job with this verdict, and stores its run. */
  end(job: string, verdict: Outcome, summary?: string): void;
  /** Writes the summary. */
  finish(before?: NightlySummary): NightlySummary;
}

/** Begins a nightly run in the store, for tests. */
export function beginNightlyRun(store: string, startedAt: string): WrittenNightlyRun {
  const directory = makeNightlyDirectory(store, "release", startedAt, 3);
  const jobs = topics.map((topic) => ({
    id: `${topic.name}-${topic.where}-${topic.faults}`.replaceAll(/[^\w.-]+/g, "+"),
    topic,
    expectedMs: 60_000,
  }));
  const plan: PlannedNightlyRun = {
    formatVersion: 3,
    zabcheck: "0.1.0",
    name: "release",
    seed: 3,
    startedAt,
    jobs,
  };
  writeFileSync(join(directory, nightlyFiles.nightlyRun), JSON.stringify(plan));
  const results = new Map<string, JobResult>();
  const note = (line: JournalLine): void => {
    writeFileSync(join(directory, nightlyFiles.journal), `${JSON.stringify(line)}\n`, { flag: "a" });
  };
  note({ event: "session", at: startedAt, owner: { pid: process.pid } });
  return {
    plan,
    directory,
    note,
    end(job, verdict, summary = "setData /r answered version 847; expected version 876") {
      const run = `runs/${job}/register/20260101T000000Z-7`;
      mkdirSync(join(directory, run), { recursive: true });
      writeFileSync(join(directory, run, "manifest.json"), JSON.stringify(manifestFor({ outcome: verdict })));
      const failed = verdict === "holds" ? [] : [{ title: "session-order", verdict, summary }];
      const result: JobResult = {
        status: "done",
        verdict,
        detail: "",
        directory: run,
        failed,
        held: ["writes"],
        vacuous: [],
        command: `zabcheck run register --seed 7`,
        operations: 1200,
        seconds: 61.5,
        evidence: null,
      };
      results.set(job, result);
      note({ event: "ended", at: startedAt, job, result });
    },
    finish(before) {
      note({ event: "finished", at: startedAt });
      const failures = failuresOf(jobs, results, startedAt, before ? [before] : [], "finished");
      const summary: NightlySummary = {
        format: "zabcheck-nightly-summary",
        formatVersion: 3,
        zabcheck: "0.1.0",
        plan: "release",
        seed: 3,
        startedAt,
        endedAt: startedAt,
        ending: "finished",
        failures,
        verdict: worst([...results.values()].map(({ verdict }) => verdict)),
        gone: goneSince(before, failures, jobs, results),
        comparedWith: before?.startedAt ?? null,
        jobs: jobs.map(({ id, topic }) => ({ id, topic, ...results.get(id)!, starts: 1 })),
        recoveries: [
          { startedAt, count: 12, medianMs: 900, longestMs: 4800, boundMs: 15_900 },
          ...(before?.recoveries ?? []),
        ],
        coverage: {
          cells: [
            { workload: "register", fault: "kill", runs: 3, applied: 9, effective: 7 },
            { workload: "lock", fault: "kill", runs: 3, applied: 4, effective: 0 },
          ],
          figures: releases.map((release) => ({
            workload: "register",
            where: `zookeeper ${release}`,
            runs: 3,
            operations: 120_000,
            elections: 9,
            deposedLeaders: 4,
            disconnections: 40,
            movedSessions: 90,
            expiredSessions: 2,
            synchronizations: { DIFF: 12, TRUNC: 1, SNAP: 3 },
            unanswered: 80,
            staleReads: 700,
            operationsInFlight: 10,
            watchesPending: 4,
            exercised: ["order"],
            vacuous: ["multi"],
          })),
          never: ["pause with an effect: in register"],
          unplanned: ["the fault corrupt-log"],
        },
        command: "zabcheck nightly release --fresh --seed 3",
      };
      writeFileSync(join(directory, nightlyFiles.summary), JSON.stringify(summary));
      return summary;
    },
  };
}
