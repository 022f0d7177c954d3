import fc, { type Arbitrary } from "fast-check";
import { z } from "zod";
import type { FaultKind } from "../../clusters/index.ts";
import { InputError } from "../../model/index.ts";
import { firstIssue, parseJson, readJsonFile } from "../json-file.ts";
import type { AimedFamily, Family, FaultPlan } from "./fault-family.ts";
import { aimedFamilies } from "./aimed.ts";
import { allFamilies } from "./index.ts";
import { kindOfStep, parseStep } from "./steps.ts";

/**
 * One fault of a schedule: plain JSON. Times in ms since the workload's start.
 *
 * A step of a script (see steps.ts) is also such an entry: its family is `step`, and its plan has the step's text. Steps are
 * taken one after the other, whatever their times.
 */
export interface ScheduledFault {
  readonly startMs: number;
  readonly holdMs: number;
  /** The family's name. */
  readonly family: string;
  readonly plan: FaultPlan;
}

export type Schedule = readonly ScheduledFault[];

/** The family of the steps of a script. */
const stepFamily = "step";

/** The step's text; undefined for a fault with its own times. */
export function stepOf({ family, plan }: ScheduledFault): string | undefined {
  const text = plan["step"];
  return family === stepFamily && typeof text === "string" ? text : undefined;
}

export function isStep(entry: ScheduledFault): boolean {
  return stepOf(entry) !== undefined;
}

/** False for the steps of a script that only wait, or undo what was done. */
export function isFault(entry: ScheduledFault): boolean {
  const step = stepOf(entry);
  return step === undefined || kindOfStep(parseStep(step)) !== undefined;
}

/** True if it can be carried out only when the messages between the servers are visible. */
export function needsMessages(schedule: Schedule): boolean {
  return schedule.some((entry) => isStep(entry) || aimedFamily(entry.family) !== undefined);
}

/**
 * The number of clients needed for steps that request writes and reads: one for each write, and one for all reads. 0 if no
 * step requests any.
 */
export function errandClientsIn(schedule: Schedule): number {
  const errands = schedule.flatMap((entry) => {
    const text = stepOf(entry);
    const step = text === undefined ? undefined : parseStep(text);
    return step?.do === "errand" ? [step] : [];
  });
  return errands.length === 0 ? 0 : 1 + errands.filter(({ what }) => what === "write").length;
}

/** The kinds of faults that the steps of a schedule need. A cluster has to prepare them. */
export function kindsOfSteps(schedule: Schedule): readonly FaultKind[] {
  const kinds = schedule.map((entry) => {
    const step = stepOf(entry);
    return step === undefined ? undefined : kindOfStep(parseStep(step));
  });
  return [...new Set(kinds.filter((kind) => kind !== undefined))];
}

/** A schedule as people write and read it: steps are strings. */
export function writtenSchedule(schedule: Schedule): readonly unknown[] {
  return schedule.map((entry) => stepOf(entry) ?? entry);
}

export interface ScheduleBounds {
  readonly durationMs: number;
  /** The number of voters. */
  readonly servers: number;
  /** 0 by default. */
  readonly observers?: number;
  /** The duration of a fault. */
  readonly holdMs: readonly [min: number, max: number];
  /**
   * The time between the end of a fault and the start of the next, in which the ensemble can recover. One fault in
   * six overlaps with the next instead.
   */
  readonly gapMs: readonly [min: number, max: number];
  /** Give every family a turn. If time is short, the faults and gaps of the first round are shortened. */
  readonly wholeRound?: boolean;
}

/** The family with this name, if its plans are scripts. */
export function aimedFamily(name: string): AimedFamily | undefined {
  return aimedFamilies.find((family) => family.name === name);
}

/** The maximum number of faults in a schedule. */
export const faultsMax = 10_000;

/**
 * Generates schedules within bounds, for fast-check. The families take turns: each comes once in every round, in
 * random order. A family that may come only once is in the first round. A schedule begins with a quiet time, and the
 * last fault ends before the duration does.
 */
export function schedules(chosen: readonly Family[], bounds: ScheduleBounds): Arbitrary<Schedule> {
  const plans = chosen.flatMap((family) => {
    const of = family.plans(bounds.servers, bounds.observers ?? 0);
    return of === undefined ? [] : [of.map((plan) => ({ family: family.name, plan }))];
  });
  if (plans.length === 0) return fc.constant([]);
  const single = new Set(chosen.filter(({ once }) => once === true).map(({ name }) => name));
  const [holdMin, holdMax] = bounds.holdMs;
  const [gapMin, gapMax] = bounds.gapMs;
  const average = (holdMin + holdMax + gapMin + gapMax) / 2;
  const usual = Math.min(faultsMax, Math.ceil((2 * bounds.durationMs) / Math.max(1, average)) + 1);
  const length = bounds.wholeRound === true ? Math.max(usual, plans.length) : usual;
  const steps = exactly(
    length,
    fc.record({
      gapMs: fc.oneof(
        { arbitrary: fc.integer({ min: gapMin, max: gapMax }), weight: 5 },
        { arbitrary: fc.integer({ min: -holdMin, max: 0 }), weight: 1 },
      ),
      holdMs: fc.integer({ min: holdMin, max: holdMax }),
    }),
  );
  const order = fc.shuffledSubarray([...plans.keys()], { minLength: plans.length, maxLength: plans.length });
  const round = fc
    .tuple(order, fc.tuple(...plans))
    .map(([turns, drawn]) => turns.map((turn) => drawn[turn]!));
  const rounds = exactly(Math.ceil(length / plans.length), round);
  return fc.tuple(steps, rounds).map(([timing, drawn]) => {
    const [first = [], ...later] = drawn;
    const turns = [...first, ...later.flat().filter(({ family }) => !single.has(family))];
    const paced = bounds.wholeRound === true ? withFirstRound(timing, plans.length, bounds) : timing;
    const schedule: ScheduledFault[] = [];
    let end = 0;
    for (const [i, { gapMs, holdMs: drawnMs }] of paced.entries()) {
      const startMs = Math.max(0, end + (i === 0 ? Math.abs(gapMs) : gapMs));
      const turn = turns[i];
      if (turn === undefined || startMs + drawnMs > bounds.durationMs) break;
      const holdMs = drawnMs + (aimedFamily(turn.family)?.lastsMs ?? 0);
      // A shorter one may still fit.
      if (startMs + holdMs > bounds.durationMs) continue;
      schedule.push({ startMs, holdMs, ...turn });
      end = startMs + holdMs;
    }
    return schedule;
  });
}

interface Timing {
  readonly gapMs: number;
  readonly holdMs: number;
}

/** Shortens the gaps and faults of the first `count` towards their minima until they fit. */
function withFirstRound(
  timing: readonly Timing[],
  count: number,
  { durationMs, holdMs: [holdMin], gapMs: [gapMin] }: ScheduleBounds,
): readonly Timing[] {
  const between = (least: number, drawn: number, share: number): number =>
    Math.floor(least + (drawn - least) * share);
  const tightened = (share: number): readonly Timing[] =>
    timing.slice(0, count).map(({ gapMs, holdMs }) => ({
      gapMs: gapMs < gapMin ? gapMs : between(gapMin, gapMs, share),
      holdMs: between(holdMin, holdMs, share),
    }));
  const [longest, shortest] = [endOf(tightened(1)), endOf(tightened(0))];
  if (longest <= durationMs || shortest > durationMs) return timing;
  const first = tightened((durationMs - shortest) / (longest - shortest));
  return [...first, ...timing.slice(count)];
}

function endOf(timing: readonly Timing[]): number {
  let end = 0;
  for (const [i, { gapMs, holdMs }] of timing.entries())
    end = Math.max(0, end + (i === 0 ? Math.abs(gapMs) : gapMs)) + holdMs;
  return end;
}

function exactly<T>(length: number, arbitrary: Arbitrary<T>): Arbitrary<T[]> {
  return fc.array(arbitrary, { minLength: length, maxLength: length });
}

/** The schedule of a seed. It is the same for the same families, bounds and version of fast-check. */
export function drawSchedule(seed: number, chosen: readonly Family[], bounds: ScheduleBounds): Schedule {
  // fast-check takes a signed 32-bit seed. `noBias` matters: a bias towards small values would make all faults short.
  return fc.sample(fc.noBias(schedules(chosen, bounds)), { seed: seed | 0, numRuns: 1 })[0] ?? [];
}

const stepSchema = z
  .string()
  .transform((step): ScheduledFault => ({ startMs: 0, holdMs: 0, family: stepFamily, plan: { step } }));

const scheduleSchema = z.array(
  z.union([
    stepSchema,
    z.object({
      startMs: z.number().nonnegative(),
      holdMs: z.number().nonnegative(),
      family: z.string(),
      plan: z.record(z.string(), z.json()),
    }),
  ]),
);

const form =
  "a schedule is a list of {startMs, holdMs, family, plan}, as --print-schedule shows, and of steps such as 'kill leader'";

/**
 * Reads a schedule from a file, or from a run's manifest, or from the text itself if that is a list. Throws InputError with the file
 * and the position.
 */
export function readScheduleFile(path: string): Schedule {
  if (path.startsWith("[")) return readSchedule(parseJson(path, "--schedule", form), "--schedule");
  const data = readJsonFile(path, form);
  const isManifest = typeof data === "object" && data !== null && "schedule" in data;
  return readSchedule(isManifest ? data.schedule : data, path);
}

/** Checks a schedule from a file or a manifest. Throws InputError if it is not valid or names an unknown family. */
export function readSchedule(data: unknown, where: string): Schedule {
  const hint = form;
  const parsed = scheduleSchema.max(faultsMax).safeParse(data);
  if (!parsed.success) throw new InputError(`${where}: schedule: ${firstIssue(parsed.error)}`, hint);
  for (const [i, entry] of parsed.data.entries()) {
    const { family, plan } = entry;
    for (const text of aimedFamily(family)?.steps(plan) ?? []) checkStep(text, `${where}: fault ${i + 1}`);
    const step = stepOf(entry);
    if (step !== undefined) checkStep(step, `${where}: step ${i + 1}`);
    else if (!allFamilies.some(({ name }) => name === family)) {
      throw new InputError(
        `${where}: unknown fault '${family}'`,
        `there are: ${allFamilies.map((f) => f.name).join(", ")}`,
      );
    }
  }
  return parsed.data as Schedule;
}

function checkStep(text: string, where: string): void {
  try {
    parseStep(text);
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    throw new InputError(`${where}: ${error.message}`, error.hint);
  }
}
