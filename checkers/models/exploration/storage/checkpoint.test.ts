import fs, { existsSync, fstatSync, mkdirSync, mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { dieHard } from "../../../../model/examples/index.ts";
import { explore } from "../explore.ts";

it("resumes with the values that it had, and no others", async () => {
  const checkpoint = mkdtempSync(join(tmpdir(), "zabcheck-checkpoint-"));
  onTestFinished(() => rmSync(checkpoint, { recursive: true }));
  const whole = await explore(dieHard, { checkpoint });
  const resumed = await explore(dieHard, { checkpoint, resume: checkpoint });
  // This probability counts all pairs of values.
  expect(resumed.collisionProbability).toBe(whole.collisionProbability);
});

it("flushes the folders before and after the rename that makes a checkpoint valid", async () => {
  const checkpoint = mkdtempSync(join(tmpdir(), "zabcheck-checkpoint-"));
  const steps: string[] = [];
  const { renameSync } = fs;
  vi.spyOn(fs, "renameSync").mockImplementation((from, to) => {
    steps.push("rename");
    renameSync(from, to);
  });
  vi.spyOn(fs, "fsyncSync").mockImplementation((file) => {
    const flushed = fstatSync(file);
    if (flushed.ino === statSync(checkpoint).ino) steps.push("flush directory");
    else if (flushed.isDirectory()) steps.push("flush level");
  });
  syncBuiltinESMExports();
  onTestFinished(() => {
    vi.restoreAllMocks();
    syncBuiltinESMExports();
    rmSync(checkpoint, { recursive: true });
  });

  await explore(dieHard, { checkpoint });
  expect(steps.slice(0, 4)).toEqual(["flush level", "flush directory", "rename", "flush directory"]);
});

it("neither deletes nor replaces the user's files in its folder", async () => {
  const checkpoint = mkdtempSync(join(tmpdir(), "zabcheck-checkpoint-"));
  onTestFinished(() => rmSync(checkpoint, { recursive: true }));
  mkdirSync(join(checkpoint, "level-1-notes"));
  await explore(dieHard, { checkpoint });
  expect(existsSync(join(checkpoint, "level-1-notes"))).toBe(true);

  writeFileSync(join(checkpoint, "checkpoint.json"), "{}");
  await expect(explore(dieHard, { checkpoint })).rejects.toThrow("is not a checkpoint that zabcheck wrote");
});

it("replaces a checkpoint only by one that continues it", async () => {
  const checkpoint = mkdtempSync(join(tmpdir(), "zabcheck-checkpoint-"));
  onTestFinished(() => rmSync(checkpoint, { recursive: true }));
  await explore(dieHard, { checkpoint, depthMax: 2 });
  await expect(explore(dieHard, { checkpoint })).rejects.toThrow("already has a checkpoint");
  expect((await explore(dieHard, { checkpoint, resume: `${checkpoint}/` })).depth).toBeGreaterThan(2);
});
