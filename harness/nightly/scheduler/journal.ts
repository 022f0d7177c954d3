import { appendFileSync, closeSync, fsyncSync, openSync, readFileSync } from "node:fs";
import { z } from "zod";
import { type Owner, ownerSchema } from "../../../clusters/index.ts";
import { redactData } from "../../../model/secrets.ts";
import { whileWriting } from "../../../results/index.ts";
import {
  jobResultSchema,
  journalLines,
  stateOfNightlyRun,
  type JournalLine as Line,
  type NightlyState as State,
} from "../../../results/nightly/index.ts";

export type OwnedJournalLine = Line<Owner>;
export type OwnedNightlyState = State<Owner>;

const at = z.iso.datetime();
const lineSchema: z.ZodType<OwnedJournalLine> = z.discriminatedUnion("event", [
  z.object({ event: z.literal("session"), at, owner: ownerSchema }),
  z.object({ event: z.literal("started"), at, job: z.string() }),
  z.object({ event: z.literal("running"), at, job: z.string(), owner: ownerSchema }),
  z.object({ event: z.literal("postponed"), at, job: z.string(), reason: z.string() }),
  z.object({ event: z.literal("ended"), at, job: z.string(), result: jobResultSchema }),
  z.object({ event: z.literal("finished"), at }),
]);

/** Appends to a nightly run's journal. Each line is synced to disk before `write` returns. */
export class Journal {
  readonly #path: string;
  readonly #descriptor: number;
  /** True if the file may end within a line, after a kill or a full disk. */
  #isTorn: boolean;

  /** Throws OperationError if the file cannot be opened. */
  constructor(path: string) {
    this.#path = path;
    this.#descriptor = this.#attempt(() => openSync(path, "a"));
    const text = this.#attempt(() => readFileSync(path, "utf8"));
    this.#isTorn = text !== "" && !text.endsWith("\n");
  }

  /** Throws OperationError if the line was not written whole. It can then be written again. */
  write(line: OwnedJournalLine): void {
    const text = `${this.#isTorn ? "\n" : ""}${JSON.stringify(redactData(line))}\n`;
    this.#isTorn = true;
    this.#attempt(() => {
      // Unlike `writeSync`, this does not return after a part of the text.
      appendFileSync(this.#descriptor, text);
      fsyncSync(this.#descriptor);
    });
    this.#isTorn = false;
  }

  close(): void {
    closeSync(this.#descriptor);
  }

  #attempt<T>(step: () => T): T {
    return whileWriting(
      this.#path,
      "free disk space; run the same command, without --fresh, to resume the nightly run",
      step,
    );
  }
}

/**
 * Reads a journal. Leaves out lines that a kill has torn, because the steps that they announce were not
 * taken.
 */
export function readJournal(path: string): OwnedNightlyState {
  let text: string;
  try {
    text = readFileSync(path, "utf8");
  } catch {
    text = "";
  }
  return stateOfNightlyRun(
    journalLines(text).flatMap((line) => {
      const parsed = lineSchema.safeParse(line);
      return parsed.success ? [parsed.data] : [];
    }),
  );
}
