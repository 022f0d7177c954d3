import { dirname } from "node:path";
import { worst, type Verdict } from "../../../checkers/verdict.ts";
import { plural } from "../../../model/plural.ts";
import { cut, formatEvent } from "../../../results/text/index.ts";
import {
  briefObservationLines,
  briefVerdictLines,
  marked,
  suggestedElection,
} from "../../terminal/brief-verdicts.ts";
import {
  columnsMax,
  commandLines,
  commandOf,
  fileLine,
  shortPath,
  type TerminalSummary,
  wrap,
} from "../../terminal/summary.ts";
import { allVerdictLines, observationLines } from "../../terminal/verdicts.ts";
import type { FileOutcome } from "./file-outcome.ts";
import type { CheckFlags } from "./flags.ts";
import { initialLine } from "./initial-value.ts";
import { workloadOfRun } from "./run-beside.ts";

/** What `zabcheck check` prints at its end. `words` are its arguments, from "check" on. */
export function checkTerminalSummary(
  checked: readonly FileOutcome[],
  flags: CheckFlags,
  words: readonly string[],
): TerminalSummary {
  const outcome = worst(checked.map(({ verdict }) => verdict));
  const eachFile = (linesOf: (result: FileOutcome) => readonly string[]): readonly string[] =>
    checked.flatMap((result) => {
      const wasChecked = result.error === undefined;
      const lines = wasChecked ? linesOf(result) : [];
      if (checked.length === 1) return lines;
      return [`${result.file}: ${wasChecked ? result.verdict : "not checked"}`, ...lines];
    });
  const holding = checked.filter(({ verdict }) => verdict === "holds").length;
  const [only] = checked.length === 1 ? checked : [];

  return {
    brief: () =>
      eachFile((result) => [
        ...factLines(result).flatMap((line) => wrap("", line)),
        ...result.warnings.flatMap((warning) => marked("warning", warning, Infinity)),
        ...briefObservationLines(result.observations),
        ...briefVerdictLines(result.checks, lastEvents),
      ]),
    full: () =>
      eachFile((result) => [
        ...factLines(result),
        ...result.warnings.map((warning) => `warning   ${warning}`),
        ...observationLines(result.observations),
        ...allVerdictLines(result.checks),
      ]),
    outcome,
    about: only === undefined ? `${holding} of ${checked.length} files hold` : describeScope(only),
    next: nextSteps(only, flags, words),
  };
}

/** A pass must not read as if it included an election that nobody checked. */
function describeScope({ file, verdict, observations }: FileOutcome): string {
  const hasUncheckedElection = verdict === "holds" && suggestedElection(observations) !== undefined;
  return shortPath(file) + (hasUncheckedElection ? " (ZooKeeper only; the election was not checked)" : "");
}

/** `only` is undefined if several files were checked. */
function nextSteps(
  only: FileOutcome | undefined,
  flags: CheckFlags,
  words: readonly string[],
): readonly string[] {
  const lines: string[] = [];
  const canAddLogs = only?.format === "pcap" && flags.logs === undefined && flags.hashPaths === undefined;
  if (canAddLogs && only.verdict !== "violated")
    lines.push("hint:   a capture alone misses many faults; add --logs with a copy of a server's data");
  if (flags.report !== undefined) lines.push(fileLine("report", flags.report));
  const options = suggestOptions(only, flags);
  if (options.length > 0) lines.push(...commandLines(commandOf(...words, ...options)));
  return lines;
}

/** The options with which the same command would show more. */
function suggestOptions(only: FileOutcome | undefined, flags: CheckFlags): readonly string[] {
  if (only?.verdict === "violated" && flags.report === undefined) return ["--report", "report.html"];
  const canAddElection =
    (flags.election ?? flags.hashPaths ?? flags.save) === undefined && !flags.given.has("--window");
  const election = canAddElection ? suggestedElection(only?.observations) : undefined;
  return election ?? (flags.verbose === true ? [] : ["--verbose"]);
}

function factLines({ file, read, format, operations, seconds, initial }: FileOutcome): readonly string[] {
  const isPartOfRun = read === undefined && workloadOfRun(dirname(file)) !== undefined;
  return [
    ...(read === undefined ? [] : [`read ${shortPath(read)}`]),
    ...(isPartOfRun
      ? ["this checks only the history; for the whole run:", commandOf("check", dirname(file))]
      : []),
    `${plural(operations, "operation")}, checked in ${seconds.toFixed(3)} s`,
    ...(initial === undefined || format === undefined ? [] : [initialLine(initial, format)]),
  ];
}

const shownEventsMax = 4;

/**
 * A file has no page unless one is asked for, so the terminal shows the events up to the one that cannot be
 * explained.
 */
function lastEvents({ violation }: Verdict): readonly string[] {
  const { events = [], earliest } = violation ?? {};
  const unexplained = events.findIndex(({ index }) => index === earliest?.index);
  const leadingUp = unexplained === -1 ? events : events.slice(0, unexplained + 1);
  return leadingUp.slice(-shownEventsMax).map((event) => {
    const marker = event.index === earliest?.index ? ">" : " ";
    // Control characters from a history must not reach the terminal.
    const text = formatEvent(event, true).replaceAll(/\p{Cc}/gu, "?");
    return cut(`        ${marker} ${text}`, columnsMax);
  });
}
