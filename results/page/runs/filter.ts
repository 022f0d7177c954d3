import type { Entry } from "../common/data.ts";
import { outcomeWords } from "../common/entry.tsx";

/** What the reader wants to see. "" means everything. */
export interface RunFilter {
  readonly kind: string;
  /** A part of the badge, such as "holds" or "ended early". */
  readonly verdict: string;
  /** Words that all occur in the entry's line, or its pasted folder. A number belongs to the word before it. */
  readonly words: string;
}

export function matches(entry: Entry, { kind, verdict, words }: RunFilter): boolean {
  if (kind !== "" && entry.kind !== kind) return false;
  if (verdict !== "" && !verdictsOf(entry).includes(verdict)) return false;
  if (words.includes(entry.id.split("/").at(-1)!)) return true;
  const line = `${entry.title} ${entry.setup ?? ""} ${entry.headline} ${entry.startedAt.slice(0, 10)}`;
  const phrases = words
    .trim()
    .replaceAll(/\s+/g, " ")
    .split(/ (?!\d+(?: |$))/);
  // "seed 3" does not find "seed 31".
  return phrases.every((phrase) =>
    new RegExp(RegExp.escape(phrase) + (/ /.test(phrase) ? "\\b" : ""), "i").test(line),
  );
}

/** The kinds and verdicts that occur. */
export function choicesOf(entries: readonly Entry[]): {
  readonly kinds: readonly string[];
  readonly verdicts: readonly string[];
} {
  return {
    kinds: [...new Set(entries.map(({ kind }) => kind))].toSorted(),
    verdicts: [...new Set(entries.flatMap(verdictsOf))].toSorted(),
  };
}

function verdictsOf(entry: Entry): readonly string[] {
  return outcomeWords(entry).split(", ");
}
