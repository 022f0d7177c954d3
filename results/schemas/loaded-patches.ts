import { z } from "zod";
import type { LoadedPatches } from "../../model/index.ts";

export const loadedPatchesSchema: z.ZodType<LoadedPatches> = z.object({
  loaded: z.array(z.string()).describe("the defects, and the user's files, whose patches the servers had"),
  unfit: z
    .array(z.object({ name: z.string(), reason: z.string() }))
    .describe("left out, because a rule did not fit, or could hide a change of the build"),
});
