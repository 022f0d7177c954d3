import { ApplicationRelay, type RelayOptions } from "./programs/application-relay.ts";
import { Application, type ApplicationCommand } from "./programs/application.ts";
import { isLoopback } from "../io/terminal/ports.ts";
import { application } from "./application.ts";
import { type PreparedWorkload, prepareWorkload } from "./prepare.ts";

const pollMs = 100;

export interface ApplicationOptions extends RelayOptions {
  /** Absent if the user starts the application. */
  readonly program: ApplicationCommand | undefined;
}

/** A workload whose only client is an application behind a relay. Throws InputError for any option. */
export function withApplication(
  given: ApplicationOptions,
  options: Readonly<Record<string, string>>,
): PreparedWorkload {
  const { program, isOnOwnEnsemble } = given;
  let relay: ApplicationRelay | undefined;
  let running: Application | undefined;
  const end = async (): Promise<void> => {
    await running?.stop();
    await relay?.close();
  };
  // `begun` is called while `work` still opens the relay.
  let starting: Promise<void> | undefined;
  return {
    ...prepareWorkload(application, options),
    async work({ context }) {
      const opened = new ApplicationRelay(context, given);
      relay = opened;
      running = program && new Application(program, opened, context);
      starting = opened.open(context.cluster.endpoints?.() ?? new Map());
      await starting;
      announce(opened, given);
      await running?.start();
      while (!context.stopping) await context.sleep(pollMs);
      return async () => {
        // Its clients reconnect in this time, and show what the servers have kept.
        await context.sleep(context.options.sessionTimeoutMs);
        await end();
      };
    },
    async begun() {
      await starting;
      await running?.begun();
    },
    ...(isOnOwnEnsemble && { stopRecording: (reason: string) => relay?.stopRecording(reason) }),
    end,
  };
}

function announce({ addresses }: ApplicationRelay, { listen, note }: RelayOptions): void {
  if (listen === undefined) return;
  note(`the relay listens on ${addresses}; connect your application there, without TLS`);
  if (!listen.every(({ host }) => isLoopback(host)))
    note("warning: anyone who connects to these ports acts with your address and your TLS keys");
}
