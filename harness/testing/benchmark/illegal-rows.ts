import { faultSpans, faulty, withOldAnswers } from "../../commands/check/testing/faulty-objects.ts";
import type { SoundObject } from "../../commands/check/testing/sound-histories.ts";
import { type SoundType, soundTypes } from "../../commands/check/testing/sound-objects.ts";
import { namesOf, typeRow } from "./object-rows.ts";
import type { Row } from "./row.ts";

/** A further type to check each of these objects as. */
const furtherNames: Readonly<Record<string, string>> = {
  "a register with compare-and-set": "zookeeper-register",
  "a queue whose values repeat": "recipe-queue",
};

/** With more clients, the calls without a response can explain even the gross fault of the replica. */
const clientsMaxOf: Readonly<Record<string, number>> = {
  "zookeeper-register": 3,
  "a register whose values repeat": 4,
  mutex: 5,
};

/** Each type with timeouts and a fault. Refuting is the dear direction of a search. */
export const illegalRows: readonly Row[] = soundTypes.flatMap((type) =>
  [namesOf(type), furtherNames[type.what] ?? []]
    .flat()
    .flatMap((as) => [
      ...replicaRows(type, as),
      ...(type.make().isNeverLate ? [] : [oldAnswersRow(type, as)]),
    ]),
);

function replicaRows(type: SoundType, as: string): Row[] {
  return Object.entries(faultSpans).map(([when, span]) => {
    const what = `${type.what}, ${when} fault`;
    const make = (size: number): SoundObject => faulty(type.make, size, span);
    // Where values repeat, the writes without a response can explain a short fault.
    const exits = when !== "gross" && /repeat|compare-and-set/.test(type.what) ? [0, 1] : [1];
    const clientsMax = clientsMaxOf[as] ?? clientsMaxOf[type.what];
    return { ...typeRow({ ...type, what }, as, 2, make, clientsMax), size: 10_000, exits };
  });
}

function oldAnswersRow(type: SoundType, as: string): Row {
  const what = `${type.what}, gross fault of old answers`;
  const make = (size: number): SoundObject => withOldAnswers(type.make(), size);
  return { ...typeRow({ ...type, what }, as, 2, make), size: 10_000, exits: [1] };
}
