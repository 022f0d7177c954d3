import { diskViolationsOf, type Verdict } from "../../../../checkers/verdicts/verdict.ts";
import type { Event } from "../../../../model/history/index.ts";
import { fromTheWorst } from "../../../../checkers/verdicts/verdict.ts";
import type { History } from "../history/history.ts";
import type { Focus, Period } from "../timeline/time-window.ts";
import { firstResponseTime } from "../history/zxid-times.ts";
import { noRow } from "../../../columns/operation-table.ts";

/*
 * Places a violation on the timeline. There are two time origins: events and violations have the history's
 * time, while operations and all results here count from the timeline's start, `originNs`.
 */

/** An operation's row in the operation table. */
type Row = number;

/** The violation that is in focus: the one that was chosen by name, or the worst. */
export function violationInFocus(verdicts: readonly Verdict[], name: string | null): Verdict | undefined {
  const violatedVerdicts = fromTheWorst(verdicts).filter(({ violation }) => violation !== undefined);
  return violatedVerdicts.find((verdict) => verdict.name === name) ?? violatedVerdicts[0];
}

/** The operations of a violation in the order of its events, with the numbers shown to the reader, from 1. */
export function numbersOf(verdict: Verdict | undefined, history: History): ReadonlyMap<Row, number> {
  const numbers = new Map<Row, number>();
  for (const event of verdict?.violation?.events ?? []) {
    const operation = history.rowOf(event);
    if (operation !== noRow && !numbers.has(operation)) numbers.set(operation, numbers.size + 1);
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

  // `earliest` is the first event that cannot be explained. Without it, the last event completes the
  // violation.
  const decisiveEvent = violation.earliest ?? violation.events.at(-1);
  if (decisiveEvent !== undefined) {
    const times = [decisiveEvent, ...violation.events].flatMap((event) => timesOf(event, history));
    return { ...periodAround(times), timeNs: decisiveEvent.time - read.originNs, event: decisiveEvent };
  }

  const wrongMessage = messages.find(({ isUnexplained }) => isUnexplained === true);
  if (wrongMessage !== undefined) {
    const toRunTime = (seconds: number): number => seconds * 1e9 - read.originNs;
    return {
      ...periodAround(messages.map(({ time }) => toRunTime(time))),
      timeNs: toRunTime(wrongMessage.time),
    };
  }

  if (violation.time !== undefined) return focusAround(violation.time - read.originNs);

  // A finding on a disk has no time. It is dated by the first response with its zxid or a later one.
  const zxid = diskViolationsOf(verdict)[0]?.zxid;
  if (zxid === undefined) return undefined;
  const responseTime = firstResponseTime(operations, zxid);
  return responseTime === undefined ? undefined : focusAround(responseTime);
}

/** The start and end of an event's operation, or the event's own time if it belongs to none. */
function timesOf(event: Event, history: History): readonly number[] {
  const { operations, read } = history;
  const row = history.rowOf(event);
  return row === noRow ? [event.time - read.originNs] : [operations.start[row]!, operations.end[row]!];
}

function focusAround(timeNs: number): Focus {
  return { from: timeNs - recoveryNs, to: timeNs + recoveryNs, timeNs };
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
