import type { Container, ContainerCreateOptions, HostConfig } from "dockerode";
import { attach } from "./attach.ts";
import { archiveOf, extractFiles } from "../../host-tools/archive.ts";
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
  /** For a long script: it stops when this process dies, in whatever way. */
  readonly endsWithUs?: boolean;
}

export interface TrialResult {
  /** 0 if everything worked; `noExitCode` if the Engine failed or the time was up. */
  readonly code: number;
  /** Standard output and error, or the Engine's message. */
  readonly output: string;
}

const noExitCode = -1;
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
  let container: Container | undefined;
  let input: NodeJS.ReadWriteStream | undefined;
  try {
    container = await engine.createContainer(containerOptions(trial, labels));
    if (trial.files !== undefined) await container.putArchive(await archiveOf(trial.files), { path: "/" });
    if (trial.endsWithUs === true) {
      input = await attach(container, { stdin: true });
      input.on("error", () => undefined).resume();
    }
    await container.start();
    if (trial.whileRunning === undefined) return await awaitResult(container, trial);
    await trial.whileRunning(container);
    return { code: 0, output: "" };
  } catch (error) {
    return { code: noExitCode, output: reasonOf(error) };
  } finally {
    input?.end();
    if (container !== undefined) await removeContainer(engine, container.id).catch(() => undefined);
  }
}

/**
 * Runs the script in $0 until standard input ends, which the Engine closes together with our connection. When
 * this shell exits as process 1, all other processes of the container die.
 */
const untilEndOfInput = 'exec 3<&0; sh -c "$0" & job=$!; (read _ <&3; kill -9 $job) & wait $job';

function containerOptions(trial: Trial, labels: Record<string, string>): ContainerCreateOptions {
  const { script, endsWithUs = false } = trial;
  const wrapper = endsWithUs ? [untilEndOfInput] : [];
  return {
    Image: trial.image,
    ...(script === undefined ? {} : { Entrypoint: ["sh", "-c"], Cmd: [...wrapper, script] }),
    ...(endsWithUs && { OpenStdin: true, StdinOnce: true, AttachStdin: true }),
    User: "0",
    StopSignal: "SIGKILL",
    Labels: { ...labels, "zabcheck.role": "trial" },
    Env: [...(trial.env ?? [])],
    HostConfig: { NetworkMode: "none", LogConfig: { Type: "json-file", Config: {} }, ...trial.host },
  };
}

/** Waits for the container's end, and then fetches what the trial wants from it. */
async function awaitResult(container: Container, trial: Trial): Promise<TrialResult> {
  const { copy, timeoutMs = trialMsMax } = trial;
  const code = await Promise.race([exitCodeOf(container), timeOutAfter(timeoutMs)]);
  const output = (await logOf(container)).slice(-outputCharsMax);
  if (code === "timed out") return { code: noExitCode, output: `timed out after ${timeoutMs} ms: ${output}` };

  await trial.afterwards?.(container);
  if (code === 0 && copy !== undefined)
    await extractFiles(await container.getArchive({ path: copy.from }), copy.into);
  return { code, output };
}

async function exitCodeOf(container: Container): Promise<number> {
  const { StatusCode } = (await container.wait()) as { readonly StatusCode: number };
  return StatusCode;
}

function timeOutAfter(ms: number): Promise<"timed out"> {
  return new Promise((resolve) => {
    setTimeout(() => resolve("timed out"), ms).unref();
  });
}
