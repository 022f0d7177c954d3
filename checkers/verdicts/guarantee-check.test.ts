import { describe, expect, test } from "vitest";
import type { Event } from "../../model/index.ts";
import { GuaranteeCheck } from "./guarantee-check.ts";
import { EventReference, ListedEvents } from "./recorded-events.ts";

function response(index: number): Event {
  return {
    index,
    time: 10 * index,
    process: 0,
    type: "ok",
    f: "getData",
    value: null,
    server: `s${index}`,
    session: "0x1",
    zxid: 7,
  };
}

function verdictAfter(act: (guarantee: GuaranteeCheck) => void) {
  const guarantee = new GuaranteeCheck("name", "meaning");
  act(guarantee);
  return guarantee.verdict("what", "unit");
}

const wrong = { kind: "other", details: { text: "x" } } as const;

test.each([
  [0, 0, { verdict: "holds", vacuous: true, counts: { checked: 0, violations: 0 } }],
  [0, 2, { verdict: "unknown", counts: { checked: 0, violations: 0, "not checked": 2 } }],
  [1, 2, { verdict: "holds", counts: { checked: 1, violations: 0, "not checked": 2 } }],
])("with %i cases examined and %i skipped", (examined, skipped, expected) => {
  const verdict = verdictAfter((guarantee) => {
    guarantee.checked(examined);
    for (let times = 0; times < skipped; times++) guarantee.notChecked("why");
  });
  expect(verdict).toStrictEqual({
    name: "name",
    meaning: "meaning",
    detail: expect.any(String),
    findings: [],
    covered: examined,
    coverage: { examined, skipped },
    ...expected,
  });
});

test("cases that do not meet the cover condition exercise nothing", () => {
  const covering = (times: number) =>
    verdictAfter((guarantee) => {
      guarantee.checked(5);
      guarantee.covered(times);
    });
  expect(covering(0)).toMatchObject({ vacuous: true, covered: 0, coverage: { examined: 5 } });
  expect(covering(1)).not.toHaveProperty("vacuous");
});

describe.each([
  ["skipped", (guarantee: GuaranteeCheck, times: number) => guarantee.notChecked("why", times, "s3")],
  [
    "forgiven",
    (guarantee: GuaranteeCheck, times: number) => {
      guarantee.checked(times, "s3");
      guarantee.tolerate("stale syncs of leaders", times, "s3");
    },
  ],
])("beside healthy servers, a server whose cases are %s", (_, leave) => {
  test.each([
    [10, 0, "holds"],
    [11, 0, "unknown"],
    [11, 10, "unknown"],
    [11, 11, "holds"],
  ])("%i times, and judged %i times: %s", (unjudged, judged, expected) => {
    const { verdict, findings } = verdictAfter((guarantee) => {
      guarantee.checked(1000, "s1");
      guarantee.checked(judged, "s3");
      leave(guarantee, unjudged);
    });
    expect(verdict).toBe(expected);
    expect(findings).toMatchObject(expected === "holds" ? [] : [{ blame: { all: ["s3"] } }]);
  });
});

test("what the guarantee itself allows may happen in every case", () => {
  const verdict = verdictAfter((guarantee) => {
    guarantee.checked(100, "s1");
    guarantee.tolerate("stale reads", 100, "s1");
  });
  expect([verdict.verdict, verdict.vacuous]).toEqual(["holds", undefined]);
});

test("the unexplained event gives a finding its server, time, zxid and session", () => {
  const at = new EventReference(new ListedEvents([response(2)]), 2);
  const { findings, violation } = verdictAfter((guarantee) =>
    guarantee.broken({ ...wrong, at, with: [response(3), undefined, response(1), at] }),
  );
  expect(findings).toStrictEqual([
    {
      ...wrong,
      severity: "violation",
      blame: { all: ["s2"] },
      timeNs: 20,
      zxid: 7,
      session: "0x1",
      events: [1, 2, 3],
    },
  ]);
  expect(violation).toEqual({
    summary: "x",
    isInDetail: true,
    earliest: response(2),
    events: [1, 2, 3].map(response),
  });
});

test("without an event, it has none of them", () => {
  const { findings, violation } = verdictAfter((guarantee) => guarantee.broken(wrong));
  expect(findings).toStrictEqual([{ ...wrong, severity: "violation", blame: { oneOf: [] }, events: [] }]);
  expect(violation).toStrictEqual({ summary: "x", isInDetail: true, events: [] });
});

test("a check can give these fields itself", () => {
  const own = { blame: { oneOf: ["s1", "s3"] }, zxid: 3, path: "/a", session: "0x2" };
  expect(
    verdictAfter((guarantee) => guarantee.broken({ ...wrong, at: response(2), ...own })).findings,
  ).toMatchObject([own]);
});

test("a doubt leaves a finding undecided, and hides no later violation", () => {
  const doubtful = { ...wrong, at: response(1), doubt: "still-busy" } as const;
  expect(verdictAfter((guarantee) => guarantee.broken(doubtful)).verdict).toBe("unknown");
  const verdict = verdictAfter((guarantee) => {
    for (const each of [wrong, { ...wrong, at: response(2) }, doubtful]) guarantee.broken(each);
  });
  expect(verdict).toMatchObject({
    verdict: "violated",
    violation: { earliest: { index: 2 } },
    findings: [{ severity: "undecided" }, { severity: "violation", events: [2] }, { events: [] }],
    counts: { violations: 2, undecided: 1 },
  });
});

test("a violated verdict has all findings, its coverage, counts and evidence", () => {
  const guarantee = new GuaranteeCheck("name", "meaning");
  for (let index = 0; index < 1001; index++) guarantee.broken({ ...wrong, at: response(index) });
  guarantee.notChecked("why", 3);
  guarantee.count("others");
  guarantee.count("others", 2);
  const verdict = guarantee.verdict("what", "unit", [5]);
  expect(verdict.findings).toHaveLength(1001);
  expect(verdict).toMatchObject({ coverage: { skipped: 3 }, counts: { others: 3 }, evidence: [5] });
});

test("an observation of an unknown kind says which kind to use", () => {
  expect(() => verdictAfter((guarantee) => guarantee.broken({ kind: "mine" } as never))).toThrow(
    `unknown kind 'mine'; use { kind: "other"`,
  );
});
