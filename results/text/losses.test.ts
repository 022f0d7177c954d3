import { expect, test } from "vitest";
import type { Verdict } from "../../checkers/verdicts/verdict.ts";
import type { Finding } from "../../model/index.ts";
import { type LossCounts, lossesIn } from "./losses.ts";

const byReads = (violations: number, everywhere: number): Verdict => ({
  name: "acknowledged-writes",
  verdict: violations === 0 ? "holds" : "violated",
  detail: "",
  counts: { checked: 90, violations, "lost everywhere": everywhere },
});
const byDisks = (counts: Verdict["counts"]): Verdict => ({
  name: "acknowledged-on-disk",
  verdict: "violated",
  detail: "",
  counts: { acknowledged: 100, ...counts },
});
const onlyRead: Finding = {
  kind: "lost-observed-write",
  severity: "violation",
  blame: { oneOf: [] },
  events: [],
};
const agreement: Verdict = { name: "disks", verdict: "holds", detail: "", counts: { acknowledged: 100 } };

test.for<readonly [string, readonly Verdict[], LossCounts | undefined]>([
  ["all checks hold", [agreement, byReads(0, 0)], { acknowledged: 90, lost: 0, missing: 0 }],
  ["only the disks were checked", [agreement], { acknowledged: 100, lost: 0, missing: 0 }],
  ["reads show both kinds", [byReads(5, 2), agreement], { acknowledged: 90, lost: 2, missing: 3 }],
  [
    "one disk has skipped writes",
    [byReads(0, 0), byDisks({ violations: 52, lost: 0 })],
    { acknowledged: 100, lost: 0, missing: 52 },
  ],
  [
    "only the disks show a loss",
    [byReads(4, 0), byDisks({ violations: 1, lost: 1 })],
    { acknowledged: 100, lost: 1, missing: 0 },
  ],
  [
    "both show losses",
    [byDisks({ violations: 3, lost: 3 }), byReads(2, 2)],
    { acknowledged: 90, lost: 2, missing: 0 },
  ],
  [
    "one was never acknowledged",
    [{ ...byReads(1, 1), findings: [onlyRead] }],
    { acknowledged: undefined, lost: 1, missing: 0 },
  ],
  ["the check is unknown", [{ ...byReads(0, 0), verdict: "unknown" }], undefined],
  ["the check is vacuous", [{ ...agreement, vacuous: true }], undefined],
])("the lost writes if %s", ([, verdicts, losses]) => {
  expect(lossesIn(verdicts)).toEqual(losses);
});
