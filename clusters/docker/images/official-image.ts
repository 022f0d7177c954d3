import { reasonOf, streamingEngine } from "../engine.ts";
import { officialImageTag } from "./names.ts";
import type { ProgressListener } from "../../host-tools/tool.ts";

/** How long a registry may take to answer, and how long a download may pause, in ms. */
export interface Patience {
  readonly answerMs: number;
  readonly standstillMs: number;
}

const usualPatience: Patience = { answerMs: 10_000, standstillMs: 60_000 };

/**
 * Pulls the official image of a release and returns its name. If no registry can be reached or if it lacks the image,
 * prints the reason and returns undefined.
 */
export async function pullOfficialImage(
  release: string,
  progress: ProgressListener,
  { answerMs, standstillMs }: Patience = usualPatience,
): Promise<string | undefined> {
  const tag = officialImageTag(release);
  // The time to load the client does not count against the registry.
  const engine = await streamingEngine();
  const tooLong = new AbortController();
  const giveUp = (): void => tooLong.abort();
  let timer = setTimeout(giveUp, answerMs);
  try {
    progress(`pulling ${tag}`);
    const output = await engine.pull(tag, { abortSignal: tooLong.signal });
    await new Promise<void>((resolve, reject) => {
      engine.modem.followProgress(
        output,
        (error) => (error === null ? resolve() : reject(error)),
        (event: { readonly error?: string }) => {
          if (event.error !== undefined) reject(new Error(event.error));
          clearTimeout(timer);
          timer = setTimeout(giveUp, standstillMs);
        },
      );
    });
    return tag;
  } catch (error) {
    const reason = tooLong.signal.aborted ? "the registry does not answer" : reasonOf(error);
    progress(`${tag} cannot be pulled: ${reason}`);
    return undefined;
  } finally {
    clearTimeout(timer);
  }
}
