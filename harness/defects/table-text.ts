import { serverDefect } from "../../model/index.ts";
import { isMeasuredOn } from "./ranges.ts";
import { type DefectRow, type DefectCategory, type Upgrade, evidenceOfRow, rowsOf } from "./table.ts";

/** Of the columns for issue, impact, trigger and evidence. With the gaps, a line has 100 characters. */
const widths = [18, 19, 37, 18];

/** In the order of their sections. */
const categories: readonly DefectCategory[] = ["defect", "harmless", "unconfirmed"];

/** `where` is "of 3.9.6", "gone in 3.9.6" and so on. */
const sectionTitles: Readonly<Record<DefectCategory, (where: string) => string>> = {
  defect: (where) => `Defects ${where}`,
  harmless: (where) => `Harmless behaviour ${where}, which is not counted`,
  unconfirmed: (where) => `Unconfirmed defects ${where}, which no command reproduces`,
};

/** What `zabcheck defects RELEASE` prints: a section for each category of defects, and a summary. */
export function releaseLines(release: string, rows: readonly DefectRow[]): readonly string[] {
  return [
    ...categories.flatMap((category) => section(category, `of ${release}`, rows)),
    `${release} has ${reproduced(rows).length} reproduced defects. ${worstOf(rows)}`,
    ...inferenceLines(rows, [release]),
    "",
  ];
}

/** What `zabcheck defects FROM TO` prints: the gone, new and remaining rows by category, and a summary. */
export function upgradeLines(from: string, to: string, upgrade: Upgrade): readonly string[] {
  const parts = [
    { where: `gone in ${to}`, rows: upgrade.fixed },
    { where: `new in ${to}`, rows: upgrade.new },
    { where: "in both releases", rows: upgrade.remaining },
  ];
  const describeCounts = (count: (rows: readonly DefectRow[]) => number): string =>
    `${count(upgrade.fixed)} gone, ${count(upgrade.new)} new, ${count(upgrade.remaining)} remaining`;
  const countDefects = (rows: readonly DefectRow[]): number => reproduced(rows).length;
  const countLosses = (rows: readonly DefectRow[]): number =>
    reproduced(rows).filter(({ impact }) => impact === "lost writes").length;
  const allRows = parts.flatMap(({ rows }) => rows);

  const lines: string[] = [];
  for (const category of categories)
    for (const { where, rows } of parts) lines.push(...section(category, where, rows));
  return [
    ...lines,
    `From ${from} to ${to}, of the reproduced defects: ${describeCounts(countDefects)}.`,
    `Of those that lose acknowledged writes: ${describeCounts(countLosses)}.`,
    ...inferenceLines(allRows, [from, to]),
    "",
  ];
}

function reproduced(rows: readonly DefectRow[]): readonly DefectRow[] {
  return rowsOf("defect", rows);
}

/** Says how many of the defects were measured on all these releases, unless all of them were. */
function inferenceLines(rows: readonly DefectRow[], releases: readonly string[]): readonly string[] {
  const allRows = reproduced(rows);
  const measuredRows = allRows.filter(({ issue }) =>
    releases.every((each) => isMeasuredOn(each, serverDefect(issue)!)),
  );
  if (measuredRows.length === allRows.length) return [];
  const share = `${measuredRows.length} of ${allRows.length}`;
  return [
    `Measured on ${releases.join(" and ")}: ${share}. The others are inferred from issues and sources.`,
  ];
}

/** The rows must be sorted, the worst first. */
function worstOf(rows: readonly DefectRow[]): string {
  const [worst] = reproduced(rows);
  if (worst === undefined) return "";
  const count = reproduced(rows).filter(({ impact }) => impact === worst.impact).length;
  return `The worst impact, of ${count} of them: ${worst.impact}.`;
}

/**
 * The rows of one category, if there are any:
 *
 *     Defects of 3.9.3
 *                       impact       trigger                runs that show it
 *       ZOOKEEPER-4925  lost writes  a text that wraps      9 of 10 on 3.9.3
 *                                    within its column
 */
function section(category: DefectCategory, where: string, allRows: readonly DefectRow[]): readonly string[] {
  const rows = rowsOf(category, allRows);
  if (rows.length === 0) return [];
  const headings =
    category !== "unconfirmed"
      ? ["", "impact", "trigger", "runs that show it"]
      : ["", "expected impact", "trigger", "known from"];
  const cells = rows.map((row) => [
    row.issue,
    row.impact,
    [
      row.needs,
      ...(row.isByDesign === true ? ["(by design)"] : []),
      ...(category === "unconfirmed" && row.harmless !== undefined ? ["(harmless)"] : []),
    ].join(" "),
    evidenceOfRow(row),
  ]);
  return [sectionTitles[category](where), ...linesOfRow(headings), ...cells.flatMap(linesOfRow), ""];
}

/** Each cell wraps within its column, so a row is as high as its highest cell. */
function linesOfRow(cells: readonly string[]): readonly string[] {
  const linesByCell = cells.map((cell, column) => wrap(cell, widths[column]!));
  const height = Math.max(...linesByCell.map((lines) => lines.length));
  return Array.from({ length: height }, (_, index) => {
    const parts = linesByCell.map((lines, column) => (lines[index] ?? "").padEnd(widths[column]!));
    return `  ${parts.join("  ")}`.trimEnd();
  });
}

/** Each line is the longest text that fits and ends before a space, or else one word that is too long. */
function wrap(text: string, width: number): readonly string[] {
  return text.match(new RegExp(`\\S.{0,${width - 1}}(?= |$)|\\S+`, "g")) ?? [];
}
