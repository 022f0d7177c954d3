import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync, readFileSync } from "node:fs";
import { devNull } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { OperationError } from "../../../model/index.ts";
import { supervisedVariable } from "../../io/terminal/interruption.ts";

/** How to run a child process, and when to end it. */
export interface ChildOptions {
  /** The program and its arguments. */
  readonly command: readonly string[];
  /** The file for all its output. */
  readonly log: string;
  readonly limitMs: number;
  /** How long it may take to end after it was asked to. Then it is killed. */
  readonly graceMs: number;
  /** The limit on its resident memory. Ignored if the system does not report it. */
  readonly memoryBytesMax: number;
  readonly stop: AbortSignal;
  /** Called when the process exists. */
  readonly onStart?: (pid: number) => void;
}

/** Why a child ended: "its limit" means `limitMs`, and "the supervisor" means that `stop` was aborted. */
export type ChildEnding = "by itself" | "its limit" | "its memory" | "the supervisor";

export interface ChildEnd {
  /** Null if a signal ended it. */
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  readonly ending: ChildEnding;
  /** True if it had to be killed. */
  readonly killed: boolean;
  readonly ms: number;
}

const pollMs = 1000;

/**
 * Runs a child until it exits. To stop early, the child first gets a SIGINT, which makes it heal the ensemble
 * and keep its results. If it takes too long, it is killed with all its own children.
 *
 * The child leads its own process group, so that Ctrl-C at the terminal reaches only the supervisor. Its
 * standard input is a pipe that ends when this process dies. Then the child ends itself (`withInterruption`).
 * Throws OperationError if the child cannot be started.
 */
export async function runChild(options: ChildOptions): Promise<ChildEnd> {
  const startMs = performance.now();
  const child = await start(options);
  const ended = new Promise<{ code: number | null; signal: NodeJS.Signals | null }>((resolve) => {
    child.once("exit", (code, signal) => resolve({ code, signal }));
  });
  const exited = new AbortController();
  const watching = enforceLimits(options, child, startMs, exited.signal);
  const { code, signal } = await ended;
  exited.abort();
  const { ending, killed } = await watching;
  return { code, signal, ending, killed, ms: performance.now() - startMs };
}

async function start({ command, log, onStart }: ChildOptions): Promise<ChildProcess> {
  const program = command[0]!;
  const descriptor = openSync(log, "a");
  try {
    const child = spawn(program, command.slice(1), {
      stdio: ["pipe", descriptor, descriptor],
      detached: true,
      env: { ...process.env, [supervisedVariable]: "1" },
    });
    // A child that ends while we write to it is not an error.
    child.stdin?.on("error", () => undefined);
    await new Promise<void>((resolve, reject) => {
      child.once("spawn", resolve);
      child.once("error", (error) =>
        reject(
          new OperationError(
            "no-tool",
            `${program} cannot be started: ${error.message}`,
            "is it there?",
            error,
          ),
        ),
      );
    });
    // From the event "spawn" on, the child has a pid.
    onStart?.(child.pid!);
    return child;
  } finally {
    // The child has its own copy of the descriptor.
    closeSync(descriptor);
  }
}

/** Ends the child when it reaches a limit. Resolves when it has ended. */
async function enforceLimits(
  options: ChildOptions,
  child: ChildProcess,
  startMs: number,
  exited: AbortSignal,
): Promise<{ readonly ending: ChildEnding; readonly killed: boolean }> {
  const ending = await awaitEnding(options, child, startMs, exited);
  if (exited.aborted) return { ending: "by itself", killed: false };

  child.kill("SIGINT");
  // A child above its memory limit would keep that memory during a graceful shutdown, so it is killed at
  // once.
  await sleepUnlessExited(ending === "its memory" ? 0 : options.graceMs, exited);
  if (exited.aborted) return { ending, killed: false };

  killGroup(child.pid!);
  await once(exited, "abort");
  return { ending, killed: true };
}

/** Watches the child until it exits, or until there is a reason to end it. */
async function awaitEnding(
  { limitMs, memoryBytesMax, stop }: ChildOptions,
  child: ChildProcess,
  startMs: number,
  exited: AbortSignal,
): Promise<ChildEnding> {
  const stopped = stopOrExit(stop, exited);
  while (!exited.aborted) {
    const leftMs = limitMs - (performance.now() - startMs);
    if (stop.aborted) return "the supervisor";
    if (leftMs <= 0) return "its limit";
    if (residentBytes(child.pid!) > memoryBytesMax) return "its memory";
    await Promise.race([sleepUnlessExited(Math.min(pollMs, leftMs), exited), stopped]);
  }
  return "by itself";
}

function sleepUnlessExited(ms: number, exited: AbortSignal): Promise<void> {
  return sleep(ms, undefined, { signal: exited }).catch(() => undefined);
}

/**
 * Resolves when either signal is aborted. `stop` may outlive many children, so our listener on it is removed
 * when the child has exited.
 */
function stopOrExit(stop: AbortSignal, exited: AbortSignal): Promise<void> {
  if (stop.aborted || exited.aborted) return Promise.resolve();
  return new Promise((resolve) => {
    stop.addEventListener("abort", () => resolve(), { once: true, signal: exited });
    exited.addEventListener("abort", () => resolve(), { once: true });
  });
}

/** Kills a process and everything that it started. Does nothing if the process has already ended. */
export function killGroup(pid: number): void {
  // As groups, 0 and -1 would mean our own group and every process.
  if (pid <= 1) return;
  // A negative id addresses the whole process group.
  for (const target of [-pid, pid]) {
    try {
      process.kill(target, "SIGKILL");
    } catch {
      // It has ended, or does not lead a group.
    }
  }
}

/** The resident memory according to Linux; 0 if unknown. */
function residentBytes(pid: number): number {
  try {
    const [, kibibytes] = /^VmRSS:\s+(\d+) kB$/m.exec(readFileSync(`/proc/${pid}/status`, "utf8")) ?? [];
    return Number(kibibytes ?? 0) * 1024;
  } catch {
    return 0;
  }
}

const toolMs = 300_000;

/**
 * Runs a command of zabcheck that tidies up after a job, and ignores its output. It has its own process, so
 * that the plan continues if it hangs or runs out of memory.
 */
export async function runTool(command: readonly string[], words: readonly string[]): Promise<void> {
  const limits = { limitMs: toolMs, graceMs: 0, memoryBytesMax: Number.POSITIVE_INFINITY };
  await runChild({
    command: [...command, ...words],
    log: devNull,
    ...limits,
    stop: new AbortController().signal,
  });
}
