import { existsSync } from "node:fs";
import { isModule } from "../../../model/command-words.ts";

type Words = readonly string[];

/**
 * For each command that the bundle can serve: whether its arguments allow that. The bundle starts faster. But a
 * user's module must share our modules, and models quote their own source lines.
 */
const allowsBundle: ReadonlyMap<string | undefined, (words: Words) => boolean> = new Map([
  ["check", (words: Words) => !words.some((word) => word.startsWith("--workload"))],
  ["defects", () => true],
  ["diagnose", () => true],
  ["explore", listsModels],
  // The file of a plan may name modules.
  ["nightly", (words: Words) => words.includes("--print") && !words.some((word) => existsSync(word))],
  ["run", (words: Words) => !words.some((word, at) => words[at - 1] !== "--results" && namesCode(word))],
]);

/** Whether `explore` with these arguments only lists the models. */
export function listsModels(words: Words): boolean {
  return words.length === 0 || (words.length === 1 && words[0] === "--json");
}

function namesCode(word: string): boolean {
  return isModule(word.replace(/^-[\w-]*=/, "")) || word.includes("model:");
}

export function isBundled([command, ...words]: Words): boolean {
  return allowsBundle.get(command)?.(words) === true;
}
