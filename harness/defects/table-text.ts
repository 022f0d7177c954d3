import { type DefectRow, type Upgrade, evidenceOfRow } from "./table.ts";

/** With the indentation and the gaps, a line has 100 characters. */
const widths = [18, 19, 37, 18];

/** What `zabcheck defects RELEASE` prints. */
export function releaseLines(release: string, rows: readonly DefectRow[]): readonly string[] {
  return [
    ...section(`Defects of ${release}`, rows, true),
    ...section(`Suspicions about ${release}, which no command reproduces`, rows, false),
    `${release} has ${measured(rows).length} reproduced defects. ${worstOf(rows)}`,
    "",
  ];
}

/** What `zabcheck defects FROM TO` prints. */
export function upgradeLines(from: string, to: string, upgrade: Upgrade): readonly string[] {
  const parts = [
    [`gone in ${to}`, upgrade.fixed],
    [`new in ${to}`, upgrade.new],
    [`in both releases`, upgrade.remaining],
  ] as const;
  const [fixed, added, remaining] = parts.map(([, rows]) => measured(rows).length);
  const [lossesGone, lossesNew, lossesLeft] = parts.map(
    ([, rows]) => measured(rows).filter(({ loses }) => loses === "acknowledged writes").length,
  );
  return [
    ...parts.flatMap(([where, rows]) => section(`Defects ${where}`, rows, true)),
    ...parts.flatMap(([where, rows]) =>
      section(`Suspicions ${where}, which no command reproduces`, rows, false),
    ),
    `From ${from} to ${to}, of the reproduced defects: ${fixed} gone, ${added} new, ${remaining} remaining.`,
    `Of those that lose acknowledged writes: ${lossesGone} gone, ${lossesNew} new, ${lossesLeft} remaining.`,
    "",
  ];
}

function measured(rows: readonly DefectRow[]): readonly DefectRow[] {
  return rows.filter(({ isConfirmed }) => isConfirmed);
}

function worstOf(rows: readonly DefectRow[]): string {
  const [worst] = measured(rows);
  if (worst === undefined) return "";
  const count = measured(rows).filter(({ loses }) => loses === worst.loses).length;
  return `${count} of them can lose ${worst.loses}.`;
}

function section(title: string, all: readonly DefectRow[], isConfirmed: boolean): readonly string[] {
  const rows = all.filter((row) => row.isConfirmed === isConfirmed);
  if (rows.length === 0) return [];
  const titles = isConfirmed
    ? ["", "loses", "when", "runs that show it"]
    : ["", "would lose", "when", "known from"];
  const cells = rows.map((row) => [
    row.issue,
    row.loses,
    `${row.needs}${row.isByDesign === true ? " (by design)" : ""}`,
    evidenceOfRow(row),
  ]);
  return [title, ...[titles, ...cells].flatMap(linesOfRow), ""];
}

function linesOfRow(cells: readonly string[]): readonly string[] {
  const wrapped = cells.map((cell, column) => wrap(cell, widths[column]!));
  return Array.from({ length: Math.max(...wrapped.map(({ length }) => length)) }, (_, line) =>
    `  ${wrapped.map((parts, column) => (parts[line] ?? "").padEnd(widths[column]!)).join("  ")}`.trimEnd(),
  );
}

function wrap(text: string, width: number): readonly string[] {
  return text.match(new RegExp(`\\S.{0,${width - 1}}(?= |$)|\\S+`, "g")) ?? [];
}
