import { appendFileSync, readFileSync } from "node:fs";

/** What the test processes have found. It is a file, because a mutant can crash or hang them. */
export const journalFile = "dist-mutants/journal.jsonl";

/** A test on the original code. */
export interface MeasuredTest {
  readonly test: string;
  readonly file: string;
  readonly ms: number;
  readonly reached: readonly number[];
}

export type JournalEntry =
  | ({ readonly type: "measured" } & MeasuredTest)
  /** A test begins with this mutant. */
  | { readonly type: "trying"; readonly id: number; readonly limitMs: number }
  | { readonly type: "killed"; readonly ids: readonly number[] }
  /** A test has been tried with all its mutants. */
  | { readonly type: "finished"; readonly test: string }
  /** The file executes these mutants in code that cannot be repeated, such as that which loads a module. */
  | { readonly type: "reached-once"; readonly file: string; readonly ids: readonly number[] };

/** The sum of the entries in the journal. */
export class MutationJournal {
  readonly tests: Map<string, MeasuredTest> = new Map();
  readonly finished: Set<string> = new Set();
  readonly killed: Set<number> = new Set();
  /** The test files, by mutant. */
  readonly reachedOnce: Map<number, Set<string>> = new Map();
  last: JournalEntry | undefined;

  constructor() {
    for (const line of readFileSync(journalFile, "utf8").split("\n").slice(0, -1))
      this.#apply(JSON.parse(line) as JournalEntry);
  }

  add(entry: JournalEntry): void {
    appendFileSync(journalFile, `${JSON.stringify(entry)}\n`);
    this.#apply(entry);
  }

  /** The mutants that a test has still to be tried with. */
  pending({ test, reached }: MeasuredTest): readonly number[] {
    return this.finished.has(test) ? [] : reached.filter((id) => !this.killed.has(id));
  }

  #apply(entry: JournalEntry): void {
    this.last = entry;
    if (entry.type === "measured") this.tests.set(entry.test, entry);
    if (entry.type === "finished") this.finished.add(entry.test);
    if (entry.type === "killed") for (const id of entry.ids) this.killed.add(id);
    if (entry.type === "reached-once")
      for (const id of entry.ids)
        this.reachedOnce.set(id, (this.reachedOnce.get(id) ?? new Set<string>()).add(entry.file));
  }
}
