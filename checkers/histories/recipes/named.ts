import { type Event, EventError, bystanders, lockFunction, lockFunctions } from "../../../model/index.ts";
import { type Verdict, combinedFindings, withDetail, worstVerdict } from "../../verdicts/verdict.ts";
import { checkBarriers } from "./barriers.ts";
import { checkQueue } from "./queue.ts";
import { checkUniqueIds } from "./unique-ids.ts";
import { checkLocks } from "./locks.ts";
import type { RecipeOptions } from "./options.ts";
import { checkMembership } from "./membership.ts";
import { EventTable } from "../../../model/history/index.ts";
import { PairedHistory, splitByIndependentKey } from "../linearizability/index.ts";

type Check = (events: readonly Event[], options?: RecipeOptions) => readonly Verdict[];

/** A check that is more than one sequential specification, with the name that `--as` takes. */
export interface NamedCheck {
  readonly name: string;
  /** Whether it looks at operations of this name. */
  covers(f: string): boolean;
  /** Throws InputError for an operation that it does not know. */
  readonly check: Check;
}

/** The specifications of `namedSpecifications` are checked by linearizability instead. */
export const namedChecks: readonly NamedCheck[] = [
  recipe("lock", lockFunctions, checkLocks, (f) => lockFunction(f) !== undefined),
  recipe("recipe-queue", ["enqueue", "dequeue", "drain"], checkQueue),
  recipe("barrier", ["enter", "leave"], checkBarriers),
  recipe("membership", ["join", "leave", "members"], checkMembership),
  recipe("ids", ["generate"], (events) => checkUniqueIds(events)),
  recipe("increasing-ids", ["generate"], (events) => checkUniqueIds(events, { increasing: true })),
];

/**
 * The check of a recipe whose operations are `functions`. Requests to ZooKeeper in the same history are
 * counted but not checked. `covers` may accept further spellings of the functions.
 */
function recipe(
  name: string,
  functions: readonly string[],
  check: Check,
  covers: (f: string) => boolean = (f) => functions.includes(f),
): NamedCheck {
  return {
    name,
    covers,
    check: (events, options) => {
      const calls = events.filter(({ type }) => type === "invoke");
      const otherCalls = calls.filter(({ process, f }) => !bystanders.has(process) && !covers(f));
      refuseUnknownCalls(otherCalls, name, functions);

      const verdicts = checkByKey(events, (keyEvents) => check(keyEvents, options));
      return verdicts.map((verdict) => withUncheckedCalls(verdict, otherCalls.length));
    },
  };
}

/** A call with a session is a request to ZooKeeper. Throws InputError for any other of these calls. */
function refuseUnknownCalls(otherCalls: readonly Event[], name: string, functions: readonly string[]): void {
  const unknownCall = otherCalls.find(({ session }) => session === undefined);
  if (unknownCall === undefined) return;
  throw new EventError(
    unknownCall.index,
    `${name} knows no operation ${JSON.stringify(unknownCall.f)}, only ${functions.join(", ")}`,
    "choose what the history is about with --as",
  );
}

function withUncheckedCalls(verdict: Verdict, count: number): Verdict {
  if (count === 0) return verdict;
  return { ...verdict, counts: { ...verdict.counts, "calls of ZooKeeper not checked": count } };
}

/**
 * Checks each of Jepsen's *independent keys* separately, if all values have the form [key, value]. For each
 * property, the worst verdict counts and names its key. It gets the findings of all keys.
 */
function checkByKey(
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
  const properties = [...Map.groupBy(verdicts, ({ name }) => name).values()];
  return properties.map((parts) => ({ ...worstVerdict(parts)!, ...combinedFindings(parts) }));
}

/**
 * The events of each key, with values as if there were no other key; undefined if the values have no keys.
 */
function historiesByKey(events: readonly Event[]): ReadonlyMap<string, readonly Event[]> | undefined {
  const isKeyed = events.some(({ type, value }) => type === "invoke" && Array.isArray(value));
  if (!isKeyed) return undefined;
  const history = new PairedHistory(EventTable.of(events));
  const byKey = splitByIndependentKey(history);
  return (
    byKey && new Map([...byKey].map(([key, invocations]) => [key, eventsWithoutKey(history, invocations)]))
  );
}

/** The recorded events still have the key in their values. The arguments and the results do not. */
function eventsWithoutKey(history: PairedHistory, invocations: Int32Array): readonly Event[] {
  const events: Event[] = [];
  for (const operation of history.operationsAt(invocations, true)) {
    const { invocation, completion, argument, result } = history.withEvents(operation);
    events.push({ ...invocation, value: argument });
    if (completion !== undefined) events.push({ ...completion, value: result ?? null });
  }
  return events.sort((a, b) => a.index - b.index);
}
