import { randomBytes } from "node:crypto";
import { PassThrough, type Readable } from "node:stream";
import { connectEngine, type Engine, engineFailure, streamingEngine } from "./engine.ts";
import { labelsOf, thisOwner } from "./owner.ts";
import { runLabel } from "./undo-killed-runs.ts";

/** A program in its own container, which stops when the program exits. */
export interface ProgramContainer {
  readonly stdin: NodeJS.WritableStream;
  readonly stdout: Readable;
  readonly stderr: Readable;
  /** Resolves to "exit code 1" when it is gone. */
  readonly ended: Promise<string>;
  pause(): Promise<void>;
  unpause(): Promise<void>;
  kill(): Promise<void>;
}

/**
 * Starts a shell command in a container that shares this machine's network, so that it reaches the same addresses. Its labels
 * let `clean` remove it if this process is killed. Throws OperationError, for example if there is no such image.
 */
export async function startProgramContainer(
  image: string,
  command: string,
  environment: Readonly<Record<string, string>>,
): Promise<ProgramContainer> {
  // A call may last as long as the program.
  const engine: Engine = await connectEngine().then(() => streamingEngine());
  try {
    const container = await engine.createContainer({
      Image: image,
      Entrypoint: ["sh", "-c"],
      Cmd: [command],
      Env: Object.entries(environment).map(([name, value]) => `${name}=${value}`),
      Labels: { [runLabel]: `program-${randomBytes(3).toString("hex")}`, ...labelsOf(thisOwner()) },
      OpenStdin: true,
      StdinOnce: true,
      AttachStdin: true,
      AttachStdout: true,
      AttachStderr: true,
      HostConfig: { NetworkMode: "host", Init: true, AutoRemove: true },
    });
    const stream = await container.attach({
      stream: true,
      hijack: true,
      stdin: true,
      stdout: true,
      stderr: true,
    });
    const [stdout, stderr] = [new PassThrough(), new PassThrough()];
    engine.modem.demuxStream(stream, stdout, stderr);
    await container.start();
    // A container that exited immediately may already be gone, along with its exit code.
    const ended = container.wait({ condition: "removed" }).then(
      ({ StatusCode }: { readonly StatusCode: number }) => `exit code ${StatusCode}`,
      () => "an unknown exit code",
    );
    return {
      stdin: stream,
      stdout,
      stderr,
      ended,
      pause: async () => void (await container.pause()),
      unpause: async () => void (await container.unpause()),
      kill: async () => void (await container.kill()),
    };
  } catch (error) {
    throw engineFailure(`start '${command}' in the image ${image}`, error);
  }
}
