import { existsSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { InputError } from "../../model/index.ts";
import { writeAtomically } from "../../results/index.ts";
import { firstIssue, readJsonFile } from "../json-file.ts";
import type { Strategy } from "./message-orders.ts";

/** One exploration of the model, and how it ended. */
export interface ExploredRung {
  readonly name: string;
  /** "complete", or the limit that it reached. */
  readonly ending: string;
  readonly states: number;
  readonly seconds: number;
}

/** The outcome of a find on real servers. */
export interface OnServers {
  readonly shown: number;
  readonly runs: number;
  /** Why it was not performed, or where the last run is. */
  readonly note: string;
}

/** A broken promise, once for each cause. */
export interface Find {
  /** The name of its folder: the first of `issues`, or the property that nothing explains. */
  readonly name: string;
  /** Known defects behind it, such as "ZOOKEEPER-4925"; empty if none explains it, null if that is not determined. */
  readonly issues: readonly string[] | null;
  readonly property: string;
  /** The exploration or the run that found it. */
  readonly by: string;
  readonly onServers: OnServers;
}

/** One run of a drawn order of messages on real servers. */
export interface DrawnRun {
  readonly strategy: Strategy;
  readonly seed: number;
  readonly outcome: string;
  /** Names of finds that it showed. */
  readonly finds: readonly string[];
  readonly seconds: number;
  readonly directory: string;
}

interface Content {
  readonly format: "zabcheck-hunt";
  readonly formatVersion: 1;
  readonly release: string;
  readonly explored: readonly ExploredRung[];
  readonly finds: readonly Find[];
  readonly drawn: readonly DrawnRun[];
}

const file = "hunt.json";
const hint = "give another folder with --results, or remove this file to begin again";

const onServersSchema = z.object({ shown: z.number(), runs: z.number(), note: z.string() });
const schema: z.ZodType<Content> = z.object({
  format: z.literal("zabcheck-hunt"),
  formatVersion: z.literal(1),
  release: z.string(),
  explored: z.array(
    z.object({ name: z.string(), ending: z.string(), states: z.number(), seconds: z.number() }),
  ),
  finds: z.array(
    z.object({
      name: z.string(),
      issues: z.array(z.string()).nullable(),
      property: z.string(),
      by: z.string(),
      onServers: onServersSchema,
    }),
  ),
  drawn: z.array(
    z.object({
      strategy: z.enum(["delays", "priorities"]),
      seed: z.number(),
      outcome: z.string(),
      finds: z.array(z.string()),
      seconds: z.number(),
      directory: z.string(),
    }),
  ),
});

/** What a hunt has tried and found. Each entry is on disk before the next attempt, so a killed hunt can resume. */
export class HuntJournal {
  readonly folder: string;
  #content: Content;

  private constructor(folder: string, content: Content) {
    this.folder = folder;
    this.#content = content;
  }

  /** Continues the hunt in this folder, or begins one. Throws InputError if its file is damaged. */
  static open(folder: string, release: string): HuntJournal {
    const path = join(folder, file);
    if (existsSync(path)) {
      const read = schema.safeParse(readJsonFile(path, hint));
      if (!read.success) throw new InputError(`${path}: ${firstIssue(read.error)}`, hint);
      if (read.data.release === release) return new HuntJournal(folder, read.data);
      throw new InputError(`${path}: expected a hunt on ${release}, got one on ${read.data.release}`, hint);
    }
    mkdirSync(folder, { recursive: true });
    const nothing = { explored: [], finds: [], drawn: [] };
    return new HuntJournal(folder, { format: "zabcheck-hunt", formatVersion: 1, release, ...nothing });
  }

  get content(): Content {
    return this.#content;
  }

  addExplored(entry: ExploredRung): void {
    this.#save({ ...this.#content, explored: [...this.#content.explored, entry] });
  }

  addDrawn(entry: DrawnRun): void {
    this.#save({ ...this.#content, drawn: [...this.#content.drawn, entry] });
  }

  /** Adds a find, or replaces the one with the same name. */
  putFind(entry: Find): void {
    const others = this.#content.finds.filter(({ name }) => name !== entry.name);
    this.#save({ ...this.#content, finds: [...others, entry] });
  }

  #save(content: Content): void {
    this.#content = content;
    writeAtomically(join(this.folder, file), `${JSON.stringify(content, null, 2)}\n`);
  }
}
