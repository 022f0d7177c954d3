import { EventTable, specificationNamed, type Event, type HistoryGuarantee } from "../../../model/index.ts";
import { linearizableTable } from "../../histories/linearizability/index.ts";
import {
  checkLeadership,
  checkRecorded,
  namedChecks,
  type NamedCheck,
} from "../../histories/recipes/index.ts";
import { type Verdict, worstVerdict } from "../../verdicts/verdict.ts";
import { checkZookeeper, checksRequest } from "../../histories/zookeeper/index.ts";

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

/** The part of a history that a guarantee is about: the operations in its list `only`, if it has one. */
export function checkedEvents({ as, only }: HistoryGuarantee, events: readonly Event[]): readonly Event[] {
  if (only === undefined) return events;
  const checked = events.filter(({ f }) => only.includes(f));
  if (findNamedCheck(as) !== undefined) return checked;
  // A data type knows no sync, so "sync+read" becomes "read".
  return checked.map((event) => ({ ...event, f: event.f.replace(/^sync\+/, "") }));
}

const zookeeper: NamedCheck = {
  name: "zookeeper",
  covers: checksRequest,
  check: (events) => checkZookeeper(events),
};
const election: NamedCheck = {
  ...zookeeper,
  name: "election",
  check: (events) => [...checkLeadership(events), ...checkZookeeper(events)],
};

/** The models of recipes record sessions, in the form of our own clients. A user's model may spell its calls otherwise. */
const recipes = namedChecks.map((recipe): NamedCheck => ({
  ...recipe,
  check: (events) =>
    events.some(({ session }) => session !== undefined)
      ? recipe.check(events)
      : checkRecorded(recipe, events).verdicts,
}));

/** `as` names either a check with several verdicts, such as "lock", or a data type, such as "register". */
function findNamedCheck(as: string): NamedCheck | undefined {
  return [zookeeper, election, ...recipes].find(({ name }) => name === as);
}

function checkOf(guarantee: HistoryGuarantee): Checker {
  const namedCheck = findNamedCheck(guarantee.as);
  if (namedCheck !== undefined)
    return (events) => selectVerdict(guarantee, cachedVerdicts(namedCheck, events));

  const dataType = specificationNamed(guarantee.as, guarantee.initial);
  return (events) => linearizableTable(EventTable.of(events), dataType, {});
}

/** The verdict that the guarantee names, or the worst one if it names none. */
function selectVerdict(
  { name, as, verdict: wanted }: HistoryGuarantee,
  verdicts: readonly Verdict[],
): Verdict {
  const selected = verdicts.filter((verdict) => wanted === undefined || verdict.name === wanted);
  return (
    worstVerdict(selected) ?? {
      name,
      verdict: "unknown",
      detail: `${as} gives no verdict ${wanted ?? ""} on it`,
    }
  );
}

/**
 * Several guarantees may select verdicts of the same check. The cache lets that check run only once for each
 * history. It recognises a history by the identity of its array.
 */
const cacheByCheck = new WeakMap<NamedCheck, WeakMap<readonly Event[], readonly Verdict[]>>();

function cachedVerdicts(namedCheck: NamedCheck, events: readonly Event[]): readonly Verdict[] {
  const cache = cacheByCheck.get(namedCheck) ?? new WeakMap<readonly Event[], readonly Verdict[]>();
  cacheByCheck.set(namedCheck, cache);
  const verdicts = cache.get(events) ?? namedCheck.check(events);
  cache.set(events, verdicts);
  return verdicts;
}
