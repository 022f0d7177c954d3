import * as fc from "fast-check";
import { expect, it } from "vitest";
import { SharedLog } from "./execution.ts";
import { emptyLog, type Log, type Transaction } from "./protocol/log.ts";

const transactions = [1, 2, 3].map((value): Transaction => ({ zxid: [1, value], value }));

it("shared logs behave like arrays, and no change of one shows in another", async () => {
  const change = fc.record({
    of: fc.nat(),
    kept: fc.nat(5),
    added: fc.array(fc.constantFrom(...transactions), { maxLength: 3 }),
  });
  await fc.assert(
    fc.property(fc.array(change, { maxLength: 20 }), (changes) => {
      const derivedFrom = (empty: Log): unknown => {
        const logs = [empty];
        for (const { of, kept, added } of changes)
          logs.push(logs[of % logs.length]!.slice(0, kept).concat(added));
        return logs.map((log) => [[...log], log.length, log.at(-1), log.at(1)]);
      };
      expect(derivedFrom(new SharedLog([], 0))).toEqual(derivedFrom(emptyLog));
    }),
  );
});
