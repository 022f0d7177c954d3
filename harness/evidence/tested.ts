import type { Verdict } from "../../checkers/index.ts";
import { clientProcess, programOf } from "../../model/recipes/index.ts";
import type { Event } from "../../model/index.ts";
import { workerOf } from "../../model/history/index.ts";
import { isStep, type Schedule, stepOf } from "../faults/schedule.ts";
import { duration } from "../terminal/progress.ts";
import { outcomesOf, type FaultResult } from "./fault-effects.ts";

/** What a run was asked to do, and what happened. */
export interface RunToTest {
  readonly events: readonly Event[];
  readonly clients: number;
  readonly schedule: Schedule;
  /** The families of faults that were requested by name. If a schedule was given, all families in it. */
  readonly wanted: readonly string[];
  /** True if faults were requested, by name or not. */
  readonly wantsFaults: boolean;
  readonly durationMs: number;
  readonly interrupted: boolean;
  /** The verdicts of the workload's own check. */
  readonly subject: readonly Verdict[];
}

/** This many operations of one kind can all stay unanswered by chance. */
const unluckyMax = 10;

/**
 * Judges whether a run tested what it was asked to test. If nothing was answered, or if no fault had an effect, a
 * pass would say nothing about the servers.
 */
export function testedVerdict(run: RunToTest): Verdict {
  const operations = countOperations(run);
  const faults = outcomesOf(run.events);
  const applied = run.schedule.filter((_, id) => faults.get(id)?.outcome === "applied").length;
  const reasons = [...missingAnswers(operations), ...missingFaults(run, faults), ...missingSubject(run)];
  const [invoked, answered] = [total(operations, "invoked"), total(operations, "answered")];
  const named = { name: "tested", meaning: "The run tried what it was asked to try." };
  const counts = { operations: invoked, answered, faults: run.schedule.length, applied };
  if (reasons.length > 0) return { ...named, verdict: "unknown", detail: reasons.join(" "), counts };
  const struck =
    run.schedule.length === 0 ? "" : `, and ${applied} of ${run.schedule.length} faults took effect`;
  return {
    ...named,
    verdict: "holds",
    detail: `${answered} of ${invoked} operations were answered${struck}`,
    counts,
  };
}

interface Answers {
  invoked: number;
  answered: number;
}

/** An error can be an answer: a `fail` with a zxid comes from the server. Without one, nothing was sent. */
export function isAnswer({ type, zxid }: Event): boolean {
  return type === "ok" || (type === "fail" && zxid !== undefined);
}

/** By operation, for workers only. The setup and the final reads test nothing. */
function countOperations({ events, clients }: RunToTest): ReadonlyMap<string, Answers> {
  const counts = new Map<string, Answers>();
  // Programs do not reveal their requests, only what they do with them.
  const programs =
    programOf(events) === undefined ? [] : Array.from({ length: clients }, (_, i) => clientProcess(i));
  const isWorker = (process: Event["process"]): boolean =>
    typeof process === "number" ? workerOf(process, clients) !== undefined : programs.includes(process);
  for (const event of events) {
    const { process, f, type } = event;
    if (!isWorker(process)) continue;
    const count = counts.get(f) ?? { invoked: 0, answered: 0 };
    if (type === "invoke") {
      counts.set(f, count);
      count.invoked++;
    } else if (isAnswer(event)) count.answered++;
  }
  return counts;
}

function total(counts: ReadonlyMap<string, Answers>, what: keyof Answers): number {
  return [...counts.values()].reduce((sum, count) => sum + count[what], 0);
}

function missingAnswers(counts: ReadonlyMap<string, Answers>): readonly string[] {
  if (total(counts, "answered") === 0) return ["No operation was answered."];
  return [...counts].flatMap(([f, { invoked, answered }]) =>
    answered === 0 && invoked > unluckyMax ? [`None of ${invoked} ${f} operations was answered.`] : [],
  );
}

function missingFaults(run: RunToTest, faults: ReadonlyMap<number, FaultResult>): readonly string[] {
  const { schedule, wanted, wantsFaults, interrupted, durationMs } = run;
  const missed = schedule.findIndex((entry, id) => isStep(entry) && faults.get(id)?.outcome !== "applied");
  if (missed !== -1) {
    const step = stepOf(schedule[missed]!);
    return [`Step ${missed + 1} of the schedule, '${step}', was not taken: ${reasonOf([missed], faults)}`];
  }
  const struck = new Set(
    schedule.flatMap(({ family }, id) => (faults.get(id)?.outcome === "applied" ? [family] : [])),
  );
  if (!wantsFaults || (struck.size > 0 && wanted.every((family) => struck.has(family)))) return [];
  if (struck.size === 0 && interrupted && faults.size === 0)
    return ["The run was ended before its first fault."];
  if (schedule.length === 0)
    return [
      `No fault that works here fits into ${duration(durationMs)}: increase --time, or see zabcheck faults.`,
    ];
  if (wanted.length === 0 && struck.size === 0)
    return [`No fault took effect: ${reasonOf([...schedule.keys()], faults)}`];
  return wanted
    .filter((family) => !struck.has(family))
    .map((family) => {
      const ids = schedule.flatMap((entry, id) => (entry.family === family ? [id] : []));
      return ids.length === 0
        ? `${family} was requested but had no turn: increase --time.`
        : `${family} was requested but never took effect: ${reasonOf(ids, faults)}`;
    });
}

/** The reason why the first of these faults had no effect. */
function reasonOf(ids: readonly number[], faults: ReadonlyMap<number, FaultResult>): string {
  const reason = ids.map((id) => faults.get(id)?.reason).find((each) => each !== undefined);
  return `${reason ?? "the run ended before"}.`;
}

function missingSubject({ subject }: RunToTest): readonly string[] {
  const isIdle =
    subject.length > 0 && subject.every(({ verdict, vacuous }) => verdict === "holds" && vacuous === true);
  if (!isIdle) return [];
  return [
    `Nothing tested the workload's own properties: ${subject.map(({ name }) => name).join(", ")} had nothing to judge.`,
  ];
}
