import { it } from "vitest";
import { testSeed } from "../../../model/testing/index.ts";
import { compareSourceModels } from "./testing/source-comparison.ts";

it(`refuses each of 4,000 models in ordinary JavaScript, or agrees with a plain search: seed ${testSeed}`, async () => {
  await compareSourceModels(4000);
});
