import type { Corruption } from "./draw.ts";
import type { Judgements } from "./measure.ts";
import type { EvidenceName } from "./views.ts";

export interface JudgedCorruption extends Corruption {
  readonly judgements: Judgements;
}

export function isFound({ judgements }: JudgedCorruption, evidence: EvidenceName): boolean {
  return judgements.get(evidence)?.outcome === "violated";
}

export const legend: string = [
  "logs:      the corruptions that the logs expose. The shares are of these.",
  "unexposed: the others. Some of them are legal behaviour.",
  "elsewhere: the unexposed ones that another evidence found. Each is a miss with logs, or a false alarm.",
].join("\n");

/** A table with a row for each name that `rowOf` gives, and one for all. */
export function tableOf(
  all: readonly JudgedCorruption[],
  evidences: readonly EvidenceName[],
  rowOf: (corruption: Corruption) => string,
): string {
  const others = evidences.filter((evidence) => evidence !== "logs");
  const rows = [["", "made", "logs", ...others, "unexposed", "elsewhere"]];
  for (const name of new Set(all.map(rowOf).sort())) {
    const corruptions = all.filter((each) => rowOf(each) === name);
    rows.push([name, ...cellsOf(corruptions, others)]);
  }
  rows.push(["all", ...cellsOf(all, others)]);

  const pad = (cell: string, column: number): string => {
    const width = Math.max(...rows.map((row) => row[column]!.length));
    return column === 0 ? cell.padEnd(width) : cell.padStart(width);
  };
  return rows.map((row) => row.map(pad).join("  ")).join("\n");
}

function cellsOf(made: readonly JudgedCorruption[], others: readonly EvidenceName[]): readonly string[] {
  const exposed = made.filter((each) => isFound(each, "logs"));
  const unexposed = made.filter((each) => !isFound(each, "logs"));
  const elsewhere = unexposed.filter((each) => others.some((evidence) => isFound(each, evidence)));
  const shares = others.map((evidence) => {
    const judged = exposed.filter(({ judgements }) => judgements.has(evidence));
    if (judged.length === 0) return "-";
    const found = judged.filter((each) => isFound(each, evidence)).length;
    const percent = ((100 * found) / judged.length).toFixed(1);
    return `${found}/${judged.length} ${percent.padStart(5)}%`;
  });
  return [made.length, exposed.length, ...shares, unexposed.length, elsewhere.length].map(String);
}

export function describeCorruption(corruption: JudgedCorruption): string {
  const { number, recording, event, kind, message, field, before, after, judgements } = corruption;
  return [
    `#${number} ${recording.name} event ${event.index}`,
    kind,
    message,
    [...judgements].map(([evidence, { outcome }]) => `${evidence}=${outcome}`).join(" "),
    `${field}: ${JSON.stringify(before)} -> ${JSON.stringify(after)}`,
  ].join(" | ");
}
