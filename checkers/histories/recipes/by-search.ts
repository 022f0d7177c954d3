import {
  EventTable,
  casRegister,
  nodeName,
  pairOperations,
  parentPath,
  setOfValues,
  isFinalRead,
  versionedRegister,
  type Event,
  type Json,
  type SequentialSpecification,
  fieldsOf,
  childPath,
} from "../../../model/index.ts";
import { unknownBlame } from "../../verdicts/blame.ts";
import { linearizableTable, type LinearizabilityVerdict } from "../linearizability/index.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import { declared } from "../../verdicts/checks/index.ts";
import { concludeAs } from "../../verdicts/conclude.ts";
import { countRepeated } from "./contention.ts";
import { isErrorOfTree } from "../../../model/sequential/znodes/index.ts";

/*
 * Checks that treat the ensemble as a black box. They ignore zxids and search for an order of the operations
 * that explains every response. Plain reads are left out, because they may be stale. Final reads are
 * included.
 *
 * Each check has three steps. It rewrites ZooKeeper's operations as calls of a sequential data type, such as
 * `create /set/a` as `add "a"`. It searches for a linearization of these calls. Then it translates the
 * findings back, so that they name znodes and the events of the real history.
 */

/** The time limit of a search. Beyond it the verdict is `unknown`. */
const searchMs = 60_000;
const searchOptions = { timeMs: searchMs, allKeys: true };

const registerFunctions: ReadonlySet<string> = new Set(["setData", "create", "delete"]);

/**
 * Checks whether the writes to some znodes are linearizable, each znode on its own. Answers show versions and
 * errors, and final reads show the data. `isRegister` selects the znodes: persistent ones that no multi
 * writes.
 */
export function checkWritesBySearch(
  history: readonly Event[],
  isRegister: (path: string) => boolean,
): Verdict {
  const calls = asVersionedRegisters(history, isRegister);
  const verdict = linearizableTable(EventTable.of(calls), versionedRegister("absent"), searchOptions);
  const restored = withOriginals(withZnodePaths(verdict, pathIn), byIndex(history));
  return concludeAs(declared("writes-by-search"), restored, countRewrites(calls, ["setData", "delete"]));
}

/** The number of answered calls with these names that follow another one on their znode. */
function countRewrites(calls: readonly Event[], functions: readonly string[]): number {
  const answered = pairOperations(calls).filter(
    ({ f, completion }) => functions.includes(f) && completion?.type === "ok",
  );
  return countRepeated(answered.map(({ invocation }) => pathIn(invocation.value)));
}

/**
 * The writes to some znodes as calls of versioned registers. A definite error becomes a response (`ok` with
 * `{error}`), because BadVersion says something about the znode. Refused and unsent requests are left out.
 */
function asVersionedRegisters(
  history: readonly Event[],
  isRegister: (path: string) => boolean,
): readonly Event[] {
  const isRelevant = (invocation: Event): boolean => {
    const { path } = fieldsOf(invocation.value);
    if (typeof path !== "string" || !isRegister(path)) return false;
    return invocation.f === "sync+getData" ? isFinalRead(invocation) : registerFunctions.has(invocation.f);
  };
  return selectOperations(history, isRelevant).map((event): Event => {
    const f = event.f === "sync+getData" ? "getData" : event.f;
    // Only a failure with a zxid is the response of a server.
    const { type, zxid, error = "" } = event;
    if (type === "fail" && zxid !== undefined && isErrorOfTree(error))
      return { ...event, f, type: "ok", value: { error } };
    return f === event.f ? event : { ...event, f };
  });
}

/** The invocations that pass a test, and their completions. */
function selectOperations(history: readonly Event[], isSelected: (invocation: Event) => boolean): Event[] {
  const selected: Event[] = [];
  const openProcesses = new Set<Event["process"]>();
  for (const event of history) {
    if (event.type === "invoke" && isSelected(event)) {
      openProcesses.add(event.process);
      selected.push(event);
    } else if (event.type !== "invoke" && openProcesses.has(event.process)) {
      openProcesses.delete(event.process);
      selected.push(event);
    }
  }
  return selected;
}

function pathIn(argument: Json): string {
  return String(fieldsOf(argument)["path"]);
}

const readFunctions: ReadonlySet<string> = new Set(["getData", "read", "contains"]);

/**
 * Adds the znode to each finding. Only a wrong read stays blamed on the servers that answered, because the
 * leader decides the result of a write, whichever server has sent it.
 */
function withZnodePaths(verdict: LinearizabilityVerdict, pathOf: (argument: Json) => string): Verdict {
  // Each object that is not linearizable has one finding, in the same order.
  const unexplainedOperations = verdict.objects.flatMap(({ explanation }) => explanation?.earliest ?? []);
  const findings = verdict.findings.map((finding, index) => {
    const { f, argument } = unexplainedOperations[index]!;
    return { ...finding, path: pathOf(argument), blame: readFunctions.has(f) ? finding.blame : unknownBlame };
  });
  return { ...verdict, findings };
}

/** The events at the positions of their indexes. The indexes of an excerpt do not begin at 0. */
export function byIndex(history: readonly Event[]): readonly Event[] {
  const placed: Event[] = [];
  for (const event of history) placed[event.index] = event;
  return placed;
}

/**
 * Replaces the rewritten events in a verdict by those of the real history. `origins[i]` is the real event
 * from which the event with the index `i` was made.
 */
export function withOriginals(verdict: Verdict, origins: readonly Event[]): Verdict {
  if (verdict.violation === undefined) return verdict;
  const { events, earliest } = verdict.violation;
  const original = (event: Event): Event => origins[event.index] ?? event;
  return {
    ...verdict,
    findings: (verdict.findings ?? []).map((finding) => {
      // Several derived events can have one origin, such as the lookups that stand for one list.
      const indexes = new Set(finding.events.map((index) => origins[index]?.index ?? index));
      return { ...finding, events: [...indexes].sort((a, b) => a - b) };
    }),
    violation: {
      ...verdict.violation,
      events: events.map(original),
      ...(earliest === undefined ? {} : { earliest: original(earliest) }),
    },
  };
}

/** Checks compare-and-set operations, `cas {path, old, new}`, together with the final reads. */
export function checkCasBySearch(history: readonly Event[], initial: string): Verdict {
  const calls = asCasRegisters(history);
  const verdict = linearizableTable(
    EventTable.of(calls),
    partitionByPath(casRegister(initial)),
    searchOptions,
  );
  const restored = withOriginals(withZnodePaths(verdict, pathIn), byIndex(history));
  return concludeAs(declared("cas-by-search"), restored, countRewrites(calls, ["cas"]));
}

/** A cas that fails has found another value, so it becomes `ok` with false. A final read becomes `read`. */
function asCasRegisters(history: readonly Event[]): readonly Event[] {
  const isRelevant = (invocation: Event): boolean =>
    invocation.f === "cas" || (invocation.f === "sync+getData" && isFinalRead(invocation));
  return selectOperations(history, isRelevant).map((event): Event => {
    const { f, type, value } = event;
    if (f === "cas") return type === "fail" ? { ...event, type: "ok", value: false } : event;
    return { ...event, f: "read", value: type === "ok" ? (fieldsOf(value)["data"] ?? null) : value };
  });
}

/** One register for each path. The argument of a call is {path}, that of a cas {path, old, new}. */
function partitionByPath(register: SequentialSpecification<Json>): SequentialSpecification<Json> {
  type OneCall = Parameters<typeof register.step>[1];
  const withoutPath = (call: OneCall): OneCall => {
    if (call.f !== "cas") return { ...call, argument: null };
    const { old = null, new: replacement = null } = fieldsOf(call.argument);
    return { ...call, argument: [old, replacement] };
  };
  return {
    name: register.name,
    initial: register.initial,
    key: register.key,
    step: (state, call) => register.step(state, withoutPath(call)),
    partition: ({ argument }) => pathIn(argument),
    readOnly: (call) => register.readOnly?.(withoutPath(call)) ?? false,
    describeState: (state) => register.describeState?.(state) ?? "",
    describeCall: (call) => register.describeCall?.(withoutPath(call)) ?? call.f,
  };
}

/**
 * Checks the children of a path as a set: create adds, delete removes, and the final lists show each element.
 */
export function checkSetBySearch(history: readonly Event[], parent: string): Verdict {
  const derivedCalls = asSet(history, parent);
  // A final list becomes many calls, so the events need new numbers.
  const events = derivedCalls.map(({ call }, index) => ({ ...call, index }));
  const origins = derivedCalls.map(({ origin }) => origin);
  const verdict = linearizableTable(EventTable.of(events), setOfValues(), searchOptions);
  const pathOfElement = (name: Json): string => childPath(parent, String(name));
  const restored = withOriginals(withZnodePaths(verdict, pathOfElement), origins);
  const changes = events.filter(({ type, f }) => type === "ok" && f !== "contains").length;
  return concludeAs(declared("set-by-search"), restored, Math.max(0, changes - 1));
}

const setCalls: { readonly [f: string]: string } = { create: "add", delete: "remove" };

interface DerivedCall {
  readonly call: Event;
  readonly origin: Event;
}

/** `add` and `remove` answer whether they changed the set. */
function asSet(history: readonly Event[], parent: string): readonly DerivedCall[] {
  const relevantEvents = selectOperations(history, (invocation) => concernsSet(invocation, parent));

  // A list asks about every element that anybody has tried to add or to remove.
  const changes = relevantEvents.filter(({ type, f }) => type === "invoke" && f in setCalls);
  const elements = new Set(changes.map(({ value }) => nodeName(pathIn(value))));
  return relevantEvents.flatMap((origin): readonly DerivedCall[] => {
    if (origin.f === "sync+getChildren")
      return asContainsCalls(origin, elements).map((call) => ({ call, origin }));
    return [{ call: changeOfSet(origin), origin }];
  });
}

/** True for a create or a delete of a child, and for a final list of the children. */
function concernsSet(invocation: Event, parent: string): boolean {
  const { path } = fieldsOf(invocation.value);
  if (typeof path !== "string") return false;
  if (invocation.f in setCalls) return parentPath(path) === parent;
  return invocation.f === "sync+getChildren" && path === parent && isFinalRead(invocation);
}

function changeOfSet(event: Event): Event {
  const { type, value, error, zxid } = event;
  const path = fieldsOf(value)["path"];
  const call = {
    ...event,
    f: setCalls[event.f] ?? event.f,
    value: typeof path === "string" ? nodeName(path) : "",
  };
  if (type === "ok") return { ...call, value: true };
  // These two errors of a server show that the set already was as the call wanted it.
  const isRefused = type === "fail" && zxid !== undefined && (error === "NodeExists" || error === "NoNode");
  return isRefused ? { ...call, type: "ok", value: false } : call;
}

/**
 * A list as one `contains` for each element, so that each element can be checked alone. These calls overlap,
 * and a process may have only one open call, so each gets its own process.
 */
function asContainsCalls(event: Event, elements: ReadonlySet<string>): readonly Event[] {
  const listed = fieldsOf(event.value)["children"];
  const children = new Set(Array.isArray(listed) ? (listed as readonly string[]) : []);
  return [...elements].map((element) => ({
    ...event,
    process: `${event.process} ${element}`,
    f: "contains",
    value: event.type === "ok" ? children.has(element) : element,
  }));
}
