import { afterEach, beforeEach, expect, it, vi } from "vitest";
import type { Model } from "../../../model/index.ts";
import { AuditBudget } from "./audit/budget.ts";
import { explore } from "./explore.ts";
import { evaluate } from "./testing/source-models.ts";

/** A walk on a square. In one place, an action runs `odd` without reading or writing anything new. */
function square(side: number, odd: string = ""): Model<unknown> {
  return evaluate(`
    const { action, invariant } = vocabulary();
    return {
      name: "square", parameters: {}, identities: [], initial: [{ x: 0, y: 0, marks: [] }],
      actions: [
        action("Move", [["x"], ["y"]], (now, next, axis) => { next[axis] = (now[axis] + 1) % ${side}; }),
        ${odd && `action("Mark", [[]], ({ x, y, marks }) => { if (x === 7 && y === 9) { ${odd} } })`}
      ],
      invariants: [invariant("Clean", (now) => now.marks.length === 0)],
    };`);
}

// The machine is so busy that the sample gets no time.
beforeEach(() => {
  vi.spyOn(AuditBudget.prototype, "spend").mockImplementation((account, audit) => {
    if (account === "first") audit();
    return account === "first";
  });
});
afterEach(() => vi.restoreAllMocks());

it("audits every state of a small model", async () => {
  expect(await explore(square(12))).toMatchObject({ distinct: 144, audited: 144 });
});

it("finds what the sample misses", async () => {
  const model = square(12, "try { marks.push(1); } catch {}");
  expect((await explore(model, { audit: "sample" })).verdicts).toMatchObject([{ verdict: "holds" }]);
  await expect(explore(model)).rejects.toThrow("Mark: changes a value of the state in place");
});

it("keeps to the sample in a large model", async () => {
  expect(await explore(square(1000))).toMatchObject({ ending: "complete", audited: 0 });
});
