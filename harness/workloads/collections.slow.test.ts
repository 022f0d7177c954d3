import { describe, expect, test } from "vitest";
import { checkSetBySearch } from "../../checkers/index.ts";
import { HistoryBuilder } from "../../model/index.ts";
import { trial, trouble } from "../testing/trial.ts";

/** A server that loses acknowledged writes. */
const forgetful = {
  variant: "commit-without-quorum",
  faults: "partition",
  time: "20s",
  clients: 4,
  rate: 300,
};

describe("queue", () => {
  test("returns each element once and in order under faults, and loses none", async () => {
    const { violated, outcome } = await trial("queue", { faults: trouble });
    expect(violated).toEqual([]);
    for (const name of ["queue-elements", "queue-order", "queue-remains", "progress"])
      expect([name, outcome(name)]).toEqual([name, "holds"]);
  });

  test("moves elements in one multi, or deletes them after they were processed", async () => {
    for (const delivery of ["multi", "at-least-once"]) {
      const { violated, outcome } = await trial("queue", { options: { delivery }, time: "2s" });
      expect(violated).toEqual([]);
      expect(outcome("queue-order")).toBe("holds");
    }
  });

  test("returns elements twice and out of order if clients ignore the responses to deletions", async () => {
    const { violated } = await trial("queue", { variant: "careless", time: "1s" });
    expect(violated).toEqual(["queue-elements", "queue-order"]);
  });

  test("has lost elements at the end if servers lose acknowledged writes", async () => {
    const { violated } = await trial("queue", forgetful);
    expect(violated).toContain("queue-remains");
  });
});

describe("sequential ids", () => {
  const names = ["unique-ids", "increasing-ids"].flatMap((name) => [
    `${name}-by-names`,
    `${name}-by-versions`,
  ]);

  test("are unique and increase under faults", async () => {
    const { violated, outcome } = await trial("sequential-ids", { faults: trouble, time: "6s" });
    expect(violated).toEqual([]);
    for (const name of [...names, "progress"]) expect([name, outcome(name)]).toEqual([name, "holds"]);
  });

  test("are not unique if a counter is read and then written", async () => {
    const { violated } = await trial("sequential-ids", {
      variant: "read-then-write",
      rate: 1000,
      time: "2s",
    });
    expect(violated).toEqual(["unique-ids-by-versions", "increasing-ids-by-versions"]);
  });

  test("are not unique if servers lose acknowledged writes", async () => {
    const { violated } = await trial("sequential-ids", forgetful);
    expect(violated).toEqual(expect.arrayContaining(names));
  });
});

describe("set", () => {
  test("reports to clients under faults whether they changed it", async () => {
    const { violated, outcome } = await trial("set", { faults: trouble });
    expect(violated).toEqual([]);
    expect(outcome("set-by-search")).toBe("holds");
  });

  test("is violated if servers lose acknowledged writes", async () => {
    const { violated } = await trial("set", forgetful);
    expect(violated).toContain("set-by-search");
  });

  test("is checked by the responses to changes, and by each element of the final lists", () => {
    const element = { path: "/s/1", data: "", mode: "persistent" };
    const read = { path: "/s", final: true };
    const checked = (again: "ok" | "fail", children: readonly string[]): string => {
      const builder = new HistoryBuilder()
        .invoke(0, "create", element)
        .ok(0, element, { zxid: 1 })
        .invoke(1, "create", element);
      if (again === "ok") builder.ok(1, element, { zxid: 2 });
      else builder.fail(1, element, { zxid: 2, error: "NodeExists" });
      builder.invoke(2, "sync+getChildren", read).ok(2, { ...read, children });
      return checkSetBySearch(builder.events, "/s").verdict;
    };
    expect(checked("fail", ["1"])).toBe("holds");
    expect(checked("ok", ["1"])).toBe("violated");
    expect(checked("fail", [])).toBe("violated");
  });
});

describe("append list", () => {
  test("grows in one order under faults, and is complete at the end", async () => {
    const { violated, outcome } = await trial("append-list", { faults: trouble, options: { length: "40" } });
    expect(violated).toEqual([]);
    expect([outcome("list-order"), outcome("list-nothing-lost")]).toEqual(["holds", "holds"]);
  });

  test("loses elements and is seen in several orders if clients ignore its version", async () => {
    const { violated } = await trial("append-list", { variant: "unversioned", time: "4s" });
    expect(violated).toEqual(["list-order", "list-nothing-lost"]);
  });
});
