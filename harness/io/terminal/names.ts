/** A longer list would bury the guess. */
const namesBesideGuessMax = 30;

/** "did you mean ...?", and the list of names. */
export function hintOfNames(name: string, names: readonly string[]): string {
  const close = nearest(name, names);
  const all = `there are: ${names.join(", ")}`;
  if (close === undefined) return all;
  const guess = `did you mean '${close}'?`;
  return names.length > namesBesideGuessMax ? guess : `${guess} ${all}`;
}

/** Shorter words are part of too many names. */
const partLengthMin = 3;

/**
 * The name that the user most likely meant: one with a typo, then one that was shortened, then a similar one.
 */
export function nearest(name: string, names: readonly string[]): string | undefined {
  const typed = name.toLowerCase();
  const ranked = names
    .map((candidate) => ({ candidate, distance: editDistance(typed, candidate.toLowerCase()) }))
    .toSorted((a, b) => a.distance - b.distance);

  const withTypo = ranked.find(({ distance }) => distance <= 1);
  if (withTypo !== undefined) return withTypo.candidate;

  const shortened = ranked.find(({ candidate }) => candidate.toLowerCase().includes(typed));
  if (shortened !== undefined && typed.length >= partLengthMin) return shortened.candidate;

  return ranked.find(({ distance }) => distance <= typed.length / 2)?.candidate;
}

/** Levenshtein distance, in which a swap of two neighbours is one edit (optimal string alignment). */
function editDistance(a: string, b: string): number {
  const table: number[][] = [];
  /** The distance between the first `i` letters of `a` and the first `j` letters of `b`. */
  const distance = (i: number, j: number): number => table[i]![j]!;

  const computeDistance = (i: number, j: number): number => {
    if (i === 0 || j === 0) return i + j;
    const deletion = distance(i - 1, j) + 1;
    const insertion = distance(i, j - 1) + 1;
    const substitution = distance(i - 1, j - 1) + (a[i - 1] === b[j - 1] ? 0 : 1);
    const withoutSwap = Math.min(deletion, insertion, substitution);

    const areLastTwoSwapped = a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
    return areLastTwoSwapped ? Math.min(withoutSwap, distance(i - 2, j - 2) + 1) : withoutSwap;
  };

  for (let i = 0; i <= a.length; i++) {
    const row: number[] = [];
    table.push(row);
    for (let j = 0; j <= b.length; j++) row.push(computeDistance(i, j));
  }
  return distance(a.length, b.length);
}

/** `./models.js#lock` names one export of a file. A folder may have a `#` in its name, too. */
export function splitModuleName(name: string): {
  readonly file: string;
  readonly wanted: string | undefined;
} {
  const [, file = name, wanted] = /^(.*)#([^#/\\.]*)$/.exec(name) ?? [];
  return { file, wanted };
}
