import type { Event } from "../../model/index.ts";
import { combinedFindings } from "../combined-findings.ts";
import { groupBy } from "../group-by.ts";
import { operationsOf, splitByIndependentKey } from "../linearizability/index.ts";
import { byWeight, type Verdict, withDetail } from "../verdict.ts";

/**
 * Checks each of Jepsen's independent keys separately, if all values have one. For each property, the worst
 * verdict counts and names its key.
 */
export function checkByKey(
  events: readonly Event[],
  check: (events: readonly Event[]) => readonly Verdict[],
): readonly Verdict[] {
  const histories = historiesByKey(events);
  if (histories === undefined) return check(events);
  const verdicts = [...histories].flatMap(([key, history]) =>
    check(history).map((verdict) =>
      withDetail(verdict, `key ${key} of ${histories.size}: ${verdict.detail}`),
    ),
  );
  return [...groupBy(verdicts, ({ name }) => name).values()].map((parts) => {
    const worst = parts.reduce((one, other) => (weightOf(one) <= weightOf(other) ? one : other));
    return { ...worst, ...combinedFindings(parts) };
  });
}

/** A vacuous verdict says the least. */
function weightOf({ verdict, vacuous }: Verdict): number {
  return byWeight.indexOf(verdict) + (vacuous === true ? 1 : 0);
}

/**
 * The events of each key, with values as if there were no other key; undefined if the values have no keys.
 */
function historiesByKey(events: readonly Event[]): ReadonlyMap<string, readonly Event[]> | undefined {
  const isKeyed = events.some(({ type, value }) => type === "invoke" && Array.isArray(value));
  const byKey = isKeyed ? splitByIndependentKey(operationsOf(events)) : undefined;
  if (byKey === undefined) return undefined;
  const histories = [...byKey].map(([key, operations]) => {
    const keyEvents = operations.flatMap(({ invocation, completion, argument, result }): readonly Event[] => {
      const invoked = { ...invocation, value: argument };
      return completion === undefined ? [invoked] : [invoked, { ...completion, value: result ?? null }];
    });
    return [key, keyEvents.sort((a, b) => a.index - b.index)] as const;
  });
  return new Map(histories);
}
