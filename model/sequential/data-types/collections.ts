import { compareNumbers, isLongInteger } from "../../history/long-integers.ts";
import { IndexSets } from "../../index-sets.ts";
import type { Json } from "../../json.ts";
import { MinHeap } from "../../min-heap.ts";
import { type MutableObject, stepInPlace } from "../in-place.ts";
import { type LastWrite, type Sum, withProjections } from "../projections.ts";
import type { Call, SequentialSpecification } from "../specification.ts";
import { canonicalJson } from "../../key-order.ts";
import { refusal, refuseNoList, refuseNullElement, withNilAs } from "./refusal.ts";

/*
 * Sequential specifications of collections. An unanswered call has the result undefined, which fits any
 * state. Values are compared by their JSON.
 */

/** A stack has its top at the end. The other collections are sorted, so that equal ones have equal keys. */
type Values = readonly Json[];

const calls = {
  set: ["add", "remove", "contains", "read"],
  stack: ["push", "pop"],
  priorityQueue: ["insert", "delete-min"],
} as const;

/**
 * A set: `add v`, `remove v`, `contains v` -> boolean, `read` -> every element, in any order. `add` and
 * `remove` may answer false for "was there already" and "was not there"; true says the opposite, any other
 * response says nothing.
 */
export function setOfValues(initial: Values = []): SequentialSpecification<Values> {
  return {
    name: "set",
    dataType: "set",
    forms: { readsLists: true, tellsChanges: true },
    interpret: (recorded) => withNilAs(recorded, "read", []),
    refuse: (call) => refusal(call, calls.set) ?? refuseNoList(call),
    initial: sorted(initial),
    key: (state) => JSON.stringify(state),
    step: withProjections(stepInPlace(mutableSet), lastChange),
    // Calls on different elements do not affect each other, so each element is checked by itself. Undefined
    // turns that off for the whole history, as a `read` requires: it sees all elements at once.
    partition: (call) => (call.f === "read" || initial.length > 0 ? undefined : canonicalJson(call.argument)),
    readOnly: (call) => call.f === "contains" || call.f === "read",
    // A "total" call is possible in every state. One that answers true or false is not.
    effect: ({ f, result }) =>
      (f === "add" || f === "remove") && typeof result !== "boolean" ? "total" : undefined,
    restrictedTo: (recorded) => numberedSet(initial, recorded),
    describeState: (state) => `{${state.map(canonicalJson).join(" ")}}`,
    describeCall,
  };
}

const lastChange: LastWrite<Values> = {
  kind: "last write",
  keyOf: ({ f, argument }) => (f === "read" ? undefined : identityOf(argument)),
  isWrite: ({ f }) => f === "add" || f === "remove",
  readBy({ f, result }) {
    if (f === "read" ? !Array.isArray(result) : f !== "contains" || typeof result !== "boolean")
      return undefined;
    let listed: ReadonlySet<string | number> | undefined;
    return (change, initial, element) => {
      const isPresent = change ? change.f === "add" : initial.some((value) => identityOf(value) === element);
      return (
        isPresent ===
        (f === "read" ? (listed ??= new Set((result as Values).map(identityOf))).has(element) : result)
      );
    };
  },
};

/** How many elements a container has, and how many of each value. Each call other than `put` takes one. */
export function contents<State>(put: string, valuesIn: (state: State) => Values): Sum<State>[] {
  const changeBy = ({ f, result }: Call): number => (f === put ? 1 : -Number(result !== null));
  const size: Sum<State> = {
    kind: "sum",
    what: "the number of elements",
    valueIn: (state) => valuesIn(state).length,
    changeBy,
    seenBy: ({ f, result }) => (f === put ? undefined : result === null ? [0, 0] : [1, Infinity]),
  };
  const valueOf = ({ f, argument, result }: Call): Json => (f === put ? argument : (result ?? null));
  const copies: Sum<State> = {
    ...size,
    what: "the number of such elements",
    keyOf: (call) => (valueOf(call) === null ? undefined : identityOf(valueOf(call))),
    valueIn: (state, key) => valuesIn(state).filter((value) => identityOf(value) === key).length,
  };
  return [size, copies];
}

function mutableSet(state: Values): MutableObject<Values> {
  const elements = new Map(state.map((value) => [identityOf(value), value]));
  const hasExactly = (values: Values): boolean => {
    // Removing each from a copy also finds an element that is listed twice.
    const unlisted = new Set(elements.keys());
    return values.every((value) => unlisted.delete(identityOf(value))) && unlisted.size === 0;
  };

  return {
    apply(call) {
      if (call.f === "read") return call.result === undefined || hasExactly(call.result as Values);
      const element = identityOf(call.argument);
      const isPresent = presenceAfter(call, elements.has(element));
      if (isPresent === true) elements.set(element, call.argument);
      else elements.delete(element);
      return isPresent !== undefined;
    },
    snapshot: () => [...elements.values()].sort(compareValues),
  };
}

/** Whether a set has the element after a call on it; undefined if the call's result is impossible. */
function presenceAfter({ f, result }: Call, wasPresent: boolean): boolean | undefined {
  if (f === "contains") return result === undefined || result === wasPresent ? wasPresent : undefined;
  if (f !== "add" && f !== "remove") return undefined;
  const isPresent = f === "add";
  return typeof result !== "boolean" || result === (isPresent !== wasPresent) ? isPresent : undefined;
}

/** The same set for these calls, with states that are numbers. A step then does not copy the elements. */
function numberedSet(initial: Values, recorded: readonly Call[]): SequentialSpecification<unknown> {
  const named = [...initial, ...recorded.filter(({ f }) => f !== "read").map(({ argument }) => argument)];
  const indexes = new Map([...new Set(named.map(identityOf))].map((element, index) => [element, index]));
  const sets = new IndexSets(indexes.size);

  const impossible = -1;
  const statesByList = new Map<Values, number>();
  const stateOf = (values: Values): number => {
    if (!statesByList.has(values)) {
      const listed = new Set(values.map((value) => indexes.get(identityOf(value)) ?? impossible));
      const isPossible = listed.size === values.length && !listed.has(impossible);
      statesByList.set(values, isPossible ? sets.toggled(IndexSets.empty, [...listed]) : impossible);
    }
    return statesByList.get(values)!;
  };

  const specification: SequentialSpecification<number> = {
    name: "set",
    initial: stateOf(mutableSet(initial).snapshot()),
    key: String,
    step: (state, call) => {
      if (call.f === "read")
        return call.result === undefined || stateOf(call.result as Values) === state ? [state] : [];
      const index = indexes.get(identityOf(call.argument))!;
      const wasPresent = sets.has(state, index);
      const isPresent = presenceAfter(call, wasPresent);
      if (isPresent === undefined) return [];
      return [isPresent === wasPresent ? state : sets.toggled(state, [index])];
    },
  };
  return specification as SequentialSpecification<unknown>;
}

/** A stack: `push v`, `pop` -> v, or null when it was empty. */
export function stack(initial: Values = []): SequentialSpecification<Values> {
  return {
    name: "stack",
    dataType: "stack",
    forms: {},
    refuse: (call) => refusal(call, calls.stack) ?? refuseNullElement(call, "push"),
    initial,
    key: (state) => JSON.stringify(state),
    step: withProjections(stepInPlace(mutableStack), ...contents<Values>("push", (state) => state)),
    readOnly: (call) => call.f === "pop" && call.result === null,
    effect: (call) => (call.f === "push" ? "total" : undefined),
    // The bracket stays open at the top of the stack.
    describeState: (state) => `[${state.map(canonicalJson).join(" ")}`,
    describeCall,
  };
}

function mutableStack(state: Values): MutableObject<Values> {
  const values = [...state];
  return {
    apply(call) {
      if (call.f !== "push") return call.f === "pop" && mayReturn(call, values.pop() ?? null);
      values.push(call.argument);
      return true;
    },
    snapshot: () => [...values],
  };
}

/**
 * A priority queue: `insert v`, `delete-min` -> the least value, or null when it was empty. Numbers come
 * before text, and text before lists, which are compared element by element.
 */
export function priorityQueue(initial: Values = []): SequentialSpecification<Values> {
  return {
    name: "priority-queue",
    dataType: "priority-queue",
    forms: {},
    refuse: (call) => refusal(call, calls.priorityQueue) ?? refuseNullElement(call, "insert"),
    initial: sorted(initial),
    key: (state) => JSON.stringify(state),
    step: withProjections(stepInPlace(mutablePriorityQueue), ...contents<Values>("insert", (state) => state)),
    readOnly: (call) => call.f === "delete-min" && call.result === null,
    effect: (call) => (call.f === "insert" ? "total" : undefined),
    describeState: (state) => `{${state.map(canonicalJson).join(" ")}}`,
    describeCall,
  };
}

function mutablePriorityQueue(state: Values): MutableObject<Values> {
  const heap = new MinHeap(compareValues);
  for (const value of state) heap.push(value);
  return {
    apply(call) {
      if (call.f !== "insert") return call.f === "delete-min" && mayReturn(call, heap.pop() ?? null);
      heap.push(call.argument);
      return true;
    },
    snapshot: () => sorted(heap.items),
  };
}

/** True if the call has returned this value, or was never answered. */
export function mayReturn({ result }: Call, value: Json): boolean {
  return result === undefined || identityOf(result) === identityOf(value);
}

/** Equal exactly for values with the same JSON. A number need not be turned into text for that. */
export function identityOf(value: Json): number | string {
  return Number.isFinite(value) ? (value as number) : canonicalJson(value);
}

/**
 * The order of a priority queue: numbers by size, then strings by their code units, then lists element by
 * element, then everything else by its JSON text.
 */
export function compareValues(a: Json, b: Json): number {
  if (typeof a === "number" && typeof b === "number") return a - b;
  if (isNumber(a) && isNumber(b)) return compareNumbers(a, b);
  if (isNumber(a)) return -1;
  if (isNumber(b)) return 1;
  if (Array.isArray(a) && Array.isArray(b)) return compareLists(a, b);
  const areStrings = typeof a === "string" && typeof b === "string";
  const [left, right] = areStrings ? [a, b] : [canonicalJson(a), canonicalJson(b)];
  if (left === right) return 0;
  return left < right ? -1 : 1;
}

function compareLists(a: Values, b: Values): number {
  for (let at = 0; at < a.length && at < b.length; at++) {
    const order = compareValues(a[at]!, b[at]!);
    if (order !== 0) return order;
  }
  return a.length - b.length;
}

/** A history keeps an integer that is too long for a number as text. It still sorts as a number. */
function isNumber(value: Json): value is number | string {
  return typeof value === "number" || isLongInteger(value);
}

function sorted(values: Values): Values {
  return [...values].sort(compareValues);
}

function describeCall(call: Call): string {
  const argument = call.argument === null ? "" : ` ${canonicalJson(call.argument)}`;
  return `${call.f}${argument} -> ${call.result === undefined ? "?" : canonicalJson(call.result)}`;
}
