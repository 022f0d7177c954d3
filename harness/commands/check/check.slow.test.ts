import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { formats, namedChecks } from "../../../checkers/index.ts";
import { encodeHeader, namedSpecifications } from "../../../model/index.ts";
import { outputs } from "../../../results/schemas/testing/index.ts";
import { main } from "../../main.ts";
import { catchPrinted, forgetPrinted, stderr, stdout } from "../../testing/printed.ts";
import { historyTypes } from "./history-types.ts";

catchPrinted();

let folder = "";

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "zabcheck-check-"));
});
afterEach(() => {
  rmSync(folder, { recursive: true, force: true });
});

const log = (seen: string): string =>
  ["0\t:invoke\t:write\t1", "0\t:ok\t:write\t1", "1\t:invoke\t:read\tnil", `1\t:ok\t:read\t${seen}`]
    .map((line) => `INFO  jepsen.util - ${line}\n`)
    .join("");

function file(name: string, text: string): string {
  const path = join(folder, name);
  writeFileSync(path, text);
  return path;
}

test("exits 0 for a history that holds, and 1 with the operations for one that does not", async () => {
  expect(await main(["check", file("good.log", log("1")), "--as", "cas-register"])).toBe(0);
  expect(stdout).toContain("holds");
  expect(await main(["check", file("bad.log", log("nil")), "--as", "cas-register"])).toBe(1);
  expect(stdout).toContain("read -> null (process 1, lines 3-4) can't be explained together with write 1");
});

test("explains the violations in more than ten files only on request", async () => {
  const files = Array.from({ length: 11 }, (_, at) => file(`${at}.log`, log(at === 3 ? "nil" : "1")));
  const words = ["check", ...files, "--as", "register"];
  expect(await main(words)).toBe(1);
  expect(stdout).toContain("3.log: violated");
  expect(stdout).not.toContain("lines 3-4");
  expect(await main([...words, "--verbose"])).toBe(1);
  expect(stdout).toContain("lines 3-4");
});

test("suggests the initial value with which a violation disappears, and no other", async () => {
  const firstRead = "INFO  jepsen.util - 2\t:invoke\t:read\tnil\nINFO  jepsen.util - 2\t:ok\t:read\t0\n";
  expect(await main(["check", file("late.log", log("0")), "--as", "register"])).toBe(1);
  expect(stdout).not.toMatch(/--initial\W+0/);
  const words = ["check", file("first.log", firstRead + log("1")), "--as", "register"];
  expect(await main(words)).toBe(1);
  expect(stdout).toMatch(/^next: [^]*--initial\W+0$/m);
  expect(await main([...words, "--initial", "0"])).toBe(0);
});

test("quotes a value that looks like the name of an event unchanged", async () => {
  expect(await main(["check", file("named.log", log('"event 2"')), "--as", "register"])).toBe(1);
  expect(stdout).toContain('read -> "event 2" (process 1, lines 3-4)');
});

test("--json has a verdict for each file, and the worst one decides the exit code", async () => {
  const files = [file("good.log", log("1")), file("bad.log", log("2"))];
  expect(await main(["check", ...files, "--as", "register", "--json"])).toBe(1);
  const output = JSON.parse(stdout) as { files: { file: string; verdict: string }[] };
  expect(outputs["check"]?.safeParse(output).error).toBeUndefined();
  expect(output).toMatchObject({
    verdict: "violated",
    files: [
      { file: files[0], verdict: "holds" },
      { file: files[1], verdict: "violated" },
    ],
  });
});

const edn = (...events: readonly string[]): string => events.map((event) => `{${event}}\n`).join("");
/** A pass needs two processes. */
const readOf = (value: string): string =>
  [0, 1]
    .map((process) =>
      edn(
        `:process ${process} :type :invoke :f :read :value nil`,
        `:process ${process} :type :ok :f :read :value ${value}`,
      ),
    )
    .join("");
const writeThenRead = (value: string): string =>
  edn(":process 0 :type :invoke :f :write :value 3", ":process 0 :type :ok :f :write :value 3") +
  readOf(value);

describe("the initial value", () => {
  test.each([
    ["is nil where nothing else is said", readOf("nil"), [], 0],
    ["is nil where nothing else is said", readOf("0"), [], 1],
    ["can be given in JSON", readOf("0"), ["--initial", "0"], 0],
    ["can be given in EDN", readOf(":a"), ["--initial", ":a"], 0],
    ["may not be there yet in Jepsen's histories", readOf("nil"), ["--initial", "0"], 0],
    ["does not excuse a lost write", writeThenRead("nil"), [], 1],
    ["does not excuse a lost write", writeThenRead("nil"), ["--initial", "0"], 1],
    ["does not excuse a lost write", writeThenRead("0"), ["--initial", "0"], 1],
  ])("%s", async (_, text, words, code) => {
    expect(await main(["check", file("a.edn", text), "--as", "cas-register", ...words])).toBe(code);
  });

  test("is printed, and is in the JSON output", async () => {
    const history = file("a.edn", readOf("nil"));
    await main(["check", history, "--as", "register"]);
    expect(stdout).toContain("initial value: nil, assumed; set it with --initial\n");
    forgetPrinted();
    await main(["check", history, "--as", "register", "--initial", "7", "--json"]);
    expect(JSON.parse(stdout)).toMatchObject({ files: [{ initial: { value: 7, isAssumed: false } }] });
  });

  test("can be set for every object, and is refused for other types", async () => {
    const history = file(
      "a.log",
      "0 :invoke :dequeue nil\n0 :ok :dequeue 5\n1 :invoke :dequeue nil\n1 :ok :dequeue nil\n",
    );
    expect(await main(["check", history, "--as", "queue", "--initial", "[5]"])).toBe(0);
    expect(await main(["check", history, "--as", "queue", "--initial", "5"])).toBe(64);
    expect(stderr).toContain("initial value of a queue is 5");
    expect(await main(["check", history, "--as", "recipe-queue", "--initial", "[5]"])).toBe(64);
    expect(stderr).toContain("recipe-queue has no initial value");
    expect(await main(["check", history, "--as", "queue", "--initial", "[5"])).toBe(64);
    expect(stderr).toContain("--initial [5 is not a value in JSON or EDN");
  });

  test("is not guessed to be that of a failed write", async () => {
    const text = edn(
      ":process 0 :type :invoke :f :write :value 8 :index 10",
      ":process 0 :type :fail :f :write :value 8 :index 11",
      ":process 1 :type :invoke :f :read :value nil :index 14",
      ":process 1 :type :ok :f :read :value 8 :index 15",
      ":process 0 :type :invoke :f :read :value nil :index 16",
      ":process 0 :type :ok :f :read :value 8 :index 17",
    );
    expect(await main(["check", file("a.edn", text), "--as", "register"])).toBe(2);
    expect(await main(["check", file("a.edn", text), "--as", "register", "--initial", "8"])).toBe(0);
  });

  test("is unknown if the history begins in the middle", async () => {
    const excerpt = (value: string): string =>
      edn(
        ":process 0 :type :invoke :f :read :value nil :index 10",
        ":process 0 :type :ok :f :read :value 4 :index 11",
        ":process 1 :type :invoke :f :read :value nil :index 14",
        `:process 1 :type :ok :f :read :value ${value} :index 15`,
      );
    expect(await main(["check", file("a.edn", excerpt("4")), "--as", "register"])).toBe(0);
    expect(stdout).toContain("initial value: unknown, because the history begins in the middle");
    expect(await main(["check", file("a.edn", excerpt("5")), "--as", "register"])).toBe(1);
    expect(await main(["check", file("a.edn", excerpt("4")), "--as", "register", "--initial", "5"])).toBe(1);
  });

  test("can be declared unknown in a file that does not number its events", async () => {
    const seen = (value: number): string => readOf(String(value));
    const words = ["--as", "register", "--initial", "unknown"];
    expect(await main(["check", file("a.edn", seen(4) + seen(4)), ...words])).toBe(0);
    expect(await main(["check", file("a.edn", seen(4) + seen(5)), ...words])).toBe(1);
    const taken = "0 :invoke :dequeue nil\n0 :ok :dequeue 5\n";
    expect(await main(["check", file("a.log", taken), "--as", "queue", "--initial", "unknown"])).toBe(2);
    const given = "0 :invoke :generate nil\n0 :ok :generate 5\n";
    const twice = file("a.log", given + given);
    expect(await main(["check", twice, "--as", "unique-ids", "--initial", "unknown"])).toBe(1);
  });

  test("may then explain a violation of other objects, which is therefore uncertain", async () => {
    const taken = edn(
      ":process 0 :type :invoke :f :dequeue :value nil :index 10",
      ":process 0 :type :ok :f :dequeue :value 4 :index 11",
    );
    expect(await main(["check", file("a.edn", taken), "--as", "queue", "-v"])).toBe(2);
    expect(stdout).toContain("the history begins in the middle, and its missing beginning may explain this");
    expect(await main(["check", file("a.edn", taken), "--as", "queue", "--initial", "[]"])).toBe(1);
  });
});

describe("--as", () => {
  test.each(historyTypes)("$name accepts the example in the help", async ({ name, example, initial }) => {
    const words = ["check", file("example", example.join("\n")), "--as", name];
    if (initial !== undefined) words.push("--initial", initial);
    // One operation has no contention. Only ZooKeeper's own guarantees need none.
    expect([await main(words), stderr]).toEqual([name === "zookeeper" ? 0 : 2, ""]);
  });

  test("has a line in the help for every type", async () => {
    const known = [...namedSpecifications, ...namedChecks]
      .map(({ name }) => name)
      .concat("zookeeper", "election");
    expect(historyTypes.map(({ name }) => name).sort()).toEqual(known.sort());
    expect(await main(["check", "--help-all"])).toBe(0);
    for (const format of formats) expect(stdout).toContain(format);
    for (const { name, operations, example } of historyTypes)
      expect(stdout).toContain(`\n  ${name.padEnd(20)}${operations}\n      ${example.join("\n      ")}\n`);
  });

  test("takes the name of a workload, also for an excerpt without any request", async () => {
    const text = `{"process":"client-0","type":"invoke","f":"catch-up","value":null}\n`;
    expect(await main(["check", file("a.jsonl", text), "--as", "sessions"])).toBe(2);
    expect(stderr).toBe("");
  });

  test("accepts a workload's name, even if an object has the same one", async () => {
    const words = ["run", "set", "--time", "1s", "--seed", "1", "--results", folder, "--json"];
    expect(await main(words)).toBe(0);
    const { history } = JSON.parse(stdout) as { readonly history: string };
    const packed = join(folder, "elsewhere.jsonl.gz");
    writeFileSync(packed, gzipSync(readFileSync(history)));
    for (const name of ["set", "znodes", "zookeeper"]) {
      forgetPrinted();
      expect(await main(["check", packed, "--as", name, "--json"])).toBe(0);
      const { checks } = JSON.parse(stdout) as { readonly checks: readonly { readonly name: string }[] };
      const names = checks.map((check) => check.name);
      expect(names).toContain("writes-linearizable");
      expect(names).toContain("set-by-search");
    }
    expect(await main(["check", file("a.log", readOf("#{}")), "--as", "set"])).toBe(0);
  });
});

test("no excerpt of a passing run is violated, wherever it begins", async () => {
  for (const workload of ["set", "lock"]) {
    forgetPrinted();
    const words = ["--time", "1s", "--seed", "5", "--faults", "none", "--results", folder, "--json"];
    expect(await main(["run", workload, ...words])).toBe(0);
    const { history } = JSON.parse(stdout) as { readonly history: string };
    const [header, ...lines] = readFileSync(history, "utf8").split("\n");
    forgetPrinted();
    for (const part of [0.2, 0.5, 0.8]) {
      const rest = lines.slice(Math.floor(part * lines.length)).join("\n");
      for (const text of [`${header}\n${rest}`, rest]) {
        const code = await main(["check", file("excerpt.jsonl", text), "--as", workload]);
        expect([code, stderr]).toEqual([expect.toBeOneOf([0, 2]), ""]);
      }
    }
  }
});

describe("operations that a check does not know", () => {
  const request = (f: string, value: object, zxid: number): string =>
    [
      { process: 0, type: "invoke", f, value, session: "0x1" },
      { process: 0, type: "ok", f, value, zxid, session: "0x1" },
    ]
      .map((event) => `${JSON.stringify(event)}\n`)
      .join("");
  const created = request("create", { path: "/a", data: "", mode: "persistent" }, 1);
  const whole = (text: string): string =>
    [JSON.stringify({ format: "zabcheck-history", version: 1 }), ...text.trim().split("\n")]
      .map((line, at) => (at === 0 ? line : `{"index":${at - 1},"time":${at},${line.slice(1)}`))
      .join("\n");

  test.each(["zookeeper", "znodes", "register"])("are counted in the output of %s", async (type) => {
    const text = created + request("getConfig", {}, 1).repeat(2) + request("getData", { path: "/a" }, 1);
    for (const history of [file("a.jsonl", text), file("b.jsonl", whole(text))]) {
      expect(await main(["check", history, "--as", type])).toBe(0);
      expect(stdout.replaceAll(/\n +/g, " ")).toContain(
        `${history}: 2 operations were not checked: getConfig (2)\n`,
      );
    }
  });

  test.each(["zookeeper", "znodes", "election", "register"])(
    "are refused by %s if they may write",
    async (type) => {
      const text = created + request("setDatum", { path: "/a" }, 2);
      for (const [name, line] of [
        ["a.jsonl", 3],
        ["b.jsonl", 4],
      ] as const) {
        const history = file(name, name === "a.jsonl" ? text : whole(text));
        expect(await main(["check", history, "--as", type])).toBe(64);
        expect(stderr).toContain(`${history}:${line}: ZooKeeper has no operation "setDatum"`);
      }
    },
  );

  test.each(historyTypes.filter(({ name }) => !["zookeeper", "election"].includes(name)))(
    "are refused by $name",
    async ({ name, initial }) => {
      const words = initial === undefined ? [] : ["--initial", initial];
      const text = "0 :invoke :wibble 1\n0 :ok :wibble 1\n";
      expect(await main(["check", file("a.log", text), "--as", name, ...words])).toBe(64);
      expect(stderr).toContain('"wibble"');
    },
  );
});

test("unanswered operations test nothing", async () => {
  const unanswered = { register: "write", lock: "acquire" };
  for (const [type, f] of Object.entries(unanswered)) {
    const text = `0 :invoke :${f} 1\n0 :info :${f} 1 :timeout\n1 :invoke :${f} 2\n`;
    expect(await main(["check", file("a.log", text), "--as", type])).toBe(2);
  }
  expect(stdout).toContain("no operation was answered, so nothing was tested");
});

describe("events are named", () => {
  const first = ":process 0 :type :invoke :f :write :value 4 :index 281";
  const others = [
    ":process 0 :type :ok :f :write :value 4 :index 283",
    ":process 7 :type :invoke :f :read :value nil :index 284",
    ":process 7 :type :ok :f :read :value 1 :index 286",
  ];

  test.each([
    ["by the file's own index", edn(first, ...others), "events 284-286", "event 286", { index: 286 }],
    [
      "by their lines where there is none",
      `; a comment\n${edn(first, ...others).replaceAll(/ :index \d+/g, "")}`,
      "lines 4-5",
      "line 5",
      { index: 3, line: 5 },
    ],
  ])("%s", async (_, text, summary, shown, event) => {
    const history = file("a.edn", text);
    const report = join(folder, "report.html");
    expect(await main(["check", history, "--as", "register", "--report", report])).toBe(1);
    expect(stdout).toContain(`(process 7, ${summary})`);
    expect(stdout).toContain(`> ${shown}: 7 ok read 1`);
    expect(readFileSync(report, "utf8")).toContain(`${shown}: 7 ok read 1`);
    forgetPrinted();
    await main(["check", history, "--as", "register", "--json"]);
    expect(JSON.parse(stdout)).toMatchObject({ checks: [{ violation: { earliest: event } }] });
  });
});

describe("a file that can't be checked", () => {
  const unreadable = (): string => file("letter.txt", "Dear all,\n");

  test.each([
    ["does not keep a violation from being found", "2", 1, "violated"],
    ["is told by the exit code where the others hold", "1", 64, "unknown"],
  ])("%s", async (_, seen, code, verdict) => {
    const files = [unreadable(), join(folder, "missing.edn"), file("a.log", log(seen))];
    expect(await main(["check", ...files, "--as", "register", "--json"])).toBe(code);
    expect(stderr.trim().split("\n")).toHaveLength(2);
    const output = JSON.parse(stdout) as object;
    expect(outputs["check"]?.safeParse(output).error).toBeUndefined();
    expect(output).toMatchObject({
      verdict,
      files: [
        {
          file: files[0],
          verdict: "unknown",
          error: expect.stringContaining("letter.txt:1: this is not") as string,
        },
        {
          file: files[1],
          verdict: "unknown",
          error: expect.stringContaining("there is no such file") as string,
        },
        { file: files[2], verdict: seen === "1" ? "holds" : "violated" },
      ],
    });
  });

  test("has its own line among the others", async () => {
    const files = [unreadable(), file("a.log", log("1"))];
    expect(await main(["check", ...files, "--as", "register"])).toBe(64);
    expect(stdout).toContain(`${files[0]}: not checked\n${files[1]}: holds\n`);
  });
});

test("says which history of a directory was read", async () => {
  const history = file("history.edn", readOf("nil"));
  expect(await main(["check", folder, "--as", "register"])).toBe(0);
  expect(stdout).toContain(`read ${history}\n`);
});

test("--report writes a page that names the file", async () => {
  const report = join(folder, "report.html");
  expect(await main(["check", file("bad.log", log("2")), "--as", "cas-register", "--report", report])).toBe(
    1,
  );
  expect(readFileSync(report, "utf8")).toContain("bad.log");
});

test("--report also draws an excerpt without its first invocations", async () => {
  const text = "4 :ok :write 1\n5 :ok :write 2\n6 :invoke :read nil\n6 :ok :read 9\n";
  const report = join(folder, "report.html");
  expect(await main(["check", file("a.txt", text), "--as", "register", "--report", report])).toBe(1);
  expect(readFileSync(report, "utf8")).toContain("2 operations have no invocation");
});

test.each([
  [
    "a value of another form",
    "members",
    "0 :invoke :members nil\n0 :ok :members 5\n",
    "membership",
    "members:2: members answered 5",
  ],
  [
    "an unknown operation",
    "wibble",
    "0 :invoke :wibble 1\n",
    "register",
    "wibble:1: register has no such operation",
  ],
  [
    "a value just too deep, after plain lines",
    "deep.json",
    `{"process":0,"type":"invoke","f":"write","value":1}\n{"process":0,"type":"ok","f":"write","value":1}\n{"process":0,"type":"invoke","f":"write","value":${"[".repeat(201)}${"]".repeat(201)}}\n`,
    "register",
    "deep.json:3: the value has more than 200 nested lists",
  ],
  [
    "a value just too deep, in our own format",
    "deep.jsonl",
    `${encodeHeader()}{"index":0,"time":0,"process":0,"type":"invoke","f":"write","value":${'{"a":'.repeat(201)}1${"}".repeat(201)}}\n`,
    "register",
    "deep.jsonl:2: the value has more than 200 nested lists",
  ],
  [
    "a value without end",
    "deep.json",
    `{"process":0,"type":"invoke","f":"write","value":${"[".repeat(5e4)}${"]".repeat(5e4)}}\n{"process":0,"type":"ok","f":"write","value":1}`,
    "register",
    "deep.json:1: the value has more than 200 nested lists",
  ],
  [
    "Jepsen's verdict",
    "results.edn",
    "{:valid? true}",
    "register",
    "results.edn:1: this is a verdict of Jepsen's",
  ],
])("%s is refused with file and line", async (_, name, text, type, message) => {
  expect(await main(["check", file(name, text), "--as", type])).toBe(64);
  expect(stderr).toContain(message);
  expect(stderr.trim().split("\n")).toHaveLength(1);
});

test.each([
  ["no such file", "missing.log", undefined, "there is no such file"],
  ["an empty file", "empty.log", "", "the file is empty"],
  ["a binary file", "binary.log", "\u0000\u0001\u0002", "binary"],
  ["text that is no history", "letter.txt", "Dear all,\n", "not a history of a known format"],
])("%s is one readable line and exit 64", async (_, name, text, message) => {
  const path = text === undefined ? join(folder, name) : file(name, text);
  expect(await main(["check", path, "--as", "cas-register"])).toBe(64);
  expect(stderr).toContain(message);
  expect(stderr.trim().split("\n")).toHaveLength(1);
});

test("an unknown type is exit 64 and names the nearest", async () => {
  expect(await main(["check", file("good.log", log("1")), "--as", "cas-registre"])).toBe(64);
  expect(stderr).toContain("did you mean 'cas-register'");
});
