import { faultSpans, faulty } from "../../commands/check/testing/faulty-objects.ts";
import type { SoundObject } from "../../commands/check/testing/sound-histories.ts";
import { soundTypes } from "../../commands/check/testing/sound-objects.ts";
import { namesOf, typeRow } from "./object-rows.ts";
import type { Row } from "./row.ts";

/** Each type with timeouts and a fault. Refuting is the dear direction of a search. */
export const illegalRows: readonly Row[] = soundTypes.flatMap((type) =>
  [...namesOf(type), ...(type.as[0] === "cas-register" ? ["zookeeper-register"] : [])].flatMap((as) =>
    Object.entries(faultSpans).map(([when, span]): Row => {
      const what = `${type.what}, ${when} fault`;
      const make = (size: number): SoundObject => faulty(type.make, size, span);
      // Where values repeat, the writes without a response can explain a short fault.
      const exits = when !== "gross" && /repeat|compare-and-set/.test(type.what) ? [0, 1] : [1];
      return { ...typeRow({ ...type, what }, as, 2, make), size: 10_000, exits };
    }),
  ),
);
