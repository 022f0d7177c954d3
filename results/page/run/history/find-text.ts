import { firstAtLeast, firstThat } from "../../../../checkers/ascending.ts";
import type { OperationTable } from "../../../columns/operation-table.ts";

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
  const wanted = bytewise.decode(new TextEncoder().encode(JSON.stringify(text).slice(1, -1)));
  const body = (await fetch(url, { cache: "no-cache" })).body;
  const found = new Set<number>();
  const rowAt = rowFinder(places);
  let rest = "";
  let position = 0;
  const search = (lines: string): void => {
    for (let at = lines.indexOf(wanted); at !== -1;) {
      const start = lines.lastIndexOf("\n", at) + 1;
      const value = lines.indexOf('"value":', start);
      if (value !== -1 && at > value && !isName(lines, at + wanted.length)) {
        const row = rowAt(position + start);
        if (row !== -1) found.add(row);
        at = lines.indexOf("\n", at);
        if (at === -1) break;
      }
      at = lines.indexOf(wanted, Math.max(at + 1, at < value ? value : 0));
    }
  };
  const reader = body?.getReader();
  while (reader !== undefined) {
    const { done, value } = await reader.read();
    if (done) break;
    const part = rest + bytewise.decode(value);
    const end = part.lastIndexOf("\n") + 1;
    search(part.slice(0, end));
    position += end;
    rest = part.slice(end);
  }
  search(rest);
  return Int32Array.from(found).sort();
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
