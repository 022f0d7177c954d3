import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { main } from "../../main.ts";
import { catchPrinted, stderr, stdout } from "../../testing/printed.ts";

catchPrinted();

const timeAt = (second: number): string => new Date(Date.UTC(2026, 2, 4, 5, 0, second)).toISOString();
const logged =
  (level: string) =>
  (second: number, message: string, logger = "o.a.z.s.ZooKeeperServer") =>
    `${timeAt(second).replace("T", " ").replace(".", ",").slice(0, -1)} [myid:] - ${level} [main:${logger}@1] - ${message}`;
const [info, warn, error] = [logged("INFO "), logged("WARN "), logged("ERROR")];

const reads = (second: number): string => info(second, "Reading configuration from: /conf/zoo.cfg");
const warnsAtStart = (second: number): string =>
  warn(second, "maxCnxns is not configured, using default value 0.");
const startAt = (second: number) => [
  reads(second),
  warnsAtStart(second),
  info(second + 1, "Peer state changed: following - broadcast"),
];
const serves = startAt(0);
const gap = (second: number): string => warn(second, "Got zxid 0x100000001 expected 0x1");
const script = (level: string, message: string): string => `zookeeper 05:10:02.11 ${level} ==> ${message}`;
const denied = "mkdir: cannot create directory '/data': Permission denied";

/** Returns the exit code and the first sentence. */
async function diagnosed(
  files: Record<string, readonly string[]>,
  namesFiles = false,
): Promise<[number, string]> {
  const root = mkdtempSync(join(tmpdir(), "zabcheck-whole-logs-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const [name, lines] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), `${lines.join("\n")}\n`);
  }
  const paths = namesFiles ? Object.keys(files).map((name) => join(root, name)) : [root];
  const code = await main(["diagnose", ...paths]);
  return [code, (code === 64 ? stderr : stdout.split("\n\n")[0]!).replaceAll(/\s+/g, " ")];
}

const stack = [
  error(1, "Invalid config, exiting abnormally"),
  "org.apache.zookeeper.server.quorum.QuorumPeerConfig$ConfigException: Error processing /conf/zoo.cfg",
  "\tat org.apache.zookeeper.server.quorum.QuorumPeerConfig.parse(QuorumPeerConfig.java:198)",
];
const cause = "Caused by: java.lang.IllegalArgumentException: myid file is missing";
const withCollector = (time: string, lines: readonly string[]) => lines.map((line) => `${time} ${line}`);

const ahead = (second: number, seen: string, own: string): string =>
  info(
    second,
    `Refusing session request for client /10.0.0.9:1 as it has seen zxid ${seen} our last zxid is ${own} client must try another server`,
  );
const tooMany = (second: number): string => warn(second, "Too many connections from /10.0.0.9 - max is 60");
const session = (second: number): string => info(second, "Committing global session 0x100001394990000");
const seconds = [15, 30, 45, 60];

test.for<readonly [string, number, RegExp, readonly string[]]>([
  ["a log at INFO", 0, /nothing wrong/, [...serves, gap(2)]],
  ["a log at WARN", 2, /level INFO/, [warnsAtStart(0), gap(2)]],
  [
    "a log at WARN behind a script's INFO",
    2,
    /level INFO/,
    [script("INFO ", "Starting"), warnsAtStart(0), gap(2)],
  ],
  [
    "a log at WARN beside Jetty's INFO",
    2,
    /level INFO/,
    [warnsAtStart(0), info(1, "Started", "o.e.j.s.Server"), gap(2)],
  ],
  ["a restart at WARN", 2, /level INFO/, [...serves, warnsAtStart(100), gap(102)]],
  [
    "a start at WARN between two at INFO",
    2,
    /level INFO/,
    [...serves, warnsAtStart(100), gap(102), ...startAt(200)],
  ],

  ["a shell's error after a script", 2, /Permission denied/, [script("INFO ", "Preparing"), denied]],
  [
    "the same after a harmless warning",
    2,
    /Permission denied/,
    [script("WARN ", "Anybody may log in"), denied, script("INFO ", "Bye")],
  ],
  [
    "the same before a supervisor's line",
    1,
    /Permission denied/,
    [script("INFO ", "Preparing"), denied, "zk exited with code 1"],
  ],
  [
    "the same after a server has served",
    2,
    /Permission denied/,
    [...serves, script("INFO ", "Preparing"), denied],
  ],
  ["the same before a server serves", 0, /nothing wrong/, [denied, ...serves]],
  [
    "a last line without a word of failure",
    2,
    /last output is: waiting for zk-1/,
    [script("INFO ", "Preparing"), "waiting for zk-1"],
  ],
  [
    "a collection of garbage at the end",
    0,
    /nothing wrong/,
    [...serves, "[GC (Allocation Failure) 9K->2K(64K), 0.1 secs]"],
  ],
  [
    "a stack behind kubectl's times",
    1,
    /myid file is missing/,
    withCollector("2026-03-04T05:00:01.123456789Z", [
      reads(0),
      ...stack,
      "Invalid config, exiting abnormally",
      cause,
    ]),
  ],
  [
    "a stack behind times with six digits",
    1,
    /myid file is missing/,
    withCollector("2026-03-04T05:00:01.123456Z", [reads(0), ...stack, cause]),
  ],
  [
    "a script's line within a stack",
    1,
    /myid file is missing/,
    [reads(0), ...stack, script("INFO ", "Waiting"), cause],
  ],

  [
    "a follower that stays behind a client",
    2,
    /^zk keeps refusing/,
    [...serves, ...seconds.map((at) => ahead(at, "0x100000009", "0x100000001"))],
  ],
  [
    "a follower that catches up with each",
    0,
    /nothing wrong/,
    [
      ...serves,
      ...seconds.map((at) => ahead(at, `0x1000000${at + 1}`, `0x1000000${at}`)),
      info(61, "Snapshotting: 0x100000099 to /d"),
    ],
  ],
  [
    "one host is refused between other sessions",
    2,
    /^zk keeps refusing/,
    [...serves, ...seconds.flatMap((at) => [tooMany(at), session(at)])],
  ],
  ["that has ended", 0, /^zk serves/, [...serves, ...seconds.map(tooMany), session(200)]],
  [
    "a follower refuses a client of its own new epoch once",
    0,
    /nothing wrong/,
    [
      info(0, "LOOKING"),
      info(1, "Peer state changed: following - broadcast"),
      ahead(2, "0x800000000", "0x700000012"),
    ],
  ],
])("%s gives %i", async ([, code, sentence, lines]) => {
  expect(await diagnosed({ "zk.log": lines })).toEqual([code, expect.stringMatching(sentence)]);
});

test.for([
  [seconds, 1, /^Epoch 8 was lost/],
  [[15], 2, /end before that epoch/],
] as const)("all servers of epoch 7 refuse a client of epoch 8 at %j", async ([times, code, sentence]) => {
  const lines = times.map((at) => ahead(at, "0x800000000", "0x700000012"));
  const result = await diagnosed({
    "zk1/zookeeper.log": lines,
    "zk2/zookeeper.log": lines,
    "zk3/zookeeper.log": lines,
  });
  expect(result).toEqual([code, expect.stringMatching(sentence)]);
});

test("an audit log beside a server's log is no server", async () => {
  const audit = "2026-03-04 05:00:00,000 INFO audit.Slf4jAuditLogger: user=zookeeper\toperation=serverStart";
  const result = await diagnosed({ "zk1/zookeeper.log": serves, "zk1/zookeeper_audit.log": [audit] });
  expect(result).toEqual([0, expect.stringContaining("Every server served")]);
});

test.for([
  ["WARN org.apache.zookeeper.ClientCnxn - An exception was thrown while closing send thread"],
  ["ERROR [main] org.apache.curator.ConnectionState: Connection timed out for connection string (zk:2181)"],
  [
    "org.apache.zookeeper.KeeperException$ConnectionLossException: KeeperErrorCode = ConnectionLoss for /a",
    "\tat org.apache.zookeeper.ZooKeeper.exists(ZooKeeper.java:1111)",
  ],
])("without times, a client is known by %s", async (lines) => {
  expect(await diagnosed({ "paste.txt": lines }, true)).toEqual([
    64,
    expect.stringContaining("log of a client"),
  ]);
});

test("a server that logs at WARN is no client, although a health check has written to its log", async () => {
  const probe = info(3, "Initiating client connection, connectString=localhost", "o.a.z.ZooKeeper");
  expect((await diagnosed({ "zk.log": [warnsAtStart(0), gap(2), probe] }))[0]).toBe(2);
});
