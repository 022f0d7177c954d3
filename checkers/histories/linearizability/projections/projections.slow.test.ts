import * as fc from "fast-check";
import { expect, test } from "vitest";
import { HistoryBuilder, counter, mutex, specificationNamed } from "../../../../model/index.ts";
import { sized } from "../../../../model/testing/index.ts";
import { histories } from "../../recipes/testing/histories.ts";
import { linearizable } from "../linearizable.ts";
import { operationsAsRead } from "../testing/as-read.ts";
import { operationsOf } from "../operations.ts";
import { confirmImpossible } from "../verify.ts";
import { findContradiction } from "./index.ts";

const any = fc.constantFrom;
const small = fc.nat(2);
const call = (f, value, response = fc.constant(undefined)) =>
  fc.record({ f: any(...f.split(" ")), value, response });
const none = any(null);
const container = (put, take) => [call(put, small), call(take, none, any(0, 1, 2, null))];
const lock = (functions) => [
  call(functions, fc.record({ owner: small, permits: any(1, 1, 2) }), any(true, true, false)),
];
const entry = (...values) => fc.record({ key: any("k"), value: any(...values) });
const znode = fc.record({ path: any("/a"), data: any("x", "y"), version: any(-1, 0, 1) });
const stat = fc.record({ data: any("", "x", "y"), stat: fc.record({ version: small }) });
const put = { OperationsOnSuccess: [{ Type: "put-operation", Put: { Key: "k" } }] };

test.each([
  ["counter", [call("add", any(-1, 1, 2)), call("read", none, small)]],
  ["kv", [call("put append", entry("a", "b")), call("get", entry(""), entry("", "a", "b", "ab"))]],
  ["append-list", [call("append", small), call("read", none, fc.array(small, { maxLength: 2 }))]],
  [
    "set",
    [
      call("add remove", small),
      call("contains", small, fc.boolean()),
      call("read", none, fc.subarray([0, 1, 2])),
    ],
  ],
  [
    "cas-register",
    [
      call("write", small),
      call("read", none, any(0, 1, 2, null)),
      call("cas", fc.tuple(small, small), fc.boolean()),
    ],
  ],
  ["queue", container("enqueue", "dequeue")],
  ["stack", container("push", "pop")],
  ["priority-queue", container("insert", "delete-min")],
  ["mutex", lock("acquire release")],
  ["mutex", [call("acquire release", none)]],
  ["owner-aware-mutex", lock("acquire release")],
  ["reentrant-mutex", lock("acquire release")],
  ["reentrant-mutex", [call("acquire release", none)]],
  ["semaphore", lock("acquire release")],
  ["read-write-lock", lock("acquire-read acquire-write release-read release-write release")],
  [
    "versioned-register",
    [
      call(
        "setData getData setData getData create delete",
        znode,
        fc.oneof(stat, any({ error: "BadVersion" })),
      ),
    ],
  ],
  [
    "zookeeper-register",
    [
      call("write", small),
      call("read", none, any(0, 1, 2, null)),
      call("cas", fc.tuple(small, small), fc.boolean()),
    ],
  ],
  [
    "etcd",
    [
      call("txn", any(put), fc.record({ Revision: any(1, 2, 3) })),
      call("range", any({}), fc.record({ Revision: any(1, 2, 3) })),
    ],
  ],
])("a contradiction in a projection of %s has no linearization", async (name, calls) => {
  const moves = fc
    .tuple(small, fc.oneof(...calls), any("ok", "ok", "ok", "info"))
    .map(([process, asked, ends]) => ({ process, ...asked, ends }));
  let found = 0;
  await fc.assert(
    fc.property(histories(moves, 7), (events) => {
      const specification = specificationNamed(name, name === "semaphore" ? 2 : undefined);
      const operations = operationsAsRead(events, specification);
      if (findContradiction(specification, operations) === undefined) return;
      found++;
      expect(confirmImpossible(operations, specification, Infinity)).toBe("impossible");
    }),
    { numRuns: sized(400, 20_000), seed: 3 },
  );
  expect(found).toBeGreaterThan(10);
});

test.each([
  [[0, 1], "holds"],
  [[1, 0], "violated"],
  [[2], "violated"],
])("an unanswered addition explains the reads %j only once: %s", (reads, verdict) => {
  const history = new HistoryBuilder().invoke(0, "add", 1).info(0);
  for (const value of reads) history.invoke(1, "read").ok(1, value);
  expect(findContradiction(counter(), operationsOf(history.events)) ? "violated" : "holds").toBe(verdict);
});

test.each([
  [2, undefined],
  [3, { writes: 2 }],
])("two unanswered writes explain two reads that other writes separate, and %i gives %j", (reads, count) => {
  const history = new HistoryBuilder().invoke(0, "write", 1).info(0).invoke(1, "write", 1).info(1);
  for (let read = 0; read < reads; read++) {
    history.invoke(2, "write", 2).ok(2);
    history.invoke(2, "read").ok(2, 1).invoke(2, "read").ok(2, 1);
  }
  const found = findContradiction(specificationNamed("cas-register"), operationsOf(history.events));
  expect(found && found.count).toEqual(count);
});

test("the sweeps refute every history of a mutex that has no linearization", async () => {
  const moves = fc
    .tuple(fc.nat(3), call("acquire release", none, any(true, true, true, false)), any("ok", "ok", "info"))
    .map(([process, asked, ends]) => ({ process, ...asked, ends }));
  let byAlternation = 0;
  await fc.assert(
    fc.property(histories(moves, 10), fc.boolean(), (events, isHeld) => {
      const operations = operationsOf(events);
      const found = findContradiction(mutex(isHeld), operations);
      if (found?.count?.acquires !== undefined) byAlternation++;
      expect(confirmImpossible(operations, mutex(isHeld), Infinity)).toBe(found ? "impossible" : "possible");
    }),
    { numRuns: sized(2000, 50_000), seed: 3 },
  );
  expect(byAlternation).toBeGreaterThan(100);
});

test("a long history is explained by its bound", () => {
  const history = new HistoryBuilder();
  for (let process = 0; process < 21_000; process++)
    history.invoke(process, "add", 1)[process % 50 ? "ok" : "info"](process);
  const { findings } = linearizable(history.invoke("reader", "read").ok("reader", 10_000).events, counter());
  expect(findings).toMatchObject([{ events: [42_000, 42_001], details: { count: { least: 20_580 } } }]);
});

test("a copy of a specification with another step has no projections", () => {
  const { events } = new HistoryBuilder().invoke(0, "acquire").ok(0).invoke(1, "acquire").ok(1);
  expect(linearizable(events, { ...mutex(), step: (state) => [state] }).verdict).toBe("holds");
});

test("two processes conflict at a re-entrant lock, although both time out later", () => {
  const history = new HistoryBuilder();
  for (const f of ["acquire", "release"])
    for (const process of [0, 1]) history.invoke(process, f).ok(process);
  for (const process of [0, 1]) history.invoke(process, "acquire").info(process);
  expect(linearizable(history.events, specificationNamed("reentrant-mutex")).verdict).toBe("violated");
});

test.each([
  [[], undefined],
  [[0, 1, 2], { releases: 1 }],
])(
  "three hold two permits, which one unanswered release explains until %j renew theirs",
  (renewing, count) => {
    const history = new HistoryBuilder().invoke(9, "release", { owner: 0 }).info(9);
    for (const owner of [0, 1, 2]) history.invoke(owner, "acquire", { owner }).ok(owner);
    for (const owner of renewing)
      for (const f of ["release", "acquire"]) history.invoke(owner, f, { owner }).ok(owner);
    const semaphore = specificationNamed("semaphore", 2);
    expect(findContradiction(semaphore, operationsAsRead(history.events, semaphore))?.count).toEqual(count);
  },
);

test("a release by another owner does not free a mutex with owners", () => {
  const history = new HistoryBuilder();
  for (const [owner, f] of ["acquire", "release", "acquire"].entries())
    history.invoke(owner, f, { owner }).ok(owner);
  const owned = specificationNamed("owner-aware-mutex");
  expect(findContradiction(owned, operationsAsRead(history.events, owned))?.involved).toEqual([0, 2]);
});
