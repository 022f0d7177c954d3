import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, statSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { Command as Program } from "commander";
import { maxBy } from "../../../checkers/support/collections.ts";
import { Random } from "../../../model/index.ts";
import { diagnosisRows } from "./diagnosis-rows.ts";
import { type Cost, excessesOf, growthOf, sizeFactor } from "./growth.ts";
import { illegalRows } from "./illegal-rows.ts";
import { layoutRows } from "./layout-rows.ts";
import { objectRows } from "./object-rows.ts";
import { type Row, zabcheck } from "./row.ts";
import { runRows } from "./run-rows.ts";
import { zookeeperRows } from "./zookeeper-rows.ts";

const program = new Program("npm run bench -- features")
  .argument("[pattern]", "only the rows whose names match this regular expression")
  .option("--seed <number>", "for the shapes of the inputs", String(Date.now() % 100_000))
  .option("--scale <factor>", "multiplies the usual sizes", Number, 1)
  .option("--limit <seconds>", "of processor time, after which a process is killed", "120")
  .option("--package <folder>", "another build of zabcheck", ".")
  .option("--keep", "keep the inputs, and print their folder")
  .parse();
const flags = program.opts<{ seed: string; scale: number; limit: string; package: string; keep?: true }>();

const scratch = mkdtempSync(join(tmpdir(), "zabcheck-bench-"));
mkdirSync(join(scratch, "node_modules"));
symlinkSync(resolve(flags.package), join(scratch, "node_modules/zabcheck"));
symlinkSync(
  resolve("node_modules/node-zookeeper-client"),
  join(scratch, "node_modules/node-zookeeper-client"),
);

/** Node does not tell what a child has used, so this needs GNU time. */
function costOf(...command: readonly string[]): Cost {
  const files = readdirSync(".", { recursive: true, encoding: "utf8" });
  const inputBytes = files.reduce((sum, each) => sum + statSync(each).size, 0);
  const limited = [
    "sh",
    "-c",
    `ulimit -t ${Number(flags.limit)}; exec "$@" >output.txt 2>&1`,
    "sh",
    ...command,
  ];
  const { status, error } = spawnSync("time", ["-o", "cost.txt", "-f", "%U %S %M", ...limited], {
    stdio: "ignore",
  });
  if (error !== undefined) throw new Error("the benchmark needs GNU time", { cause: error });
  const [user, system, peakKiB] = readFileSync("cost.txt", "utf8")
    .trim()
    .split("\n")
    .at(-1)!
    .split(" ")
    .map(Number);
  return { cpuSeconds: user! + system!, peakMiB: peakKiB! / 1024, exit: status ?? 70, inputBytes };
}

function measure(row: Row, size: number): { readonly ours: Cost; readonly theirs: Cost | undefined } {
  const folder = join(scratch, `${row.name} ${size}`.replaceAll(/\W+/g, "-"));
  mkdirSync(folder);
  process.chdir(folder);
  const command = row.prepare(size, new Random(flags.seed).fork(row.family ?? row.name));
  const ours = costOf(process.execPath, ...command);
  const peer = process.env["PORCUPINE"];
  const theirs = peer && row.porcupine ? costOf(peer, ...row.porcupine(command)) : undefined;
  process.chdir(scratch);
  if (flags.keep !== true) rmSync(folder, { recursive: true });
  return { ours, theirs };
}

function describe({ ours, theirs }: ReturnType<typeof measure>): string {
  const text = ({ cpuSeconds, peakMiB }: Cost): string =>
    `${cpuSeconds.toFixed(2)} s, ${peakMiB.toFixed(0)} MiB`;
  return text(ours) + (theirs === undefined ? "" : ` (Porcupine: ${text(theirs)}, exit ${theirs.exit})`);
}

type Measured = ReturnType<typeof measure> & { readonly row: Row };

/** The slowest row for each byte, and the slowest beside Porcupine. */
function describeWorst(family: readonly Measured[]): string {
  const worstBy = (ratioOf: (each: Measured) => number, what: string): string => {
    const worst = maxBy(family, ratioOf)!;
    return `- "${worst.row.name}" takes ${ratioOf(worst).toFixed(2)} times as long ${what}.\n`;
  };
  const first = family[0]!;
  const perByte = ({ ours }: Measured): number => ours.cpuSeconds / ours.inputBytes;
  return (
    worstBy((each) => perByte(each) / perByte(first), `for each byte as "${first.row.name}"`) +
    (first.theirs ? worstBy(({ ours, theirs }) => ours.cpuSeconds / theirs!.cpuSeconds, "as Porcupine") : "")
  );
}

const measured: Measured[] = [];
const pattern = new RegExp(program.args[0] ?? "");
const rows = [...layoutRows, ...objectRows, ...illegalRows, ...zookeeperRows, ...diagnosisRows, ...runRows];
const start = measure({ name: "start", prepare: () => zabcheck("--version") }, 0).ours;
console.log(`seed ${flags.seed}${flags.keep === true ? `, inputs in ${scratch}` : ""}\n`);
console.log("| work | usual size | usual | ten times | growth | flags |\n|-|-:|-:|-:|-:|-|");

for (const row of rows.filter(({ name }) => pattern.test(name))) {
  const size = Math.ceil((row.size ?? 0) * flags.scale);
  const usual = measure(row, size);
  const large = size === 0 ? undefined : measure(row, sizeFactor * size);
  if (row.family !== undefined) measured.push({ row, ...(large ?? usual) });
  const exits = [usual, large].flatMap((each) => each?.ours.exit ?? []);
  const flagged = [
    ...(large === undefined ? [] : excessesOf(start, usual.ours, large.ours)),
    ...exits.filter((exit) => !(row.exits ?? [0]).includes(exit)).map((exit) => `exit ${exit}`),
  ];
  const growth = large && growthOf("cpuSeconds", start, usual.ours, large.ours).toFixed(0);
  const cells = [row.name, size || "", describe(usual), large && describe(large), growth, flagged.join(", ")];
  console.log(`| ${cells.join(" | ")} |`);
  if (flagged.length > 0) process.exitCode = 1;
}
for (const [name, family] of Map.groupBy(measured, ({ row }) => row.family))
  process.stdout.write(`\nThe worst ${name}:\n\n${describeWorst(family)}`);
if (flags.keep !== true) rmSync(scratch, { recursive: true });
