import * as fc from "fast-check";
import { expect, test } from "vitest";
import { DiskEventReader } from "./disk-events.ts";

function eventsOf(calls: readonly string[]): readonly string[] {
  const reader = new DiskEventReader();
  return calls.flatMap((call) => reader.read(`31    1798160000.5 ${call}`)).map(({ what }) => what);
}

test("an epoch counts when its file is renamed, and other files do not count", () => {
  const file = "/data/version-2/currentEpoch";
  expect(
    eventsOf([
      `write(9<${file}.tmp>, "12", 2) = 2`,
      `fsync(9<${file}.tmp>) = 0`,
      'write(1<pipe:[7]>, "Reading /data/version-2/log.1", 29) = 29',
      "fdatasync(8</datalog/version-2/log.1>) = 0",
      `rename("${file}.tmp", "${file}") = 0`,
      "ftruncate(8</datalog/version-2/log.1>, 77) = 0",
    ]),
  ).toEqual(["synced log.1", "epoch currentEpoch 12", "truncated log.1"]);
});

test("a sync counts if another thread ends meanwhile", () => {
  const reader = new DiskEventReader();
  // As strace 6.1 writes it.
  const lines = [
    "20    1798330221.102000 +++ exited with 0 +++",
    "19    1798330221.100000 fdatasync(8</datalog/version-2/log.1> <unfinished ...>",
    ")                                       = 0 <0.015000>",
  ];
  expect(lines.flatMap((line) => reader.read(line))).toEqual([
    { timeMs: expect.closeTo(1_798_330_221_115, 1), what: "synced log.1" },
  ]);
});

test("finds every record, wherever the writes divide them", async () => {
  await fc.assert(
    fc.property(
      fc.array(fc.integer({ min: 32, max: 200 })),
      fc.integer({ min: 16, max: 300 }),
      (lengths, size) => {
        const records = lengths.map((length, zxid) => {
          const bytes = Buffer.alloc(13 + length, 0x42).fill(0, 0, 4);
          bytes.writeUInt32BE(length, 8);
          bytes.writeBigUInt64BE(BigInt(zxid), 24);
          return bytes;
        });
        const log = Buffer.concat([Buffer.from("ZKLG".padEnd(16)), ...records]);
        const writes = Array.from({ length: Math.ceil(log.length / size) }, (_, i) => {
          const part = log.subarray(i * size, (i + 1) * size);
          const text = part.toString("hex").replaceAll(/../g, "\\x$&");
          return `write(8</datalog/version-2/log.1>, "${text}", ${part.length}) = ${part.length}`;
        });
        expect(eventsOf(writes)).toEqual(lengths.map((_, zxid) => `logged log.1 ${zxid.toString(16)}`));
      },
    ),
  );
});
