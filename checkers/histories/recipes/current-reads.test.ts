import * as fc from "fast-check";
import { expect, test } from "vitest";
import { casRegister, HistoryBuilder, type Operation, pairOperations } from "../../../model/index.ts";
import { linearizable } from "../linearizability/index.ts";
import { checkCurrentReads } from "./current-reads.ts";

test("finds a read of a value that was replaced, and says how old it is", () => {
  const history = new HistoryBuilder();
  history.invoke("a", "write", "1").ok("a").invoke("a", "cas", ["1", "2"]).at(1e9).ok("a", true);
  history.invoke("b", "read").ok("b", "2");
  expect(checkCurrentReads(history.events).verdict).toBe("holds");
  history.at(3e9).invoke("b", "read").ok("b", "1");
  const { verdict, counts } = checkCurrentReads(history.events);
  expect(verdict).toBe("violated");
  expect(counts).toMatchObject({ "ms out of date": 2000 });
});

test("an exchange that found another value, or whose outcome is unknown, replaces nothing", () => {
  const history = new HistoryBuilder();
  history.invoke("a", "write", "1").ok("a").invoke("a", "cas", ["0", "2"]).ok("a", false);
  history.invoke("a", "write", "3").info("a");
  history.invoke("b", "read").ok("b", "1");
  expect(checkCurrentReads(history.events).verdict).toBe("holds");
});

/** Two clients' steps: each begins an operation, or ends it. Reads return any of the values. */
const steps = fc.array(
  fc.record({
    process: fc.constantFrom("a", "b", "c"),
    isRead: fc.boolean(),
    read: fc.nat(3),
    known: fc.boolean(),
  }),
  { minLength: 12, maxLength: 24 },
);

/** By the definition: another value was written after this one was there, and before the read began. */
function isStale(read: Operation, all: readonly Operation[]): boolean {
  const value = read.completion?.value;
  const there = all
    .filter((each) => (each.f === "read" ? each.completion : each.invocation)?.value === value)
    .map(({ completion }) => completion?.index ?? Infinity);
  const since = value === null ? -1 : Math.min(...there);
  return all.some(
    ({ f, invocation, completion }) =>
      f === "write" && invocation.index > since && (completion?.index ?? Infinity) < read.invocation.index,
  );
}

test("finds what the definition finds, and never blames a linearizable history", async () => {
  const seen = { stale: 0, current: 0 };
  await fc.assert(
    fc.property(steps, (drawn) => {
      const history = new HistoryBuilder();
      const open = new Map<string, boolean>();
      let written = 0;
      for (const { process, isRead, read, known } of drawn) {
        const reads = open.get(process);
        if (reads === undefined) {
          history.invoke(process, isRead ? "read" : "write", isRead ? null : ++written);
          open.set(process, isRead);
          continue;
        }
        open.delete(process);
        if (!known) history.info(process);
        else if (reads) history.ok(process, written === 0 || read === 0 ? null : Math.min(read, written));
        else history.ok(process);
      }
      const { events } = history;
      const answered = pairOperations(events).filter(({ completion }) => completion?.type === "ok");
      const stale = answered.some((each) => each.f === "read" && isStale(each, answered));
      expect(checkCurrentReads(events).verdict).toBe(stale ? "violated" : "holds");
      if (stale) expect(linearizable(events, casRegister()).verdict).toBe("violated");
      seen[stale ? "stale" : "current"]++;
    }),
    { numRuns: 2000 },
  );
  expect(Math.min(seen.stale, seen.current)).toBeGreaterThan(100);
});
