import { spawn, type ChildProcess } from "node:child_process";
import type { Readable } from "node:stream";
import { startProgramContainer } from "../../../clusters/index.ts";

/** Controls a running copy of the program: a process of this machine, or a container. */
export interface ProcessHandle {
  readonly stdin: NodeJS.WritableStream;
  readonly stdout: Readable;
  readonly stderr: Readable;
  /** Resolves to the reason ("exit code 1") once all its output has been read. */
  readonly ended: Promise<string>;
  /** Suspends the program until `thaw`. Neither method waits until it has taken effect. */
  freeze(): void;
  thaw(): void;
  /** Sends SIGKILL to the program and to every process that it has started. */
  kill(): void;
  /** Sends SIGTERM to these processes. */
  terminate(): void;
}

export interface LaunchOptions {
  /** A command line for the shell: "python my_election.py". */
  readonly command: string;
  readonly environment: Readonly<Record<string, string>>;
  /** Runs it in a container of this image. */
  readonly image?: string | undefined;
  /** The ports of this machine's loopback that such a container must reach. */
  readonly ports?: readonly number[];
}

/** Throws OperationError if there is no container of this image. */
export async function launchProgram({
  command,
  environment,
  image,
  ports = [],
}: LaunchOptions): Promise<ProcessHandle> {
  if (image === undefined) return launchLocalProcess(command, environment);
  const container = await startProgramContainer({ image, command, environment, ports });
  // It may have ended in the meantime.
  const ignore = (): void => {};
  return {
    ...container,
    freeze: () => void container.pause().catch(ignore),
    thaw: () => void container.unpause().catch(ignore),
    kill: () => void container.kill("SIGKILL").catch(ignore),
    terminate: () => void container.kill("SIGTERM").catch(ignore),
  };
}

function launchLocalProcess(command: string, environment: Readonly<Record<string, string>>): ProcessHandle {
  // Its own process group, so that everything the shell starts can be frozen and killed with it.
  const child = spawn("sh", ["-c", command], {
    detached: true,
    stdio: ["pipe", "pipe", "pipe"],
    env: { ...process.env, ...environment },
  });
  const { stdin, stdout, stderr, pid } = child;
  const watchdog = pid === undefined ? undefined : startWatchdog(pid);
  const signal = (name: NodeJS.Signals): void => {
    if (pid === undefined) return;
    try {
      process.kill(-pid, name);
    } catch {
      // It has ended.
    }
  };
  const ended = new Promise<string>((resolve) => {
    child.once("error", ({ message }) => resolve(message));
    child.once("close", (code, killedBy) => resolve(killedBy ?? `exit code ${code ?? "?"}`));
  });
  return {
    stdin,
    stdout,
    stderr,
    ended: ended.finally(() => watchdog?.kill("SIGKILL")),
    freeze: () => signal("SIGSTOP"),
    thaw: () => signal("SIGCONT"),
    kill: () => signal("SIGKILL"),
    terminate: () => signal("SIGTERM"),
  };
}

/**
 * A watchdog that kills a process group when this process dies for any reason, which closes the watchdog's
 * standard input.
 */
export function startWatchdog(group: number): ChildProcess {
  const script = `read _; kill -9 -${group}`;
  return spawn("sh", ["-c", script], { detached: true, stdio: ["pipe", "ignore", "ignore"] });
}
