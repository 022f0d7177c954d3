/** "did you mean ...?", and the list of names. */
export function hintOfNames(name: string, names: readonly string[]): string {
  const close = nearest(name, names);
  const all = `there are: ${names.join(", ")}`;
  return close === undefined ? all : `did you mean '${close}'? ${all}`;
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
  const best =
    ranked.find(({ distance }) => distance <= 1) ??
    ranked.find(
      ({ candidate }) => typed.length >= partLengthMin && candidate.toLowerCase().includes(typed),
    ) ??
    ranked.find(({ distance }) => distance <= typed.length / 2);
  return best?.candidate;
}

/** Levenshtein distance, in which a swap of two neighbours is one edit (optimal string alignment). */
function editDistance(a: string, b: string): number {
  const rows = [Array.from({ length: b.length + 1 }, (_, j) => j)];
  for (let i = 1; i <= a.length; i++) {
    const above = rows[i - 1]!;
    const row = [i];
    for (let j = 1; j <= b.length; j++) {
      const substitution = above[j - 1]! + (a[i - 1] === b[j - 1] ? 0 : 1);
      const isSwap = a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
      const swap = isSwap ? rows[i - 2]![j - 2]! + 1 : Infinity;
      row.push(Math.min(substitution, swap, above[j]! + 1, row[j - 1]! + 1));
    }
    rows.push(row);
  }
  return rows[a.length]![b.length]!;
}

/** Whether a word names a module, such as `./my-model.js`, rather than something built in. */
export function isModule(word: string): boolean {
  return /[./\\]/.test(word) && !word.startsWith("-");
}
