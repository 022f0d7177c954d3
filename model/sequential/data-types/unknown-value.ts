import type { Json } from "../../json.ts";
import type { Call, SequentialSpecification, TimedCall } from "../specification.ts";
import { canonicalJson } from "../../key-order.ts";
import { casRegister, register as plainRegister } from "./registers.ts";

/*
 * Two registers that begin in a special state: `withUnknownValue` and `withNullAtFirst`. Once either has a
 * known value, it behaves like the ordinary register that it wraps.
 */

type Known = { readonly value: Json };
/** `except` has the values that the register does not hold, as JSON. */
type Unknown = { readonly except: readonly string[] };
type Unwritten = { readonly isUnwritten: true };

/** The value of a register or, while that is unknown, the values that it does not hold. */
export type PerhapsKnown = Known | Unknown;

type Register = SequentialSpecification<Json>;

/**
 * A register whose initial value is unknown, because the history starts midway. The first read, or a
 * successful `cas`, reveals the value. A failed `cas` rules one out.
 */
export function withUnknownValue(register: Register): SequentialSpecification<PerhapsKnown> {
  const registerHolding = register.name === "register" ? plainRegister : casRegister;
  return {
    ...beginningWith<Unknown>(register, {
      initial: { except: [] },
      key: ({ except }) => except.join(" "),
      step: stepOfUnknownValue,
      description: "an unknown value",
    }),
    // Even a read or a failed cas changes the state, because it changes what is known.
    readOnly: (call) => call.f === "read" && call.result === undefined,
    // A checker may instead try an ordinary register for each candidate of the initial value.
    beginnings: (calls) =>
      firstValues(calls).map((value) => registerHolding(value) as SequentialSpecification<unknown>),
  };
}

/** The states that can follow a call while the value is unknown. */
function stepOfUnknownValue({ except }: Unknown, { f, argument, result }: Call): readonly PerhapsKnown[] {
  const mayBe = (value: Json): boolean => !except.includes(canonicalJson(value));
  if (f === "write") return [{ value: argument }];
  if (f === "read") {
    if (result === undefined) return [{ except }];
    return mayBe(result) ? [{ value: result }] : [];
  }
  if (f !== "cas" || !Array.isArray(argument)) return [];
  const [old, replacement] = argument as unknown as readonly [Json, Json];
  const matched: readonly PerhapsKnown[] = mayBe(old) ? [{ value: replacement }] : [];
  const failed = { except: [...new Set([...except, canonicalJson(old)])].sort() };
  // An unanswered cas may have gone either way, so both states can follow.
  if (result === undefined) return [...matched, failed];
  return result === false ? [failed] : matched;
}

/** The possible initial values of a register: those seen before any write, the likeliest first. */
function firstValues(calls: readonly TimedCall[]): readonly Json[] {
  // `call` and `return` are the beginning and the end of a call. An unanswered call ends at Infinity. Once a
  // write has ended, the initial value is gone, so only calls that begin by then can see it.
  const changes = calls.filter(({ f, result }) => f !== "read" && result !== false);
  const firstWriteEnd = changes.reduce((least, { return: end }) => Math.min(least, end), Infinity);
  const early = calls.filter(({ call }) => call <= firstWriteEnd).sort((a, b) => a.return - b.return);
  const seen = new Map<string, Json>();
  for (const { f, argument, result } of early) {
    if (f !== "read" && f !== "cas") continue;
    const value = f === "read" ? result : (argument as readonly Json[])[0];
    if (value !== undefined && !seen.has(canonicalJson(value))) seen.set(canonicalJson(value), value);
  }
  return [...seen.values(), unseen];
}

/** Stands for all other initial values. They behave alike: no read returns them, and no cas matches them. */
const unseen = "\u0000 a value that nobody has seen";

/**
 * A register that may answer `null` until it is written, whatever its initial value: Jepsen's checker reads
 * that as "not known".
 */
export function withNullAtFirst(register: Register): SequentialSpecification<Known | Unwritten> {
  const initialKey = register.key(register.initial);
  const stepWhileUnwritten = (unwritten: Unwritten, call: Call): readonly (Known | Unwritten)[] => {
    if (call.f === "read" && call.result === null) return [unwritten];
    const states = register.step(register.initial, call);
    return states.map((value) => {
      // A write counts even if it writes the initial value. Any other call counts only if the value changes.
      const isWritten = call.f === "write" || register.key(value) !== initialKey;
      return isWritten ? { value } : unwritten;
    });
  };
  return beginningWith<Unwritten>(register, {
    initial: { isUnwritten: true },
    key: () => "",
    step: stepWhileUnwritten,
    description: `${initialKey} or null`,
  });
}

/** How a register behaves until its value is known. */
interface Beginning<Early> {
  readonly initial: Early;
  /** It must not begin with "=", because the keys of known values do. */
  readonly key: (state: Early) => string;
  readonly step: (state: Early, call: Call) => readonly (Known | Early)[];
  /** How reports show these states. */
  readonly description: string;
}

/** A specification that follows `beginning` until the value is known, and `register` from then on. */
function beginningWith<Early extends Unknown | Unwritten>(
  register: Register,
  beginning: Beginning<Early>,
): SequentialSpecification<Known | Early> {
  const { readOnly, effect, refuse, describeCall, describeState = register.key } = register;
  const specification: SequentialSpecification<Known | Early> = {
    name: register.name,
    dataType: "register-with-unclear-start",
    initial: beginning.initial,
    key: (state) => (isKnown(state) ? `=${register.key(state.value)}` : beginning.key(state)),
    step: (state, call) => {
      if (!isKnown(state)) return beginning.step(state, call);
      return register.step(state.value, call).map((value) => ({ value }));
    },
    // An answered read may change what is known.
    readOnly: (call) => (call.f === "read" ? call.result === undefined : (readOnly?.(call) ?? false)),
    describeState: (state) => (isKnown(state) ? describeState(state.value) : beginning.description),
  };
  // These members look only at the call, so they apply unchanged.
  if (effect !== undefined) specification.effect = effect;
  if (refuse !== undefined) specification.refuse = refuse;
  if (describeCall !== undefined) specification.describeCall = describeCall;
  return specification;
}

function isKnown(state: Known | Unknown | Unwritten): state is Known {
  return "value" in state;
}
