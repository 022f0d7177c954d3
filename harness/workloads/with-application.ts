import { Application, type ApplicationCommand } from "../programs/application.ts";
import { application } from "./application.ts";
import { type PreparedWorkload, prepareWorkload } from "./prepare.ts";

const pollMs = 100;

/**
 * A workload whose only client is an application that this command starts. Throws InputError if it is given
 * options.
 */
export function withApplication(
  program: ApplicationCommand,
  options: Readonly<Record<string, string>>,
): PreparedWorkload {
  let running: Application | undefined;
  return {
    ...prepareWorkload(application, options),
    async work({ context }) {
      running = new Application(program, context);
      await running.start();
      while (!context.stopping) await context.sleep(pollMs);
      return async () => {
        // Its clients reconnect in this time, and show what the servers have kept.
        await context.sleep(context.options.sessionTimeoutMs);
        await running?.stop();
      };
    },
    begun: async () => running?.begun(),
    end: async () => running?.stop(),
  };
}
