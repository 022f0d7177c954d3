import { spawnSync } from "node:child_process";
import { appendFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Random } from "../../../model/index.ts";
import { main } from "../../main.ts";

/*
 * Prints the processor time that the whole process of `zabcheck check` needs for Jepsen's history.edn: the
 * best of three rounds. PORCUPINE may name a program that checks the same file, and exits with 0 if it is
 * linearizable: `PORCUPINE edn FILE`.
 */
const [keys, clients, rounds] = [100, 30, 3];

const words = process.argv.slice(2);
if (words[0] === "check") process.exitCode = await main(words);
else compare(Number(words[0] ?? 1_000_000));

function compare(operations: number): void {
  const folder = mkdtempSync(join(tmpdir(), "zabcheck-bench-"));
  const file = join(folder, "history.edn");
  const porcupine = process.env["PORCUPINE"];
  try {
    writeHistory(file, operations);
    const ours = processorSeconds(process.execPath, import.meta.filename, "check", file, "--as", "register");
    const theirs = porcupine === undefined ? undefined : processorSeconds(porcupine, "edn", file);
    const beside =
      theirs === undefined
        ? "set PORCUPINE to compare"
        : `Porcupine ${theirs.toFixed(1)} s; ratio ${(ours / theirs).toFixed(2)} (target 1)`;
    process.stdout.write(
      `${operations.toLocaleString("en")} Jepsen operations: ${ours.toFixed(1)} s of processor time; ${beside}\n`,
    );
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Node does not tell what a child has used, but the shell's `times` does. */
function processorSeconds(...command: readonly string[]): number {
  const times = Array.from({ length: rounds }, () => {
    const { status, stdout, stderr } = spawnSync("sh", ["-c", '"$@" >&2 && times', "sh", ...command], {
      encoding: "utf8",
    });
    if (status !== 0) throw new Error(`${command.join(" ")} failed: ${stderr}`);
    return [...stdout.matchAll(/(\d+)m([\d.]+)s/g)].reduce(
      (sum, [, minutes, seconds]) => sum + 60 * Number(minutes) + Number(seconds),
      0,
    );
  });
  return Math.min(...times);
}

/** Reads and writes that overlap. Each takes effect when it ends. */
function writeHistory(file: string, operations: number): void {
  const random = new Random(1);
  const values = Array.from({ length: keys }, () => "nil");
  const open = new Map<number, readonly [f: string, key: number, value: string]>();
  const lines: string[] = [];
  for (let begun = 0, index = 0; begun < operations || open.size > 0;) {
    const client = random.below(clients);
    const [f, key, value] =
      open.get(client) ??
      (random.chance(0.5)
        ? ["read", random.below(keys), "nil"]
        : ["write", random.below(keys), String(random.below(5))]);
    const type = open.delete(client) ? "ok" : "invoke";
    if (type === "invoke" && begun++ >= operations) continue;
    if (type === "invoke") open.set(client, [f, key, value]);
    else if (f === "write") values[key] = value;
    const shown = type === "ok" ? values[key] : value;
    lines.push(
      `{:index ${index++}, :time ${index * 100_000}, :type :${type}, :process ${client}, :f :${f}, :value [${key} ${shown}]}\n`,
    );
    if (lines.length >= 10_000) appendFileSync(file, lines.splice(0).join(""));
  }
  appendFileSync(file, lines.join(""));
}
