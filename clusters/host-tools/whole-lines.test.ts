import { Readable } from "node:stream";
import { finished } from "node:stream/promises";
import { expect, test } from "vitest";
import { readWholeLines } from "./whole-lines.ts";

async function batchesOf(text: string, chunkBytes: number): Promise<readonly string[]> {
  const bytes = Buffer.from(text);
  const starts = Array.from({ length: Math.ceil(bytes.length / chunkBytes) }, (_, at) => at * chunkBytes);
  const output = Readable.from(starts.map((start) => bytes.subarray(start, start + chunkBytes)));
  const batches: string[] = [];
  readWholeLines(output, (lines) => batches.push(lines));
  await finished(output);
  return batches;
}

test("a line arrives whole, wherever the chunks end", async () => {
  expect(await batchesOf("é=1\n\nb\nrest", 1)).toEqual(["é=1\n", "\n", "b\n", "rest"]);
});

test("a very long line arrives in pieces, and loses no character", async () => {
  const text = `${"é".repeat(1_200_000)}\nnext\n`;
  const batches = await batchesOf(text, 65_535);
  expect(batches.join("") === text).toBe(true);
  expect(Math.max(...batches.map((batch) => Buffer.byteLength(batch)))).toBeLessThan(1_000_010);
});
