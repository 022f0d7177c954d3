import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { sized } from "../../model/testing/index.ts";
import { tryLock } from "./lock.ts";
import { thisOwner } from "../process-owner.ts";

function lockWith(owner?: string): string {
  const path = join(mkdtempSync(join(tmpdir(), "zabcheck-lock-")), "lock");
  onTestFinished(() => rmSync(dirname(path), { recursive: true }));
  if (owner === undefined) return path;
  mkdirSync(path);
  writeFileSync(join(path, "owner.json"), owner);
  return path;
}

const elsewhere = JSON.stringify({ ...thisOwner(), host: "another host" });

test.each(
  [
    ["nobody", undefined],
    ["a dead process", JSON.stringify({ ...thisOwner(), pid: spawnSync("true").pid })],
    ["a name that a power cut has emptied", ""],
    ["a silent process on another host", elsewhere],
  ].filter(([, owner]) => sized(owner !== elsewhere, true)),
)("exactly one of several gets the lock of %s", async (_, owner) => {
  const path = lockWith(owner);
  const attempts = await Promise.all([1, 2, 3].map(() => tryLock(path)));
  const held = attempts.filter((attempt) => "release" in attempt);
  expect(held).toHaveLength(1);
  held[0]!.release();
  expect(readdirSync(dirname(path))).not.toContain("lock");
});

test("a process on another host keeps its lock while it touches it", async () => {
  const path = lockWith(elsewhere);
  const timer = setInterval(() => utimesSync(path, new Date(), new Date()), 50);
  onTestFinished(() => clearInterval(timer));
  expect(await tryLock(path)).toMatchObject({ holder: { host: "another host" } });
});
