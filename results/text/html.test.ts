import * as fc from "fast-check";
import { expect, test } from "vitest";
import { markup } from "./html.ts";

test("the template escapes any text", async () => {
  await fc.assert(
    fc.property(fc.string({ unit: "binary" }), (text) => {
      expect(markup`<p title="${text}">${text}</p>`.text).not.toMatch(/<(?!\/?p[ >])|"[^"]*"[^>]*"/);
    }),
  );
});
