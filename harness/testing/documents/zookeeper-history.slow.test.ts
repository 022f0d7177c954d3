import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { z } from "zod";
import { readHistory } from "../../../checkers/index.ts";
import { type Event, type Json, type JsonObject, reportFields, requestFields } from "../../../model/index.ts";
import { main } from "../../main.ts";
import { catchPrinted, forgetPrinted, stderr, stdout } from "../printed.ts";
import { repository } from "./sessions.ts";

catchPrinted();
const folder = mkdtempSync(join(tmpdir(), "zabcheck-format-"));
afterAll(() => rmSync(folder, { recursive: true }));
const file = join(folder, "h.jsonl");

const read = (path: string): string => readFileSync(join(repository, path), "utf8");
const page = read("docs/zookeeper-history.md");
const schema = z.fromJSONSchema(JSON.parse(read("results/schemas/zookeeper-history.schema.json")));
const examples = [...page.matchAll(/^\{"(?:format|index)".*$/gm)].map(
  ([line]) => JSON.parse(line) as JsonObject,
);

function write(lines: readonly Json[]): void {
  writeFileSync(file, lines.map((line) => `${JSON.stringify(line)}\n`).join(""));
}

function check(lines: readonly Json[], ...words: readonly string[]): Promise<number> {
  write(lines);
  forgetPrinted();
  return main(["check", file, ...words]);
}

/** The examples, with one field of the first event of this type and `f` replaced. */
function changed(kind: string, field: string, value: Json | undefined): { lines: JsonObject[]; at: number } {
  const lines = structuredClone(examples);
  const at = lines.findIndex(({ type, f }) => `${type as string} ${f as string}` === kind);
  const names = field.split(".");
  const last = names.pop()!;
  const parent = names.reduce((object, name) => object[name] as JsonObject, lines[at]!);
  Object.assign(parent, { [last]: value });
  return { lines: JSON.parse(JSON.stringify(lines)) as JsonObject[], at };
}

async function eventsOf(lines: readonly Json[]): Promise<readonly Event[]> {
  write(lines);
  return (await readHistory(file)).events;
}

test("the page has an example of each operation, and a row for each other event", () => {
  expect(examples.map(({ f }) => f)).toEqual(expect.arrayContaining(Object.keys(requestFields)));
  const tables = page + read("checkers/histories/zookeeper/README.md");
  for (const [process, byName] of reportFields)
    for (const f of byName.keys()) expect(tables).toMatch(new RegExp(`\\| \`${process}\` +\\| \`${f}\``));
});

test("the examples follow the schema, and hold with and without a type", async () => {
  expect(examples.filter((line) => !schema.safeParse(line).success)).toEqual([]);
  expect(await check(examples), stdout).toBe(0);
  expect(await check(examples, "--as", "zookeeper"), stdout).toBe(0);
  expect(await check([{ ...examples[0], as: undefined } as unknown as Json, ...examples.slice(1)])).toBe(0);
});

test("a wrong response among the examples is found", async () => {
  expect(await check(changed("ok getData", "value.data", "v0").lines)).toBe(1);
});

const kazooStat = [2, 3, 1767225600000, 1767225600005, 1, 0, 0, 0, 2, 0, 2];
const statWith = (names: string): Json =>
  Object.fromEntries(names.split(" ").map((name, at) => [name, kazooStat[at]!]));

test.each<[string, string, Json]>([
  ...[
    -103,
    "-103",
    "BadVersionError",
    "BADVERSION",
    "BadVersionException",
    "ZBADVERSION",
    "ErrBadVersion",
    "BAD_VERSION",
    "zk: version conflict",
  ].map((error): [string, string, Json] => ["fail setData", "error", error]),
  ["ok setData", "error", null],
  ["ok setData", "error", 0],
  ["ok setData", "server", null],
  ["ok setData", "zxid", "0x3"],
  ["ok setData", "zxid", "3"],
  ["ok setData", "session", "72057637712953344"],
  ["ok setData", "session", "0x0100000A2B3C0000"],
  ["ok setData", "value.stat", kazooStat],
  [
    "ok setData",
    "value.stat",
    statWith("Czxid Mzxid Ctime Mtime Version Cversion Aversion EphemeralOwner DataLength NumChildren Pzxid"),
  ],
  [
    "ok setData",
    "value.stat",
    statWith(
      "creation_transaction_id last_modified_transaction_id ctime mtime version children_version acl_version owner_session_id data_length children_count pzxid",
    ),
  ],
  ["ok setData", "value.stat.ephemeralOwner", "0"],
  ["ok getChildren", "value.stat", null],
  ["invoke create", "value.mode", "PERSISTENT"],
  ["invoke multi", "value.operations.1.mode", 1],
  ["invoke setACL", "value.acl", [[31, ["world", "anyone"]]]],
  ["ok getACL", "value.acl", [{ perms: 31, id: { scheme: "world", id: "anyone" } }]],
  ["invoke removeWatches", "value.kind", "Any"],
  ["info NodeCreated", "f", "CREATED"],
  ["info NodeCreated", "f", 1],
  ["info getData", "type", "fail"],
  ["info connect", "value.session", "72057637712953345"],
])("%s with %s %j is the same history", async (kind, field, value) => {
  const { lines, at } = changed(kind, field, value);
  expect(schema.safeParse(lines[at]).success).toBe(true);
  expect(await eventsOf(lines)).toEqual(await eventsOf(examples));
});

test.each<[string, string, Json | undefined]>([
  ["ok setData", "error", "BadVersion"],
  ["ok setData", "zxid", "1:3"],
  ["ok setData", "value.stat.ephemeralOwner", "none"],
  ["ok setData", "value.stat.pzxid", undefined],
  ["ok setData", "value.stat.ctime", 1767225600.5],
  ["ok multi", "value.results.0.op", "verify"],
  ["invoke create", "value.mode", "durable"],
  ["invoke getData", "value.watch", "true"],
  ["invoke addWatch", "value.mode", "recursive"],
  ["invoke removeWatches", "value.kind", "all"],
  ["info NodeCreated", "f", "NONE"],
  ["info connect", "value.resumed", 1],
  ["info connect", "f", "connected"],
  ["info role", "value.role", "primary"],
])("%s with %s %j is refused with its line and field", async (kind, field, value) => {
  const { lines, at } = changed(kind, field, value);
  expect(schema.safeParse(lines[at]).success).toBe(false);
  // With --as, the events stay in the file.
  for (const words of [[], ["--as", "zookeeper"]]) {
    expect(await check(lines, ...words), stdout).toBe(64);
    expect(stderr).toMatch(new RegExp(`h\\.jsonl:${at + 1}: .*\\b${field.split(".").at(-1)}\\b`));
  }
});

// zod does not apply the schema's `propertyNames` within an `allOf`, so this test asks only the command.
test.each([
  ["invoke getData", "wach"],
  ["ok getChildren", "childs"],
])("%s with the unknown field %s is refused", async (kind, field) => {
  const { lines, at } = changed(kind, `value.${field}`, true);
  expect(await check(lines), stdout).toBe(64);
  expect(stderr).toMatch(new RegExp(`h\\.jsonl:${at + 1}: .*"${field}"`));
});

test("a session's id keeps all 64 bits, with or without a sign", async () => {
  const line = (session: string, index: number): string =>
    `{"index":${index},"time":0,"process":${index},"type":"invoke","f":"sync","value":{"path":"/"},"session":${session}}\n`;
  const sessions = [
    "-72057594037927935",
    "18374686479671623681",
    '"-72057594037927935"',
    '"-0xffffffffffffff"',
  ];
  writeFileSync(file, `${JSON.stringify(examples[0])}\n${sessions.map(line).join("")}`);
  const { events } = await readHistory(file);
  expect(new Set(events.map(({ session }) => session))).toEqual(new Set(["0xff00000000000001"]));
});

/** A history in which each operation completes before the next: `f`, its request, and its completion. */
function historyOf(...operations: readonly (readonly [string, Json, JsonObject])[]): readonly Json[] {
  const events = operations.flatMap(([f, value, completion], process) => [
    { process, type: "invoke", f, value, session: 1 },
    { process, type: "ok", f, value, session: 1, ...completion },
  ]);
  return [examples[0]!, ...events.map((event, index) => ({ index, time: index, ...event }))];
}

const path = { path: "/a" };
const creation = { ...path, data: "0", mode: "persistent" };

test.each([
  ["ConnectionLoss", 0],
  ["SessionExpiredError", 0],
  ["KazooTimeoutError", 0],
  ["KeeperErrorCode = ConnectionLoss for /a", 0],
  ["connection loss", 0],
  ["ECONNRESET", 0],
  ["MarshallingError", 0],
  ["RuntimeError", 0],
  ["", 0],
  [null, 0],
  ["KeeperErrorCode = BadVersion for /a", 1],
  ["not connected: no route", 1],
  ["not connected", 1],
])("a write that fails with %s, and is then seen, exits with %i", async (error, code) => {
  const history = historyOf(
    ["create", creation, { zxid: 1 }],
    ["setData", { ...path, data: "1", version: -1 }, { type: "fail", error }],
    ["getData", path, { value: { data: "1", stat: [1, 2, 5, 6, 1, 0, 0, 0, 1, 0, 1] }, zxid: 2 }],
  );
  expect(await check(history), stdout).toBe(code);
});

test("an exists that returns null has not found the znode", async () => {
  const missing = (zxid: number) => ["exists", path, { value: { stat: null }, zxid }] as const;
  expect(await check(historyOf(missing(1), ["create", creation, { zxid: 2 }])), stdout).toBe(0);
  expect(await check(historyOf(["create", creation, { zxid: 2 }], missing(2)))).toBe(1);
});

test("as a versioned register, each znode may begin absent or empty, but not both", async () => {
  const create = ["create", creation, {}] as const;
  const readEmpty = (of: string) =>
    ["getData", { path: of }, { value: { data: "", stat: { version: 0 } } }] as const;
  const as = ["--as", "versioned-register"];
  expect(await check(historyOf(create, readEmpty("/b"), readEmpty("/b")), ...as), stdout).toBe(0);
  expect(await check(historyOf(readEmpty("/a"), create), ...as)).toBe(1);
  expect(await check(historyOf(create, create), ...as)).toBe(1);
  expect(await check(historyOf(create), ...as, "--initial", '""')).toBe(1);
});

test.each(["WrongVersion", "wrong version", -999, undefined])(
  "a failure with the error %j has an unknown outcome, and a warning",
  async (error) => {
    const { lines, at } = changed("fail setData", "error", error);
    expect(schema.safeParse(lines[at]).success).toBe(true);
    expect(await check(lines), stdout).toBe(0);
    expect(stdout.replaceAll(/\s+/g, " ")).toContain("the outcome of 1 failed request counts as unknown");
  },
);
