import { z } from "zod";

/** A fault or a check that a run has left out, because its machine cannot do it. */
export interface MachineLimit {
  readonly name: string;
  readonly reason: string;
}

export const machineLimitsSchema: z.ZodType<readonly MachineLimit[]> = z
  .array(z.object({ name: z.string(), reason: z.string() }))
  .describe("faults and checks that were left out, because the machine cannot do them");
