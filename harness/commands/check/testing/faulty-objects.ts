import type { Json, Random } from "../../../../model/index.ts";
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

/** In the second half of its history, a call gets the response to a random equal call of the first half. */
export function withOldAnswers(object: SoundObject, operations: number): SoundObject {
  const earlier = new Map<string, Json[]>();
  let dice: Random | undefined;
  return {
    ask(client, last, fresh, random) {
      if (fresh > operations / 2) dice = random;
      return object.ask(client, last, fresh, random);
    },
    apply(call) {
      const [response, old] = [
        object.apply(call)!,
        earlier.getOrInsert(JSON.stringify([call.f, call.value]), []),
      ];
      if (dice === undefined) old.push(response);
      return dice === undefined || old.length === 0 ? response : dice.pick(old);
    },
  };
}
