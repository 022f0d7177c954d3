import { existsSync, readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import type { Verdict } from "../../checkers/index.ts";
import { describeFinding } from "../../checkers/sentences/index.ts";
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
  const found = [shows].flat().map((sign) => signIn(run, id, sign));
  if (!found.every((each) => each !== undefined)) return undefined;
  // A quote only illustrates the symptom, so it may be missing.
  const quoted = quotes && signIn(run, id, { logs: quotes });
  return [...new Set(quoted === undefined ? found : [...found, quoted])];
}

function signIn({ directory, verdicts }: AnalyzedRun, id: string, sign: Sign): string | undefined {
  if ("logs" in sign) return lineIn(join(directory, runFiles.servers), sign.logs);
  if ("violates" in sign)
    return verdicts.find(({ name, verdict }) => verdict === "violated" && name === sign.violates)?.detail;
  if ("counts" in sign)
    return verdicts.find(
      ({ counts = {} }) => sign.counts.reduce((sum, each) => sum + (counts[each] ?? 0), 0) >= sign.atLeast,
    )?.detail;
  const findings = verdicts.flatMap((verdict) => verdict.findings ?? []);
  const found = findings.find((finding) =>
    "finds" in sign ? fits(finding, sign) : isBlamedOn(finding, id, sign.causes),
  );
  return found && describeFinding(found);
}

function isBlamedOn({ causes = [], severity }: Finding, id: string, mildest: Finding["severity"]): boolean {
  // `severities` begins with the worst.
  return causes.includes(id) && severities.indexOf(severity) <= severities.indexOf(mildest);
}

function fits({ kind, severity, blame, path, zxid = 0 }: Finding, sign: FindingSign): boolean {
  const { finds, serversMin = 0 } = sign;
  return (
    severity === "violation" &&
    finds.includes(kind) &&
    (sign.path === undefined || sign.path === path) &&
    (sign.counter === undefined || sign.counter === counterOf(zxid)) &&
    // The minimum applies only if the finding can name all servers at fault.
    ("oneOf" in blame || blame.all.length >= serversMin)
  );
}

const quotedCharactersMax = 240;

/** Quotes the first line that matches, from the match on. */
function lineIn(folder: string, pattern: RegExp): string | undefined {
  for (const server of existsSync(folder) ? readdirSync(folder).toSorted() : []) {
    const path = join(folder, server, "server.log");
    if (!existsSync(path)) continue;
    const lines = readFileSync(path, "utf8").split("\n");
    const line = lines.find((each) => pattern.test(each));
    if (line !== undefined)
      return `${server} logged: ${line.slice(line.search(pattern)).slice(0, quotedCharactersMax).trim()}`;
  }
  return undefined;
}
