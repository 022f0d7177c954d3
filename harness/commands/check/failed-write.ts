import { eventNames } from "../../../checkers/event-names.ts";
import type { LinearizabilityVerdict, Verdict } from "../../../checkers/index.ts";
import type { Event, Json } from "../../../model/index.ts";

/**
 * If the unexplained response of a violation shows what a failed operation would have written, this adds that
 * operation to the evidence. Otherwise it returns `verdict` itself.
 */
export function withFailedWrite(verdict: Verdict, events: readonly Event[]): Verdict {
  const { violation } = verdict;
  const response = violation?.earliest;
  if (violation === undefined || response === undefined || response.value === null) return verdict;

  const hasKeys = (verdict as Partial<LinearizabilityVerdict>).objects?.[0]?.isIndependent === true;
  const observed = new Set(observedValues(response, hasKeys).map((value) => JSON.stringify(value)));
  const failure = events
    .filter(({ type, index, f }) => type === "fail" && index < response.index && f !== response.f)
    .findLast((event) => observed.has(JSON.stringify(writtenValue(event, hasKeys))));
  if (failure === undefined) return verdict;
  const invocation = events.findLast(
    ({ index, process }) => index < failure.index && process === failure.process,
  );
  if (invocation === undefined) return verdict;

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
