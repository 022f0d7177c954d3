import { firstAtLeast, firstThat } from "../../../../checkers/ascending.ts";
import type { OperationTable } from "../../../columns/operation-table.ts";
import { chunksOf } from "./file-parts.ts";

/** Each byte becomes one character, so that positions in the text are positions in the file. */
const bytewise = new TextDecoder("latin1");

/** Where the lines of the operations begin in the file. */
export type LinePlaces = Pick<OperationTable, "count" | "invokedAt" | "completedAt">;

/** The operations whose request or answer contains this text, as rows in ascending order. */
export async function findText(
  url: string,
  text: string,
  places: LinePlaces,
): Promise<Int32Array<ArrayBuffer>> {
  // The text as the file has it: with the escapes of JSON, in UTF-8.
  const wanted = bytewise.decode(new TextEncoder().encode(JSON.stringify(text).slice(1, -1)));
  const lineStarts: number[] = [];
  let unfinishedLine = "";
  let position = 0;
  const search = (lines: string): void => {
    for (const start of matchingLines(lines, wanted)) lineStarts.push(position + start);
    position += lines.length;
  };
  for await (const chunk of chunksOf(await fetch(url, { cache: "no-cache" }))) {
    const part = unfinishedLine + bytewise.decode(chunk);
    const end = part.lastIndexOf("\n") + 1;
    search(part.slice(0, end));
    unfinishedLine = part.slice(end);
  }
  search(unfinishedLine);

  const rows = lineStarts.map(rowFinder(places)).filter((row) => row !== -1);
  return Int32Array.from(new Set(rows)).sort();
}

/** The starts of the lines that contain the text in or after their value. Names of fields do not count. */
function* matchingLines(lines: string, wanted: string): Generator<number> {
  let match = lines.indexOf(wanted);
  while (match !== -1) {
    const lineStart = lines.lastIndexOf("\n", match) + 1;
    const valueStart = lines.indexOf('"value":', lineStart);
    if (valueStart === -1) return;
    if (match <= valueStart || isName(lines, match + wanted.length)) {
      match = lines.indexOf(wanted, Math.max(match + 1, valueStart));
      continue;
    }
    yield lineStart;
    const lineEnd = lines.indexOf("\n", match);
    if (lineEnd === -1) return;
    match = lines.indexOf(wanted, lineEnd + 1);
  }
}

/** True if this is within the name of a field. */
function isName(text: string, at: number): boolean {
  const quote = text.indexOf('"', at);
  return text[quote - 1] !== "\\" && text[quote + 1] === ":";
}

/** Finds the operation whose invocation or completion has its line at a byte; -1 if there is none. */
function rowFinder({ count, invokedAt, completedAt }: LinePlaces): (byte: number) => number {
  const byCompletion = Int32Array.from({ length: count }, (_, row) => row).sort(
    (a, b) => completedAt[a]! - completedAt[b]!,
  );
  return (byte) => {
    const row = firstAtLeast(invokedAt, byte);
    if (invokedAt[row] === byte) return row;
    const place = firstThat(count, (each) => completedAt[byCompletion[each]!]! >= byte);
    const completed = byCompletion[place];
    return completed !== undefined && completedAt[completed] === byte ? completed : -1;
  };
}
