import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { expect, test, vi } from "vitest";
import { main } from "../../main.ts";
import { catchPrinted, forgetPrinted, stdout } from "../../testing/printed.ts";
import { unpackRecordings } from "./testing/recordings.ts";

catchPrinted();
const cases = unpackRecordings("outages");
const logsOf = (name: string): readonly string[] =>
  readdirSync(join(cases, name)).map((server) => join(cases, name, server, "zookeeper.log"));

test.each<[string, RegExp]>([
  ["unresolved-name", /Unresolved address/],
  ["unwritable-folder", /Cannot write to data directory/],
  ["one-of-three", /server 2 and server 3 .*Connection refused.*election ports zk2/],
  ["empty-trust-store", /^No server serves.*trustAnchors/],
  ["admin-port", /already in use.*port 8080/],
  ["certificate", /^No server serves.*subject alternative names/],
  ["stalled-followers", /stopped serving 4 times.*syncLimit/],
])("two lines name the cause of %s, with and without srvr", async (name, cause) => {
  for (const paths of [[join(cases, name)], logsOf(name)]) {
    forgetPrinted();
    expect(await main(["diagnose", ...paths])).toBeOneOf([1, 2]);
    const lines = stdout.split("\n\n")[0]!.split("\n");
    expect(lines.length).toBeLessThanOrEqual(2);
    expect(lines.join(" ")).toMatch(cause);
  }
});

test("clients with a wrong password are named, and decide nothing, because they got sessions", async () => {
  expect(await main(["diagnose", join(cases, "wrong-password")])).toBe(0);
  expect(firstSentence()).toMatch(/failed to SASL authenticate/);
  expect(stdout).toMatch(/^observed /m);
});

test("a server that has had only clients without TLS since its last session is in doubt", async () => {
  expect(await main(["diagnose", join(cases, "client-without-tls")])).toBe(2);
  expect(firstSentence()).toMatch(/not an SSL\/TLS record/);
});

test("a session's request that is too long is an error signature", async () => {
  expect(await main(["diagnose", join(cases, "long-request")])).toBe(2);
  expect(firstSentence()).toMatch(/12 times.*jute\.maxbuffer/);
});

test.each(["restarts-3.4", "restarts-3.9"])(
  "%s raise no alarm, and their warnings are listed",
  async (name) => {
    expect(await main(["diagnose", "--verbose", ...logsOf(name)])).toBe(0);
    expect(stdout).toMatch(/^ +\d+ +2026-.* 2026-.* zk1.*Connection refused/m);
  },
);

const firstSentence = (): string => stdout.split("\n\n")[0]!.replace("\n", " ");
const emptyFile =
  "java.io.EOFException\nat org.apache.zookeeper.server.persistence.FileHeader.deserialize(X.java:1)";

test.each<[string, RegExp]>([
  [emptyFile, /log or snapshot is empty/],
  [`${emptyFile}\n2026-01-01 10:00:00 INFO X - bye`, /log or snapshot is empty/],
  [
    "zk-0 zk 2026-01-01 10:00:00 ERROR X - died\nzk-0 zk java.lang.OutOfMemoryError: Metaspace",
    /OutOfMemoryError: Metaspace/,
  ],
  ["Welcome to ZooKeeper\nUsing config\ntouch: /data/myid: Permission denied", /myid: Permission denied/],
  ["> WARN Too many connections from /10.0.0.1 - max is 60", /maxClientCnxns/],
  [
    "2026-01-01 10:00:00,000 | WARN  | main | Too many connections from /a | a.B.c(B.java:1)",
    /maxClientCnxns/,
  ],
])("the excerpt %j gets its cause, and the commands that collect the rest", async (excerpt, cause) => {
  writeFileSync(join(cases, "pasted.txt"), excerpt);
  const stdin = vi.spyOn(process, "stdin", "get").mockReturnValue(Readable.from([excerpt]) as never);
  for (const path of ["-", join(cases, "pasted.txt")]) {
    forgetPrinted();
    expect(await main(["diagnose", path])).toBe(2);
    expect(firstSentence()).toMatch(cause);
    expect(stdout).toContain("echo srvr");
  }
  stdin.mockRestore();
});

test.each([
  ["2026-01-01 10:00:00 ", 1],
  ["", 2],
])("with the time %j, a leader that starts with less gives exit code %d", async (time, code) => {
  const start = (zxid: string) => [
    "Starting quorum peer",
    "LOOKING",
    `New election. proposed zxid=0x${zxid}`,
  ];
  const lines = [...start("100000005"), ...start("0"), "Have quorum of supporters, sids: 1; starting up"];
  writeFileSync(join(cases, "pasted.txt"), lines.map((line) => `${time}INFO X - ${line}\n`).join(""));
  expect(await main(["diagnose", join(cases, "pasted.txt")])).toBe(code);
  expect(firstSentence()).toContain("started with an empty disk");
});
