/* Where do the calls of a data type have their key and their value? A call without an argument shows it best. */
import { type CallForms, type Json, type JsonObject, fieldsOf, isRecord } from "../../../../model/index.ts";
import { identityOf } from "../../../../model/sequential/data-types/index.ts";
import { InputError } from "../../../../model/errors.ts";
import type { PairedHistory } from "../operations.ts";
import { isNamedAs } from "./field-names.ts";
import { isPair, takesNoArgument } from "./functions.ts";
import type { Field, Reading, StatedReading } from "./reading.ts";

export type Layout = Pick<Reading, "key" | "value" | "likelihood">;

/** The layouts that fit the calls, the likeliest first. */
export function layoutsOf(
  history: PairedHistory,
  forms: CallForms,
  stated: StatedReading,
  mayHavePairs: boolean,
): readonly Layout[] {
  if (stated.key === "pair" || (stated.key === undefined && mayHavePairs && provesPairs(history)))
    return [{ key: "pair", value: stated.value ?? valueInPairs(history), likelihood: "likely" }];
  if (forms.hasOwnKeys && !forms.takesEntries)
    return [{ key: stated.key ?? "none", value: stated.value, likelihood: "likely" }];

  const fields = fieldsOfCalls(history, flattenerOf(history));
  const value = stated.value ?? fields?.value ?? valueInResponses(history);
  if (stated.key !== undefined) return [{ key: stated.key, value, likelihood: "likely" }];
  const names = fields?.names.filter((name) => !isNamedAs("circumstance", name)) ?? [];
  const named = names.filter((name) => isNamedAs("key", name));
  const keyed = (named.length > 0 ? named : value === undefined ? [] : names).map((name): Layout => ({
    key: `:${name}`,
    value,
    likelihood: "likely",
  }));
  if (forms.takesEntries && keyed.length > 0) return keyed;
  return [...keyed, { key: "none", value, likelihood: named.length > 0 ? "unlikely" : "likely" }];
}

/** Plain values can be pairs too, so only some calls prove that there is a key, such as `read [key nil]`. */
export function provesPairs(history: PairedHistory): boolean {
  const { events, invocations } = history;
  for (const position of invocations) {
    const [f, argument] = [events.functionAt(position), events.valueAt(position)];
    if (!isPair(argument)) return false;
    const [key, value] = argument;
    if (f === "cas" && isPair(value) && !Array.isArray(key)) return true;
    if (f === "contains" && isPair(history.resultAt(position))) return true;
    if (takesNoArgument(f) && (value === null || isRecord(value))) return true;
  }
  return false;
}

/**
 * The reader wraps a value that has fields beside it, as in `{key, value}`. If that value has fields of its own, the
 * result lifts them out. It leaves an object alone that is itself what was written.
 */
function flattenerOf({ events, invocations }: PairedHistory, valueField?: string): (whole: Json) => Json {
  const first = invocations.find((at) => takesNoArgument(events.functionAt(at)));
  const sample = first ?? invocations[0];
  const inner = sample === undefined ? undefined : fieldsOf(events.valueAt(sample))["value"];
  const isNested = isRecord(inner) && (first !== undefined || (valueField ?? "") in inner);
  if (!isNested) return (whole) => whole;
  return (whole) => {
    const { value, ...beside } = fieldsOf(whole);
    return isRecord(value) ? { ...beside, ...value } : whole;
  };
}

/** Undefined unless each call's value is an object. `names` are the fields that may name a key. */
function fieldsOfCalls(
  history: PairedHistory,
  unwrap: (argument: Json) => Json,
): { readonly names: readonly string[]; readonly value: Field | undefined } | undefined {
  const { events, invocations } = history;
  let inAll: readonly string[] | undefined;
  const inAny = new Set<string>();
  let hasCallWithoutArgument = false;
  for (const position of invocations) {
    const argument = unwrap(events.valueAt(position));
    if (!isRecord(argument)) return undefined;
    inAll = (inAll ?? Object.keys(argument)).filter((name) => (argument[name] ?? null) !== null);
    for (const name in argument) inAny.add(name);
    hasCallWithoutArgument ||= takesNoArgument(events.functionAt(position));
  }
  if (inAll === undefined) return undefined;
  // Otherwise the objects may be the values, unless the names of all their fields say something else.
  if (!hasCallWithoutArgument) {
    const names = inAll.filter((name) => isNamedAs("key", name)).slice(0, 1);
    const [value, ...more] = [...inAny].filter(
      (name) => name !== names[0] && !isNamedAs("circumstance", name),
    );
    const isWrapped = value !== undefined && more.length === 0 && inAny.size > 1 && isNamedAs("value", value);
    return isWrapped ? { names, value: `:${value}` } : undefined;
  }

  const others = [...inAny].filter((name) => !inAll.includes(name));
  const value = others.includes("value") ? "value" : others.length === 1 ? others[0] : undefined;
  return { names: inAll, value: value === undefined ? undefined : `:${value}` };
}

function valueInPairs(history: PairedHistory): Field | undefined {
  return fieldsOfCalls(history, (argument) => (isPair(argument) ? argument[1] : null))?.value;
}

/** Reads may answer `{value, version}` where only plain values were written. */
function valueInResponses(history: PairedHistory): Field | undefined {
  const { events, invocations } = history;
  const first = invocations.find(
    (at) => takesNoArgument(events.functionAt(at)) && (history.resultAt(at) ?? null) !== null,
  );
  const result = first === undefined ? undefined : history.resultAt(first);
  if (!isRecord(result) || !("value" in result)) return undefined;
  return invocations.some((at) => isRecord(events.valueAt(at))) ? undefined : ":value";
}

/** Takes the key and the value out of what was recorded. */
export interface Unpacker {
  /** Undefined if the argument lacks it. */
  keyOf(argument: Json): Json | undefined;
  argumentIn(argument: Json): Json;
  /** Throws InputError, which names the line, for a response with another key. */
  resultIn(result: Json, key: Json, position: number): Json;
}

export function unpackerOf(
  { key, value }: Layout,
  { readsLists }: CallForms,
  history: PairedHistory,
): Unpacker {
  const keyField = key.startsWith(":") ? key.slice(1) : undefined;
  const valueField = value?.slice(1);
  const flatten = flattenerOf(history, valueField);
  // One list that is no pair with its key shows that the responses leave the key out.
  let isBare: boolean | undefined;
  const answersBareLists = (): boolean => (isBare ??= hasBareList(history));
  const inner = (whole: Json): Json =>
    isRecord(whole) ? withoutField(flatten(whole) as JsonObject, keyField, valueField) : whole;
  const requireKey = (answered: Json, asked: Json, position: number): void => {
    if (answered === asked || identityOf(answered) === identityOf(asked)) return;
    throw new InputError(
      `${history.locate(position)}: this call has the key ${JSON.stringify(asked)}, but its response has ${JSON.stringify(answered)}`,
      "a response repeats the key of its call; if these are no keys, use --key none",
    );
  };

  if (key === "pair")
    return {
      keyOf: (argument) => (isPair(argument) ? argument[0] : undefined),
      argumentIn: (argument) => inner((argument as readonly Json[])[1]!),
      resultIn(result, asked, position) {
        if (!isPair(result)) return inner(result);
        // A response may leave the key out, and then be a list of two elements, or the two values of a cas.
        const f = history.events.functionAt(position);
        const isList = f === "cas" || f === "drain" || (readsLists === true && takesNoArgument(f));
        const isPlain = typeof result[1] === "number" || typeof result[1] === "string";
        const sent = (history.events.valueAt(position) as readonly Json[])[1]!;
        const isEcho = f === "cas" && isPlain && identityOf(result) === identityOf(sent);
        if (
          isList &&
          isPlain &&
          (isEcho || (f !== "cas" && answersBareLists()) || identityOf(result[0]) !== identityOf(asked))
        )
          return result;
        requireKey(result[0], asked, position);
        return inner(result[1]);
      },
    };
  return {
    keyOf: (argument) =>
      keyField === undefined ? null : isRecord(argument) ? fieldsOf(flatten(argument))[keyField] : undefined,
    argumentIn: inner,
    resultIn(result, asked, position) {
      if (keyField !== undefined && isRecord(result)) requireKey(result[keyField] ?? asked, asked, position);
      return inner(result);
    },
  };
}

function hasBareList(history: PairedHistory): boolean {
  return history.invocations.some((at) => {
    const result = history.resultAt(at);
    return takesNoArgument(history.events.functionAt(at)) && Array.isArray(result) && !isPair(result);
  });
}

/** The value in an object: its field for that, or else all that stands beside its key. */
function withoutField(whole: JsonObject, keyField: string | undefined, valueField: string | undefined): Json {
  if (valueField !== undefined && valueField in whole) return whole[valueField]!;
  if (keyField === undefined || !(keyField in whole)) return whole;
  const others = Object.entries(whole).filter(([name]) => name !== keyField);
  const isWhole = others.length > 1 || others.some(([name]) => isNamedAs("success", name));
  return isWhole ? Object.fromEntries(others) : (others[0]?.[1] ?? null);
}
