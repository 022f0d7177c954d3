import { createHash } from "node:crypto";
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { Counterexample, ExplorationResult } from "../../../checkers/models/index.ts";
import { models, recipeModels } from "../../../model/registry.ts";
import { sized } from "../../../model/testing/index.ts";
import { startProcess, type EndedProcess } from "../../../results/testing/index.ts";
import { installed } from "../../testing/index.ts";

/** The variants are in their own folder, where no package is installed. */
let folder = "";
let command = "";
let packed = "";
beforeAll(async () => {
  const installation = await installed();
  command = installation.zabcheck;
  packed = join(installation.folder, "node_modules", "zabcheck");
  folder = mkdtempSync(join(tmpdir(), "zabcheck-variants-"));
  cpSync(join(packed, "examples", "variants"), folder, { recursive: true });
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const zabcheck = (words: string): Promise<EndedProcess> =>
  startProcess(command, words.split(" "), folder).ended;
const write = (file: string, text: string): void => writeFileSync(join(folder, file), text);
const read = (file: string): string => readFileSync(join(folder, file), "utf8");

type Explored = ExplorationResult & {
  readonly checks: ExplorationResult["verdicts"];
  readonly verdict: string;
  readonly departure?: Counterexample;
};
const explore = async (words: string): Promise<Explored> =>
  JSON.parse((await zabcheck(`explore ${words} --no-keep --json`)).stdout) as Explored;

describe("default options", () => {
  const examples = readdirSync(join(import.meta.dirname, "../../../examples/variants"));
  test.each(examples.filter((file) => sized(file === "waiter-gives-up.ts", true)))(
    "find the mistake of %s, its departure, and a sentence for it",
    { timeout: 300_000 },
    async (file) => {
      const [, words] = /^\/\/ zabcheck (.*)/.exec(read(file))!;
      const { code, stdout } = await zabcheck(`${words} --no-keep`);
      expect(code).toBe(1);
      expect(stdout).toContain("The variant departs here");
      expect(stdout).not.toContain("broken by a path");
    },
  );
});

const givesUp = `commands: (s) => (s.phase === "waiting" ? ["give-up"] : undefined),
  decide: (s, e, lock) =>
    s.phase === "waiting" && e.type === "command" ? lock.release(s.tag, s.mode, s.node) : undefined`;
const noFaults = "--sessions-expire 0 --connection-losses 0";

const ideas: [string, string, string, { readonly [name: string]: string }][] = [
  [
    "nobody follows twice, with reads",
    "zab --transactions 0 --failures 1 --reads 1",
    "steps: { Follow: (zab, r, f, l) => (zab.acceptedEpoch[f] > 0 ? disabled : steps.Follow(zab, r, f, l)) }",
    { QuorumRecovers: "violated" },
  ],
  [
    "a quorum is three of three",
    "zab --transactions 0 --failures 0",
    "rules: { quorum: (n) => (n === 3 ? 3 : Math.floor(n / 2) + 1) }",
    { QuorumRecovers: "violated" },
  ],
  [
    "a quorum is four of five",
    "zab --transactions 0 --failures 0",
    "rules: { quorum: (n) => Math.ceil((2 * n) / 3) }",
    { QuorumRecovers: "violated" },
  ],
  [
    "readers never share",
    `read-write-lock --clients 2 ${noFaults}`,
    "blockers: (ahead) => ahead.slice(-1)",
    { TwoReadersHold: "unknown" },
  ],
  ["a waiter gives up", `lock ${noFaults}`, givesUp, {}],
  [
    "a waiter gives up, and watches all before it",
    `lock ${noFaults}`,
    `${givesUp}, blockers: (ahead) => ahead`,
    { NoHerd: "violated" },
  ],
  [
    "a consumer drops an element without a fault",
    "queue",
    `decide: (s, e) => (s.phase === "deleting" && e.type === "response" ? rest({ phase: "idle" }) : undefined)`,
    { NothingLost: "violated" },
  ],
  [
    "a producer repeats a put",
    "queue",
    `decide(s, e, queue) {
      if (e.command === "put") return { ...queue.decide(s, e), state: { phase: "putting", put: e } };
      if (s.put && e.type === "disconnected") return queue.decide({ phase: "idle" }, s.put);
    }`,
    { NothingTwice: "violated" },
  ],
];

test.each(ideas.filter(([name]) => sized(name.startsWith("a consumer"), true)))(
  "a variant in which %s",
  async (name, words, parts, expected) => {
    const file = `./${name.replaceAll(/\W+/g, "-")}.js`;
    const imports = `import { disabled, steps } from "zabcheck/model/zab"; import { rest } from "zabcheck/model/recipes";`;
    write(file, `${imports}\nexport default { ${parts} };`);
    const { verdict: outcome, checks } = await explore(`${words} --variant ${file}`);
    const worst = checks.filter(({ verdict }) => verdict === outcome && verdict !== "holds");
    expect(Object.fromEntries(worst.map((each) => [each.name, each.verdict]))).toEqual(expected);
  },
);

describe("a copy of a built-in variant, from the package's sources,", { tags: "soak" }, () => {
  const folders: { readonly [model: string]: string } = {
    zab: "zab",
    "read-write-lock": "recipes/lock",
    "double-barrier": "recipes/barrier",
  };
  const tables: { readonly [model: string]: string } = { lock: "locks", "read-write-lock": "readWriteLocks" };
  const rows = models
    .filter(({ variability }) => variability !== undefined)
    .flatMap(({ name, variants = {} }) => Object.keys(variants).map((variant) => [name, variant] as const));

  test.each(rows)("gives the same result for %s %s", { timeout: 600_000 }, async (model, variant) => {
    const from = join(packed, "model", folders[model] ?? `recipes/${model}`);
    const entry = model === "zab" ? "zabcheck/model/zab" : "zabcheck/model/recipes";
    const copied = ["variants.ts", "mistakes.ts", "other-elections.ts", "fixed-path.ts"];
    for (const file of copied.filter((each) => existsSync(join(from, each)))) {
      const source = readFileSync(join(from, file), "utf8");
      const publicly = (path: string): string => (copied.includes(path.slice(2)) ? path : entry);
      write(file, source.replaceAll(/(?<=from ")\..*(?=";)/g, publicly));
    }
    const table = tables[model] ?? "variants";
    write("copy.ts", `import { ${table} } from "./variants.ts";\nexport default ${table}["${variant}"];`);

    const essence = ({ verdict, generated, distinct, counterexample, departure }: Explored) => ({
      verdict,
      generated,
      distinct,
      counterexample,
      departure,
    });
    const [own, builtIn] = await Promise.all([
      explore(`${model} --variant ./copy.ts`),
      explore(`${model} --variant ${variant}`),
    ]);
    expect(essence(own)).toEqual(essence(builtIn));
  });
});

/** Harmful variants that are easy to pass by mistake. */
const harmful: readonly (readonly [words: string, variant: string, expected: RegExp])[] = [
  [
    "configuration",
    'reader: { decide(s, e, recipe) { const d = recipe.decide(s, e); if (d.state.data) return rest({ ...d.state, data: "x" }); } }',
    /LastValueSeen .*other data/,
  ],
  [
    "membership",
    'consumer: { decide: (s, e) => (e.type === "disconnected" ? rest(s) : undefined) }',
    /ListIsRight .*has sent no request/,
  ],
  ["leader-election --clients 2", "commands: () => []", /unknown +OneLeader.*not exercised with the variant/],
  [
    "leader-election --clients 1 --sessions-expire 0",
    'commands: ({ phase }) => (phase === "out" ? ["join"] : [])',
    /unknown .*NoHerd +not exercised with the variant/,
  ],
  [
    "zab --failures 1 --property PrimaryIntegrity",
    "steps: { AcceptProposal(zab, rules, s) { const outcome = steps.AcceptProposal(zab, rules, s); if (zab.leader[s] === s) zab.delivered[s] = zab.log[s].length; return outcome; } }",
    /a lost write/,
  ],
];
test.each(harmful)("%s does not hold with %s", { tags: "soak" }, async (words, variant, expected) => {
  const imports =
    'import { rest, send } from "zabcheck/model/recipes";\nimport { steps } from "zabcheck/model/zab";';
  write("harmful.js", `${imports}\nexport default { ${variant} };`);
  const { code, stdout } = await zabcheck(`explore ${words} --variant ./harmful.js --no-keep`);
  expect(stdout).toMatch(expected);
  expect([1, 2]).toContain(code);
});

describe("a variant that holds", { tags: "soak" }, () => {
  const same = "(state, event, recipe) => recipe.decide(state, event)";
  const parts: { readonly [model: string]: string } = {
    configuration: `reader: { decide: ${same} }, writer: { decide: ${same} }`,
    membership: `member: { decide: ${same} }, consumer: { decide: ${same} }`,
  };
  const names = recipeModels.map(({ name }) => name);
  test.each(names)("was not exercised if it never departs: %s", { timeout: 300_000 }, async (model) => {
    write("same.js", `export default { ${parts[model] ?? `decide: ${same}`} };`);
    const { code, stdout } = await zabcheck(`explore ${model} --variant ./same.js --clients 2 --no-keep`);
    expect(stdout).toMatch(/unknown +VariantDeparts +not exercised/);
    expect(code).toBe(2);
  });

  test("may give its first epoch another number than 1", async () => {
    write("even.js", "export default { rules: { newEpoch: (highest) => highest + 2 } };");
    const words = "zab --variant ./even.js --servers 2 --transactions 0 --failures 1 --property StableLeader";
    expect(await explore(words)).toMatchObject({ verdict: "holds" });
  });

  test("has a shortest departure, which needs bounds that reach it", async () => {
    write(
      "skips.js",
      "export default { rules: { newEpoch: (highest) => (highest === 0 ? 1 : highest + 2) } };",
    );
    const words = "zab --variant ./skips.js --servers 2 --transactions 0 --property StableLeader";
    expect(await explore(`${words} --failures 0`)).toMatchObject({ verdict: "unknown" });
    expect(await explore(`${words} --failures 1`)).toMatchObject({
      verdict: "holds",
      counterexample: null,
      departure: { steps: [{ action: "Follow" }, { action: "Crash" }, { action: "Follow" }] },
    });
  });
});

const refusals: readonly (readonly [string, string, RegExp])[] = [
  [
    "zab",
    "{ rules: { isMoreRecnt: () => true } }",
    /rules: unknown key 'isMoreRecnt'; did you mean 'isMoreRecent'/,
  ],
  ["zab", "{ rules: { quorum: 2 } }", /rules\.quorum: expected a function/],
  ["zab", "{ parameters: { sevrers: 4 } }", /has no parameter 'sevrers'.*servers, transactions/],
  ["zab", '{ property: "Agrement", alone: true }', /did you mean 'Agreement'/],
  ["zab", "{ steps: { Crash: () => false } }", /returned false: return `disabled`/],
  ["lock", "{ rules: {} }", /unknown key 'rules'.*decide, commands, blockers/],
  ["lock", "{ decide: (state) => state }", /must return send\(state, request\), rest\(state\) or nothing/],
  [
    "lock",
    '{ decide: () => ({ state: { phase: "held" }, request: null }) }',
    /unknown phase 'held'.*holding/,
  ],
  [
    "lock",
    '{ decide: (state) => ({ state, request: { op: "exists", path: "/", wacth: true } }) }',
    /wrong\.js: .*unknown field 'wacth'.*path, watch, sync/,
  ],
  ["lock", "{ async decide() {} }", /must not be async/],
  ["raft", "{ rules: {} }", /unknown.*'rules'.*summary, adds/],
  ["zab", "{ adds: () => ({ invariant: [] }) }", /unknown 'invariant'; there are: invariants/],
  ["zab", "{ adds: () => ({ variables: { log: 0 } }) }", /has a variable 'log' already/],
  ["zab", "{ adds: () => ({ after: { Crush() {} } }) }", /unknown 'Crush'.*Crash/],
];
test.each(refusals.filter(([, variant]) => sized(/isMoreRecnt|held/.test(variant), true)))(
  "%s refuses %s",
  async (model, variant, message) => {
    write("wrong.js", `export default ${variant};`);
    const { code, stderr } = await zabcheck(`explore ${model} --variant ./wrong.js --no-keep`);
    expect(stderr).toMatch(message);
    expect(code).toBe(64);
  },
);

describe("a stranger's file runs no code:", () => {
  /** Loading it leaves a mark. */
  const marking = (): string =>
    `import { writeFileSync } from "node:fs";\nwriteFileSync("mark", "");\n${read("gone-means-first.ts")}`;
  const takeMark = (): boolean => {
    const isThere = existsSync(join(folder, "mark"));
    rmSync(join(folder, "mark"), { force: true });
    return isThere;
  };

  test("a trace, and the run that has performed it", async () => {
    write("theirs.ts", marking());
    await explore(
      "leader-election --variant ./theirs.ts --connection-losses 0 --sessions-expire 1 --trace t.json",
    );
    expect(takeMark()).toBe(true);
    expect(JSON.parse(read("t.json"))).toMatchObject({
      variant: "./theirs.ts",
      variantHash: createHash("sha256").update(marking()).digest("hex"),
    });

    const performed = await zabcheck("replay t.json --cluster embedded --variant ./gone-means-first.ts");
    expect(performed.stdout).toMatch(/holds +same-history[^]*VIOLATED +OneLeader/);
    expect(performed.stderr).toContain("the variant's file has changed");
    for (const words of [
      "replay t.json --yes",
      "replay t.json --yes --cluster embedded",
      "replay latest --yes",
    ])
      expect(await zabcheck(words)).toMatchObject({ code: 64, stderr: expect.stringContaining("--variant") });
    await zabcheck("check latest");
    expect(takeMark()).toBe(false);
  });

  test("a run, whose clients have made the variant's decisions", { tags: "soak" }, async () => {
    const eager =
      'if (state.phase === "listing" && state.node) return election.claim(state.guid, state.node);';
    write("eager.ts", marking().replace("decide(state, event, election) {", `$& ${eager}`));
    const { stdout } = await zabcheck(
      "run leader-election --variant ./eager.ts --faults none --time 2s --seed 1",
    );
    expect(stdout).toMatch(/VIOLATED +OneLeader[^]*shrink[^]*--variant/);
    expect(takeMark()).toBe(true);
    for (const words of ["replay latest --yes", "shrink latest --yes"])
      expect(await zabcheck(words)).toMatchObject({ code: 64, stderr: expect.stringContaining("--variant") });
    expect(await zabcheck("check latest")).toMatchObject({ code: 1 });
    expect(takeMark()).toBe(false);
    expect((await zabcheck("replay latest --variant ./eager.ts")).stdout).toContain("the same history");
  });
});

test("several threads find the same counterexample", { tags: "soak" }, async () => {
  const [one, two] = [1, 2].map((n) => explore(`zab --variant ./sync-at-commit.ts --processors ${n}`));
  const { counterexample, distinct } = await one!;
  expect(await two).toMatchObject({
    workers: 2,
    distinct,
    counterexample: { length: counterexample!.length },
  });
});

test("a plan finds its variants beside itself", { tags: "soak" }, async () => {
  const variant = "./waiter-gives-up.ts";
  const runs = [{ workloads: ["leader-election"], faults: ["none"], time: "2s", variant }];
  write(
    "plan.json",
    JSON.stringify({ runs, explorations: [{ model: "leader-election", options: { variant } }] }),
  );
  const words = ["nightly", join(folder, "plan.json"), "--results", join(folder, "nights")];
  const { code, stdout } = await startProcess(command, words, packed).ended;
  expect(stdout).toContain("goes from waiting to out");
  expect(code).toBe(1);
});

test("the variants in docs/variants.md fail", { tags: "soak", timeout: 300_000 }, async () => {
  const page = readFileSync(join(packed, "docs", "variants.md"), "utf8");
  const blocks = [...page.matchAll(/(?<=```ts\n)\/\/ (\S+)[^]*?(?=```)/g)];
  expect(blocks).toHaveLength(3);
  for (const [text, file] of blocks) {
    write(file!, text);
    const model = text.includes("ZabVariant") ? "zab" : "leader-election";
    expect(await explore(`${model} --variant ${file}`)).toMatchObject({ verdict: "violated" });
  }
});

test("the error for a copy of a model's code suggests --variant", { tags: "soak" }, async () => {
  cpSync(join(packed, "model/zab/protocol"), join(folder, "protocol"), { recursive: true });
  cpSync(join(packed, "dist/model"), join(folder, "compiled"), { recursive: true });
  write("copied.js", 'export { zabModel } from "./compiled/zab/zab.js";');
  for (const file of ["./protocol/steps.ts", "./copied.js"])
    expect(await zabcheck(`explore ${file}`)).toMatchObject({
      code: 64,
      stderr: expect.stringContaining("--variant"),
    });
});
