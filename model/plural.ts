/** A number with its noun: "1 fault", "2,661 operations". `many` is for nouns that do not just add an "s". */
export function plural(count: number, one: string, many: string = `${one}s`): string {
  return `${count.toLocaleString("en")} ${count === 1 ? one : many}`;
}
