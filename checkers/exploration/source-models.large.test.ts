import { it } from "vitest";
import { compareSourceModels } from "./testing/source-comparison.ts";

const timeoutMs = 2 * 3_600_000;

it(
  "refuses each of 20,000 models in ordinary JavaScript, or agrees with a plain search",
  { timeout: timeoutMs },
  async () => {
    await compareSourceModels(20_000);
  },
);
