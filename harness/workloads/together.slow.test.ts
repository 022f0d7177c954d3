import { describe, expect, test } from "vitest";
import { trial, trouble } from "../testing/trial.ts";

describe("double barrier", () => {
  test("is passed together under faults, and everybody gets through in the end", async () => {
    const { violated, outcome } = await trial("double-barrier", { faults: trouble });
    expect(violated).toEqual([]);
    for (const name of ["double-barrier", "progress"]) expect([name, outcome(name)]).toEqual([name, "holds"]);
  });

  test("is violated if a client does not wait to enter or to leave", async () => {
    for (const variant of ["enters-early", "leaves-early"]) {
      const { violated } = await trial("double-barrier", { variant, time: "2s" });
      expect([variant, violated]).toEqual([variant, ["double-barrier"]]);
    }
  });

  test("is never passed if participants set no watch", async () => {
    const seeded = { variant: "watches-nothing" };
    const { violated } = await trial("double-barrier", { ...seeded, time: "1s" });
    expect(violated).toEqual(["progress"]);
  });
});

describe("multi", () => {
  test("keeps the sum and every transfer under faults, and refuses forgeries", async () => {
    const { violated, outcome } = await trial("multi", { faults: trouble });
    expect(violated).toEqual([]);
    for (const name of ["audits", "failed-multis", "final-balances", "multi"])
      expect([name, outcome(name)]).toEqual([name, "holds"]);
  });

  test("is seen half done if it consists of two writes", async () => {
    const { violated } = await trial("multi", { variant: "two-writes", time: "3s" });
    expect(violated).toContain("audits");
  });

  test("leaves wrong balances if servers lose acknowledged writes", async () => {
    const flags = { variant: "commit-without-quorum", faults: "partition", time: "20s", rate: 300 };
    const { violated } = await trial("multi", flags);
    expect(violated).toContain("final-balances");
  });
});

describe("sessions", () => {
  test("keep their ephemeral znodes when they move, and delete them when they end", async () => {
    const { violated, outcome } = await trial("sessions", { faults: trouble });
    expect(violated).toEqual([]);
    for (const name of [
      "own-ephemerals-stay",
      "ephemerals-go",
      "progress",
      "ephemerals",
      "watches",
      "session-end",
    ])
      expect([name, outcome(name)]).toEqual([name, "holds"]);
  });

  test("leave znodes behind that are persistent", async () => {
    const { violated } = await trial("sessions", { variant: "persistent", time: "2s" });
    expect(violated).toEqual(expect.arrayContaining(["ephemerals-go", "progress"]));
  });

  test("do not find their znodes if a server that lags behind accepts them", async () => {
    const flags = { variant: "session-from-the-future", faults: "partition", time: "20s", rate: 1000 };
    const found = new Set<string>();
    // A session has to move at the right moment, which happens with most seeds.
    for (let seed = 1; seed <= 8 && !found.has("own-ephemerals-stay"); seed++) {
      const { violated } = await trial("sessions", { ...flags, seed, options: { move: "30" } });
      for (const name of violated) found.add(name);
    }
    expect([...found]).toContain("own-ephemerals-stay");
  });
});

test("sessions that take long to expire violate nothing", async () => {
  const liveness = {
    lock: "WhoWaitsHolds",
    membership: "progress",
    "double-barrier": "progress",
    sessions: "progress",
  };
  for (const [name, check] of Object.entries(liveness)) {
    const { violated, outcome } = await trial(name, { sessionTimeout: "40000ms", faults: "kill", rate: 100 });
    expect([name, ...violated, outcome(check)]).toEqual([name, "holds"]);
  }
});
