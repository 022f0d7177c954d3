import { expect, test } from "vitest";
import { Random } from "../../model/index.ts";
import { sized } from "../../model/testing/index.ts";
import { checkPartial } from "./partial/check.ts";
import { HistoryWindow } from "./partial/window.ts";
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

test.each(["3.8.6", "3.9.6"])("a correct %s holds, whenever a window forgets", (release) => {
  for (let seed = 0; seed < sized(150, 3000); seed++) {
    const random = new Random(seed);
    const steps = legalSteps(randomMoves(random, seed % 2 === 0 ? "none" : "any"), release).flat();
    const { events } = new ScriptedHistory(steps, release);
    for (const size of [16, 40, 80]) {
      const window = new HistoryWindow(size);
      for (const event of events) {
        window.add(event);
        if (!random.chance(0.15) && event !== events.at(-1)) continue;
        const verdicts = checkPartial(window.events, { hasOneClock: true });
        expect(
          verdicts.flatMap(({ findings }) => findings),
          steps.join("\n"),
        ).toEqual([]);
        window.forget();
      }
    }
  }
});
