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
  const eachFile = (linesOf: (one: FileOutcome) => readonly string[]): readonly string[] =>
    checked.flatMap((one) => [
      ...(checked.length === 1
        ? []
        : [`${one.file}: ${one.error === undefined ? one.verdict : "not checked"}`]),
      ...(one.error === undefined ? linesOf(one) : []),
    ]);
  const holding = checked.filter(({ verdict }) => verdict === "holds").length;
  const [only] = checked.length === 1 ? checked : [];
  const wantsPage = outcome === "violated" && only !== undefined && flags.report === undefined;
  const election =
    (flags.election ?? flags.hashPaths ?? flags.save) === undefined && !flags.given.has("--window")
      ? suggestedElection(only?.observations)
      : undefined;
  const more = wantsPage
    ? ["--report", "report.html"]
    : (election ?? (flags.verbose === true ? [] : ["--verbose"]));
  return {
    brief: () =>
      eachFile((one) => [
        ...factLines(one).flatMap((line) => wrap("", line)),
        ...one.warnings.flatMap((warning) => marked("warning", warning, Infinity)),
        ...briefObservationLines(one.observations),
        ...briefVerdictLines(one.checks, lastEvents),
      ]),
    full: () =>
      eachFile((one) => [
        ...factLines(one),
        ...one.warnings.map((warning) => `warning   ${warning}`),
        ...observationLines(one.observations),
        ...allVerdictLines(one.checks),
      ]),
    outcome,
    about: only === undefined ? `${holding} of ${checked.length} files hold` : shortPath(only.file),
    next: [
      ...(only?.format === "pcap" && outcome !== "violated" && (flags.logs ?? flags.hashPaths) === undefined
        ? ["hint:   a capture alone misses many faults; add --logs with a copy of a server's data"]
        : []),
      ...(flags.report === undefined ? [] : [fileLine("report", flags.report)]),
      ...(more.length === 0 ? [] : commandLines(commandOf(...words, ...more))),
    ],
  };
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

/** A file has no page unless one is asked for, so the terminal shows the events up to the one that cannot be explained. */
function lastEvents({ violation }: Verdict): readonly string[] {
  const { events = [], earliest } = violation ?? {};
  const end = events.findIndex(({ index }) => index === earliest?.index) + 1 || events.length;
  return events
    .slice(Math.max(0, end - 4), end)
    .map((event) =>
      cut(
        `        ${event.index === earliest?.index ? ">" : " "} ${formatEvent(event, true).replaceAll(/\p{Cc}/gu, "?")}`,
        columnsMax,
      ),
    );
}
