import { z } from "zod";
import type { LogPattern } from "../../../checkers/index.ts";
import { InputError } from "../../../model/index.ts";
import { fields, firstIssue, readList } from "../../io/files/json-file.ts";

/** A pattern in the form in which users write it. */
export type WrittenLogPattern = {
  readonly pattern: string;
  readonly verdict: LogPattern["verdict"];
  readonly summary?: string;
  readonly issue?: string;
};

const hint =
  'expected a list such as [{ "pattern": "Too many connections", "verdict": "violated", "summary": "..." }]';

/** Also used for plans. */
export const logPatternsSchema: z.ZodType<readonly WrittenLogPattern[]> = z
  .array(
    fields({
      pattern: z.string().min(1).refine(isExpression, "expected a regular expression"),
      verdict: z.enum(["violated", "known-defect", "unknown", "holds"]),
      summary: z.string().exactOptional(),
      issue: z.string().min(1).exactOptional(),
    }).refine(
      ({ verdict, issue }) => verdict !== "known-defect" || issue !== undefined,
      'a known defect has a name: add "issue": "ZOOKEEPER-1234"',
    ),
  )
  .max(1000);

/**
 * Reads patterns for servers' logs: the list itself, as a value or as JSON, or a file with it. Throws
 * InputError.
 */
export function readLogPatterns(given: unknown): readonly WrittenLogPattern[] {
  const { value, where } = readList(given, "--log-patterns", hint);
  const parsed = logPatternsSchema.safeParse(value);
  if (parsed.success) return parsed.data;
  throw new InputError(`${where}: ${firstIssue(parsed.error)}`, hint);
}

export function compilePatterns(patterns: readonly WrittenLogPattern[]): readonly LogPattern[] {
  return patterns.map(({ pattern, ...rest }) => ({ pattern: new RegExp(pattern), ...rest }));
}

function isExpression(pattern: string): boolean {
  try {
    "".search(pattern);
    return true;
  } catch {
    return false;
  }
}
