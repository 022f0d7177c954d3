import { omitUndefined } from "../../../support/collections.ts";
import type { EncodedValue } from "../states/value-codec.ts";
import { describeKind } from "./counterexample.ts";
import type { Trace } from "./trace.ts";

type EncodedRecord = { readonly [name: string]: EncodedValue };

/**
 * The counterexample in Apalache's Informal Trace Format (ADR 15). Identities become strings. Each state but
 * the first names the step that led to it:
 *
 *     { "#meta": { index: 1, action: "Elect", parameters: ["s1"] }, epoch: { "#bigint": "2" } }
 */
export function itfOf({ model, counterexample }: Trace): object {
  const { steps, loop } = counterexample;
  const initial = counterexample.initial as EncodedRecord;
  const states: object[] = [{ "#meta": { index: 0 }, ...itfRecord(initial) }];
  for (const { action, parameters, state } of steps) {
    const meta = { index: states.length, action, parameters: parameters.map(itfValue) };
    states.push({ "#meta": meta, ...itfRecord(state as EncodedRecord) });
  }

  return omitUndefined({
    "#meta": {
      format: "ITF",
      "format-description": "https://apalache-mc.org/docs/adr/015adr-trace.html",
      description: `${model}: ${describeKind(counterexample)}`,
    },
    params: [],
    vars: Object.keys(initial),
    // This format has no place for steps after the loop, which a path that was made by hand may have.
    loop: loop && counterexample.length > steps.length ? successorOfLast(loop.at, steps.length) : undefined,
    states,
  });
}

/**
 * The index of the state that follows the last one. Our path already ends with the loop's first state, so the
 * second one comes next: A B C B continues with C. If the loop has no steps, the last state follows itself.
 */
function successorOfLast(firstOfLoop: number, last: number): number {
  return Math.min(firstOfLoop + 1, last);
}

/** Translates the tags of `EncodedValue`, such as "#id" and "#set", to those of the format. */
function itfValue(encoded: EncodedValue): unknown {
  if (typeof encoded === "number") return itfLiteral(String(encoded));
  // The format has no null, so it becomes a string.
  if (encoded === null) return "null";
  if (typeof encoded !== "object") return encoded;
  if (Array.isArray(encoded)) return (encoded as readonly EncodedValue[]).map(itfValue);
  const record = encoded as EncodedRecord;
  if (typeof record["#id"] === "string") return record["#id"];
  if (typeof record["#literal"] === "string") return itfLiteral(record["#literal"]);
  if (Array.isArray(record["#set"])) return { "#set": (record["#set"] as EncodedValue[]).map(itfValue) };
  if (Array.isArray(record["#map"])) {
    const entries = record["#map"] as readonly (readonly [EncodedValue, EncodedValue])[];
    return { "#map": entries.map(([key, value]) => [itfValue(key), itfValue(value)]) };
  }
  return itfRecord(record);
}

/** The format's only numbers are integers: "-3" and "7n" fit, "1.5" does not. */
function itfLiteral(literal: string): object {
  return /^-?\d+n?$/.test(literal) ? { "#bigint": literal.replace("n", "") } : { "#unserializable": literal };
}

function itfRecord(record: EncodedRecord): object {
  return Object.fromEntries(Object.entries(record).map(([name, value]) => [name, itfValue(value)]));
}
