import type { RunContext } from "../../clients/run-context.ts";

/**
 * The timeouts of a load with heavy requests. They take longer than the workload's clients would wait.
 */
export const patience = { sessionTimeoutMs: 15_000, requestTimeoutMs: 10_000 } as const;

const sliceMs = 100;

/** Sleeps, but only until `isWoken` or the run's end. Returns false if that end has come. */
export async function rest(
  context: RunContext,
  ms: number,
  isWoken = (): boolean => false,
): Promise<boolean> {
  const untilNs = context.now() + ms * 1e6;
  while (!context.stopping && context.now() < untilNs && !isWoken())
    await context.sleep(Math.min(sliceMs, ms));
  return !context.stopping;
}

/**
 * Yields 0, 1, 2 and so on, spread over `timeMs`, until the run stops or `count` is reached. So a load needs
 * the same memory in a run of any length. Turns that are late are not made up for.
 */
export async function* turns(context: RunContext, count: number, timeMs: number): AsyncGenerator<number> {
  const turnMs = timeMs / count;
  // The first turn comes early, because a short run may have only one.
  let dueNs = context.now() + (turnMs / 4) * 1e6;
  for (let turn = 0; turn < count; turn++) {
    if (!(await rest(context, (dueNs - context.now()) / 1e6))) return;
    dueNs = context.now() + turnMs * 1e6;
    yield turn;
  }
}
