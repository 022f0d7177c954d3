import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { filesBelow } from "../../protocol/index.ts";
import { type CodeChanges, changesBetween } from "./changes.ts";
import { type JavaClass, parseJavap } from "./javap.ts";

/* javac is the oracle. Each row is a method before and after an edit. */

type Edit = readonly [name: string, before: string, after: string];

const real: readonly Edit[] = [
  ["constant", "return a + 100;", "return a + 101;"],
  ["comparison", "return a < b ? 1 : 0;", "return a <= b ? 1 : 0;"],
  ["variable", "return a - b;", "return b - a;"],
  ["order", "count = a; flush(); return 0;", "flush(); count = a; return 0;"],
  ["deletion", "flush(); return a;", "return a;"],
  ["jump", "if (a > 0) { flush(); count++; } return 0;", "if (a > 0) { flush(); } count++; return 0;"],
  [
    "lock",
    "synchronized (this) { flush(); count++; } return 0;",
    "synchronized (this) { flush(); } count++; return 0;",
  ],
  [
    "handler",
    "try { flush(); } catch (Error e) {} return 0;",
    "try { flush(); } catch (Exception e) {} return 0;",
  ],
  [
    "cases",
    "switch (color) { case RED: return 1; } return 0;",
    "switch (color) { case BLUE: return 1; } return 0;",
  ],
  ["path", 'return ("/a" + b).length();', 'return ("/a/" + b).length();'],
  ["reference", "run(this::flush); return 0;", "run(this::notify); return 0;"],
  ["effectInLog", 'LOG.info("next {}", a); return 0;', 'LOG.info("next {}", flush()); return 0;'],
];

const harmless: readonly Edit[] = [
  ["logText", 'LOG.info("a {}", a); return 0;', 'LOG.info("b " + b + " {}", getCount()); return 0;'],
  ["newLog", "return a;", 'if (LOG.isDebugEnabled()) LOG.info("a {}", a); return a;'],
  ["lines", "flush(); return a;", "flush();\n\n return a;"],
  ["names", "int c = a * b; return c;", "int d = a * b; return d;"],
];

/** What compiles differently for Java 8 and 11, or gets other numbers if the file has more of its kind. */
const unchanged = `
  private class Inner { private int own; private Inner() {} int read() { return count = own++; } }
  int nested() { return new Inner().own; }
  String text(int a, Object b) { return " a" + a + 'c' + 7 + (a > 0 ? "x" : "y") + ("\\\\" + b).trim(); }
  int choose() { switch (color) { case GREEN: return 1; case RED: return 2; default: return 3; } }
  void later() { run(() -> count--); run(new Runnable() { public void run() { count = 0; } }); }`;

function source(side: 1 | 2, own: string): string {
  const methods = [...real, ...harmless].map((edit) => `int ${edit[0]}(int a, int b) { ${edit[side]} }`);
  return `class Server {
    static final org.slf4j.Logger LOG = null;
    enum Color { RED, GREEN, BLUE }
    private int count; Color color;
    int getCount() { return count; } int flush() { return 0; } void run(Runnable task) {}
    ${[own, ...methods, unchanged].join("\n")} }`;
}

const logger =
  "package org.slf4j; public interface Logger { void info(String a, Object b); boolean isDebugEnabled(); }";

function compile(text: string, ...flags: readonly string[]): readonly JavaClass[] {
  const folder = mkdtempSync(join(tmpdir(), "zabcheck-javac-"));
  try {
    mkdirSync(join(folder, "out"));
    writeFileSync(join(folder, "Server.java"), text);
    writeFileSync(join(folder, "Logger.java"), logger);
    execFileSync("javac", [...flags, "-nowarn", "-d", "out", "Server.java", "Logger.java"], { cwd: folder });
    return parseJavap(String(execFileSync("javap", ["-p", "-v", ...filesBelow(join(folder, "out"))])));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

describe.skipIf(spawnSync("javac", ["-version"]).status !== 0)("the changes between two builds", () => {
  const older = source(
    1,
    "boolean ready; boolean isReady() { return ready; } void guarded() {} void gone() {}",
  );
  const newer = source(
    2,
    `volatile boolean ready; boolean isReady() { return ready; } synchronized void guarded() {}
    void added() { run(() -> flush()); run(new Runnable() { public void run() {} }); }`,
  );
  let before: readonly JavaClass[] = [];
  let changes: CodeChanges;
  beforeAll(() => {
    before = compile(older, "--release", "8");
    changes = changesBetween(before, compile(newer, "--release", "11"));
  }, 120_000);

  test("are the real edits, although the target differs too", () => {
    const edited = changes.changed.filter(({ isNew }) => !isNew).map(({ name }) => name);
    expect(edited).toEqual(["isReady", "guarded", ...real.map(([name]) => name)]);
  });

  test("include new and removed methods, and no lambda that only has another number", () => {
    const added = changes.changed.filter(({ isNew }) => isNew).map(({ name }) => name.replace(/\d+$/, ""));
    expect(added.toSorted()).toEqual(["added", "lambda$added$", "run"]);
    expect(changes.removed.map(({ name }) => name)).toEqual(["gone"]);
  });

  test("have the lines of the edits", () => {
    const lines = newer.split("\n");
    for (const [name, , after] of real) {
      const { changedLines } = changes.changed.find((method) => method.name === name)!;
      expect(changedLines.map((line) => lines[line - 1])).toEqual([expect.stringContaining(after)]);
    }
  });

  test("are none for a build and itself", () => {
    expect(changesBetween(before, before)).toMatchObject({ changed: [], removed: [] });
  });
});
