import { expect, test } from "vitest";
import { classOf } from "../../testing/index.ts";
import { ExecutionData, header } from "./execution-data.ts";
import { probesIn } from "./probes.ts";

const setsProbe = (array: string, number: string): readonly string[] => [
  array,
  number,
  "iconst_1",
  "bastore",
];
const getsArray = "invokestatic #1 // Method $jacocoInit:()[Z";

const instrumented = classOf("Tree", {
  $jacocoInit: [
    "ldc2_w #2 // long -2l",
    "ldc #3 // String Tree",
    "bipush 10",
    "invokestatic #4 // Method org/jacoco/agent/rt/internal_1/Offline.getProbes:(JLjava/lang/String;I)[Z",
  ],
  create: [getsArray, "astore_1", ...setsProbe("aload_1", "iconst_0"), ...setsProbe("aload_1", "iconst_1")],
  // It also fills an array of its own.
  remove: [getsArray, "astore 4", ...setsProbe("aload_2", "iconst_1"), ...setsProbe("aload 4", "bipush 9")],
});

/** The methods that have run according to the ten probes of a class with this checksum. */
function executedWith(classId: bigint, ...bits: readonly number[]): readonly string[] {
  const id = Buffer.alloc(8);
  id.writeBigInt64BE(classId);
  const data = new ExecutionData();
  data.add(Buffer.concat([header, Buffer.of(0x11), id, Buffer.from("\0\x04Tree"), Buffer.of(10, ...bits)]));
  return data.executed(probesIn([instrumented])).map(({ name }) => name);
}

test("a method has run if one of its own probes is set", () => {
  expect([executedWith(-2n, 0b10, 0), executedWith(-2n, 0, 0b10)]).toEqual([["create"], ["remove"]]);
});

test("the probes of another build's class say nothing", () => {
  expect(executedWith(7n, 0xff, 0b11)).toEqual([]);
});
