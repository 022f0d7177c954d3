import { mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { afterAll, expect, test } from "vitest";
import { etcd } from "../../../model/sequential/data-types/index.ts";
import { errorNamed, errorNumbers } from "../../../model/sequential/znodes/index.ts";
import { linearizable } from "../linearizability/index.ts";
import { readHistory } from "./index.ts";

const samples = join(import.meta.dirname, "testing/producers");
const folder = mkdtempSync(join(tmpdir(), "zabcheck-producers-"));
afterAll(() => rmSync(folder, { recursive: true }));

/** The C client's own errors. The close of a handle counts as a lost connection, and the others as unknown. */
const ofClient = new Map([
  [-9, undefined],
  [-116, -4],
  [-117, undefined],
]);

test.each(readdirSync(join(samples, "errors")))("each error that %s prints is understood", (file) => {
  const rows = readFileSync(join(samples, "errors", file), "utf8")
    .trim()
    .split("\n");
  expect(rows.length).toBeGreaterThan(15);
  for (const [number, ...texts] of rows.map((row) => row.split("\t")))
    for (const text of texts) {
      const expected = ofClient.has(Number(number)) ? ofClient.get(Number(number)) : Number(number);
      expect([text, errorNumbers[errorNamed(text)!]]).toEqual([text, expected]);
    }
});

test("a nemesis may name its functions by vectors, in EDN and in a log", async () => {
  const log = join(folder, "history.txt");
  writeFileSync(log, "0\t:invoke\t:read\tnil\n:nemesis\t:info\t[:zk :start-partition]\t:majority\n");
  for (const file of [join(samples, "jepsen-roles.edn"), log]) {
    const { events } = await readHistory(file);
    expect(events.find(({ process }) => process === "nemesis")).toMatchObject({ f: "zk start-partition" });
  }
});

/** The verdict on etcd's report, after a change to the first file that has the pattern. */
async function etcdVerdict(pattern?: RegExp, replacement = ""): Promise<string> {
  let isChanged = pattern === undefined;
  for (const client of readdirSync(join(samples, "etcd-3.7.5"))) {
    const text = gunzipSync(
      readFileSync(join(samples, "etcd-3.7.5", client, "operations.json.gz")),
    ).toString();
    const changed: string = isChanged ? text : text.replace(pattern!, replacement);
    isChanged ||= changed !== text;
    mkdirSync(join(folder, "etcd", client), { recursive: true });
    writeFileSync(join(folder, "etcd", client, "operations.json"), changed);
  }
  expect(isChanged).toBe(true);
  return linearizable((await readHistory(join(folder, "etcd"))).events, etcd()).verdict;
}

test("etcd's report holds", async () => expect(await etcdVerdict()).toBe("holds"));

test.each([
  ["Version", /"Version": [1-9]\d*/, '"Version": 99'],
  ["ModRevision", /"ModRevision": [1-9]\d*/, '"ModRevision": 999'],
  ["Count", /"Count": 1/, '"Count": 9'],
  ["Failure", /"Failure": false/, '"Failure": true'],
  [
    "ClientError of a compaction",
    /("Compact": \{\},\s*"ClientError": )""/,
    '$1"mvcc: required revision has been compacted"',
  ],
])("etcd's report with a wrong %s is violated", async (_, pattern, replacement) => {
  expect(await etcdVerdict(pattern, replacement)).toBe("violated");
});

test("a client of etcd continues after a read that has failed", async () => {
  const failure = /("Range": \{\s*"KVs"[^]*?"Error": )""/;
  expect(await etcdVerdict(failure, '$1"context deadline exceeded"')).toBe("holds");
});

test.each([
  [
    "a comment",
    "; a comment\r{:process 0 :type :invoke :f :read}\r; another\r{:process 0 :type :ok :f :read :value 9}\r",
  ],
  ["a log", "0 :invoke :read nil\r0 :ok :read 9\r"],
])("a lone CR ends %s", async (_, text) => {
  writeFileSync(join(folder, "cr"), text);
  expect(
    (await readHistory(join(folder, "cr"), text.startsWith(";") ? "jepsen-edn" : "jepsen-log")).events,
  ).toHaveLength(2);
});

test("a damaged operation in a log is refused, and not skipped", async () => {
  writeFileSync(join(folder, "damaged.txt"), "0\t:invoke\t:read\tnil\n0\tok\t:read\t9\n");
  await expect(readHistory(join(folder, "damaged.txt"))).rejects.toThrow(":2: expected the type");
});
