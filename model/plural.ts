/** A count as people read it: "2,661". */
export function formatCount(count: number): string {
  // The first use of a locale takes as long as a small check.
  return Number.isSafeInteger(count)
    ? String(count).replaceAll(/\B(?=(?:\d{3})+$)/g, ",")
    : count.toLocaleString("en");
}

/** A number with its noun: "1 fault", "2,661 operations". `many` is for nouns that do not just add an "s". */
export function plural(count: number, one: string, many: string = `${one}s`): string {
  return `${formatCount(count)} ${count === 1 ? one : many}`;
}

/** Like `plural`, for a phrase that is given in the plural: "1 pair of replies", "1 entry". */
export function countOf(count: number, many: string): string {
  // The noun that is counted is the last word, or the one before a preposition.
  const one = many.replace(/(?:ies|(?<=ss)es|s)(?= of | for |$)/, (ending) => (ending === "ies" ? "y" : ""));
  return plural(count, one, many);
}

/** "s1", "s1 and s2", "s1, s2 and s3". */
export function inWords(names: readonly string[]): string {
  return names.length < 2 ? names.join("") : `${names.slice(0, -1).join(", ")} and ${names.at(-1)}`;
}
