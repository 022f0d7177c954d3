import { diskViolationsOf, type Verdict } from "../../../../checkers/verdict.ts";
import { fromTheWorst } from "../../../text/headline.ts";
import type { History } from "../history/history.ts";
import type { Focus, Period } from "../timeline/time-window.ts";
import { firstResponseTime } from "../history/zxid-times.ts";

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

/**
 * Finds a violation in time by its events, its messages, its time or its transaction. Undefined if it has
 * none of them.
 */
export function focusOf(verdict: Verdict | undefined, history: History): Focus | undefined {
  if (verdict?.violation === undefined) return undefined;
  const { violation, messages = [] } = verdict;
  const { operations, read } = history;
  const last = violation.earliest ?? violation.events.at(-1);
  if (last !== undefined) {
    const times = [last, ...violation.events].flatMap((event) => {
      const row = history.rowOf(event);
      return row === -1 ? [event.time - read.originNs] : [operations.start[row]!, operations.end[row]!];
    });
    return { ...periodAround(times), at: last.time - read.originNs, event: last };
  }
  const sent = messages.map(({ time }) => time * 1e9 - read.originNs);
  const wrong = sent[messages.findIndex(({ isUnexplained }) => isUnexplained === true)];
  if (wrong !== undefined) return { ...periodAround(sent), at: wrong };
  const at =
    violation.time === undefined
      ? firstResponseTime(operations, diskViolationsOf(verdict)[0]?.zxid ?? Infinity)
      : violation.time - read.originNs;
  return at === undefined ? undefined : { from: at - recoveryNs, to: at + recoveryNs, at };
}

/** A server goes wrong in a fault or in the recovery after it, which take seconds. */
const recoveryNs = 5e9;

/** A margin is this share of its period. The minimum gives a single moment a width. */
const marginShare = 0.4;
const marginNsMin = 2e6;

/** The period with these times, and a margin on both sides. */
export function periodAround(times: readonly number[]): Period {
  const from = Math.min(...times);
  const to = Math.max(...times);
  const margin = Math.max(marginNsMin, (to - from) * marginShare);
  return { from: from - margin, to: to + margin };
}
