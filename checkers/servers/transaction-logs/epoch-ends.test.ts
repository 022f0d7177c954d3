import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { ServerDisk } from "../../../model/index.ts";
import { checkTransactionLogs } from "./check.ts";
import { runsOf } from "./log-runs.ts";
import { at } from "./testing/checked-disks.ts";
import { fieldsIn, zx } from "./testing/rows.ts";
import { disk } from "./testing/server-disks.ts";

/** The disk as its reader gives it if only the records from `position` on fit into memory. */
function skimmedUpTo(whole: ServerDisk, position: number): ServerDisk {
  const log = whole.logs[0]!;
  const [head, records] = [log.records.slice(0, position), log.records.slice(position)];
  if (head.length === 0) return whole;
  const skimmed = runsOf({ ...whole, logs: [{ ...log, records: head }] }).map((each) => ({
    ...each,
    runs: each.runs.map((run) => ({ ...run, sum: 0 })),
  }));
  const logs = records
    .slice(0, 1)
    .map(({ transaction }) => ({ ...log, firstZxid: transaction.header.zxid, records }));
  return { ...whole, skimmed, logs };
}

function wrongEnds(disks: readonly ServerDisk[]): readonly string[] {
  return checkTransactionLogs(disks, { voters: disks.map(({ name }) => name) })
    .flatMap(({ findings = [] }) => findings)
    .filter(({ kind }) => kind === "epoch-end-missing" || kind === "uncommitted-kept")
    .map(fieldsIn)
    .toSorted();
}

test("the ends of epochs give the same findings, however much of each log was only skimmed", async () => {
  const server = fc.record({
    lengths: fc.array(fc.nat(4), { minLength: 3, maxLength: 3 }),
    snapshots: fc.uniqueArray(fc.constantFrom(0, 12, 14, 20, 21, 23, 31), { minLength: 1, maxLength: 3 }),
    position: fc.nat(12),
  });
  let withFindings = 0;
  await fc.assert(
    fc.property(fc.array(server, { minLength: 2, maxLength: 4 }), (servers) => {
      const disks = servers.map(({ lengths, snapshots }, index) => {
        const log = lengths.flatMap((length, epoch) =>
          Array.from({ length }, (_, n) => at(10 * epoch + 11 + n)),
        );
        return disk(`s${index + 1}`, log, { snapshots: snapshots.map(zx) });
      });
      const expected = wrongEnds(disks);
      if (expected.length > 0) withFindings++;
      expect(wrongEnds(disks.map((each, index) => skimmedUpTo(each, servers[index]!.position)))).toEqual(
        expected,
      );
    }),
    { numRuns: 300 },
  );
  expect(withFindings).toBeGreaterThan(20);
});
