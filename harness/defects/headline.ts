import { type NamedReproduction, describeDecisive } from "./reproductions.ts";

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

/** "Reproduced on 3.9.3, not on 3.9.4." A side counts as "not" only if a run of it got to its end. */
export function headlineOfSides({ reproduction }: NamedReproduction, sides: readonly SideResult[]): string {
  const where = (group: readonly SideResult[], conjunction: string): string =>
    group
      .map(({ on, isControl }) => (isControl ? `without ${describeDecisive(reproduction)}` : `on ${on}`))
      .join(conjunction);

  const reproduced = sides.filter(({ shown }) => shown > 0);
  const withoutSymptom = sides.filter(({ shown }) => shown === 0);
  const undecided = withoutSymptom.filter(({ unfinished, runs }) => unfinished === runs);
  let absent = withoutSymptom.filter((side) => !undecided.includes(side));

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
