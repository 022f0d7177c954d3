import type { ChildProcessWithoutNullStreams } from "node:child_process";
import { setTimeout as delay } from "node:timers/promises";
import { type ProgramContainer, createProgramContainer, startSide } from "../../../clusters/index.ts";
import type { Environment, LaunchOptions, ProcessHandle, RunningCommand } from "./process-handle.ts";
import { ProcessTree, newMark, spawnMarked } from "./process-tree.ts";

/** Where a node runs. Its files outlast each start. */
export interface NodeHost {
  start(): Promise<ProcessHandle>;
  /** Runs another command there, with the same environment except for `changes`. No fault stops it. */
  execute(command: string, changes: Environment): Promise<RunningCommand>;
  /** Present for a container: whether its health check has passed. */
  isHealthy?(): Promise<boolean>;
  remove(): Promise<void>;
}

/** Throws OperationError if there is no container of this image. */
async function createHost(options: LaunchOptions): Promise<NodeHost> {
  const { command, environment, image, ports = [], network, mounts } = options;
  if (image === undefined) return localHost(command!, environment);
  return containerHost(
    await createProgramContainer(
      { image, command, environment, mounts },
      await startSide({ ports, network }),
    ),
  );
}

/** Starts a command whose host is not needed afterwards. */
export async function launchOnce(options: LaunchOptions): Promise<ProcessHandle> {
  const host = await createHost(options);
  const handle = await host.start().catch(async (error: unknown) => {
    await host.remove();
    throw error;
  });
  return { ...handle, ended: handle.ended.then((how) => host.remove().then(() => how)) };
}

/** Asks a command to end, and kills what is left of it afterwards, or after `graceMs`. */
export async function shutDown(handle: ProcessHandle, ask: () => void, graceMs: number): Promise<void> {
  // A frozen process could not notice the request.
  handle.thaw();
  ask();
  await Promise.race([handle.ended, delay(graceMs, undefined, { ref: false })]);
  await handle.kill();
}

export function containerHost(container: ProgramContainer): NodeHost {
  // It may have ended in the meantime.
  const ignore = (): void => {};
  // The Engine may take requests in another order than they were sent.
  let last = Promise.resolve();
  const inTurn = (request: () => Promise<void>): Promise<void> => (last = last.then(request).catch(ignore));
  return {
    async start() {
      const running = await container.start();
      return {
        ...running,
        exited: running.ended,
        freeze: () => void inTurn(container.pause),
        thaw: () => void inTurn(container.unpause),
        terminate: () => void inTurn(() => container.kill("SIGTERM")),
        residentBytes: container.residentBytes,
        kill: () => inTurn(() => container.kill("SIGKILL")).then(() => running.ended.then(ignore)),
      };
    },
    execute: container.execute,
    isHealthy: container.isHealthy,
    remove: container.remove,
  };
}

export function localHost(command: string, environment: Environment): NodeHost {
  const mark = newMark();
  return {
    async start() {
      const child = spawnMarked(command, mark, environment);
      const { stdin, stdout, stderr, pid } = child;
      const tree = pid === undefined ? undefined : new ProcessTree(pid, mark);
      return {
        stdin,
        stdout,
        stderr,
        exited: endOf(child, "exit"),
        ended: endOf(child, "close"),
        freeze: () => tree?.freeze(),
        thaw: () => tree?.thaw(),
        terminate: () => tree?.terminate(),
        residentBytes: async () => tree?.residentBytes() ?? 0,
        kill: async () => tree?.kill(),
      };
    },
    async execute(line, changes) {
      const child = spawnMarked(line, mark, { ...environment, ...changes });
      child.stdin.end();
      // What leaves the group has the node's mark, and ends with the node.
      const kill = async (): Promise<void> => {
        try {
          process.kill(-child.pid!, "SIGKILL");
        } catch {
          // It has ended.
        }
      };
      return { stdout: child.stdout, stderr: child.stderr, exited: endOf(child, "exit"), kill };
    },
    remove: async () => {},
  };
}

function endOf(child: ChildProcessWithoutNullStreams, event: "exit" | "close"): Promise<string> {
  return new Promise((resolve) => {
    child.once("error", ({ message }) => resolve(message));
    child.once(event, (code: number | null, signal: string | null) => resolve(signal ?? `exit code ${code}`));
  });
}
