import * as fc from "fast-check";
import { expect, test } from "vitest";
import { ExecutionData, header, splitBlocks } from "./execution-data.ts";

/** A class with 130 probes, so their number takes two bytes. */
function blockOf(id: number, probes: readonly number[]): Buffer {
  const bits = Buffer.alloc(17);
  for (const probe of probes) bits[probe >> 3]! |= 1 << (probe % 8);
  return Buffer.from([0x11, 0, 0, 0, 0, 0, 0, 0, id, 0, 1, 0x41, 0x82, 0x01, ...bits]);
}

const session = Buffer.from([0x10, 0, 1, 0x41, ...Buffer.alloc(16)]);
const dumps = fc.array(fc.tuple(fc.nat(2), fc.array(fc.nat(129))));

function sumOf(file: Buffer): Buffer {
  const sum = new ExecutionData();
  sum.add(file);
  return sum.toFile();
}

test("the sum has each class once, with every probe of any dump", async () => {
  await fc.assert(
    fc.property(dumps, (all) => {
      const file = Buffer.concat([header, ...all.flatMap(([id, probes]) => [session, blockOf(id, probes)])]);
      const probesOf = (wanted: number) => all.flatMap(([id, probes]) => (id === wanted ? probes : []));
      const blocks = [...new Set(all.map(([id]) => id))].map((id) => blockOf(id, probesOf(id)));
      expect(sumOf(file)).toEqual(Buffer.concat([header, ...blocks]));
    }),
  );
});

test("a file that is torn anywhere loses only its last block", () => {
  const whole = Buffer.concat([header, blockOf(0, [3])]);
  const last = blockOf(1, [4]);
  for (const length of last.keys())
    expect(sumOf(Buffer.concat([whole, last.subarray(0, length)]))).toEqual(whole);
});

test("only a new probe is news", () => {
  const sum = new ExecutionData();
  const { blocks } = splitBlocks(Buffer.concat([[1, 2], [1], [1, 129]].map((probes) => blockOf(0, probes))));
  expect(blocks.map((block) => sum.addBlock(block))).toEqual([true, false, true]);
});

test("any bytes give a file of whole blocks", async () => {
  const garbage = fc.array(fc.oneof(fc.constantFrom(0, 1, 0x10, 0x11, 0x20), fc.nat(255)), { size: "large" });
  await fc.assert(fc.property(garbage, (bytes) => splitBlocks(sumOf(Buffer.from(bytes))).rest.length === 0));
});
