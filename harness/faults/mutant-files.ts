import { readdirSync, statSync } from "node:fs";
import { basename, resolve } from "node:path";
import { packagePath } from "../../clusters/index.ts";
import { InputError } from "../../model/index.ts";

/**
 * The files of rules that a list names: files, folders, or the beginnings of built-in names. Throws
 * InputError.
 */
export function findMutants(list: string | undefined): readonly string[] {
  const rulesIn = (folder: string): readonly string[] =>
    readdirSync(folder)
      .filter((name) => name.endsWith(".btm"))
      .toSorted()
      .map((name) => resolve(folder, name));
  const builtIn = rulesIn(packagePath("harness/nightly/mutants/rules"));
  // Without a list, the empty prefix selects all built-in mutants.
  const files = (list?.split(",") ?? [""]).flatMap((word) => {
    const given = statSync(word, { throwIfNoEntry: false });
    let found: readonly string[];
    if (given === undefined) found = builtIn.filter((path) => basename(path).startsWith(word));
    else found = given.isDirectory() ? rulesIn(word) : [resolve(word)];
    if (found.length === 0)
      throw new InputError(
        `unknown mutant '${word}'`,
        "expected a .btm file, a folder of them, or a built-in one such as m07",
      );
    return found;
  });
  const unique = [...new Set(files)];
  const duplicate = unique.map(mutantName).find((name, index, all) => all.indexOf(name) < index);
  if (duplicate !== undefined)
    throw new InputError(`--mutants: two files have the name '${duplicate}'`, "rename one of them");
  return unique;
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
