import { isModule } from "../../../model/command-words.ts";

/**
 * For each command that the bundle can serve: whether an argument rules that out. The bundle starts faster.
 * But a user's module must share our modules, and models quote their own source lines.
 */
const needsModules: ReadonlyMap<string | undefined, (word: string, before: string | undefined) => boolean> =
  new Map([
    ["check", (word: string) => word.startsWith("--workload")],
    ["diagnose", () => false],
    [
      "run",
      (word: string, before?: string) =>
        before !== "--results" && (isModule(word.replace(/^-[\w-]*=/, "")) || word.includes("model:")),
    ],
  ]);

export function isBundled(argv: readonly string[]): boolean {
  const rulesOut = needsModules.get(argv[0]);
  return rulesOut !== undefined && !argv.some((word, at) => rulesOut(word, argv[at - 1]));
}
