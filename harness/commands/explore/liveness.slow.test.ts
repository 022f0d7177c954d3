import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { startProcess, type EndedProcess } from "../../../results/testing/index.ts";
import { installed } from "../../testing/index.ts";

const page = readFileSync(new URL("../../../docs/liveness.md", import.meta.url), "utf8");

let folder = "";
let command = "";
beforeAll(async () => {
  command = (await installed()).zabcheck;
  folder = mkdtempSync(join(tmpdir(), "zabcheck-liveness-"));
  writeFileSync(join(folder, "printer.js"), /```js\n([^]*?)```/.exec(page)?.[1] ?? "");
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const zabcheck = (...words: readonly string[]): Promise<EndedProcess> =>
  startProcess(command, words, folder).ended;

test("the example in the documentation prints what the documentation shows", async () => {
  const { code, stdout } = await zabcheck("explore", "./printer.js", "--no-keep", "--verbose");
  expect(code).toBe(1);
  expect(stdout).toContain(/```\n(WhoWaitsPrints[^]*?)```/.exec(page)?.[1] ?? "nothing");
  const strong = await zabcheck("explore", "./printer.js", "--strong", "--spill", "spill", "--no-keep");
  expect(strong.code).toBe(0);
  expect(strong.stdout).toMatch(/^holds {5}WhoWaitsPrints +holds in every behaviour that fairness allows/m);
});

test("a loop is shown with what is watched, in a trace that can be replayed, and on the page", async () => {
  const words = [
    "--hide",
    "client",
    "--watch",
    "now.client[c1]",
    "--trace",
    "trace.json",
    "--results",
    "kept",
    "--verbose",
  ];
  const { stdout } = await zabcheck("explore", "./printer.js", "--symmetry", "--processors", "2", ...words);
  expect(stdout).toMatch(/5 states, .*; checked without symmetry, on 8 states/);
  expect(stdout).toMatch(/ {5}the next steps repeat forever:\n {2}2\. Ask\(c\d\)\n {7}now\.client\[c1\] = "/);
  expect((await zabcheck("replay", "trace.json")).code).toBe(64);
  const replayed = await zabcheck("replay", "trace.json", "--yes");
  expect(replayed.stdout).toContain("WhoWaitsPrints(c1) is broken after 4 steps");
  const kept = /report: (.*report\.html)/.exec(stdout)?.[1] ?? "";
  expect(readFileSync(resolve(folder, kept), "utf8")).toContain("back to the state after step 1");
  const json = JSON.parse((await zabcheck("explore", "./printer.js", "--no-keep", "--json")).stdout) as {
    readonly counterexample: { readonly kind: string; readonly loop: { readonly at: number } };
  };
  expect(json.counterexample).toMatchObject({ kind: "temporal", loop: { at: 1 } });
});

/** A model with few states, whose temporal property takes minutes to check. */
const slow = `import { disabled, opaque, vocabulary } from "zabcheck/model";
const { action, eventually } = vocabulary();
const isThere = (now) => {
  if (now.n === 2) process.stderr.write("checking\\n");
  for (const end = performance.now() + 500; performance.now() < end;);
  return now.n === 300;
};
export const slow = {
  kind: "model", name: "slow", summary: "counts", parameters: {},
  build: () => opaque({
    name: "slow", parameters: {}, identities: [], initial: [{ n: 0 }],
    actions: [action("Count", [[]], (now, next) => {
      if (now.n === 300) return disabled;
      next.n = now.n + 1;
    })],
    temporalProperties: [eventually("Arrives", isThere)],
  }),
};
`;

test.each([
  ["--time", ["--time", "9s"], "the time was up; raise --time"],
  ["Ctrl-C", [], "a signal, such as Ctrl-C, stopped zabcheck"],
])("%s ends the checking of a temporal property", { tags: "soak" }, async (_, words, reason) => {
  writeFileSync(join(folder, "slow.js"), slow);
  const child = startProcess(command, ["explore", "./slow.js", "--no-keep", "-v", ...words], folder);
  child.process.stderr?.on("data", (text) => {
    // The audit evaluates the condition again, and a second Ctrl-C would end the command at once.
    if (words.length === 0 && !child.process.killed && String(text).includes("checking"))
      child.process.kill("SIGINT");
  });
  const { code, stdout } = await child.ended;
  expect(stdout).toContain("301 distinct");
  expect(stdout).toMatch(new RegExp(`^unknown +Arrives +not checked: ${reason}$`, "m"));
  expect(code).toBe(2);
});

test("built-in models check temporal properties unless they are switched off", { tags: "soak" }, async () => {
  const small = [
    "lock",
    "--clients",
    "2",
    "--sessions-expire",
    "0",
    "--connection-losses",
    "0",
    "--no-keep",
    "-v",
  ];
  const { code, stdout } = await zabcheck("explore", ...small, "--no-liveness");
  expect(code).toBe(0);
  expect(stdout).toContain("not checked  WhoWaitsHolds: switched off; --liveness checks it");
  for (const words of [[], ["--property", "WhoWaitsHolds"]])
    expect((await zabcheck("explore", ...small, ...words)).stdout).toMatch(/^holds {5}WhoWaitsHolds/m);
  const lost = await zabcheck(
    "explore",
    ...small,
    "--variant",
    "lost-wake-up",
    "--property",
    "WhoWaitsHolds",
  );
  expect(lost.code).toBe(1);
  expect(lost.stdout).toContain("here everything can stop forever");
});
