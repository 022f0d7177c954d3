import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { pack, type Pack } from "tar-stream";
import { OperationError } from "../../../model/index.ts";
import { type ProgressListener, lastErrors, reportLastLine } from "../../host-tools/tool.ts";
import { type Engine, engineFailure, streamingEngine } from "../engine/engine.ts";
import { makeScratch, removeScratch, whileLocked } from "../../host-tools/scratch.ts";
import { findImage } from "./local-images.ts";

export interface Build {
  readonly dockerfile: string;
  /** The stage of the Dockerfile; by default, the last. */
  readonly target?: string;
  /** The values of its `ARG`s. */
  readonly args?: Readonly<Record<string, string>>;
  /** Folders, by their names in the Dockerfile. */
  readonly folders?: Readonly<Record<string, string>>;
  readonly tag: string;
  /** What to check if it fails. */
  readonly hint: string;
}

const waitMsMax = 30 * 60_000;

/**
 * Calls `make` with a scratch folder, unless the Engine has that image and may keep it. Jobs that need the
 * same image wait for the first one. Returns the tag.
 */
export async function ensureImage(
  engine: Engine,
  {
    tag,
    progress,
    reuse = true,
  }: { readonly tag: string; readonly progress: ProgressListener; readonly reuse?: boolean },
  make: (scratch: string) => Promise<void>,
): Promise<string> {
  const isThere = async (): Promise<boolean> => reuse && (await findImage(engine, tag)) !== undefined;
  if (await isThere()) return tag;
  const wait = (): void => progress(`another zabcheck is making ${tag}: waiting for it`);
  await whileLocked(`image-${tag}`, waitMsMax, wait, async () => {
    if (await isThere()) return;
    const scratch = makeScratch("image");
    await make(scratch).finally(() => removeScratch(scratch));
    progress(`made ${tag}`);
  });
  return tag;
}

/** Has the Engine build an image, which gets its tag only when it is complete. Throws OperationError. */
export async function buildImage(build: Build, progress: ProgressListener): Promise<void> {
  const { dockerfile, target = "", args, folders = {}, tag, hint } = build;
  const engine = await streamingEngine();
  const context = pack();
  context.entry({ name: "Dockerfile" }, dockerfile);
  for (const [name, folder] of Object.entries(folders)) addFolder(context, folder, name);
  context.finalize();
  progress(`building ${tag}`);
  let output = "";
  const reporting = reportLastLine(() => output, progress);
  try {
    const options = { t: tag, target, buildargs: { ...proxySettings(), ...args }, rm: true, forcerm: true };
    const events = await engine.buildImage(Readable.from(context), options);
    const failure = await followEvents(engine, events, ({ stream = "" }) => (output += stream));
    if (failure !== undefined)
      throw new OperationError(
        "image",
        `the image ${tag} could not be built: ${lastErrors(`${output}\n${failure}`)}`,
        hint,
      );
  } catch (error) {
    throw engineFailure(`build ${tag}`, error);
  } finally {
    clearInterval(reporting);
  }
}

/** What the Engine reports while it builds or pulls an image. */
interface ImageEvent {
  readonly stream?: string;
  readonly status?: string;
  readonly progress?: string;
  /** Deprecated since the API's version 1.48. */
  readonly error?: string;
  readonly errorDetail?: { readonly message?: string };
}

/** Reads these events to their end. Resolves to the first error among them. */
export function followEvents(
  engine: Engine,
  events: NodeJS.ReadableStream,
  see: (event: ImageEvent) => void,
): Promise<string | undefined> {
  return new Promise((resolve, reject) => {
    const end = (error: Error | null, allEvents: readonly ImageEvent[]): void =>
      error === null ? resolve(allEvents.flatMap(failureIn)[0]) : reject(error);
    engine.modem.followProgress(events, end, see);
  });
}

function failureIn({ error, errorDetail }: ImageEvent): readonly string[] {
  return (error ?? errorDetail) === undefined ? [] : [errorDetail?.message ?? error ?? "no reason was given"];
}

/** The proxy variables of this process. The Engine does not store them in an image. */
export function proxySettings(): Record<string, string> {
  const variables = Object.entries(process.env).filter(([name]) => /^(https?|no)_proxy$/i.test(name));
  return Object.fromEntries(variables) as Record<string, string>;
}

/** Every file becomes executable. Its mode here depends on the user's umask and operating system. */
function addFolder(context: Pack, folder: string, name: string): void {
  for (const entry of readdirSync(folder, { withFileTypes: true, recursive: true })) {
    if (!entry.isFile()) continue;
    const path = join(entry.parentPath, entry.name);
    const inside = path.slice(folder.length).replaceAll("\\", "/");
    context.entry({ name: `${name}${inside}`, mode: 0o755 }, readFileSync(path));
  }
}
