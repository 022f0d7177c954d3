import assert from "node:assert/strict";
import { readFileSync, readdirSync } from "node:fs";
import { basename, join } from "node:path";
import { test } from "vitest";
import { describeFinding } from "../../../../verdicts/sentences/index.ts";
import { expectDetails, type RowFindings } from "../../../../testing/details.ts";
import { describeTolerated } from "../../../../verdicts/tolerances/index.ts";
import type { Verdict } from "../../../../verdicts/verdict.ts";
import {
  type RuleChecker,
  findingLines,
  historyFrom,
  parseRules,
  readRules,
  verdictLine,
} from "./rule-tables.ts";

/** Makes a test of each row of the tables in a folder. */
export function testRules(folder: string, evaluate: RuleChecker): void {
  for (const { name, options, steps, neighbour, findings, tolerated, verdicts: expected } of readRules(
    folder,
  )) {
    const history = historyFrom(steps, options);
    const legal =
      findings.length > 0 || neighbour.join() !== steps.join() ? historyFrom(neighbour, options) : undefined;
    test(name, () => {
      const verdicts = evaluate(history, options);
      assert.deepEqual(findingLines(verdicts, history), findings);
      const named = verdicts.filter((verdict) =>
        expected.some((line) => line.startsWith(`${verdict.name}:`)),
      );
      assert.deepEqual(named.map(verdictLine), expected);
      verdicts.forEach(assertWellFormed);
      if (legal !== undefined) assert.deepEqual(findingLines(evaluate(legal, options), legal), []);
      for (const line of tolerated) {
        const verdict = evaluate(legal ?? history, options).find((each) => line.startsWith(`${each.name}:`))!;
        assert.equal(`${verdict.name}: ${describeTolerated(verdict.tolerated ?? {}) || "nothing"}`, line);
      }
    });
  }
  test.for(readdirSync(folder))("the findings of %s have their details", async (file) => {
    const rows = parseRules(readFileSync(join(folder, file), "utf8"))
      .filter(({ findings }) => findings.length > 0)
      .map(({ name, options, steps }): RowFindings => [
        name,
        evaluate(historyFrom(steps, options), options).flatMap(({ findings }) => findings!),
      ]);
    await expectDetails(basename(file, ".txt"), rows);
  });
}

/** Asserts what holds for every verdict, whatever its wording. */
export function assertWellFormed({
  name,
  meaning,
  verdict,
  detail,
  violation,
  findings,
  coverage,
}: Verdict): void {
  const isViolated = findings!.some(({ severity }) => severity === "violation");
  assert.match(verdict, isViolated ? /^violated$/ : /^(holds|unknown)$/);
  assert.equal(violation !== undefined, isViolated);
  assert.ok(coverage!.examined >= 0 && coverage!.skipped >= 0);
  if (violation !== undefined)
    assert.equal(violation.isInDetail === true, detail.startsWith(violation.summary));
  const summaries = [...findings!.map(describeFinding), violation?.summary ?? detail];
  // A value that is missing from a sentence leaves one of these traces.
  for (const text of [name, meaning, detail, ...summaries])
    assert.doesNotMatch(text!, /^$|undefined|NaN|\[object|^ | $| [ ,;]/);
}
