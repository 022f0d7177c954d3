import type { FileHistory, Format, Verdict } from "../../../checkers/index.ts";
import { readHistory } from "../../../checkers/readers/index.ts";
import { withSameCauses } from "../../../checkers/same-cause.ts";
import { worst } from "../../../checkers/verdict.ts";
import { plainVerdict } from "../../terminal/verdicts.ts";
import { outcomeOf, type FileOutcome } from "./file-outcome.ts";
import { withDeepValue } from "./deep-values.ts";
import { namedByLine } from "./event-lines.ts";
import type { CheckFlags } from "./flags.ts";
import { initialLine } from "./initial-value.ts";
import { judge } from "./judges.ts";
import { runWithServers } from "./run-beside.ts";

/** Reads all events of a history into memory and judges them. Throws InputError if the file is not such a history. */
export async function checkInMemory(file: string, flags: CheckFlags): Promise<FileOutcome> {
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
): Promise<Pick<FileOutcome, "verdict" | "seconds" | "initial" | "warnings" | "checks">> {
  const start = performance.now();
  const { verdicts, initial, warnings: noted = [] } = await judge(history, flags);
  const seconds = (performance.now() - start) / 1000;
  const tested = wasAnswered(history) ? verdicts : verdicts.map(untested);
  const { verdict: ofHistory, warnings } = outcomeOf(history.file, tested, [...history.warnings, ...noted]);
  const ofServers = run === undefined ? undefined : await judgeRun(run, history, tested);
  // A violation is explained when its verdict is first read, which happens below.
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
