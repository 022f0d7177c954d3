import { finished } from "node:stream/promises";
import { setTimeout as delay } from "node:timers/promises";
import { OperationError } from "../../../model/index.ts";
import type { NodeHost } from "./launch.ts";
import type { Environment } from "./process-handle.ts";
import { readWholeLines } from "../../../clusters/index.ts";

/** What a command has started may keep its pipes open. */
const lastOutputMs = 200;

export interface CommandRequest {
  readonly command: string;
  readonly environment: Environment;
  readonly limitMs: number;
  readonly onLines: (lines: string) => void;
  /** Ends it early. */
  readonly signal?: AbortSignal | undefined;
}

/** Runs a command beside a node. Returns how it has ended, such as "exit code 1"; undefined if it has not. */
export async function runBeside(host: NodeHost, request: CommandRequest): Promise<string | undefined> {
  const { command, environment, limitMs, onLines, signal } = request;
  const running = await host.execute(command, environment).catch((error: unknown) => {
    // A frozen container runs nothing.
    if (!(error instanceof OperationError)) throw error;
    onLines(error.message);
  });
  if (running === undefined) return undefined;
  const outputs = [running.stdout, running.stderr];
  for (const output of outputs) readWholeLines(output, onLines);

  const how = await within(running.exited, limitMs, signal);
  await running.kill();
  await within(Promise.allSettled(outputs.map((output) => finished(output))), lastOutputMs);
  return how;
}

async function within<T>(promise: Promise<T>, limitMs: number, signal?: AbortSignal): Promise<T | undefined> {
  const timer = new AbortController();
  const abort = (): void => timer.abort();
  signal?.addEventListener("abort", abort);
  if (signal?.aborted === true) abort();
  try {
    return await Promise.race([promise, delay(limitMs, undefined, timer).catch(() => undefined)]);
  } finally {
    signal?.removeEventListener("abort", abort);
    abort();
  }
}
