/** "did you mean ...?", and the list of names. */
export function hintOfNames(name: string, names: readonly string[]): string {
  const close = nearest(name, names);
  const all = `there are: ${names.join(", ")}`;
  return close === undefined ? all : `did you mean '${close}'? ${all}`;
}

/** The name with the smallest edit distance, if it is close enough. */
export function nearest(name: string, names: readonly string[]): string | undefined {
  let best: string | undefined;
  let bestDistance = Math.max(1, Math.floor(name.length / 2)) + 1;
  for (const candidate of names) {
    const distance = editDistance(name, candidate);
    if (distance < bestDistance) [best, bestDistance] = [candidate, distance];
  }
  return best;
}

/** Levenshtein distance by rows (Wagner & Fischer 1974). */
function editDistance(a: string, b: string): number {
  let row = Array.from({ length: b.length + 1 }, (_, j) => j);
  for (let i = 1; i <= a.length; i++) {
    const next = [i];
    for (let j = 1; j <= b.length; j++) {
      const substitution = row[j - 1]! + (a[i - 1] === b[j - 1] ? 0 : 1);
      next.push(Math.min(substitution, row[j]! + 1, next[j - 1]! + 1));
    }
    row = next;
  }
  return row[b.length]!;
}

/** Whether a word names a module, such as `./my-model.js`, rather than something built in. */
export function isModule(word: string): boolean {
  return /[./\\]/.test(word) && !word.startsWith("-");
}
