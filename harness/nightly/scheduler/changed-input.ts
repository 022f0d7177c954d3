import { type Stats, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { checkoutOf, connectEngine, findImage, sourcesOf } from "../../../clusters/index.ts";
import { splitModuleName } from "../../io/terminal/names.ts";
import { isModule } from "../../../model/command-words.ts";
import { type Job, optionOfJob } from "../plan/job.ts";
import type { NamedImage, NightlyRun } from "./nightly-file.ts";

/**
 * A file or an image that its jobs use, and that has changed since a nightly run began. The verdicts of the jobs that have run
 * would then be about other code than that of the rest.
 */
export async function changedInput({
  jobs,
  startedAt,
  images = [],
}: Pick<NightlyRun, "jobs" | "startedAt" | "images">): Promise<string | undefined> {
  const sinceMs = Date.parse(startedAt);
  // A copy may keep its old mtime, but never its ctime.
  const hasChanged = (file: string): boolean => (statOf(file)?.ctimeMs ?? 0) > sinceMs;
  const named = new Set(jobs.flatMap(({ words }) => words.flatMap(pathsIn)));
  const files = [...named].filter((path) => statOf(path)?.isFile());
  const builds = new Set(jobs.flatMap((job) => optionOfJob(job, "--distribution") ?? []));
  const modules = new Set(jobs.flatMap((job) => [job.words[1], optionOfJob(job, "--variant")]));
  const imported = await Promise.all([...modules].map(importsOf));
  const changedFile = [...files, ...imported.flat(), ...[...builds].flatMap(filesOfBuild)].find(hasChanged);
  if (changedFile !== undefined) return changedFile;
  const storedIds = new Map(images.map(({ name, id }) => [name, id]));
  // A pull changes no time of an image. But one that a job had to pull has no stored id.
  return (await imagesOf(jobs)).find(({ name, id, changedMs }) =>
    storedIds.has(name) ? storedIds.get(name) !== id : changedMs > sinceMs,
  )?.name;
}

/** The images that these jobs name, as far as the Engine has them. */
export async function imagesOf(
  jobs: readonly Job[],
): Promise<readonly (NamedImage & { readonly changedMs: number })[]> {
  const names = [...new Set(jobs.flatMap(imagesOfJob))];
  // Only the workers of a queue need an Engine. A job says itself if it has none, or if its image is wrong.
  const engine = names.length === 0 ? undefined : await connectEngine().catch(() => undefined);
  if (engine === undefined) return [];
  const found = await Promise.all(names.map((name) => findImage(engine, name).catch(() => undefined)));
  return found.flatMap((image, at) =>
    image === undefined ? [] : [{ name: names[at]!, id: image.id, changedMs: image.changedMs }],
  );
}

/** The values of `--image a,b`, `--program-image a` and `--node-image n1,n2=a`. */
function imagesOfJob({ words }: Job): readonly string[] {
  return words
    .filter((_, at) => /^--[\w-]*image$/.test(words[at - 1] ?? ""))
    .flatMap((word) => word.split("=").at(-1)!.split(","));
}

/** A word may be a path, or a command that has some: `n1,n2=python ./node.py`. */
function pathsIn(word: string): readonly string[] {
  return [word, ...word.split(/[\s=,'"]+/)];
}

function statOf(path: string): Stats | undefined {
  try {
    return statSync(path);
  } catch {
    return undefined;
  }
}

async function importsOf(name: string | undefined): Promise<readonly string[]> {
  if (name === undefined || !isModule(name)) return [];
  const { bundleModule } = await import("../../io/files/bundle.ts");
  const { file } = splitModuleName(name);
  // The job will say what is wrong with it.
  return (await bundleModule(file, "").catch(() => ({ files: [file] }))).files;
}

function filesOfBuild(folder: string): readonly string[] {
  const checkout = checkoutOf(folder);
  if (checkout !== undefined) return sourcesOf(checkout).map((path) => join(checkout, path));
  if (statOf(folder)?.isDirectory() !== true) return [];
  const names = readdirSync(folder, { recursive: true, encoding: "utf8" });
  return names.filter((name) => /\.(jar|class)$/.test(name)).map((name) => join(folder, name));
}
