import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { ProtocolError } from "../errors.ts";
import { unpackSnappyBlock, unpackSnappyStream } from "./snappy.ts";
import { snappyStream } from "../../testing/disk-contents.ts";

describe("Snappy", () => {
  const literal = (text: string): Buffer =>
    Buffer.concat([Buffer.from([(text.length - 1) << 2]), Buffer.from(text)]);

  test("unpacks literals and copies of each kind", () => {
    const copy1 = Buffer.from([((6 - 4) << 2) | 1, 3]);
    const copy2 = Buffer.from([((4 - 1) << 2) | 2, 3, 0]);
    const copy4 = Buffer.from([((2 - 1) << 2) | 3, 3, 0, 0, 0]);
    const long = Buffer.concat([Buffer.from([60 << 2, 69]), Buffer.alloc(70, "z")]);
    const block = Buffer.concat([
      Buffer.from([3 + 6 + 4 + 2 + 70]),
      literal("abc"),
      copy1,
      copy2,
      copy4,
      long,
    ]);
    expect(unpackSnappyBlock(block, 1000).toString()).toBe(`abcabcabcabcabc${"z".repeat(70)}`);
  });

  test("refuses input that is cut, too long, or refers to data before its beginning, and never hangs", async () => {
    expect(() => unpackSnappyBlock(Buffer.from([5, ((6 - 4) << 2) | 1, 3]), 100)).toThrow(
      /expected a copy from 1 to 0 bytes back/,
    );
    expect(() => unpackSnappyBlock(Buffer.from([0xff, 0xff, 0xff, 0xff, 0x0f]), 100)).toThrow(
      /expected at most 100 unpacked bytes/,
    );
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 60 }), (bytes) => {
        for (const unpack of [unpackSnappyBlock, unpackSnappyStream]) {
          try {
            expect(unpack(Buffer.from(bytes), 1000).length).toBeLessThanOrEqual(1000);
          } catch (error) {
            expect(error).toBeInstanceOf(ProtocolError);
          }
        }
      }),
      { numRuns: 1000 },
    );
  });

  test("unpacks a stream of snappy-java", () => {
    const block = Buffer.concat([Buffer.from([3]), literal("abc")]);
    expect(unpackSnappyStream(snappyStream([block, block]), 100).toString()).toBe("abcabc");
  });
});
