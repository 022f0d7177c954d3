import assert from "node:assert/strict";
import { test } from "vitest";
import { readEvents } from "../history/read-events.ts";
import { ScriptedHistory } from "../testing/scripts/scripted-history.ts";
import { simulatedHistory } from "../testing/simulated-history.ts";
import { replayHistory } from "./replay.ts";

/*
 * Most of what the replay knows about unanswered writes only makes it try the right explanation first. No
 * verdict on a short history shows that this is broken, but a long one would run out of attempts. So the work
 * is counted exactly. After a deliberate change, copy the new figures.
 */
const table = [
  // seed, steps, lost connections in 1000 steps. Each seed was kept because it reaches a rule that the
  // earlier ones do not.
  [1, 300, 300, { attempts: 1, options: 10, inferred: 17, exact: 9, spent: 93 }],
  [3, 150, 400, { attempts: 1, options: 2, inferred: 4, exact: 2, spent: 63 }],
  [4, 300, 300, { attempts: 1, options: 14, inferred: 15, exact: 7, spent: 78 }],
  [5, 2400, 80, { attempts: 1, options: 12, inferred: 48, exact: 24, spent: 815 }],
  [6, 150, 400, { attempts: 1, options: 8, inferred: 5, exact: 4, spent: 57 }],
  [7, 300, 300, { attempts: 1, options: 4, inferred: 11, exact: 3, spent: 101 }],
  [9, 150, 400, { attempts: 1, options: 6, inferred: 8, exact: 3, spent: 62 }],
  [12, 150, 400, { attempts: 2, options: 15, inferred: 9, exact: 5, spent: 61 }],
  [16, 300, 300, { attempts: 3, options: 6, inferred: 14, exact: 9, spent: 72 }],
  [23, 300, 150, { attempts: 1, options: 6, inferred: 15, exact: 5, spent: 115 }],
  [25, 300, 300, { attempts: 1, options: 2, inferred: 11, exact: 5, spent: 104 }],
  [28, 300, 300, { attempts: 2, options: 20, inferred: 13, exact: 6, spent: 111 }],
  [31, 300, 300, { attempts: 3, options: 6, inferred: 10, exact: 5, spent: 31 }],
  [33, 150, 400, { attempts: 1, options: 7, inferred: 6, exact: 2, spent: 45 }],
  [34, 300, 300, { attempts: 5, options: 13, inferred: 14, exact: 4, spent: 96 }],
  [41, 300, 150, { attempts: 1, options: 4, inferred: 6, exact: 4, spent: 117 }],
  [44, 300, 150, { attempts: 1, options: 2, inferred: 11, exact: 7, spent: 117 }],
  [45, 2400, 80, { attempts: 3, options: 29, inferred: 52, exact: 29, spent: 400 }],
  [46, 300, 300, { attempts: 6, options: 18, inferred: 13, exact: 7, spent: 26 }],
  [47, 300, 150, { attempts: 1, options: 4, inferred: 8, exact: 2, spent: 108 }],
  [51, 150, 400, { attempts: 2, options: 10, inferred: 6, exact: 2, spent: 52 }],
  [53, 300, 150, { attempts: 1, options: 6, inferred: 13, exact: 7, spent: 109 }],
  [55, 300, 300, { attempts: 1, options: 10, inferred: 15, exact: 6, spent: 101 }],
  [65, 300, 150, { attempts: 1, options: 0, inferred: 9, exact: 5, spent: 116 }],
  [66, 150, 400, { attempts: 1, options: 5, inferred: 9, exact: 4, spent: 56 }],
  [70, 300, 300, { attempts: 3, options: 17, inferred: 7, exact: 2, spent: 93 }],
  [72, 150, 400, { attempts: 6, options: 16, inferred: 8, exact: 3, spent: 61 }],
  [73, 300, 300, { attempts: 1, options: 17, inferred: 15, exact: 6, spent: 90 }],
  [74, 300, 150, { attempts: 1, options: 4, inferred: 12, exact: 4, spent: 104 }],
  [78, 150, 400, { attempts: 1, options: 2, inferred: 4, exact: 2, spent: 52 }],
  [84, 150, 400, { attempts: 1, options: 16, inferred: 11, exact: 4, spent: 49 }],
  [92, 300, 150, { attempts: 1, options: 8, inferred: 9, exact: 5, spent: 113 }],
  [99, 150, 400, { attempts: 1, options: 6, inferred: 7, exact: 6, spent: 57 }],
  [100, 300, 300, { attempts: 1, options: 10, inferred: 10, exact: 4, spent: 88 }],
  [106, 300, 300, { attempts: 1, options: 2, inferred: 11, exact: 6, spent: 103 }],
  [107, 300, 150, { attempts: 1, options: 4, inferred: 6, exact: 2, spent: 115 }],
  [121, 300, 300, { attempts: 1, options: 11, inferred: 11, exact: 4, spent: 102 }],
  [125, 2400, 80, { attempts: 1, options: 23, inferred: 45, exact: 25, spent: 812 }],
  [126, 150, 400, { attempts: 2, options: 4, inferred: 4, exact: 2, spent: 43 }],
  [145, 300, 300, { attempts: 1, options: 17, inferred: 10, exact: 4, spent: 99 }],
  [149, 300, 150, { attempts: 1, options: 0, inferred: 12, exact: 4, spent: 118 }],
  [166, 300, 300, { attempts: 1, options: 13, inferred: 14, exact: 5, spent: 100 }],
  [170, 300, 150, { attempts: 1, options: 8, inferred: 9, exact: 3, spent: 109 }],
  [172, 300, 300, { attempts: 1, options: 6, inferred: 15, exact: 8, spent: 95 }],
  [190, 300, 300, { attempts: 5, options: 13, inferred: 14, exact: 6, spent: 96 }],
  [212, 300, 150, { attempts: 1, options: 2, inferred: 4, exact: 4, spent: 116 }],
  [217, 300, 300, { attempts: 1, options: 9, inferred: 15, exact: 7, spent: 95 }],
  [218, 300, 150, { attempts: 1, options: 8, inferred: 7, exact: 5, spent: 119 }],
  [225, 150, 400, { attempts: 1, options: 10, inferred: 10, exact: 4, spent: 48 }],
  [235, 300, 300, { attempts: 2, options: 27, inferred: 19, exact: 10, spent: 95 }],
  [273, 150, 400, { attempts: 1, options: 13, inferred: 8, exact: 4, spent: 50 }],
  [298, 300, 300, { attempts: 1, options: 9, inferred: 10, exact: 6, spent: 103 }],
  [313, 300, 300, { attempts: 3, options: 30, inferred: 15, exact: 6, spent: 92 }],
  [318, 150, 400, { attempts: 1, options: 12, inferred: 10, exact: 6, spent: 56 }],
  [345, 150, 400, { attempts: 1, options: 9, inferred: 10, exact: 7, spent: 63 }],
  [349, 300, 300, { attempts: 1, options: 6, inferred: 11, exact: 5, spent: 101 }],
  [374, 300, 150, { attempts: 1, options: 6, inferred: 10, exact: 5, spent: 111 }],
  [375, 150, 400, { attempts: 1, options: 6, inferred: 10, exact: 5, spent: 45 }],
  [376, 300, 300, { attempts: 1, options: 14, inferred: 14, exact: 7, spent: 95 }],
  [388, 300, 300, { attempts: 1, options: 6, inferred: 16, exact: 7, spent: 99 }],
  [400, 300, 300, { attempts: 2, options: 11, inferred: 14, exact: 6, spent: 102 }],
  [433, 300, 300, { attempts: 1, options: 17, inferred: 15, exact: 9, spent: 99 }],
  [485, 2400, 80, { attempts: 1, options: 21, inferred: 59, exact: 25, spent: 826 }],
  [493, 300, 300, { attempts: 2, options: 7, inferred: 13, exact: 4, spent: 88 }],
  [522, 150, 400, { attempts: 1, options: 6, inferred: 6, exact: 3, spent: 53 }],
  [525, 2400, 80, { attempts: 1, options: 21, inferred: 59, exact: 25, spent: 816 }],
  [529, 300, 300, { attempts: 3, options: 11, inferred: 8, exact: 4, spent: 94 }],
  [607, 300, 300, { attempts: 1, options: 14, inferred: 16, exact: 8, spent: 89 }],
  [645, 2400, 80, { attempts: 1, options: 38, inferred: 43, exact: 25, spent: 814 }],
  [765, 2400, 80, { attempts: 1, options: 19, inferred: 43, exact: 21, spent: 832 }],
  [845, 2400, 80, { attempts: 3, options: 22, inferred: 52, exact: 26, spent: 183 }],
  [895, 300, 300, { attempts: 1, options: 14, inferred: 13, exact: 7, spent: 112 }],
  [920, 300, 150, { attempts: 1, options: 6, inferred: 8, exact: 6, spent: 112 }],
  [1009, 300, 300, { attempts: 1, options: 28, inferred: 20, exact: 7, spent: 91 }],
  [1091, 300, 150, { attempts: 1, options: 2, inferred: 8, exact: 3, spent: 113 }],
  [1303, 300, 300, { attempts: 5, options: 6, inferred: 10, exact: 4, spent: 51 }],
  [1418, 300, 150, { attempts: 1, options: 2, inferred: 9, exact: 4, spent: 112 }],
  [1566, 150, 400, { attempts: 1, options: 2, inferred: 9, exact: 5, spent: 55 }],
  [1585, 300, 300, { attempts: 2, options: 11, inferred: 13, exact: 7, spent: 101 }],
  [1607, 300, 150, { attempts: 1, options: 5, inferred: 6, exact: 2, spent: 115 }],
  [1670, 300, 150, { attempts: 1, options: 8, inferred: 16, exact: 7, spent: 111 }],
  [1714, 300, 300, { attempts: 1, options: 8, inferred: 14, exact: 8, spent: 105 }],
  [1765, 2400, 80, { attempts: 2, options: 34, inferred: 46, exact: 23, spent: 863 }],
  [1918, 300, 300, { attempts: 1, options: 19, inferred: 15, exact: 5, spent: 104 }],
] as const;

for (const [seed, steps, losses, expected] of table) {
  const events = simulatedHistory({ seed: 7919 * seed, steps, losses, expiries: 40 });
  test(`the replay explains a legal history with no more work than before: seed ${seed}`, () => {
    const { contradictions, unrequested, attempts, choices, inferredWrites, inferredExpiries, costInSteps } =
      replayHistory(readEvents(events));
    assert.deepEqual([contradictions.length, unrequested.length], [0, 0]);
    const inferred = [...inferredWrites, ...inferredExpiries];
    const figures = {
      attempts,
      options: choices.points.reduce((sum, { options }) => sum + options, 0),
      inferred: inferred.length,
      exact: inferred.filter(({ position }) => position.precision !== "order-only").length,
      spent: costInSteps,
    };
    assert.deepEqual(figures, expected);
  });
}

test.each([
  [2, true],
  [4, false],
  [5, false],
])("with %i attempts for four explanations, a contradiction is doubtful: %s", (attemptsMax, isDoubtful) => {
  const either = (path: string): string[] => [
    `c1 create ${path} x -> lost`,
    `c2 create ${path} y -> lost`,
    `c3 create ${path}`,
  ];
  const wrong = "c3 exists /d -> NoNode";
  const { events } = new ScriptedHistory(["c3 create /d", ...either("/d/a"), ...either("/d/b"), wrong]);
  const { contradictions, attempts, unexplainedPath } = replayHistory(readEvents(events), { attemptsMax });
  assert.deepEqual(
    [contradictions.map((each) => each.isDoubtful), attempts, unexplainedPath],
    [[isDoubtful], attemptsMax, undefined],
  );
});
