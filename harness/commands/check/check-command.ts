import type { FileHistory, Format, Outcome, Verdict } from "../../../checkers/index.ts";
import { isWholeHistory, readHistory } from "../../../checkers/readers/index.ts";
import { withSameCauses } from "../../../checkers/same-cause.ts";
import { worst } from "../../../checkers/verdict.ts";
import { InputError, OperationError } from "../../../model/errors.ts";
import { withDeepValue } from "./deep-values.ts";
import { namedByLine } from "./event-lines.ts";
import { initialLine, type InitialValue } from "./initial-value.ts";
import { judge } from "./judges.ts";
import { notJudged } from "./not-judged.ts";
import { runWithServers } from "./run-beside.ts";
import { counted } from "../../terminal/known-defects.ts";
import { complain, print, printJson } from "../../terminal/command-line.ts";
import type { CheckFlags } from "./flags.ts";
import { exitCodeOf, exitCodes } from "../../terminal/exit-codes.ts";
import { withLargerHeap } from "../../terminal/larger-heap.ts";
import { allVerdictLines, plainVerdict } from "../../terminal/verdicts.ts";

/** The outcome for one file. */
interface Checked {
  readonly file: string;
  /** For a directory: the history file that was read. */
  readonly read?: string;
  readonly format?: Format;
  readonly verdict: Outcome;
  /** The reason why the file could not be judged. */
  readonly error?: string;
  /** The time until the verdict was known, without reading the file and explaining violations. */
  readonly seconds: number;
  readonly readSeconds: number;
  readonly operations: number;
  readonly initial?: InitialValue;
  readonly warnings: readonly string[];
  readonly checks: readonly Verdict[];
}

/**
 * Judges each file and prints the verdicts. A file that cannot be judged does not stop the others. The exit code is 1
 * after any violation; otherwise that of a file that cannot be judged, if there is one; otherwise that of the worst
 * verdict.
 */
export async function checkFiles(files: readonly string[], flags: CheckFlags): Promise<void> {
  const code = await withLargerHeap(files);
  if (code !== undefined) {
    process.exitCode = code;
    return;
  }
  const checked: Checked[] = [];
  let failure: number | undefined;
  for (const file of files) {
    try {
      checked.push(await checkFile(file, flags));
    } catch (error) {
      const isExpected = error instanceof InputError || error instanceof OperationError;
      if (!isExpected || files.length === 1) throw error;
      failure ??= error instanceof InputError ? exitCodes.usage : exitCodes.internal;
      complain(error.message, error.hint);
      const nothing = { seconds: 0, readSeconds: 0, operations: 0, warnings: [], checks: [] };
      checked.push({ file, verdict: "unknown", error: error.message, ...nothing });
    }
    if (flags.json !== true) printChecked(checked.at(-1) as Checked, files.length > 1);
  }
  const verdict = worst(checked.map((one) => one.verdict));
  if (flags.json === true) {
    const checks = checked.flatMap((one) => one.checks);
    const only = checked.length === 1 ? checked[0] : undefined;
    printJson({
      verdict,
      checks,
      ...(only === undefined ? {} : { file: only.file, format: only.format, operations: only.operations }),
      files: checked,
    });
  } else if (files.length > 1) print(`verdict: ${verdict}`);
  const outcomes = checked.flatMap((one) => [one.verdict, ...one.checks.map((check) => check.verdict)]);
  const deciding = worst(counted(outcomes, flags.knownDefects));
  process.exitCode = verdict === "violated" ? exitCodes.violated : (failure ?? exitCodeOf(deciding));
}

const zookeeperNames: ReadonlySet<string | undefined> = new Set(["zookeeper", "znodes"]);

/** ZooKeeper's promises are judged without loading the events into memory, unless a report needs them. */
async function checkFile(file: string, flags: CheckFlags): Promise<Checked> {
  const isInPlace = zookeeperNames.has(flags.as) && flags.report === undefined && flags.initial === undefined;
  return isInPlace && isWholeHistory(file, flags.format as Format | "auto")
    ? checkInPlace(file)
    : checkLoaded(file, flags);
}

async function checkInPlace(file: string): Promise<Checked> {
  const { judgeZookeeper, readZookeeperFile } = await import("../../../checkers/zookeeper/index.ts");
  const began = performance.now();
  const { history, operations, warnings: found } = readZookeeperFile(file);
  const warnings = [...found, ...notJudged(file, history.others)];
  const start = performance.now();
  const verdicts = judgeZookeeper(history);
  const seconds = (performance.now() - start) / 1000;
  const readSeconds = (start - began) / 1000;
  return {
    file,
    format: "zabcheck",
    ...outcomeOf(file, verdicts, warnings),
    seconds,
    readSeconds,
    operations,
    checks: verdicts.map(plainVerdict),
  };
}

async function checkLoaded(file: string, flags: CheckFlags): Promise<Checked> {
  const began = performance.now();
  const history = await readHistory(file, flags.format as Format | "auto");
  const readSeconds = (performance.now() - began) / 1000;
  try {
    return {
      file,
      ...(history.file === file ? {} : { read: history.file }),
      format: history.format,
      readSeconds,
      operations: history.events.filter(({ type }) => type === "invoke").length,
      ...(await checkHistory(
        history,
        flags,
        history.file === file ? undefined : runWithServers(history.file),
      )),
    };
  } catch (error) {
    throw withDeepValue(error, history);
  }
}

/** `run` is the directory of the run whose servers' disks and logs are to be judged, too. */
async function checkHistory(
  history: FileHistory,
  flags: CheckFlags,
  run: string | undefined,
): Promise<Pick<Checked, "verdict" | "seconds" | "initial" | "warnings" | "checks">> {
  const start = performance.now();
  const { verdicts, initial, warnings: noted = [] } = await judge(history, flags);
  const seconds = (performance.now() - start) / 1000;
  const tested = wasAnswered(history) ? verdicts : verdicts.map(untested);
  const { verdict: ofHistory, warnings } = outcomeOf(history.file, tested, [...history.warnings, ...noted]);
  const ofServers = run === undefined ? undefined : await judgeRun(run, history, tested);
  // From here on, violations are explained: on a verdict's first reading.
  const found = withSameCauses([...tested, ...(ofServers?.verdicts ?? [])]);
  const all = ofServers?.explain(found) ?? found;
  const verdict = worst([ofHistory, ...all.slice(tested.length).map((each) => each.verdict)]);
  const checks = all.map((each) => namedByLine(plainVerdict(each), history));
  if (flags.report !== undefined) {
    const { writeHistoryPage } = await import("./history-page.ts");
    const notes = initial === undefined ? warnings : [...warnings, initialLine(initial, history.format)];
    await writeHistoryPage(flags.report, history, checks, notes);
  }
  return { verdict, seconds, ...(initial === undefined ? {} : { initial }), warnings, checks };
}

async function judgeRun(
  run: string,
  { events }: FileHistory,
  ofHistory: readonly Verdict[],
): Promise<{ readonly verdicts: readonly Verdict[]; explain(all: readonly Verdict[]): readonly Verdict[] }> {
  const { judgeAgain } = await import("../../evidence/judge-again.ts");
  const { withLikelyIssues } = await import("../../../checkers/index.ts");
  const { verdicts, findings } = await judgeAgain(run, events, ofHistory);
  return { verdicts, explain: (all) => (findings === undefined ? all : withLikelyIssues(all, findings)) };
}

/** An error with a zxid is also an answer. */
function wasAnswered({ events }: FileHistory): boolean {
  return events.some(({ type, zxid }) => type === "ok" || (type === "fail" && zxid !== undefined));
}

function untested(verdict: Verdict): Verdict {
  if (verdict.verdict !== "holds") return verdict;
  const detail = "no operation was answered, so nothing was tested";
  return { name: verdict.name, verdict: "unknown", detail };
}

/** The worst of the verdicts; unknown if nothing was exercised. */
function outcomeOf(
  file: string,
  verdicts: readonly Verdict[],
  warnings: readonly string[],
): { readonly verdict: Outcome; readonly warnings: readonly string[] } {
  if (verdicts.some((each) => each.vacuous !== true))
    return { verdict: worst(verdicts.map((each) => each.verdict)), warnings };
  const warning = `${file}: nothing in this history tests this type; is --as correct?`;
  return { verdict: "unknown", warnings: [...warnings, warning] };
}

function printChecked(checked: Checked, isOneOfMany: boolean): void {
  const { file, read, format, operations, seconds, initial, error } = checked;
  if (isOneOfMany) print(`${file}: ${error === undefined ? checked.verdict : "not judged"}`);
  if (error !== undefined) return;
  if (read !== undefined) print(`read ${read}`);
  const run = read === undefined ? runWithServers(file) : undefined;
  if (run !== undefined)
    print(`the disks and logs of this run's servers are not judged here, but by: zabcheck check ${run}`);
  print(`${String(operations)} operations, judged in ${seconds.toFixed(3)} s`);
  if (initial !== undefined && format !== undefined) print(initialLine(initial, format));
  for (const warning of checked.warnings) print(`warning   ${warning}`);
  for (const line of allVerdictLines(checked.checks)) print(line);
}
