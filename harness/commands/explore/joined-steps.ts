import { type PathRow, rowHead } from "../../../checkers/exploration/index.ts";
import { columnsMax } from "../../terminal/summary.ts";

/** The width of "11-14. " */
const headWidth = 7;

/**
 * Joins steps in a row that one server or client takes, as far as they fit on a line: "4-5. s2 logs 1:2; s2 commits 1:2".
 * `actorOf` takes a step's number, and returns undefined for a step that needs its own line.
 */
export function joinSteps(
  rows: readonly PathRow[],
  actorOf: (step: number) => string | undefined,
): readonly (readonly [head: string, text: string])[] {
  const joined: { readonly first: PathRow; last?: number; text: string }[] = [];
  for (const row of rows) {
    const open = joined.at(-1);
    const text = `${open?.text}; ${row.text}`;
    if (row.kind !== "step") joined.push({ first: row, text: row.text });
    else if (
      open?.last === row.number - 1 &&
      actorOf(row.number) !== undefined &&
      actorOf(row.number) === actorOf(open.last) &&
      headWidth + text.length <= columnsMax
    )
      Object.assign(open, { last: row.number, text });
    else joined.push({ first: row, last: row.number, text: row.text });
  }
  const margin = joined.length === rows.length ? "" : "  ";
  return joined.map(({ first, last, text }) =>
    first.kind === "step" && first.number !== last
      ? [`${first.number}-${last}. `.padStart(headWidth), text]
      : [margin + rowHead(first), text],
  );
}
