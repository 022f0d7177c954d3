import { expect, test } from "vitest";
import { plainProgress } from "../../io/terminal/progress.ts";
import { progressOf } from "./progress-text.ts";

test("progress says how many states there are, how fast they are found, how deep, how many wait, and the memory", () => {
  const lines: string[] = [];
  let nowMs = 0;
  const progress = plainProgress(
    (line) => lines.push(line),
    () => (nowMs += 20_000),
  );
  progress.phase("exploring zab");
  const show = progressOf(progress, undefined);
  show({ distinct: 1_200_000, level: 14, waiting: 45_000, bytes: 312e6 });
  expect(lines.at(-1)).toBe(
    "exploring zab: 1,200,000 states, 0 a second, 13 steps deep, 45,000 still to explore, 312 MB of memory",
  );
  show({ distinct: 7, level: 1, waiting: 6, bytes: 312e6 });
  expect(lines.at(-1)).toContain("7 states, 0 a second");
});
