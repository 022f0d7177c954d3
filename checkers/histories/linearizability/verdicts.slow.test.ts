import { describe, expect, test, vi } from "vitest";
import { EventTable, InputError, specificationNamed } from "../../../model/index.ts";
import { assertWellFormed } from "../zookeeper/testing/scripts/test-rules.ts";
import { type LinearizabilityOptions, linearizable } from "./linearizable.ts";
import { operationsOf, PairedHistory } from "./operations.ts";
import { readingsOf } from "./readings/index.ts";
import { inParallel } from "./testing/as-read.ts";
import { type CallsRow, calls, evaluate, read, readKey, write } from "./testing/calls.ts";

test("not-linearizable: one of the servers in the smallest counterexample is to blame", () => {
  expect(evaluate([read(null), write(1), read(1)]).findings).toEqual([]);
  const { name, findings, coverage, evidence } = evaluate([read(null), write(1), read(null)]);
  expect([name, coverage]).toEqual(["linearizable", { examined: 3, skipped: 0 }]);
  expect(findings).toMatchObject([
    {
      kind: "not-linearizable",
      severity: "violation",
      blame: { oneOf: ["s2", "s3"] },
      timeNs: 5,
      details: {
        earliest: { process: 2, invocation: { index: 4 }, completion: { index: 5 } },
        others: [{ call: "write 1", process: 1 }],
        states: ["null"],
      },
      events: [2, 3, 4, 5],
    },
  ]);
  const explanation = {
    earliest: 4,
    minimal: [2, 4],
    concurrent: [],
    from: ["null"],
    longest: [{ order: [0, 2], state: "1" }],
  };
  expect(evidence).toMatchObject({ objects: [{ verdict: "violated", operations: 3, explanation }] });
});

test("the evidence for a legal history is its order", () => {
  expect(evaluate([["write", 1], read(null), read(1)], { algorithm: "search" }).evidence).toStrictEqual({
    objects: [
      {
        verdict: "holds",
        algorithm: "search",
        operations: 3,
        detail: expect.any(String),
        linearization: [1, 0, 3],
      },
    ],
  });
});

test.each<[string, readonly CallsRow[], string, boolean?]>([
  ["no operation", [], "holds", true],
  [
    "no response",
    [
      ["write", 1],
      ["read", null],
    ],
    "unknown",
  ],
  ["only answers that are always possible", [write(1), ["read", null]], "holds", true],
  ["a read", [write(1), read(1)], "holds"],
])("a history with %s", (...[, rows, outcome, vacuous]) => {
  const verdict = evaluate(rows);
  expect([verdict.verdict, verdict.vacuous]).toEqual([outcome, vacuous]);
});

describe("keys", () => {
  const rows = [write(["a", 1]), readKey("b", 7), readKey("c", 7)];

  test("each violated key has its finding", () => {
    expect(evaluate(rows, { independentKeys: true, allKeys: true })).toMatchObject({
      findings: [{ blame: { all: ["s2"] } }, { blame: { all: ["s3"] } }],
      counts: { operations: 3, objects: 3, undecided: 0, violated: 2 },
      evidence: { objects: [{ key: '"a"' }, { key: '"b"' }, { key: '"c"' }] },
    });
  });

  test("by default, the keys after a violation are skipped", () => {
    expect(evaluate(rows, { independentKeys: true })).toMatchObject({
      coverage: { examined: 2, skipped: 1 },
      objects: [
        { verdict: "holds", isIndependent: true },
        { verdict: "violated" },
        { verdict: "unknown", algorithm: "none" },
      ],
    });
  });

  test("one read tests something, whichever key it has", () => {
    expect(
      evaluate([write(["a", 1]), write(["b", 1]), readKey("b", 1)], { independentKeys: true }).vacuous,
    ).toBeUndefined();
  });

  test("pairs are keys if a read shows it, or on request", () => {
    const keys = (options: LinearizabilityOptions, ...more: CallsRow[]) =>
      evaluate([write(["a", 1]), ...more], options).objects.map(({ key }) => key);
    expect(keys({}, readKey("a", 1))).toEqual(['"a"']);
    expect(() => keys({ independentKeys: false }, readKey("a", 1))).toThrow(InputError);
    expect(keys({ independentKeys: true })).toEqual([undefined]);
    expect(keys({ independentKeys: "always" })).toEqual(['"a"']);
  });

  test.each<[CallsRow, string]>([
    ...["read", "dequeue", "pop", "delete-min", "drain", "generate"].map((f): [CallsRow, string] => [
      [f, [1, null]],
      "pair",
    ]),
    [["read", [[1], null], [[1], 5]], "pair"],
    [["read", [1, null], 5], "pair"],
    [["read", [1, 5]], "none"],
    [["read", [1, null, null]], "none"],
    [["write", [1, null]], "none"],
    [["write", [1, [2, 3]]], "none"],
    [["cas", [1, 2]], "none"],
    [["cas", [1, [2, 3]]], "pair"],
    [
      [
        "cas",
        [
          [1, 2],
          [3, 4],
        ],
      ],
      "none",
    ],
  ])("%j shows the key %s", (row, key) => {
    const history = new PairedHistory(EventTable.of(calls(row).events));
    expect(readingsOf(history, {}, {}).map((reading) => reading.key)).toEqual([key]);
  });

  test("a specification splits each independent key further", () => {
    const { events } = calls(["add", ["k", 1], ["k", true]], ["add", ["k", 2], ["k", true]]);
    const { objects } = linearizable(events, specificationNamed("set"), { independentKeys: "always" });
    expect(objects.map(({ key }) => key)).toEqual(['"k" 1', '"k" 2']);
  });
});

describe("limits", () => {
  const counter = specificationNamed("counter");
  const keyed = { independentKeys: true, allKeys: true };

  /**
   * For each key, a read that no subset of 10 concurrent additions explains. The search has to try them all.
   */
  function hard(...keys: readonly string[]) {
    const additions = (key: string) =>
      Array.from({ length: 10 }, (_, bit): CallsRow => ["add", [key, 2 ** bit]]);
    return calls(readKey("easy", 0), ...keys.flatMap((key) => [...additions(key), readKey(key, 0.5)])).events;
  }

  /** A clock that advances whenever it is read. */
  function hastyClock(stepMs: number) {
    let nowMs = 0;
    return vi.spyOn(performance, "now").mockImplementation(() => (nowMs += stepMs));
  }

  test.each([[["a"]], [["a", "b"]]])("the keys %j stay undecided without memory", (keys) => {
    const verdict = linearizable(hard(...keys), counter, { ...keyed, memoryBytes: 1000 });
    assertWellFormed(verdict);
    expect(verdict).toMatchObject({
      verdict: "unknown",
      coverage: { examined: 1, skipped: 11 * keys.length },
    });
  });

  test("in parallel too, a violation ends the check, and memory is limited", async () => {
    using _clock = hastyClock(1);
    const counts = async (initial: number, options: LinearizabilityOptions) =>
      (await inParallel(hard("a", "b", "c"), { name: "counter", initial }, options)).counts;
    expect(await counts(1, { independentKeys: true })).toMatchObject({ violated: 1, undecided: 3 });
    expect(await counts(0, { ...keyed, memoryBytes: 1000 })).toMatchObject({ undecided: 3 });
  });

  test("keys take turns until they are decided, or the time is up", () => {
    using _clock = hastyClock(1);
    expect(linearizable(hard("a", "b"), counter, keyed).counts).toMatchObject({ violated: 2 });
    expect(linearizable(hard("a", "b"), counter, { ...keyed, timeMs: 500 }).counts).toMatchObject({
      undecided: 2,
    });
  });

  test.each([[["a"]], [["a", "b", "c"]]])(
    "the keys %j are decided after their first turn, in parallel",
    async (keys) => {
      using _clock = hastyClock(1);
      const { counts } = await inParallel(hard(...keys), { name: "counter", initial: undefined }, keyed);
      expect(counts).toMatchObject({ violated: keys.length, undecided: 0 });
    },
  );
});

describe("events", () => {
  const event = { index: 0, time: 0, process: 0, type: "info", f: "read", value: null } as const;

  test("those of bystanders, and reports of named processes, are not operations", () => {
    expect(
      operationsOf([
        { ...event, process: "nemesis", type: "invoke" },
        { ...event, process: "client-1" },
      ]),
    ).toEqual([]);
  });

  test.each([
    ["a report of a numbered process", [event]],
    ["a response to a named process that has not asked", [{ ...event, process: "client-1", type: "ok" }]],
    ["a second completion", [{ ...event, type: "invoke" }, event, event]],
    ["a time that is not a number", [{ ...event, type: "invoke", time: Number.NaN }]],
  ] as const)("%s is bad input", (_, events) => {
    expect(() => operationsOf(events)).toThrow(InputError);
  });
});
