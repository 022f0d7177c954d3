import { it } from "vitest";
import { compareSourceModels } from "./testing/source-comparison.ts";

it("refuses a model in ordinary JavaScript, or agrees with a plain search", async () => {
  await compareSourceModels(60);
});
