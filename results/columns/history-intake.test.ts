import * as fc from "fast-check";
import { expect, test, vi } from "vitest";
import { HistoryBuilder, MapReader, encodeEvent, encodeHeader } from "../../model/history/index.ts";
import type { Json } from "../../model/json.ts";
import { HistoryIntake } from "./history-intake.ts";
import type { ReadHistory } from "./read-history.ts";

const encoder = new TextEncoder();

function read(text: string | Uint8Array, chunk = Infinity): ReadHistory {
  const intake = new HistoryIntake("h");
  const bytes = typeof text === "string" ? encoder.encode(text) : text;
  for (let from = 0; from < bytes.length; from += chunk) intake.write(bytes.subarray(from, from + chunk));
  intake.finish();
  return intake.history;
}

const stat = {
  ...{ czxid: 3, mzxid: 4, pzxid: 3, ctime: 5, mtime: 6, version: 1, cversion: 0, aversion: 0 },
  ...{ ephemeralOwner: "0x0", dataLength: 3, numChildren: 0 },
};
const hostile = fc.constantFrom(
  "/a",
  "/b/ü",
  'a"b',
  "\\",
  "\u202e",
  '","zxid":7}',
  '{"path":"/x"',
  "",
  "}",
  "5",
);
const value: fc.Arbitrary<Json> = fc.oneof(
  fc.record({ path: hostile, data: hostile }),
  fc.record({ path: hostile, data: fc.constantFrom(null, 5), stat: fc.constant(stat) }),
  fc.record({ data: hostile, path: hostile }),
  fc.record({ key: hostile }),
  fc.tuple(hostile, fc.integer()),
  fc.constant({ zxid: 9 }),
  fc.constant(stat),
  fc.constantFrom<Json>(null, 0, -1, true, "", [], {}),
  hostile,
);
const evidence = fc.record(
  {
    zxid: fc.constantFrom(1, 4294967301, 2 ** 53 - 1),
    server: fc.constantFrom("s1", 'a"', "", "ü"),
    session: fc.constantFrom("0x1", "0x2"),
    xid: fc.constantFrom(-4, 1, 12),
    error: fc.constantFrom("NoNode", 'lost "it"'),
    stat: fc.constant(stat),
  },
  { requiredKeys: [] },
);
const step = fc.record({
  process: fc.nat(4),
  f: fc.constantFrom("getData", "setData", "create", "multi", "read", "ü"),
  asked: value,
  answered: value,
  evidence,
  end: fc.constantFrom("ok", "fail", "info", "none"),
});

test("recognising lines by their bytes gives the same as decoding them, for any content", async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 12 }), fc.integer({ min: 1, max: 400 }), (steps, chunk) => {
      const builder = new HistoryBuilder();
      const open = new Map<number, string>();
      for (const { process, f, asked, answered, evidence, end } of steps) {
        if (open.has(process)) builder.info(process);
        builder.invoke(process, f, asked);
        open.set(process, f);
        if (end === "none") continue;
        builder[end](process, answered, evidence);
        open.delete(process);
      }
      const text = encodeHeader() + builder.events.map(encodeEvent).join("");
      const fast = read(text, chunk);
      using _ = vi.spyOn(MapReader.prototype, "read").mockReturnValue(undefined);
      const slow = read(text);
      expect(fast.problem).toBeUndefined();
      expect(fast).toEqual(slow);
    }),
    { numRuns: 400 },
  );
});

test("keeps the events before a torn or broken line, and reports its position", () => {
  const { events } = new HistoryBuilder().invoke(0, "getData", { path: "/a" }).ok(0).invoke(1, "getData");
  const text = encodeHeader() + events.map(encodeEvent).join("");
  const torn = read(text.slice(0, -9));
  expect(torn.operations.invocation).toHaveLength(1);
  expect(torn.torn).toMatch(/^Line 4 is torn after \d+ bytes and was left out/);
  const broken = read(`${text}nonsense\n${text}`);
  expect(broken.operations.invocation).toHaveLength(2);
  expect(broken.problem).toContain("h:5: this is not valid JSON");
  const older = read(text.replace('"version":1', '"version":0'));
  expect(older.problem).toContain("version 0 of the format; expected version 1");
});

test("invalid UTF-8 does not hide an operation", () => {
  const text = `${encodeHeader()}{"index":0,"time":1,"process":0,"type":"invoke","f":"setData","value":{"path":"/a","data":"?"}}\n`;
  const bytes = encoder.encode(text);
  bytes[text.indexOf("?")] = 0xff;
  const { operations, problem } = read(bytes);
  expect(problem).toBeUndefined();
  expect(operations.invocation).toHaveLength(1);
});
