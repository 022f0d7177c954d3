import { InputError } from "../../../../model/errors.ts";
import type { CallForms } from "../../../../model/index.ts";
import type { PairedHistory } from "../operations.ts";
import { roleOf } from "./functions.ts";
import { lockNamesOf } from "./lock-names.ts";
import { lockRequestsOf } from "./lock-requests.ts";
import {
  type Likelihood,
  type Reading,
  type Responses,
  type StatedReading,
  leastLikely,
  literalReading,
} from "./reading.ts";
import { ResponseTallies, statedResponses } from "./refusals.ts";
import { type Layout, layoutsOf, provesPairs, unpackerOf } from "./value-fields.ts";

/**
 * The readings that fit a history and what was stated, the likeliest first. A type without `forms` is a user's,
 * so nothing is inferred about it but Jepsen's independent keys.
 * Throws InputError if what was stated does not fit. O(events).
 */
export function readingsOf(
  history: PairedHistory,
  forms: CallForms | undefined,
  stated: StatedReading,
  mayHavePairs: boolean = true,
): readonly Reading[] {
  refuseUnused(forms ?? {}, stated);
  const given = stated.refusals && {
    ...statedResponses(history.events.functions, stated.refusals),
    likelihood: "likely" as const,
  };
  if (forms === undefined) {
    const key = stated.key ?? (mayHavePairs && provesPairs(history) ? "pair" : "none");
    return [{ ...literalReading, ...given, key, value: stated.value }];
  }

  const places = forms.isLock
    ? lockNamesOf(history, forms, stated)
    : layoutsOf(history, forms, stated, mayHavePairs);
  const responses = given === undefined ? responsesIn(history, forms, places[0]!) : [given];
  return responses.flatMap((response) =>
    places.map((place) => ({ ...place, ...response, likelihood: leastLikely(place, response) })),
  );
}

function refuseUnused({ isLock, hasOwners }: CallForms, { key, owner, value }: StatedReading): void {
  if (owner !== undefined && !hasOwners)
    throw new InputError("--owner: this type has no owners", "leave it out");
  if (value !== undefined && isLock)
    throw new InputError("--value: a lock has no value", "use --key or --owner");
  if (key === "value" && !isLock)
    throw new InputError(
      "--key value: only the value of a call on a lock can be its key",
      "use pair, or a field",
    );
}

function responsesIn(
  history: PairedHistory,
  forms: CallForms,
  layout: Layout,
): readonly (Responses & { readonly likelihood: Likelihood })[] {
  const tallies = new ResponseTallies();
  if (forms.isLock) {
    for (const { f, asked, result } of lockRequestsOf(history)) tallies.add(f, asked.value ?? null, result);
    return tallies.readings(forms);
  }

  const { events, invocations } = history;
  const unpacker = unpackerOf(layout, forms, history);
  const canBeRefused = events.functions.map((f) => roleOf(f) !== undefined && roleOf(f) !== "read");
  for (let at = 0; at < invocations.length; at++) {
    const position = invocations[at]!;
    if (!canBeRefused[events.functionIdAt(position)]) continue;
    const [f, asked, answered] = [
      events.functionAt(position),
      events.valueAt(position),
      history.resultAt(position),
    ];
    // A call without its key is refused when the history is read.
    const key = unpacker.keyOf(asked);
    if (key === undefined) continue;
    const argument = unpacker.argumentIn(asked);
    const result = answered === undefined ? answered : unpacker.resultIn(answered, key, position);
    tallies.add(f, argument, result);
  }
  return tallies.readings(forms);
}
