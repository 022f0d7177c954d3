import type { CopyDriver } from "../../workloads/with-programs.ts";
import type { ProgramTask } from "../../workloads/programs/task.ts";
import type { Director } from "./director.ts";
import { plans } from "./plans.ts";

/** A worker only starts its copy. One `Director` then drives all copies. Undefined if the task has no plan. */
export function directedDriver({ plan }: ProgramTask): CopyDriver | undefined {
  if (plan === undefined) return undefined;
  /** The director needs all copies, so it exists only after `onAllBegun`. */
  let director: Director | undefined;
  /** The director's final phase. The first worker begins it, and all wait for it. */
  let draining: Promise<void> | undefined;
  return {
    async work(client) {
      await client.start();
      return async () => {
        draining ??= director?.finish(Infinity);
        await draining;
      };
    },
    hasBegun: (client) => client.isReady,
    onAllBegun(clients, context) {
      director = plans[plan].direct(clients, context);
    },
    takeStep: async (step, injected) => director?.performStep(step, injected),
  };
}
