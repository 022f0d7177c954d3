import { describe, expect, test } from "vitest";
import { trial, trouble } from "../testing/trial.ts";

const busy = { keys: "1", holdMs: "1", restMs: "0", crash: "0" };

describe("lock", () => {
  test("is taken in turn under faults, and everybody gets it in the end", async () => {
    const { violated, outcome } = await trial("lock", { faults: trouble });
    expect(violated).toEqual([]);
    for (const name of ["Exclusion", "guard-writers", "NoHerd", "WhoWaitsHolds"])
      expect([name, outcome(name)]).toEqual([name, "holds"]);
  });

  test("is held by two clients if one releases it after giving up, which the guarded znode also shows", async () => {
    const seeded = { variant: "fixed-path-never-held" };
    const { violated } = await trial("lock", { ...seeded, clients: 10, seed: 2 });
    expect(violated).toEqual(expect.arrayContaining(["Exclusion", "guard-writers"]));
  });

  test("wakes a herd if clients watch everyone before them", async () => {
    const { violated } = await trial("lock", { variant: "watch-all", time: "2s" });
    expect(violated).toEqual(["NoHerd"]);
  });

  test("stops if clients wait for one that left before it was watched", async () => {
    const seeded = { variant: "lost-wake-up", options: { ...busy } };
    const { violated } = await trial("lock", { ...seeded, rate: 0, clients: 2 });
    expect(violated).toEqual(["SomebodyWillHold", "WhoWaitsHolds"]);
  });
});

describe("read/write lock", () => {
  test("is shared by readers and taken in turn by writers under faults", async () => {
    const { violated, outcome } = await trial("read-write-lock", { faults: trouble });
    expect(violated).toEqual([]);
    for (const name of ["Exclusion", "guard-writers", "guard-readers", "NoHerd", "WhoWaitsHolds"])
      expect([name, outcome(name)]).toEqual([name, "holds"]);
  });

  test("is violated if writers ignore readers, by possession and by changes that readers see", async () => {
    const seeded = { variant: "writers-ignore-readers" };
    const { violated } = await trial("read-write-lock", { ...seeded, time: "3s" });
    expect(violated).toEqual(["Exclusion", "guard-readers"]);
  });

  test("wakes a herd if readers watch each other", async () => {
    const seeded = { variant: "readers-watch-all" };
    const { violated } = await trial("read-write-lock", { ...seeded, time: "3s", clients: 10 });
    expect(violated).toEqual(["NoHerd"]);
  });
});

test("refuses an unknown variant, and lists the valid ones", async () => {
  await expect(trial("lock", { variant: "none" })).rejects.toMatchObject({
    hint: expect.stringContaining("watch-all, never-released"),
  });
});
