import { firstAtLeast } from "../../../../model/ascending.ts";
import type { OperationTable } from "../../../columns/operation-table.ts";
import { chunksOf } from "./file-parts.ts";

/** Each byte becomes one character, so that positions in the text are positions in the file. */
const bytewise = new TextDecoder("latin1");

/** Where the lines of the operations begin in the file. */
export type LineOffsets = Pick<OperationTable, "count" | "invokedAt" | "completedAt">;

/** The operations whose request or answer contains this text, as rows in ascending order. */
export async function findText(
  url: string,
  text: string,
  offsets: LineOffsets,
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

  const rows = lineStarts.map(rowFinder(offsets)).filter((row) => row !== undefined);
  return Int32Array.from(new Set(rows)).sort();
}

/**
 * The starts of the lines that contain the text in or after their value. Names of fields do not count. So in
 *
 *     {"index":7,"f":"getData","value":{"path":"/a"},"server":"s1"}
 *
 * it finds "/a" and "s1", but neither "getData" nor "path". It jumps from match to match, and does not split
 * the text into lines.
 */
function* matchingLines(lines: string, wanted: string): Generator<number> {
  let match = lines.indexOf(wanted);
  while (match !== -1) {
    const lineStart = lines.lastIndexOf("\n", match) + 1;
    const valueStart = lines.indexOf('"value":', lineStart);
    if (valueStart === -1) return;
    const isBeforeValue = match <= valueStart;
    if (isBeforeValue || isName(lines, match + wanted.length)) {
      match = lines.indexOf(wanted, Math.max(match + 1, valueStart));
      continue;
    }
    yield lineStart;
    // One match is enough, so the search continues in the next line.
    const lineEnd = lines.indexOf("\n", match);
    if (lineEnd === -1) return;
    match = lines.indexOf(wanted, lineEnd + 1);
  }
}

/** True if this position is within the name of a field: the next quote ends a string, and a colon follows. */
function isName(text: string, at: number): boolean {
  const quote = text.indexOf('"', at);
  return text[quote - 1] !== "\\" && text[quote + 1] === ":";
}

/** Returns a function that finds the operation whose invocation or completion has its line at a byte. */
function rowFinder({ count, invokedAt, completedAt }: LineOffsets): (byte: number) => number | undefined {
  // The rows are in the order of their invocations. A binary search for completions needs their own order.
  const rowsByCompletion = Int32Array.from({ length: count }, (_, row) => row);
  rowsByCompletion.sort((a, b) => completedAt[a]! - completedAt[b]!);
  const sortedCompletions = Float64Array.from(rowsByCompletion, (row) => completedAt[row]!);

  return (byte) => {
    const row = firstAtLeast(invokedAt, byte);
    if (invokedAt[row] === byte) return row;
    const rank = firstAtLeast(sortedCompletions, byte);
    return sortedCompletions[rank] === byte ? rowsByCompletion[rank] : undefined;
  };
}
