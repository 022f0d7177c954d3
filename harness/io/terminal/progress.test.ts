import { expect, test } from "vitest";
import { barProgress } from "./progress.ts";

test("the bar continues below a note, unless it was done", async () => {
  let output = "";
  const terminal = { isTTY: true, columns: 100, write: (text: string) => (output += text) };
  const progress = await barProgress(terminal as unknown as NodeJS.WriteStream);
  try {
    progress.phase("shrinking");
    progress.note("a note");
    progress.update(0.5, "trial 2");
    await expect.poll(() => output).toMatch(/a note\n.*shrinking.*50 %.*trial 2/s);
  } finally {
    progress.done();
  }

  progress.note("the last note");
  expect(output).toMatch(/the last note\n$/);
});
