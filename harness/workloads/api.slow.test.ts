import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { checkZookeeper, committedLog, readHistory, type Verdict } from "../../checkers/index.ts";
import { describeFinding } from "../../checkers/verdicts/sentences/index.ts";
import { readServerDisks } from "../../clusters/index.ts";
import {
  defaultRelease,
  fieldsOf,
  serverTraits,
  type Event,
  type JsonObject,
  type LoggedTransaction,
  type ServerDisk,
  type ServerTraits,
} from "../../model/index.ts";
import { performIn } from "../testing/trial.ts";

const results = mkdtempSync(join(tmpdir(), "zabcheck-api-"));
afterAll(() => rmSync(results, { recursive: true, force: true }));

const run = await performIn(results, "api", {
  time: "12s",
  rate: 500,
  clients: 6,
  faults: "kill,partition",
  options: { nodes: 0, size: 100 },
});
const { events } = await readHistory(run.history, "zabcheck");
const servers = join(run.directory, "servers");
const disks = readServerDisks(readdirSync(servers).map((name) => join(servers, name)));
const traits = serverTraits(defaultRelease);

interface Input {
  readonly events: readonly Event[];
  readonly disks: readonly ServerDisk[];
  readonly traits: readonly ServerTraits[];
}

function violations(change: Partial<Input>): readonly Verdict[] {
  const log = { ...committedLog(change.disks ?? disks), isFinal: true, hasRequestOrder: true };
  return checkZookeeper(change.events ?? events, { log, traits: change.traits ?? [traits] }).filter(
    ({ verdict }) => verdict !== "holds",
  );
}

/** The history with a change of the first event that matches. */
function planted(
  matches: (event: Event) => boolean,
  change: (event: Event, value: JsonObject) => readonly Event[],
): Partial<Input> {
  const at = events.findIndex(matches);
  expect(at).not.toBe(-1);
  const changed = events.toSpliced(at, 1, ...change(events[at]!, fieldsOf(events[at]!.value)));
  return { events: changed.map((event, index) => ({ ...event, index })) };
}

const respond =
  (f: string, error?: string) =>
  (event: Event): boolean =>
    event.f === f &&
    event.zxid !== undefined &&
    event.error === error &&
    !String(fieldsOf(event.value)["path"]).startsWith("/zookeeper");

function withRecords(change: (record: LoggedTransaction) => LoggedTransaction): readonly ServerDisk[] {
  return disks.map((disk) => ({
    ...disk,
    logs: disk.logs.map((log) => ({ ...log, records: log.records.map(change) })),
  }));
}

test("pipelined requests of every kind hold on the embedded ensemble, under faults", () => {
  expect(run.manifest.outcome).toBe("holds");
  for (const name of ["transactions", "reads-from-snapshot", "watches", "client-order"])
    expect(
      run.manifest.verdicts.find((each) => each.name === name)?.counts?.["checked"],
      name,
    ).toBeGreaterThan(500);
  const asked = new Set(events.filter(({ type }) => type === "ok").map(({ f }) => f));
  for (const f of [
    "addAuth",
    "addWatch",
    "removeWatches",
    "setACL",
    "multiRead",
    "getEphemerals",
    "checkWatches",
  ])
    expect(asked).toContain(f);
  const isPipelined = (event: Event, at: number): boolean =>
    event.type === "invoke" && events[at + 1]?.type === "invoke" && events[at + 1]?.session === event.session;
  expect(events.filter(isPipelined).length).toBeGreaterThan(1000);
});

describe("the log shows", () => {
  test.for([
    ["getData", { data: "other" }, /getData .* "other"/],
    ["getChildren", { children: ["stranger"] }, /getChildren /],
    ["getACL", { acl: [] }, /acl ; expected acl/],
    ["create", { stat: undefined }, /without a Stat/],
    ["multiRead", { reads: [] }, /results of 0/],
    ["getAllChildrenNumber", { count: 99 }, /count 99/],
    ["getEphemerals", { ephemerals: ["/x"] }, /ephemeral znode \/x/],
  ] as const)("a wrong response to %s", ([f, wrong, text]) => {
    const change = planted(respond(f), (event, value) => [
      { ...event, value: { ...value, ...wrong } as JsonObject },
    ]);
    expect(violations(change).flatMap(({ findings = [] }) => findings.map(describeFinding))).toContainEqual(
      expect.stringMatching(text),
    );
  });

  test("a read that an ACL forbids", () => {
    const change = planted(respond("getData", "NoAuth"), (refused) => {
      const { error: _, ...event } = refused;
      return [{ ...event, type: "ok" }];
    });
    expect(violations(change)[0]?.detail).toContain("ok; expected NoAuth");
  });

  test("a response at a zxid that was never committed", () => {
    const change = planted(respond("exists"), (event) => [{ ...event, zxid: event.zxid! + 1_000_000 }]);
    expect(violations(change).find(({ name }) => name === "reads-from-snapshot")?.detail).toContain(
      "has not committed",
    );
  });

  test("a missing and a repeated event", () => {
    const isEvent = ({ f }: Event): boolean => f === "NodeDataChanged";
    expect(violations(planted(isEvent, () => []))).toMatchObject([
      { detail: expect.stringContaining("NodeDataChanged is missing") },
    ]);
    expect(violations(planted(isEvent, (event) => [event, event]))).toMatchObject([{ name: "watches" }]);
  });

  test("a write that was accepted against its version, also if nobody heard the response", () => {
    const { process, index } = events.find(respond("setData"))!;
    const changed = events.map((event): Event => {
      if (event.index === index) {
        const { zxid: _, ...rest } = event;
        return { ...rest, type: "info" };
      }
      const isRequest =
        event ===
        events.findLast(
          (each) =>
            each.index < index &&
            each.process === process &&
            event.process === process &&
            event.index < index,
        );
      return isRequest ? { ...event, value: { ...fieldsOf(event.value), version: 77 } } : event;
    });
    expect(violations({ events: changed })[0]).toMatchObject({
      name: "writes-linearizable",
      detail: expect.stringContaining("expected BadVersion"),
    });
  });

  test("a TTL znode that is deleted early", () => {
    const early = withRecords((record) => {
      const { header, body } = record.transaction;
      return body.type === "deleteContainer"
        ? { ...record, transaction: { header: { ...header, timeMs: 0 }, body } }
        : record;
    });
    expect(violations({ disks: early })[0]?.detail).toMatch(/has a TTL of \d+ ms/);
  });

  test("a hard quota that is not enforced, and counters that are not kept", () => {
    const found = violations({ traits: [{ ...traits, quotas: "enforced" }] }).map(({ detail }) => detail);
    expect(found).toEqual([
      expect.stringContaining("expected QuotaExceeded"),
      expect.stringContaining('expected "count='),
    ]);
  });
});

describe("the symptom of a known defect", () => {
  const isDeletion = ({ f }: Event): boolean => f === "NodeDeleted";
  const optimized = [{ ...traits, optimizedWatches: true }] as const;

  test("is named only with its setting", () => {
    const change = planted(isDeletion, (event) => [event, event]);
    expect(violations({ ...change, traits: optimized })[0]?.findings).toMatchObject([
      { kind: "wrong-child-watch" },
    ]);
    expect(violations(change)[0]?.findings).toMatchObject([{ kind: "repeated-watch-event" }]);
  });

  test("does not hide another finding", () => {
    const twice = planted(isDeletion, (event) => [event, event]).events!;
    const [verdict] = violations({ events: twice.filter(({ f }) => f !== "NodeCreated"), traits: optimized });
    expect(verdict?.verdict).toBe("violated");
    expect(verdict?.findings?.map(({ kind }) => kind)).toContain("missed-watch-event");
  });
});

test("in a mixed ensemble, a response is wrong only if no release gives it", () => {
  const old = serverTraits("3.8.0");
  expect(violations({ traits: [old] })).not.toEqual([]);
  expect(violations({ traits: [old, traits] })).toEqual([]);
});
