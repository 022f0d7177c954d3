import { basename } from "node:path";
import type { Diagnosis } from "../../../checkers/index.ts";
import { isDiskFile } from "../../../clusters/index.ts";
import { formatLoggedZxid, parseZxid } from "../../../model/index.ts";
import { briefVerdictLines, namesLine } from "../../terminal/brief-verdicts.ts";
import { wrap } from "../../terminal/summary.ts";
import { allVerdictLines } from "../../terminal/verdicts.ts";
import type { GivenFiles } from "./given-files.ts";

const timelineMax = 20;
const warningsMax = 20;
const startCells = { yes: "disk loads", no: "NO", unknown: "unknown" };

/** What is wrong and what to do about it, within the width of the screen. */
export function briefDiagnosisLines(diagnosis: Diagnosis, { unread }: GivenFiles): readonly string[] {
  const { summary, remedies, checks } = diagnosis;
  return [
    ...wrap("", summary),
    "",
    ...table(serverTable(diagnosis)),
    "",
    ...briefVerdictLines(checks),
    ...namesLine(
      "not read",
      "",
      unread.map(({ file }) => ({ name: file })),
    ),
    ...section(
      "Before you change anything",
      cautions(diagnosis).flatMap((caution) => wrap("  ", caution)),
    ),
    ...stepLines(diagnosis),
    ...section(
      "Remedies",
      remedies.flatMap((remedy) => wrap("  ", remedy)),
    ),
  ];
}

/** What an operator must know before a repair; empty if nothing was found wrong, or if the steps say it. */
export function cautions({ checks, steps }: Diagnosis): readonly string[] {
  if (steps.length > 0 || checks.every(({ verdict }) => verdict === "holds")) return [];
  return ["Keep a backup of every disk. Any of them may have writes that the others lack."];
}

function stepLines({ steps }: Diagnosis): readonly string[] {
  return section(
    "What to do",
    steps.flatMap(({ text }, at) => wrap(`  ${at + 1}. `, text)),
  );
}

function section(title: string, lines: readonly string[]): readonly string[] {
  return lines.length === 0 ? [] : ["", title, ...lines];
}

/** The whole diagnosis. `isWhole`: with every event of the timeline. */
export function diagnosisLines(
  diagnosis: Diagnosis,
  { files, unread }: GivenFiles,
  isWhole: boolean,
): readonly string[] {
  const { summary, remedies, checks, differences, timeline } = diagnosis;
  const indented = (title: string, lines: readonly string[]): readonly string[] =>
    section(
      title,
      lines.map((line) => `  ${line}`),
    );
  const recent = isWhole ? timeline : timeline.slice(-timelineMax);
  const warnings = isWhole ? diagnosis.warnings : diagnosis.warnings.slice(0, warningsMax);

  return [
    summary,
    "",
    ...table(serverTable(diagnosis)),
    ...indented("Before you change anything", cautions(diagnosis)),
    ...stepLines(diagnosis),
    ...indented("Remedies", remedies),
    "",
    ...allVerdictLines(checks),
    ...indented("Znodes that differ", differences),
    ...indented(
      warnings.length < diagnosis.warnings.length
        ? `${warnings.length} of ${diagnosis.warnings.length} groups of warnings (--timeline shows all)`
        : "Warnings",
      warnings.length === 0 ? [] : table([warningColumns, ...warningRows(warnings)]),
    ),
    ...indented(
      recent.length < timeline.length
        ? `The last ${recent.length} of ${timeline.length} events (--timeline shows all)`
        : "Timeline",
      table(timelineRows(recent)),
    ),
    ...indented("Files", table([...files].map(([name, paths]) => [name, describeFiles(paths)]))),
    ...indented(
      "Not read",
      unread.map(({ file, reason }) => `${file}: ${reason}`),
    ),
  ];
}

/** Counts the files of a disk, and names the others. */
function describeFiles(paths: readonly string[]): string {
  const ofDisk = paths.filter((path) => isDiskFile(path) || basename(path) === "myid");
  const others = paths.filter((path) => !ofDisk.includes(path));
  if (ofDisk.length === 0) return others.join(", ");
  const folders = new Set(ofDisk.filter(isDiskFile).map((path) => path.replace(/\/?[^/]*$/, "") || "."));
  return [`${ofDisk.length} files in ${[...folders].join(" and ")}`, ...others].join(", ");
}

/** The first row has the names of the columns. */
export function serverTable({ overview }: Diagnosis): readonly (readonly string[])[] {
  return [
    ["server", "id", "epoch", "acceptedEpoch", "last zxid", "znodes", "last role", "will it start"],
    ...overview.map(
      ({ name, id, currentEpoch, acceptedEpoch, lastZxid, znodes, lastRole, starts, release }) =>
        [
          name,
          id,
          currentEpoch,
          acceptedEpoch,
          lastZxid && formatLoggedZxid(parseZxid(lastZxid)),
          znodes,
          lastRole,
          starts && `${startCells[starts]} (${release})`,
        ].map((cell) => String(cell ?? "-")),
    ),
  ];
}

export function timelineRows(timeline: Diagnosis["timeline"]): readonly (readonly string[])[] {
  return timeline.map(({ timeMs, server, text }) => [formatTime(timeMs), server, text.slice(0, 160)]);
}

export const warningColumns: readonly string[] = ["count", "first", "last", "servers", "warning"];

export function warningRows(warnings: Diagnosis["warnings"]): readonly (readonly string[])[] {
  return warnings.map(({ count, firstMs, lastMs, servers, quote }) => [
    String(count),
    formatTime(firstMs),
    formatTime(lastMs),
    servers.join(","),
    quote,
  ]);
}

function formatTime(timeMs: number | undefined): string {
  return timeMs === undefined ? "-" : new Date(timeMs).toISOString().replace("T", " ").slice(0, -1);
}

function table(rows: readonly (readonly string[])[]): readonly string[] {
  const widths = (rows[0] ?? []).map((_, column) => Math.max(...rows.map((row) => row[column]!.length)));
  return rows.map((row) =>
    row
      .map((cell, column) => cell.padEnd(widths[column]!))
      .join("  ")
      .trimEnd(),
  );
}
