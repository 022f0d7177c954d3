import { expect, test } from "vitest";
import { buildModel, exploreHistories } from "../../checkers/models/index.ts";
import { addVariant, disabled, each, type Parameters, type Server } from "../specification/index.ts";
import { sized } from "../testing/index.ts";
import { beginRead, endRead, endWrite } from "./added-operations.ts";
import { linearizable } from "./client-guarantees.ts";
import { emptyLog } from "./protocol/log.ts";
import { rulesOfZab } from "./protocol/rules.ts";
import { steps } from "./protocol/steps.ts";
import type { ZabVariant } from "./variant.ts";
import { zabModel } from "./zab.ts";

const expects = [linearizable("Linearizable", "", "getData")];

/** The guarantee that two servers break, if any. */
async function broken(variant: ZabVariant, bounds: Parameters = {}): Promise<string | undefined> {
  const parameters = { servers: 2, transactions: 1, failures: 0, ...bounds };
  const model = buildModel(addVariant(zabModel, "idea", variant), { variant: "idea", parameters });
  const { result } = await exploreHistories(model, {
    symmetry: true,
    audit: "sample",
    seeksAnomalies: false,
  });
  if (result.counterexample === null)
    expect(result.verdicts.filter(({ verdict }) => verdict !== "holds")).toEqual([]);
  return result.counterexample?.property;
}

const inTwoSteps = (at: "leader" | "any server", showsNothing = false): ZabVariant => ({
  operations: ["getData"],
  adds: ({ servers, action }) => ({
    actions: [
      action("Begin", each(servers), (now, next, server) =>
        at === "leader" && now.term[server] === null ? disabled : beginRead(next, server),
      ),
      action("End", each(servers), (_, next, server) =>
        endRead(next, server, showsNothing ? emptyLog : undefined),
      ),
    ],
  }),
});

test("a read of two steps is linearizable at the leader, also if a crash ends it, and not at a follower", async () => {
  expect(await broken({ ...inTwoSteps("leader"), expects }, { failures: 1 })).toBeUndefined();
  expect(await broken({ ...inTwoSteps("any server"), expects })).toBe("Linearizable");
});

test("ZooKeeper's guarantees allow concurrent reads that lag, but not one that misses the client's write", async () => {
  expect(await broken(inTwoSteps("any server"), { reads: 2, transactions: sized(0, 1) })).toBeUndefined();
  expect(await broken(inTwoSteps("any server"), { transactions: 2 })).toBeUndefined();
  expect(await broken(inTwoSteps("leader", true), { transactions: 2 })).toBe("SessionOrder");
});

test("an added property sees what follows the last response", async () => {
  const { adds } = inTwoSteps("leader");
  const variant: ZabVariant<{ isLate: boolean }> = {
    operations: ["getData"],
    adds: (model) => ({
      actions: (adds!(model as never).actions ?? []) as never,
      variables: { isLate: false },
      after: {
        Crash(now, next) {
          const { reads, addedReads } = now as typeof now & { reads: number; addedReads: object };
          next.isLate = reads === 1 && Object.values(addedReads).every((open) => open === null);
        },
      },
      invariants: [model.invariant("NotLate", ({ isLate }) => !isLate)],
    }),
  };
  expect(await broken(variant as ZabVariant, { transactions: 0, failures: 1 })).toBe("NotLate");
});

const answeringWhen = (count: "nobody" | "all"): ZabVariant => ({
  operations: ["setData"],
  expects,
  adds: ({ servers, action }) => ({
    actions: [
      action("Answer", [[]], (now, next) => {
        const write = now.everProposed.at(0);
        const isDelivered = (server: Server): boolean => now.delivered[server] === 1;
        if (write === undefined || (count === "all" && !servers.members.every(isDelivered))) return disabled;
        return endWrite(next, write.zxid);
      }),
    ],
  }),
});

test("local reads are linearizable if a write is answered only when all have delivered it", async () => {
  expect(await broken(answeringWhen("all"))).toBeUndefined();
  expect(await broken(answeringWhen("nobody"))).toBeDefined();
});

test("a write that an added step proposes enters the history", async () => {
  const variant: ZabVariant = {
    adds: ({ servers, action }) => ({
      after: { Propose: () => disabled },
      actions: [
        action("Forward", each(servers), (now, next, leader) =>
          now.everProposed.length === 1 ? disabled : steps.Propose(next, rulesOfZab(servers.members), leader),
        ),
      ],
    }),
  };
  expect(await broken(variant, { reads: 1 })).toBeUndefined();
});

test("beginRead says which field it needs", async () => {
  const { operations: _, ...undeclared } = inTwoSteps("leader");
  await expect(broken(undeclared, { reads: 1 })).rejects.toThrow('operations: ["getData"]');
});
