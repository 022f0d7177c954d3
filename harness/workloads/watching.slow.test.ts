import { describe, expect, test } from "vitest";
import { trial, trouble } from "../testing/trial.ts";

describe("membership", () => {
  test("lists are correct at the end, whatever happened to sessions", async () => {
    const { violated, outcome } = await trial("membership", { faults: trouble });
    expect(violated).toEqual([]);
    for (const name of ["membership", "final-members", "progress"])
      expect([name, outcome(name)]).toEqual([name, "holds"]);
  });

  test("members with persistent znodes stay on the list after they have left", async () => {
    const seeded = { variant: "persistent-members", options: { crash: "0.2" } };
    const { violated } = await trial("membership", { ...seeded, time: "3s" });
    expect(violated).toEqual(["final-members"]);
  });

  test("a consumer that sets its watch after reading misses a change", { tags: "soak" }, async () => {
    const seeded = {
      variant: "watch-after-read",
      options: { crash: "0", stayMs: "0", awayMs: "0", consumers: "6" },
    };
    const { violated } = await trial("membership", { ...seeded, rate: 0, time: "1s", clients: 18 });
    expect(violated).toContain("progress");
  });
});

describe("configuration", () => {
  test("everybody has the last version at the end, whatever happened to sessions", async () => {
    const { violated, outcome } = await trial("configuration", { faults: trouble });
    expect(violated).toEqual([]);
    for (const name of ["configuration-order", "configuration-last", "progress"])
      expect([name, outcome(name)]).toEqual([name, "holds"]);
  });

  test("a reader that sets its watch after reading misses an update forever", async () => {
    const seeded = { variant: "watch-after-read", options: { restMs: "0" } };
    const { violated } = await trial("configuration", { ...seeded, rate: 0, time: "1s", clients: 20 });
    expect(violated).toContain("progress");
  });

  test("a reader that forgets that its watch ended with its session misses all later updates", async () => {
    const seeded = { variant: "watch-lost-with-session" };
    const { violated } = await trial("configuration", { ...seeded, faults: trouble, time: "20s", rate: 100 });
    expect(violated).toContain("progress");
  });
});
