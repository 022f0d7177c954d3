import type { Verdict } from "../../../../checkers/verdict.ts";
import { fromTheWorst } from "../../../text/headline.ts";
import type { History } from "../history/history.ts";

/** The violation that is in focus: the one that was chosen by name, or the worst. */
export function violationInFocus(verdicts: readonly Verdict[], name: string | null): Verdict | undefined {
  const violated = fromTheWorst(verdicts).filter(({ violation }) => violation !== undefined);
  return violated.find((verdict) => verdict.name === name) ?? violated[0];
}

/** The operations of a violation in the order of its events, with the numbers shown to the reader, from 1. */
export function numbersOf(verdict: Verdict | undefined, history: History): ReadonlyMap<number, number> {
  const numbers = new Map<number, number>();
  for (const event of verdict?.violation?.events ?? []) {
    const operation = history.rowOf(event);
    if (operation !== -1 && !numbers.has(operation)) numbers.set(operation, numbers.size + 1);
  }
  return numbers;
}

/** The time around some operations, with a margin on both sides, in ns since the first event. */
export function timeAround(
  { operations }: History,
  rows: Iterable<number>,
): { readonly from: number; readonly to: number } | undefined {
  let [from, to] = [Infinity, -Infinity];
  for (const row of rows) {
    from = Math.min(from, operations.start[row]!);
    to = Math.max(to, operations.end[row]!);
  }
  if (to < from) return undefined;
  const margin = Math.max(2e6, (to - from) * 0.4);
  return { from: from - margin, to: to + margin };
}
