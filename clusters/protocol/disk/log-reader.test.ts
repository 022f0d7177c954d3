import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { transactions, setData, readAll, zxidsOf } from "../../testing/disk-contents.ts";
import { logHeader, logRecord } from "./log-writer.ts";
import { logFile } from "./testing/index.ts";

describe("a transaction log", () => {
  const three = [setData(1), setData(2), setData(3)];

  test("is read to its preallocated end", () => {
    for (const padding of [0, 1, 11, 12, 200_000]) {
      const { records, end } = readAll(logFile(three, padding));
      expect(records.map(({ transaction }) => transaction)).toEqual(three);
      expect(end).toEqual({ kind: "clean", offset: logFile(three).length });
    }
  });

  test("has equal content only for equal transactions, whatever the digest", () => {
    const [one, other] = readAll(
      Buffer.concat([logFile([setData(1)]), logRecord(setData(1), { version: 2, value: "0x5" })]),
    ).records;
    expect(one?.content).toBe(other?.content);
    expect(other?.digest).toEqual({ version: 2, value: "0x5" });
    expect(readAll(logFile([setData(1, "other")])).records[0]?.content).not.toBe(one?.content);
  });

  test("cut at any byte, with and without padding, keeps exactly its complete records", () => {
    const whole = logFile(three);
    const starts = readAll(whole).records.map(({ offset }) => offset);
    for (let cut = 16; cut < whole.length; cut += 1) {
      const kept = starts.filter((_, index) => (starts[index + 1] ?? whole.length) <= cut).length;
      for (const bytes of [
        whole.subarray(0, cut),
        Buffer.concat([whole.subarray(0, cut), Buffer.alloc(500)]),
      ]) {
        const { records, end } = readAll(bytes);
        expect(zxidsOf(records)).toEqual([1, 2, 3].slice(0, kept));
        const into = cut - (starts[kept] ?? 0);
        // With fewer than 12 bytes, a server cannot know whether there is a record.
        expect(end.kind === "clean" ? into < 12 : end.kind === "torn" && into > 0).toBe(true);
      }
    }
  });

  test("finds complete records after a torn one, and after a hole of zeros", () => {
    const [first, , third] = three;
    if (first === undefined || third === undefined) throw new Error("three records");
    const torn = logFile([first, logRecord(setData(2)).subarray(0, 40), third, setData(4)], 100);
    const { records, end } = readAll(torn);
    expect(zxidsOf(records)).toEqual([1]);
    expect(end.kind).toBe("torn");
    expect(zxidsOf(end.salvaged?.records ?? [])).toEqual([3, 4]);
    for (const zeros of [12, 13, 500, 65_536, 200_001]) {
      const hole = readAll(logFile([first, Buffer.alloc(zeros), third]));
      expect(hole.end).toMatchObject({ kind: "clean", salvaged: { isIncomplete: false } });
      expect(zxidsOf(hole.end.salvaged?.records ?? [])).toEqual([3]);
    }
  });

  test("distinguishes damage from a torn end", () => {
    const bytes = logFile(three);
    const second = readAll(bytes).records[1]?.offset ?? 0;
    bytes[second + 30] = (bytes[second + 30] ?? 0) ^ 1;
    const { records, end } = readAll(bytes);
    expect(zxidsOf(records)).toEqual([1]);
    expect(end).toMatchObject({
      kind: "damaged",
      offset: second,
      reason: expect.stringMatching(/expected the checksum 0x/),
    });
    expect(zxidsOf(end.salvaged?.records ?? [])).toEqual([3]);
  });

  test("ends at a length that is negative or above the limit", () => {
    for (const length of [-1, 1000]) {
      const record = logRecord(setData(2));
      record.writeInt32BE(length, 8);
      const { end } = readAll(Buffer.concat([logFile([setData(1)]), record]), { recordBytesMax: 999 });
      expect(end).toMatchObject({ kind: "torn", reason: `expected a length from 0 to 999, found ${length}` });
    }
  });

  test("refuses files that are not logs", () => {
    expect(() => readAll(Buffer.from("hello, I am no log"))).toThrow(
      /expected a transaction log, which begins with "ZKLG", found bytes 68656c6c/,
    );
  });

  test("with random bytes or changes is read with a limited amount of work", async () => {
    await fc.assert(
      fc.property(
        fc.array(
          fc.oneof(
            fc.uint8Array({ maxLength: 80 }),
            fc.constant(new Uint8Array(60)),
            transactions.map((each) => logRecord(each)),
          ),
          { maxLength: 8 },
        ),
        fc.array(fc.tuple(fc.nat(), fc.nat({ max: 255 })), { maxLength: 3 }),
        (parts, changes) => {
          const bytes = Buffer.concat([logHeader(), ...parts]);
          for (const [at, byte] of changes)
            if (bytes.length > 16) bytes[16 + (at % (bytes.length - 16))] = byte;
          const { records, end } = readAll(bytes);
          expect(["clean", "torn", "damaged"]).toContain(end.kind);
          for (const each of records) expect(each.offset).toBeLessThan(end.offset);
        },
      ),
      { numRuns: 500 },
    );
  });
});
