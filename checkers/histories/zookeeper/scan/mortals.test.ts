import * as fc from "fast-check";
import { expect, test } from "vitest";
import { noOwner, ownerFor } from "../../../../model/sequential/znodes/index.ts";
import { Gaps } from "./gaps.ts";
import { Mortals } from "./mortals.ts";

const sessions = ["0x1", "0x2", "0x3", "0x4", "from a to s1"];
const owner = fc.constantFrom(...sessions, ownerFor("container", "0x1", undefined));
const owners = fc.oneof(
  { weight: 6, arbitrary: fc.tuple(owner) },
  { weight: 1, arbitrary: fc.tuple(owner, fc.oneof(owner, fc.constant(noOwner))) },
  { weight: 1, arbitrary: fc.constant(undefined) },
);

test("counts the children that may expire as if it asked for each one", async () => {
  await fc.assert(
    fc.property(
      fc.array(fc.constantFrom(undefined, ...sessions), { minLength: 1, maxLength: 8 }),
      fc.array(fc.nat(18), { minLength: sessions.length, maxLength: sessions.length }),
      fc.array(fc.tuple(owners, fc.boolean())),
      (ends, zxids, children) => {
        const all = ends.map((session, era) => ({ is: "gap", after: 2 * era, upTo: 2 * era + 1, session }));
        const lastAlive = new Map(sessions.map((session, at) => [session, { zxid: zxids[at] }]));
        const gaps = new Gaps(all as never, [], { floor: 0, lastAlive } as never);
        const mortals = new Mortals(gaps);
        for (const [each] of children) mortals.add(each, 1);
        for (const [each, stays] of children) if (!stays) mortals.add(each, -1);
        for (let to = 1; to <= all.length; to++)
          for (let from = 0; from < to; from++)
            expect(mortals.countExpiries(from, to)).toBe(
              children.filter(([each, stays]) => stays && gaps.mayExpire(each, from, to)).length,
            );
      },
    ),
    { numRuns: 500 },
  );
});
