import { mkdirSync, readFileSync } from "node:fs";
import { dirname } from "node:path";
import { z } from "zod";
import { type FailpointCoverage, writeAtomically } from "../../../results/index.ts";
import type { InjectionAction, InjectionPoint } from "./injection.ts";

const countsSchema = z.record(z.string(), z.int().nonnegative());

/** The same for equal points. */
export function keyOf({ at, stack, role }: InjectionPoint): string {
  return `${role} ${at} in ${stack.join(" < ")}`;
}

/**
 * How often each action was injected at each point, in all runs on one build. A point that was only seen has
 * the count 0.
 */
export class InjectionCounts {
  readonly #path: string;
  readonly #earlierCounts: ReadonlyMap<string, number>;
  readonly #ofThisRun = new Map<string, number>();

  constructor(path: string) {
    this.#path = path;
    this.#earlierCounts = readCounts(path);
  }

  countOf(action: InjectionAction, point: InjectionPoint): number {
    const key = `${action} ${keyOf(point)}`;
    return (this.#earlierCounts.get(key) ?? 0) + (this.#ofThisRun.get(key) ?? 0);
  }

  add(action: InjectionAction, point: InjectionPoint, injections: number): void {
    const key = `${action} ${keyOf(point)}`;
    this.#ofThisRun.set(key, (this.#ofThisRun.get(key) ?? 0) + injections);
  }

  /** Adds this run's counts to the file, which other runs may have changed in the meantime. Call it once. */
  save(): FailpointCoverage {
    return { run: coverageOf(this.#ofThisRun), build: coverageOf(this.#addToFile(1)) };
  }

  /** Undoes `save`, for a run that was not checked to its end. Later runs then test its points again. */
  takeBack(): void {
    this.#addToFile(-1);
  }

  #addToFile(sign: 1 | -1): ReadonlyMap<string, number> {
    const all = readCounts(this.#path);
    for (const [key, injections] of this.#ofThisRun)
      all.set(key, Math.max(0, (all.get(key) ?? 0) + sign * injections));
    try {
      mkdirSync(dirname(this.#path), { recursive: true });
      writeAtomically(this.#path, JSON.stringify(Object.fromEntries(all), null, 1));
    } catch {
      // A full or read-only cache must not cost a finished run its verdict.
    }
    return all;
  }
}

function coverageOf(counts: ReadonlyMap<string, number>): FailpointCoverage["run"] {
  return { tested: [...counts.values()].filter((count) => count > 0).length, seen: counts.size };
}

/** The counts only guide the search, so it begins again if they cannot be read. */
function readCounts(path: string): Map<string, number> {
  try {
    return new Map(Object.entries(countsSchema.parse(JSON.parse(readFileSync(path, "utf8")))));
  } catch {
    return new Map();
  }
}
