import * as fc from "fast-check";
import { expect, test } from "vitest";
import { formatZxid, hexZxid, makeZxid, parseZxid } from "./zxid.ts";

test("a zxid is written as epoch and counter, and in hex as ZooKeeper logs it", () => {
  expect([formatZxid(0x10000000a), hexZxid(0x10000000a)]).toEqual(["1:10", "0x10000000a"]);
});

test("both forms are read back, and nothing else is read", async () => {
  await fc.assert(
    fc.property(fc.nat(2 ** 21 - 1), fc.integer({ min: 0, max: 2 ** 32 - 1 }), (epoch, counter) => {
      const zxid = makeZxid(epoch, counter);
      expect([parseZxid(formatZxid(zxid)), parseZxid(hexZxid(zxid))]).toEqual([zxid, zxid]);
    }),
  );
  for (const text of ["", "12", "1:", "1:4294967296", "0x", "2097152:1", "0x20000000000001"])
    expect(parseZxid(text), text).toBeNaN();
});
