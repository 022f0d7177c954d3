import { z } from "zod";

/** A failure that a systematic search has confirmed, and that stands for all of its kind. */
export interface SearchFailure {
  /** The first incident of its run. */
  readonly title: string;
  readonly summary: string;
  readonly checks: readonly string[];
  /** Its scenario, and the faults that were added to it. */
  readonly scenario: string;
  readonly faults: readonly string[];
  /** How many trials have failed in this way. */
  readonly trials: number;
  /** The name of its run's directory, which is beside that of the search. */
  readonly run: string;
}

/** What `--faults systematic` has tried. The stored run is one of its trials. */
export type SearchRecord = {
  /** A trial is `missed` if its fault waited for a packet that did not come again. */
  readonly [trials in "scenarios" | "singles" | "pairs"]: Readonly<Record<"tried" | "missed" | "of", number>>;
} & {
  /** The time that the whole plan needs; null if too little was tried to tell. */
  readonly estimatedMs: number | null;
  readonly hasAllPairs: boolean;
  readonly copies: number;
  /** Over all trials that passed, so the contract allows these overlaps and exits. */
  readonly sums: Readonly<Record<"claims" | "tokens" | "overlaps" | "longestOverlapMs" | "exits", number>> & {
    /** Only for `membership` and `configuration`: how often a copy has caught up. */
    readonly catchUps?: number;
  };
  /** Trials that failed, but not with fresh processes of the program. */
  readonly unconfirmed: number;
  /** Trials that were repeated because the machine had disturbed them. Absent if there are none. */
  readonly disturbed?: number;
  /** The scenario of the stored run, and the faults that were added to it. */
  readonly scenario: string;
  readonly faults: readonly string[];
  /** With `--continue`: one failure of each kind. The first is that of the stored run. */
  readonly failures?: readonly SearchFailure[];
};

const count = z.int().nonnegative();
const share = z.object({ tried: count, missed: count, of: count });
const texts = z.array(z.string());

export const searchSchema: z.ZodType<SearchRecord> = z
  .object({
    scenarios: share,
    singles: share,
    pairs: share,
    estimatedMs: count.nullable(),
    hasAllPairs: z.boolean(),
    copies: count,
    sums: z.object({
      claims: count,
      tokens: count,
      overlaps: count,
      longestOverlapMs: count,
      exits: count,
      catchUps: count.exactOptional(),
    }),
    unconfirmed: count,
    disturbed: count.exactOptional(),
    scenario: z.string(),
    faults: texts,
    failures: z
      .array(
        z.object({
          title: z.string(),
          summary: z.string(),
          checks: texts,
          scenario: z.string(),
          faults: texts,
          trials: count,
          run: z.string().describe("the name of its run's directory, which is beside that of the search"),
        }),
      )
      .describe("with --continue: one confirmed failure of each kind")
      .exactOptional(),
  })
  .describe("what systematic faults have tried");
