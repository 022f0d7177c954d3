import { dirname } from "node:path";
import { obstacleAt } from "../../../checkers/support/outputs.ts";
import { type Verdict, outcomeOf } from "../../../checkers/verdicts/verdict.ts";
import { plural } from "../../../model/plural.ts";
import { cut, formatEvent } from "../../../results/text/index.ts";
import {
  briefObservationLines,
  briefVerdictLines,
  suggestedElection,
  withoutEvidenceLines,
} from "../../io/terminal/brief-verdicts.ts";
import { marked } from "../../io/terminal/marked-lines.ts";
import {
  columnsMax,
  commandLines,
  commandOf,
  fileLine,
  shortPath,
  type TerminalSummary,
  paragraph,
} from "../../io/terminal/summary.ts";
import { allVerdictLines, observationLines } from "../../io/terminal/verdicts.ts";
import type { FileOutcome } from "./file-outcome.ts";
import type { CheckFlags } from "./flags.ts";
import { assumedTypeLine, initialLine } from "./initial-value.ts";
import { readingLine } from "./reading.ts";
import { workloadOfHistory } from "./run-beside.ts";

/** What `zabcheck check` prints at its end. `words` are its arguments, from "check" on. */
export function checkTerminalSummary(
  outcomes: readonly FileOutcome[],
  flags: CheckFlags,
  words: readonly string[],
): TerminalSummary {
  const outcome = outcomeOf(outcomes);
  const holding = outcomes.filter(({ verdict }) => verdict === "holds").length;
  const onlyFile = outcomes.length === 1 ? outcomes[0] : undefined;
  const scope =
    onlyFile === undefined ? `${holding} of ${outcomes.length} files hold` : describeScope(onlyFile);

  return {
    brief: () => linesOfFiles(outcomes, briefLines),
    full: () => linesOfFiles(outcomes, fullLines),
    outcome,
    about: scope + describeWindows(outcomes),
    next: nextSteps(onlyFile, flags, words),
  };
}

/** With several files, each gets a heading. */
function linesOfFiles(
  outcomes: readonly FileOutcome[],
  linesOf: (result: FileOutcome) => readonly string[],
): readonly string[] {
  return outcomes.flatMap((result) => {
    const wasChecked = result.error === undefined;
    const lines = wasChecked ? linesOf(result) : [];
    if (outcomes.length === 1) return lines;
    return [`${result.file}: ${wasChecked ? result.verdict : "not checked"}`, ...lines];
  });
}

function briefLines(result: FileOutcome): readonly string[] {
  return [
    ...factLines(result).flatMap((line) => paragraph(line)),
    ...result.warnings.flatMap((warning) => marked("warning", warning, { linesMax: Infinity })),
    ...briefObservationLines(result.observations),
    ...briefVerdictLines(result.checks, (_, violated) => lastEvents(violated)),
    ...(result.verdict === "holds" ? withoutEvidenceLines(result.withoutEvidence) : []),
  ];
}

function fullLines(result: FileOutcome): readonly string[] {
  return [
    ...factLines(result),
    ...result.warnings.map((warning) => `warning   ${warning}`),
    ...observationLines(result.observations),
    ...allVerdictLines(result.checks),
    ...withoutEvidenceLines(result.withoutEvidence, { isFull: true }),
  ];
}

/** A pass must not read as if it included an election that nobody checked. */
function describeScope({ file, verdict, observations }: FileOutcome): string {
  const hasUncheckedElection = verdict === "holds" && suggestedElection(observations) !== undefined;
  return shortPath(file) + (hasUncheckedElection ? " (ZooKeeper only; the election was not checked)" : "");
}

/** Nor must it read as if a whole capture was compared with itself. All captures share one outcome. */
function describeWindows(outcomes: readonly FileOutcome[]): string {
  const seconds = outcomes.find(({ windowSeconds }) => windowSeconds !== undefined)?.windowSeconds;
  if (seconds === undefined) return "";
  return ` (in windows of ${seconds < 10 ? Number(seconds.toPrecision(2)) : Math.floor(seconds)} s)`;
}

/** `onlyFile` is undefined if several files were checked. */
function nextSteps(
  onlyFile: FileOutcome | undefined,
  flags: CheckFlags,
  words: readonly string[],
): readonly string[] {
  const lines: string[] = [];
  const isUnrefutedCapture = onlyFile?.format === "pcap" && onlyFile.verdict !== "violated";
  // Hashed paths do not match those in a log, so `--logs` would be refused.
  const canAddLogs = flags.logs === undefined && flags.hashPaths === undefined;
  if (isUnrefutedCapture && canAddLogs)
    lines.push("hint:   a capture alone misses many faults; add --logs with a copy of a server's data");
  if (flags.report !== undefined) lines.push(fileLine("report", flags.report));
  const options = suggestOptions(onlyFile, flags);
  // Whatever follows "--" is a file.
  const end = words.includes("--") ? words.indexOf("--") : words.length;
  if (options.length > 0) lines.push(...commandLines(commandOf(...words.toSpliced(end, 0, ...options))));
  return lines;
}

/** The options with which the same command would show more. */
function suggestOptions(onlyFile: FileOutcome | undefined, flags: CheckFlags): readonly string[] {
  const fitting = onlyFile?.initial?.fitting;
  if (fitting !== undefined) return ["--initial", JSON.stringify(fitting)];
  if (onlyFile?.verdict === "violated" && flags.report === undefined) return ["--report", freeReportName()];

  const conflictingFlags = [flags.election, flags.hashPaths, flags.save];
  const canAddElection = conflictingFlags.every((flag) => flag === undefined) && !flags.given.has("--window");
  const electionOptions = suggestedElection(onlyFile?.observations);
  if (canAddElection && electionOptions !== undefined) return electionOptions;

  return flags.verbose === true ? [] : ["--verbose"];
}

/** The user may have a report.html of another kind, which `--report` would refuse. */
function freeReportName(): string {
  return obstacleAt("report.html", "report") === undefined ? "report.html" : "zabcheck-report.html";
}

function factLines(outcome: FileOutcome): readonly string[] {
  const { file, read, format, operations, seconds, initial, reading, assumedType } = outcome;
  const lines: string[] = [];
  if (read !== undefined) lines.push(`read ${shortPath(read)}`);
  // The user has named a history inside a run's directory, and may expect that the whole run is checked.
  const isPartOfRun = read === undefined && workloadOfHistory(file) !== undefined;
  if (isPartOfRun)
    lines.push("this checks only the history; for the whole run:", commandOf("check", dirname(file)));

  lines.push(`${plural(operations, "operation")}, checked in ${seconds.toFixed(3)} s`);
  if (assumedType !== undefined) lines.push(assumedTypeLine(assumedType));
  if (reading !== undefined) lines.push(readingLine(reading));
  if (initial !== undefined && format !== undefined) lines.push(initialLine(initial, format));
  return lines;
}

const shownEventsMax = 4;

/**
 * The last few events of a violation, up to the first response that cannot be explained, which gets a ">".
 * They are printed because `check` writes no report unless the user asks for one.
 */
function lastEvents(verdict: Verdict | undefined): readonly string[] {
  const { events = [], earliest } = verdict?.violation ?? {};
  const unexplained = events.findIndex(({ index }) => index === earliest?.index);
  const leadingUp = unexplained === -1 ? events : events.slice(0, unexplained + 1);
  return leadingUp.slice(-shownEventsMax).map((event) => {
    const marker = event.index === earliest?.index ? ">" : " ";
    // Control characters from a history must not reach the terminal.
    const text = formatEvent(event, true).replaceAll(/\p{Cc}/gu, "?");
    return cut(`        ${marker} ${text}`, columnsMax);
  });
}
