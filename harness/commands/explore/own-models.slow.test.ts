import type { ChildProcess } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { sized } from "../../../model/testing/index.ts";
import { startProcess, type EndedProcess } from "../../../results/testing/index.ts";
import { installed } from "../../testing/index.ts";

/** Models are in their own folder, where no package is installed. */
let folder = "";
let command = "";
beforeAll(async () => {
  command = (await installed()).zabcheck;
  folder = mkdtempSync(join(tmpdir(), "zabcheck-own-"));
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const explore = (...words: readonly string[]): Promise<EndedProcess> =>
  startProcess(command, ["explore", ...words, "--no-keep", "--verbose"], folder).ended;

function write(path: string, text: string): void {
  mkdirSync(dirname(join(folder, path)), { recursive: true });
  writeFileSync(join(folder, path), text);
}

/** A model that counts to 3. `parts` replace or add fields. */
function counter(parts: string = ""): string {
  return `import { disabled, opaque, vocabulary } from "zabcheck/model";
const { action, invariant } = vocabulary();
const count = (now, next) => {
  if (now.n === 3) return disabled;
  next.n = now.n + 1;
};
export const counter = {
  kind: "model", name: "counter", summary: "counts", parameters: {},
  build: () => opaque({
    name: "counter", parameters: {}, identities: [], initial: [{ n: 0 }],
    actions: [action("Count", [[]], count)],
    invariants: [invariant("Small", (now) => now.n < 4)],
    ${parts}
  }),
};
`;
}

/** What a model that cannot be explored prints: one line on standard error, then the state. */
async function refusal(text: string): Promise<string> {
  write("model.js", text);
  const { code, stderr, stdout } = await explore("./model.js");
  expect({ code, stdout }, stderr).toEqual({ code: 64, stdout: "" });
  return stderr.replace("exploring counter\n", "");
}

describe("a module with a model can", () => {
  test.each(
    [
      ["lie outside of any project", "loose/model.js", undefined],
      ["lie in a CommonJS project", "commonjs/model.js", "commonjs"],
      ["lie in a project of ES modules", "esm/model.js", "module"],
      ["be TypeScript", "typescript/model.ts", "commonjs"],
      ["be called .mjs", "mjs/model.mjs", undefined],
    ].filter(([name]) => sized(name === "be TypeScript", true)),
  )("%s", async (_, path, type) => {
    if (type !== undefined) write(join(dirname(path), "package.json"), JSON.stringify({ type }));
    const typed = (text: string): string =>
      `interface State { n: number }\n${text.replace("vocabulary()", "vocabulary<State>()")}`;
    write(path, path.endsWith(".ts") ? typed(counter()) : counter());
    for (const workers of sized(["2"], ["1", "2"])) {
      const { code, stdout, stderr } = await explore(`./${path}`, "--processors", workers);
      expect({ code, stderr }).toEqual({ code: 0, stderr: "exploring counter\n" });
      expect(stdout).toContain("4 generated, 4 distinct, up to 3 steps deep");
    }
  });

  test("be written for `require`, and export several models as one object", async () => {
    const text = counter()
      .replace(/import (.*) from (".*")/, "const $1 = require($2)")
      .replace("export const counter", "const counter");
    write(
      "required/one.js",
      `${text}\nrequire("assert").ok(require("node:fs").existsSync(__filename));\nmodule.exports = counter;`,
    );
    write(
      "required/two.js",
      `module.exports = { a: require("./one.js"), b: { ...require("./one.js"), name: "b" } };`,
    );
    expect((await explore("./required/one.js")).code).toBe(0);
    expect((await explore("./required/two.js#b")).stdout).toContain("4 distinct");
    expect((await explore("./required/two.js")).stderr).toContain("choose one: required/two.js#counter, ");
  });

  test("fail to be read: the message names file, line and what to do", async () => {
    expect(await refusal("export const a = {\n  b = 3,\n};\n")).toMatch(/^zabcheck: model\.js:2:3: .*\n$/);
    expect(await refusal('import { a } from "not-there";')).toMatch(
      /imports 'not-there'.*npm install not-there/,
    );
    expect(
      await refusal('import { disabledd } from "zabcheck/model"; export const a = disabledd;'),
    ).toContain("model.js:1: zabcheck/model has no export 'disabledd'");
    expect(
      await refusal('// project\nimport { project } from "zabcheck/model"; export const a = project;'),
    ).toContain("model.js:2: zabcheck/model has no export 'project' (it was removed: call the function");
    expect(await refusal("const a = null;\nexport const b = a.b;\n")).toMatch(
      /^zabcheck: model\.js:2: Cannot read/,
    );
    expect(await refusal("export const a = 1;")).toMatch(/exports no model \(expected: export const/);
  });
});

describe("an action that returns", () => {
  test.each(
    [
      ["false", "return `disabled` if the action is not enabled"],
      ["true", "return `disabled` if the action is not enabled"],
      ["null", "return `disabled` if the action is not enabled"],
      ["0", "an action returns `disabled` or nothing"],
      ['"disabled"', "an action returns `disabled` or nothing"],
      ["next", "an action returns `disabled` or nothing"],
      ["Promise.resolve()", "must not be asynchronous"],
    ].filter((_, at) => sized(at === 0, true)),
  )("%s is refused", async (value, message) => {
    const said = await refusal(counter().replace("return disabled", `return ${value}`));
    expect(said).toMatch(/^zabcheck: model\.js:3: Count\(\): returned /);
    expect(said).toContain(message);
    expect(said).toMatch(/after 3 steps.*\nthe state there:\n {2}n = 3\n$/);
  });
});

test("an error in a model names file and line, and shows the state", async () => {
  const throws = counter().replace("return disabled", "throw new Error('full')");
  expect(await refusal(throws)).toBe(
    "zabcheck: model.js:4: Count(): full; it happened after 3 steps, the last being Count(), Count(), Count() (correct the model)\n" +
      "the state there:\n  n = 3\n",
  );
  expect(await refusal(counter("constraint: (now) => { if (now.n > 1) return 1; return true; }"))).toMatch(
    /^zabcheck: model\.js:13: the constraint: returned 1; expected true or false/,
  );
  expect(await refusal(counter().replace("now.n < 4", "now.m < 4"))).toMatch(
    /^zabcheck: model\.js:12: Small: the state has no variable 'm'.*in an initial state/,
  );
  expect(await refusal(counter().replace("now.n + 1", "[new Date(now.n)]"))).toMatch(
    /^zabcheck: model\.js:3: Count\(\): n: an instance of Date cannot be part of a state/,
  );
});

describe("an exception is no stack trace", () => {
  const broken = (parts: string): string => counter(parts).replace("now.n < 4", "now.n < 2");

  test.each([
    ["in a presentation", "presentation: { step: (now) => now.a.b }", "model.js:13: Cannot read"],
    ["in a promise that nobody awaits", "variant: void Promise.reject(null)", "threw null"],
  ])("%s", async (_, parts, message) => {
    write("model.js", broken(parts));
    const { code, stderr } = await explore("./model.js", "--processors", "2");
    expect(code).toBe(64);
    expect(stderr).toContain(message);
    expect(stderr).not.toContain("base64");
  });

  test("in a property that was not checked, and the counterexample is kept", async () => {
    write("model.js", broken('recoverable: [{ name: "Back", to: (now) => now.a.b }]'));
    expect((await startProcess(command, ["explore", "./model.js", "--no-keep"], folder).ended).code).toBe(1);
  });
});

test("several workers share a Map, and start again when a table loses its entries", async () => {
  const text = counter()
    .replace("{ n: 0 }", '{ n: 0, seen: new Map(), up: { "<s1>": true } }')
    .replace("next.n =", "next.seen = new Map(now.seen).set(1n, undefined); next.up = {}; next.n =");
  write("model.js", text);
  expect((await explore("./model.js", "--processors", "2")).stdout).toContain("4 distinct");
});

test("values that cannot be part of a state are refused, also in an initial state", async () => {
  const initial = (value: string): string =>
    counter().replace("initial: [{ n: 0 }]", `initial: [{ n: 0, more: ${value} }]`);
  const cycle = "(() => { const a = []; a.push(a); return a; })()";
  expect(await refusal(initial(cycle))).toMatch(/an initial state: .*a value contains itself/);
  expect(await refusal(initial("{ get a() { throw new Error('gone'); } }"))).toMatch(
    /^zabcheck: model\.js:\d+: an initial state: gone/,
  );
  expect(await refusal(initial("() => 1"))).toContain("an initial state: more: a function cannot be part of");
});

test("a model that compares lists with === is refused, in every kind of search", async () => {
  const text = counter()
    .replace("{ n: 0 }", "{ n: 0, a: [1], b: [1] }")
    .replace("now.n === 3", "now.n === 3 || now.a === now.b");
  expect(await refusal(text)).toMatch(/^zabcheck: model\.js:3: Count: compares lists.*equal\(a, b\)/);
  expect(await explore("./model.js", "--simulate")).toMatchObject({ code: 64 });
});

test("--watch explains a missing prefix, and works if a variable is called now", async () => {
  write("model.js", counter().replace("{ n: 0 }", "{ n: 0, now: [1] }").replace("now.n < 4", "now.n < 1"));
  expect(await explore("./model.js", "--watch", "n + 1")).toMatchObject({
    code: 64,
    stderr: expect.stringContaining("write now.n + 1"),
  });
  const { stdout } = await explore("./model.js", "--watch", "now.n + 1", "--watch", "equal(now.now, [1])");
  expect(stdout).toMatch(/now\.n \+ 1 = 2\n +equal\(now\.now, \[1\]\) = true/);
});

test("an exploration that ends early does not claim that something never happens", async () => {
  const parts = 'witnesses: [vocabulary().witness("Huge", (now) => now.n > 9)]';
  write("model.js", counter(parts).replace("count)],", 'count), action("Never", [[]], () => disabled)],'));
  const [early, whole] = [await explore("./model.js", "--depth", "2"), await explore("./model.js")];
  expect(early.stdout).toMatch(/not enabled so far\n[^]*not exercised: Huge in what was explored\n/);
  expect(whole.stdout).toMatch(/never enabled\n[^]*not exercised: Huge\n/);
});

test("parameter lists that are not lists get a readable error", { tags: "soak" }, async () => {
  const given = (lists: string): string => counter().replace("[[]]", lists);
  for (const lists of ["[0, 1]", "() => [0, 1]", '["ab"]', "3", "() => 3"])
    expect(await refusal(given(lists)), lists).toMatch(/Count.*expected parameter lists.*\[\[0\], \[1\]\]/);
  write("model.js", given("[]"));
  const { code, stdout } = await explore("./model.js");
  expect({ code, stdout }).toEqual({
    code: 2,
    stdout: expect.stringContaining("an action without parameters needs [[]]"),
  });
  expect(await refusal(counter("invariant: []"))).toMatch(/has a field 'invariant'.*invariants/);
});

test("a model's parameters are options, whatever their names are, and flags can be switched off", async () => {
  const integer = `{ kind: "integer", summary: "most", default: 3, minimum: 1, maximum: 9 }`;
  const flag = (on: boolean): string => `{ kind: "flag", summary: "it counts", default: ${on} }`;
  const declared = (parameters: string): string =>
    counter()
      .replace("parameters: {},", `parameters: { ${parameters} },`)
      .replace("build: () =>", "build: (given) =>")
      .replace("parameters: {}, identities", "parameters: given, identities");
  write(
    "parameters.js",
    declared(`N: ${integer}, max_term: ${integer}, On: ${flag(true)}, off: ${flag(false)}`),
  );
  const { stdout } = await explore("./parameters.js", "--n", "2", "--max-term", "4", "--no-on", "--off");
  expect(stdout).toContain("counter: N 2, max_term 4, On false, off true\n");
  expect((await explore("./parameters.js", "--help")).stdout).toMatch(/--no-on .*\n.*--off /);
  write("parameters.js", declared(`time: ${integer}`));
  expect((await explore("./parameters.js")).stderr).toMatch(
    /whose option would be --time.*rename the parameter/,
  );
  write("parameters.js", declared("N: 3"));
  expect((await explore("./parameters.js")).stderr).toMatch(/its parameter N needs a kind/);
});

test("a checkpoint survives a move of the model, but not a change of a function that it imports", async () => {
  const text = `import { most } from "./most.js";\n${counter().replace("now.n < 4", "now.n <= most()")}`;
  for (const [place, most] of [
    ["first", 3],
    ["moved", 3],
    ["changed", 0],
  ] as const) {
    write(`${place}/model.js`, text);
    write(`${place}/most.js`, `export const most = () => ${most};`);
  }
  await explore("./first/model.js", "--checkpoint", "checkpoint");
  expect(await explore("./moved/model.js", "--resume", "checkpoint")).toMatchObject({ code: 0 });
  expect(await explore("./changed/model.js", "--resume", "checkpoint")).toMatchObject({
    code: 64,
    stderr: expect.stringContaining("the text of the model's files"),
  });
});

/**
 * Code with which a model tells the test how far it has got. It bypasses the streams, which a busy thread
 * never flushes.
 */
const announce = `require("node:fs").writeSync(2, "arrived\\n");`;

function signalOnArrival(child: ChildProcess, signal: NodeJS.Signals): void {
  child.stderr?.on("data", (text) => {
    if (String(text).includes("arrived") && !child.killed) child.kill(signal);
  });
}

const spinning = {
  action: counter().replace("return disabled", `{ ${announce} for (;;); }`),
  property: counter().replace("now.n < 4", `{ ${announce} for (;;); }`),
};

describe("an endless loop ends", () => {
  test.each(
    (
      [
        ["in a property, with SIGTERM", "property", [], "SIGTERM", "Small does not return"],
        ["in an action of two workers, with Ctrl-C", "action", ["--processors", "2"], "SIGINT", "Count does"],
      ] as const
    ).filter(([, where]) => sized(where === "property", true)),
  )("%s", async (_, where, words, signal, message) => {
    write("endless.js", spinning[where]);
    const child = startProcess(command, ["explore", "./endless.js", "--no-keep", ...words], folder);
    signalOnArrival(child.process, signal);
    const { code, stdout, stderr } = await child.ended;
    expect({ code, stdout }, stderr).toEqual({ code: 64, stdout: "" });
    expect(stderr).toContain(`./endless.js: ${message}`);
  });
});

test("the time ends an endless loop, which is named", async () => {
  write("endless.js", spinning.action);
  const { code, stderr } = await startProcess(
    command,
    ["explore", "./endless.js", "--no-keep", "--time", "4s"],
    folder,
  ).ended;
  expect(code, stderr).toBe(2);
  expect(stderr).toContain("./endless.js: Count does not return in time");
});

test.each([
  [["--dot", "endless.dot"], "graph: endless.dot, the first "],
  [["--simulate", "--trace", "endless.json"], "no trace was written to endless.json: a limit"],
])("the time also ends an endless loop in %j", async (words, message) => {
  write("endless.js", spinning.action);
  const { code, stdout, stderr } = await explore("./endless.js", "--time", "100ms", ...words);
  expect(code, stderr).toBe(2);
  expect(stdout).toContain(message);
});

test.each(
  [[["--dot", "hungry.dot"]], [[]], [["--simulate"]], [["--processors", "2"]]].filter((_, at) =>
    sized(at === 0, true),
  ),
)("an action that fills the heap leaves the verdict unknown: %j", async (words) => {
  write(
    "hungry.js",
    counter().replace("return disabled", "for (const all = []; ; ) all.push(Array(1e4).fill(0))"),
  );
  const { code, stdout, stderr } = await startProcess(
    process.execPath,
    ["--max-old-space-size=100", command, "explore", "./hungry.js", "--json", ...words],
    folder,
  ).ended;
  expect(code, stderr).toBe(2);
  expect(JSON.parse(stdout)).toMatchObject({ verdict: "unknown", ending: "memory" });
});

test("--memory ends an action that would take many times as much", async () => {
  const allocate = "for (const all = []; all.push(Array(1e4).fill(0)) < 2e4; ); return disabled;";
  write("large.js", counter().replace("return disabled", `{ ${allocate} }`));
  const { code, stderr } = await explore("./large.js", "--memory", "300m");
  expect(code, stderr).toBe(2);
  expect(stderr).toContain("has filled the heap");
});

/** A model with (size + 1)^3 states. */
const box = (size: number): string => `const { action, invariant } = require("zabcheck/model").vocabulary();
const { disabled } = require("zabcheck/model");
const step = (name) => action("Step" + name, [[]], (now, next) => {
  if (now[name] === ${size}) return disabled;
  next[name] = now[name] + 1;
});
exports.box = { kind: "model", name: "box", summary: "a walk", parameters: {}, build: () => ({
  name: "box", parameters: {}, identities: [], initial: [{ x: 0, y: 0, z: 0 }],
  actions: ["x", "y", "z"].map(step), invariants: [invariant("Inside", (now) => now.x <= ${size})],
}) };`;

test("Ctrl-C ends an exploration, and says what it is still doing", async () => {
  write("large.js", box(300).replace("next[name] =", `if (now[name] === 20) ${announce} next[name] =`));
  const child = startProcess(command, ["explore", "./large.js", "--no-keep", "-v"], folder);
  signalOnArrival(child.process, "SIGINT");
  const { code, stdout, stderr } = await child.ended;
  expect(code).toBe(2);
  expect(stderr).toContain("ending early: showing what was found so far; press again to quit at once");
  expect(stdout).toContain("a signal stopped zabcheck before everything was explored");
});

test(
  "the memory limit holds for the whole process, also with a folder to spill to",
  { tags: "soak" },
  async () => {
    write("box.js", box(110));
    const words = ["explore", "./box.js", "--no-keep", "--spill", "spill", "--memory"];
    expect((await startProcess(command, [...words, "60m"], folder).ended).stderr).toMatch(
      /--memory 60m: Node and the model already take \d+ MiB \(expected at least \d+m\)/,
    );
    const child = startProcess(command, [...words, "300m", "-v"], folder);
    let mostKiB = 0;
    const looking = setInterval(() => {
      const status = `/proc/${child.process.pid}/status`;
      if (!existsSync(status)) return;
      mostKiB = Math.max(mostKiB, Number(/VmHWM:\s+(\d+)/.exec(readFileSync(status, "utf8"))?.[1] ?? 0));
    }, 50);
    const { stdout, stderr } = await child.ended;
    clearInterval(looking);
    expect(stdout, stderr).toContain("1,367,631 distinct");
    expect(mostKiB).toBeLessThan(300 * 1024);
  },
);

test("the history of a violation is written, also if the model names its defects", async () => {
  write(
    "history.js",
    `import { clients, complete, disabled, each, invoke, opaque, update, vocabulary } from "zabcheck/model";
const all = clients(1);
const read = (now, next, client) => {
  if (now.history.length > 0) return disabled;
  update(next, "history", invoke, client, "read");
  update(next, "history", complete, client, "ok", 7);
};
export const wrong = {
  kind: "model", name: "wrong", summary: "reads what nobody wrote", parameters: {}, defects: () => [],
  build: () => opaque({
    name: "wrong", parameters: {}, identities: [all], initial: [{ history: [] }],
    actions: [vocabulary().action("Read", each(all), read)],
    history: { variable: "history", guarantees: [{ name: "Linearizable", as: "register" }] },
  }),
};`,
  );
  expect(await explore("./history.js", "--history", "wrong.jsonl")).toMatchObject({ code: 1 });
  expect(readFileSync(join(folder, "wrong.jsonl"), "utf8")).toContain('"value":7');
});

test("an invariant among the step properties is refused, because it would miss the last state", async () => {
  const misplaced = 'stepProperties: [invariant("Smaller", (now) => now.n < 3)],';
  expect(await refusal(counter(misplaced))).toContain(
    "the invariant Smaller belongs in its field 'invariants'",
  );
});

test("a model that can take no step does not pass", async () => {
  write("inert.js", counter("initial: [{ n: 3 }],"));
  expect(await explore("./inert.js")).toMatchObject({
    code: 2,
    stdout: expect.stringContaining("no action is enabled"),
  });
});
