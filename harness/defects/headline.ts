import { describeDecisive } from "./variant.ts";
import type { NamedReproduction } from "./reproductions.ts";

/** How the runs on one side of a comparison went: with the defect, with its fix, or as a control. */
export interface SideResult {
  /** The release or the setting. */
  readonly on: string;
  /** True for runs without the decisive steps. */
  readonly isControl: boolean;
  readonly runs: number;
  /** Runs with the symptom. */
  readonly shown: number;
  /** Runs that prove nothing. */
  readonly unfinished: number;
}

/** What the runs on one side prove about the defect. */
export interface SideConclusion extends Pick<SideResult, "on" | "isControl"> {
  readonly conclusion: "reproduced" | "absent" | "undecided";
}

/** The defect counts as absent only if a run got to its end. */
export function concludeSide({ on, isControl, runs, shown, unfinished }: SideResult): SideConclusion {
  if (shown > 0) return { on, isControl, conclusion: "reproduced" };
  return { on, isControl, conclusion: unfinished === runs ? "undecided" : "absent" };
}

/** The headline for sides of which only the counts are known, as in the track record. */
export function headlineOfSides(chosenReproduction: NamedReproduction, sides: readonly SideResult[]): string {
  return headlineOfConclusions(chosenReproduction, sides.map(concludeSide));
}

/** "Reproduced on 3.9.3, not on 3.9.4." */
export function headlineOfConclusions(
  { reproduction }: NamedReproduction,
  sides: readonly SideConclusion[],
): string {
  const where = (group: readonly SideConclusion[], conjunction: string): string =>
    group
      .map(({ on, isControl }) => (isControl ? `without ${describeDecisive(reproduction)}` : `on ${on}`))
      .join(conjunction);

  const reproduced = sides.filter(({ conclusion }) => conclusion === "reproduced");
  const undecided = sides.filter(({ conclusion }) => conclusion === "undecided");
  let absent = sides.filter(({ conclusion }) => conclusion === "absent");

  // A control run says nothing if the defect did not show with the decisive step either.
  const withoutControls = absent.filter(({ isControl }) => !isControl);
  if (reproduced.length === 0 && withoutControls.length > 0) absent = withoutControls;

  const clauses: string[] = [];
  const negation = reproduced.length === 0 ? "not reproduced" : "not";
  if (reproduced.length > 0) clauses.push(`reproduced ${where(reproduced, " and ")}`);
  if (absent.length > 0) clauses.push(`${negation} ${where(absent, " or ")}`);
  if (undecided.length > 0) clauses.push(`undecided ${where(undecided, " and ")}`);
  const sentence = clauses.length === 0 ? "no run has ended" : clauses.join(", ");
  return `${sentence.charAt(0).toUpperCase()}${sentence.slice(1)}.`;
}
