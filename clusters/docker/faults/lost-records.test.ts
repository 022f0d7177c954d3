import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { Transaction } from "../../../model/index.ts";
import { logFile } from "../../protocol/disk/testing/index.ts";
import { logRecord } from "../../protocol/index.ts";
import { lostRecords } from "./lost-records.ts";

const zxid = (epoch: number, counter: number): number => epoch * 2 ** 32 + counter;
const transaction = (of: number): Transaction => ({
  header: { session: "0x1", cxid: 1, zxid: of, timeMs: 0 },
  body: { type: "setData", path: "/a", data: "x", version: of % 1000 },
});
const log = (zxids: readonly number[]): Buffer => logFile(zxids.map(transaction), 200);

/** A log with an incomplete record at this position and complete ones after it. */
function torn(zxids: readonly number[], at: number): Buffer {
  const records = zxids.map((of) => logRecord(transaction(of)));
  const broken = Buffer.from(records[at]!);
  broken.fill(0, broken.length - 10);
  return logFile([...records.slice(0, at), broken, ...records.slice(at + 1)]);
}

test("consecutive epochs, each numbered from 1, are complete across files", async () => {
  const shape = fc.array(fc.integer({ min: 1, max: 8 }), { minLength: 1, maxLength: 4 });
  await fc.assert(
    fc.property(shape, fc.integer({ min: 1, max: 5 }), (counts, perFile) => {
      const zxids = counts.flatMap((count, epoch) =>
        Array.from({ length: count }, (_, i) => zxid(epoch + 1, i + 1)),
      );
      const logs: Record<string, Buffer> = {};
      for (let i = 0; i < zxids.length; i += perFile)
        logs[`log.${zxids[i]}`] = log(zxids.slice(i, i + perFile));
      expect(lostRecords(logs, [])).toBeUndefined();
      // A missing zxid in the middle is noticed.
      if (zxids.length < 3) return;
      const without = zxids.toSpliced(Math.floor(zxids.length / 2), 1);
      const last = zxids[Math.floor(zxids.length / 2)]! % 2 ** 32;
      const isLastOfEpoch = !zxids.includes(zxids[Math.floor(zxids.length / 2)]! + 1);
      expect(lostRecords({ "log.1": log(without) }, []) === undefined).toBe(isLastOfEpoch && last >= 1);
    }),
  );
});

test("complete records after a torn one are lost, unless another log has them", () => {
  const zxids = [1, 2, 3, 4, 5].map((counter) => zxid(1, counter));
  const logs = { "log.1": torn(zxids, 2) };
  expect(lostRecords(logs, [])).toMatchObject({
    kind: "records-behind-end",
    zxid: zxid(1, 4),
    lastZxid: zxid(1, 5),
  });
  expect(lostRecords({ ...logs, "log.3": log(zxids.slice(2)) }, [])).toBeUndefined();
});

test("a torn record at the end of a log loses nothing", () => {
  expect(lostRecords({ "log.1": torn([zxid(1, 1), zxid(1, 2)], 1) }, [])).toBeUndefined();
});

test("logs may lack what the newest snapshot contains, but nothing after it", () => {
  const later = [7, 8, 9].map((counter) => zxid(3, counter));
  expect(lostRecords({ "log.1": log([zxid(1, 1)]), "log.2": log(later) }, [0, zxid(3, 6)])).toBeUndefined();
  expect(lostRecords({ "log.2": log(later) }, [zxid(3, 5)])).toMatchObject({
    kind: "hole-in-log",
    zxid: zxid(3, 6),
    lastZxid: zxid(3, 6),
  });
  expect(lostRecords({ "log.2": log(later) }, [])).toMatchObject({ zxid: zxid(3, 1), lastZxid: zxid(3, 6) });
});

test("other files, and an empty folder, have nothing to lose", () => {
  expect(lostRecords({}, [])).toBeUndefined();
  expect(
    lostRecords({ "log.1": Buffer.alloc(0), "log.2": Buffer.from("something else") }, [5]),
  ).toBeUndefined();
});

test("with another first counter, an epoch must begin exactly there", () => {
  const logs = (...zxids: readonly number[]): Record<string, Buffer> => ({ "log.1": log(zxids) });
  expect(lostRecords(logs(zxid(1, 500), zxid(2, 500)), [], 500)).toBeUndefined();
  expect(lostRecords(logs(zxid(2, 500)), [zxid(2, 0)], 500)).toBeUndefined();
  expect(lostRecords(logs(zxid(1, 500), zxid(2, 501)), [], 500)).toMatchObject({ zxid: zxid(2, 500) });
  expect(lostRecords(logs(zxid(1, 1), zxid(2, 500)), [])).toMatchObject({ zxid: zxid(2, 1) });
});
