import { existsSync, readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { sumBy } from "../../checkers/support/collections.ts";
import type { Verdict } from "../../checkers/index.ts";
import { checkedToEnd } from "../../checkers/verdicts/verdict.ts";
import { describeFinding } from "../../checkers/verdicts/sentences/index.ts";
import {
  type Finding,
  type FindingSign,
  type Reproduction,
  type Sign,
  counterOf,
  severities,
} from "../../model/index.ts";
import { runFiles } from "../../results/index.ts";

/** What a run offers as evidence. */
export interface AnalyzedRun {
  readonly directory: string;
  readonly verdicts: readonly Verdict[];
}

/**
 * The sentences in which a run shows the symptom of the defect with this id; undefined if any sign is
 * missing.
 */
export function symptomIn(
  run: AnalyzedRun,
  id: string,
  { shows, quotes }: Pick<Reproduction, "shows" | "quotes">,
): readonly string[] | undefined {
  // `shows` is one sign, or a list of signs that must all occur.
  const sentences = [shows].flat().map((sign) => signIn(run, id, sign));
  if (!sentences.every((sentence) => sentence !== undefined)) return undefined;

  // A quote only illustrates the symptom, so it may be missing.
  const quote = quotes && signIn(run, id, { logs: quotes });
  if (quote !== undefined) sentences.push(quote);
  return [...new Set(sentences)];
}

/**
 * True if a run has a violation that may come from the defect with this id, or may hide it. A violation
 * by another known defect does neither, unless that defect has ended the check.
 */
export function mayShowOrHide(verdicts: readonly Verdict[], id: string): boolean {
  const isWhole = !verdicts.some(({ name }) => name === checkedToEnd);
  const isOfAnother = ({ causedBy, findings = [] }: Verdict): boolean =>
    isWhole && causedBy !== undefined && !findings.some(({ causes }) => causes?.includes(id));
  return verdicts.some((each) => each.verdict === "violated" && !isOfAnother(each));
}

/**
 * A sign is one part of a symptom: a line in a log, a violated property, a count or a finding. Returns the
 * sentence in which the run shows it, if it does.
 */
function signIn({ directory, verdicts }: AnalyzedRun, id: string, sign: Sign): string | undefined {
  if ("logs" in sign) return lineIn(join(directory, runFiles.servers), sign.logs);
  if ("violates" in sign)
    return verdicts.find(({ name, verdict }) => verdict === "violated" && name === sign.violates)?.detail;
  if ("counts" in sign)
    return verdicts.find((verdict) => sumOfCounts(verdict, sign.counts) >= sign.atLeast)?.detail;

  const findings = verdicts.flatMap((verdict) => verdict.findings ?? []);
  const found =
    "finds" in sign
      ? findings.find((finding) => matchesSign(finding, sign))
      : sightingIn(findings, id, sign.causes);
  return found && describeFinding(found);
}

function sumOfCounts({ counts, tolerated }: Verdict, names: readonly string[]): number {
  const all: Record<string, number> = { ...counts, ...tolerated };
  return sumBy(names, (name) => all[name] ?? 0);
}

function sightingIn(
  findings: readonly Finding[],
  id: string,
  mildest: Finding["severity"],
): Finding | undefined {
  // `severities` begins with the worst.
  const isSevere = ({ severity }: Finding): boolean =>
    severities.indexOf(severity) <= severities.indexOf(mildest);
  const sightings = findings.filter(({ causes = [] }) => causes.includes(id));
  const hasHarmFollowed = findings.some((finding) => finding.isUnchecked === true && isSevere(finding));
  return sightings.find(isSevere) ?? (hasHarmFollowed ? sightings[0] : undefined);
}

function matchesSign({ kind, severity, blame, path, zxid = 0 }: Finding, sign: FindingSign): boolean {
  const { finds, serversMin = 0 } = sign;
  if (severity !== "violation" || !finds.includes(kind)) return false;
  if (sign.path !== undefined && sign.path !== path) return false;
  if (sign.counter !== undefined && sign.counter !== counterOf(zxid)) return false;
  // A finding blames either `all` of some servers, or `oneOf` them if it cannot tell which. Only in the first
  // case is the number of servers at fault known, so only then does the minimum apply.
  return "oneOf" in blame || blame.all.length >= serversMin;
}

const quotedCharactersMax = 240;

/** Quotes the first line that matches, from the match on. */
function lineIn(folder: string, pattern: RegExp): string | undefined {
  if (!existsSync(folder)) return undefined;
  for (const server of readdirSync(folder).toSorted()) {
    const path = join(folder, server, "server.log");
    if (!existsSync(path)) continue;
    const lines = readFileSync(path, "utf8").split("\n");
    const line = lines.find((each) => pattern.test(each));
    if (line === undefined) continue;

    const fromMatch = line.slice(line.search(pattern));
    return `${server} logged: ${fromMatch.slice(0, quotedCharactersMax).trim()}`;
  }
  return undefined;
}
