import { mkdirSync } from "node:fs";
import type { Random } from "../../../model/index.ts";
import { readsAndWrites } from "./loads.ts";
import { type Row, fileInPieces, upTo, zabcheck } from "./row.ts";
import { diskFolders } from "./traffic-files.ts";

type Message = (at: number, random: Random) => string;

/** By name: the exit codes, and the text of a log's entry after its time. */
const messages: Readonly<Record<string, readonly [readonly number[], Message]>> = {
  "new sessions": [
    [0],
    (at) =>
      `INFO  [CommitProcessor:1:LeaderSessionTracker@104] - Committing global session 0x1000${at.toString(16)}`,
  ],
  expiries: [
    [0],
    (at) =>
      `INFO  [SessionTracker:ZooKeeperServer@730] - Expiring session 0x1000${at.toString(16)}, timeout of 30000ms exceeded`,
  ],
  "stack traces": [
    [1, 2],
    () =>
      "WARN  [QuorumConnectionThread:QuorumCnxManager@401] - Cannot open channel to 4 at election address zk4/10.0.0.4:3888\n" +
      "java.net.ConnectException: Connection refused\n" +
      "\tat org.apache.zookeeper.server.quorum.QuorumCnxManager.initiateConnection(QuorumCnxManager.java:384)",
  ],
  "unknown warnings": [
    [2],
    (_, random) => `WARN  [main:Plugin@1] - The entry x${random.hex(6).replaceAll(/\d/g, "z")} is odd`,
  ],
  elections: [[1], (at) => `INFO  [QuorumPeer:QuorumPeer@1455] - ${at % 2 === 0 ? "LOOKING" : "FOLLOWING"}`],
};

function logFolders(
  files: number,
  entriesPerFile: number,
  message: Message,
  random: Random,
): readonly string[] {
  const stepMs = random.between(200, 2000);
  return [1, 2, 3].map((id) => {
    mkdirSync(`zk${id}`);
    for (const number of upTo(files))
      fileInPieces(`zk${id}/zookeeper.log.${files - number}`, (write) => {
        for (let at = number * entriesPerFile; at < (number + 1) * entriesPerFile; at++) {
          const time = new Date(1.8e12 + stepMs * at).toISOString().replace(/T(.*)\.(.*)Z/, " $1,$2");
          write(`${time} [myid:${id}] - ${message(at, random)}\n`);
        }
      });
    return `zk${id}`;
  });
}

export const diagnosisRows: readonly Row[] = [
  {
    name: "diagnose disks: transactions",
    size: 20_000,
    prepare: (size, random) =>
      zabcheck("diagnose", ...diskFolders(readsAndWrites(size, random, { writing: 1 }))),
  },
  {
    name: "diagnose disks: znodes",
    size: 10_000,
    prepare: (znodes, random) => zabcheck("diagnose", ...diskFolders(readsAndWrites(0, random, { znodes }))),
  },
  {
    name: "diagnose disks: logs of 20 transactions",
    size: 100,
    prepare: (size, random) =>
      zabcheck("diagnose", ...diskFolders(readsAndWrites(20 * size, random, { writing: 1 }), 20)),
  },
  {
    name: "diagnose disks --report: transactions",
    size: 10_000,
    prepare: (size, random) =>
      zabcheck(
        "diagnose",
        ...diskFolders(readsAndWrites(size, random, { writing: 1 })),
        "--report",
        "report.html",
      ),
  },
  ...Object.entries(messages).map(([name, [exits, message]]): Row => ({
    name: `diagnose logs of ${name}: entries`,
    size: 5000,
    exits,
    prepare: (size, random) => zabcheck("diagnose", ...logFolders(1, size, message, random)),
  })),
  {
    name: "diagnose logs: files of 100 entries",
    size: 30,
    prepare: (size, random) =>
      zabcheck("diagnose", ...logFolders(size, 100, messages["new sessions"]![1], random)),
  },
];
