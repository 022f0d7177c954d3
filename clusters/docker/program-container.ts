import { randomBytes } from "node:crypto";
import type { Container, ContainerCreateOptions, MemoryStats } from "dockerode";
import { type Output, attach, outputOf } from "./engine/attach.ts";
import type { ProgressListener } from "../host-tools/tool.ts";
import { connectEngine, type Engine, engineFailure, streamingEngine } from "./engine/engine.ts";
import { requireImage } from "./images/pull.ts";
import { dockerfileStageImage } from "./images/tools-image.ts";
import { temporaryLabels } from "./engine/owner.ts";
import { removeContainer, removeNetwork } from "./engine/removal.ts";
import { createNetwork } from "./engine/subnet.ts";
import { idle } from "./engine/containers.ts";
import { startTunnelContainer } from "./engine/tunnel-container.ts";

/** A program's container. It stops when the program exits, and keeps its files until `remove`. */
export interface ProgramContainer {
  /** Starts the program, for the first time or again. `ended` resolves to "exit code 1" when it is gone. */
  start(): Promise<Output & { readonly stdin: NodeJS.WritableStream; readonly ended: Promise<string> }>;
  /** Runs another command in the container. Throws OperationError if that is frozen or has stopped. */
  execute(
    this: void,
    command: string,
    environment: ContainerProgram["environment"],
  ): Promise<Output & { readonly exited: Promise<string>; kill(): Promise<void> }>;
  /** Freezes all processes in the container until `unpause`. */
  pause(this: void): Promise<void>;
  unpause(this: void): Promise<void>;
  kill(signal: "SIGKILL" | "SIGTERM"): Promise<void>;
  /** The memory that it holds, with its side container. */
  residentBytes(this: void): Promise<number>;
  remove(this: void): Promise<void>;
}

/** A shell command, and where it runs. */
export interface ContainerProgram {
  readonly image: string;
  /** By default, the image's own. */
  readonly command: string | undefined;
  readonly environment: Readonly<Record<string, string>>;
  /** The ports of this machine's loopback that it reaches as those of its own. */
  readonly ports: readonly number[];
  /** A `ProgramNetwork`, and the name by which the others on it find this one. */
  readonly network?: { readonly id: string; readonly alias: string } | undefined;
}

/** A network on which the containers of programs reach each other, and nothing else. */
export interface ProgramNetwork {
  readonly id: string;
  remove(): Promise<void>;
}

/** Throws OperationError. */
export async function createProgramNetwork(): Promise<ProgramNetwork> {
  const engine = await connectEngine();
  const name = `zabcheck-nodes-${randomBytes(6).toString("hex")}`;
  const { id } = await createNetwork(engine, { name, labels: temporaryLabels("program") });
  return { id, remove: () => removeNetwork(engine, id) };
}

/** Pulls a program's image and builds the tools image, as far as they are missing. Returns the latter. */
export async function prepareProgramImage(image: string, progress: ProgressListener): Promise<string> {
  const engine = await connectEngine();
  await requireImage(engine, image, progress);
  return dockerfileStageImage(engine, "tools", progress);
}

/**
 * Creates a program's container. A side container owns its network, and has the tunnel that leads back to
 * this machine. Throws OperationError, for example if there is no such image.
 */
export async function createProgramContainer(program: ContainerProgram): Promise<ProgramContainer> {
  const { image, command, ports, network } = program;
  const tools = await prepareProgramImage(image, () => {});
  // A call may last as long as the program.
  const engine = await streamingEngine();
  const Labels = temporaryLabels("program");
  const onNetwork = network && {
    HostConfig: { ...idle.HostConfig, NetworkMode: network.id },
    NetworkingConfig: { EndpointsConfig: { [network.id]: { Aliases: [network.alias] } } },
  };
  const side = await startTunnelContainer(engine, { Image: tools, Labels, ...onNetwork }, ports);
  const name = `zabcheck-program-${side.id.slice(0, 12)}`;
  // What cannot be removed now is left to the next sweep.
  const remove = async (): Promise<void> => {
    await removeContainer(engine, name).catch(() => undefined);
    await side.remove().catch(() => undefined);
  };
  const fail = (what: string | undefined) => (error: unknown) => {
    throw engineFailure(`start ${what === undefined ? "" : `'${what}' in `}the image ${image}`, error);
  };
  const container = await engine
    .createContainer({ ...programOptions(program, side.id), name, Labels })
    .catch((error: unknown) => remove().then(() => fail(command)(error)));
  return {
    start: () => attachAndStart(engine, container).catch(fail(command)),
    execute: (line, environment) => execute(engine, container, line, environment).catch(fail(line)),
    pause: async () => {
      await container.pause();
    },
    unpause: async () => {
      await container.unpause();
    },
    kill: async (signal) => {
      await container.kill({ signal });
    },
    residentBytes: async () => (await memoryOf(container)) + (await memoryOf(engine.getContainer(side.id))),
    remove,
  };
}

/** Without the cache of files, as in `docker stats`. A container that has stopped reports nothing. */
async function memoryOf(container: Container): Promise<number> {
  const response = await container.stats({ stream: false, "one-shot": true });
  const { usage, stats }: Partial<MemoryStats> = response.memory_stats;
  return (usage ?? 0) - (stats?.inactive_file ?? 0);
}

function programOptions(
  { image, command, environment }: ContainerProgram,
  side: string,
): ContainerCreateOptions {
  return {
    Image: image,
    ...(command !== undefined && { Entrypoint: ["sh", "-c"], Cmd: [command] }),
    // By default, Docker's init passes a signal only to the shell.
    Env: variablesOf({ ...environment, TINI_KILL_PROCESS_GROUP: "1" }),
    OpenStdin: true,
    StdinOnce: true,
    AttachStdin: true,
    AttachStdout: true,
    AttachStderr: true,
    // We read its output ourselves. The Engine would keep a second copy, without a limit.
    HostConfig: { NetworkMode: `container:${side}`, Init: true, LogConfig: { Type: "none", Config: {} } },
  };
}

function variablesOf(environment: ContainerProgram["environment"]): string[] {
  return Object.entries(environment).map(([name, value]) => `${name}=${value}`);
}

const unknownExit = (): string => "an unknown exit code";

async function attachAndStart(engine: Engine, container: Container): ReturnType<ProgramContainer["start"]> {
  const stream = await attach(container, { stdin: true, stdout: true, stderr: true });
  const output = outputOf(engine, stream);
  await container.start();
  const ended = container
    .wait()
    .then(({ StatusCode }: { readonly StatusCode: number }) => `exit code ${StatusCode}`, unknownExit);
  return { ...output, stdin: stream, ended };
}

async function execute(
  engine: Engine,
  container: Container,
  command: string,
  environment: ContainerProgram["environment"],
): ReturnType<ProgramContainer["execute"]> {
  const streams = { AttachStdout: true, AttachStderr: true };
  const exec = await container.exec({
    Cmd: ["sh", "-c", command],
    Env: variablesOf(environment),
    ...streams,
  });
  const stream = await exec.start({ hijack: true });
  const output = outputOf(engine, stream);
  const exited = new Promise((resolve) => stream.once("close", resolve))
    .then(() => exec.inspect())
    .then(({ ExitCode }) => (ExitCode === null ? unknownExit() : `exit code ${ExitCode}`), unknownExit);
  // The Engine cannot signal such a command. It ends with its container.
  return { ...output, exited, kill: async () => void stream.destroy() };
}
