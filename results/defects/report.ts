import { z } from "zod";
import { type RunExcerpt, runExcerptSchema } from "./excerpt.ts";

/** What a person has written to explain a defect to ZooKeeper's developers. Servers have the letters of its first reproduction. */
export interface DefectFinding {
  /** The defect's id. */
  readonly id: string;
  /** As the title of an issue. */
  readonly title: string;
  /** At most ten lines. */
  readonly story: readonly string[];
  readonly code: readonly QuotedCode[];
  /** What a fix must do. */
  readonly fix: string;
  /** How likely the trigger is in production. This is a judgement. */
  readonly likelihood: string;
  /** Issues that are close to it. */
  readonly related?: string;
}

/** Lines of ZooKeeper's sources (Apache License 2.0). */
export interface QuotedCode {
  /** Below `org/apache/zookeeper`, without ".java". */
  readonly file: string;
  /** The release at whose tag they were read. */
  readonly release: string;
  readonly firstLine: number;
  /** The line that `says` is about. */
  readonly line: number;
  readonly says: string;
  readonly lines: readonly string[];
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
  ...{ id: z.string(), headline: z.string(), summary: z.string(), command: z.string() },
  ...{ facts: z.array(z.tuple([z.string(), z.string()])), measured: texts, steps: texts },
  finding: z
    .object({
      ...{ id: z.string(), title: z.string(), story: texts, fix: z.string(), likelihood: z.string() },
      code: z.array(
        z.object({
          file: z.string(),
          release: z.string(),
          firstLine: z.int(),
          line: z.int(),
          says: z.string(),
          lines: texts,
        }),
      ),
      related: z.string().exactOptional(),
    })
    .exactOptional(),
  excerpt: runExcerptSchema.exactOptional(),
});
