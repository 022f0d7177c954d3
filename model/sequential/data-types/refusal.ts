import type { Json } from "../../json.ts";
import type { Call, RecordedCall } from "../specification.ts";

/* A specification's `refuse` rejects a malformed call. These return the reason, or undefined for a valid call. */

/** Refuses a call whose name is not one of these, or whose argument or response has the wrong form. */
export function refusal(call: Call, names: readonly string[]): string | undefined {
  if (!names.includes(call.f))
    return `there is no operation ${JSON.stringify(call.f)}, only ${names.join(", ")}`;

  const { f, argument, result } = call;
  // With Jepsen's independent keys, a read has the value [key, nil]. Such a history covers many registers.
  if (f === "read" && Array.isArray(argument))
    return `read takes no argument, not ${JSON.stringify(argument)}; is this a history of several keys?`;
  if (f === "cas" && !isPair(argument)) return `cas needs [old, new], not ${JSON.stringify(argument)}`;
  if (f === "contains" && result !== undefined && typeof result !== "boolean")
    return `contains answers true or false, not ${JSON.stringify(result)}`;
  return undefined;
}

function isPair(value: Json): boolean {
  return Array.isArray(value) && value.length === 2;
}

/** Refuses a `read` of a collection whose response is not a list. */
export function refuseNoList(call: Call): string | undefined {
  if (call.f !== "read" || Array.isArray(call.result ?? [])) return undefined;
  return `read answers the list of all elements, not ${JSON.stringify(call.result)}`;
}

/** Refuses to insert null into a container. Its removal could not be told from that of an empty container. */
export function refuseNullElement({ f, argument }: Call, insertion: string): string | undefined {
  if (f !== insertion || argument !== null) return undefined;
  return `${insertion} needs a value other than null, because the response null means "empty"`;
}

/**
 * The calls, with `empty` in place of each response nil to `f`. Many stores answer nil for an object that
 * nobody has written yet.
 */
export function withNilAs<Recorded extends RecordedCall>(
  calls: readonly Recorded[],
  f: string,
  empty: Json,
): readonly Recorded[] {
  const isNil = (call: Recorded): boolean => call.result === null && call.f === f;
  return calls.some(isNil) ? calls.map((call) => (isNil(call) ? { ...call, result: empty } : call)) : calls;
}
