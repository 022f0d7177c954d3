import { expect, test } from "vitest";
import { bufferSource, logHeader, logRecord, readLog } from "./index.ts";

test.each([
  ["a zero at the end of a block", { 2047: 0 }, true],
  ["a zero at the end of a block that follows the header", { 2063: 0 }, true],
  ["a zero elsewhere", { 2048: 0 }, false],
  ["another byte at the end of a block", { 2047: 1 }, false],
  ["more damage than that zero", { 2047: 0, 500: 119 }, false],
])("tells padding from other damage: %s", (_, changed, isPadded) => {
  const header = { session: "0x1", cxid: 1, zxid: 1, timeMs: 1 };
  const record = logRecord({
    header,
    body: { type: "setData", path: "/a", data: "x".repeat(4000), version: 1 },
  });
  const { value: end } = readLog(
    bufferSource(Object.assign(Buffer.concat([logHeader(), record]), changed)),
  ).next();
  expect(end).toMatchObject({ kind: "damaged" });
  expect("isPadded" in end).toBe(isPadded);
});
