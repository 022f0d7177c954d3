import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { WritesByZxid } from "./writes-by-zxid.ts";
import type { ZnodeCall } from "./calls.ts";

const epochs = 2 ** 32;
const zxid = fc
  .tuple(fc.integer({ min: 0, max: 2 }), fc.oneof(fc.integer({ min: 1, max: 5 }), fc.nat(epochs - 1)))
  .map(([epoch, counter]) => epoch * epochs + counter);

function write(at: number, completedAt: number): ZnodeCall {
  return { zxid: at, completedAt } as ZnodeCall;
}

describe("acknowledged writes", () => {
  test("are found by their zxids, like in a Map with the last answered write for each", async () => {
    const writes = fc
      .uniqueArray(fc.tuple(zxid, fc.nat()), { selector: ([, completedAt]) => completedAt })
      .chain((drawn) => fc.shuffledSubarray(drawn.map(([at, completedAt]) => write(at, completedAt))));
    const asked = fc.array(fc.oneof(zxid, fc.constantFrom(-2, -1, 0, 0.5, epochs + 1.5)));
    await fc.assert(
      fc.property(writes, asked, (all, others) => {
        const inOrder = all.toSorted((a, b) => a.completedAt - b.completedAt);
        const twin = new Map(inOrder.map((call) => [call.zxid, call]));
        const acknowledged = new WritesByZxid(all);
        for (const at of [...all.map((call) => call.zxid), ...others]) {
          expect(acknowledged.at(at)).toBe(twin.get(at));
        }
      }),
    );
  });
});
