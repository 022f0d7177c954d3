import { compareNumbers, isLongInteger } from "../../history/long-integers.ts";
import type { Json } from "../../json.ts";
import type { Call, SequentialSpecification } from "../specification.ts";
import { refusal, refuseNoList, refuseNullElement, withNilAs, withoutRefused } from "./refusal.ts";

/*
 * Sequential specifications of collections. `step` returns the states that can follow a call: `[]` if its
 * result is impossible, and `[state]` if it changes nothing. An unanswered call has the result undefined,
 * which fits any state. Values are compared by their JSON.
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
    interpret: (recorded) => withNilAs(recorded, "read", []),
    refuse: (call) => refusal(call, calls.set) ?? refuseNoList(call),
    initial: sorted(initial),
    key: (state) => JSON.stringify(state),
    step: stepOfSet,
    // Calls on different elements do not affect each other, so each element is checked by itself. Undefined
    // turns that off for the whole history, as a `read` requires: it sees all elements at once.
    partition: (call) =>
      call.f === "read" || initial.length > 0 ? undefined : JSON.stringify(call.argument),
    readOnly: (call) => call.f === "contains" || call.f === "read",
    // A "total" call is possible in every state. One that answers true or false is not.
    effect: ({ f, result }) =>
      (f === "add" || f === "remove") && typeof result !== "boolean" ? "total" : undefined,
    describeState: (state) => `{${state.map(textOf).join(" ")}}`,
    describeCall,
  };
}

function stepOfSet(state: Values, call: Call): readonly Values[] {
  if (call.f === "read") {
    if (call.result === undefined) return [state];
    return textOf(sorted(call.result as Values)) === textOf(state) ? [state] : [];
  }

  const element = textOf(call.argument);
  const isPresent = state.some((other) => textOf(other) === element);
  if (call.f === "contains") return call.result === undefined || call.result === isPresent ? [state] : [];
  if (call.f !== "add" && call.f !== "remove") return [];

  const changesSet = call.f === "add" ? !isPresent : isPresent;
  if (typeof call.result === "boolean" && call.result !== changesSet) return [];
  if (!changesSet) return [state];
  if (call.f === "add") return [sorted([...state, call.argument])];
  return [state.filter((other) => textOf(other) !== element)];
}

/** A stack: `push v`, `pop` -> v, or null when it was empty. */
export function stack(initial: Values = []): SequentialSpecification<Values> {
  return {
    name: "stack",
    // A push that answers false has added nothing, so it is left out of the history.
    interpret: (recorded) => withoutRefused(recorded, "push"),
    refuse: (call) => refusal(call, calls.stack) ?? refuseNullElement(call, "push"),
    initial,
    key: (state) => JSON.stringify(state),
    step: (state, call) => {
      if (call.f === "push") return [[...state, call.argument]];
      return call.f === "pop" ? removeAt(state, call, state.length - 1) : [];
    },
    readOnly: (call) => call.f === "pop" && call.result === null,
    effect: (call) => (call.f === "push" ? "total" : undefined),
    // The bracket stays open at the top of the stack.
    describeState: (state) => `[${state.map(textOf).join(" ")}`,
    describeCall,
  };
}

/**
 * A priority queue: `insert v`, `delete-min` -> the least value, or null when it was empty. Numbers come
 * before text.
 */
export function priorityQueue(initial: Values = []): SequentialSpecification<Values> {
  return {
    name: "priority-queue",
    interpret: (recorded) => withoutRefused(recorded, "insert"),
    refuse: (call) => refusal(call, calls.priorityQueue) ?? refuseNullElement(call, "insert"),
    initial: sorted(initial),
    key: (state) => JSON.stringify(state),
    step: (state, call) => {
      if (call.f === "insert") return [sorted([...state, call.argument])];
      return call.f === "delete-min" ? removeAt(state, call, 0) : [];
    },
    readOnly: (call) => call.f === "delete-min" && call.result === null,
    effect: (call) => (call.f === "insert" ? "total" : undefined),
    describeState: (state) => `{${state.map(textOf).join(" ")}}`,
    describeCall,
  };
}

/**
 * The step of a call that removes and returns the element at a position. An empty collection returns null.
 */
function removeAt(state: Values, call: Call, at: number): readonly Values[] {
  // For an empty stack, `at` is -1. Then nothing is found there, and `toSpliced` removes nothing.
  const expected = state[at] ?? null;
  const matchesResult = call.result === undefined || textOf(call.result) === textOf(expected);
  return matchesResult ? [state.toSpliced(at, 1)] : [];
}

/** The order of a priority queue: numbers by size, then everything else by its JSON text. */
function compareValues(a: Json, b: Json): number {
  if (typeof a === "number" && typeof b === "number") return a - b;
  if (isNumber(a) && isNumber(b)) return compareNumbers(a, b);
  if (isNumber(a)) return -1;
  if (isNumber(b)) return 1;
  const left = textOf(a);
  const right = textOf(b);
  if (left === right) return 0;
  return left < right ? -1 : 1;
}

/** A history keeps an integer that is too long for a number as text. It still sorts as a number. */
function isNumber(value: Json): value is number | string {
  return typeof value === "number" || isLongInteger(value);
}

function sorted(values: Values): Values {
  return [...values].sort(compareValues);
}

function textOf(value: Json): string {
  return JSON.stringify(value);
}

function describeCall(call: Call): string {
  const argument = call.argument === null ? "" : ` ${textOf(call.argument)}`;
  return `${call.f}${argument} -> ${call.result === undefined ? "?" : textOf(call.result)}`;
}
