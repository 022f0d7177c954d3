import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { etcd, InputError } from "../../../model/index.ts";
import { linearizable } from "../linearizability/index.ts";
import { detectFormat } from "./detect.ts";
import { readHistory, type Format } from "./index.ts";
import { readerFor, readPieces, type ReadHistory } from "./testing/pieces.ts";

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

/** Reads text in pieces of a size. */
function read(format: Format, text: string, size: number = 7): ReadHistory {
  return readPieces(format, bytes(text), size);
}

describe("Jepsen's EDN", () => {
  const one =
    "{:process 0, :type :invoke, :f :write, :value 1, :time 5}\n{:process 0, :type :ok, :f :write, :value 1, :time 9}\n";

  test.each([
    ["one event a line", one],
    ["one vector", `[${one}]`],
    ["one list with comments", `(; a comment ]}\n${one})`],
    ["records", one.replaceAll("{:process", "#jepsen.history.Op{:process")],
    ["several lines an event", one.replaceAll(", ", ",\n  ")],
  ])("%s", (_, text) => {
    for (const size of [1, 7, 10_000]) {
      const { events, warnings } = read("jepsen-edn", text, size);
      expect(warnings).toEqual([]);
      expect(events).toMatchObject([
        { index: 0, time: 5, process: 0, type: "invoke", f: "write", value: 1 },
        { index: 1, time: 9, type: "ok" },
      ]);
    }
  });

  test("a clock that goes backwards causes a warning, and the order of the lines counts", () => {
    const { events, warnings } = read("jepsen-edn", one.replace(":time 9", ":time 2"));
    expect(warnings[0]).toContain("file:2: time goes backwards");
    expect(events[1]?.time).toBeGreaterThan(5);
  });

  test("a key beside the value makes an entry", () => {
    const { events } = read("jepsen-edn", '{:process 0, :type :invoke, :f :get, :key "0", :value nil}\n');
    expect(events[0]?.value).toEqual({ key: "0", value: null });
  });

  test.each([
    ["an unknown type", "{:process 0 :type :oops :f :read}", "file:1: :type is"],
    ["no process", "{:type :invoke :f :read}", "file:1: :process is missing"],
    ["a broken form", `${one}{:process 0 :type}`, "file:3: this is not valid EDN"],
    ["an unfinished vector", `[${one}`, "ends within the list"],
    ["an unfinished map", `${one}{:process 0`, "file:3: the file ends within a map"],
    ["a map without its end", `[${one}{:process 0 :value 1\n${one}]`, "file:3: this is not valid EDN"],
    [
      "a set without its end",
      `[${one}{:process 0 :value #{1}\n${one}${one}]`,
      "file:3: this is not valid EDN",
    ],
    ["stray text", `${one}hello`, "file:3: expected a map"],
    ["nothing", "[]", "there is no event"],
    ["binary data", "{:process \u0000}", "file:1: the line holds a NUL byte"],
  ])("%s is an error that names file and line", (_, text, message) => {
    expect(() => read("jepsen-edn", text)).toThrow(InputError);
    expect(() => read("jepsen-edn", text)).toThrow(message);
  });
});

describe("Jepsen's log", () => {
  test("lines that show operations count, others don't", () => {
    const { events } = read(
      "jepsen-log",
      "INFO  jepsen.core - Starting\nINFO  jepsen.util - 4\t:invoke\t:cas\t[2 4]\n2024-01-01 00:00:00 INFO [worker 4] jepsen.util: 4\t:info\t:cas\t:timed-out\n",
    );
    expect(events).toMatchObject([
      { index: 0, process: 4, type: "invoke", f: "cas", value: [2, 4] },
      { index: 1, process: 4, type: "info", f: "cas", value: ":timed-out" },
    ]);
  });

  test("a log without operations is an error", () => {
    expect(() => read("jepsen-log", "INFO nothing\n")).toThrow("file:1: no line shows an operation");
  });
});

describe("etcd's report", () => {
  const put = (client: number, value: string, call: number, end: number, revision: number): string =>
    JSON.stringify({
      ClientId: client,
      Input: {
        Type: "txn",
        Txn: { OperationsOnSuccess: [{ Type: "put-operation", Put: { Key: "k", Value: { Value: value } } }] },
      },
      Call: call,
      Output:
        end === 0 ? { Error: "timeout" } : { Txn: { Failure: false, Results: [{}] }, Revision: revision },
      Return: end,
    });
  const get = (
    client: number,
    value: string,
    modRevision: number,
    call: number,
    end: number,
    revision: number,
  ): string =>
    JSON.stringify({
      ClientId: client,
      Input: { Type: "range", Range: { Start: "k", End: "", Limit: 0, Revision: 0 } },
      Call: call,
      Output: {
        Range: { KVs: [{ Key: "k", Value: { Value: value }, ModRevision: modRevision }], Count: 1 },
        Revision: revision,
      },
      Return: end,
    });

  test("the clients' files of a directory are one history, in the order of time", async () => {
    const folder = mkdtempSync(join(tmpdir(), "zabcheck-report-"));
    for (const [client, lines] of [
      [1, [put(0, "a", 10, 20, 2), put(0, "b", 50, 0, 0)]],
      [2, [get(1, "a", 2, 30, 40, 2), get(1, "b", 3, 60, 70, 3)]],
    ] as const) {
      mkdirSync(join(folder, `client-${String(client)}`));
      writeFileSync(join(folder, `client-${String(client)}`, "operations.json"), `${lines.join("\n")}\n`);
    }
    const history = await readHistory(folder);
    expect(history).toMatchObject({ format: "etcd-report", warnings: [] });
    expect(linearizable(history.events, etcd()).verdict).toBe("holds");
  });

  test("begins in the middle if the revisions show that requests are missing", () => {
    const isExcerpt = (...lines: readonly string[]): boolean =>
      read("etcd-report", lines.join("\n")).isExcerpt;
    expect(isExcerpt(put(0, "a", 10, 20, 2), get(0, "a", 2, 30, 40, 2))).toBe(false);
    expect(isExcerpt(get(0, "a", 2, 30, 40, 7))).toBe(true);
    // Another client's file is missing.
    expect(isExcerpt(put(0, "a", 10, 20, 2), put(0, "a", 30, 40, 9))).toBe(true);
  });

  test("a read of a value that is gone is a violation", () => {
    const { events } = read(
      "etcd-report",
      [put(0, "a", 10, 20, 2), put(0, "b", 30, 40, 3), get(0, "a", 2, 50, 60, 3)].join("\n"),
    );
    expect(linearizable(events, etcd()).verdict).toBe("violated");
  });

  test.each([
    ["no JSON", "{", "file:1: this is not valid JSON"],
    ["no client", "{}", "file:1: ClientId"],
  ])("%s is an error", (_, text, message) => {
    expect(() => read("etcd-report", text)).toThrow(message);
  });
});

describe("detection", () => {
  test.each([
    ["zabcheck", '{"format":"zabcheck-history","version":1}\n'],
    ["jepsen-edn", "{:process 0, :type :invoke}"],
    ["jepsen-edn", " ; comment\n[{:type :invoke"],
    ["jepsen-edn", "#jepsen.history.Op{:index 0"],
    ["jepsen-log", "INFO  jepsen.util - 4\t:invoke\t:read\tnil"],
    ["etcd-report", '{"ClientId":9,"Input":{}}'],
  ])("%s", (format, text) => {
    expect(detectFormat(bytes(text), "file")).toBe(format);
  });

  test.each(["", "hello", "\u0000\u0001", "{}", "<xml>"])("an unknown format is an error: %j", (text) => {
    expect(() => detectFormat(bytes(text), "file")).toThrow(InputError);
    expect(() => detectFormat(bytes(text), "file")).toThrow("file:1:");
  });
});

test.each([
  ["jepsen-edn", "an event"],
  ["jepsen-log", "the line"],
  ["etcd-report", "an operation"],
  ["zabcheck", "the line"],
] as const)("an endless event is an error and does not exhaust memory (%s)", (format, what) => {
  const reader = readerFor(format);
  const chunk = new Uint8Array(1 << 20).fill(97);
  reader.write(Buffer.from("{"));
  expect(() => {
    for (let i = 0; i < 100; i++) reader.write(chunk);
  }).toThrow(new RegExp(`file:1: ${what} is longer than \\d+ bytes`));
});

test("a file that does not exist is an error that says so", async () => {
  await expect(readHistory("/nowhere/history.edn")).rejects.toThrow("there is no such file");
});

test("a line that becomes too long in its last chunk is named by its own number", () => {
  const line = Buffer.from(`${"a".repeat(33 << 20)}\n`);
  expect(() => readerFor("jepsen-log").write(line)).toThrow(/file:1: the line is longer/);
});
