import * as fc from "fast-check";
import { expect, test, vi } from "vitest";
import { MapReader } from "../../../model/history/index.ts";
import { InputError } from "../../../model/index.ts";
import { sized } from "../../../model/testing/index.ts";
import type { Format } from "./history-reader.ts";
import { readPieces, type ReadHistory } from "./testing/pieces.ts";
import { withDamage, writtenMaps } from "./testing/written-maps.ts";

/** The events with their lines and the warnings, or why the text is refused. */
function outcomeOf(format: Format, bytes: Uint8Array, size: number): unknown {
  try {
    const history = readPieces(format, bytes, size);
    const { events, lineOf } = history;
    return {
      ...history,
      locate: events.map((event) => history.locate(event)),
      lineOf: lineOf !== undefined,
      // Equality ignores the order of fields.
      values: JSON.stringify(events.map(({ value }) => value)),
    };
  } catch (error) {
    if (error instanceof InputError) return error.message;
    throw error;
  }
}

function read(format: Format, text: string): ReadHistory {
  return readPieces(format, Buffer.from(text), 1 << 20);
}

test.each(["jepsen-edn", "jepsen-json", "zabcheck"] as const)(
  "reads %s as the general parser does, and refuses it with the same message",
  async (format) => {
    using spy = vi.spyOn(MapReader.prototype, "read");
    const seen = { read: 0, declined: 0, histories: 0, errors: 0 };
    const size = fc.oneof(fc.constant(10_000), fc.integer({ min: 1, max: 300 }));
    const property = fc.property(withDamage(writtenMaps(format)), size, (bytes, size) => {
      spy.mockReset();
      const fast = outcomeOf(format, bytes, size);
      for (const { value } of spy.mock.results) seen[value === undefined ? "declined" : "read"]++;
      seen[typeof fast === "string" ? "errors" : "histories"]++;
      spy.mockReturnValue(undefined);
      expect(fast).toEqual(outcomeOf(format, bytes, size));
    });
    await fc.assert(property, { numRuns: sized(200, 20_000), seed: 1 });
    expect(Math.min(...Object.values(seen))).toBeGreaterThan(20);
  },
);

test.each([
  ["jepsen-edn", '{:process 0, :type :invoke, :f :read, :node "n1", :latency 0.125, :value [1 {:a #{2}}]}'],
  [
    "jepsen-edn",
    '#jepsen.history.Op{:f :read,\r\n  :debug {1 (2), "a" #inst "3"}, :type :invoke :process 0 }',
  ],
  [
    "jepsen-edn",
    '{:time 1700000000000000001, :error [:lost "é \\"a\\""], :process 0, :type :invoke, :f :read}',
  ],
  [
    "jepsen-json",
    '{ "process" : 0, "type": "invoke", "f": "read", "value": {}, "trace": [ {"a": [] }, -1 ] }',
  ],
] as const)("needs no general parser for the map in %s: %s", (format, text) => {
  using spy = vi.spyOn(MapReader.prototype, "read");
  expect(read(format, text).events).toHaveLength(1);
  expect(spy.mock.results).toMatchObject([{ value: { process: 0 } }]);
});

test("keeps the last digit of nanoseconds since 1970", () => {
  const lines = ["1700000000999999999", "1700000001000000000", "1700000001000000007"].map(
    (time, process) => `{:process ${process}, :type :invoke, :f :read, :time ${time}}\n`,
  );
  expect(read("jepsen-edn", lines.join("")).events.map(({ time }) => time)).toEqual([0, 1, 8]);
});

test("reads more different values and keys than it remembers", () => {
  const values = Array.from({ length: 12_000 }, (_, at) => ({ [`k${at % 40}`]: [at % 9001, `v${at}`] }));
  const lines = values.map((value, process) =>
    JSON.stringify({ process, type: "invoke", f: "write", value }),
  );
  expect(read("jepsen-json", lines.join("\n")).events.map(({ value }) => value)).toEqual(values);
});

test("a list on one line may be longer than any event", () => {
  const maps = [0, 1, 2].map((process) => JSON.stringify({ process, type: "invoke", f: "read" }));
  const gap = `,${" ".repeat(17 * 2 ** 20)}`;
  expect(read("jepsen-json", `[${maps.join(gap)}]`).events).toHaveLength(3);
});
