/*
 * Whose bug is it? Whoever asks repeats the failure: on the build, on its baseline, or on the baseline with patches.
 * The callers differ only in how they make one try, and in how many tries they can afford.
 */

/**
 * What one try has shown:
 *
 *     present      the failure
 *     clean        nothing, although it took every step and ran every check that could have shown the failure
 *     incomplete   nothing, but it may have hidden the failure
 *     broken       another failure, which may be the same bug under another title
 *     stopped      nothing, and no further try can follow
 */
export type Try = "present" | "clean" | "incomplete" | "broken" | "stopped";

export type Presence = "present" | "absent" | "undecided";

/** Real servers do not repeat a run exactly, so one pass proves little. */
export const cleanRunsMin = 3;

/** A failure that can be tried again. `Patched` describes the baseline with patches. */
export interface Failure<Patched = never> {
  /** How many clean tries show that it is absent. */
  cleanMin(on: "build" | "baseline" | Patched): number;
  /** `number` counts from 1. */
  tryOn(on: "build" | "baseline" | Patched, number: number): Promise<Try>;
}

/** Undefined if it takes another try. The tries end when `cleanMin` were clean, or as many were not. */
export function presenceAfter(tries: readonly Try[], cleanMin: number): Presence | undefined {
  if (tries.includes("present")) return "present";
  if (tries.includes("stopped")) return "undecided";
  const clean = tries.filter((each) => each === "clean").length;
  if (Math.max(clean, tries.length - clean) < cleanMin) return undefined;
  return clean >= cleanMin && !tries.includes("broken") ? "absent" : "undecided";
}

export async function repeat<Patched>(
  failure: Failure<Patched>,
  on: "build" | "baseline" | Patched,
): Promise<Presence> {
  const tries: Try[] = [];
  for (;;) {
    tries.push(await failure.tryOn(on, tries.length + 1));
    const presence = presenceAfter(tries, failure.cleanMin(on));
    if (presence !== undefined) return presence;
  }
}

/** An answer is missing if nobody has asked. */
export interface Answers {
  readonly onBaseline: Presence;
  readonly onBuild?: Presence | undefined;
  readonly withPatches?: Presence | undefined;
}

/** Asks the baseline first, because the build need not repeat a failure that the baseline has too. */
export async function compare<Patched>(failure: Failure<Patched>): Promise<Answers> {
  const onBaseline = await repeat(failure, "baseline");
  return onBaseline === "present" ? { onBaseline } : { onBaseline, onBuild: await repeat(failure, "build") };
}

/** `new` means that no known defect explains it, and that nothing shows it to be the build's. */
export type Blame = "yours" | "known" | "new" | "unrepeated";

/** The first row that matches decides. */
const blames: readonly (readonly [Partial<Answers>, Blame])[] = [
  [{ onBaseline: "present", withPatches: "absent" }, "known"],
  [{ onBaseline: "present" }, "new"],
  [{ onBaseline: "absent", onBuild: "present" }, "yours"],
  [{ onBuild: "present" }, "new"],
  [{}, "unrepeated"],
];

export function blameOf(answers: Answers): Blame {
  const matches = (row: Partial<Answers>): boolean =>
    Object.entries(row).every(([name, presence]) => answers[name as keyof Answers] === presence);
  return blames.find(([row]) => matches(row))![1];
}
