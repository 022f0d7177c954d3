import { expect, it } from "vitest";
import { etcd } from "./etcd.ts";
import { keyValue } from "./key-value.ts";

const { initial, step } = etcd();

const put = {
  f: "txn",
  result: undefined,
  argument: {
    OperationsOnSuccess: [{ Type: "put-operation", Put: { Key: "a", Value: { Value: "one", Hash: 0 } } }],
  },
};
const [state] = step(initial, put);

/** Whether etcd may answer a range over "a" with these keys and values. */
function answers(options: object, pairs: readonly object[], count = 1): boolean {
  const argument = { Start: "a", End: "b", ...options };
  const result = { Range: { KVs: pairs, Count: count }, Revision: 2 };
  return step(state!, { f: "range", argument, result } as never).length > 0;
}

const full = { Key: "a", Value: { Value: "one", Hash: 0 }, ModRevision: 2 };
const bare = { Key: "a", Value: { Value: "", Hash: 0 }, ModRevision: 2 };

it("expects no values where only keys were asked for", () => {
  expect(answers({ KeysOnly: true }, [bare])).toBe(true);
  expect(answers({ KeysOnly: true }, [full])).toBe(false);
  expect(answers({}, [full])).toBe(true);
  expect(answers({}, [bare])).toBe(false);
});

it("expects no keys where only their number was asked for", () => {
  expect(answers({ CountOnly: true }, [])).toBe(true);
  expect(answers({ CountOnly: true }, [], 2)).toBe(false);
  expect(answers({}, [])).toBe(false);
});

it.each(["constructor", "__proto__"])("the unwritten key %s is absent, also in a key-value store", (key) => {
  const argument = { OperationsOnSuccess: [{ Type: "delete-operation", Delete: { Key: key } }] };
  const result = { Txn: { Results: [{ Deleted: 0 }] }, Revision: 2 };
  expect(step(state!, { f: "txn", argument, result })).toHaveLength(1);
  expect(keyValue().step({}, { f: "get", argument: { key }, result: { key, value: "" } })).toHaveLength(1);
});
