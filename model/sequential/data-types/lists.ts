import type { Json } from "../../json.ts";
import { type MutableObject, stepInPlace } from "../in-place.ts";
import { type LastWrite, withProjections } from "../projections.ts";
import type { SequentialSpecification } from "../specification.ts";
import { canonicalJson } from "../../key-order.ts";
import { identityOf } from "./collections.ts";
import { refusal, refuseNoList, withNilAs } from "./refusal.ts";

/** A list that grows at its end: `append v`, `read` -> every element in order. */
export function appendList(initial: readonly Json[] = []): SequentialSpecification<readonly Json[]> {
  return {
    name: "append-list",
    dataType: "append-list",
    forms: { readsLists: true },
    interpret: (recorded) => withNilAs(recorded, "read", []),
    refuse: (call) => refusal(call, ["append", "read"]) ?? refuseNoList(call),
    initial,
    key: canonicalJson,
    step: withProjections(stepInPlace(mutableList), lastAppend),
    readOnly: (call) => call.f === "read",
    effect: (call) => (call.f === "append" ? "total" : undefined),
    describeState: canonicalJson,
  };
}

const lastAppend: LastWrite<readonly Json[]> = {
  kind: "last write",
  isWrite: ({ f }) => f === "append",
  readBy({ f, result }) {
    if (f !== "read" || !Array.isArray(result)) return undefined;
    const last = result.length === 0 ? undefined : identityOf(result.at(-1) as Json);
    return (append, initial) =>
      append ? identityOf(append.argument) === last : initial.length === result.length;
  },
};

function mutableList(state: readonly Json[]): MutableObject<readonly Json[]> {
  const values = [...state];
  const isWhole = (read: Json): boolean =>
    Array.isArray(read) &&
    read.length === values.length &&
    values.every((value, position) => identityOf(value) === identityOf(read[position] as Json));

  return {
    apply({ f, argument, result }) {
      if (f !== "append") return f === "read" && (result === undefined || isWhole(result));
      values.push(argument);
      return true;
    },
    snapshot: () => [...values],
  };
}

/**
 * A source of unique ids: `generate` -> an id never given before, or null for none. The state is what was
 * given, as JSON.
 */
export function uniqueIds(initial: readonly string[] = []): SequentialSpecification<readonly string[]> {
  return {
    name: "unique-ids",
    forms: {},
    refuse: (call) => refusal(call, ["generate"]),
    initial,
    key: (state) => state.join(","),
    step: (state, call) => {
      if (call.f !== "generate") return [];
      if (call.result === undefined || call.result === null) return [state];
      const id = canonicalJson(call.result);
      return state.includes(id) ? [] : [[...state, id].sort()];
    },
    partition: (call) => (call.result === undefined ? "unanswered" : canonicalJson(call.result)),
    describeState: (state) => `${state.length} ids given`,
  };
}
