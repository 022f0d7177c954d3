import { readdirSync, statSync } from "node:fs";
import { basename, resolve } from "node:path";
import { packagePath } from "../../clusters/index.ts";
import { InputError } from "../../model/index.ts";

/**
 * A *mutant* is a file of Byteman rules that seeds a bug into a server. Returns the mutants that a list
 * names, and all built-in ones by default. Throws InputError.
 */
export function findMutants(list: string | undefined): readonly string[] {
  const builtIn = rulesIn(packagePath("harness/nightly/mutants/rules"));
  const files = list === undefined ? builtIn : list.split(",").flatMap((word) => filesNamed(word, builtIn));
  const unique = [...new Set(files)];
  const duplicate = unique.map(mutantName).find((name, index, all) => all.indexOf(name) < index);
  if (duplicate !== undefined)
    throw new InputError(`--mutants: two files have the name '${duplicate}'`, "rename one of them");
  return unique;
}

/** `word` is a file, a folder, or the beginning of built-in names. Throws InputError if it names nothing. */
function filesNamed(word: string, builtIn: readonly string[]): readonly string[] {
  const entry = statSync(word, { throwIfNoEntry: false });
  if (entry !== undefined && !entry.isDirectory()) return [resolve(word)];
  // Every name begins with the empty word, which a stray comma gives.
  const isNamed = (path: string): boolean => word !== "" && basename(path).startsWith(word);
  const files = entry === undefined ? builtIn.filter(isNamed) : rulesIn(word);
  if (files.length > 0) return files;
  throw new InputError(
    `unknown mutant '${word}'`,
    "expected a .btm file, a folder of them, or a built-in one such as m07",
  );
}

function rulesIn(folder: string): readonly string[] {
  return readdirSync(folder)
    .filter((name) => name.endsWith(".btm"))
    .toSorted()
    .map((name) => resolve(folder, name));
}

/** A mutant is named after its file. */
export function mutantName(rules: string): string {
  return basename(rules, ".btm");
}

/** The file of one mutant, by its path or its built-in name. Throws InputError. */
export function findMutant(word: string): string {
  if (/[./]/.test(word)) return word;
  const files = findMutants(word);
  if (files.length > 1)
    throw new InputError(
      `'${word}' names ${files.length} mutants`,
      `give one, such as ${mutantName(files[0]!)}`,
    );
  return files[0]!;
}
