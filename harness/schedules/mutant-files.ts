import { existsSync, readdirSync, statSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { packagePath } from "../../clusters/index.ts";
import { InputError } from "../../model/index.ts";

const builtInFolder = (): string => packagePath("harness/nightly/mutants/rules");

/**
 * A *mutant* is a file of Byteman rules that seeds a bug into a server. Returns the mutants that a list
 * names. By default, these are the built-in ones that belong to no set. Throws InputError.
 */
export function findMutants(list: string | undefined): readonly string[] {
  const files = list === undefined ? rulesIn(builtInFolder()) : list.split(",").flatMap(filesNamed);
  const unique = [...new Set(files)];
  const duplicate = unique.map(mutantName).find((name, index, all) => all.indexOf(name) < index);
  if (duplicate !== undefined)
    throw new InputError(`--mutants: two files have the name '${duplicate}'`, "rename one of them");
  return unique;
}

/** `word` is a file, a folder, or names built-in mutants. Throws InputError if it names nothing. */
function filesNamed(word: string): readonly string[] {
  const own = filesAt(word);
  const files = own.length > 0 ? own : builtInNamed(word);
  if (files.length > 0) return files;
  throw new InputError(
    `unknown mutant '${word}'`,
    "expected a .btm file, a folder of them, a built-in one such as m07, or the set real",
  );
}

/** Empty for a folder without rules, so that a folder of results cannot hide a built-in name. */
function filesAt(path: string): readonly string[] {
  const entry = statSync(path, { throwIfNoEntry: false });
  if (entry === undefined) return [];
  return entry.isDirectory() ? rulesIn(path) : [resolve(path)];
}

/** `word` is the name of a set, which is a folder of built-in mutants, or the beginning of their names. */
function builtInNamed(word: string): readonly string[] {
  const entries = readdirSync(builtInFolder(), { withFileTypes: true });
  const sets = entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);
  if (sets.includes(word)) return rulesIn(join(builtInFolder(), word));
  const all = ["", ...sets.toSorted()].flatMap((set) => rulesIn(join(builtInFolder(), set)));
  // Every name begins with the empty word, which a stray comma gives.
  return all.filter((path) => word !== "" && basename(path).startsWith(word));
}

/**
 * The mutants of the set `real` that a list names, and that are not known to harm anybody. What the list
 * gives by its path is the user's own choice, and needs no witness.
 */
export function lackingWitness(list: string | undefined): readonly string[] {
  const byPath = (list?.split(",") ?? []).flatMap(filesAt);
  const real = builtInNamed("real");
  return findMutants(list).filter(
    (file) => real.includes(file) && !byPath.includes(file) && !existsSync(witnessFileOf(file)),
  );
}

export function witnessFileOf(rules: string): string {
  return rules.replace(/\.btm$/, ".json");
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
