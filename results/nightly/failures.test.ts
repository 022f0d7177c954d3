import { expect, it } from "vitest";
import { causesOf } from "./failures.ts";
import type { FailureGroup } from "./summary.ts";

function failure(
  property: string,
  where: string,
  ids: string,
  more: Partial<FailureGroup> = {},
): FailureGroup {
  const jobs = ids.split(" ").map((id) => ({ id, faults: "", seed: 1, directory: null, command: "" }));
  const [workload = "", ensemble] = where.split(" on ");
  return {
    key: property + where,
    property,
    where,
    ...(ensemble === undefined ? {} : { run: { workload, ensemble } }),
    verdict: "violated",
    summary: "",
    since: "",
    isNew: true,
    jobs,
    ...more,
  };
}

it("makes one cause of all that fails in the same jobs, in whichever workload", () => {
  const failures = [
    failure("watches", "register on embedded", "a"),
    failure("on-disk", "register on embedded", "a"),
    failure("on-disk", "lock on embedded", "b"),
    failure("progress", "queue on embedded", "c"),
  ];
  expect(causesOf(failures)).toMatchObject([
    { where: "register, lock on embedded", others: ["watches"] },
    { where: "queue on embedded", others: [] },
  ]);
});

it("hides neither a new failure behind an old one, nor one known defect behind another", () => {
  const known = { verdict: "known-defect" } as const;
  const failures = [
    failure("on-disk", "lock on embedded", "a b", { isNew: false }),
    failure("watches", "lock on embedded", "a"),
    failure("ZOOKEEPER-4394", "zookeeper 3.8.6", "a b", known),
    failure("ZOOKEEPER-4712", "zookeeper 3.8.6", "a", known),
  ];
  expect(causesOf(failures).map(({ groups }) => groups[0]?.property)).toEqual([
    "watches",
    "on-disk",
    "ZOOKEEPER-4394",
    "ZOOKEEPER-4712",
  ]);
});

it("puts what is undecided before a known defect, because that is why the nightly run failed", () => {
  const failures = [
    failure("ZOOKEEPER-4882", "zookeeper 3.9.6", "a b", { verdict: "known-defect" }),
    failure("server-logs", "lock on zookeeper 3.9.6", "c", { verdict: "unknown" }),
  ];
  expect(causesOf(failures)[0]?.groups[0]?.property).toBe("server-logs");
});
