import { join } from "node:path";
import { expect, test } from "vitest";
import { guaranteeKinds } from "../../model/index.ts";
import { readRules } from "../histories/zookeeper/testing/scripts/rule-tables.ts";

/**
 * The input of the first four is not a history of znodes: see linearizability/verdicts.slow.test.ts, and
 * watch-leaks.test.ts and back-pressure.test.ts in zookeeper. A script cannot reach the version -1: see
 * guarantees/counters.test.ts. The others have their rows in applications/election.slow.test.ts.
 */
const testedElsewhere = [
  "not-linearizable",
  "leaked-watches",
  "watch-after-close",
  "no-back-pressure",
  "version-minus-one",
  "two-epochs",
  "unguarded-write",
  // applications/lost-updates.test.ts
  "lost-update",
  // servers/admin-commands.test.ts
  "admin-command-fails",
];

test("each of ZooKeeper's rules has a row in which a check finds nothing else", () => {
  const rows = readRules(join(import.meta.dirname, "../histories/zookeeper/testing/rules"));
  const alone = rows.flatMap(({ findings }) => {
    const found = findings.map((line) => line.split(" "));
    return found
      .filter(([check, kind]) => found.every((other) => other[0] !== check || other[1] === kind))
      .map(([, kind]) => kind);
  });
  expect(new Set([...alone, ...testedElsewhere])).toEqual(new Set(Object.keys(guaranteeKinds)));
});
