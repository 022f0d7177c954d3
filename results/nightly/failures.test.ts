import { expect, it } from "vitest";
import { failuresOf, goneSince } from "./failures.ts";
import type { PlannedJob } from "./journal.ts";
import type { FailureGroup, JobFailure, JobResult, NightlySummary } from "./summary.ts";

const incident = (title: string, more: Partial<JobFailure> = {}): JobFailure => ({
  title,
  verdict: "violated",
  summary: "",
  ...more,
});

type Failed = { readonly [place: string]: readonly JobFailure[] };

/** One job for each "WORKLOAD on SERVERS". */
function jobsWith(failedByPlace: Failed): [readonly PlannedJob[], ReadonlyMap<string, JobResult>] {
  const jobs = Object.keys(failedByPlace).map((id): PlannedJob => {
    const [name = "", where = ""] = id.split(" on ");
    return {
      id,
      expectedMs: 1,
      topic: { kind: where === "model" ? "exploration" : "run", name, where, faults: "", seed: 1 },
    };
  });
  const results = Object.entries(failedByPlace).map(([id, failed]) => {
    const result = {
      status: "done",
      verdict: failed[0]?.verdict ?? "holds",
      directory: null,
      command: "",
      failed,
    };
    return [id, result as JobResult] as const;
  });
  return [jobs, new Map(results)];
}

function failures(failed: Failed, ...earlier: NightlySummary[]): readonly FailureGroup[] {
  return failuresOf(...jobsWith(failed), "today", earlier, "finished");
}

const nightlyRun = (failed: Failed): NightlySummary => ({ failures: failures(failed) }) as NightlySummary;

it("has one entry for each title, even if the same jobs have several", () => {
  const found = failures({
    "register on embedded": [incident("wrong cversion"), incident("server down")],
    "lock on embedded": [incident("wrong cversion")],
  });
  expect(found).toMatchObject([
    { title: "wrong cversion", where: "register, lock on embedded", jobs: { length: 2 } },
    { title: "server down", where: "register on embedded" },
  ]);
});

it("keeps the properties of two models apart", () => {
  expect(
    failures({ "zab on model": [incident("Agreement")], "lock on model": [incident("Agreement")] }),
  ).toHaveLength(2);
});

it("calls an incident a possible consequence only if it is one in every job", () => {
  const later = [incident("wrong cversion"), incident("herd", { mayFollow: "wrong cversion" })];
  expect(failures({ "lock on embedded": later })[1]?.mayFollow).toBe("wrong cversion");
  const [, herd] = failures({ "lock on embedded": later, "queue on embedded": [incident("herd")] });
  expect(herd).toMatchObject({ title: "herd", jobs: [{ id: "queue on embedded" }, {}] });
  expect(herd?.mayFollow).toBeUndefined();
});

it("an incident is new with another title or on other servers, but not in another workload", () => {
  const before = nightlyRun({ "lock on 3.9.6": [incident("wrong cversion")] });
  const found = failures({ "api on 3.9.6": [incident("wrong cversion"), incident("wrong mtime")] }, before);
  expect(found).toMatchObject([
    { title: "wrong mtime", isNew: true },
    { title: "wrong cversion", isNew: false },
  ]);
  expect(failures({ "lock on 3.10.0": [incident("wrong cversion")] }, before)[0]?.isNew).toBe(true);
});

it("an incident is not new after it was accepted, or after its entry has expired", () => {
  const open = { "lock on 3.9.6": [incident("herd")] };
  const accepted = { "lock on 3.9.6": [incident("OPS-2", { verdict: "known-defect", accepts: "herd" })] };
  expect(failures(accepted, nightlyRun(open))).toMatchObject([{ title: "OPS-2", isNew: false }]);
  expect(failures(open, nightlyRun(accepted))).toMatchObject([{ title: "herd", isNew: false }]);
});

it("an incident is gone only after a search in all its places", () => {
  const before = nightlyRun({ "lock on 3.9.6": [incident("herd")], "api on 3.9.6": [incident("herd")] });
  expect(goneSince(before, [], ...jobsWith({ "lock on 3.9.6": [] }))).toEqual([]);
  expect(goneSince(before, [], ...jobsWith({ "lock on 3.9.6": [], "api on 3.9.6": [] }))).toHaveLength(1);
});

it("puts what is undecided before a known defect, because that is why the nightly run failed", () => {
  const found = failures({
    "api on 3.9.6": [incident("ZOOKEEPER-4882", { verdict: "known-defect" })],
    "lock on 3.9.6": [incident("server-logs", { verdict: "unknown" })],
  });
  expect(found[0]?.title).toBe("server-logs");
});

const ungrouped = incident("reads", { checks: ["reads"], findings: ["wrong-read"], isUngrouped: true });

it.each([
  ["shares its check", "api on 3.9", { checks: ["disks", "reads"] }, false],
  ["shares a kind of finding", "api on 3.9", { checks: ["disks"], findings: ["wrong-read"] }, false],
  ["shares neither", "api on 3.9", { checks: ["disks"], findings: ["trees-differ"] }, true],
  ["is on other servers", "api on 3.8", { checks: ["reads"] }, true],
  ["is in another workload", "lock on 3.9", { checks: ["reads"] }, true],
])("after a failure that was not grouped, an incident that %s", (_, place, more, isNew) => {
  const before = { failures: failures({ "api on 3.9": [ungrouped] }) } as NightlySummary;
  const failed = { "api on 3.9": [], [place]: [incident("wrong cversion", more)] };
  const found = failures(failed, before);
  expect(found).toMatchObject([{ isNew }]);
  expect(goneSince(before, found, ...jobsWith(failed))).toHaveLength(isNew ? 1 : 0);
});

it("two incidents that share a check are different failures", () => {
  const night = (title: string): Failed => ({ "api on 3.9": [incident(title, { checks: ["reads"] })] });
  const before = { failures: failures(night("wrong pzxid")) } as NightlySummary;
  expect(failures(night("wrong cversion"), before)).toMatchObject([{ isNew: true }]);
});
