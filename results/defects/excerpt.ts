import { z } from "zod";

/**
 * The evidence of one run about a defect. Servers have the letters of its schedule. Zxids read
 * "epoch:counter".
 */
export interface RunExcerpt {
  /** The release, or the setting. */
  readonly on: string;
  /** One sentence for each sign of the defect. */
  readonly symptom: readonly string[];
  /** The steps and the messages between the servers, in order of time. */
  readonly timeline: readonly ExcerptEntry[];
  /** What each server has on its disk at the end. */
  readonly servers: readonly FinalDisk[];
}

export interface ExcerptEntry {
  /** Since the start of the workload. */
  readonly seconds: number;
  /** "L → A" for messages; absent for a step. */
  readonly link?: string;
  readonly text: string;
}

export interface FinalDisk {
  /** "L (s3)". */
  readonly server: string;
  /** The zxids in its transaction log: "1:1 to 1:7, 2:1". */
  readonly log: string;
  /** The zxids in the names of its snapshots. */
  readonly snapshots: string;
  /** "accepted 2, current 2". */
  readonly epochs: string;
}

export const runExcerptSchema: z.ZodType<RunExcerpt> = z.object({
  on: z.string(),
  symptom: z.array(z.string()),
  timeline: z.array(z.object({ seconds: z.number(), link: z.string().exactOptional(), text: z.string() })),
  servers: z.array(
    z.object({ server: z.string(), log: z.string(), snapshots: z.string(), epochs: z.string() }),
  ),
});
