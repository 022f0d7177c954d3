import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeEach, expect, test } from "vitest";
import { main } from "../../main.ts";
import { catchPrinted, forgetPrinted, stderr, stdout } from "../../testing/printed.ts";

catchPrinted();
beforeEach(forgetPrinted);
const results = mkdtempSync(join(tmpdir(), "zabcheck-app-"));
afterAll(() => rmSync(results, { recursive: true }));

const counter = `node ${join(import.meta.dirname, "../programs/testing/counter.mjs")}`;
const run = (...words: readonly string[]): Promise<number> =>
  main(["run", ...words, "--results", results, "--verbose"]);

test("an application is recorded and checked under faults, and check checks its run again", async () => {
  expect(
    await run(
      "--app",
      counter,
      "--schedule",
      '["wait 1s", "kill leader", "wait 1s", "start all"]',
      "--time",
      "4s",
    ),
  ).toBe(0);
  expect(stdout).toMatch(/holds +transactions +the znode model prepares the same transactions: [\d,]{2}/);
  expect(stdout).toMatch(/holds: app on embedded, seed \d+; only ZooKeeper's side was checked/);
  expect(await main(["check", join(results, "app/latest")])).toBe(0);
  expect(await main(["check", join(results, "app/latest"), "--election", "/nowhere"])).toBe(2);
});

test("an application that fails at its start gets one line with its last words", async () => {
  expect(await run("--app", "echo no such topic >&2; exit 3")).toBe(70);
  expect(stderr).toMatch(/ended with exit code 3 before it got a response; it last wrote "no such topic"/);
});

test("one that fails later is a violation", { tags: "soak" }, async () => {
  expect(await run("--app", `timeout 5 ${counter}`, "--time", "6s")).toBe(1);
  expect(stdout).toMatch(/VIOLATED +application +the application ended with exit code 124/);
});

test.each([[["app"]], [["register", "--app", "true"]], [["--app", "true", "--clients", "3"]], [[]]])(
  "%j is refused",
  async (words) => {
    expect(await run(...words)).toBe(64);
  },
);
