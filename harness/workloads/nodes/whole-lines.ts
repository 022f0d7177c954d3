import type { Readable } from "node:stream";

/** A longer line is passed on in pieces, so that it cannot fill the memory. */
const lineCharactersMax = 1_000_000;

/**
 * Passes on a program's output in batches of whole lines. A secret that arrives in two pieces could not be
 * redacted.
 */
export function readWholeLines(output: Readable, take: (lines: string) => void): void {
  let rest = "";
  output.setEncoding("utf8").on("data", (text: string) => {
    rest += text;
    const end = rest.length > lineCharactersMax ? rest.length : rest.lastIndexOf("\n") + 1;
    take(rest.slice(0, end));
    rest = rest.slice(end);
  });
  output.on("end", () => take(rest));
}
