import type { Json } from "../../../../model/index.ts";
import type { SoundObject } from "./sound-histories.ts";

/** The shares of a history at which a fault begins and ends. */
export const faultSpans: Readonly<Record<"early" | "late" | "gross", readonly [from: number, to: number]>> = {
  early: [0.01, 0.02],
  late: [0.98, 0.99],
  gross: [0.8, 1],
};

/** Of so many operations within the fault, a lagging replica applies only one. */
const appliedOneIn = 2;

/**
 * An object that breaks for a part of its history. It then lets nobody wait, and answers from a replica that
 * began empty and misses every other call.
 */
export function faulty(
  make: () => SoundObject,
  operations: number,
  [from, to]: readonly [number, number],
): SoundObject {
  const [object, replica] = [make(), make()];
  const responses = new Map<string, Json>();
  let [begun, applied] = [0, 0];
  return {
    ...object,
    ask: (client, last, fresh, random) => object.ask(client, last, (begun = fresh), random),
    apply(call) {
      const response = object.apply(call);
      if (begun < from * operations || begun > to * operations) return response;
      if (object.isNeverLate === true) return response === undefined ? call.value : response;
      const key = JSON.stringify([call.f, call.value]);
      if (applied++ % appliedOneIn === 0) responses.set(key, replica.apply(call)!);
      return responses.has(key) ? responses.get(key) : response;
    },
  };
}
