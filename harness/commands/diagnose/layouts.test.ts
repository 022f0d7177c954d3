import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { main } from "../../main.ts";
import { catchPrinted, stdout } from "../../testing/printed.ts";
import { unpackRecordings } from "./testing/recordings.ts";

catchPrinted();

let root = "";
beforeEach(() => void (root = mkdtempSync(join(tmpdir(), "zabcheck-layouts-"))));
afterEach(() => rmSync(root, { recursive: true, force: true }));

type Layout = (level: string, message: string) => string;

const [day, time, logger] = ["2026-03-04", "05:06:07,089", "org.apache.zookeeper.server.DataTree"];
const iso = `${day}T05:06:07.089123456Z`;
const apache: Layout = (level, message) =>
  `${day} ${time} [myid:1] - ${level} [main:o.a.z.s.DataTree@1814] - ${message}`;
const kafka: Layout = (level, message) => `[${day} ${time}] ${level} ${message} (${logger})`;
const layouts: { readonly [name: string]: Layout } = {
  apache,
  kafka,
  strimzi: (level, message) => `${day} ${time} ${level} ${message} (${logger}) [main]`,
  pulsar: (level, message) => `${day}T${time}+0000 [main] ${level} ${logger} - ${message}`,
  "old pulsar": (level, message) => `05:06:07.089 [main] ${level} ${logger} - ${message}`,
  solr: (level, message) => `${day} 05:06:07.089 ${level} (main) [   ] o.a.z.s.DataTree ${message}`,
  json: (level, message) => JSON.stringify({ "@timestamp": iso, level, logger_name: logger, message }),
  "docker json": (...entry) => JSON.stringify({ log: `${apache(...entry)}\n`, stream: "stdout", time: iso }),
  compose: (...entry) => `zk1-1  | ${apache(...entry)}`,
  journald: (...entry) => `Mar 04 05:06:07 host zkServer.sh[812]: ${kafka(...entry)}`,
  "kubectl --timestamps": (...entry) => `${iso} ${kafka(...entry)}`,
  "kubectl --prefix": (...entry) => `[pod/zk-0/zookeeper] ${apache(...entry)}`,
  containerd: (...entry) => `${iso} stdout F ${apache(...entry)}`,
};

const started =
  "Server environment:zookeeper.version=3.9.5-293c895a8d966a3ecb92872be4a1daf87d725da2, built on 2026-02-11";
const mismatch = "Digests are not matching. Value is Zxid. Last value:4294967301";

describe.each(Object.entries(layouts))("a log in the layout of %s", (_, layout) => {
  test("holds without an error", async () => {
    writeFileSync(
      join(root, "zk1.log"),
      `${layout("INFO", started)}\n${layout("INFO", "Established session 0x1")}\n`,
    );
    expect(await main(["diagnose", "--verbose", root])).toBe(0);
  });

  test("shows an error, also from a rotated and compressed file", async () => {
    writeFileSync(join(root, "zk1.log"), `${layout("INFO", started)}\n`);
    writeFileSync(
      join(root, "zk1.log.1.gz"),
      gzipSync(`${layout("INFO", started)}\n${layout("ERROR", mismatch)}\n`),
    );
    expect(await main(["diagnose", "--verbose", root])).toBeOneOf([1, 2, 3]);
    expect(stdout).toMatch(/server-logs +zk.*: Its digest differs from the one that the leader logged/);
  });
});

test.each<[string, number, { [file: string]: [id: number, ...minutes: number[]] }]>([
  ["continue each other", 1, { "zookeeper-0.log": [1, 10, 11], "zookeeper-1.log": [1, 12, 13] }],
  [
    "count down to the current one",
    1,
    { "zk-2.log": [1, 10], "zk-1.log": [1, 11], "zookeeper.log": [1, 12] },
  ],
  ["overlap", 2, { "zookeeper-0.log": [1, 10, 12], "zookeeper-1.log": [1, 11, 13] }],
  ["have different ids", 2, { "zookeeper-0.log": [1, 10, 11], "zookeeper-1.log": [2, 12, 13] }],
  ["lie in different folders", 2, { "a/zookeeper.log": [1, 10, 11], "b/zookeeper.log": [1, 12, 13] }],
])("numbered logs that %s are of %i server(s)", async (_, count, files) => {
  for (const [file, [id, ...minutes]] of Object.entries(files)) {
    const line = (minute: number): string =>
      `${day} 05:${minute}:00,000 [myid:${id}] - INFO [main:o.a.z.s.ZooKeeperServer@1] - Established session 0x1\n`;
    mkdirSync(dirname(join(root, file)), { recursive: true });
    writeFileSync(join(root, file), minutes.map(line).join(""));
  }
  const code = await main(["diagnose", "--json", root]);
  const ids = new Set(Object.values(files).map(([id]) => id));
  expect([JSON.parse(stdout).servers.length, code]).toEqual([count, count > ids.size ? 1 : 0]);
});

describe("broken ensembles", () => {
  const cases = unpackRecordings("broken-ensembles");

  test.each<[string, number, RegExp]>([
    ["01-epoch-file-empty", 1, /^zk\d will not start on .*Epoch/],
    ["01-snapshot-cut", 1, /^zk3 will not start on .*snapshot\.0/],
    ["02-kafka-layout", 2, /digest/i],
    ["02-strimzi-layout", 2, /digest/i],
    ["03-never-joins", 1, /does not serve, and has failed \d+ times/],
    ["03-port-in-use", 1, /ended with an error.*Address already in use/],
    ["04-clients-saw-more", 1, /^Transactions were lost: .* 7:81 \(0x700000051\)/],
    ["05-upgrade-without-snapshot", 1, /Possible causes: an upgrade from 3\.4.*ZOOKEEPER-3056/],
    ["06-epoch-above-2-million", 2, /^.*zabcheck cannot decode/],
    ["07-logs-alone", 0, /^The given files show nothing wrong, but no disk was given/],
    ["08-without-version-2", 0, /^Nothing was found wrong/],
  ])("%s", async (name, code, text) => {
    expect(await main(["diagnose", "--verbose", join(cases, name)])).toBe(code);
    expect(stdout).toMatch(text);
  });

  test("keeps the servers apart if their archives have the same name", async () => {
    for (const name of ["zk1", "zk2", "zk3"]) {
      mkdirSync(join(root, name));
      const source = join(cases, "04-clients-saw-more", name);
      spawnSync("tar", ["-C", source, "-czf", join(root, name, "backup.tgz"), "."]);
    }
    await main(["diagnose", "--json", root]);
    for (const name of ["zk1", "zk2", "zk3"]) expect(stdout).toContain(`"name":"${name}/backup"`);
  });

  test("reads tar archives, and writes a page", async () => {
    for (const name of ["zk1", "zk2", "zk3"])
      spawnSync("tar", [
        "-C",
        join(cases, "04-clients-saw-more", name),
        "-czf",
        join(root, `${name}.tar.gz`),
        ".",
      ]);
    expect(await main(["diagnose", "--verbose", root, "--report", join(root, "page.html")])).toBe(1);
    expect(stdout).toContain(`report: ${join(root, "page.html")}`);
    expect(readFileSync(join(root, "page.html"), "utf8")).toContain("Transactions were lost: zk1 refused");
  });
});
