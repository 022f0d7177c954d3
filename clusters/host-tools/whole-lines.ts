import type { Readable } from "node:stream";
import { StringDecoder } from "node:string_decoder";
import { LineSplitter } from "../../model/history/index.ts";

const lineBytesMax = 1_000_000;

/**
 * Passes on a program's output in batches of whole lines, each with its line feed. A secret that arrives in two
 * pieces could not be redacted. Only the last batch can lack the line feed, and the pieces of a line that would
 * otherwise fill the memory.
 */
export function readWholeLines(output: Readable, take: (lines: string) => void): void {
  const decoder = new StringDecoder("utf8");
  const splitter: LineSplitter = new LineSplitter(lineBytesMax, {
    lines: (bytes) => take(`${decoder.end(bytes)}\n`),
    tooLong: () => take(decoder.write(splitter.takeRest())),
  });
  output.on("data", (chunk: Buffer) => splitter.write(chunk));
  output.on("end", () => take(decoder.end(splitter.takeRest())));
}
