import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { logFile } from "../../../clusters/protocol/disk/testing/index.ts";
import { main } from "../../main.ts";
import { catchPrinted, forgetPrinted, stderr, stdout } from "../../testing/printed.ts";

catchPrinted();

let root = "";
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "zabcheck-server-logs-"));
  const transaction = {
    header: { session: "0x1000012ab340000", cxid: 1, zxid: 0x1_0000_0001, timeMs: 1 },
    body: { type: "setData", path: "/a", data: "1", version: 1 },
  } as const;
  for (const server of ["s1", "s2", "s3"]) {
    mkdirSync(join(root, server, "version-2"), { recursive: true });
    writeFileSync(join(root, server, "version-2", "log.100000001"), logFile([transaction]));
  }
});
afterEach(() => {
  rmSync(root, { recursive: true, force: true });
});

function checkLogs(...words: readonly string[]): Promise<number> {
  forgetPrinted();
  return main(["diagnose", "--verbose", root, ...words]);
}

const serves = "2026-12-18 03:51:30,000 [x] INFO X - Peer state changed: following - broadcast\n";
const nullPointer = `2026-12-18 03:51:29,023 [x] WARN Follower - Exception when following the leader
java.lang.NullPointerException: Cannot read field "hdr" because "pif" is null
	at org.apache.zookeeper.server.quorum.Learner.syncWithLeader(Learner.java:655)
${serves}`;

test("exits 3 for a known defect in a server's log, or 0 with --known-defects report", async () => {
  expect(await checkLogs()).toBe(0);
  writeFileSync(join(root, "s2", "server.log"), nullPointer);
  expect(await checkLogs()).toBe(3);
  expect(stdout).toMatch(/^DEFECT +server-logs +s2 at [^]*ZOOKEEPER-4394/m);
  expect(await checkLogs("--known-defects", "report")).toBe(0);
  expect(stdout).toMatch(/^DEFECT [^]*ZOOKEEPER-4394/m);
});

test("accepts logs by option or in the directories, and refuses files that are not logs", async () => {
  const file = join(root, "..", `${Date.now()}-messages.txt`);
  writeFileSync(file, nullPointer);
  try {
    expect(await checkLogs("--server-log", file)).toBe(3);
    expect(await checkLogs(file)).toBe(3);
    writeFileSync(file, "nothing with a time\n");
    expect(await checkLogs(file)).toBe(64);
    expect(stderr).toContain("messages.txt: expected the log of a ZooKeeper server");
  } finally {
    rmSync(file);
  }
});

test("applies and validates a user's patterns", async () => {
  writeFileSync(
    join(root, "s1", "zookeeper.log"),
    `2026-12-18 03:51:29,023 [x] WARN X - Too many connections\n${serves}`,
  );
  const patterns = (...list: readonly object[]): readonly string[] => [
    "--log-patterns",
    JSON.stringify(list),
  ];
  expect(await checkLogs()).toBe(0);
  expect(stdout).toMatch(/^observed +s1 warned once.*Too many connections/m);
  expect(await checkLogs(...patterns({ pattern: "Too many", verdict: "holds" }))).toBe(0);
  expect(stdout).not.toMatch(/^observed/m);
  expect(await checkLogs(...patterns({ pattern: "Too many", verdict: "unknown" }))).toBe(2);
  expect(await checkLogs(...patterns({ pattern: "Too many", verdict: "violated" }))).toBe(1);
  expect(stdout).toMatch(/^VIOLATED +server-logs +s1 at .*Too many connections/m);
  expect(await checkLogs(...patterns({ pattern: "Too (many", verdict: "violated" }))).toBe(64);
  expect(stderr).toContain("--log-patterns: [0].pattern: expected a regular expression");
  expect(await checkLogs(...patterns({ pattern: "x", verdict: "known-defect" }))).toBe(64);
  expect(await checkLogs(...patterns({ patern: "x", verdict: "violated" }))).toBe(64);
  expect(await checkLogs("--log-patterns", join(root, "missing.json"))).toBe(64);
});
