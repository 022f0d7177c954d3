import * as fc from "fast-check";
import { expect, test } from "vitest";
import { visitCalls } from "./call-lists.ts";
import type { ZnodeCall } from "./calls.ts";

test("shows every call once and in order to every check", async () => {
  await fc.assert(
    fc.property(fc.nat(2000), fc.nat(3), (count, viewers) => {
      const calls = Array.from({ length: count }, (_, at) => ({ invokedAt: at }) as ZnodeCall);
      const seen = Array.from({ length: viewers }, (): ZnodeCall[] => []);
      visitCalls(
        calls,
        seen.map((list) => (call) => list.push(call)),
      );
      for (const list of seen) expect(list).toEqual(calls);
    }),
    { numRuns: 30 },
  );
});
