import type { Container, ContainerCreateOptions, HostConfig } from "dockerode";
import { archiveOf, extractFiles } from "./archive.ts";
import { logOf } from "./container-log.ts";
import { type Engine, reasonOf } from "./engine.ts";
import { removeContainer } from "./removal.ts";

export interface Trial {
  readonly image: string;
  /** For `sh -c`, as root. By default, the image runs its own command. */
  readonly script?: string;
  readonly host?: HostConfig;
  readonly env?: readonly string[];
  /** What the container gets before its start, by path without a leading slash. */
  readonly files?: Readonly<Record<string, string | Buffer>>;
  /** A folder of the container that is copied into a folder of this machine after a success. */
  readonly copy?: { readonly from: string; readonly into: string };
  /**
   * Something to try on the running container. If that works, the trial has succeeded without waiting for the
   * script.
   */
  readonly whileRunning?: (container: Container) => Promise<unknown>;
  /** Reads from the container after its end, whatever its exit code. */
  readonly afterwards?: (container: Container) => Promise<void>;
  readonly timeoutMs?: number;
}

export interface TrialResult {
  /** 0 if everything worked; -1 if the container could not start. */
  readonly code: number;
  /** Standard output and error, or the Engine's message. */
  readonly output: string;
}

const trialMsMax = 50_000;
const outputCharsMax = 16 * 1024;

/**
 * Runs a script in a temporary container, by default without a network. What works there also works in
 * similar containers. Never throws for errors of the script or the Engine, because they are the result.
 */
export async function tryOut(
  engine: Engine,
  labels: Record<string, string>,
  trial: Trial,
): Promise<TrialResult> {
  const { files, copy, whileRunning, timeoutMs = trialMsMax } = trial;
  const options: ContainerCreateOptions = {
    Image: trial.image,
    ...(trial.script === undefined ? {} : { Entrypoint: ["sh", "-c"], Cmd: [trial.script] }),
    User: "0",
    StopSignal: "SIGKILL",
    Labels: { ...labels, "zabcheck.role": "trial" },
    Env: [...(trial.env ?? [])],
    HostConfig: { NetworkMode: "none", LogConfig: { Type: "json-file", Config: {} }, ...trial.host },
  };
  let id: string | undefined;
  try {
    const container = await engine.createContainer(options);
    id = container.id;
    if (files !== undefined) await container.putArchive(await archiveOf(files), { path: "/" });
    await container.start();
    if (whileRunning !== undefined)
      return await whileRunning(container).then(() => ({ code: 0, output: "" }));
    const ended = (await Promise.race([container.wait(), afterMs(timeoutMs)])) as
      | { StatusCode: number }
      | undefined;
    const output = (await logOf(container)).slice(-outputCharsMax);
    if (ended === undefined) return { code: -1, output: `timed out after ${timeoutMs} ms: ${output}` };
    await trial.afterwards?.(container);
    if (ended.StatusCode === 0 && copy !== undefined)
      await extractFiles(await container.getArchive({ path: copy.from }), copy.into);
    return { code: ended.StatusCode, output };
  } catch (error) {
    return { code: -1, output: reasonOf(error) };
  } finally {
    if (id !== undefined) await removeContainer(engine, id).catch(() => undefined);
  }
}

function afterMs(ms: number): Promise<undefined> {
  return new Promise((resolve) => {
    setTimeout(() => resolve(undefined), ms).unref();
  });
}
