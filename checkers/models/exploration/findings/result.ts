import { type Parameters, inWords, plural } from "../../../../model/index.ts";
import type { Verdict } from "../../../verdicts/verdict.ts";
import type { Counterexample } from "./counterexample.ts";

/** How often an action was taken. */
export interface ActionCoverage {
  readonly name: string;
  readonly fault: boolean;
  /** The number of successors. */
  readonly generated: number;
  /** The number of new states among them. */
  readonly distinct: number;
}

export interface WitnessCoverage {
  readonly name: string;
  /** What the witness looks for, in one sentence. */
  readonly meaning?: string;
  readonly seen: boolean;
}

/** Why an exploration ended: `complete` when nothing was left to explore. */
export type Ending = "complete" | "violation" | "time" | "memory" | "interrupted" | "depth";

/** The result of an exploration. Numbers are counted as in TLC. */
export interface ExplorationResult {
  readonly model: string;
  readonly parameters: Parameters;
  readonly variant: string | null;
  readonly mode: "breadth-first" | "simulation";
  readonly symmetry: boolean;
  /** The variables that were ignored when states were compared. */
  readonly view: readonly string[];
  readonly workers: number;
  readonly ending: Ending;
  /**
   * The number of initial states and of all successors, including duplicates and those that violate the
   * constraint.
   */
  readonly generated: number;
  readonly distinct: number;
  /** The number of levels. Initial states are level 1. */
  readonly depth: number;
  readonly seconds: number;
  readonly generatedPerSecond: number;
  /** The number of states that were found but not expanded, if the exploration ended early. */
  readonly unexpanded: number;
  readonly actions: readonly ActionCoverage[];
  readonly witnesses: readonly WitnessCoverage[];
  readonly verdicts: readonly Verdict[];
  readonly counterexample: Counterexample | null;
  /** One for each violated property, if the exploration went on after the first (see `exploreEach`). */
  readonly counterexamples?: readonly Counterexample[];
  /** The number of states that were executed again, as a whole, on plain objects. */
  readonly audited: number;
  /** The properties that the user switched off, and how. Every other property has exactly one verdict. */
  readonly notChecked: readonly { readonly name: string; readonly reason: string }[];
  /** If the model has further searches: each search behind the verdicts. */
  readonly searches?: readonly SearchSummary[];
  /** How many further searches were not begun, because one before them had ended early. */
  readonly skippedSearches?: number;
  /** If the search has joined steps: that, in the words of `Model.reduction`. Its counterexample need not be a shortest one. */
  readonly reduction?: string;
  /** The properties that are `unknown` only because the graph of all states is too large, or has joined steps. */
  readonly postponed?: readonly string[];
  /** Only for random walks. */
  readonly walks?: { readonly count: number; readonly depthMax: number; readonly seed: number };
  /** An upper estimate of the probability that a state was missed because two fingerprints are equal. */
  readonly collisionProbability: number;
  readonly memory: {
    /** The size of the visited set and of the parents, in bytes. */
    readonly visitedBytes: number;
    readonly frontierBytes: number;
  };
}

/** "servers 3, transactions 2, symmetry" */
export function describeBounds(
  result: Pick<ExplorationResult, "parameters" | "variant" | "symmetry" | "view">,
): string {
  const bounds = Object.entries(result.parameters)
    .filter(([, value]) => value !== "")
    .map(([name, value]) => `${name} ${String(value)}`);
  if (result.variant !== null) bounds.push(`variant ${result.variant}`);
  if (result.symmetry) bounds.push("symmetry");
  if (result.view.length > 0) bounds.push(`view without ${result.view.join(", ")}`);
  return bounds.join(", ") || "no parameters";
}

export interface SearchSummary extends Pick<ExplorationResult, "parameters" | "ending" | "distinct"> {
  /** As in `Model`. */
  readonly reduction?: string;
  /** How many different histories were checked. */
  readonly histories?: number;
}

/** "all 20 states (unreduced), failures 1": it names only the bounds that differ from `main`. */
export function describeSearch(search: SearchSummary, main: Parameters): string {
  const { parameters, ending, distinct, reduction = "unreduced", histories } = search;
  const all = ending === "complete" ? "all" : "only";
  const checked = histories === undefined ? "" : ` and ${all} ${plural(histories, "history", "histories")}`;
  const bounds = Object.entries(parameters)
    .filter(([name, value]) => value !== main[name] && name !== "unreduced")
    .map(([name, value]) => `, ${name} ${String(value)}`);
  return `${all} ${plural(distinct, "state")}${checked} (${reduction})${bounds.join("")}`;
}

/** "explored all 20 states in 0.4 s", or "3 of 9 searches (reduced), in 4.7 s". The terminal and the page say the same. */
export function describeEffort(result: ExplorationResult): string {
  const { searches, skippedSearches = 0, counterexample, ending, distinct } = result;
  const duration = `in ${result.seconds.toFixed(1)} s`;
  if (searches === undefined || counterexample !== null)
    return `explored ${ending === "complete" ? "all " : ""}${plural(distinct, "state")} ${duration}`;
  const all = searches.length + skippedSearches;
  const complete = searches.filter((search) => search.ending === "complete").length;
  // Each search has a line that says why it is reduced or not.
  const kinds = searches.map(({ reduction = "unreduced" }) =>
    reduction.replace(/(?<=^(un)?reduced) [^,]*/, ""),
  );
  const count = `${complete === all ? "" : `${complete} of `}${plural(all, "search", "searches")}`;
  return `${count} (${inWords([...new Set(kinds)])}), ${duration}`;
}

/** "5 further searches" */
export function describeSkipped({ skippedSearches = 0 }: ExplorationResult): string | undefined {
  return skippedSearches === 0 ? undefined : plural(skippedSearches, "further search", "further searches");
}
