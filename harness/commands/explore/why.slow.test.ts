import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { startProcess, type EndedProcess } from "../../../results/testing/index.ts";
import { installed } from "../../testing/index.ts";

/** Three counters: each property breaks at a different depth. */
const model = `import { disabled, each, opaque, pairs, servers, table, vacuous, vocabulary } from "zabcheck/model";
const set = servers(2, { symmetric: true });
const { action, invariant, stepProperty, witness } = vocabulary();
const limit = 2;
export const counters = {
  kind: "model", name: "counters", summary: "count", parameters: {},
  variants: { noisy: { summary: "every step is noted twice", holds: false } },
  build: (parameters, variant) => opaque({
    name: "counters", parameters, variant, identities: [set],
    initial: [{ n: table(set, () => 0), log: [], last: { by: null, of: { value: 0 } } }],
    actions: [
      action("Count", each(set), (now, next, s) => {
        if (now.n[s] === 4) return disabled;
        next.n[s] = now.n[s] + 1;
        next.log = [...now.log, s];
        next.last = { by: null, of: { value: now.n[s] } };
      }),
    ],
    invariants: [
      invariant("AllLow", (now) => now.log.length < 9 && set.members.every((one) => now.n[one] <= limit)),
      invariant("SumLow", pairs(set), (now, s, t) => {
        if (now.n[s] === 0) return vacuous;
        const sum = now.n[s] + now.n[t];
        return sum < 6;
      }),
    ],
    stepProperties: [stepProperty("Grows", (before, after) => after.log.length > before.log.length)],
    witnesses: [witness("Three", (now) => now.log.length === 3)],
    recoverable: [{ name: "BothAtZero", to: (now) => set.members.every((s) => now.n[s] === 0) }],
  }),
};
`;

let folder = "";
let command = "";
beforeAll(async () => {
  command = (await installed()).zabcheck;
  folder = mkdtempSync(join(tmpdir(), "zabcheck-why-"));
  writeFileSync(join(folder, "counters.js"), model);
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const zabcheck = (...words: readonly string[]): Promise<EndedProcess> =>
  startProcess(command, words, folder).ended;
const explore = (...words: readonly string[]): Promise<EndedProcess> =>
  zabcheck("explore", "./counters.js", "--no-keep", "--verbose", ...words);

test("a violation says which part is false, with which values, and where it is defined", async () => {
  const { code, stdout } = await explore("--property", "AllLow", "--variant", "noisy", "--hide", "log");
  expect(code).toBe(1);
  expect(stdout).toContain("variant noisy: every step is noted twice\n");
  expect(stdout).toContain("not checked  SumLow, Grows, BothAtZero: not selected\n");
  expect(stdout).toMatch(
    /AllLow is broken: a shortest path there, of 3 steps\n {5}false: set\.members\.every\(.*\)\n/,
  );
  expect(stdout).toContain("     the property: counters.js:20; the last step: counters.js:12\n");
  expect(stdout).toContain(
    "  3. Count(s1)\n       n[s1]          2  ->  3\n       last.of.value  1  ->  2\n",
  );
});

test("a module that asks for its own location keeps its line numbers", async () => {
  writeFileSync(
    join(folder, "placed.js"),
    model.replace("limit = 2;", "limit = import.meta.url === '' ? 0 : 2;"),
  );
  const { stdout } = await zabcheck("explore", "./placed.js", "--no-keep", "--property", "AllLow");
  expect(stdout).toContain("     the property: placed.js:20; the last step: placed.js:12\n");
});

test("an exploration can continue after a violation: each property has its own shortest counterexample", async () => {
  const { code, stdout } = await explore("--continue", "--processors", "2");
  expect(code).toBe(1);
  expect(stdout).toContain("AllLow is broken: a shortest path there, of 3 steps");
  expect(stdout).toContain("SumLow is broken: a shortest path there, of 6 steps");
  expect(stdout).toMatch(/false: sum < 6\n {7}s +s[12]\n {7}t +s[12]\n {7}sum +6\n/);
  expect(stdout).toMatch(/^holds {5}Grows/m);
  expect(stdout).toMatch(/BothAtZero cannot be reached any more: a shortest path there, of 1 step/);
  expect(stdout).toContain("the next steps show why:\n  2. Count(");
  expect(stdout).toContain("     here nothing can happen any more\n");
});

test("a path to a witness is shown, and an expression in each of its states", { tags: "soak" }, async () => {
  const { code, stdout } = await explore("--show", "Three", "--watch", "now.n[s1] * 10");
  expect(code).toBe(0);
  expect(stdout).toMatch(
    /Three is seen: a shortest path there, of 3 steps\n {2}0\. at first\n {7}now\.n\[s1\] \* 10 = 0/,
  );
  expect((await explore("--show", "Tree")).stderr).toContain("no witness 'Tree' (did you mean 'Three'?");
  expect((await explore("--property", "Low")).stderr).toContain("the model has no property 'Low'");
  expect((await explore("--hide", "logs")).stderr).toContain("did you mean 'log'?");
  expect((await explore("--watch", "now.")).stderr).toMatch(
    /--watch 'now\.': .*expected an expression of now/,
  );
});

test("random walks are written as traces that can be replayed", async () => {
  const simulated = await explore("--simulate", "--property", "Grows", "--trace", "walk.json");
  expect(simulated.stdout).toContain("trace: walk.json");
  const replayed = await zabcheck("replay", "walk.json", "--yes");
  // A replay checks all properties, and every complete walk counts beyond the limit.
  expect(replayed.code, replayed.stderr).toBe(1);
  expect(replayed.stdout).toMatch(/^ +8\. Count.*^AllLow is broken after [3-5] steps$/ms);
});
