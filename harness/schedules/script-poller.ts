import { nsPerMs } from "../../checkers/support/time-units.ts";
import { OperationError } from "../../model/index.ts";
import type { FaultContext } from "../clients/run-context.ts";

/** How long a step waits for the servers. Throttled ones can take half a minute to start. */
const stepTimeoutMs = 60_000;
/** How often a script polls the messages that it has seen, and the roles that it has to ask for. */
export const pollMs: { readonly messages: number; readonly roles: number } = { messages: 1, roles: 20 };

/** Resolves to false or undefined until the awaited thing has happened. */
export type Probe<T> = () => Promise<T | false | undefined>;

interface PollerContext {
  readonly run: Pick<FaultContext, "cluster" | "stopping" | "sleep">;
  isOver?(): boolean;
}

/** Does the waiting of a script, on the cluster's clock. */
export class Poller {
  readonly #context: PollerContext;

  constructor(context: PollerContext) {
    this.#context = context;
  }

  /** Repeats a probe until it finds something. Throws OperationError after a timeout, or at the run's end. */
  async poll<T>(what: string, probe: Probe<T>, everyMs?: number): Promise<T>;
  /** Resolves to undefined if it does not happen within `orMs`. */
  async poll<T>(
    what: string,
    probe: Probe<T>,
    everyMs: number,
    orMs: number | undefined,
  ): Promise<T | undefined>;
  async poll<T>(
    what: string,
    probe: Probe<T>,
    everyMs: number = pollMs.roles,
    orMs?: number,
  ): Promise<T | undefined> {
    const { run } = this.#context;
    const untilNs = run.cluster.clock.now() + (orMs ?? stepTimeoutMs) * nsPerMs;
    for (;;) {
      const found = await probe();
      if (found !== undefined && found !== false) return found;
      if (run.stopping || this.#context.isOver?.() === true)
        throw stepError(`the run ended while waiting for ${what}`);
      if (run.cluster.clock.now() >= untilNs) {
        if (orMs !== undefined) return undefined;
        throw stepError(`timed out after ${stepTimeoutMs / 1000} s while waiting for ${what}`);
      }
      await run.sleep(everyMs);
    }
  }
}

/** Why a step cannot be taken. The script stops at that step. */
export function stepError(message: string, hint: string = ""): OperationError {
  return new OperationError("step", message, hint);
}
