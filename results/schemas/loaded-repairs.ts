import { z } from "zod";
import type { LoadedRepairs } from "../../model/index.ts";

export const loadedRepairsSchema: z.ZodType<LoadedRepairs> = z.object({
  loaded: z.array(z.string()).describe("the defects, and the user's files, whose repairs the servers had"),
  unfit: z
    .array(z.object({ name: z.string(), reason: z.string() }))
    .describe("left out, because a rule did not fit"),
});
