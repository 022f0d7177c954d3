import { crc32 } from "node:zlib";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { adler32 } from "./adler32.ts";
import { logRecord } from "./log-writer.ts";
import { setData } from "../../testing/disk-contents.ts";

describe("adler32", () => {
  test("matches RFC 1950 for any length", async () => {
    expect(adler32(Buffer.from("Wikipedia"))).toBe(0x11e60398);
    const slow = (bytes: Uint8Array): number => {
      let [a, b] = [1, 0];
      for (const byte of bytes) {
        a = (a + byte) % 65_521;
        b = (b + a) % 65_521;
      }
      return b * 65_536 + a;
    };
    const long = Buffer.alloc(100_000, 0xff);
    expect(adler32(long)).toBe(slow(long));
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 300 }), fc.nat({ max: 300 }), (bytes, cut) => {
        expect(adler32(bytes)).toBe(slow(bytes));
        expect(adler32(bytes.subarray(cut), adler32(bytes.subarray(0, cut)))).toBe(slow(bytes));
      }),
    );
  });
});

test("the checksum is Adler-32, not the CRC-32 that its name in ZooKeeper's source suggests", () => {
  const record = logRecord(setData(1));
  const payload = record.subarray(12, -1);
  expect(Number(record.readBigInt64BE(0))).toBe(adler32(payload));
  expect(Number(record.readBigInt64BE(0))).not.toBe(crc32(payload));
});
