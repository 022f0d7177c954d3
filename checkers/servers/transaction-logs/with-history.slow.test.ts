import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { Event, ServerDisk } from "../../../model/index.ts";
import { checkTransactionLogs } from "./check.ts";
import { zxidOf } from "./testing/server-disks.ts";
import { violatedChecks, three, at, ensembles } from "./testing/checked-disks.ts";
import { fieldsIn } from "./testing/rows.ts";

describe("joined with a history", () => {
  const write = (type: Event["type"], index: number, evidence: Partial<Event> = {}): Event[] => [
    {
      index: 2 * index,
      time: 2 * index,
      process: index,
      type: "invoke",
      f: "setData",
      value: { path: "/a", data: "", version: -1 },
    },
    {
      index: 2 * index + 1,
      time: 2 * index + 1,
      process: index,
      type,
      f: "setData",
      value: null,
      ...evidence,
    },
  ];
  const ok = (index: number, digits: number, more: Partial<Event> = {}): Event[] =>
    write("ok", index, {
      zxid: zxidOf(Math.floor(digits / 10), digits % 10),
      session: "0x1",
      xid: zxidOf(Math.floor(digits / 10), digits % 10) % 1000,
      ...more,
    });

  test("acknowledged writes on a quorum hold", () => {
    const disks = three([at(11), at(12)], [at(11), at(12)], [at(11)]);
    const verdicts = checkTransactionLogs(disks, { history: [...ok(0, 11), ...ok(1, 12)] });
    expect(verdicts.find(({ name }) => name === "acknowledged-on-disk")).toMatchObject({
      verdict: "holds",
      counts: { acknowledged: 2, logged: 2 },
    });
  });

  test.each<[string, string, ServerDisk[], Event[], string]>([
    [
      "an acknowledged write on one server only",
      "acknowledged-on-disk",
      three([at(11), at(12)], [at(11)], [at(11)]),
      ok(0, 12),
      "write-not-on-quorum s2+s3 1:2",
    ],
    [
      "an acknowledged write on no server",
      "acknowledged-on-disk",
      three([at(11)], [at(11)], [at(11)]),
      ok(0, 12),
      "write-not-on-quorum s1+s2+s3 1:2",
    ],
    [
      "an acknowledged write that a server skipped",
      "acknowledged-on-disk",
      three([at(11), at(12), at(13)], [at(11), at(12), at(13)], [at(11), at(13)]),
      ok(0, 12),
      "write-skipped s3 1:2",
    ],
    [
      "another transaction than the acknowledged one",
      "acknowledged-on-disk",
      three([at(11)], [at(11)]),
      ok(0, 11, { xid: 999 }),
      "write-replaced s1+s2 1:1",
    ],
    [
      "a refused write that was logged",
      "failed-writes",
      three([at(11)], [at(11)]),
      write("fail", 0, { zxid: 1, session: "0x1", xid: zxidOf(1, 1) % 1000, error: "BadVersion" }),
      "failed-write-logged 1:1",
    ],
  ])("%s is found", (_, check, disks, history, finding) => {
    const verdict = checkTransactionLogs(disks, { history }).find(({ name }) => name === check);
    expect(verdict?.verdict).toBe("violated");
    expect(verdict?.findings?.map(fieldsIn)).toEqual([finding]);
    expect(verdict?.violation?.events.length).toBe(2);
  });

  test.each<[string, number, ServerDisk[], Event[]]>([
    ["one server has", 1, three([at(11), at(12)], [at(11)], [at(11)]), ok(0, 12)],
    ["another transaction has replaced", 1, three([at(11)], [at(11)]), ok(0, 11, { xid: 999 })],
    ["one server has skipped", 0, three([at(11), at(12)], [at(11), at(12)], [at(11), at(13)]), ok(0, 12)],
  ])("a write that %s counts as %i lost", (_, lost, disks, history) => {
    const verdicts = checkTransactionLogs(disks, { history });
    const counts = verdicts.find(({ name }) => name === "acknowledged-on-disk")?.counts;
    expect(counts).toMatchObject({ violations: 1, lost });
  });

  test("the finding names the servers that lack a write", () => {
    const disks = three([at(11), at(12)], [at(11)], [at(11)]);
    const verdicts = checkTransactionLogs(disks, { history: ok(0, 12) });
    expect(verdicts.find(({ name }) => name === "acknowledged-on-disk")?.findings).toMatchObject([
      { events: [0, 1], blame: { all: ["s2", "s3"] } },
    ]);
  });

  test("an acknowledged write that nothing identifies is unknown, never a pass", () => {
    const verdicts = checkTransactionLogs(three([at(11)], [at(11)]), { history: write("ok", 0) });
    expect(verdicts.find(({ name }) => name === "acknowledged-on-disk")?.verdict).toBe("unknown");
  });

  test("unanswered writes are resolved by session and request", () => {
    const xid = (digits: number): number => zxidOf(Math.floor(digits / 10), digits % 10) % 1000;
    const history = [
      ...write("info", 0, { session: "0x1", xid: xid(11) }),
      ...write("info", 1, { session: "0x0001", xid: 999 }),
      ...write("info", 2),
    ];
    const verdict = checkTransactionLogs(three([at(11)], [at(11)]), { history }).at(-1);
    expect(verdict).toMatchObject({
      name: "unanswered-writes",
      verdict: "holds",
      counts: { unanswered: 3, happened: 1, neverLogged: 1, unresolved: 1 },
      evidence: {
        resolutions: [
          {
            event: 0,
            f: "setData",
            became: "happened",
            zxid: "0x100000001",
            servers: ["s1", "s2"],
          },
          { event: 2, f: "setData", became: "neverLogged" },
          { event: 4, f: "setData", became: "unresolved" },
        ],
      },
    });
  });

  test("holds for the writes that a defect-free ensemble acknowledged", async () => {
    await fc.assert(
      fc.property(ensembles, (ensemble) => {
        const logged = new Map(
          ensemble.servers.flatMap((server) =>
            server.log.map((each) => [each.transaction.header.zxid, each] as const),
          ),
        );
        const history = [...ensemble.committed].flatMap((zxid, index): Event[] => {
          const each = logged.get(zxid);
          const body = each?.transaction.body;
          if (each === undefined || body?.type !== "setData") return [];
          const { session, cxid } = each.transaction.header;
          const value = { path: body.path, data: body.data, version: -1 };
          return [
            { index: 2 * index, time: index, process: index, type: "invoke", f: "setData", value },
            {
              index: 2 * index + 1,
              time: index,
              process: index,
              type: "ok",
              f: "setData",
              value,
              zxid,
              session,
              xid: cxid,
            },
          ];
        });
        expect(violatedChecks(ensemble.disks(), history)).toEqual([]);
      }),
      { numRuns: 500 },
    );
  });
});
