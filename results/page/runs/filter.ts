import type { Entry } from "../common/data.ts";

/** What the reader wants to see. "" means everything. */
export interface RunFilter {
  readonly kind: string;
  /** An outcome, or the state of an entry that has none. */
  readonly verdict: string;
  /** Words that all occur in the title, the sentence or the name. */
  readonly words: string;
}

export function matches(entry: Entry, { kind, verdict, words }: RunFilter): boolean {
  if (kind !== "" && entry.kind !== kind) return false;
  if (verdict !== "" && verdictOf(entry) !== verdict) return false;
  const text = `${entry.id} ${entry.title} ${entry.setup ?? ""} ${entry.headline}`.toLowerCase();
  return words
    .toLowerCase()
    .split(/\s+/)
    .every((word) => text.includes(word));
}

/** The kinds and verdicts that occur. */
export function choicesOf(entries: readonly Entry[]): {
  readonly kinds: readonly string[];
  readonly verdicts: readonly string[];
} {
  return {
    kinds: [...new Set(entries.map(({ kind }) => kind))].toSorted(),
    verdicts: [...new Set(entries.map(verdictOf))].toSorted(),
  };
}

function verdictOf({ outcome, state }: Entry): string {
  if (state === "going on") return "running";
  return outcome ?? state;
}
