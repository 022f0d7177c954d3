import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { findRun } from "../../../results/index.ts";
import { exploreOutput, modelsOutput } from "../../../results/schemas/testing/index.ts";
import { main } from "../../main.ts";
import { catchPrinted, forgetPrinted, stderr, stdout } from "../../testing/printed.ts";

catchPrinted();

let folder = "";
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "zabcheck-explore-"));
});
afterEach(() => {
  rmSync(folder, { recursive: true, force: true });
});

/** What it prints, and the exit code. */
async function zabcheck(
  ...words: readonly string[]
): Promise<{ readonly code: number; readonly text: string }> {
  forgetPrinted();
  const code = await main(words);
  return { code, text: stdout };
}

const small = ["--variant", "stale-read", "--continue"];
const deposed = ["--variant", "stale-read", "--failures", "1", "--continue"];

describe("zabcheck explore zab", () => {
  test("reports a verdict for each guarantee, and shows histories as steps and as clients saw them", async () => {
    const { code, text } = await zabcheck("explore", "zab", ...small, "--results", folder, "-v");
    expect(code).toBe(1);
    expect(text).toMatch(/^holds {5}WritesLinearizable +holds in all \d+ histories that clients can see/m);
    expect(text).toMatch(/^VIOLATED {2}ReadsLinearizable/m);
    expect(text).toContain("a history breaks ReadsLinearizable: a shortest path there, of 11 steps");
    expect(text).toContain('ok      getData  {"path":"/zabcheck/register-0","data":""}');
  });

  test("keeps histories that zabcheck check checks the same", { tags: "soak" }, async () => {
    await zabcheck("explore", "zab", ...deposed, "--results", folder, "-v");
    const again = /again: zabcheck (check .*ReadsLinearizable.*)$/m.exec(stdout)?.[1] ?? "";
    const directory = findRun("latest", folder);
    expect(readdirSync(directory)).toEqual(
      expect.arrayContaining(["history-ReadsLinearizable.jsonl", "history-SyncedReads-anomaly.jsonl"]),
    );
    const broken = await zabcheck(...again.split(" "));
    expect(broken.code).toBe(1);
    expect(broken.text).toMatch(/^VIOLATED {2}linearizable/m);
    const stale = await zabcheck(
      "check",
      join(directory, "history-SyncedReads-anomaly.jsonl"),
      "--as",
      "zookeeper",
      "--verbose",
    );
    expect(stale.code).toBe(0);
    expect(stale.text).toContain("synced-reads [tolerated: stale syncs of deposed leaders (1)]");
    const report = readFileSync(join(directory, "report.html"), "utf8");
    expect(report).toContain("history-SyncedReads-anomaly.jsonl");
  });

  test("writes a history to the given path, and a trace that can be replayed", { tags: "soak" }, async () => {
    const [history, trace] = [join(folder, "history.jsonl"), join(folder, "trace.json")];
    await zabcheck("explore", "zab", ...small, "--no-keep", "--history", history, "--trace", trace);
    expect(stdout).toContain(`history: ${history}, of ReadsLinearizable`);
    expect((await zabcheck("check", history)).code).toBe(1);
    const replayed = await zabcheck("replay", trace);
    expect(replayed.code).toBe(1);
    expect(replayed.text).toContain("ReadsLinearizable is broken after 11 steps");
  });

  test("prints one object with the histories in it", { tags: "soak" }, async () => {
    const { text } = await zabcheck("explore", "zab", ...deposed, "--no-keep", "--json");
    const output = JSON.parse(text) as { histories: { property: string; kind: string; events: unknown[] }[] };
    expect(exploreOutput.safeParse(output).error).toBeUndefined();
    expect(output.histories.map(({ property, kind }) => `${property} ${kind}`)).toEqual([
      "SyncedReads anomaly",
      "ReadsLinearizable violation",
    ]);
    expect(output.histories[0]?.events).toHaveLength(8);
  });

  test("shows where a variant departs, and check finds the lost write in its history", async () => {
    const history = join(folder, "history.jsonl");
    const { text } = await zabcheck(
      "explore",
      "zab",
      "--variant",
      "own-history",
      "--no-keep",
      "--history",
      history,
    );
    expect(text).toMatch(/ 10\. .* picks the history \[\]\.\n +\^ The variant departs here\./);
    expect(await zabcheck("check", history)).toMatchObject({
      code: 1,
      text: expect.stringMatching(/VIOLATED +acknowledged-writes/),
    });
  });

  test(
    "says if a variant was not exercised, and writes the history of a walk",
    { tags: "soak" },
    async () => {
      const history = join(folder, "history.jsonl");
      const harmless = ["--variant", "stale-epoch", "--failures", "0", "--transactions", "1"];
      const { text } = await zabcheck("explore", "zab", ...harmless, "--no-keep", "--history", history);
      expect(text).toMatch(/unknown +VariantDeparts +not exercised/);
      expect(text).toMatch(/not exercised: .*StaleEpoch/);
      expect(text).toMatch(/explored +all \d+ states and all \d+ histories \(unreduced\)/);
      // With one transaction, there is no order of writes to search for.
      expect(await zabcheck("check", history)).toMatchObject({
        code: 2,
        text: expect.stringMatching(/holds +acknowledged-writes[^]*unknown +writes-by-search +not exercised/),
      });
    },
  );

  test("refuses several workers in one line", async () => {
    expect((await zabcheck("explore", "zab", ...small, "--processors", "2", "--no-keep")).code).toBe(64);
    expect(stderr).toContain("zabcheck: 2 workers and histories (histories are checked by one worker)\n");
  });
});

describe("zabcheck explore of a recipe", () => {
  const herd = ["explore", "leader-election", "--variant", "watch-leader", "--no-keep", "--verbose"];

  test("describes a counterexample in terms of the client API, and how many clients a departure wakes", async () => {
    const { code, text } = await zabcheck(...herd);
    expect(code).toBe(1);
    expect(text).toMatch(
      /^ {2}1\. c\d: join; it sends create\("\/election\/<c\d>\.1-candidate-", "", ephemeral/m,
    );
    expect(text).toMatch(/^ 14\. c\d: delete\("\/election\/.*"\) = ok; it is out; that wakes c\d, c\d$/m);
    expect(text).toContain("measured  clients woken by one departure: 2 at most in what was explored");
    expect(text).not.toContain("->");
    expect(text).not.toContain("or more");
  });

  test("shows what each step changes, on request", async () => {
    const { text } = await zabcheck(...herd, "--changes");
    expect(text).toMatch(/^ +request\[c\d\] +null {2}-> {2}\[op \|-> "create"/m);
  });

  test("proves a recipe correct except for its herd, and counts the herd", async () => {
    const { code, text } = await zabcheck(
      "explore",
      "lock",
      "--variant",
      "watch-all",
      "--allow-herd",
      "--verbose",
      "--no-keep",
    );
    expect(code).toBe(0);
    expect(text).toContain("measured  clients woken by one departure: 2 at most\n");
    expect(text).toMatch(/^holds {5}SomebodyWillHold/m);
  });

  test("counts states up to the names of clients by default", { tags: "soak" }, async () => {
    const bounds = ["explore", "lock", "--clients", "2", "--no-keep"];
    const distinct = async (...more: readonly string[]): Promise<number> => {
      const { text } = await zabcheck(...bounds, ...more, "--json");
      return (JSON.parse(text) as { distinct: number }).distinct;
    };
    const [symmetric, all] = [await distinct(), await distinct("--no-symmetry")];
    expect(symmetric).toBeLessThan(all);
    expect(symmetric).toBe(await distinct("--symmetry"));
  });

  test("prints measures and words in one object", async () => {
    const { text } = await zabcheck(...herd, "--json");
    const output = JSON.parse(text) as { measures: unknown; counterexample: { words: string[] } };
    expect(exploreOutput.safeParse(output).error).toBeUndefined();
    expect(output.measures).toEqual([{ name: "clients woken by one departure", most: 3, greatest: 2 }]);
    expect(output.counterexample.words).toHaveLength(14);
  });
});

test("says what each property means: in the terminal where it is violated, on the page, and as JSON", async () => {
  const wanted = "The big jug never holds exactly the wanted amount: a violation is the solution.";
  expect((await zabcheck("explore", "die-hard", "--results", folder)).text).toContain(`expected: ${wanted}`);
  expect(readFileSync(join(findRun("latest", folder), "report.html"), "utf8")).toContain(wanted);
  const { text } = await zabcheck("explore", "die-hard", "--no-keep", "--json");
  const output = JSON.parse(text) as { checks: unknown };
  expect(exploreOutput.safeParse(output).error).toBeUndefined();
  expect(output.checks).toMatchObject([{ name: "NotSolved", meaning: wanted }]);
});

describe("zabcheck explore without a model", () => {
  test("lists only names, parameters and variants, as one object", async () => {
    const { text } = await zabcheck("explore", "--json");
    const output = JSON.parse(text) as { models: { name: string; variants: Record<string, unknown>[] }[] };
    expect(modelsOutput.safeParse(output).error).toBeUndefined();
    expect(Object.keys(output)).toEqual(["models"]);
    for (const model of output.models) {
      expect(Object.keys(model)).toEqual(["name", "parameters", "variants"]);
      for (const variant of model.variants) {
        expect(Object.keys(variant)).toEqual(["name", "holds", "property", "source"]);
        expect([model.name, variant["name"], variant["source"]]).not.toContain("");
        expect(variant["property"] === null).toBe(variant["holds"]);
      }
    }
  });

  test("fits on one screen", async () => {
    const lines = (await zabcheck("explore")).text.split("\n");
    expect(lines.length).toBeLessThanOrEqual(24);
    expect(lines.filter((line) => line.length > 100)).toEqual([]);
  });
});

test("the terminal shows every step of a long path", { tags: "soak" }, async () => {
  const words = ["explore", "zookeeper", "--defect", "4925", "--results", folder];
  const { text } = await zabcheck(...words);
  const stepsIn = (output: string): readonly string[] => output.match(/^ *[\d-]+(?=\. )/gm) ?? [];
  const ranges = stepsIn(text).map((head) => head.split("-").map(Number));
  const shown = ranges.reduce((sum, [first = 0, last = first]) => sum + last - first + 1, 0);
  expect(shown).toBe(18);
  expect(text).toMatch(
    /a client writes 1:2.*is killed.*without adding that to its DIFF cache.*DIFF leaves out 1:2.* 18\. /s,
  );
  expect(stepsIn((await zabcheck(...words, "--verbose")).text)).toHaveLength(18);
});

test.each([
  ["3.4.14", 64],
  ["3.5.7", 64],
  ["3.5.10", 0],
  ["3.5.10 --rounds 1", 64],
  ["3.6.2", 64],
  ["3.6.3", 0],
])("a search of the model of %s that finds nothing exits with %i", async (release, exitCode) => {
  const bounds = "--transactions 1 --crashes 0 --departures 0 --epochs 1 --with all --no-keep".split(" ");
  expect((await zabcheck("explore", "zookeeper", "--release", ...release.split(" "), ...bounds)).code).toBe(
    exitCode,
  );
});
