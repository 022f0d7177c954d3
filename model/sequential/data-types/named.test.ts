import { describe, expect, test } from "vitest";
import type { Json } from "../../json.ts";
import type { SequentialSpecification } from "../specification.ts";
import { namedSpecifications, specificationNamed } from "./named.ts";

type Line = readonly [f: string, argument: Json, result: Json | undefined];

/** How many states are possible after the calls, one after the other. */
function after(specification: SequentialSpecification<unknown>, ...lines: Line[]): number {
  let states: readonly unknown[] = [specification.initial];
  const calls = lines.map(([f, argument, result]) => ({ process: 0, f, argument, result }));
  for (const call of specification.name === "zookeeper-register" ? specification.interpret!(calls) : calls)
    states = states.flatMap((state) => specification.step(state, call));
  return new Set(states.map((state) => specification.key(state))).size;
}

const stat = (version: number): Json => ({ version });

/** A run that each specification allows, and the same run with one response that it must refuse. */
const samples: { readonly [name: string]: { initial?: Json; good: Line[]; bad: Line } } = {
  register: {
    good: [
      ["read", null, null],
      ["write", 1, null],
      ["read", null, 1],
    ],
    bad: ["read", null, 2],
  },
  "cas-register": {
    initial: 0,
    good: [
      ["cas", [0, 1], true],
      ["cas", [0, 2], false],
    ],
    bad: ["cas", [0, 1], true],
  },
  "zookeeper-register": {
    initial: 0,
    good: [
      ["write", 1, 1],
      ["read", null, 1],
    ],
    bad: ["read", null, 0],
  },
  "versioned-register": {
    initial: "x",
    good: [
      ["getData", { path: "/a" }, { data: "x", stat: stat(0) }],
      ["setData", { path: "/a", data: "y", version: 0 }, { stat: stat(1) }],
      ["setData", { path: "/a", data: "z", version: 0 }, { error: "BadVersion" }],
      ["delete", { path: "/a", version: 1 }, {}],
      ["exists", { path: "/a" }, { error: "NoNode" }],
      ["create", { path: "/a", data: "n" }, { path: "/a" }],
      ["create", { path: "/a", data: "n" }, { error: "NodeExists" }],
    ],
    bad: ["getData", { path: "/a" }, { data: "n", stat: stat(1) }],
  },
  kv: {
    good: [
      ["put", { key: "k", value: "a" }, null],
      ["append", { key: "k", value: "b" }, null],
      ["get", { key: "k" }, { key: "k", value: "ab" }],
    ],
    bad: ["get", { key: "k" }, { key: "k", value: "ba" }],
  },
  set: {
    initial: [1],
    good: [
      ["add", 2, null],
      ["read", null, [2, 1]],
      ["contains", 3, false],
    ],
    bad: ["read", null, [2]],
  },
  queue: {
    good: [
      ["enqueue", 1, null],
      ["enqueue", 2, null],
      ["dequeue", null, 1],
    ],
    bad: ["dequeue", null, null],
  },
  stack: {
    good: [
      ["push", 1, null],
      ["push", 2, null],
      ["pop", null, 2],
    ],
    bad: ["pop", null, 2],
  },
  "priority-queue": {
    good: [
      ["insert", 5, null],
      ["insert", 3, null],
      ["delete-min", null, 3],
    ],
    bad: ["delete-min", null, 4],
  },
  mutex: {
    good: [
      ["acquire", null, null],
      ["release", null, null],
      ["acquire", null, null],
    ],
    bad: ["acquire", null, null],
  },
  "owner-aware-mutex": {
    good: [
      ["acquire", { owner: "a" }, { fence: 1 }],
      ["release", { owner: "a" }, null],
      ["acquire", { owner: "b" }, { fence: 2 }],
    ],
    bad: ["release", { owner: "a" }, null],
  },
  "reentrant-mutex": {
    good: [
      ["acquire", { owner: "a" }, { fence: 1 }],
      ["acquire", { owner: "a" }, { fence: 1 }],
      ["release", { owner: "a" }, null],
      ["release", { owner: "a" }, null],
    ],
    bad: ["acquire", { owner: "b" }, { fence: 1 }],
  },
  semaphore: {
    initial: 2,
    good: [
      ["acquire", { owner: "a" }, true],
      ["acquire", { owner: "b" }, true],
      ["release", { owner: "a" }, true],
      ["acquire", { owner: "c" }, true],
    ],
    bad: ["acquire", { owner: "a" }, true],
  },
  "read-write-lock": {
    good: [
      ["acquire-read", { owner: "a" }, null],
      ["acquire-read", { owner: "b" }, null],
      ["release-read", { owner: "a" }, null],
      ["release-read", { owner: "b" }, null],
      ["acquire-write", { owner: "a" }, null],
    ],
    bad: ["acquire-read", { owner: "b" }, null],
  },
  counter: {
    initial: 3,
    good: [
      ["add", 2, null],
      ["read", null, 5],
    ],
    bad: ["read", null, 3],
  },
  "append-list": {
    good: [
      ["append", 1, null],
      ["append", 2, null],
      ["read", null, [1, 2]],
    ],
    bad: ["read", null, [2, 1]],
  },
  "unique-ids": {
    good: [
      ["generate", null, 7],
      ["generate", null, 8],
    ],
    bad: ["generate", null, 7],
  },
  etcd: {
    good: [
      [
        "txn",
        { OperationsOnSuccess: [{ Type: "put-operation", Put: { Key: "a", Value: { Value: "1" } } }] },
        { Txn: { Results: [{}] }, Revision: 2 },
      ],
      [
        "range",
        { Start: "a" },
        { Range: { KVs: [{ Key: "a", Value: { Value: "1" }, ModRevision: 2 }], Count: 1 } },
      ],
    ],
    bad: ["range", { Start: "a" }, { Range: { Count: 0 } }],
  },
  znodes: {
    good: [
      ["create", { path: "/a", data: "x", mode: "persistent", session: "0x1" }, { path: "/a" }],
      [
        "create",
        { path: "/a/s-", data: null, mode: "ephemeral-sequential", session: "0x1" },
        { path: "/a/s-0000000000" },
      ],
      ["getChildren", { path: "/a", session: "0x2" }, { children: ["s-0000000000"], stat: { cversion: 1 } }],
      ["delete", { path: "/a", version: -1 }, { error: "NotEmpty" }],
      ["closeSession", { session: "0x1" }, {}],
      ["multi", { operations: [{ op: "delete", path: "/a", version: 0 }] }, { results: [{ op: "delete" }] }],
    ],
    bad: ["exists", { path: "/a" }, { stat: stat(0) }],
  },
};

describe("specifications", () => {
  test.each(namedSpecifications.map(({ name }) => name))(
    "%s allows what it should and refuses what it should",
    (name) => {
      const sample = samples[name];
      if (sample === undefined) throw new Error(`no sample of ${name}`);
      const specification = specificationNamed(name, sample.initial);
      expect(after(specification, ...sample.good)).toBe(1);
      expect(after(specification, ...sample.good, sample.bad)).toBe(0);
      const [f, argument] = sample.good[0] ?? ["", null];
      expect(after(specification, [f, argument, undefined])).toBeGreaterThan(0);
      expect(after(specification, ["no such operation", argument, null])).toBe(0);
    },
  );

  const begun: { readonly [name: string]: readonly [Json, Line] } = {
    register: [1, ["read", null, 1]],
    "cas-register": [1, ["cas", [1, 2], true]],
    "zookeeper-register": [1, ["cas", [1, 2], true]],
    "versioned-register": [null, ["getData", { path: "/a" }, { error: "NoNode" }]],
    kv: [{ a: "1" }, ["get", { key: "a" }, { key: "a", value: "1" }]],
    set: [
      [1, 2],
      ["read", null, [2, 1]],
    ],
    queue: [
      [1, 2],
      ["dequeue", null, 1],
    ],
    stack: [
      [1, 2],
      ["pop", null, 2],
    ],
    "priority-queue": [
      [2, 1],
      ["delete-min", null, 1],
    ],
    mutex: [true, ["release", null, null]],
    "owner-aware-mutex": [["a"], ["release", { owner: "a" }, null]],
    "reentrant-mutex": [
      ["a", "a"],
      ["release", { owner: "a" }, null],
    ],
    "read-write-lock": [{ writer: "a" }, ["release-write", { owner: "a" }, null]],
    counter: [5, ["read", null, 5]],
    "append-list": [
      [2, 1],
      ["read", null, [2, 1]],
    ],
  };

  test.each(
    namedSpecifications.filter(
      ({ name, initial }) => initial?.assumed !== undefined && name !== "unique-ids",
    ),
  )("$name may begin with another value than the one that is assumed", ({ name, initial }) => {
    const [value, line] = begun[name] ?? [];
    if (value === undefined || line === undefined) throw new Error(`no initial value of ${name}`);
    expect(after(specificationNamed(name, value), line)).toBe(1);
    expect(after(specificationNamed(name), line)).toBe(0);
    expect(after(specificationNamed(name, initial?.assumed), line)).toBe(0);
  });

  test("a semaphore requires a number of permits", () => {
    expect(() => specificationNamed("semaphore")).toThrow(/number of permits/);
    expect(() => specificationNamed("semaphore", 0)).toThrow(/initial value of a semaphore is 0/);
  });

  test.each(namedSpecifications)(
    "$name refuses an operation that it does not know, and names those that it does",
    ({ name }) => {
      const { refuse } = specificationNamed(name, samples[name]?.initial);
      const known = samples[name]?.good[0]?.[0];
      expect(refuse?.({ f: "wibble", argument: null, result: null })).toContain(known);
    },
  );

  test("ids that were given before are not unique", () => {
    expect(after(specificationNamed("unique-ids", [7]), ["generate", null, 7])).toBe(0);
  });

  test("etcd's leases beyond 2^53 are distinct", () => {
    const [lease, other] = ["7587871234567890123", "7587871234567890124"];
    const put = (LeaseID: string, revision: number): Line => [
      "txn",
      { OperationsOnSuccess: [{ Type: "put-operation", Put: { Key: "a", Value: { Value: "1" }, LeaseID } }] },
      { Txn: { Results: [{}] }, Revision: revision },
    ];
    const grant: Line = ["leaseGrant", { LeaseID: lease }, { Revision: 1 }];
    expect(after(specificationNamed("etcd"), grant, put(other, 1), put(lease, 2))).toBe(1);
  });

  test("integers beyond 2^53 are counted and ordered by their value", () => {
    const [small, large] = ["9007199254740993", "10000000000000000000"];
    expect(after(specificationNamed("counter", 2 ** 53 - 1), ["add", 2, null], ["read", null, small])).toBe(
      1,
    );
    expect(after(specificationNamed("counter", small), ["add", `-${small}`, null], ["read", null, 0])).toBe(
      1,
    );
    const round = 416643142917554200;
    expect(
      after(specificationNamed("counter", round), ["add", 1, null], ["read", null, "416643142917554201"]),
    ).toBe(1);
    const queue = specificationNamed("priority-queue", [large, "a", small, 3]);
    const taken = (value: Json): Line => ["delete-min", null, value];
    expect(after(queue, taken(3), taken(small), taken(large), taken("a"))).toBe(1);
  });

  test("names what it does not know", () => {
    expect(() => specificationNamed("regster")).toThrow(/no specification "regster"/);
    expect(() => specificationNamed("queue", 3)).toThrow(/initial value of a queue is 3/);
    expect(() => specificationNamed("mutex", 3)).toThrow(/initial value of a mutex is 3/);
    expect(() => specificationNamed("etcd", 3)).toThrow(/always begins empty/);
  });
});

test.each([
  ["queue", "enqueue"],
  ["stack", "push"],
  ["priority-queue", "insert"],
])("a %s refuses to %s null, which is how a removal says that it is empty", (name, f) => {
  const { refuse } = specificationNamed(name, undefined);
  expect(refuse?.({ f, argument: null, result: null })).toContain("other than null");
  expect(refuse?.({ f, argument: 0, result: null })).toBeUndefined();
});
