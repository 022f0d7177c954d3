import { closeSync, fsyncSync, openSync, readFileSync, appendFileSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import type { Fault } from "../../../model/fault.ts";

/**
 * Undo steps are written down before a fault is applied, so that the next process can undo the faults of a
 * killed one. The journal is a file of JSON lines in the run's scratch folder. Each line is on disk before
 * its fault is applied, so a torn last line belongs to a fault that was not applied.
 */

/** One undo step. It works in any state, and repeating it does no harm. */
export type UndoEntry =
  | { readonly step: "start"; readonly container: string }
  | { readonly step: "unpause"; readonly container: string }
  /** Removes a limit of processor time. */
  | { readonly step: "unlimit"; readonly container: string }
  /** Removes a container that belongs to the fault, with everything that runs in it. */
  | { readonly step: "remove"; readonly container: string }
  /** Lets every packet pass again. The container is the one that owns the network namespace. */
  | { readonly step: "open-network"; readonly container: string };

const stepSchema = z.object({
  step: z.enum(["start", "unpause", "unlimit", "remove", "open-network"]),
  container: z.string(),
});
const lineSchema = z.union([
  z.object({ fault: z.number(), undo: z.array(stepSchema) }),
  z.object({ undone: z.number() }),
]);

const fileName = "undo.jsonl";

export class UndoJournal {
  readonly #file: number;
  #faults = 0;

  constructor(folder: string) {
    this.#file = openSync(join(folder, fileName), "a", 0o600);
  }

  /** Writes down how to undo `fault`, and returns its number. Afterwards, the fault may be applied. */
  intend(fault: Fault, undo: readonly UndoEntry[]): number {
    const number = this.#faults++;
    this.#write({ fault: number, what: fault, undo });
    return number;
  }

  undone(number: number): void {
    this.#write({ undone: number });
  }

  close(): void {
    closeSync(this.#file);
  }

  #write(line: object): void {
    appendFileSync(this.#file, `${JSON.stringify(line)}\n`);
    fsyncSync(this.#file);
  }
}

/**
 * The undo steps that remain in a run's journal, those of the latest fault first. If the journal is missing
 * or torn, returns what can be read.
 */
export function openSteps(folder: string): readonly UndoEntry[] {
  const open = new Map<number, readonly UndoEntry[]>();
  for (const line of readLines(join(folder, fileName))) {
    const parsed = lineSchema.safeParse(line);
    if (!parsed.success) continue;
    if ("undone" in parsed.data) open.delete(parsed.data.undone);
    else open.set(parsed.data.fault, parsed.data.undo);
  }
  return [...open.values()].toReversed().flat();
}

function readLines(path: string): readonly unknown[] {
  try {
    return readFileSync(path, "utf8")
      .split("\n")
      .filter((line) => line !== "")
      .map(parseJson);
  } catch {
    return [];
  }
}

function parseJson(line: string): unknown {
  try {
    return JSON.parse(line);
  } catch {
    return undefined;
  }
}
