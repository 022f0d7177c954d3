import type { Call, SequentialSpecification } from "../specification.ts";

/*
 * Shrinks the search for a linearization of one string with put, append and get.
 *
 * A string that is not a prefix of any value read can never be observed, so all such strings are one state,
 * `unread`. And a read often reveals the order of the writes. If "abc" was read, and can only be composed of
 * put "a", append "b" and append "c", then append "b" is possible only in the state "a", and no other write
 * may leave that state: it is *pinned*. The reason is that each of these writes happens only once. If append
 * "b" were spent elsewhere, or "a" were overwritten, nothing could produce "abc" any more.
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

/** The search for decompositions stops after this many steps; they are only an optimisation. */
const stepsMax = 5_000_000;

/**
 * One key's strings, as far as these calls can distinguish them. Undefined if the calls concern several keys.
 */
export function restrictedToReads(
  calls: readonly StringCall[],
): SequentialSpecification<unknown> | undefined {
  const key = calls[0]?.key;
  if (calls.some((call) => call.key !== key)) return undefined;
  const reads = [
    ...new Set(calls.flatMap((call) => (call.f === "get" && call.text !== undefined ? [call.text] : []))),
  ].sort();
  const { requiredState, pinnedStates } = findCompositions(calls, reads);
  const stateOf = (text: string): string => (isPrefixOfRead(text, reads) ? stateWithText(text) : unread);
  /** A write that no read places. If it is unanswered and nobody reads its result, it need not happen. */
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

function textIn(entry: Call["result"]): string {
  return (entry as { readonly value?: string }).value ?? "";
}

/** Whether a value that was read begins with the text; `reads` must be sorted. */
function isPrefixOfRead(text: string, reads: readonly string[]): boolean {
  let low = 0;
  let high = reads.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((reads[middle] as string) < text) low = middle + 1;
    else high = middle;
  }
  return reads[low]?.startsWith(text) ?? false;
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
  const appends = countByText(calls, "append");
  const puts = countByText(calls, "put");
  // A write of the empty string leaves no trace in a read, so it could be anywhere.
  if (appends.has("") || puts.has("")) return { requiredState, pinnedStates };
  // The initial value counts as one put of the empty string.
  puts.set("", 1);

  let steps = 0;
  for (const read of reads) {
    const ends = findUniqueComposition(read, puts, appends, () => steps++ < stepsMax);
    if (steps >= stepsMax) return { requiredState: new Map(), pinnedStates: new Set() };
    if (ends === undefined) continue;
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

function countByText(calls: readonly StringCall[], f: string): Map<string, number> {
  const counts = new Map<string, number>();
  for (const call of calls)
    if (call.f === f && call.text !== undefined) counts.set(call.text, (counts.get(call.text) ?? 0) + 1);
  return counts;
}

/**
 * The ends of the put and of each append that make up a value, if there is exactly one way to compose it. For
 * "abcd" from put "a", append "bc" and append "d", they are [1, 3, 4].
 *
 * The positions in the value form a graph, with an edge for each write whose text fits between two of them.
 * This finds all edges that can be reached from a put. `puts` and `appends` count the calls with each text,
 * because two calls with the same text are two edges.
 */
function findUniqueComposition(
  read: string,
  puts: ReadonlyMap<string, number>,
  appends: ReadonlyMap<string, number>,
  mayContinue: () => boolean,
): number[] | undefined {
  const lengthsOf = (texts: Iterable<string>): number[] => [
    ...new Set([...texts].map((text) => text.length)),
  ];
  const appendLengths = lengthsOf(appends.keys());
  /**
   * For each end position, the ways to reach it: the previous position (or `beforePut`), once for each
   * operation.
   */
  const ways = new Map<number, number[]>();
  // The queue of the positions that were reached. It grows during the loop below.
  const ends: number[] = [];
  const reach = (from: number, to: number, operations: number): void => {
    const known = ways.get(to);
    if (known === undefined) ends.push(to);
    // Two ways are enough to know that the composition is ambiguous.
    ways.set(to, [...(known ?? []), ...Array<number>(Math.min(operations, 2)).fill(from)]);
  };

  for (const length of lengthsOf(puts.keys())) {
    const count = puts.get(read.slice(0, length));
    if (count !== undefined && length <= read.length) reach(beforePut, length, count);
  }
  for (let i = 0; i < ends.length; i++) {
    const from = ends[i]!;
    for (const length of appendLengths) {
      if (!mayContinue()) return undefined;
      if (from + length > read.length) continue;
      const count = appends.get(read.slice(from, from + length));
      if (count !== undefined) reach(from, from + length, count);
    }
  }

  return findOnlyPathTo(read.length, ways);
}

/** Walks back from the end. Undefined if a position on the way has no predecessor, or several. */
function findOnlyPathTo(end: number, ways: ReadonlyMap<number, readonly number[]>): number[] | undefined {
  const composition: number[] = [];
  for (let at = end; at !== beforePut;) {
    const from = ways.get(at);
    if (from?.length !== 1) return undefined;
    composition.push(at);
    at = from[0]!;
  }
  return composition.reverse();
}
