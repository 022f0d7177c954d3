import { type PathRow, rowHead } from "../../../checkers/models/index.ts";
import { columnsMax } from "../../io/terminal/summary.ts";

/** The width of "11-14. " */
const headWidth = 7;

/**
 * The server or client that takes the step with this number; undefined for a step that needs its own line.
 */
type FindActor = (step: number) => string | undefined;

/** One printed line: a single row, or several consecutive steps. */
interface Line {
  readonly first: PathRow;
  readonly last: PathRow;
  readonly text: string;
}

/**
 * Shortens a printed path. Consecutive steps of the same actor share a line, as far as they fit:
 *
 *     4. s2 logs 1:2       becomes      4-5. s2 logs 1:2; s2 commits 1:2
 *     5. s2 commits 1:2
 */
export function joinSteps(
  rows: readonly PathRow[],
  findActor: FindActor,
): readonly (readonly [head: string, text: string])[] {
  const lines: Line[] = [];
  for (const row of rows) {
    const previous = lines.at(-1);
    const joined = previous && tryAppend(previous, row, findActor);
    if (joined === undefined) lines.push({ first: row, last: row, text: row.text });
    else lines[lines.length - 1] = joined;
  }

  // A range is wider than a single number, so the other heads are indented to line up with it.
  const indent = lines.length < rows.length ? "  " : "";
  return lines.map((line) => [formatHead(line, indent), line.text]);
}

/** The line with the row appended; undefined if the row must begin a new line. */
function tryAppend({ first, last, text }: Line, row: PathRow, findActor: FindActor): Line | undefined {
  if (last.kind !== "step" || row.kind !== "step" || row.number !== last.number + 1) return undefined;
  const actor = findActor(row.number);
  if (actor === undefined || actor !== findActor(last.number)) return undefined;

  const joinedText = `${text}; ${row.text}`;
  return headWidth + joinedText.length <= columnsMax ? { first, last: row, text: joinedText } : undefined;
}

function formatHead({ first, last }: Line, indent: string): string {
  const isRange = first !== last && first.kind === "step" && last.kind === "step";
  return isRange ? `${first.number}-${last.number}. `.padStart(headWidth) : indent + rowHead(first);
}
