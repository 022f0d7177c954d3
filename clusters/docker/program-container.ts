import { PassThrough, type Readable } from "node:stream";
import type { Container, ContainerCreateOptions } from "dockerode";
import { attach } from "./attach.ts";
import type { ProgressListener } from "../host-tools/tool.ts";
import { connectEngine, type Engine, engineFailure, streamingEngine } from "./engine.ts";
import { requireImage } from "./images/pull.ts";
import { dockerfileStageImage } from "./images/tools-image.ts";
import { temporaryLabels } from "./owner.ts";
import { removeContainer } from "./removal.ts";
import { startTunnelContainer } from "./tunnel-container.ts";

/** A program in its own container, which stops when the program exits. */
export interface ProgramContainer {
  readonly stdin: NodeJS.WritableStream;
  readonly stdout: Readable;
  readonly stderr: Readable;
  /** Resolves to "exit code 1" when it is gone. */
  readonly ended: Promise<string>;
  /** Freezes all processes in the container until `unpause`. */
  pause(): Promise<void>;
  unpause(): Promise<void>;
  /** Sends the signal. Await `ended` to know that the program is gone. */
  kill(signal: "SIGKILL" | "SIGTERM"): Promise<void>;
}

/** A shell command, and where it runs. */
export interface ContainerProgram {
  readonly image: string;
  readonly command: string;
  readonly environment: Readonly<Record<string, string>>;
  /** The ports of this machine's loopback that it reaches as those of its own. */
  readonly ports: readonly number[];
}

/** Pulls a program's image and builds the tools image, as far as they are missing. Returns the latter. */
export async function prepareProgramImage(image: string, progress: ProgressListener): Promise<string> {
  const engine = await connectEngine();
  await requireImage(engine, image, progress);
  return dockerfileStageImage(engine, "tools", progress);
}

/**
 * Starts a program in a container. A side container owns its network, and has the tunnel that leads back to
 * this machine. Throws OperationError, for example if there is no such image.
 */
export async function startProgramContainer(program: ContainerProgram): Promise<ProgramContainer> {
  const { image, command, ports } = program;
  const tools = await prepareProgramImage(image, () => {});
  // A call may last as long as the program.
  const engine = await streamingEngine();
  const Labels = temporaryLabels("program");
  const side = await startTunnelContainer(engine, { Image: tools, Labels }, ports);
  const name = `zabcheck-program-${side.id.slice(0, 12)}`;
  // What cannot be removed now is left to the next sweep.
  const remove = async (): Promise<void> => {
    await removeContainer(engine, name).catch(() => undefined);
    await side.remove().catch(() => undefined);
  };
  try {
    const container = await engine.createContainer({ ...programOptions(program, side.id), name, Labels });
    const running = await attachAndStart(engine, container);
    return { ...running, ended: running.ended.then((how) => remove().then(() => how)) };
  } catch (error) {
    await remove();
    throw engineFailure(`start '${command}' in the image ${image}`, error);
  }
}

function programOptions(
  { image, command, environment }: ContainerProgram,
  side: string,
): ContainerCreateOptions {
  return {
    Image: image,
    Entrypoint: ["sh", "-c"],
    Cmd: [command],
    Env: Object.entries(environment).map(([name, value]) => `${name}=${value}`),
    OpenStdin: true,
    StdinOnce: true,
    AttachStdin: true,
    AttachStdout: true,
    AttachStderr: true,
    HostConfig: { NetworkMode: `container:${side}`, Init: true },
  };
}

async function attachAndStart(engine: Engine, container: Container): Promise<ProgramContainer> {
  const stream = await attach(container, { stdin: true, stdout: true, stderr: true });
  const stdout = new PassThrough();
  const stderr = new PassThrough();
  engine.modem.demuxStream(stream, stdout, stderr);
  stream.on("close", () => {
    stdout.end();
    stderr.end();
  });
  await container.start();
  const ended = container.wait().then(
    ({ StatusCode }: { readonly StatusCode: number }) => `exit code ${StatusCode}`,
    () => "an unknown exit code",
  );
  return {
    stdin: stream,
    stdout,
    stderr,
    ended,
    async pause() {
      await container.pause();
    },
    async unpause() {
      await container.unpause();
    },
    async kill(signal) {
      await container.kill({ signal });
    },
  };
}
