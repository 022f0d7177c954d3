import type { Json } from "../../json.ts";
import type { Call, RecordedCall } from "../specification.ts";

/**
 * Refuses a call whose name is not one of these, or whose response or argument has the wrong form for its
 * name.
 */
export function refusal(call: Call, names: readonly string[]): string | undefined {
  if (!names.includes(call.f))
    return `there is no operation ${JSON.stringify(call.f)}, only ${names.join(", ")}`;
  const form = forms[call.f];
  return form === undefined ? undefined : form(call);
}

const aPair = (value: Json): boolean => Array.isArray(value) && value.length === 2;

const forms: { readonly [f: string]: (call: Call) => string | undefined } = {
  // With Jepsen's independent keys, a read has the value [key, nil]. Such a history covers many registers.
  read: (call) =>
    Array.isArray(call.argument)
      ? `read takes no argument, not ${JSON.stringify(call.argument)}; is this a history of several keys?`
      : undefined,
  cas: (call) =>
    aPair(call.argument) ? undefined : `cas needs [old, new], not ${JSON.stringify(call.argument)}`,
  contains: (call) =>
    call.result === undefined || typeof call.result === "boolean"
      ? undefined
      : `contains answers true or false, not ${JSON.stringify(call.result)}`,
};

/** For `read` of collections. */
export function refuseNoList(call: Call): string | undefined {
  if (call.f !== "read" || call.result === undefined || Array.isArray(call.result)) return undefined;
  return `read answers the list of all elements, not ${JSON.stringify(call.result)}`;
}

/**
 * The calls, minus each `put` that was answered `false` because the container was full. Such a call says no
 * more than a failed one.
 */
export function withoutRefused<Recorded extends RecordedCall>(
  calls: readonly Recorded[],
  put: string,
): readonly Recorded[] {
  const isRefused = ({ f, argument, result }: Recorded): boolean =>
    f === put && result === false && argument !== false;
  return calls.some(isRefused) ? calls.filter((call) => !isRefused(call)) : calls;
}
