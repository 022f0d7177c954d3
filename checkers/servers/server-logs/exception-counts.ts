import type { ParsedEntry } from "./lines/index.ts";

const classesMax = 200;

/** Counts the exceptions of a log by class, whatever their cause. Only a user's pattern can exempt one. */
export class ExceptionCounts {
  readonly #counts = new Map<string, number>();

  /** By the class's name without its package. */
  get all(): ReadonlyMap<string, number> {
    return this.#counts;
  }

  read({ exceptions }: ParsedEntry): void {
    for (const { className: name, userPattern } of exceptions) {
      if (name === undefined || userPattern?.verdict === "holds") continue;
      if (this.#counts.has(name) || this.#counts.size < classesMax)
        this.#counts.set(name, (this.#counts.get(name) ?? 0) + 1);
    }
  }
}
