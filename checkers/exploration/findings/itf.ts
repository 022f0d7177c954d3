import type { EncodedValue } from "../states/value-codec.ts";
import { describeKind, type Counterexample } from "./counterexample.ts";
import type { Trace } from "./trace.ts";

/** The counterexample in Apalache's Informal Trace Format (ADR 15). Identities become strings. */
export function itfOf(trace: Trace): object {
  const { initial, steps } = trace.counterexample;
  const states = [initial, ...steps.map(({ state }) => state)];
  return {
    "#meta": {
      format: "ITF",
      "format-description": "https://apalache-mc.org/docs/adr/015adr-trace.html",
      description: `${trace.model}: ${describeKind(trace.counterexample)}`,
    },
    params: [],
    vars: Object.keys(states[0] as object),
    ...(trace.counterexample.loop === undefined ? {} : { loop: successorOfLast(trace.counterexample) }),
    states: states.map((state, index) => {
      // Each state names the step that led to it. The initial state has none.
      const step = steps[index - 1];
      const meta =
        step === undefined
          ? { index }
          : { index, action: step.action, parameters: step.parameters.map(itfValue) };
      return { "#meta": meta, ...itfRecord(state as { readonly [name: string]: EncodedValue }) };
    }),
  };
}

/**
 * The index of the state that follows the last one. Our path already ends with the loop's first state, so the
 * second one comes next: A B C B continues with C. If the loop has no steps, the last state follows itself.
 */
function successorOfLast({ loop, steps }: Counterexample): number {
  return Math.min((loop?.at ?? 0) + 1, steps.length);
}

function itfValue(encoded: EncodedValue): unknown {
  if (typeof encoded === "number") return itfLiteral(String(encoded));
  // The format has no null, so it becomes a string.
  if (encoded === null) return "null";
  if (typeof encoded !== "object") return encoded;
  if (Array.isArray(encoded)) return (encoded as readonly EncodedValue[]).map(itfValue);
  const record = encoded as { readonly [name: string]: EncodedValue };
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

function itfRecord(record: { readonly [name: string]: EncodedValue }): object {
  return Object.fromEntries(Object.entries(record).map(([name, value]) => [name, itfValue(value)]));
}
