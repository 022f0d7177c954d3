import { searchFirst } from "../../ascending.ts";
import type { Call, SequentialSpecification } from "../specification.ts";

/*
 * Shrinks the search for a linearization of one string with put, append and get.
 *
 * It does so in two ways:
 *
 * 1. A string that is not a prefix of any value read can never be observed. So all such strings are one
 *    state, `unread`.
 * 2. A read often reveals the order of the writes. A *composition* of a value is a put and the appends after
 *    it that produce the value. Suppose that "abc" was read, and has only this composition:
 *
 *        --put "a"--> "a" --append "b"--> "ab" --append "c"--> "abc"
 *
 *    Each write happens only once. So append "b" *requires* the state "a": if it happened elsewhere, nothing
 *    could produce "abc" any more. For the same reason, no other write may leave "a": that state is *pinned*.
 */

/** A call on one string; `text` is what was put, appended or read, undefined for an unanswered read. */
export interface StringCall {
  readonly key: string;
  readonly f: string;
  readonly text: string | undefined;
}

/**
 * A state that is not a prefix of any value read. No read can distinguish such states, so they are merged.
 */
const unread = "!";
/** All other states have a prefix, so that no text can be mistaken for `unread`. */
const stateWithText = (text: string): string => `=${text}`;
const textOfState = (state: string): string => state.slice(1);

/** The position before a put, with which every composition begins. */
const beforePut = -1;

/** The search for compositions stops after this many steps. They only make the check faster. */
const stepsMax = 5_000_000;

/** The steps that the search for compositions may still take. All reads of a key share them. */
interface StepBudget {
  left: number;
}

/**
 * The specification of one key, with only the states and steps that these calls need. It is valid for no
 * other history. Undefined if the calls concern several keys.
 */
export function restrictedToReads(
  calls: readonly StringCall[],
): SequentialSpecification<unknown> | undefined {
  const key = calls[0]?.key;
  if (calls.some((call) => call.key !== key)) return undefined;

  const reads = [...new Set(calls.flatMap(textReadBy))].sort();
  const { requiredState, pinnedStates } = findCompositions(calls, reads);
  const stateOf = (text: string): string => (isPrefixOfRead(text, reads) ? stateWithText(text) : unread);
  /**
   * The step of a write whose position no read reveals. It must not leave a pinned state. An unanswered write
   * need not happen at all, so it is not tried where nobody could read its result.
   */
  const writeFreely = (state: string, next: string, answered: boolean): readonly string[] => {
    const isUseless = next === unread && !answered;
    return pinnedStates.has(state) || isUseless ? [] : [next];
  };

  const step = (state: string, call: Call): readonly string[] => {
    const text = textIn(call.argument);
    const answered = call.result !== undefined;
    if (call.f === "get") return !answered || state === stateWithText(textIn(call.result)) ? [state] : [];
    if (call.f === "put") return writeFreely(state, stateOf(text), answered);

    // The call is an append.
    const required = requiredState.get(text);
    if (required !== undefined) return state === required ? [stateOf(textOfState(state) + text)] : [];
    // If no read begins with a text, none begins with a longer one. So only a put leaves `unread`. As in
    // `writeFreely`, an unanswered append is not tried there.
    if (state === unread) return answered ? [unread] : [];
    return writeFreely(state, stateOf(textOfState(state) + text), answered);
  };
  const specification: SequentialSpecification<string> = {
    name: "kv",
    initial: stateOf(""),
    key: (state) => state,
    step,
  };
  return specification as SequentialSpecification<unknown>;
}

function textReadBy({ f, text }: StringCall): readonly string[] {
  return f === "get" && text !== undefined ? [text] : [];
}

function textIn(entry: Call["result"]): string {
  return (entry as { readonly value?: string } | null)?.value ?? "";
}

/** Whether a value that was read begins with the text; `reads` must be sorted. */
function isPrefixOfRead(text: string, reads: readonly string[]): boolean {
  // The texts with a prefix sort directly after it. So it is enough to find the first read that is not less.
  return searchFirst(reads, (read) => read >= text)?.startsWith(text) ?? false;
}

interface Compositions {
  /** For the text of each append, the only state in which it can happen. */
  readonly requiredState: ReadonlyMap<string, string>;
  /** States that only one append leaves. */
  readonly pinnedStates: ReadonlySet<string>;
}

function findCompositions(calls: readonly StringCall[], reads: readonly string[]): Compositions {
  const requiredState = new Map<string, string>();
  const pinnedStates = new Set<string>();
  const appends = writesOf(calls, "append");
  const puts = writesOf(calls, "put");
  // A write of the empty string leaves no trace in a read, so it could be anywhere.
  if (appends.countByText.has("") || puts.countByText.has("")) return { requiredState, pinnedStates };
  // The initial value counts as one put of the empty string.
  puts.countByText.set("", 1);
  puts.lengths.add(0);

  const budget: StepBudget = { left: stepsMax };
  for (const read of reads) {
    const ends = findUniqueComposition(read, puts, appends, budget);
    // Giving up is safe: without any constraints, the search only tries more orders.
    if (budget.left <= 0) return { requiredState: new Map(), pinnedStates: new Set() };
    if (ends === undefined) continue;
    // Each two neighbouring ends enclose one append, which needs the text before it as its state.
    for (let i = 0; i + 1 < ends.length; i++) {
      const from = ends[i]!;
      const to = ends[i + 1]!;
      const state = stateWithText(read.slice(0, from));
      requiredState.set(read.slice(from, to), state);
      pinnedStates.add(state);
    }
  }
  return { requiredState, pinnedStates };
}

/** All puts, or all appends. */
interface Writes {
  readonly countByText: Map<string, number>;
  /** The lengths of those texts. */
  readonly lengths: Set<number>;
}

function writesOf(calls: readonly StringCall[], kind: "put" | "append"): Writes {
  const countByText = new Map<string, number>();
  const lengths = new Set<number>();
  for (const { f, text } of calls) {
    if (f !== kind || text === undefined) continue;
    countByText.set(text, (countByText.get(text) ?? 0) + 1);
    lengths.add(text.length);
  }
  return { countByText, lengths };
}

/** For each position that a write can end at, where that write begins; "several" if more than one fits. */
type Predecessors = Map<number, number | "several">;

/**
 * The ends of the put and of each append that make up a value, if there is exactly one way to compose it. For
 * "abcd" from put "a", append "bc" and append "d", they are [1, 3, 4]. The result is also undefined if
 * the search uses up `budget`.
 *
 * The positions in the value form a graph, with an edge for each write whose text fits between two of them.
 * This finds all edges that can be reached from a put. Two calls with the same text are two edges.
 */
function findUniqueComposition(
  read: string,
  puts: Writes,
  appends: Writes,
  budget: StepBudget,
): number[] | undefined {
  const predecessors: Predecessors = new Map();
  const addEdges = (from: number, to: number, count: number): void => {
    const isOnlyEdge = count === 1 && !predecessors.has(to);
    predecessors.set(to, isOnlyEdge ? from : "several");
  };

  for (const length of puts.lengths) {
    const count = puts.countByText.get(read.slice(0, length));
    if (count !== undefined && length <= read.length) addEdges(beforePut, length, count);
  }

  // A loop over a map also visits the keys that it adds.
  for (const from of predecessors.keys()) {
    for (const length of appends.lengths) {
      if (budget.left <= 0) return undefined;
      budget.left--;
      if (from + length > read.length) continue;
      const count = appends.countByText.get(read.slice(from, from + length));
      if (count !== undefined) addEdges(from, from + length, count);
    }
  }

  return findOnlyPathTo(read.length, predecessors);
}

/** Walks back from the end. Undefined if a position on the way has no predecessor, or several. */
function findOnlyPathTo(end: number, predecessors: Predecessors): number[] | undefined {
  const positions: number[] = [];
  let position = end;
  while (position !== beforePut) {
    const predecessor = predecessors.get(position);
    if (predecessor === undefined || predecessor === "several") return undefined;
    positions.push(position);
    position = predecessor;
  }
  return positions.reverse();
}
