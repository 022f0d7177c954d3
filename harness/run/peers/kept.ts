import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { dirname } from "node:path";
import { z } from "zod";
import { readStored } from "../../../model/formats/index.ts";
import { messageOf } from "../../../model/index.ts";
import { type Episode, type Fact, type Situation, situationOf } from "../../../model/peers/index.ts";
import { episodeSchema, writeAtomically } from "../../../results/index.ts";

/** An episode for the next search. It has had an incident, or has met a situation that the package's episode missed. */
export interface KeptEpisode {
  readonly incident?: string;
  readonly situation?: Situation;
  readonly episode: Episode;
}

/** A situation is only looked up among those of the model, so its facts need no closer check. */
const situationSchema = z
  .array(z.looseObject({ kind: z.string() }))
  .transform((facts) => situationOf(facts as readonly Fact[]));

const schema: z.ZodType<readonly KeptEpisode[]> = z.array(
  z.object({
    incident: z.string().exactOptional(),
    situation: situationSchema.exactOptional(),
    episode: episodeSchema,
  }),
);

/** The file only saves time, so one that cannot be read gets a note, and counts as empty. */
export function readKeptEpisodes(path: string, note: (line: string) => void): readonly KeptEpisode[] {
  if (!existsSync(path)) return [];
  try {
    const content: unknown = JSON.parse(readFileSync(path, "utf8"));
    return readStored("kept episodes", content, {
      where: path,
      schema,
      note: (line) => note(`${path}: ${line}`),
    });
  } catch (error) {
    note(`the search begins without the episodes of ${path}: ${messageOf(error)}`);
    return [];
  }
}

export function writeKeptEpisodes(path: string, kept: readonly KeptEpisode[]): void {
  mkdirSync(dirname(path), { recursive: true });
  writeAtomically(path, JSON.stringify(kept));
}
