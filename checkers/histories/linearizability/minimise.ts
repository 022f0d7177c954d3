import { isAnswered, rankBeforeAll, type TimedOperation } from "./operations.ts";
import type { Oracle } from "./oracle.ts";

/*
 * Operations *fail* if they have no linearization; the `Oracle` decides that. To *relax* an operation is to
 * forget its response. That only allows more linearizations, so a failure that remains is a real one.
 *
 *     write 1, read 1, write 2, read 2, write 3, read 9
 *
 * Here the last read is `earliest`: the first completion that cannot be explained. It still fails with all
 * others relaxed, so it alone is kept.
 *
 * Each trial is a search, so the history is first shortened by a *cut*, a moment before which only the
 * resulting states matter (`minimiseRecent`). If no cut works, the trials run on the whole history.
 */

/** Times are *ranks*, positions among all events. Nothing has returned by this one. */
const noCut = rankBeforeAll;

/** Whether the operations still fail if only these are kept. Undefined if the oracle gives up. */
type Trial = (kept: readonly number[]) => boolean | undefined;

export interface MinimalFailure<State> {
  /** Indexes of the operations that are needed for the failure, ascending. */
  readonly kept: readonly number[];
  /** False if the oracle gave up on a smaller set, which may therefore fail too. */
  readonly isMinimal: boolean;
  /**
   * They fail from each of these states: the initial one, and all that the object can be in before they
   * begin.
   */
  readonly from: readonly State[];
  /**
   * A rank. Operations that had returned by then are left out, because they led to one of `from`. It is
   * `noCut` if none is left out.
   */
  readonly cut: number;
}

/**
 * Reduces failing operations to a subset that still fails (QuickXplain: Junker, AAAI 2004). The other
 * operations are made harmless: a read is dropped, and anything else may have happened at any time after its
 * call, with any response, or never. So a subset that still fails makes the whole history fail, and also
 * fails by itself.
 *
 * `earliest` is always kept. `involved` are the operations that the check has named as the contradiction. The
 * list is empty if the check has named none. Returns undefined if no trial has shown a failure in time.
 */
export function minimise<State>(
  operations: readonly TimedOperation[],
  earliest: number,
  involved: readonly number[],
  oracle: Oracle<State>,
): MinimalFailure<State> | undefined {
  return (
    minimiseRecent(operations, earliest, oracle) ?? minimiseWhole(operations, earliest, involved, oracle)
  );
}

/**
 * The unanswered operations that decide a failure: a minimal set that explains the kept operations other than
 * `earliest`. Without them, a reader would take one of those for the first impossible response. `unanswered`
 * are the candidates. The result is empty if none is needed, or if the oracle gives up.
 */
export function decidingUnanswered<State>(
  operations: readonly TimedOperation[],
  earliest: number,
  { kept, from, cut }: MinimalFailure<State>,
  unanswered: ReadonlySet<number>,
  oracle: Oracle<State>,
): readonly number[] {
  const candidates = [...unanswered].filter((index) => !kept.includes(index));
  if (candidates.length === 0 || kept.length === 1) return [];
  const others = kept.filter((index) => index !== earliest);
  const answered = [...operations.keys()].filter(
    (index) => index !== earliest && !unanswered.has(index) && operations[index]!.return > cut,
  );
  const explains: Trial = (chosen) => {
    const indexes = [...new Set([...answered, ...others, ...chosen])].sort((a, b) => a - b);
    const trial = indexes.map((index) => operations[index]!);
    const keptPositions = others.map((index) => indexes.indexOf(index));
    const fails = oracle.failsFromAll(relaxAllExcept(trial, keptPositions, oracle), from);
    return fails === undefined ? undefined : !fails;
  };
  if (explains(candidates) !== true) return [];
  const needed = quickXplain(candidates, explains, oracle);
  return needed.isMinimal ? needed.kept : [];
}

/** Minimises without a cut: it finds some operations that suffice for the failure, and reduces those. */
function minimiseWhole<State>(
  operations: readonly TimedOperation[],
  earliest: number,
  involved: readonly number[],
  oracle: Oracle<State>,
): MinimalFailure<State> | undefined {
  const candidates = [...operations.keys()].filter(
    (index) => index !== earliest && hasKnownResult(operations[index]!),
  );
  const suspects = involved.filter((index) => index !== earliest && index < operations.length);
  const fails: Trial = (kept) => oracle.fails(relaxAllExcept(operations, [earliest, ...kept], oracle));
  const from = [oracle.specification.initial];

  const doSuspectsSuffice = suspects.length > 0 && fails(suspects) === true;
  const sufficient = doSuspectsSuffice ? suspects : failingWindow(candidates, fails, oracle);
  if (sufficient === undefined) return undefined;

  const { kept, isMinimal } = quickXplain(sufficient, fails, oracle);
  return { kept: withEarliest(kept, earliest), isMinimal, from, cut: noCut };
}

/**
 * Differs from `isAnswered`, which asks whether the operation has returned. The history was cut off at the
 * completion of `earliest`. An operation that was open then has not returned, but we know its later result.
 */
function hasKnownResult({ result }: TimedOperation): boolean {
  return result !== undefined;
}

function withEarliest(kept: readonly number[], earliest: number): number[] {
  return [...kept, earliest].sort((a, b) => a - b);
}

/** A cut is used only if the object can be in at most this many states there. */
const statesMax = 16;

/**
 * Minimises among the last operations only. Operations that completed before some moment are replaced by the
 * object's possible states at that moment. Undefined if these states are unknown or too many.
 */
function minimiseRecent<State>(
  operations: readonly TimedOperation[],
  earliest: number,
  oracle: Oracle<State>,
): MinimalFailure<State> | undefined {
  const statesByLevel = oracle.statesByLevel(operations);
  if (statesByLevel === undefined) return undefined;
  const returns = operations.filter(isAnswered).map((operation) => operation.return);
  returns.sort((a, b) => a - b);

  // A *level* is a number of completions. Level n begins at the rank `returns[n - 1]`, which is its cut. The
  // cuts lie 1, 2, 4, ... levels before the last completion, and the final try has no cut.
  const lastLevel = returns.length - 1;
  for (let distance = 1; distance < lastLevel; distance *= 2) {
    const level = lastLevel - distance;
    // The search has recorded a state for every level that it reached. So if a level has no entry, no
    // linearization gets that far, and the empty list leaves out no possible state. The initial state is
    // added so that the kept operations also fail as a history of their own.
    const from = withInitialState(statesByLevel.get(level) ?? [], oracle);
    const result = minimiseAfterCut(operations, earliest, { cut: returns[level - 1]!, from }, oracle);
    if (result !== undefined || oracle.isOutOfTime) return result;
  }
  return minimiseAfterCut(operations, earliest, { cut: noCut, from: [oracle.specification.initial] }, oracle);
}

/** Undefined unless the operations after the cut fail from all the states that are possible there. */
function minimiseAfterCut<State>(
  operations: readonly TimedOperation[],
  earliest: number,
  { cut, from }: { readonly cut: number; readonly from: readonly State[] },
  oracle: Oracle<State>,
): MinimalFailure<State> | undefined {
  // `earliest` must be kept, and only an operation that begins after the cut can be (see `mayBeKept`).
  if (from.length > statesMax || operations[earliest]!.call <= cut) return undefined;

  const recentIndexes = [...operations.keys()].filter((index) => operations[index]!.return > cut);
  const recentOperations = recentIndexes.map((index) => operations[index]!);
  const positions = new Map(recentIndexes.map((index, position) => [index, position]));
  const fails: Trial = (kept) => {
    // `kept` has indexes into `operations`. The trial needs positions in `recentOperations`.
    const keptAmongRecent = [earliest, ...kept].map((index) => positions.get(index)!);
    return oracle.failsFromAll(relaxAllExcept(recentOperations, keptAmongRecent, oracle), from);
  };

  // An operation that spans the cut may already be part of a state in `from`, so it stays relaxed.
  const mayBeKept = (operation: TimedOperation): boolean => operation.call > cut && hasKnownResult(operation);
  const candidates = recentIndexes.filter((index) => index !== earliest && mayBeKept(operations[index]!));
  if (fails(candidates) !== true) return undefined;

  const { kept, isMinimal } = quickXplain(candidates, fails, oracle);
  return { kept: withEarliest(kept, earliest), isMinimal, from, cut };
}

/** The initial state and these states, each once. */
function withInitialState<State>(states: Iterable<State>, { specification }: Oracle<State>): State[] {
  const all = [specification.initial, ...states];
  return [...new Map(all.map((state) => [specification.key(state), state])).values()];
}

const firstWindowSize = 8;
const windowGrowth = 4;

/**
 * Tries more and more of the last candidates, because the cause of a violation is usually close to it.
 * Returns the first such window that fails; undefined if the oracle has shown that for none.
 */
function failingWindow(
  candidates: readonly number[],
  fails: Trial,
  oracle: Oracle<unknown>,
): readonly number[] | undefined {
  for (let size = firstWindowSize; !oracle.isOutOfTime; size *= windowGrowth) {
    const window = candidates.slice(-size);
    if (fails(window) === true) return window;
    if (size >= candidates.length) return undefined;
  }
  return undefined;
}

/**
 * A minimal subset of the candidates that fails. All of them together must fail. It keeps the newer half as a
 * *background*, and finds what that needs from the older half. Then it keeps only those, and finds what they
 * need from the newer half.
 */
function quickXplain(
  candidates: readonly number[],
  fails: Trial,
  oracle: Oracle<unknown>,
): Pick<MinimalFailure<unknown>, "kept" | "isMinimal"> {
  let isMinimal = true;

  /** What `background` needs from `part` in order to fail. */
  const needed = (background: readonly number[], part: readonly number[]): readonly number[] => {
    const failsAlone = fails(background);
    // Without an answer we keep some of `part`. The result then still fails, but may be too large.
    if (failsAlone === undefined && part.length > 0) isMinimal = false;
    return failsAlone === true ? [] : bisect(background, part);
  };

  /**
   * Like `needed`, if the background was not shown to fail by itself. The two functions call each other, each
   * time with half of `part`.
   */
  const bisect = (background: readonly number[], part: readonly number[]): readonly number[] => {
    if (part.length <= 1) return part;
    // No further trial gets an answer, and preparing one for each operation would take quadratic time.
    if (oracle.isOutOfTime) {
      isMinimal = false;
      return part;
    }
    const middle = part.length >>> 1;
    const newer = part.slice(middle);
    const fromOlder = needed([...background, ...newer], part.slice(0, middle));
    // The background has not grown, so it need not be tried again.
    if (fromOlder.length === 0) return bisect(background, newer);
    return [...fromOlder, ...needed([...background, ...fromOlder], newer)];
  };

  const kept = needed([], candidates);
  return { kept, isMinimal };
}

/** Drops the other reads, and makes the other writes unanswered. */
function relaxAllExcept<State>(
  operations: readonly TimedOperation[],
  kept: readonly number[],
  oracle: Oracle<State>,
): TimedOperation[] {
  const keeps = new Set(kept);
  const result: TimedOperation[] = [];
  operations.forEach((operation, index) => {
    if (keeps.has(index)) result.push(operation);
    else if (oracle.specification.readOnly?.(operation) !== true)
      result.push({ ...operation, return: Infinity, result: undefined });
  });
  return result;
}
