import { expect, test } from "vitest";
import { sized } from "../../model/testing/index.ts";
import { outcomeOf } from "../../checkers/index.ts";
import { trial } from "../testing/trial.ts";
import { workloadNames } from "../workloads/index.ts";

test.each(workloadNames.filter((_, at) => sized(at % 3 === 0, true)))(
  "one client for 10 ms is no test of %s",
  async (workload) => {
    const { verdicts } = await trial(workload, { clients: 1, time: "10ms", rate: 100 });
    expect(outcomeOf(verdicts)).toBe("unknown");
  },
);

test.each(
  [
    ["leader-election", "OneLeader Fencing SomebodyWillLead"],
    ["lock", "Exclusion guard-writers WhoWaitsHolds"],
    ["read-write-lock", "Exclusion guard-writers guard-readers"],
    ["queue", "progress"],
  ].filter((_, at) => sized(at === 0, true)),
)("%s needs a second client for %s, and two are enough", async (workload, names) => {
  const run = (clients: number) => trial(workload, { clients, time: "3s", rate: 100 });
  const [alone, pair] = [await run(1), await run(2)];
  for (const name of names.split(" "))
    expect([name, alone.outcome(name), pair.outcome(name)]).toEqual([name, "vacuous", "holds"]);
  expect([outcomeOf(alone.verdicts), outcomeOf(pair.verdicts)]).toEqual(["unknown", "holds"]);
});

test("only a fault puts acknowledged writes to the test", async () => {
  const [calm, faulty] = [
    await trial("register", { time: "3s" }),
    await trial("register", { time: "3s", faults: "kill" }),
  ];
  for (const name of ["acknowledged-writes", "disks"])
    expect([calm.outcome(name), faulty.outcome(name)]).toEqual(["vacuous", "holds"]);
  expect(outcomeOf(calm.verdicts)).toBe("holds");
});

test("a variant that acts only after a lost connection needs a fault", async () => {
  const options = { variant: "no-protection", time: "5s", rate: 200 };
  const calm = await trial("leader-election", options);
  expect([calm.outcome("VariantDeparts"), outcomeOf(calm.verdicts)]).toEqual(["vacuous", "unknown"]);
  expect(
    (await trial("leader-election", { ...options, time: "60s", faults: "all", clients: 10 })).outcome(
      "VariantDeparts",
    ),
  ).toBe("holds");
  expect((await trial("lock", { time: "1s" })).outcome("VariantDeparts")).toBe("missing");
});

test("a bug in the servers needs a fault", async () => {
  const { verdicts } = await trial("register", { variant: "ack-before-log", time: "1s" });
  expect(verdicts.find(({ name }) => name === "recovery")).toMatchObject({
    verdict: "unknown",
    vacuous: true,
  });
});

test("a sync that overtakes a write under a seeded bug gives a verdict", async () => {
  const options = {
    variant: "commit-without-quorum",
    faults: "partition",
    time: "15s",
    rate: 20,
    clients: 4,
  };
  expect(outcomeOf((await trial("api", options)).verdicts)).toBe("violated");
});
