import type { Json } from "../../json.ts";
import type { Call, SequentialSpecification, TimedCall } from "../specification.ts";
import { casRegister, register as plainRegister } from "./registers.ts";

/** The value of a register or, while that is unknown, the values that it does not hold, as JSON. */
export type PerhapsKnown = { readonly value: Json } | { readonly except: readonly string[] };

type Register = SequentialSpecification<Json>;

/**
 * A register whose initial value is unknown, because the history starts midway. The first read, or a
 * successful `cas`, reveals the value. A failed `cas` rules one out.
 */
export function withUnknownValue(register: Register): SequentialSpecification<PerhapsKnown> {
  const make = register.name === "register" ? plainRegister : casRegister;
  return {
    ...beginningWith(register, stepOfUnknownValue, "an unknown value"),
    // Even a read or a failed cas changes the state, because it changes what is known.
    readOnly: (call) => call.f === "read" && call.result === undefined,
    // A checker may instead try an ordinary register for each candidate of the initial value.
    beginnings: (calls) => firstValues(calls).map((value) => make(value) as SequentialSpecification<unknown>),
  };
}

/** The states that can follow a call while the value is unknown. `except` has the values ruled out so far. */
function stepOfUnknownValue(
  { f, argument, result }: Call,
  except: readonly string[],
): readonly PerhapsKnown[] {
  const mayBe = (value: Json): boolean => !except.includes(JSON.stringify(value));
  if (f === "write") return [{ value: argument }];
  if (f === "read") {
    if (result === undefined) return [{ except }];
    return mayBe(result) ? [{ value: result }] : [];
  }
  if (f !== "cas" || !Array.isArray(argument)) return [];
  const [old, replacement] = argument as unknown as readonly [Json, Json];
  const matched: readonly PerhapsKnown[] = mayBe(old) ? [{ value: replacement }] : [];
  const failed = { except: [...new Set([...except, JSON.stringify(old)])].sort() };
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
    if (value !== undefined && !seen.has(JSON.stringify(value))) seen.set(JSON.stringify(value), value);
  }
  return [...seen.values(), unseen];
}

/** Stands for all other initial values. They behave alike: no read returns them, and no cas matches them. */
const unseen = "\u0000 a value that nobody has seen";

/**
 * A register that may answer `null` until it is written, whatever its initial value: Jepsen's checker reads
 * that as "not known".
 */
export function withNullAtFirst(register: Register): SequentialSpecification<PerhapsKnown> {
  const initial = register.key(register.initial);
  // This register rules no values out. It uses the unknown state only to say that nothing was written yet.
  const unwritten: PerhapsKnown = { except: [] };
  const stepWhileUnwritten = (call: Call): readonly PerhapsKnown[] => {
    if (call.f === "read" && call.result === null) return [unwritten];
    const states = register.step(register.initial, call);
    return states.map((value) => {
      // A write counts even if it writes the initial value. Any other call counts only if the value changes.
      const isWritten = call.f === "write" || register.key(value) !== initial;
      return isWritten ? { value } : unwritten;
    });
  };
  return beginningWith(register, stepWhileUnwritten, `${initial} or null`);
}

/** A register that handles calls with `stepWhileUnknown` until its value is known. */
function beginningWith(
  register: Register,
  stepWhileUnknown: (call: Call, except: readonly string[]) => readonly PerhapsKnown[],
  described: string,
): SequentialSpecification<PerhapsKnown> {
  const { readOnly, effect, refuse, describeCall, describeState = register.key } = register;
  return {
    name: register.name,
    initial: { except: [] },
    key: (state) => ("value" in state ? `=${register.key(state.value)}` : state.except.join(" ")),
    step: (state, call) =>
      "value" in state
        ? register.step(state.value, call).map((value) => ({ value }))
        : stepWhileUnknown(call, state.except),
    // An answered read may change what is known.
    readOnly: (call) => (call.f === "read" ? call.result === undefined : (readOnly?.(call) ?? false)),
    ...(effect === undefined ? {} : { effect }),
    ...(refuse === undefined ? {} : { refuse }),
    ...(describeCall === undefined ? {} : { describeCall }),
    describeState: (state) => ("value" in state ? describeState(state.value) : described),
  };
}
