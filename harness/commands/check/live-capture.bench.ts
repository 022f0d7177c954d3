import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { writeRegisterCapture, writeRegisterLog } from "../../../clusters/capture/testing/index.ts";
import { main } from "../../main.ts";

/*
 * Prints the time and memory that `zabcheck check -` needs for 10,000,000 operations on 100 registers, from a
 * pipe. With the arguments `COUNT logs`, it also gets their transaction log.
 */
const [count = "10000000", role, logs] = process.argv.slice(2);
const operations = Number(count);
if (role === "write") writeRegisterCapture("/dev/stdout", operations);
else if (role === "check") {
  process.exitCode = await main(["check", "-", ...(logs ? ["--logs", logs] : [])]);
  const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage();
  const rate = (seconds: number): string =>
    `${seconds.toFixed(0)} s, ${Math.round(operations / seconds)} operations/s`;
  process.stdout.write(
    `elapsed: ${rate(process.uptime())}\nprocessor: ${rate((userCPUTime + systemCPUTime) / 1e6)}\nmemory: ${Math.round(maxRSS / 1024)} MiB\n`,
  );
} else {
  const folder = role === "logs" ? mkdtempSync(join(tmpdir(), "zabcheck-log-")) : "";
  if (folder !== "") writeRegisterLog(folder, operations);
  const words = ["-c", '"$@" write | "$@" check "$0"', folder, process.execPath, import.meta.filename, count];
  process.exitCode = spawnSync("sh", words, { stdio: "inherit" }).status ?? 1;
  if (folder !== "") rmSync(folder, { recursive: true });
}
