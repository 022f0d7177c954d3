import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { sized } from "../../../model/testing/index.ts";
import { startProcess } from "../../../results/testing/index.ts";
import { installed } from "../../testing/index.ts";

let folder = "";
let command = "";
beforeAll(async () => {
  const installation = await installed();
  command = installation.zabcheck;
  folder = mkdtempSync(join(tmpdir(), "zabcheck-additions-"));
  cpSync(join(installation.folder, "node_modules/zabcheck/examples/additions"), folder, { recursive: true });
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const zabcheck = (words: string) => startProcess(command, words.split(" "), folder).ended;
const explore = async (words: string) => {
  const { code, stdout } = await zabcheck(`explore ${words} --no-keep --json`);
  return { code, ...JSON.parse(stdout) };
};
const adding = (additions: string): string => {
  const text = `import { disabled, each, table, vacuous } from "zabcheck/model";
export default { adds: ({ servers, clients, action, invariant, witness, eventually }) => (${additions}) };`;
  writeFileSync(join(folder, "mine.js"), text);
  return "--variant ./mine.js";
};
const small = "zab --servers 2 --transactions 1 --failures 0";

test("no example is longer than 60 lines", () => {
  const examples = readdirSync(folder).filter((file) => file.endsWith(".ts"));
  expect(examples).toHaveLength(11);
  for (const file of examples)
    expect(readFileSync(join(folder, file), "utf8").trimEnd().split("\n").length).toBeLessThanOrEqual(60);
});

const ideas = [
  ["lease", "lease-forgotten", "ReadsLinearizable"],
  ["read-index", "read-index-unconfirmed", "ReadsLinearizable"],
  ["pre-vote", "pre-vote-trusted", "PrimaryIntegrity"],
  ["witness", "witness-follows-anybody", "PrimaryIntegrity"],
  ["rollover", "rollover-unasked", "OneLeaderPerEpoch"],
].flatMap((idea) => ["", " --no-symmetry"].map((options) => [...idea, options]));

test.each(ideas)(
  "%s holds, and %s breaks %s%s",
  { tags: "soak", timeout: 900_000 },
  async (right, wrong, property, options) => {
    expect(await explore(`zab --variant ./${right}.ts${options}`)).toMatchObject({ code: 0 });
    expect(await explore(`zab --variant ./${wrong}.ts${options}`)).toMatchObject({
      code: 1,
      counterexample: { property },
    });
  },
);

test("an unused variable adds no state", { tags: "soak" }, async () => {
  const words = "zab --transactions 1 --failures 1 --property Agreement";
  const original = await explore(words);
  expect(original.distinct).toBeGreaterThan(500);
  expect((await explore(`${words} ${adding("{ variables: { unused: 0 } }")}`)).distinct).toBe(
    original.distinct,
  );
});

test.each(
  [
    ["fast-leader-election --servers 2", "servers", `now.state[one] === "LEADING"`, /Mark\(s\d\)/],
    ["lock --clients 2", "clients", `now.client[one].phase === "holding"`, /Mark\(c\d\)/],
  ].filter((_, at) => sized(at === 0, true)),
)("%s takes a variable, a step and an invariant, and explains them", async (model, set, isUp, step) => {
  const variant = adding(`{
    variables: { marked: table(${set}, () => false) },
    actions: [action("Mark", each(${set}), (now, next, one) => {
      if (!(${isUp})) return disabled;
      next.marked[one] = true;
    })],
    invariants: [invariant("Lasts", each(${set}), (now, one) => !now.marked[one] || ${isUp})],
  }`);
  const { code, stdout } = await zabcheck(`explore ${model} ${variant} --no-keep --trace t.json`);
  expect(stdout).toMatch(step);
  expect(stdout).toMatch(/marked\[\w+\] becomes true/);
  expect(stdout).toMatch(/Lasts\(\w+\) does not hold/);
  expect(code).toBe(1);
  expect((await zabcheck(`replay t.json ${variant}`)).stdout).toContain("Lasts is broken");
  expect((await zabcheck(`replay t.json ${variant} --cluster embedded`)).code).toBe(64);
});

test.each([
  ["an invariant that is always vacuous", `{ invariants: [invariant("Mine", () => vacuous)] }`, 2],
  ["a witness that is never reached", `{ witnesses: [witness("Mine", () => false)] }`, 2],
  ["a step that is never enabled", `{ actions: [action("Mine", [[]], () => disabled)] }`, 2],
  ["a false temporal property", `{ temporalProperties: [eventually("Mine", () => false)] }`, 1],
])("%s does not pass", { tags: "soak" }, async (_, additions, exitCode) => {
  const { code, checks } = await explore(`${small} ${adding(additions)}`);
  expect(checks.find(({ name }: { name: string }) => name === "Mine").verdict).not.toBe("holds");
  expect(code).toBe(exitCode);
});

test("the clients of a recipe include the one with a role of its own", async () => {
  const variant = adding(`{ invariants: [invariant("Mine", () => clients.members.length !== 2)] }`);
  const { counterexample } = await explore(`membership --clients 2 ${variant}`);
  expect(counterexample.property).toBe("Mine");
});

test("a pass names the variant's constraint, and the added property that it leaves out", async () => {
  const variant = adding(
    `{ constraint: () => true, invariants: [invariant("Kept", () => true), invariant("Mine", () => false)] }`,
  );
  const file = join(folder, "mine.js");
  writeFileSync(file, readFileSync(file, "utf8").replace("{ adds", `{ leavesOut: ["Mine"], adds`));
  const { code, stdout } = await zabcheck(`explore ${small} ${variant} --no-keep`);
  expect(stdout.replaceAll(/\s+/g, " ")).toMatch(
    /within the variant's constraint.*left out by the variant: Mine/,
  );
  expect(code).toBe(0);
});

test("a sentence that throws leaves the counterexample", async () => {
  const variant = adding(
    `{ invariants: [invariant("Mine", () => false)], sentences: { Mine: (now) => now.a.b } }`,
  );
  const { code, stdout } = await zabcheck(`explore ${small} ${variant} --no-keep`);
  expect(stdout).toContain("whose entry in 'sentences' has failed");
  expect(code).toBe(1);
});

test("an added invariant sees the states that a reduction would skip", async () => {
  const isQuiet =
    "servers.members.every((a) => servers.members.every((b) => now.toLeader[a][b][0]?.type !== 'CEPOCH'))";
  const { code } = await explore(
    `${small} ${adding(`{ invariants: [invariant("Mine", (now) => ${isQuiet})] }`)}`,
  );
  expect(code).toBe(1);
});

test("a search that cannot end names the variable and the step", { tags: "soak" }, async () => {
  const variant = adding(`{
    variables: { beats: 0 },
    actions: [action("Beat", each(servers), (now, next) => void (next.beats = now.beats + 1))],
  }`);
  const { code, stderr } = await zabcheck(`explore ${small} ${variant} --no-keep --time 12s`);
  expect(stderr).toContain("beats keeps growing, by the step Beat");
  expect(code).toBe(2);
});

test("the servers' election carries a new message", async () => {
  const { code, checks } = await explore("fast-leader-election --rounds 0 --variant ./resignation.ts");
  expect(checks[0]).toMatchObject({ name: "NoRumours", verdict: "holds" });
  expect(code).toBe(0);
});

test("several workers find the same joins and the same states as one", { tags: "soak" }, async () => {
  const words = "zab --failures 0 --variant ./lease.ts --property Agreement --reads 0";
  const [one, two] = [await explore(words), await explore(`${words} --processors 2`)];
  expect(one.reduction).toMatch(/^reduced/);
  expect(two).toMatchObject({ reduction: one.reduction, distinct: one.distinct });
  expect((await explore(`${words} --unreduced`)).distinct).toBeGreaterThan(2 * one.distinct);
});
