import type { SoundObject } from "./sound-histories.ts";

/** The shares of a history at which a fault begins and ends. */
export const faultSpans: Readonly<Record<"early" | "late" | "gross", readonly [from: number, to: number]>> = {
  early: [0.01, 0.11],
  late: [0.89, 0.99],
  gross: [0.5, 1],
};

/**
 * An object that breaks for a part of its history. If clients wait for each other, each then has an object of its
 * own. Otherwise they are answered by a replica that began empty, and misses every other call.
 */
export function faulty(
  make: () => SoundObject,
  operations: number,
  [from, to]: readonly [number, number],
): SoundObject {
  const [object, replica] = [make(), make()];
  const [own, asked] = [new Map<number, SoundObject>(), new Map<number, SoundObject>()];
  let [isBroken, applied] = [false, 0];
  return {
    ...object,
    ask(client, last, fresh, random) {
      isBroken = from * operations <= fresh && fresh <= to * operations;
      asked.set(client, isBroken && object.isNeverLate ? own.getOrInsertComputed(client, make) : object);
      return asked.get(client)!.ask(client, last, fresh, random);
    },
    apply(call) {
      if (asked.get(call.client) !== object) return asked.get(call.client)!.apply(call) ?? call.value;
      const response = object.apply(call);
      return isBroken && !object.isNeverLate && applied++ % 2 === 0 ? replica.apply(call) : response;
    },
  };
}
