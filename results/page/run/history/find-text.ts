import { type CitedValues, hasCitedValues } from "./cited-values.ts";
import { chunksOf, parseEvent } from "./file-parts.ts";

/** Each byte becomes one character, so that positions in the text are positions in the file. */
const bytewise = new TextDecoder("latin1");
const lineFeed = 0x0a;

/** The bytes at which the lines with a text or with these values begin. */
export async function findText(url: string, sought: string | CitedValues): Promise<readonly number[]> {
  const lineStarts: number[] = [];
  let position = 0;
  for await (const bytes of wholeLines(url)) {
    const starts =
      typeof sought === "string"
        ? matchingLines(bytewise.decode(bytes), asInFile(sought))
        : linesWithValues(bytes, sought);
    for (const start of starts) lineStarts.push(position + start);
    position += bytes.length;
  }

  return lineStarts;
}

/** The file, in parts that end with a line. */
async function* wholeLines(url: string): AsyncGenerator<Uint8Array> {
  let unfinishedLine: Uint8Array = new Uint8Array();
  for await (const chunk of chunksOf(await fetch(url, { cache: "no-cache" }))) {
    const part = new Uint8Array(unfinishedLine.length + chunk.length);
    part.set(unfinishedLine);
    part.set(chunk, unfinishedLine.length);
    const end = part.lastIndexOf(lineFeed) + 1;
    yield part.subarray(0, end);
    unfinishedLine = part.subarray(end);
  }
  yield unfinishedLine;
}

/** With the escapes of JSON, in UTF-8. */
function asInFile(text: string): string {
  return bytewise.decode(new TextEncoder().encode(JSON.stringify(text).slice(1, -1)));
}

/** The starts of the lines that have these values. Only those with the operation's name are parsed. */
function* linesWithValues(bytes: Uint8Array, cited: CitedValues): Generator<number> {
  const name = `"${asInFile(cited.f)}"`;
  let start = 0;
  for (const line of bytewise.decode(bytes).split("\n")) {
    const event = line.includes(name) && parseEvent(bytes.subarray(start, start + line.length));
    if (typeof event === "object" && hasCitedValues(event, cited)) yield start;
    start += line.length + 1;
  }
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
