import { expect, test } from "vitest";
import { Random } from "../../model/index.ts";
import { checkPartial } from "./partial/check.ts";
import { legalSteps, randomMoves } from "./testing/scripts/random-scripts.ts";
import { ScriptedHistory } from "./testing/scripts/scripted-history.ts";

test.each(["3.8.6", "3.9.6"])(
  "the facts of a correct %s never contradict each other, whatever the history lacks",
  (release) => {
    for (let seed = 0; seed < 300; seed++) {
      const steps = legalSteps(randomMoves(new Random(seed), "any"), release).flat();
      const { events, ensemble } = new ScriptedHistory(steps, release);
      for (const logged of [undefined, ensemble.log])
        expect(
          checkPartial(events, { hasOneClock: true, logged }).flatMap(({ findings }) => findings),
          steps.join("\n"),
        ).toEqual([]);
    }
  },
);
