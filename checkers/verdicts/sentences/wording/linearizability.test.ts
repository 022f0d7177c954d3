import { expect, test } from "vitest";
import {
  type CallsRow,
  evaluate,
  read,
  readKey,
  write,
} from "../../../histories/linearizability/testing/index.ts";

test.each<[readonly CallsRow[], unknown]>([
  [
    [read(null), read(null)],
    [
      "cas-register: 2 operations can be linearized; the order was found (distinct-values register) and verified",
    ],
  ],
  [
    [readKey("a", null), readKey("a", null)],
    [
      "cas-register: 2 operations on 1 independent key can be linearized; the order was found (distinct-values register) and verified",
    ],
  ],
  [
    [readKey("a", null), readKey("a", null), readKey("b", null)],
    [
      "cas-register: 3 operations on 2 independent keys can be linearized; the order was found (distinct-values register) and verified",
    ],
  ],
  [
    [write(1), read(null)],
    [
      "cas-register: not linearizable: no order explains 2 operations",
      "read -> null (process 1, events 2-3) can't be explained together with write 1 (process 0, events 0-1), starting from null",
    ],
  ],
  [
    [readKey("a", 1), readKey("b", 1)],
    [
      'cas-register, 2 independent keys: key "a": not linearizable: no order explains 1 operation; also violated: key "b"',
      "read -> 1 (process 0, events 0-1) can't be explained whatever else happened, starting from null",
    ],
  ],
  [[write(1)], ["only write was answered, which is possible at any time, so nothing was tested"]],
])("the wording of the verdict on %j", (rows, expected) => {
  const { detail, violation } = evaluate(rows, { independentKeys: true, allKeys: true });
  const sentences = violation === undefined ? [detail] : [detail, violation.summary];
  expect(sentences).toEqual(expected);
});
