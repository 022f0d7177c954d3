import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { LoggedTransaction, ServerDisk } from "../../../model/index.ts";
import { checkTransactionLogs } from "./check.ts";
import { disk, record, snapshot, zxidOf } from "./testing/server-disks.ts";
import { violatedChecks, three, at, Ensemble, ensembles } from "./testing/checked-disks.ts";
import { fieldsIn, findingsOn } from "./testing/rows.ts";
import type { CheckName } from "../../verdicts/checks/index.ts";

describe("seeded defects", () => {
  const behind = (record: LoggedTransaction): ServerDisk["logs"][number]["end"] => ({
    kind: "torn",
    offset: 60,
    reason: "expected 0x42 at the end of the record, found 0x00",
    salvaged: { records: [record], isIncomplete: false },
  });
  test.each<[string, CheckName[], ServerDisk[], string]>([
    [
      "a record that one server lost",
      ["prefixes-agree", "nothing-missing"],
      three([at(11), at(12), at(13)], [at(11), at(13)], [at(11), at(12), at(13)]),
      "hole-in-log s2 1:2",
    ],
    [
      "a record that one server lost, with later epochs only behind it",
      ["prefixes-agree", "nothing-missing"],
      three([at(11), at(12), at(21)], [at(11), at(21)], [at(11), at(12), at(21)]),
      "epoch-end-missing s2 1:2",
    ],
    [
      "a record of its leader that a server skipped, though no quorum logged it",
      ["nothing-missing"],
      three([at(11), at(12)], [at(11), at(13)], [at(11)]),
      "hole-in-log s2 1:2",
    ],
    [
      "a record that nobody has",
      ["nothing-missing"],
      three([at(11), at(13)], [at(11), at(13)], [at(11), at(13)]),
      "hole-in-log s1 1:2",
    ],
    [
      "an epoch that does not begin with its first transaction",
      ["nothing-missing"],
      three([at(11), at(22)], [at(11), at(22)]),
      "hole-in-log s1 2:1",
    ],
    [
      "a transaction that was never committed and is kept",
      ["prefixes-agree", "nothing-kept"],
      three([at(11), at(12), at(21)], [at(11), at(21)], [at(11), at(21)]),
      "uncommitted-kept s1 1:2",
    ],
    [
      "kept by one and lost by another, where a snapshot hides which",
      ["prefixes-agree", "nothing-missing"],
      [
        disk("s1", [at(11), at(12), at(21)]),
        disk("s2", [at(11), at(21)]),
        disk("s3", [at(22)], { snapshots: [zxidOf(2, 1)] }),
      ],
      "epoch-end-missing s2 1:2",
    ],
    [
      "two transactions of one zxid",
      ["same-transaction"],
      three([at(11), at(12, "x")], [at(11), at(12, "x")], [at(11), at(12, "y")]),
      "conflicting-transactions s1|s3 1:2",
    ],
    [
      "two transactions of one zxid in one log",
      ["same-transaction"],
      three([at(11), at(12, "x"), at(12, "y")], [at(11), at(12, "x")]),
      "zxid-logged-differently s1 1:2",
    ],
    [
      "swapped records",
      ["zxid-order"],
      three([at(11), at(13), at(12)], [at(11), at(12), at(13)]),
      "logged-out-of-order s1 1:2",
    ],
    [
      "an old epoch's record behind a new epoch's",
      ["zxid-order"],
      three([at(11), at(21), at(12)], [at(11), at(12)], [at(11), at(12)]),
      "logged-out-of-order s1 1:2",
    ],
    [
      "a log of an epoch that the server never entered",
      ["epochs"],
      [disk("s1", [at(11), at(21)], { currentEpoch: 1, acceptedEpoch: 2 })],
      "current-epoch-behind s1 2:1",
    ],
    [
      "an accepted epoch below the current one",
      ["epochs"],
      [disk("s1", [at(11)], { currentEpoch: 2, acceptedEpoch: 1 })],
      "accepted-epoch-behind s1",
    ],
    [
      "records behind a torn one",
      ["logs-readable"],
      [
        disk("s1", [at(11)], { end: behind(at(13)) }),
        disk("s2", [at(11)], { end: behind(at(13)) }),
        disk("s3", [at(11), at(12), at(13)]),
      ],
      "records-behind-end s1 1:3",
    ],
    [
      "a damaged record",
      ["logs-readable"],
      [
        disk("s1", [at(11)], {
          end: { kind: "damaged", offset: 60, reason: "expected the checksum 0x1" },
        }),
      ],
      "damaged-log s1",
    ],
    [
      "digests that differ",
      ["digests"],
      three([record(zxidOf(1, 1), { digest: "0x1" })], [record(zxidOf(1, 1), { digest: "0x2" })]),
      "digests-differ s1|s2 1:1",
    ],
  ])("%s", (_, checks, disks, finding) => {
    expect(violatedChecks(disks)).toEqual(checks);
    expect(findingsOn(disks).map(fieldsIn)).toContain(finding);
  });

  test("each mutation of a defect-free ensemble's disks that changes what is agreed on is found", async () => {
    const found = { missing: 0, order: 0, content: 0 };
    await fc.assert(
      fc.property(ensembles, fc.nat(), (ensemble, pick) => {
        const disks = ensemble.disks();
        const index = pick % disks.length;
        const target = disks[index] as ServerDisk;
        const base = Math.max(...target.snapshots.map(({ zxid }) => zxid));
        const records = target.logs[0]?.records ?? [];
        const evaluate = (changed: LoggedTransaction[]): string[] =>
          violatedChecks(
            disks.map((each, at2) =>
              at2 === index
                ? { ...each, logs: [{ ...(each.logs[0] as ServerDisk["logs"][number]), records: changed }] }
                : each,
            ),
          );
        const zxids = records.map(({ transaction }) => transaction.header.zxid);
        const once = zxids.filter(
          (zxid) => zxids.filter((other) => other === zxid).length === 1 && zxid > base,
        );
        const victim = once[pick % Math.max(1, once.length)];
        if (victim === undefined) return;
        const at3 = zxids.indexOf(victim);
        if (victim < Math.max(...zxids) && (victim % 2 ** 32) + 1 === (zxids[at3 + 1] ?? 0) % 2 ** 32) {
          found.missing += 1;
          expect(evaluate(records.filter((_, position) => position !== at3))).toContain("nothing-missing");
          found.order += 1;
          const swapped = [...records];
          [swapped[at3], swapped[at3 + 1]] = [
            swapped[at3 + 1] as LoggedTransaction,
            swapped[at3] as LoggedTransaction,
          ];
          expect(evaluate(swapped)).toContain("zxid-order");
        }
        const others = disks.filter(
          (each, at4) =>
            at4 !== index &&
            Math.max(...each.snapshots.map(({ zxid }) => zxid)) < victim &&
            each.logs[0]?.records.some(({ transaction }) => transaction.header.zxid === victim),
        );
        if (others.length === 0) return;
        found.content += 1;
        expect(
          evaluate(
            records.map((each, position) => (position === at3 ? { ...each, content: "other" } : each)),
          ),
        ).toContain("same-transaction");
      }),
      { numRuns: 500 },
    );
    expect(Math.min(found.missing, found.order, found.content)).toBeGreaterThan(20);
  });

  test("a hole that no counter shows is found by the digests of the tree", () => {
    const records = Array.from({ length: 50 }, (_, seed) => new Ensemble({ size: 3, epochs: 8, seed }))
      .flatMap((ensemble) => ensemble.servers)
      .filter((server) => server.snapshots.length === 1)
      .map((server) => server.log)
      .find(
        (log) =>
          log.length > 3 && new Set(log).size === log.length && log[1]?.transaction.body.type === "create",
      );
    const snapshots = [snapshot(0, [])];
    if (records === undefined) throw new Error("no server without snapshots logged enough");
    const whole = [disk("s1", records, { snapshots }), disk("s2", records, { snapshots })];
    expect(violatedChecks(whole)).toEqual([]);
    const replayed = checkTransactionLogs(whole).find(({ name }) => name === "digests")?.counts?.["replayed"];
    expect(replayed).toBe(2 * records.length);
    const changed = records.map((each, index) =>
      index !== 1
        ? each
        : {
            ...each,
            transaction: { ...each.transaction, body: { type: "createSession" as const, timeoutMs: 1 } },
          },
    );
    const other = disk("s2", changed, { snapshots });
    expect(violatedChecks([disk("s1", records, { snapshots }), other])).toContain("digests");
  });
});
