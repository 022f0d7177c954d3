import { existsSync, readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import type { Verdict } from "../../checkers/index.ts";
import type { Reproduction, Sign } from "../../model/index.ts";
import { runFiles } from "../../results/index.ts";

/** What a run offers as evidence. */
export interface JudgedRun {
  readonly directory: string;
  readonly verdicts: readonly Verdict[];
}

/** The sentences in which a run shows the symptom of the defect with this id; undefined if any sign is missing. */
export function symptomIn(
  run: JudgedRun,
  id: string,
  shows: Reproduction["shows"],
): readonly string[] | undefined {
  const found = [shows].flat().map((sign) => signIn(run, id, sign));
  return found.every((each) => each !== undefined) ? [...new Set(found)] : undefined;
}

function signIn({ directory, verdicts }: JudgedRun, id: string, sign: Sign): string | undefined {
  if ("logs" in sign) return lineIn(join(directory, runFiles.servers), sign.logs);
  return verdicts.find(({ name, verdict, detail, issues = [], counts = {} }) => {
    if ("violates" in sign)
      return verdict === "violated" && name === sign.violates && (sign.saying?.test(detail) ?? true);
    if ("counts" in sign)
      return sign.counts.reduce((sum, each) => sum + (counts[each] ?? 0), 0) >= sign.atLeast;
    return (verdict === sign.namedBy || verdict === "violated") && issues.some(({ issue }) => issue === id);
  })?.detail;
}

const quotedCharactersMax = 240;

/** Quotes the first line that matches, from the match on. */
function lineIn(folder: string, pattern: RegExp): string | undefined {
  for (const server of existsSync(folder) ? readdirSync(folder).toSorted() : []) {
    const path = join(folder, server, "server.log");
    const line = existsSync(path)
      ? readFileSync(path, "utf8")
          .split("\n")
          .find((each) => pattern.test(each))
      : undefined;
    if (line !== undefined)
      return `${server} logged: ${line.slice(line.search(pattern)).slice(0, quotedCharactersMax).trim()}`;
  }
  return undefined;
}
