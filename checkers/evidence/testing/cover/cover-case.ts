import type { CheckName, Verdict } from "../../../index.ts";

type Verdicts = Verdict | readonly Verdict[];

/** Runs a real checker on healthy evidence. The two forms of it differ only in the cover condition. */
export type Trial = (isCovered: boolean) => Verdicts | Promise<Verdicts>;

/** A check whose cover condition is itself a problem cannot hold. It has this verdict instead. */
export interface ProblemCase {
  readonly verdict: "violated" | "unknown";
  readonly trial: Trial;
}

export type CoverCase = Trial | ProblemCase;

export type CoverCases = { readonly [name in CheckName]?: CoverCase };

/** To spread into a list: what only the covered form has. */
export function only<Item>(isCovered: boolean, ...items: readonly Item[]): readonly Item[] {
  return isCovered ? items : [];
}

/** The same trial for several checks. */
export function each(names: readonly CheckName[], trial: Trial): CoverCases {
  return Object.fromEntries(names.map((name) => [name, trial]));
}
