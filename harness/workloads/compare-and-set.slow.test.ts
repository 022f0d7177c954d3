import { expect, test } from "vitest";
import { checkCasBySearch } from "../../checkers/index.ts";
import { HistoryBuilder } from "../../model/index.ts";
import { trial, trouble } from "../testing/trial.ts";

const exchanged = { path: "/a", old: "initial", new: "1" };

const checked = ({ events }: HistoryBuilder): string => checkCasBySearch(events, "initial").verdict;

test("exchanges values under faults, each for the one before", async () => {
  const { verdicts, violated, outcome, events } = await trial("compare-and-set", { faults: trouble });
  expect(violated).toEqual([]);
  expect(verdicts.filter(({ verdict }) => verdict === "unknown")).toEqual([]);
  expect(outcome("cas-by-search")).toBe("holds");
  expect(outcome("writes-by-search")).toBe("holds");
  const ended = events.filter(({ f, type }) => f === "cas" && type !== "invoke").map(({ type }) => type);
  for (const type of ["ok", "fail"]) expect(ended).toContain(type);
});

test("every check finds a leader that answers before a majority has logged", async () => {
  const flags = { variant: "commit-without-quorum", faults: "partition", time: "20s" };
  const { violated } = await trial("compare-and-set", flags);
  expect(violated).toContain("cas-by-search");
  expect(violated).toContain("writes-by-search");
  expect(violated).toContain("reads-from-snapshot");
});

test("finds two exchanges of one value, and a refusal of the correct one", () => {
  const once = (): HistoryBuilder => new HistoryBuilder().invoke("client-0", "cas", exchanged).ok("client-0");
  expect(checked(once())).toBe("holds");
  expect(checked(once().invoke("client-1", "cas", exchanged).ok("client-1"))).toBe("violated");
  expect(checked(once().invoke("client-1", "cas", exchanged).fail("client-1"))).toBe("holds");
  expect(checked(new HistoryBuilder().invoke("client-0", "cas", exchanged).fail("client-0"))).toBe(
    "violated",
  );
});

test("an unanswered exchange may have happened, and a final read shows it", () => {
  const read = { path: "/a", final: true };
  const history = (data: string): HistoryBuilder =>
    new HistoryBuilder()
      .invoke("client-0", "cas", exchanged)
      .info("client-0")
      .invoke(7, "sync+getData", read)
      .ok(7, { ...read, data });
  expect(checked(history("1"))).toBe("holds");
  expect(checked(history("initial"))).toBe("holds");
  expect(checked(history("2"))).toBe("violated");
});
