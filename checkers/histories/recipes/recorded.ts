/* Checks a recipe's history that another tool has recorded: reads it, and gives the check its own form. */
import { type Event, EventError, EventTable, type Json, bystanders } from "../../../model/index.ts";
import { concludeAs } from "../../verdicts/conclude.ts";
import {
  type Verdict,
  combinedFindings,
  isUntested,
  withDetail,
  worstVerdict,
} from "../../verdicts/verdict.ts";
import {
  type Agreement,
  type CheckedReading,
  type Locate,
  PairedHistory,
  type ReadHistory,
  type Reading,
  type StatedReading,
  checkReadings,
  readAs,
  readingsOf,
} from "../linearizability/index.ts";
import type { NamedRecipe } from "./named.ts";
import { type RecipeOptions, deadlineOf } from "./options.ts";

export interface RecordedOptions extends RecipeOptions {
  readonly reading?: StatedReading;
  readonly locate?: Locate;
}

/**
 * Requests to ZooKeeper in the same history are counted but not checked. Throws InputError for any other operation
 * that the recipe does not know, and if the verdict depends on the reading.
 */
export function checkRecorded(
  recipe: NamedRecipe,
  events: readonly Event[],
  { reading: stated = {}, locate, ...limits }: RecordedOptions = {},
): Agreement<CheckedReading> {
  const otherCalls = events.filter(
    ({ type, process, f }) => type === "invoke" && !bystanders.has(process) && !recipe.covers(f),
  );
  refuseUnknownCalls(otherCalls, recipe);
  const { own = [], others = [] } = Object.groupBy(events, ({ f, process }) =>
    recipe.covers(f) && !bystanders.has(process) ? "own" : "others",
  );
  const history = new PairedHistory(EventTable.of(own), locate);
  const deadline = deadlineOf(limits);

  return checkReadings(readingsOf(history, recipe.forms, stated), (reading) => {
    const read = readAs(history, recipe.forms, reading);
    const check = (part: readonly Event[]): readonly Verdict[] =>
      recipe.check(part, { ...limits, timeMs: Math.max(0, deadline - performance.now()) });
    const verdicts = checkByKey(historiesByKey(history, read, reading, recipe, { own, others }), check);
    const isContended = read.objects.some((object) => object.isContended);
    return {
      reading,
      verdicts: verdicts.map((verdict) =>
        withUncheckedCalls(
          asRecorded(isContended ? verdict : withoutContention(verdict), own),
          otherCalls.length,
        ),
      ),
    };
  });
}

/** A call with a session is a request to ZooKeeper. Throws InputError for any other of these calls. */
function refuseUnknownCalls(otherCalls: readonly Event[], { name, functions }: NamedRecipe): void {
  const unknownCall = otherCalls.find(({ session }) => session === undefined);
  if (unknownCall === undefined) return;
  throw new EventError(
    unknownCall.index,
    `${name} knows no operation ${JSON.stringify(unknownCall.f)}, only ${functions.join(", ")}`,
    "choose what the history is about with --as",
  );
}

/** The events of each key, among those that belong to no key, such as losses. The calls of locks name their keys. */
function historiesByKey(
  history: PairedHistory,
  read: ReadHistory,
  reading: Reading,
  { forms }: NamedRecipe,
  { own, others }: { readonly own: readonly Event[]; readonly others: readonly Event[] },
): ReadonlyMap<string | undefined, readonly Event[]> {
  const eventsOf = (position: number, isRefused: boolean): readonly Event[] => {
    const { argument, result, completedAt } = read.operationAt(position);
    const invoked = { ...own[position]!, value: argument };
    const completion = completedAt === undefined ? undefined : own[completedAt];
    if (completion === undefined) return [invoked];
    const end = (type: Event["type"], value: Json): readonly Event[] => [
      invoked,
      { ...completion, type, value },
    ];
    // Whoever has waited at a barrier may have filled a place, although it was refused.
    if (isRefused) return forms.waits ? end("ok", false) : end("fail", argument);
    return result === undefined
      ? end(completion.type === "fail" ? "fail" : "info", argument)
      : end("ok", result);
  };
  const failed = [...history.allInvocations().filter((position) => history.hasFailed(position))];
  const isSplit = reading.key !== "none" && !forms.isLock;
  const parts = isSplit ? read.objects.map((object) => [object]) : [read.objects];
  return new Map(
    parts.map((objects) => {
      const events = objects.flatMap(({ invocations, refused }) => [
        ...Array.from(invocations).flatMap((position) => eventsOf(position, false)),
        ...refused.flatMap((position) => eventsOf(position, true)),
      ]);
      const failures = isSplit ? [] : failed.flatMap((position) => eventsOf(position, false));
      return [
        isSplit ? objects[0]!.key : undefined,
        [...events, ...failures, ...others].sort((a, b) => a.index - b.index),
      ];
    }),
  );
}

/** For each property, the worst verdict counts and names its key. It gets the findings of all keys. */
function checkByKey(
  histories: ReadonlyMap<string | undefined, readonly Event[]>,
  check: (events: readonly Event[]) => readonly Verdict[],
): readonly Verdict[] {
  if (histories.size === 0 || histories.has(undefined)) return check(histories.get(undefined) ?? []);
  const verdicts = [...histories].flatMap(([key, history]) =>
    check(history).map((verdict) =>
      withDetail(verdict, `key ${key} of ${histories.size}: ${verdict.detail}`),
    ),
  );
  return [...Map.groupBy(verdicts, ({ name }) => name).values()].map((parts) => {
    const exercised = parts.filter((part) => !isUntested(part));
    return { ...(worstVerdict(exercised) ?? parts[0]!), ...combinedFindings(parts) };
  });
}

function withoutContention(verdict: Verdict): Verdict {
  if (verdict.verdict !== "holds" || isUntested(verdict)) return verdict;
  return concludeAs({ name: verdict.name, cover: "two processes that use one object" }, verdict, 0);
}

/** A violation shows the events as the user has written them. */
function asRecorded(verdict: Verdict, own: readonly Event[]): Verdict {
  const { violation } = verdict;
  if (violation === undefined) return verdict;
  const recorded = new Map(own.map((event) => [event.index, event]));
  const original = (event: Event): Event => recorded.get(event.index) ?? event;
  const earliest = violation.earliest && { earliest: original(violation.earliest) };
  return { ...verdict, violation: { ...violation, events: violation.events.map(original), ...earliest } };
}

function withUncheckedCalls(verdict: Verdict, count: number): Verdict {
  if (count === 0) return verdict;
  return { ...verdict, counts: { ...verdict.counts, "calls of ZooKeeper not checked": count } };
}
