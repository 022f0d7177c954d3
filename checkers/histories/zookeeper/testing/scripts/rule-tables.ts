import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { type Finding, formatZxid } from "../../../../../model/index.ts";
import type { Verdict } from "../../../../verdicts/verdict.ts";
import { ScriptedHistory } from "./scripted-history.ts";
import { type ScriptWords, parseWords } from "./words.ts";

/** One row of a table. README.md describes its form. */
export interface RuleRow {
  readonly name: string;
  readonly options: ScriptWords;
  readonly steps: readonly string[];
  /** The steps of the legal history beside it. */
  readonly neighbour: readonly string[];
  readonly findings: readonly string[];
  readonly verdicts: readonly string[];
  readonly tolerated: readonly string[];
}

/** Runs the checks that a table is about. */
export type RuleChecker = (history: ScriptedHistory, options: ScriptWords) => readonly Verdict[];

/** The rows of all tables in a folder. */
export function readRules(folder: string): readonly RuleRow[] {
  return readdirSync(folder).flatMap((file) => parseRules(readFileSync(join(folder, file), "utf8")));
}

/** Options before the first row apply to all rows. */
export function parseRules(table: string): readonly RuleRow[] {
  const [head = "", ...rows] = table.split(/^== /m);
  const after = (mark: string, text: string): readonly string[] =>
    [...text.matchAll(new RegExp(`^${mark} (.*)$`, "gm"))].map(([, rest]) => rest!);
  return rows.map((row) => ({
    name: row.slice(0, row.indexOf("\n")),
    options: parseWords([...after("with", head), ...after("with", row)].join(" ")),
    steps: after("[ +]", row),
    neighbour: after("[ -]", row),
    findings: after("!", row),
    verdicts: after("=", row),
    tolerated: after("~", row),
  }));
}

/** The history of some steps, on the release that the options name. */
export function historyFrom(steps: readonly string[], { fields }: ScriptWords): ScriptedHistory {
  return new ScriptedHistory(steps, fields["release"] as string | undefined);
}

/** The fields of all findings, as `!` lines have them. */
export function findingLines(verdicts: readonly Verdict[], history: ScriptedHistory): readonly string[] {
  return verdicts.flatMap(({ name, findings }) =>
    findings!.map((finding) => `${name}: ${findingLine(finding, history)}`),
  );
}

function findingLine(
  { kind, severity, blame, path, zxid, events }: Finding,
  history: ScriptedHistory,
): string {
  const servers = "all" in blame ? blame.all.join(" and ") : blame.oneOf.join(" or ") || "?";
  const steps = new Map<number, string>();
  for (const index of events) {
    const { type, process } = history.events[index]!;
    const step = history.stepNumbers[index]!;
    const half = type === "invoke" ? ">" : "<";
    steps.set(step, steps.has(step) || typeof process === "string" ? `${step}` : `${step}${half}`);
  }
  const parts = [
    `${kind} by ${servers}`,
    severity !== "violation" && severity,
    path,
    zxid !== undefined && `zxid ${formatZxid(zxid).replace(/^1:/, "")}`,
    steps.size > 0 && `steps ${[...steps.values()].join(" ")}`,
  ];
  return parts.filter((part) => typeof part === "string").join(", ");
}

/**
 * The fields of a verdict, as an `=` line has them. Leaves out zeros, and counts that repeat the coverage or
 * the findings.
 */
export function verdictLine({ name, verdict, vacuous, coverage, counts }: Verdict): string {
  const figures = Object.entries({ ...coverage, ...counts }).filter(
    ([what, count]) => count !== 0 && !["checked", "violations", "not checked"].includes(what),
  );
  return [
    `${name}: ${vacuous === true ? `${verdict} vacuously` : verdict}`,
    ...figures.map((pair) => pair.join(" ")),
  ].join(", ");
}
