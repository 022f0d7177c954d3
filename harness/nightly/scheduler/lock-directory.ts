import { join } from "node:path";
import { tryLock } from "../../../clusters/index.ts";
import { OperationError } from "../../../model/index.ts";
import { unwritable } from "../../../results/index.ts";

export interface Locked {
  /** Lets other processes work in the directory. */
  readonly release: () => void;
}

/** Makes this process the only one that works in a nightly run's directory. Throws OperationError. */
export async function lockDirectory(directory: string, plan: string): Promise<Locked> {
  const attempt = await tryLock(join(directory, ".lock")).catch((error: unknown) => {
    throw unwritable(directory, error);
  });
  if ("release" in attempt) return attempt;
  throw new OperationError(
    "nightly-in-use",
    `process ${attempt.holder.pid} is running the plan '${plan}' (${directory})`,
    "wait for it, end it, or start another nightly run with --fresh",
  );
}

/**
 * Locks a directory if `read` finds something to resume in it. That is read again under the lock, because
 * its last holder may have continued in between. Throws OperationError.
 */
export async function resumeLocked<Begun extends object>(
  directory: string | undefined,
  plan: string,
  read: () => Begun | undefined,
): Promise<(Begun & Locked) | undefined> {
  if (directory === undefined || read() === undefined) return undefined;
  const { release } = await lockDirectory(directory, plan);
  const begun = read();
  if (begun === undefined) release();
  return begun && { ...begun, release };
}
