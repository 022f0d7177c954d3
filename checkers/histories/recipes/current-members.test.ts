import * as fc from "fast-check";
import { expect, test } from "vitest";
import { type Event, HistoryBuilder, pairOperations } from "../../../model/index.ts";
import { checkCurrentMembers } from "./current-reads.ts";

function listedAfterThreeSeconds(list: readonly string[]): readonly Event[] {
  return new HistoryBuilder().invoke("a", "join", "m").ok("a").at(3e9).invoke("b", "members").ok("b", list)
    .events;
}

test("finds a list that lacks a member, and says how old it is", () => {
  expect(checkCurrentMembers(listedAfterThreeSeconds(["m"]), 5000).verdict).toBe("holds");
  const { verdict, counts } = checkCurrentMembers(listedAfterThreeSeconds([]), 5000);
  expect(verdict).toBe("violated");
  expect(counts).toMatchObject({ "ms out of date": 3000 });
});

test("does not expect a member whose lease may have expired", () => {
  expect(checkCurrentMembers(listedAfterThreeSeconds([]), 2000)).toMatchObject({ vacuous: true });
});

/** Compares every list with every join. */
function countMissing(events: readonly Event[], leaseMs: number): number {
  const all = pairOperations(events);
  const done = all.filter(({ completion }) => completion?.type === "ok");
  const pairs = done.flatMap((join) => done.map((list) => ({ join, list })));
  return pairs.filter(({ join, list }) => {
    const [member, response] = [join.invocation.value as string, list.completion!];
    const leave = all.find(({ f, invocation }) => f === "leave" && invocation.value === member);
    return (
      join.f === "join" &&
      list.f === "members" &&
      join.completion!.index < list.invocation.index &&
      response.index < (leave?.invocation.index ?? Infinity) &&
      response.time < join.invocation.time + leaseMs * 1e6 &&
      !(response.value as readonly string[]).includes(member)
    );
  }).length;
}

test("finds what its slow twin finds", async () => {
  const names = ["a", "b", "c"];
  const steps = fc.array(fc.tuple(fc.constantFrom(...names), fc.subarray(names)), { minLength: 25 });
  await fc.assert(
    fc.property(steps, fc.nat(30), (drawn, leaseMs) => {
      const history = new HistoryBuilder();
      const taken = new Map<string, number>();
      for (const [ms, [name, list]] of drawn.entries()) {
        const step = taken.get(name) ?? 0;
        taken.set(name, step + 1);
        const f = ["join", "members", "leave"][step >> 1] ?? "members";
        history.at(ms * 1e6);
        if (step % 2 === 0) history.invoke(name, f, name);
        else history.ok(name, list);
      }
      const { counts } = checkCurrentMembers(history.events, leaseMs);
      expect(counts?.["violations"]).toBe(countMissing(history.events, leaseMs));
    }),
  );
});
