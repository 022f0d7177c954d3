import { eventNames } from "../../../checkers/verdicts/event-names.ts";
import type { LinearizabilityVerdict, Verdict } from "../../../checkers/index.ts";
import type { Event, EventTable, Json } from "../../../model/index.ts";

/** The verdict as `explainByFailedWrite` extends it, or else unchanged. */
export function withFailedWrite(verdict: Verdict, table: EventTable): Verdict {
  return explainByFailedWrite(verdict, table) ?? verdict;
}

/**
 * Suppose that write(3) fails, and a later read returns 3. The violation then names only the read. This adds
 * the failed write to its summary and its events. Undefined if no failed operation wrote the observed value.
 */
export function explainByFailedWrite(verdict: Verdict, table: EventTable): Verdict | undefined {
  const { violation } = verdict;
  // The first response that no linearization can explain.
  const response = violation?.earliest;
  if (violation === undefined || response === undefined || response.value === null) return undefined;

  // In a history of independent keys, each value is [key value].
  const hasKeys = (verdict as Partial<LinearizabilityVerdict>).objects?.[0]?.isIndependent === true;
  const observed = new Set(observedValues(response, hasKeys).map((value) => JSON.stringify(value)));
  const isFailedWrite = (position: number): boolean =>
    table.typeAt(position) === "fail" &&
    table.indexAt(position) < response.index &&
    table.functionAt(position) !== response.f &&
    observed.has(JSON.stringify(writtenValue(table.at(position), hasKeys)));
  const failedAt = table.findLast(isFailedWrite, table.length);
  if (failedAt === undefined) return undefined;
  const failure = table.at(failedAt);
  const invokedAt = table.findLast((position) => table.processAt(position) === failure.process, failedAt);
  if (invokedAt === undefined) return undefined;
  const invocation = table.at(invokedAt);

  const write = `the ${failure.f} of that value (process ${failure.process}, ${eventNames(invocation, failure)})`;
  return {
    ...verdict,
    violation: {
      ...violation,
      summary: `${violation.summary}; ${write} has failed, so it must not take effect`,
      events: [invocation, failure, ...violation.events].sort((a, b) => a.index - b.index),
    },
  };
}

/** The value of a response, and its elements if it is a collection. */
function observedValues({ f, value }: Event, hasKeys: boolean): readonly Json[] {
  const isCollection = Array.isArray(value) && f !== "cas" && !hasKeys;
  return isCollection ? [value, ...value] : [value];
}

/** A `cas [old new]` writes `new`. With keys, a `cas [key [old new]]` writes `[key new]`. */
function writtenValue({ f, value }: Event, hasKeys: boolean): Json {
  if (f !== "cas" || !Array.isArray(value)) return value;
  return hasKeys ? [value[0], value[1]?.[1]] : value[1];
}
