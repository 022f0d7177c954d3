/* An episode as a regression test in the user's repository. It is played without consent, so it names no code and no file. */
import { createHash } from "node:crypto";
import { z } from "zod";
import { overriddenAmongPeers } from "../../../clusters/peers/index.ts";
import { formatVersions, readStored } from "../../../model/formats/index.ts";
import { InputError, type Json, fieldsOf, redact, serverDefectNamed } from "../../../model/index.ts";
import type { Episode } from "../../../model/peers/index.ts";
import { episodeSchema } from "../../../results/index.ts";
import { fields, firstIssue, readJsonFile } from "../../io/files/json-file.ts";
import type { Assignments } from "../option-kinds.ts";

export interface EpisodeFile {
  /** The title of the failure from which it was shrunk. */
  readonly incident: string;
  /** Those of zoo.cfg that the failure needs. */
  readonly settings: Assignments<string>;
  /** The known defects whose patches would hide the failure. */
  readonly unpatched: readonly string[];
  readonly episode: Episode;
}

const format = "zabcheck-episode";
/** A search plays some hundred. */
const movesMax = 10_000;

/** The settings whose value is a word. Each selects a part of ZooKeeper itself. */
const choices: ReadonlyMap<string, RegExp> = new Map([
  ["serverCnxnFactory", /^org\.apache\.zookeeper\.server\.(?:NIO|Netty)ServerCnxnFactory$/],
  ["watchManagerName", /^org\.apache\.zookeeper\.server\.watch\.WatchManager(?:Optimized)?$/],
  ["snapshot.compression.method", /^(?:gz|snappy)$/],
]);
const numberOrSwitch = /^(?:-?\d{1,19}(?:\.\d{1,19})?|true|false|yes|no)$/i;
/** Even a number can name a file, a class or a port. */
const namesResource =
  /(?:file|dir|directory|path|location|class|name|provider|factory|port|address|host)(?:\.\w+)?$/i;

/** True if a file may have this setting. Its name need not be known, because a build may have added it. */
export function isStorableSetting(name: string, value: string): boolean {
  const choice = choices.get(name);
  if (choice !== undefined) return choice.test(value);
  const line = `${name}=${value}`;
  const applies = /^[a-z][\w.-]{0,99}$/i.test(name) && overriddenAmongPeers({ [name]: value }).length === 0;
  return applies && numberOrSwitch.test(value) && !namesResource.test(name) && redact(line) === line;
}

const settingsSchema = z
  .record(z.string(), z.union([z.string(), z.number(), z.boolean()]))
  .superRefine((settings, context) => {
    const message = "is not allowed in a file; if you trust it, give it with --set";
    for (const [name, value] of Object.entries(settings))
      if (!isStorableSetting(name, String(value)))
        context.addIssue({ code: "custom", path: [name], message });
  });

function hasEnoughVoters({ setup: { servers, observers } }: Episode): boolean {
  const areServers = new Set(observers).size === observers.length && observers.every((id) => id <= servers);
  return areServers && servers - observers.length >= 3;
}

const schema = fields({
  $schema: z.string().optional(),
  format: z.literal(format),
  formatVersion: z.literal(formatVersions.episode),
  incident: z.string().max(200).describe("the title of the failure from which it was shrunk"),
  settings: settingsSchema.describe("the settings of zoo.cfg that the failure needs").optional(),
  unpatched: z
    .array(z.string().refine(serverDefectNamed, "expected a defect that zabcheck defects lists"))
    .describe("the known defects whose patches would hide the failure")
    .optional(),
  episode: episodeSchema
    .refine(hasEnoughVoters, "expected at least three voters, and observers that are among the servers")
    .refine(({ moves }) => moves.length <= movesMax, `expected at most ${movesMax} moves`),
});

export function episodeFileJsonSchema(): object {
  return z.toJSONSchema(schema);
}

/** Throws InputError. */
export function readEpisodeFile(path: string): EpisodeFile {
  const hint = "expected a file that zabcheck shrink has written";
  const content = readJsonFile(path, hint) as Json;
  if (fieldsOf(content)["format"] !== format) throw new InputError(`${path}: is not an episode`, hint);
  const current = readStored<Json>("episode", content, { where: path, hint });
  const parsed = schema.safeParse(current);
  if (!parsed.success) throw new InputError(`${path}: ${firstIssue(parsed.error)}`, hint);
  const { incident, settings = {}, unpatched = [], episode } = parsed.data;
  // The schema of episodes drops unknown keys. A misspelt one would leave another test than its author meant.
  const dropped = droppedKey(fieldsOf(current)["episode"], episode);
  if (dropped !== undefined) throw new InputError(`${path}: episode: unknown key '${dropped}'`, hint);
  const texts = Object.entries(settings).map(([name, value]) => [name, String(value)] as const);
  return { incident, settings: Object.fromEntries(texts), unpatched, episode };
}

function droppedKey(given: unknown, parsed: unknown): string | undefined {
  if (typeof given !== "object" || given === null) return undefined;
  const kept = new Map(Object.entries(parsed as object));
  return Object.entries(given)
    .map(([key, value]) => (kept.has(key) ? droppedKey(value, kept.get(key)) : key))
    .find((key) => key !== undefined);
}

/** JSON with one line for each move, so that a reviewer can read it. */
export function formatEpisodeFile({ incident, settings, unpatched, episode }: EpisodeFile): string {
  const inLine = (value: unknown): string => JSON.stringify(value, null, 1).replaceAll(/\n */g, " ");
  const head = {
    format,
    formatVersion: formatVersions.episode,
    incident,
    ...(Object.keys(settings).length > 0 && { settings }),
    ...(unpatched.length > 0 && { unpatched }),
  };
  const lines = [
    "{",
    ...Object.entries(head).map(([key, value]) => `  "${key}": ${inLine(value)},`),
    '  "episode": {',
    `    "setup": ${inLine(episode.setup)},`,
    '    "moves": [',
    ...episode.moves.map((move, at, all) => `      ${inLine(move)}${at < all.length - 1 ? "," : ""}`),
    "    ]",
    "  }",
    "}",
  ];
  return `${lines.join("\n")}\n`;
}

/** "wrong-vote-3fa9c1.json". Many bugs share a title, and their files will share a folder. */
export function nameOfEpisodeFile(file: EpisodeFile): string {
  const hash = createHash("sha256").update(formatEpisodeFile(file)).digest("hex").slice(0, 6);
  return `${file.incident.replaceAll(/\W+/g, "-")}-${hash}.json`;
}
