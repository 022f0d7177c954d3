import { columnsMax, wrap } from "./summary.ts";

/** The width of the *mark*, the word that begins a line of a summary. */
const markColumns = 8;

/** For a line that belongs to the mark above it. */
export const noMark = "";

/** A text after a word in the first column: "skipped   not exercised: multi". */
export function marked(
  mark: string,
  text: string,
  { linesMax = 3 }: { readonly linesMax?: number } = {},
): readonly string[] {
  return wrap(`${mark.padEnd(markColumns)}  `, text, { linesMax });
}

/** As many names as fit into one line, and the number of the others. Nothing if there are none. */
export function namesLine(
  mark: string,
  before: string,
  all: readonly { readonly name: string }[],
): readonly string[] {
  const room = columnsMax - Math.max(markColumns, mark.length) - "  ".length - before.length;
  if (all.length === 0) return [];
  const names = namesWithin(all, room);
  if (names.length <= room || !all[0]!.name.includes(", ")) return marked(mark, before + names);

  // A first name that is a long list itself is cut, so that the number of the others is still shown.
  const more = names.slice(all[0]!.name.length);
  const [line] = wrap(" ".repeat(columnsMax - room + more.length), all[0]!.name, { linesMax: 1 });
  return marked(mark, before + line!.trimStart() + more);
}

/** "a, b and 4 more", in at most so many columns unless the first name is longer. */
export function namesWithin(all: readonly { readonly name: string }[], columns: number): string {
  const names = all.map(({ name }) => name);
  const listed = (count: number): string =>
    names.slice(0, count).join(", ") + (count < names.length ? ` and ${names.length - count} more` : "");

  let count = names.length;
  while (count > 1 && listed(count).length > columns) count--;
  return listed(count);
}
