import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { TreeDigest } from "../../../model/index.ts";
import { ProtocolError } from "../errors.ts";
import { JuteWriter } from "../jute-writer.ts";
import { readTransaction, writeTransaction } from "./transactions.ts";
import { transactions, setData } from "../../testing/disk-contents.ts";

const digests: fc.Arbitrary<TreeDigest | undefined> = fc.option(
  fc.record({
    version: fc.constant(2),
    value: fc.bigInt({ min: 0n, max: 2n ** 64n - 1n }).map((hash) => `0x${hash.toString(16)}`),
  }),
  { nil: undefined },
);

describe("logged transactions", () => {
  test("are read back as written, with and without a digest", async () => {
    await fc.assert(
      fc.property(transactions, digests, (transaction, digest) => {
        const writer = new JuteWriter();
        writeTransaction(writer, transaction, digest);
        const decoded = readTransaction(writer.take());
        expect(decoded.transaction).toEqual(transaction);
        expect(decoded.digest).toEqual(digest);
      }),
      { numRuns: 1000 },
    );
  });

  test("that are cut or changed give a transaction or a ProtocolError", async () => {
    await fc.assert(
      fc.property(transactions, fc.nat(), fc.nat({ max: 255 }), (transaction, at, byte) => {
        const writer = new JuteWriter();
        writeTransaction(writer, transaction);
        const bytes = Buffer.from(writer.view());
        const changed = Buffer.from(bytes);
        changed[at % bytes.length] = byte;
        for (const candidate of [changed, bytes.subarray(0, at % bytes.length)]) {
          try {
            readTransaction(candidate);
          } catch (error) {
            expect(error).toBeInstanceOf(ProtocolError);
          }
        }
      }),
      { numRuns: 1000 },
    );
  });

  test("show data in base64 if it is not valid UTF-8", () => {
    const writer = new JuteWriter();
    writeTransaction(writer, setData(1, "abcd"));
    const bytes = writer.take();
    bytes[bytes.indexOf("abcd")] = 0xff;
    expect(readTransaction(bytes)).toMatchObject({
      binary: true,
      transaction: { body: { data: "base64,/2JjZA==" } },
    });
  });
});
