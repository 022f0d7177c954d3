import { specificationNamed, type Event, type HistoryGuarantee } from "../../model/index.ts";
import { linearizable } from "../linearizability/index.ts";
import { namedChecks, type NamedCheck } from "../recipes/index.ts";
import type { Verdict } from "../verdict.ts";

/** A checker's verdict on a history, for one guarantee. */
export type Checker = (events: readonly Event[]) => Verdict;

/**
 * The check of a guarantee: the checker that `zabcheck check --as` would use. Throws InputError for an
 * unknown checker, and for an initial value that does not fit.
 */
export function findChecker(guarantee: HistoryGuarantee): Checker {
  const check = checkOf(guarantee);
  return (events) => check(checkedEvents(guarantee, events));
}

/** The part of a history that a guarantee is about. To a data type, a read after a sync is just a read. */
export function checkedEvents({ as, only }: HistoryGuarantee, events: readonly Event[]): readonly Event[] {
  if (only === undefined) return events;
  const checked = events.filter(({ f }) => only.includes(f));
  if (namedChecks.some(({ name }) => name === as)) return checked;
  return checked.map((event) => ({ ...event, f: event.f.replace(/^sync\+/, "") }));
}

function checkOf({ name, as, verdict: wanted, initial }: HistoryGuarantee): Checker {
  const named = namedChecks.find((namedCheck) => namedCheck.name === as);
  if (named === undefined) {
    const specification = specificationNamed(as, initial);
    return (events) => linearizable(events, specification);
  }
  return (events) => {
    const verdicts = cachedVerdicts(named, events);
    const found = wanted === undefined ? verdicts[0] : verdicts.find((verdict) => verdict.name === wanted);
    if (found !== undefined) return found;
    const detail = `${as} gives no verdict ${wanted ?? ""} on it`;
    return { name, verdict: "unknown", detail };
  };
}

/** The verdicts of one pass, for the guarantees that share it. */
const passes = new WeakMap<NamedCheck, WeakMap<readonly Event[], readonly Verdict[]>>();

function cachedVerdicts(namedCheck: NamedCheck, events: readonly Event[]): readonly Verdict[] {
  const known = passes.get(namedCheck) ?? new WeakMap<readonly Event[], readonly Verdict[]>();
  passes.set(namedCheck, known);
  const verdicts = known.get(events) ?? namedCheck.check(events);
  known.set(events, verdicts);
  return verdicts;
}
