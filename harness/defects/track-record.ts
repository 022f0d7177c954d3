import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { writeAtomically } from "../../results/store/index.ts";
import { packagePath, runTool } from "../../clusters/index.ts";
import { type Defect, InputError, type Reproduction, isServerDefect } from "../../model/index.ts";
import { type RunExcerpt, runExcerptSchema } from "../../results/index.ts";
import { firstIssue, readJsonFile } from "../io/files/json-file.ts";
import { describeDecisive, variantOf } from "./variant.ts";
import type { NamedReproduction } from "./reproductions.ts";

/*
 * What `npm run track-record` has measured. Each reproduction has its own file, so measurements of
 * different defects never conflict. Series are only ever added, and all series of the current recipe count:
 * nobody can keep the lucky ones.
 */

const folder = "harness/defects/track-record";

/** Runs of one reproduction with one release or setting. */
export interface Series {
  /** The day, in UTC. */
  readonly date: string;
  /** zabcheck's commit. It ends in "+" if there were changes on top of it. */
  readonly commit: string;
  /** The release or the setting. */
  readonly on: string;
  /** True for runs without the decisive steps. */
  readonly isControl?: true;
  /** For runs with the patches: a hash of this defect's rules. After a change, they no longer count. */
  readonly patch?: string;
  /** A hash of the steps, the options and the symptom. After a change, earlier series no longer count. */
  readonly recipe: string;
  readonly runs: number;
  /**
   * Runs with the defect's own symptom. Where the defect should be absent, also those that broke any
   * guarantee.
   */
  readonly shown: number;
  /** Runs that showed nothing and did not get to their end. They prove nothing. */
  readonly unfinished?: number;
  /** The checks that every run with the symptom has violated. */
  readonly broke?: readonly string[];
  /** The longest run, and the machine's load for each processor when the series ended. */
  readonly seconds?: number;
  readonly load?: number;
}

export interface TrackRecord {
  readonly series: readonly Series[];
  /** From the latest run that showed the defect. */
  readonly excerpt?: RunExcerpt;
}

const count = z.int().nonnegative();
const trackRecordSchema: z.ZodType<TrackRecord> = z.strictObject({
  series: z.array(
    z
      .strictObject({
        date: z.iso.date(),
        commit: z.string().regex(/^[0-9a-f]{7,40}\+?$/),
        on: z.string(),
        isControl: z.literal(true).exactOptional(),
        patch: z.string().exactOptional(),
        recipe: z.string(),
        runs: count,
        shown: count,
        unfinished: count.exactOptional(),
        broke: z.array(z.string()).exactOptional(),
        seconds: count.exactOptional(),
        load: z.number().exactOptional(),
      })
      .refine(({ runs, shown, unfinished = 0 }) => shown + unfinished <= runs, "has more results than runs"),
  ),
  excerpt: runExcerptSchema.exactOptional(),
});

/** Throws InputError if the file is damaged. */
export function readTrackRecord(name: string, from: string = packagePath(folder)): TrackRecord {
  const path = join(from, `${name}.json`);
  if (!existsSync(path)) return { series: [] };
  const hint = "only npm run track-record writes this file";
  const parsed = trackRecordSchema.safeParse(readJsonFile(path, hint));
  if (!parsed.success) throw new InputError(`${path}: ${firstIssue(parsed.error)}`, hint);
  return parsed.data;
}

/** A short hash of everything that decides what a run does and when it counts. */
export function recipeOf(reproduction: Reproduction, isControl: boolean): string {
  const { steps, run } = variantOf(reproduction, { isControl });
  const text = JSON.stringify([steps, run, reproduction.shows], (_, value: unknown) =>
    value instanceof RegExp ? value.source : value,
  );
  return shortHash(text);
}

/** Undefined for a defect without a patch. */
export function patchHashOf(defect: Defect): string | undefined {
  if (!isServerDefect(defect) || defect.patch === undefined) return undefined;
  return shortHash(readFileSync(packagePath(`harness/defects/patches/${defect.patch.rules}.btm`), "utf8"));
}

function shortHash(text: string): string {
  return createHash("sha256").update(text).digest("hex").slice(0, 8);
}

/** The sum of all series with one release or setting, and the day and the commit of the last one. */
export interface RunTally extends Pick<Series, "date" | "commit" | "on" | "runs" | "shown"> {
  readonly isControl: boolean;
  readonly unfinished: number;
}

/** What was measured on unmodified servers, with the reproduction as it is now. */
export function talliesOf(
  { name, reproduction }: NamedReproduction,
  { series }: TrackRecord = readTrackRecord(name),
): readonly RunTally[] {
  return sumUp(
    reproduction,
    series.filter(({ patch }) => patch === undefined),
  );
}

/** The same for servers with the defect's patch as it is now. */
export function patchedTalliesOf({ name, defect, reproduction }: NamedReproduction): readonly RunTally[] {
  const hash = patchHashOf(defect);
  return hash === undefined
    ? []
    : sumUp(
        reproduction,
        readTrackRecord(name).series.filter(({ patch }) => patch === hash),
      );
}

function sumUp(reproduction: Reproduction, series: readonly Series[]): readonly RunTally[] {
  const tallies = new Map<string, RunTally>();
  for (const { date, commit, on, isControl = false, recipe, runs, shown, unfinished = 0 } of series) {
    if (recipe !== recipeOf(reproduction, isControl)) continue;
    const key = `${on} ${isControl}`;
    const sum = tallies.get(key) ?? { runs: 0, shown: 0, unfinished: 0 };
    tallies.set(key, {
      date,
      commit,
      on,
      isControl,
      runs: sum.runs + runs,
      shown: sum.shown + shown,
      unfinished: sum.unfinished + unfinished,
    });
  }
  return [...tallies.values()];
}

/** "9 of 10 runs on 3.9.6 (2026-12-26, a8d7874)". */
export function describeTally({ reproduction }: NamedReproduction, tally: RunTally): string {
  const { on, isControl, shown, runs, unfinished, date, commit } = tally;
  const without = isControl ? ` without ${describeDecisive(reproduction)}` : "";
  const stopped = unfinished === 0 ? "" : `, of which ${unfinished} did not finish the schedule`;
  return `${shown} of ${runs} runs on ${on}${without}${stopped} (${date}, ${commit})`;
}

/** Adds series to the track record in one checkout of zabcheck. */
export interface TrackRecorder {
  /**
   * Appends a series to the file NAME.json at once. An excerpt replaces the stored one; undefined keeps it.
   */
  add(name: string, series: Omit<Series, "date" | "commit">, excerpt: RunExcerpt | undefined): void;
}

/**
 * Throws InputError if that folder is not a Git checkout of zabcheck. By default, it is the one that runs.
 */
export async function openTrackRecord(
  checkout: string = join(packagePath("package.json"), ".."),
): Promise<TrackRecorder> {
  const into = join(checkout, folder);
  const commit =
    existsSync(into) && existsSync(join(checkout, ".git")) ? await commitOf(checkout) : undefined;
  if (commit === undefined)
    throw new InputError(`${checkout} is not a Git checkout of zabcheck`, "run this in a clone");
  return {
    add(name, series, excerpt) {
      const before = readTrackRecord(name, into);
      const date = new Date().toISOString().slice(0, 10);
      const after = {
        series: [...before.series, { date, commit, ...series }],
        excerpt: excerpt ?? before.excerpt,
      };
      writeAtomically(join(into, `${name}.json`), formatTrackRecord(after));
    },
  };
}

/** The last commit that is on `main`, because a rebase renames those of a branch. */
async function commitOf(checkout: string): Promise<string | undefined> {
  const git = (...words: string[]): ReturnType<typeof runTool> => runTool("git", ["-C", checkout, ...words]);
  const base = await git("merge-base", "HEAD", "main");
  const { code, output } = base.code === 0 ? base : await git("rev-parse", "HEAD");
  if (code !== 0) return undefined;
  const commit = output.trim().slice(0, 7);
  const changes = await git("diff", "--quiet", commit, "--", ".", `:!${folder}`, ":!docs");
  return changes.code === 0 ? commit : `${commit}+`;
}

/** One line for each series and each entry of the excerpt, so that a diff shows what was added. */
function formatTrackRecord(record: object): string {
  const text = JSON.stringify(record, undefined, 2);
  // Only objects without objects in them begin with such a key.
  const flat = /\{\n\s*"(?:date|seconds|server)":.*?\n\s*\}/gs;
  return `${text.replaceAll(flat, (object) => object.replaceAll(/\n\s*/g, " "))}\n`;
}
