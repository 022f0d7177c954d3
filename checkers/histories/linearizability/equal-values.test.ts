import { expect, test } from "vitest";
import { HistoryBuilder, type Json } from "../../../model/index.ts";
import { specificationNamed } from "../../../model/sequential/data-types/index.ts";
import { linearizable } from "./linearizable.ts";

type Step = readonly [f: string, argument: Json, result?: Json];

function verdictOf(type: string, steps: readonly Step[], initial?: Json): string {
  const history = new HistoryBuilder();
  for (const [f, argument, result] of steps) history.invoke(0, f, argument).ok(0, result);
  return linearizable(history.events, specificationNamed(type, initial)).verdict;
}

const value = { a: 1, b: [{ c: 2, d: 3 }] };
const reordered = { b: [{ d: 3, c: 2 }], a: 1 };
const other = { ...value, a: 2 };

test.each<[string, Step, (seen: Json) => Step]>([
  ["register", ["write", value], (seen) => ["read", null, seen]],
  ["cas-register", ["write", value], (seen) => ["cas", [seen, 1]]],
  ["set", ["add", value], (seen) => ["read", null, [seen]]],
  ["set", ["add", value], (seen) => ["contains", seen, true]],
  ["queue", ["enqueue", value], (seen) => ["dequeue", null, seen]],
  ["stack", ["push", value], (seen) => ["pop", null, seen]],
  ["priority-queue", ["insert", value], (seen) => ["delete-min", null, seen]],
  ["append-list", ["append", value], (seen) => ["read", null, [seen]]],
])("%s compares maps whatever the order of their keys", (type, put, get) => {
  expect(verdictOf(type, [put, get(reordered)])).toBe("holds");
  expect(verdictOf(type, [put, get(other)])).toBe("violated");
});

test("so does an initial value", () => {
  expect(verdictOf("register", [["read", null, value]], reordered)).toBe("holds");
});

test("an id in another order is the same id", () => {
  const issuing = (second: Json): readonly Step[] => [
    ["generate", null, value],
    ["generate", null, second],
  ];
  expect(verdictOf("unique-ids", issuing(reordered))).toBe("violated");
  expect(verdictOf("unique-ids", issuing(other))).toBe("holds");
});

test.each<[Json, Json]>([
  [2, 10],
  [10, "1"],
  ["a", "a b"],
  [
    [2, "x"],
    [10, "a"],
  ],
  [[1], [1, 0]],
])("a priority queue has %j before %j", (less, greater) => {
  const taking = (first: Json): readonly Step[] => [
    ["insert", greater],
    ["insert", less],
    ["delete-min", null, first],
  ];
  expect(verdictOf("priority-queue", taking(less))).toBe("holds");
  expect(verdictOf("priority-queue", taking(greater))).toBe("violated");
});

test("a set refuses a false that may be its element", () => {
  expect(() =>
    verdictOf("set", [
      ["add", false, false],
      ["read", null, []],
    ]),
  ).toThrow("--refusal false");
  expect(
    verdictOf("set", [
      ["add", false, null],
      ["read", null, [false]],
    ]),
  ).toBe("holds");
});

test.each<[Step, string]>([
  [["create", { path: "/a", data: "", mode: "persistent-sequential" }], "sequential create"],
  [["setData", { path: "/a", data: 5, version: -1 }], "needs text as data"],
])("a versioned register refuses %j", (step, message) => {
  expect(() => verdictOf("versioned-register", [step])).toThrow(message);
});

test("kv takes a number for a key, but not beside the same digits as text", () => {
  const reading = (key: Json): readonly Step[] => [
    ["put", { key: 1, value: "a" }],
    ["get", { key }, { key, value: "a" }],
  ];
  expect([verdictOf("kv", reading(1)), verdictOf("kv", reading("2"))]).toEqual(["holds", "violated"]);
  expect(() => verdictOf("kv", reading("1"))).toThrow('both the keys 1 and "1"');
});

test("kv refuses a response for another key", () => {
  expect(() => verdictOf("kv", [["get", { key: "a" }, { key: "b", value: "" }]])).toThrow(
    'its response has "b"',
  );
});
