import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import { OutputLog, violationIn } from "./output-log.ts";

const folder = mkdtempSync(join(tmpdir(), "zabcheck-output-"));
afterAll(() => rmSync(folder, { recursive: true }));

test("a log keeps whole lines of both its ends, and counts the bytes between them", async () => {
  const keptBytes = 100;
  const batches = fc.array(fc.array(fc.nat(12), { minLength: 1, maxLength: 4 }), { size: "medium" });
  let cutLogs = 0;
  const check = (lengths: number[][]): void => {
    const path = join(folder, "c0.txt");
    rmSync(path, { force: true });
    const log = new OutputLog(path, undefined, keptBytes);
    const texts = [[0], ...lengths].map((batch, at) => batch.map((n) => `${at} ${"é".repeat(n)}\n`).join(""));
    for (const text of texts) log.append(text);

    const [whole, stored] = [texts.join(""), readFileSync(path, "utf8")];
    const [head = "", dropped, tail = ""] = stored.split(/^zabcheck dropped ([\d,]+) bytes.*\n/m);
    if (dropped === undefined) expect(stored).toBe(whole);
    else {
      cutLogs++;
      expect(whole.startsWith(head) && whole.endsWith(`\n${tail}`)).toBe(true);
      expect(Buffer.byteLength(head + tail) + Number(dropped.replace(",", ""))).toBe(
        Buffer.byteLength(whole),
      );
      expect(Buffer.byteLength(head)).toBeGreaterThanOrEqual(keptBytes);
      expect(Buffer.byteLength(tail)).toBeGreaterThan(keptBytes / 2);
    }
    expect(Buffer.byteLength(stored)).toBeLessThan(5 * keptBytes);
  };
  await fc.assert(fc.property(batches, check), { seed: 1, numRuns: 40 });
  expect(cutLogs).toBeGreaterThan(10);
});

test("a log that cannot be written still knows its last lines", () => {
  const log = new OutputLog(join(folder, "missing", "c0.txt"));
  log.append("no route\n");
  expect(log.lastLines).toEqual(["no route"]);
});

test("of a check's output, the violation is the sentence without its expectation and its lines", () => {
  const printed = [
    "1 operation, checked in 0.291 s",
    "VIOLATED  linearizable  read -> 3 (process 0, lines 1-2) can't be explained,",
    "          starting from null",
    "          expected: The history is linearizable.",
    "          line 1: 0 invoke read",
    "violated: history.jsonl",
  ];
  expect(violationIn(printed.join("\n"))).toBe(
    "read -> 3 (process 0, lines 1-2) can't be explained, starting from null",
  );
  expect(violationIn("holds     linearizable\n")).toBeUndefined();
});
