import type { Json, Random } from "../../../../../model/index.ts";
import { type Spelling, type TrueReading, type Written, nodeOf } from "./spelling.ts";
import { type Setup, type TrueCall, type TrueHistory, queries } from "./truth.ts";

/** The words that tools use for one type. */
export interface Vocabulary {
  readonly keyFields: Readonly<Record<string, number>>;
  readonly valueFields: Readonly<Record<string, number>>;
  /** True if every call names a key, even if there is only one. */
  readonly hasKeys?: boolean;
  /** True if `add` and `remove` may answer whether they have changed the object. */
  readonly mayAnswerChanged?: boolean;
}

interface Choices {
  readonly key: "none" | "pair" | "field" | "beside";
  readonly keyField: string;
  readonly keysAreNumbers: boolean;
  /** Absent if the value is plain. */
  readonly valueField: string | undefined;
  /** Whether a response has the key and the fields of its call, or is only the result. */
  readonly wrapsResponse: boolean;
  readonly acknowledgement: "echo" | "nil" | "true" | "OK" | "changed";
  readonly refusal: "fail" | "false" | "busy" | "field";
  /** How a cas ends that has found another value. */
  readonly mismatch: "fail" | "false";
  readonly node: "none" | "beside" | "field";
}

function drawChoices(vocabulary: Vocabulary, setup: Setup, random: Random): Choices {
  const key = vocabulary.hasKeys
    ? random.weighted({ field: 6, pair: 2, beside: 2 })
    : random.weighted({ none: setup.objects === 1 ? 50 : 0, pair: 5, field: 3, beside: 2 });
  const hasField = key === "field" || (key !== "pair" && random.chance(0.12));
  const changed = vocabulary.mayAnswerChanged ? 3 : 0;
  const acknowledgement = random.weighted({ echo: 10, nil: 2, true: 3, OK: 2, changed });
  // No tool lets `false` refuse a call where a successful one answers `false` too.
  const succeedsWithFalse =
    acknowledgement === "changed" || (acknowledgement === "echo" && setup.values === "booleans");
  const falseWeight = acknowledgement === "true" ? 20 : 1;
  return {
    key,
    keyField: random.weighted(vocabulary.keyFields),
    keysAreNumbers: random.chance(key === "pair" ? 0.7 : 0.3),
    valueField: hasField ? random.weighted(vocabulary.valueFields) : undefined,
    wrapsResponse: acknowledgement === "echo" || random.chance(0.5),
    acknowledgement,
    refusal: random.weighted({ fail: 12, false: succeedsWithFalse ? 0 : falseWeight, busy: 1.5, field: 0.5 }),
    mismatch: random.weighted({ fail: 5, false: falseWeight }),
    node: random.weighted({ none: 8, beside: 2, field: hasField ? 1 : 0 }),
  };
}

const refusals = { false: false, busy: "busy", field: { ok: false } } as const;

/** Draws how a tool writes the calls of a register, a counter, a collection or a source of ids. */
export function drawDataSpelling(vocabulary: Vocabulary, history: TrueHistory, random: Random): Spelling {
  const drawn = drawChoices(vocabulary, history, random);
  // If no write was refused, nothing shows that `false` would refuse one.
  const refusesWrite = history.calls.some(({ f, isRefused }) => isRefused && f !== "cas" && !queries.has(f));
  const choices: Choices = drawn.refusal === "false" && !refusesWrite ? { ...drawn, refusal: "fail" } : drawn;
  return {
    choices,
    reading: readingOf(choices, vocabulary),
    invocation: (call) => written(choices, call, call.argument),
    response(call) {
      const answer = answerOf(choices, call);
      if (answer === undefined) return undefined;
      const whole = written(choices, call, answer);
      const isBare = !choices.wrapsResponse || (call.isRefused && choices.key !== "pair");
      return isBare ? { ...whole, value: answer } : whole;
    },
    shown(call) {
      // The type `fail` does not say that a cas has found another value, nor a plain acknowledgement that a set
      // has changed. A correct system with a refusal, or with a plain acknowledgement, writes the same events.
      if (call.timedOut || call.isRefused) return call;
      if (answerOf(choices, call) === undefined) return { ...call, isRefused: true };
      // Where `false` refuses writes, a correct system that has refused a cas answers `false` as well.
      if (call.f === "cas" && call.result === false && choices.refusal === "false")
        return { ...call, isRefused: true };
      const showsResult = queries.has(call.f) || call.f === "cas" || choices.acknowledgement === "changed";
      return showsResult ? call : { ...call, result: undefined };
    },
  };
}

/** Undefined for the type `fail`. */
function answerOf({ acknowledgement, refusal, mismatch }: Choices, call: TrueCall): Json | undefined {
  if (call.isRefused) {
    // These answers would be data: what a query has found, or that a cas has found another value.
    const isTaken = queries.has(call.f) || (call.f === "cas" && refusal === "false");
    return refusal === "fail" || isTaken ? undefined : refusals[refusal];
  }
  if (queries.has(call.f)) return call.result;
  if (call.f === "cas" && call.result === false) return mismatch === "fail" ? undefined : false;
  return { echo: call.argument, nil: null, true: true, OK: "OK", changed: call.result }[acknowledgement];
}

function written(choices: Choices, call: TrueCall, plain: Json): Written {
  const name = choices.keysAreNumbers ? call.object : ["x", "y", "z"][call.object]!;
  const fieldsAt = (place: "field" | "beside"): Record<string, Json> => ({
    ...(choices.key === place && { [choices.keyField]: name }),
    ...(choices.node === place && { node: nodeOf(call) }),
  });
  const value =
    choices.valueField === undefined ? plain : { ...fieldsAt("field"), [choices.valueField]: plain };
  return { value: choices.key === "pair" ? [name, value] : value, beside: fieldsAt("beside") };
}

function readingOf(choices: Choices, { mayAnswerChanged = false }: Vocabulary): TrueReading {
  const { key, keyField, valueField, acknowledgement, refusal } = choices;
  const stated = new Set<Json>(refusal === "fail" ? [] : [refusals[refusal]]);
  // This is how to state that a set's `true` only acknowledges.
  if (mayAnswerChanged && acknowledgement === "true") stated.add(false);
  return {
    key: key === "none" || key === "pair" ? key : `:${keyField}`,
    ...(valueField !== undefined && { value: `:${valueField}` }),
    refusals: [...stated],
  };
}
