import type { Json } from "../../json.ts";
import { type LastWrite, withProjections } from "../projections.ts";
import type { Call, SequentialSpecification } from "../specification.ts";
import { canonicalJson } from "../../key-order.ts";
import { refusal } from "./refusal.ts";

/** A register: `write v`, `read` -> v. Values are compared as JSON. */
export function register(initial: Json = null): SequentialSpecification<Json> {
  return {
    ...casRegister(initial),
    name: "register",
    dataType: "register",
    refuse: (call) => refusal(call, ["read", "write"]),
  };
}

/**
 * A register with compare-and-set: `write v`, `read` -> v, `cas [old, new]`. A cas answered `false` found a
 * value other than `old`. Any other response means that the value was swapped.
 */
export function casRegister(initial: Json = null): SequentialSpecification<Json> {
  return {
    name: "cas-register",
    dataType: "cas-register",
    forms: {},
    refuse: (call) => refusal(call, ["read", "write", "cas"]),
    initial,
    key: textOf,
    step: withProjections(stepRegister, lastWrite),
    readOnly: (call) => call.f === "read" || (call.f === "cas" && call.result === false),
    effect: (call) => (call.f === "write" ? "overwrites" : undefined),
    // The search runs on this smaller register, and its result is verified against the full one.
    restrictedTo: (calls) => observedOnly(initial, calls),
    describeState: textOf,
    describeCall,
  };
}

const lastWrite: LastWrite<Json> = {
  kind: "last write",
  isWrite: ({ f, result }) => f === "write" || (f === "cas" && result !== false),
  readBy(call) {
    if (call.result === undefined || call.f === "write" || (call.f === "cas" && call.result === false))
      return undefined;
    return (write, initial) => same(seenBy(call), write === undefined ? initial : writtenBy(write));
  },
  seenBy: (call) => (call.f === "write" ? undefined : textOf(seenBy(call))),
  writtenBy: (write) => textOf(writtenBy(write)),
};

function writtenBy(write: Call): Json {
  return write.f === "cas" ? casArguments(write)[1] : write.argument;
}

function seenBy(call: Call): Json {
  return call.f === "read" ? call.result! : casArguments(call)[0];
}

function textOf(value: Json): string {
  return typeof value === "number" ? String(value) : canonicalJson(value);
}

function same(a: Json | undefined, b: Json | undefined): boolean {
  if (a === b) return true;
  return typeof a === "object" && typeof b === "object" && canonicalJson(a) === canonicalJson(b);
}

function casArguments({ argument }: Call): readonly [old: Json, replacement: Json] {
  return argument as readonly [Json, Json];
}

/** The state after a call, or none if its result is impossible here. An unanswered call fits every state. */
function stepRegister(state: Json, call: Call): readonly Json[] {
  if (call.f === "read") return call.result === undefined || same(state, call.result) ? [state] : [];
  if (call.f === "write") return [call.argument];
  if (call.f !== "cas" || !Array.isArray(call.argument)) return [];
  const [old, replacement] = casArguments(call);
  const matches = same(state, old);
  const next = matches ? replacement : state;
  if (call.result === undefined) return [next];
  const hasSwapped = call.result !== false;
  return matches === hasSwapped ? [next] : [];
}

/**
 * A register with fewer states, which gives the same verdict for these calls. A value is observed if a read
 * returned it, or a cas expects it. No call can tell the other values apart: under each of them, every
 * answered read is wrong and no cas matches. So they share one state. With writes of 1, 2 and 3 and a read of
 * 2, the states are "2" and `unobserved`.
 */
function observedOnly(initial: Json, calls: readonly Call[]): SequentialSpecification<unknown> {
  // A state is the JSON text of a value, which is never empty.
  const unobserved = "";
  const observed = new Set<string>();
  let hasFailedCas = false;
  for (const call of calls) {
    if (call.f === "read" && call.result !== undefined) observed.add(textOf(call.result));
    if (call.f !== "cas") continue;
    const [old] = casArguments(call);
    observed.add(textOf(old));
    hasFailedCas ||= call.result === false;
  }

  const valueOf = (value: Json): string => {
    const text = textOf(value);
    return observed.has(text) ? text : unobserved;
  };
  // An unanswered write need not happen. If its value is unobserved, no read and no successful cas can need
  // it, so the search skips it. But a failed cas can: it may have failed only because of that write.
  const isWorthTaking = (call: Call, written: string): boolean =>
    call.result !== undefined || written !== unobserved || hasFailedCas;

  const specification: SequentialSpecification<string> = {
    name: "register",
    initial: valueOf(initial),
    key: (state) => state,
    step: (state, call) => {
      if (call.f === "read") return call.result === undefined || state === textOf(call.result) ? [state] : [];
      if (call.f === "write") {
        const written = valueOf(call.argument);
        return isWorthTaking(call, written) ? [written] : [];
      }
      // The call is a cas. Its `old` is always observed, so it never matches the state `unobserved`.
      const [old, replacement] = casArguments(call);
      const matches = state === textOf(old);
      const hasSwapped = call.result !== false;
      if (call.result !== undefined && matches !== hasSwapped) return [];
      if (!matches) return [state];
      const written = valueOf(replacement);
      return isWorthTaking(call, written) ? [written] : [];
    },
  };
  return specification as SequentialSpecification<unknown>;
}

function describeCall(call: Call): string {
  if (call.f === "read") return `read -> ${call.result === undefined ? "?" : textOf(call.result)}`;
  const outcome = describeOutcome(call);
  if (call.f !== "cas") return `${call.f} ${textOf(call.argument)}${outcome}`;
  const [old, replacement] = casArguments(call);
  return `cas ${textOf(old)} -> ${textOf(replacement)}${outcome}`;
}

function describeOutcome({ result }: Call): string {
  if (result === undefined) return " -> ?";
  return result === false ? " -> no match" : "";
}
