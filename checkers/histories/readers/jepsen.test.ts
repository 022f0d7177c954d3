import { describe, expect, test } from "vitest";
import { linearizable } from "../linearizability/index.ts";
import { casRegister, type Event, type Json } from "../../../model/index.ts";
import { detectFormat } from "./detect.ts";
import { readPieces, type ReadHistory } from "./testing/pieces.ts";

/** Detects a text's format and reads it in small pieces. */
function read(text: string, file: string = "file"): ReadHistory {
  const bytes = new TextEncoder().encode(text);
  return readPieces(detectFormat(bytes, file), bytes, 11, file);
}

const short = ({ process, type, f, value }: Event): readonly Json[] => [process, type, f, value];
const verdict = ({ events }: ReadHistory): string => linearizable(events, casRegister()).verdict;

/** As Jepsen prints operations. */
const printed = ["0\t:invoke\t:write\t1", "0\t:ok\t:write\t1", "1\t:invoke\t:read\tnil", "1\t:ok\t:read\t1"];
const operations = [
  [0, "invoke", "write", 1],
  [0, "ok", "write", 1],
  [1, "invoke", "read", null],
  [1, "ok", "read", 1],
];

describe("what Jepsen prints for people", () => {
  test.each([
    ["history.txt", (line: string) => line],
    ["history.txt, quoted", (line: string) => `> ${line}`],
    ["a coloured terminal", (line: string) => `\u001b[32mINFO jepsen.util - ${line}\u001b[0m`],
    ["history.txt, pasted with spaces", (line: string) => `  ${line.replaceAll("\t", "   ")}`],
    [
      "the log until March 2026",
      (line: string) => `2024-01-01 10:00:00,000{GMT}\tINFO\t[jepsen worker 0] jepsen.util: ${line}`,
    ],
    [
      "the log since March 2026",
      (line: string) => `2026-04-01 10:00:00,000{GMT}\tINFO\t[jepsen worker 0] jepsen.print: ${line}`,
    ],
    [
      "the terminal",
      (line: string) => `INFO [2026-04-01 10:00:00,000] jepsen worker 2 - jepsen.print ${line}`,
    ],
    [
      "a terminal in a container",
      (line: string) => `control | INFO [2026-04-01 10:00:00,000] jepsen worker 2 - jepsen.print ${line}`,
    ],
    ["the log of old releases", (line: string) => `INFO  jepsen.util - ${line}`],
    [
      "the log in JSON",
      (line: string) =>
        JSON.stringify({ "@timestamp": "2026-04-01", message: line, logger_name: "jepsen.print" }),
    ],
  ])("%s", (_, lineOf) => {
    const { events, lineOf: lines } = read(`${printed.map(lineOf).join("\n")}\n`);
    expect(events.map(short)).toEqual(operations);
    expect(events.map(({ index }) => lines?.(index))).toEqual([1, 2, 3, 4]);
  });

  test("other lines may come in between, and errors may span several lines", () => {
    const { events, warnings } = read(
      [
        "2026-04-01 10:00:00,000{GMT}\tINFO\t[main] jepsen.cli: Test options:",
        ' {:concurrency 5, :nodes ["n1"]}',
        "2026-04-01 10:00:01,000{GMT}\tINFO\t[jepsen worker 3] jepsen.print: 3\t:invoke\t:write\t2",
        "2026-04-01 10:00:02,000{GMT}\tWARN\t[jepsen worker 3] jepsen.generator.interpreter: Process 3 crashed",
        "java.lang.Exception: :invoke :read",
        '2026-04-01 10:00:02,000{GMT}\tINFO\t[jepsen worker 3] jepsen.print: 3\t:info\t:write\t2\t[:timeout "no\nanswer"]',
        '2026-04-01 10:00:03,000{GMT}\tINFO\t[jepsen nemesis] jepsen.print: :nemesis\t:info\t:start\t{"n1" #{"n2"}}',
        "",
      ].join("\n"),
    );
    expect(events.map(short)).toEqual([
      [3, "invoke", "write", 2],
      [3, "info", "write", 2],
      ["nemesis", "info", "start", { n1: ["n2"] }],
    ]);
    expect(events[1]?.error).toBe('[:timeout "no');
    expect(warnings).toEqual([]);
  });
});

test("a value that Clojure could not read is refused only where it matters", () => {
  const unreadable = "{:a [1}";
  const text = (type: string): string => `0 :invoke :read nil\n0 :${type} :read ${unreadable}\n`;
  expect(read(text("info")).events[1]?.value).toBe(unreadable);
  expect(() => read(text("ok"))).toThrow("file:2: the value {:a [1} is not valid EDN");
});

describe("Jepsen's operations in JSON", () => {
  const maps = operations.map(([process, type, f, value]) => ({ process, type, f, value }));

  test.each([
    ["one on each line", maps.map((map) => `${JSON.stringify(map)}\n`).join("")],
    ["a list", JSON.stringify(maps)],
    ["a list on several lines", JSON.stringify(maps, undefined, 2)],
    [
      "keywords as Clojure's",
      JSON.stringify(maps.map((map) => ({ ...map, type: `:${map.type}`, f: `:${map.f}` }))),
    ],
  ])("%s", (_, text) => {
    expect(read(text).events.map(short)).toEqual(operations);
  });

  test("a history of this project that lost its header keeps the evidence in its events", () => {
    const event = { index: 0, time: 5, process: 1, type: "invoke", f: "create", value: {}, session: "0x1" };
    const { events } = read(
      `${JSON.stringify(event)}\n{"index":1,"time":7,"process":1,"type":"ok","f":"create","value":{},"zxid":3}\n`,
    );
    expect(events[0]).toEqual(event);
    expect(events[1]).toMatchObject({ index: 1, time: 7, zxid: 3 });
  });

  test("a torn last line is left out with a warning, a torn list is refused", () => {
    const [first, second] = maps.map((map) => JSON.stringify(map)) as [string, string];
    const { events, warnings } = read(`${first}\n${second.slice(0, 20)}`);
    expect([events.length, warnings]).toEqual([1, [expect.stringMatching(/^file:2: .*was left out/)]]);
    expect(() => read(`${first}\n${second.slice(0, -1)}\n`)).toThrow("file:2: the file ends within");
    expect(() => read(`[${first},\n${second}`)).toThrow(
      "file:1: the file ends within the list of all events",
    );
  });
});

describe("an event's index", () => {
  const edn = (...indexes: readonly (number | undefined)[]): string =>
    printed
      .map((line, at) => {
        const [process, type, f, value] = line.split("\t");
        const index = indexes[at] === undefined ? "" : `, :index ${indexes[at]}`;
        return `{:process ${process}, :type ${type}, :f ${f}, :value ${value}${index}}\n`;
      })
      .join("");
  const named = ({ events, lineOf }: ReadHistory): unknown =>
    events.map(({ index }) => [index, lineOf?.(index)]);

  test("is that of the file", () => {
    const history = read(`; an excerpt\n${edn(281, 283, 284, 286)}`);
    expect(named(history)).toEqual([281, 283, 284, 286].map((index) => [index, undefined]));
    expect(history.events.map((event) => history.locate(event))).toEqual([
      "file:2",
      "file:3",
      "file:4",
      "file:5",
    ]);
  });

  test("counts from 0 if the file's indexes are missing or out of order; lines then name the events", () => {
    const lines = [0, 1, 2, 3].map((index) => [index, index + 1]);
    expect(named(read(edn()))).toEqual(lines);
    expect(named(read(edn(0, 1, 1, 2)))).toEqual(lines);
    expect(named(read(edn(0, 1, undefined, 2)))).toEqual(lines);
    expect(read(edn().replaceAll("\n", " ")).lineOf).toBeUndefined();
  });
});

describe("JSON", () => {
  const named = operations.map(([process, type, f, value]) => ({ process, type, f, value }));
  const colon = named.map((event) =>
    Object.fromEntries(Object.entries(event).map(([name, value]) => [`:${name}`, value])),
  );
  test.each([
    ["whose names have colons", colon],
    ["with types in capitals", named.map((event) => ({ ...event, type: String(event.type).toUpperCase() }))],
    ["with the events in a map", { name: "a test", history: named }],
  ])("%s is read", (_, value) => {
    expect(read(JSON.stringify(value, null, 1)).events.map(short)).toEqual(operations);
  });
});

test("Knossos's operations in brackets are read as lines of history.txt", () => {
  const text = "[0 :invoke :cas [1 2]]\n[0 :ok :cas [1 2]]\n";
  const { format, events } = read(text);
  expect(format).toBe("jepsen-log");
  expect(events).toMatchObject([
    { process: 0, type: "invoke", f: "cas", value: [1, 2] },
    { process: 0, type: "ok", f: "cas", value: [1, 2] },
  ]);
});

test("equal maps are one value, in whatever order their fields are written", () => {
  const text = (seen: string): string =>
    `{:process 0 :type :invoke :f :write :value [{:id 1 :b {:y 2 :x 3}}]}
     {:process 0 :type :ok :f :write :value [{:id 1 :b {:y 2 :x 3}}]}
     {:process 0 :type :invoke :f :read}
     {:process 0 :type :ok :f :read :value ${seen}}`;
  expect(verdict(read(text("[{:b {:x 3 :y 2} :id 1}]")))).toBe("holds");
  expect(verdict(read(text("[{:b {:x 2 :y 3} :id 1}]")))).toBe("violated");
});

describe("clocks", () => {
  const at = (...times: readonly (string | number)[]): ReadHistory =>
    read(
      times
        .map(
          (time, i) =>
            `{:process ${i >> 1}, :type ${i % 2 === 0 ? ":invoke" : ":ok"}, :f :read, :value nil, :time ${time}}\n`,
        )
        .join(""),
    );
  const times = ({ events }: ReadHistory): number[] => events.map(({ time }) => time);

  test.each([
    [
      "nanoseconds since 1970",
      ["1700000000123456789", "1700000000123456790", "1700000000123556789"],
      [0, 1, 100_000],
    ],
    [
      "round nanoseconds since 1970",
      ["1700000000000000000", "1700000000000000001", "1700000000000000300"],
      [0, 1, 300],
    ],
    [
      "microseconds since 1970",
      [1700000000123456, 1700000000123457, 1700000000223456],
      [0, 1000, 100_000_000],
    ],
    ["milliseconds since 1970", [1700000000123, 1700000000124, 1700000000223], [0, 1_000_000, 100_000_000]],
    [
      "nanoseconds since the run began",
      [1700000000123, 1700000100123, 1700001000123],
      [1700000000123, 1700000100123, 1700001000123],
    ],
    ["nanoseconds since the run began", [5, 7, 7], [5, 7, 8]],
    ["fractions of nanoseconds", ["5.4", "7.6", "1e1"], [5, 8, 10]],
    ["no times, as Jepsen writes them", [-1, -1, -1], [0, 1, 2]],
  ])("%s", (_, given, expected) => {
    expect(times(at(...given))).toEqual(expected);
  });

  test("that are coarse keep the order of the lines", () => {
    const history = at(0, 1, 1, 2);
    expect(times(history)).toEqual([0, 1, 2, 3]);
    expect(history.warnings).toEqual([
      expect.stringContaining("have the time of the response before them: 1;"),
    ]);
  });

  test("that go backwards cause a warning, and the order of the lines counts", () => {
    const history = at(10, 30, 20, 40);
    expect(history.warnings).toEqual([expect.stringMatching(/^file:3: time goes backwards here;/)]);
    expect(times(history)).toEqual([10, 30, 31, 40]);
  });

  test("of this project's own format may count nanoseconds since 1970, too", () => {
    const event = (index: number, time: string, type: string): string =>
      `{"index":${index},"time":${time},"process":0,"type":"${type}","f":"read","value":null}\n`;
    const history = read(
      `{"format":"zabcheck-history","version":1}\n${event(0, "1700000000123456789", "invoke")}${event(1, "1700000000123456790", "ok")}`,
    );
    expect(times(history)).toEqual([0, 1]);
  });
});

describe("an excerpt", () => {
  test("is recognised by its first index", () => {
    const one = (index: number): string =>
      `{:process 0, :type :invoke, :f :read, :value nil, :index ${index}}`;
    expect(read(one(0)).isExcerpt).toBe(false);
    expect(read(one(7)).isExcerpt).toBe(true);
    // The events of one key, which Jepsen keeps apart, have the indexes of the whole history.
    expect(read(one(7), "store/test/latest/independent/3/history.edn").isExcerpt).toBe(false);
  });

  test("has operations that began before it", () => {
    const history = read("4\t:ok\t:write\t1\n5\t:invoke\t:read\tnil\n6\t:ok\t:read\t1\n5\t:ok\t:read\t1\n");
    expect(history.isExcerpt).toBe(true);
    expect(history.events.map(short).slice(0, 3)).toEqual([
      [4, "invoke", "write", 1],
      [6, "invoke", "read", null],
      [4, "ok", "write", 1],
    ]);
    expect(history.warnings).toEqual([expect.stringContaining("2 operations have no invocation")]);
    expect(verdict(history)).toBe("holds");
  });

  test("keeps the file's indexes", () => {
    const [header, ...events] = [
      '{"format":"zabcheck-history","version":1}',
      '{"index":90,"time":10,"process":1,"type":"ok","f":"write","value":3}',
      '{"index":91,"time":11,"process":2,"type":"invoke","f":"read","value":null}',
    ];
    const history = read(`${header}\n${events.join("\n")}\n`);
    expect(history.events.map(({ index, type }) => [index, type])).toEqual([
      [89, "invoke"],
      [90, "ok"],
      [91, "invoke"],
    ]);
    expect(history.events.map((event) => history.locate(event))).toEqual(["file:2", "file:2", "file:3"]);
  });

  test("does not excuse a missing invocation in a whole history", () => {
    const text = "{:process 0, :type :ok, :f :write, :value 1, :index 0}";
    expect(() => read(text)).toThrow("file:1: ok write of process 0 completes nothing");
  });
});

describe("integers beyond 2^53 keep their value", () => {
  const [one, other] = ["416643142917554185", "416643142917554186"];

  test.each([
    ["EDN", `{:process 0, :type :invoke, :f :write, :value [${one} ${other}]}`],
    ["a log", `0\t:invoke\t:write\t[${one} ${other}]`],
    ["JSON", `{"process":0,"type":"invoke","f":"write","value":[${one}, ${other}]}`],
    [
      "this project's JSON lines",
      `{"format":"zabcheck-history","version":1}\n{"index":0,"time":0,"process":0,"type":"invoke","f":"write","value":[${one},${other}]}`,
    ],
    [
      "etcd's report",
      `{"ClientId":1,"Input":{"Type":"leaseGrant","LeaseGrant":[${one},${other}]},"Call":1,"Output":{},"Return":0}`,
    ],
  ])("%s", (_, text) => {
    expect(read(text).events[0]?.value).toEqual([one, other]);
  });

  test("numbers that have the digits of an integer stay numbers, and differ from their neighbours", () => {
    const text = '{"process":0,"type":"invoke","f":"write","value":[9007199254740992,9007199254740993,1e21]}';
    expect(read(text).events[0]?.value).toEqual([2 ** 53, "9007199254740993", 1e21]);
  });

  test("digits inside of texts stay as they are", () => {
    const value = `"${one}", \\" ${one}`;
    const text = JSON.stringify({ process: 0, type: "invoke", f: "write", value: [value, 12, -0.5, 1e21] });
    expect(read(text.replace("12", one)).events[0]?.value).toEqual([value, one, -0.5, 1e21]);
  });
});

test("lines without their colons are refused, because they may be the violation", () => {
  const text = "0 :invoke :write 1\n0 :ok :write 1\n1 invoke read nil\n1 ok read 2\n";
  expect(() => read(text)).toThrow("file:3: expected the type :invoke");
});

test("lines that are grouped by process are refused", () => {
  const lines = [
    [0, "invoke", 50],
    [0, "ok", 60],
    [1, "invoke", 3],
    [1, "ok", 4],
  ].map(([process, type, time]) => `${JSON.stringify({ process, type, f: "write", value: 1, time })}\n`);
  expect(() => read(lines.join(""))).toThrow("file:4: this operation ends before the time of line 2");
});
