import { expect, test } from "vitest";
import { disk, record, zxidOf } from "../transaction-logs/testing/server-disks.ts";
import { causeOfLast, found } from "./testing/scene.ts";

const end = { kind: "damaged", offset: 99, reason: "a wrong checksum" } as const;
const records = [record(zxidOf(1, 1))];
const padded = disk("s1", records, { end: { ...end, isPadded: true } });
const file = padded.logs[0]!.path;
const damagedLog = found("damaged-log", "s1", { file });

test("only the zero of the padding is a sighting, and not what follows from it", async () => {
  expect(await causeOfLast({ disks: [padded] }, damagedLog)).toBe("padded-log");
  expect(await causeOfLast({ disks: [disk("s1", records, { end })] }, damagedLog)).toBe("new");
  expect(await causeOfLast({ disks: [padded] }, damagedLog, found("not-serving", "s1"))).toBe("new");
});
