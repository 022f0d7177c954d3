import { firstFinalProcess } from "../../model/history/index.ts";
import type { RunContext } from "./run-context.ts";
import { Session, type SessionOptions } from "./session.ts";

/**
 * A session beside those of the workload, such as a steady writer. `name` chooses its stream of the seed.
 *
 * Process numbers are divided into ranges of equal size. The workers use range 0, and the final reads range
 * 1. Each of these sessions gets one of the later ranges for itself.
 */
export function ownSession(
  context: RunContext,
  name: string,
  options: Omit<SessionOptions, "process" | "random"> = {},
): Session {
  const ranges = context.shared("process ranges", () => ({ next: 2 }));
  const process = ranges.next++ * firstFinalProcess(context.options.workers);
  return new Session(context, { ...options, process, random: context.random(`session/${name}`) });
}
