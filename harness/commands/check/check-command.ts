import { existsSync, statSync } from "node:fs";
import { isCaptureFile } from "../../../checkers/histories/readers/index.ts";
import { worst, outcomeOf } from "../../../checkers/verdicts/verdict.ts";
import { InputError, OperationError } from "../../../model/errors.ts";
import { complain } from "../../io/terminal/command-line.ts";
import { exitCodeOf, exitCodes } from "../../io/terminal/exit-codes.ts";
import { exitOutcome } from "../../io/terminal/known-defects.ts";
import { withLargerHeap } from "../../io/terminal/larger-heap.ts";
import { printSummary } from "../../io/terminal/summary.ts";
import { printVerdictsAsJson } from "../../io/terminal/verdicts.ts";
import { checkFile } from "./check-file.ts";
import type { CheckedInput, FileOutcome, ShownHistory } from "./file-outcome.ts";
import type { CheckFlags } from "./flags.ts";
import { neededHeapBytes } from "./memory.ts";
import { checkTerminalSummary } from "./summary.ts";

/** Nobody reads the explanations for more files than this, unless they ask for them. */
const explainedFilesMax = 10;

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

  // Large files need a larger heap. A child process then does the whole check, and this one only waits.
  const childExitCode = await withLargerHeap(
    await neededHeapBytes(files, flags),
    "check it on a larger machine, or a part at a time",
  );
  if (childExitCode !== undefined) {
    process.exitCode = childExitCode;
    return;
  }

  const asksForDetails = flags.verbose === true || flags.json === true || flags.report !== undefined;
  const isUnexplained = files.length > explainedFilesMax && !asksForDetails;
  const { checked, reported, failureCode } = await checkEach(files, { ...flags, isUnexplained });
  if (reported !== undefined) {
    // The page's code is imported only now, so that a check without a report starts fast.
    const { writeHistoryPage } = await import("./history-page.ts");
    writeHistoryPage(flags.report!, reported, checked);
  }
  if (flags.json === true) printOutcomesAsJson(checked);
  else printSummary(checkTerminalSummary(checked, flags, words), flags);

  const outcomes = checked.map(({ verdict, checks }) =>
    exitOutcome({ outcome: verdict, verdicts: checks }, flags.knownDefects),
  );
  const outcome = worst(outcomes);
  process.exitCode = outcome === "violated" ? exitCodes.violated : (failureCode ?? exitCodeOf(outcome));
}

interface CheckedFiles {
  readonly checked: FileOutcome[];
  /** With `--report`: the last of the files with the worst verdict. */
  readonly reported: CheckedInput | undefined;
  /** The exit code for the first file that could not be checked. */
  readonly failureCode: number | undefined;
}

/** A file that cannot be checked gets the verdict `unknown`. If it is the only one, its error is thrown. */
async function checkEach(files: readonly string[], flags: CheckFlags): Promise<CheckedFiles> {
  const checked: FileOutcome[] = [];
  let failureCode: number | undefined;
  const captures = await capturesAmong(files, flags);
  // All captures together make one history. Only the first stays in the list, and its turn checks them all.
  const inputs = files.filter((file) => !captures.slice(1).includes(file));
  let reported: CheckedInput | undefined;
  for (const file of inputs) {
    let input: CheckedInput;
    try {
      if (captures.includes(file)) {
        const { checkCaptures } = await import("./check-captures.ts");
        input = await checkCaptures(captures, flags);
      } else {
        input = await checkFile(file, flags);
      }
    } catch (error) {
      const isExpected = error instanceof InputError || error instanceof OperationError;
      if (!isExpected || inputs.length === 1) throw error;
      failureCode ??= error instanceof InputError ? exitCodes.usage : exitCodes.internal;
      complain(error.message, error.hint);
      const nothing = { seconds: 0, readSeconds: 0, operations: 0, warnings: [], checks: [] };
      const shown = (): ShownHistory => ({ file, format: "zabcheck", events: [] });
      input = { file, verdict: "unknown", error: error.message, ...nothing, shown };
    }
    const { shown: _, ...outcome } = input;
    checked.push(outcome);
    const isWorst = worst([input.verdict, reported?.verdict ?? "holds"]) === input.verdict;
    if (flags.report !== undefined && isWorst) reported = input;
  }
  return { checked, reported, failureCode };
}

function printOutcomesAsJson(files: readonly FileOutcome[]): void {
  const verdict = outcomeOf(files);
  const checks = files.flatMap((file) => file.checks);
  if (files.length !== 1) return printVerdictsAsJson({ verdict, checks, files });

  const { file, format, operations } = files[0]!;
  printVerdictsAsJson({ verdict, checks, file, format, operations, files });
}

/** A name that is not a path may be that of a run: "latest", "register/latest". */
async function resolvePath(name: string, results: string): Promise<string> {
  if (existsSync(name)) return name;
  const { findRun, isRun } = await import("../../../results/store/index.ts");
  return isRun(name, results) ? findRun(name, results) : name;
}

/** The packet captures. If there are none, it throws InputError for an option that only captures have. */
async function capturesAmong(files: readonly string[], flags: CheckFlags): Promise<readonly string[]> {
  const captures: string[] = [];
  if (flags.format === "auto" || flags.format === "pcap") {
    for (const file of files) {
      if ((await isCaptureFile(file)) || flags.format === "pcap") captures.push(file);
    }
  }
  if (captures.length === 0) {
    refuseCaptureOptions(flags);
    return [];
  }

  // tcpdump leaves an empty file if it is killed before its first packet, so such a file belongs to them.
  return files.filter((file) => captures.includes(file) || isEmptyFile(file));
}

function refuseCaptureOptions({ history, keepData, given }: CheckFlags): void {
  if (history !== undefined) throw new InputError("--history is for packet captures", "leave it out");
  if (keepData === true) throw new InputError("--keep-data is for packet captures", "leave it out");
  given.refuse(["--hash-paths", "--servers", "--window"], "a history or a run");
}

function isEmptyFile(file: string): boolean {
  if (!existsSync(file)) return false;
  const stats = statSync(file);
  return stats.isFile() && stats.size === 0;
}
