import { OperationError } from "../../../model/index.ts";
import { type ProgressListener, reportLastLine } from "../../host-tools/tool.ts";
import { type Engine, reasonOf, streamingEngine } from "../engine/engine.ts";
import { followEvents } from "./build-image.ts";
import { findImage } from "./local-images.ts";

/** How long a registry may take to answer, and how long a download may pause, in ms. */
export interface PullTimeouts {
  readonly responseMs: number;
  readonly standstillMs: number;
}

const defaultTimeouts: PullTimeouts = { responseMs: 30_000, standstillMs: 60_000 };

/** Pulls an image unless the Engine has it. Throws OperationError "unknown-image". */
export async function requireImage(engine: Engine, image: string, progress: ProgressListener): Promise<void> {
  if ((await findImage(engine, image)) !== undefined) return;
  const failure = await pullImage(image, progress);
  if (failure === undefined) return;
  throw new OperationError(
    "unknown-image",
    failure,
    "check its name; if its registry needs a login, use `docker pull` first",
  );
}

/** Pulls an image. Returns the reason if that fails, for example if no registry answers. */
export async function pullImage(
  image: string,
  progress: ProgressListener,
  { responseMs, standstillMs }: PullTimeouts = defaultTimeouts,
): Promise<string | undefined> {
  // The time to load the client does not count against the registry.
  const engine = await streamingEngine();
  const tooLong = new AbortController();
  const giveUp = (): void => tooLong.abort();
  let timer = setTimeout(giveUp, responseMs);
  let state = "";
  const reporting = reportLastLine(() => state, progress);
  try {
    progress(`pulling ${image}`);
    // Without a tag, the Engine would pull every tag.
    const tagged = /[:@][^/]*$/.test(image) ? image : `${image}:latest`;
    const events = await engine.pull(tagged, { abortSignal: tooLong.signal });
    const failure = await followEvents(engine, events, (event) => {
      state = `${event.status} ${event.progress ?? ""}`;
      clearTimeout(timer);
      timer = setTimeout(giveUp, standstillMs);
    });
    return failure && `${image} cannot be pulled: ${failure}`;
  } catch (error) {
    return `${image} cannot be pulled: ${tooLong.signal.aborted ? "the registry does not answer" : reasonOf(error)}`;
  } finally {
    clearInterval(reporting);
    clearTimeout(timer);
  }
}
