import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { dieHard } from "../../../model/examples/index.ts";
import { explore } from "../explore.ts";

it("resumes with the values that it had, and no others", async () => {
  const checkpoint = mkdtempSync(join(tmpdir(), "zabcheck-checkpoint-"));
  onTestFinished(() => rmSync(checkpoint, { recursive: true }));
  const whole = await explore(dieHard, { checkpoint });
  const resumed = await explore(dieHard, { checkpoint, resume: checkpoint });
  // This probability counts all pairs of values.
  expect(resumed.collisionProbability).toBe(whole.collisionProbability);
});
