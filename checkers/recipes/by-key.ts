import type { Event } from "../../model/index.ts";
import { operationsOf, splitByIndependentKey } from "../linearizability/index.ts";
import { byWeight, type Verdict } from "../verdict.ts";

/**
 * Judges each of Jepsen's independent keys separately, if all values have one. For each property, the worst verdict counts
 * and names its key.
 */
export function judgeByKey(
  events: readonly Event[],
  check: (events: readonly Event[]) => readonly Verdict[],
): readonly Verdict[] {
  const histories = historiesByKey(events);
  if (histories === undefined) return check(events);
  const worst = new Map<string, Verdict>();
  for (const [key, history] of histories) {
    for (const verdict of check(history)) {
      const other = worst.get(verdict.name);
      if (other !== undefined && weightOf(other) <= weightOf(verdict)) continue;
      worst.set(verdict.name, { ...verdict, detail: `key ${key} of ${histories.size}: ${verdict.detail}` });
    }
  }
  return [...worst.values()];
}

/** A vacuous verdict says the least. */
function weightOf({ verdict, vacuous }: Verdict): number {
  return byWeight.indexOf(verdict) + (vacuous === true ? 1 : 0);
}

/** The events of each key, with values as if there were no other key; undefined if the values have no keys. */
function historiesByKey(events: readonly Event[]): ReadonlyMap<string, readonly Event[]> | undefined {
  const isKeyed = events.some(({ type, value }) => type === "invoke" && Array.isArray(value));
  const byKey = isKeyed ? splitByIndependentKey(operationsOf(events)) : undefined;
  if (byKey === undefined) return undefined;
  const histories = [...byKey].map(([key, operations]) => {
    const own = operations.flatMap(({ invocation, completion, argument, result }): readonly Event[] => {
      const invoked = { ...invocation, value: argument };
      return completion === undefined ? [invoked] : [invoked, { ...completion, value: result ?? null }];
    });
    return [key, own.sort((a, b) => a.index - b.index)] as const;
  });
  return new Map(histories);
}
