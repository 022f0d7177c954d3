import { spawnSync } from "node:child_process";
import { linkSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { logFile, snapshotFile } from "../../../clusters/protocol/disk/testing/index.ts";
import { stat } from "../../../clusters/testing/index.ts";
import { type Transaction, defaultRelease } from "../../../model/index.ts";
import { main } from "../../main.ts";
import { disksOf, emptyEnsemble, stockServers } from "./testing/stock-servers.ts";

/*
 * Prints the time and memory that `zabcheck diagnose` needs for three servers with 10,000,000 transactions
 * each, and with 3,000,000 znodes each. Compares the time for one disk with that of a JVM in which the stock
 * server loads it. Needs Maven.
 */
const epoch = 2 ** 32;
const words = process.argv.slice(2);
if (words[0] === "diagnose") {
  process.exitCode = await main(words);
  process.stderr.write(`${Math.round(process.resourceUsage().maxRSS / 1024)} MiB\n`);
} else await compare(Number(words[0] ?? 10_000_000), Number(words[1] ?? 3_000_000));

async function compare(transactions: number, znodes: number): Promise<void> {
  const root = mkdtempSync(join(tmpdir(), "zabcheck-bench-"));
  try {
    const stock = await stockServers(defaultRelease, join(root, "jars"));
    for (const [logged, stored] of [
      [transactions, 0],
      [1, znodes],
    ] as const) {
      const disks = disksOf(emptyEnsemble(join(root, String(stored))));
      writeDisks(disks, logged, stored);
      process.stdout.write(`${logged} transactions and ${stored} znodes on each server\n`);
      secondsFor("three disks", disks);
      const ours = secondsFor("one disk", disks.slice(0, 1));
      const began = performance.now();
      const [loaded] = await stock("load", disks.slice(0, 1), ["-XX:TieredStopAtLevel=4"]);
      const theirs = (performance.now() - began) / 1000;
      process.stdout.write(
        `  stock server: ${theirs.toFixed(1)} s, ${loaded}\n  ratio: ${(ours / theirs).toFixed(2)}\n`,
      );
    }
  } finally {
    rmSync(root, { recursive: true });
  }
}

function secondsFor(name: string, disks: readonly string[]): number {
  const began = performance.now();
  const { status, stderr } = spawnSync(process.execPath, [import.meta.filename, "diagnose", ...disks], {
    encoding: "utf8",
  });
  const seconds = (performance.now() - began) / 1000;
  process.stdout.write(
    `  ${name}: ${seconds.toFixed(1)} s, exit code ${status}, ${stderr.trim().split("\n").at(-1)}\n`,
  );
  return seconds;
}

/** Equal disks that share their files: a snapshot with `znodes`, and logs with `transactions` after it. */
function writeDisks(disks: readonly string[], transactions: number, znodes: number): void {
  const folders = disks.map((disk) => join(disk, "version-2"));
  for (const folder of folders) mkdirSync(folder);
  const put = (name: string, content: Buffer | string): void => {
    writeFileSync(join(folders[0]!, name), content);
    for (const folder of folders.slice(1)) linkSync(join(folders[0]!, name), join(folder, name));
  };
  put("currentEpoch", "1");
  put("acceptedEpoch", "1");
  const node = (path: string, zxid = 0) => ({
    path,
    data: zxid === 0 ? "" : "x".repeat(40),
    stat: { ...stat, czxid: zxid, mzxid: zxid, pzxid: zxid },
  });
  const nodes = ["", "/zookeeper", "/zookeeper/config", "/zookeeper/quota", "/a"]
    .map((path) => node(path))
    .concat(
      Array.from({ length: znodes }, (_, at) =>
        node(`/a/part-${String(at).padStart(20, "0")}`, epoch + at + 1),
      ),
    );
  put(
    `snapshot.${(znodes === 0 ? 0 : epoch + znodes).toString(16)}`,
    snapshotFile({ sessions: new Map(), nodes }),
  );
  const setData = (version: number): Transaction => ({
    header: { session: "0x1", cxid: 1, zxid: epoch + znodes + version, timeMs: 0 },
    body: { type: "setData", path: "/a", data: String(version).padStart(150, "0"), version },
  });
  for (let first = 1; first <= transactions; first += 100_000) {
    const length = Math.min(100_000, transactions - first + 1);
    put(
      `log.${(epoch + znodes + first).toString(16)}`,
      logFile(Array.from({ length }, (_, at) => setData(first + at))),
    );
  }
}
