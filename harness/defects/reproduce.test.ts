import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";

it("names the pages of its runs in an exhibit's page", async () => {
  const results = mkdtempSync(join(tmpdir(), "zabcheck-museum-"));
  try {
    const verdicts = [{ name: "finds-4925", verdict: "holds", detail: "1 of 1 runs showed it" }] as const;
    const runs = [join(results, "register", "1-a"), join(results, "register", "2-b")];
    const record = { verdicts, runs, isInterrupted: false };
    const directory = await storeRecord(
      results,
      { name: "4925", command: "zabcheck museum 4925" },
      "2026-01-01T00:00:00.000Z",
      record,
    );
    const page = readFileSync(join(directory, "report.html"), "utf8");
    const [, text = ""] = /<noscript>([^]*)<\/noscript>/.exec(page) ?? [];
    for (const run of runs) {
      const [path] = new RegExp(`^[^<\\n]*${run.slice(-3)}/report.html`, "m").exec(text) ?? [];
      expect(join(directory, path!)).toBe(join(run, "report.html"));
    }
    expect(text).not.toContain("seed 0");
  } finally {
    rmSync(results, { recursive: true });
  }
});
