import { basename, dirname } from "node:path";
import type { Diagnosis } from "../../../checkers/index.ts";
import { isDiskFile } from "../../../clusters/index.ts";
import { formatLoggedZxid, parseZxid, plural, servingRoles } from "../../../model/index.ts";
import { briefVerdictLines } from "../../io/terminal/brief-verdicts.ts";
import { marked, namesLine } from "../../io/terminal/marked-lines.ts";
import { wrap, paragraph } from "../../io/terminal/summary.ts";
import { allVerdictLines } from "../../io/terminal/verdicts.ts";
import type { GivenFiles } from "./given-files.ts";
import { describeTree, treeTables } from "./tree-tables.ts";

const timelineMax = 20;
const historyMax = 6;
const warningsMax = 20;
const observedMax = 3;
const treeRowsMax = 3;
const eventCharactersMax = 160;
const startCells = { yes: "disk loads", no: "NO", unknown: "unknown" };

/**
 * What is wrong and what to do about it, within the width of the screen. It begins like this:
 *
 *     8 transactions are missing: zk1 lacks 1:33 to 1:40, which zk2 and zk3 logged.
 *
 *     server  id  epoch  acceptedEpoch  last zxid           znodes  last role  will it start
 *     zk1     1   3      3              3:23 (0x300000017)  25      follower   disk loads (3.9.3)
 *
 * The verdicts and the advice follow. A section without lines is left out.
 */
export function briefDiagnosisLines(
  diagnosis: Diagnosis,
  { servers, files, unread }: GivenFiles,
): readonly string[] {
  const { summary, remedies, checks } = diagnosis;
  const unreadNames = unread.map(({ file }) => ({ name: file }));
  return [
    ...paragraph(summary),
    "",
    ...table(serverTable(diagnosis)),
    ...stoppingLines(diagnosis),
    "",
    ...briefVerdictLines(checks),
    ...observedLines(diagnosis),
    ...namesLine("not read", "", unreadNames),
    ...treeSection(diagnosis, treeRowsMax),
    ...historySection(diagnosis.timeline),
    ...wrappedSection("Before you change anything", cautions(diagnosis)),
    ...stepLines(diagnosis),
    ...wrappedSection("Remedies", remedies),
    ...(files.size === 0 || servers.some(({ disk }) => disk !== undefined) ? [] : collectingLines),
  ];
}

/** Which servers can be stopped, as sentences. Those that do not serve anyway are left out. */
export function stoppingSentences({ stopping, overview }: Diagnosis): readonly string[] {
  if (stopping === undefined) return [];
  const roleOf = (server: string): string => overview.find(({ name }) => name === server)?.lastRole ?? "";
  const serving = stopping.servers.filter(({ name }) => servingRoles.some((role) => role === roleOf(name)));
  const sentence = (answer: string, beginning: string): readonly string[] => {
    const names = serving
      .filter(({ canStop }) => canStop === answer)
      .map(({ name }) => (answer === "yes" && roleOf(name) === "leader" ? `${name} (the leader)` : name));
    return names.length === 0 ? [] : [`${beginning}: ${names.join(", ")}.`];
  };
  return [
    ...sentence("yes", "Any one of these"),
    ...sentence("no", "Not these"),
    ...sentence("unknown", "Unknown"),
    stopping.basis,
  ];
}

export const stoppingTitle = "What can be stopped now without losing the quorum";

function stoppingLines(diagnosis: Diagnosis): readonly string[] {
  return wrappedSection(stoppingTitle, stoppingSentences(diagnosis));
}

function observedLines({ observed }: Diagnosis): readonly string[] {
  const shown = observed.slice(0, observedMax);
  const omitted = observed.length - shown.length;
  const rest =
    omitted === 0 ? [] : [`${plural(omitted, "more group")} of unusual warnings (--timeline shows all)`];
  return [...shown, ...rest].flatMap((text) => marked("observed", text, { linesMax: 2 }));
}

const collectingLines = indentedSection(
  "To collect the rest, for each server (docs/diagnose.md has Docker and Kubernetes)",
  [
    "mkdir zk1 && ssh zk1 tar -C /var/lib/zookeeper -cf - . | tar -C zk1 -xf -",
    "ssh zk1 journalctl -u zookeeper > zk1/zookeeper.log; echo srvr | nc zk1 2181 > zk1/srvr.txt",
    "zabcheck diagnose zk1 zk2 zk3",
  ],
);

function treeSection({ tree }: Diagnosis, rowsMax: number): readonly string[] {
  if (tree === undefined) return [];
  const tables = treeTables(tree).flatMap(({ name, columns, rows }) => [
    name,
    ...table([columns, ...rows.slice(0, rowsMax)]).map((line) => `  ${line}`),
  ]);
  return indentedSection(describeTree(tree), tables);
}

function historySection(timeline: Diagnosis["timeline"]): readonly string[] {
  const notable = timeline.filter(({ isNotable }) => isNotable);
  const title =
    notable.length > historyMax ? `What happened last (${historyMax} of ${notable.length})` : "What happened";
  return section(
    title,
    notable
      .slice(-historyMax)
      .flatMap(({ timeMs, server, text }) =>
        wrap(`  ${formatTime(timeMs)}  ${server} `, text, { linesMax: 1 }),
      ),
  );
}

/** What an operator must know before a repair; empty if nothing was found wrong, or if the steps say it. */
export function cautions({ checks, steps }: Diagnosis): readonly string[] {
  // Responses alone suggest no repair.
  const hasFiles = checks.some(({ name }) => name === "server-logs" || name === "logs-readable");
  if (steps.length > 0 || !hasFiles || checks.every(({ verdict }) => verdict === "holds")) return [];
  return ["Keep a backup of every disk. Any of them may have writes that the others lack."];
}

function stepLines({ steps }: Diagnosis): readonly string[] {
  return section(
    "What to do",
    steps.flatMap(({ text }, index) => wrap(`  ${index + 1}. `, text)),
  );
}

function wrappedSection(title: string, paragraphs: readonly string[]): readonly string[] {
  const lines = paragraphs.flatMap((text) => wrap("  ", text));
  return section(title, lines);
}

function section(title: string, lines: readonly string[]): readonly string[] {
  return lines.length === 0 ? [] : ["", title, ...lines];
}

/**
 * The diagnosis for `--verbose`. The warnings and the timeline are cut short unless `showsAllRows` is set.
 */
export function diagnosisLines(
  diagnosis: Diagnosis,
  { files, unread }: GivenFiles,
  showsAllRows: boolean,
): readonly string[] {
  const { summary, remedies, checks, differences, timeline, warnings } = diagnosis;
  const fileRows = [...files].map(([server, paths]) => [server, describeFiles(paths)]);
  const unreadLines = unread.map(({ file, reason }) => `${file}: ${reason}`);

  return [
    summary,
    "",
    ...table(serverTable(diagnosis)),
    ...stoppingLines(diagnosis),
    ...indentedSection("What is missing", diagnosis.extent),
    ...indentedSection("Before you change anything", cautions(diagnosis)),
    ...stepLines(diagnosis),
    ...indentedSection("Remedies", remedies),
    "",
    ...allVerdictLines(checks),
    ...observedLines(diagnosis),
    ...indentedSection("Znodes that differ", differences),
    ...treeSection(diagnosis, Infinity),
    ...warningsSection(warnings, showsAllRows ? Infinity : warningsMax),
    ...timelineSection(timeline, showsAllRows ? Infinity : timelineMax),
    ...indentedSection("Files", table(fileRows)),
    ...indentedSection("Not read", unreadLines),
  ];
}

function indentedSection(title: string, lines: readonly string[]): readonly string[] {
  return section(
    title,
    lines.map((line) => `  ${line}`),
  );
}

function warningsSection(warnings: Diagnosis["warnings"], rowsMax: number): readonly string[] {
  if (warnings.length === 0) return [];
  const title =
    warnings.length > rowsMax
      ? `${rowsMax} of ${warnings.length} groups of warnings (--timeline shows all)`
      : "Warnings";
  return indentedSection(title, table([warningColumns, ...warningRows(warnings.slice(0, rowsMax))]));
}

function timelineSection(timeline: Diagnosis["timeline"], rowsMax: number): readonly string[] {
  const title =
    timeline.length > rowsMax
      ? `The last ${rowsMax} of ${timeline.length} events (--timeline shows all)`
      : "Timeline";
  return indentedSection(title, table(timelineRows(timeline.slice(-rowsMax))));
}

/** Counts the files of a disk, and names the others. */
function describeFiles(paths: readonly string[]): string {
  const ofDisk = paths.filter((path) => isDiskFile(path) || basename(path) === "myid");
  const others = paths.filter((path) => !ofDisk.includes(path));
  if (ofDisk.length === 0) return others.join(", ");
  const folders = new Set(ofDisk.filter(isDiskFile).map((path) => dirname(path)));
  return [`${ofDisk.length} files in ${[...folders].join(" and ")}`, ...others].join(", ");
}

/** The first row has the names of the columns. */
export function serverTable({ overview }: Diagnosis): readonly (readonly string[])[] {
  const header = [
    "server",
    "id",
    "epoch",
    "acceptedEpoch",
    "last zxid",
    "znodes",
    "last role",
    "will it start",
  ];
  return [header, ...overview.map(serverRow)];
}

/** A value that the server's files do not show is printed as "-". */
function serverRow(server: Diagnosis["overview"][number]): readonly string[] {
  const { name, id, currentEpoch, acceptedEpoch, lastZxid, znodes, lastRole, starts, release } = server;
  const zxidCell = lastZxid && formatLoggedZxid(parseZxid(lastZxid));
  const startCell = starts && `${startCells[starts]} (${release})`;
  const cells = [name, id, currentEpoch, acceptedEpoch, zxidCell, znodes, lastRole, startCell];
  return cells.map((cell) => String(cell ?? "-"));
}

export function timelineRows(timeline: Diagnosis["timeline"]): readonly (readonly string[])[] {
  return timeline.map(({ timeMs, server, text }) => [
    formatTime(timeMs),
    server,
    text.slice(0, eventCharactersMax),
  ]);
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

/** "2024-05-01 12:00:00.000" */
function formatTime(timeMs: number | undefined): string {
  return timeMs === undefined ? "-" : new Date(timeMs).toISOString().replace("T", " ").slice(0, -1);
}

/** Pads each column to its widest cell. All rows must have the same number of cells. */
function table(rows: readonly (readonly string[])[]): readonly string[] {
  const widths = (rows[0] ?? []).map((_, column) => Math.max(...rows.map((row) => row[column]!.length)));
  return rows.map((row) =>
    row
      .map((cell, column) => cell.padEnd(widths[column]!))
      .join("  ")
      .trimEnd(),
  );
}
