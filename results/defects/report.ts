import { z } from "zod";
import { type RunExcerpt, runExcerptSchema } from "./excerpt.ts";

/**
 * Explains a defect to ZooKeeper's developers. Servers have the letters of its
 * first reproduction.
 */
export interface DefectFinding {
  /** The defect's id. */
  readonly id: string;
  /** As the title of an issue. */
  readonly title: string;
  /** At most ten lines. */
  readonly narrative: readonly string[];
  readonly places: readonly SourcePlace[];
  /** What a fix must do. */
  readonly fix: string;
  /** How likely the trigger is in production. This is an analysis. */
  readonly likelihood: string;
}

/**
 * A line of ZooKeeper's sources. Reports link to it and never quote it: this project contains only what we
 * wrote.
 */
export interface SourcePlace {
  /** Below `org/apache/zookeeper`, without ".java". */
  readonly file: string;
  readonly method: string;
  /** The release at whose tag it was read. */
  readonly release: string;
  readonly line: number;
  /** What goes wrong there, in our own words. */
  readonly says: string;
}

/** All that the page and the Markdown file of a defect show. */
export interface DefectReport {
  readonly id: string;
  /** "Reproduced on 3.9.3, not on 3.9.4." */
  readonly headline: string;
  readonly summary: string;
  /** Pairs such as "loses", "acknowledged writes". */
  readonly facts: readonly (readonly [name: string, value: string])[];
  readonly command: string;
  /** One sentence for each series of runs. */
  readonly measured: readonly string[];
  /** The schedule. Decisive steps say so. */
  readonly steps: readonly string[];
  readonly finding?: DefectFinding;
  readonly excerpt?: RunExcerpt;
}

const texts = z.array(z.string());

export const defectReportSchema: z.ZodType<DefectReport> = z.object({
  id: z.string(),
  headline: z.string(),
  summary: z.string(),
  command: z.string(),
  facts: z.array(z.tuple([z.string(), z.string()])),
  measured: texts,
  steps: texts,
  finding: z
    .object({
      id: z.string(),
      title: z.string(),
      narrative: texts,
      fix: z.string(),
      likelihood: z.string(),
      places: z.array(
        z.object({
          file: z.string(),
          method: z.string(),
          release: z.string(),
          line: z.int(),
          says: z.string(),
        }),
      ),
    })
    .exactOptional(),
  excerpt: runExcerptSchema.exactOptional(),
});
