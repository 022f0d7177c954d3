import { mkdirSync, mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { classOf } from "../../../clusters/testing/index.ts";
import type { ChangedMethod, ClassCoverage } from "../../../clusters/index.ts";
import { type BuildComparison, describeCode, withNames } from "../../../results/nightly/index.ts";
import { listedOrNot } from "./baseline.ts";
import { loggedFrames, methodsReachedBy } from "./measured-runs.ts";
import { reachedIn, sharesOf } from "./shares.ts";
import { type IncidentCoverage, suspectsOf } from "./suspects.ts";
import { testedChanges } from "./tested-changes.ts";

const server = "org/apache/zookeeper/server/";
const names = ["a", "b", "c", "d"];

/** The method "a" has the lines 10 and 11, "b" has 20 and 21, and so on. The second one has changed. */
const changed = names.map((name, at): ChangedMethod => {
  const line = 10 * (at + 1);
  const id = { className: `${server}Tree`, name, descriptor: "()V" };
  return { ...id, isNew: false, lines: [line, line + 1], changedLines: [line + 1] };
});

function classWith(name: string, methods: Readonly<Record<string, boolean>>, size = 2): ClassCoverage {
  const share = (ran: readonly boolean[]) => ({
    covered: size * ran.filter(Boolean).length,
    total: size * ran.length,
  });
  const counters = (ran: readonly boolean[]) => ({ lines: share(ran), branches: share(ran) });
  return {
    name: server + name,
    methods: Object.entries(methods).map(([method, hasRun]) => ({
      name: method,
      descriptor: "()V",
      hasRun,
      ...counters([hasRun]),
    })),
    ...counters(Object.values(methods)),
    linesOfFile: new Map(),
  };
}

function reportOf(...executed: readonly number[]): readonly ClassCoverage[] {
  const methods = changed.map(({ name, lines }) => [name, lines.some((line) => executed.includes(line))]);
  const linesOfFile = new Map(changed.flatMap(({ lines }) => lines).map((n) => [n, executed.includes(n)]));
  return [{ ...classWith("Tree", Object.fromEntries(methods)), linesOfFile }];
}

function sentencesOn(comparison: BuildComparison): readonly string[] {
  const packages = [
    { name: "quorum", lines: { covered: 999, total: 1000 }, branches: { covered: 0, total: 0 } },
  ];
  const code = { where: "", jobs: 1, folder: "", hasHtml: false, packages, comparison };
  return describeCode({ ...code, unreached: [{ name: "Oracle", lines: 80 }] }).map((each) => withNames(each));
}

describe("the summary", () => {
  const compared = (report: readonly ClassCoverage[], ...stacks: readonly (readonly string[])[]) =>
    sentencesOn({
      kind: "compared",
      with: "X",
      removed: [],
      changed: testedChanges(changed, report, stacks),
    });

  test("tells apart methods that never ran, ran around their change, and were interrupted", () => {
    expect(compared(reportOf(20, 30, 31, 40, 41), ["Log.commit:5", "Tree.c:30"])).toEqual([
      "1 of 4 changed methods never ran: Tree.a:11.",
      "In 1 of the 3 that ran, no changed line ran: Tree.b:21.",
      "Faults at failpoints interrupted 1 of the 3 methods that ran: Tree.c:31.",
      "The build was compared with X.",
    ]);
  });

  test("takes a fault's stack for proof that a method ran, but not that of an overload", () => {
    expect(compared(reportOf(), ["Tree.a:10", "Tree.b:99"])[0]).toMatch(/^3 of 4 .*: Tree\.b:21, /);
  });

  test("a method that always throws has run, as the servers' logs show", () => {
    using run = mkdtempDisposableSync(join(tmpdir(), "zabcheck-frames-"));
    mkdirSync(join(run.path, "servers/s1"), { recursive: true });
    writeFileSync(
      join(run.path, "servers/s1/server.log"),
      "java.lang.IllegalStateException\n\tat org.apache.zookeeper.server.Tree.b(Tree.java:21)\n",
    );
    const measured = { directory: run.path, manifest: { cluster: { servers: ["s1", "s2"] } } };
    const overloads = [21, 30].map((line) => ({
      className: "Tree",
      name: "b",
      descriptor: `(${line})`,
      lines: [line],
    }));
    expect(methodsReachedBy(measured, overloads)).toEqual(["Tree.b(21)"]);
    const logged = loggedFrames(measured);
    const thatRan = testedChanges(changed, reportOf(), [], logged).filter(({ hasRun }) => hasRun);
    expect(thatRan).toMatchObject([{ name: "Tree.b:21", changedLines: { covered: 1, total: 1 } }]);
  });

  test("shows the whole build if nothing has changed", () => {
    expect(sentencesOn({ kind: "compared", with: "X", removed: [], changed: [] })).toEqual([
      "No method has changed since X.",
      "Lines that ran: quorum 99 %.",
      "No kept night has reached: Oracle (80 lines).",
    ]);
  });

  test("lists the changes of up to a quarter of the methods", () => {
    expect(listedOrNot({ changed, removed: [], methods: 16 }, "X").kind).toBe("compared");
    expect(sentencesOn(listedOrNot({ changed, removed: [], methods: 15 }, "X") as BuildComparison)[0]).toBe(
      "Too different from X to list the changes: 4 of 15 methods differ.",
    );
  });
});

describe("the shares", () => {
  const report = [
    classWith("Tree", { create: true, reset: false }, 5),
    classWith("quorum/auth/Sasl", { login: false }, 4),
    classWith("quorum/auth/Sasl$1", { run: false }, 3),
    classWith("Purge", { main: false }, 2),
    classWith("Formatter", { main: false }, 100),
  ];
  const classes = [
    classOf(`${server}Tree`, { reset: [`invokestatic #1 // Method ${server}Purge.purge:()V`] }),
  ];

  test("leave out a program, unless the server uses it too", () => {
    expect(sharesOf(report, classes, [])).toMatchObject({
      packages: [
        { name: "server", lines: { covered: 5, total: 12 } },
        { name: "quorum.auth", lines: { covered: 0, total: 7 } },
      ],
      unreached: [
        { name: "Sasl", lines: 7 },
        { name: "Tree.reset", lines: 5 },
        { name: "Purge", lines: 2 },
      ],
    });
  });

  test("do not call unreached what an earlier night has reached", () => {
    const earlier = reachedIn([classWith("quorum/auth/Sasl", { login: true })]);
    const { unreached } = sharesOf(report, classes, earlier);
    expect(unreached.map(({ name }) => name)).toEqual(["Tree.reset", "Sasl$1.run", "Purge"]);
  });
});

describe("the suspects", () => {
  const all = reportOf(11, 21, 31);
  const plain = {
    incident: { startNs: 5e9, evidence: [] },
    faults: [],
    onItsServers: all,
    failing: [all],
    passing: [],
    earlier: [],
  };
  const ranked = (change: Partial<IncidentCoverage>): string =>
    suspectsOf(changed, { ...plain, ...change })
      .map(({ name }) => name.charAt("Tree.".length))
      .join("");

  test("are the changed methods that ran", () => {
    expect(ranked({})).toBe("abc");
  });

  test("begin with those whose changed lines ran in few passing jobs", () => {
    expect(ranked({ passing: [reportOf(11, 21, 30), reportOf(11, 30)] })).toBe("cba");
  });

  test("begin with those that ran in few passing jobs of earlier nights, unless tonight's lines decide", () => {
    const recipe = { workload: "api", faults: "none", dimensions: "", schedule: "", seed: 1 };
    const job = (holds: boolean, ...ran: readonly string[]) => ({
      recipe,
      holds,
      reaches: (key: string) => ran.some((name) => key === `${server}Tree.${name}()V`),
    });
    const earlier = [job(true, "a", "b"), job(true, "a"), job(false, "c"), job(false, "c")];
    expect(ranked({ earlier })).toBe("cba");
    expect(ranked({ earlier, passing: [reportOf(10, 21, 31)] })).toBe("acb");
  });

  test("end with those that ran only on other servers", () => {
    expect(ranked({ onItsServers: reportOf(21, 31), passing: [reportOf(21, 31)] })).toBe("bca");
  });

  test("begin with the stack of the last fault before the incident", () => {
    const faults = ["Tree.b:20", "Tree.c:30", "Tree.a:10"].map((frame, at) => ({
      fromMs: 2000 * (at + 1),
      stack: [frame],
    }));
    expect(ranked({ faults })).toBe("cab");
  });

  test.each(["Error at Tree.c, Other.a", "\tat org.apache.zookeeper.server.Tree.c(Tree.java:31)"])(
    "begin with the stack of the exception %j",
    (text) => {
      const evidence = [{ details: { text } }] as unknown as IncidentCoverage["incident"]["evidence"];
      expect(ranked({ incident: { evidence } })).toBe("cab");
    },
  );
});
