import assert from "node:assert/strict";
import { test } from "vitest";
import { readEvents } from "../history/read-events.ts";
import { simulatedHistory } from "../testing/simulated-history.ts";
import { replayHistory } from "./replay.ts";

/*
 * Most of what the replay knows about unanswered writes only makes it try the right explanation first. No verdict on a short
 * history shows that this is broken, but a long one would run out of attempts. So the work is counted exactly. After a
 * deliberate change, copy the new figures.
 */
const table = [
  // seed, steps, lost connections in 1000 steps
  [1, 250, 200, { attempts: 1, options: 0, inferred: 7, exact: 3, spent: 94 }],
  [2, 250, 200, { attempts: 1, options: 0, inferred: 5, exact: 1, spent: 101 }],
  [3, 250, 200, { attempts: 1, options: 0, inferred: 13, exact: 8, spent: 96 }],
  [4, 250, 200, { attempts: 1, options: 6, inferred: 9, exact: 6, spent: 97 }],
  [5, 250, 200, { attempts: 1, options: 0, inferred: 6, exact: 3, spent: 92 }],
  [6, 250, 200, { attempts: 1, options: 0, inferred: 5, exact: 4, spent: 97 }],
  [7, 250, 200, { attempts: 1, options: 0, inferred: 4, exact: 2, spent: 87 }],
  [8, 250, 200, { attempts: 1, options: 0, inferred: 8, exact: 4, spent: 88 }],
  [9, 250, 200, { attempts: 2, options: 11, inferred: 11, exact: 6, spent: 103 }],
  [10, 250, 200, { attempts: 1, options: 2, inferred: 7, exact: 2, spent: 97 }],
  [11, 250, 200, { attempts: 1, options: 10, inferred: 8, exact: 4, spent: 96 }],
  [12, 250, 200, { attempts: 1, options: 12, inferred: 9, exact: 5, spent: 91 }],
  [13, 500, 100, { attempts: 1, options: 4, inferred: 10, exact: 9, spent: 182 }],
  [14, 500, 100, { attempts: 1, options: 2, inferred: 8, exact: 3, spent: 204 }],
  [15, 500, 100, { attempts: 1, options: 6, inferred: 13, exact: 9, spent: 178 }],
  [16, 500, 100, { attempts: 1, options: 4, inferred: 11, exact: 3, spent: 174 }],
  [17, 500, 100, { attempts: 1, options: 6, inferred: 11, exact: 5, spent: 179 }],
  [18, 2000, 40, { attempts: 1, options: 2, inferred: 26, exact: 9, spent: 718 }],
] as const;

for (const [seed, steps, losses, expected] of table) {
  const events = simulatedHistory({ seed: 7919 * seed, steps, losses, expiries: 40 });
  test(`the replay explains a legal history with no more work than before: seed ${seed}`, () => {
    const { contradictions, fromNowhere, attempts, choices, happened, expired, spent } = replayHistory(
      readEvents(events),
    );
    assert.deepEqual([contradictions.length, fromNowhere.length], [0, 0]);
    const inferred = [...happened, ...expired];
    const figures = {
      attempts,
      options: choices.taken.reduce((sum, { options }) => sum + options, 0),
      inferred: inferred.length,
      exact: inferred.filter(({ place }) => place.exact).length,
      spent,
    };
    assert.deepEqual(figures, expected);
  });
}
