import { expect, test } from "vitest";
import { z } from "zod";
import { nightlyOutput } from "../schemas/testing/index.ts";

test("the JSON Schema of 'nightly --json' is up to date", async () => {
  const generated = JSON.stringify(z.toJSONSchema(nightlyOutput, { io: "output" }), null, 2) + "\n";
  await expect(generated, "run: npx vitest run schemas -u").toMatchFileSnapshot(
    "../schemas/nightly.schema.json",
  );
});
