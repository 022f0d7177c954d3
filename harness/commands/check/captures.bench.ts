import { spawnSync } from "node:child_process";
import { closeSync, mkdtempSync, openSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { writeRegisterCapture } from "../../../clusters/capture/testing/index.ts";
import { Random } from "../../../model/index.ts";
import { main } from "../../main.ts";

/*
 * Prints the time and memory that `zabcheck check` needs for a million operations on 100 registers: as a
 * capture, as the history in that capture, and as a Jepsen log. PORCUPINE may name a program that checks that
 * log: `PORCUPINE keys FILE`.
 */
const words = process.argv.slice(2);
if (words[0] === "check") {
  process.exitCode = await main(words);
  process.stderr.write(`${Math.round(process.resourceUsage().maxRSS / 1024)} MiB\n`);
} else compare(Number(words[0] ?? 1_000_000));

function timed(name: string, command: string, ...rest: readonly string[]): number {
  const began = performance.now();
  const { status, stderr } = spawnSync(command, rest, { encoding: "utf8" });
  const seconds = (performance.now() - began) / 1000;
  process.stdout.write(`${name}: ${seconds.toFixed(1)} s, exit code ${status} ${stderr.trim()}\n`);
  return seconds;
}

function compare(operations: number): void {
  const folder = mkdtempSync(join(tmpdir(), "zabcheck-bench-"));
  const [capture, history, log] = [
    join(folder, "a.pcap"),
    join(folder, "a.jsonl"),
    join(folder, "history.txt"),
  ];
  const check = (name: string, ...rest: readonly string[]): number =>
    timed(name, process.execPath, import.meta.filename, "check", ...rest);
  try {
    writeRegisterCapture(capture, operations);
    const ratio =
      check("capture", capture, "--history", history) / check("its history", history, "--as", "zookeeper");
    process.stdout.write(`capture / history: ${ratio.toFixed(2)}\n`);
    writeJepsenLog(log, operations);
    const ours = check("Jepsen log", log, "--as", "register");
    const porcupine = process.env["PORCUPINE"];
    if (porcupine !== undefined)
      process.stdout.write(
        `zabcheck / Porcupine: ${(ours / timed("Porcupine", porcupine, "keys", log)).toFixed(2)}\n`,
      );
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Ten processes whose operations overlap. Each takes effect when it ends. */
function writeJepsenLog(path: string, operations: number): void {
  const [random, file] = [new Random(1), openSync(path, "w")];
  const values = Array.from({ length: 100 }, () => "nil");
  const open = new Map<number, readonly [f: string, key: number, value: string]>();
  let text = "";
  for (let begun = 0; begun < operations || open.size > 0;) {
    const process = random.below(10);
    const [f, key, value] =
      open.get(process) ??
      (random.chance(0.5) ? ["read", random.below(100), "nil"] : ["write", random.below(100), String(begun)]);
    if (open.delete(process)) {
      if (f === "write") values[key] = value;
      text += `${process}\t:ok\t:${f}\t[${key} ${values[key]}]\n`;
    } else if (begun++ < operations) {
      open.set(process, [f, key, value]);
      text += `${process}\t:invoke\t:${f}\t[${key} ${value}]\n`;
    }
    if (text.length < 1e6) continue;
    writeFileSync(file, text);
    text = "";
  }
  writeFileSync(file, text);
  closeSync(file);
}
