import * as fc from "fast-check";
import { expect, test } from "vitest";
import { LineSplitter } from "./line-splitter.ts";

function split(chunks: readonly string[], bytesMax: number) {
  const lines: string[] = [];
  let tooLong = 0;
  const splitter = new LineSplitter(bytesMax, {
    lines: (bytes) => lines.push(...new TextDecoder().decode(bytes).split("\n")),
    tooLong: () => tooLong++,
  });
  for (const chunk of chunks) {
    const bytes = new TextEncoder().encode(chunk);
    splitter.write(bytes);
    bytes.fill(0);
  }
  return { lines: [...lines, new TextDecoder().decode(splitter.takeRest())], tooLong };
}

test("chunks may end anywhere, and may be overwritten", async () => {
  await fc.assert(
    fc.property(fc.array(fc.string({ unit: fc.constantFrom("a", "é", "\n") })), (chunks) => {
      expect(split(chunks, 1000)).toEqual({ lines: chunks.join("").split("\n"), tooLong: 0 });
    }),
  );
});

test("a line beyond the limit is reported and cut", () => {
  expect(split(["ab", "c\nd"], 3)).toEqual({ lines: ["abc", "d"], tooLong: 0 });
  expect(split(["ab", "cd\ne"], 3)).toEqual({ lines: ["abc", "e"], tooLong: 1 });
});
