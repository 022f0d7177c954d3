import { existsSync, statSync } from "node:fs";
import { join } from "node:path";
import { type Format, isWholeHistory, isCaptureFile, isPipe } from "../../../checkers/readers/index.ts";
import { type Verdict, storedVerdict, worst } from "../../../checkers/verdict.ts";
import { InputError, OperationError } from "../../../model/errors.ts";
import { complain, printJson } from "../../terminal/command-line.ts";
import { exitCodeOf, exitCodes } from "../../terminal/exit-codes.ts";
import { exitOutcome } from "../../terminal/known-defects.ts";
import { withLargerHeap } from "../../terminal/larger-heap.ts";
import { printSummary } from "../../terminal/summary.ts";
import { outcomeOf, type FileOutcome } from "./file-outcome.ts";
import { type CheckFlags, electionOptions, needsAllEvents, searchOptions } from "./flags.ts";
import { notChecked } from "./not-checked.ts";
import { workloadOfRun } from "./run-beside.ts";
import { checkTerminalSummary } from "./summary.ts";

/**
 * Checks each file and prints the verdicts. A file that cannot be checked does not stop the others. The exit
 * code is 1 after any violation; otherwise that of a file that cannot be checked, if there is one; otherwise
 * that of the worst verdict. `words` are the arguments after `zabcheck`.
 */
export async function checkFiles(
  names: readonly string[],
  flags: CheckFlags,
  words: readonly string[],
): Promise<void> {
  if (flags.guards !== undefined && flags.election === undefined)
    throw new InputError("--guards needs --election", "name the znode of the election or lock, too");
  const files = await Promise.all(names.map((name) => resolvePath(name, flags.results)));
  const childExitCode = await withLargerHeap(await heldInMemory(files, flags));
  if (childExitCode !== undefined) {
    process.exitCode = childExitCode;
    return;
  }

  const { checked, failureCode } = await checkEach(files, flags);
  if (flags.json === true) printOutcomesAsJson(checked);
  else printSummary(checkTerminalSummary(checked, flags, words), flags);

  const deciding = worst(
    checked.map(({ verdict, checks }) =>
      exitOutcome({ outcome: verdict, verdicts: checks }, flags.knownDefects),
    ),
  );
  process.exitCode = deciding === "violated" ? exitCodes.violated : (failureCode ?? exitCodeOf(deciding));
}

interface CheckedFiles {
  readonly checked: FileOutcome[];
  /** The exit code for the first file that could not be checked. */
  readonly failureCode: number | undefined;
}

/** A file that cannot be checked gets the verdict `unknown`. If it is the only one, its error is thrown. */
async function checkEach(files: readonly string[], flags: CheckFlags): Promise<CheckedFiles> {
  const checked: FileOutcome[] = [];
  let failureCode: number | undefined;
  const captures = await capturesAmong(files, flags);
  // The captures of an ensemble make one history, so the first one stands for all.
  const inputs = files.filter((file) => !captures.slice(1).includes(file));
  for (const file of inputs) {
    try {
      if (captures.includes(file)) {
        const { checkCaptures } = await import("./check-captures.ts");
        checked.push(await checkCaptures(captures, flags));
      } else checked.push(await checkFile(file, flags));
    } catch (error) {
      const isExpected = error instanceof InputError || error instanceof OperationError;
      if (!isExpected || inputs.length === 1) throw error;
      failureCode ??= error instanceof InputError ? exitCodes.usage : exitCodes.internal;
      complain(error.message, error.hint);
      const nothing = { seconds: 0, readSeconds: 0, operations: 0, warnings: [], checks: [] };
      checked.push({ file, verdict: "unknown", error: error.message, ...nothing });
    }
  }
  return { checked, failureCode };
}

function printOutcomesAsJson(files: readonly FileOutcome[]): void {
  const only = files.length === 1 ? files[0] : undefined;
  printJson({
    verdict: worst(files.map(({ verdict }) => verdict)),
    checks: files.flatMap(({ checks }) => checks),
    ...(only && { file: only.file, format: only.format, operations: only.operations }),
    files,
  });
}

/** A name that is not a path may be that of a run: "latest", "register/latest". */
async function resolvePath(name: string, results: string): Promise<string> {
  if (existsSync(name)) return name;
  const { findRun, isRun } = await import("../../../results/store/index.ts");
  return isRun(name, results) ? findRun(name, results) : name;
}

/**
 * The files whose size decides the size of the heap. A capture needs only its window. A pipe must stay
 * unread, because a process with a larger heap may take over.
 */
async function heldInMemory(files: readonly string[], flags: CheckFlags): Promise<readonly string[]> {
  if (needsAllEvents(flags) || flags.given.has("--window")) return files;
  const held: string[] = [];
  for (const file of files) if (!isPipe(file) && !(await isCaptureFile(file))) held.push(file);
  return held;
}

/** Throws InputError for an option that only captures have. */
async function capturesAmong(
  files: readonly string[],
  { format, history, keepData, given }: CheckFlags,
): Promise<readonly string[]> {
  const captures: string[] = [];
  for (const file of files)
    if (["auto", "pcap"].includes(format) && ((await isCaptureFile(file)) || format === "pcap"))
      captures.push(file);
  if (captures.length === 0 && (history !== undefined || keepData === true))
    throw new InputError(
      `${history === undefined ? "--keep-data" : "--history"} is for packet captures`,
      "leave it out",
    );
  if (captures.length === 0) given.refuse(["--hash-paths", "--servers", "--window"], "a history or a run");
  // tcpdump leaves an empty file if it is killed before its first packet.
  const isEmpty = (file: string): boolean =>
    existsSync(file) && statSync(file).isFile() && statSync(file).size === 0;
  return captures.length === 0 ? [] : files.filter((file) => captures.includes(file) || isEmpty(file));
}

const zookeeperNames: ReadonlySet<string | undefined> = new Set(["zookeeper", "znodes"]);

/** ZooKeeper's guarantees are checked without loading the events into memory, unless a report needs them. */
async function checkFile(file: string, flags: CheckFlags): Promise<FileOutcome> {
  // A damaged manifest must not turn a run into a history that holds.
  const isRun =
    workloadOfRun(file) !== undefined ||
    ["manifest.json", "servers"].every((name) => existsSync(join(file, name)));
  if (isRun && flags.as === undefined && flags.initial === undefined)
    return (await import("./check-run.ts")).checkRun(file, flags);
  flags.given.refuse(["--workload"], "a history", "use --as");
  if (flags.save === true)
    throw new InputError(
      `--save: ${file} is not checked as a run`,
      "give the directory of a run, without --as",
    );

  const needsEvents = [flags.report, flags.initial, flags.logs, flags.clockError].some(
    (flag) => flag !== undefined,
  );
  const canStream = zookeeperNames.has(flags.as) && !needsEvents;
  return canStream && isWholeHistory(file, flags.format as Format | "auto")
    ? checkStreaming(file, flags)
    : (await import("./check-in-memory.ts")).checkInMemory(file, flags);
}

async function checkStreaming(file: string, flags: CheckFlags): Promise<FileOutcome> {
  flags.given.refuse(searchOptions, "a history of the type zookeeper");
  const { analyzeZookeeper, readZookeeperFile } = await import("../../../checkers/zookeeper/index.ts");
  const readStartMs = performance.now();
  const { history, operations, warnings: found, partial } = readZookeeperFile(file);
  if (partial === undefined) flags.given.refuse(electionOptions, "a history that is not a capture");
  const warnings = [...found, ...notChecked(file, history.others)];
  const checkStartMs = performance.now();
  const { verdicts, observations } =
    partial === undefined
      ? { verdicts: analyzeZookeeper(history), observations: undefined }
      : (await import("./check-partial.ts")).checkPartialHistory({ ...partial, steps: history }, flags);
  const seconds = (performance.now() - checkStartMs) / 1000;
  const readSeconds = (checkStartMs - readStartMs) / 1000;
  return {
    file,
    format: "zabcheck",
    ...outcomeOf(file, verdicts, warnings),
    seconds,
    readSeconds,
    operations,
    checks: (await withCauses(verdicts)).map(storedVerdict),
    observations,
  };
}

/** Attribution loads the checkers of disks, which a history without findings does not need. */
async function withCauses(verdicts: readonly Verdict[]): Promise<readonly Verdict[]> {
  if (verdicts.every(({ findings = [] }) => findings.length === 0)) return verdicts;
  return (await import("../../../checkers/attribution/index.ts")).attribute(verdicts);
}
