import type { AppliedFault, Fault, ServedCluster } from "../../../clusters/index.ts";
import { OperationError } from "../../../model/index.ts";
import { parseStep } from "../../faults/steps.ts";
import { Script } from "../../run/script.ts";
import type { SeenMessages } from "../../run/seen-messages.ts";

/** The state of a served ensemble, as the control port shows it. */
export interface ServedState {
  readonly servers: readonly { readonly name: string; readonly address: string; readonly role: string }[];
  readonly clients: readonly {
    readonly session: string;
    readonly server: string;
    readonly address: string;
  }[];
  readonly faults: readonly Fault[];
}

/** Steps that affect clients: "expire 0x100001", "disconnect all". Schedules for real servers do not have them. */
const clientStep = /^(expire|disconnect) (all|0x[0-9a-f]{1,16})$/;

/**
 * Applies faults on request, in the syntax of schedules (docs/schedules.md), including faults for individual clients.
 * Requests run one at a time.
 */
export class RequestedFaults {
  readonly #cluster: ServedCluster;
  readonly #script: Script;
  readonly #inForce = new Map<number, AppliedFault>();
  #steps = 0;
  #failure: OperationError | undefined;
  #stopping = false;
  #last: Promise<unknown> = Promise.resolve();

  constructor(cluster: ServedCluster, seen: SeenMessages) {
    this.#cluster = cluster;
    const isStopping = (): boolean => this.#stopping;
    this.#script = new Script({
      world: {
        cluster,
        get stopping() {
          return isStopping();
        },
        sleep: (ms) => cluster.clock.sleep(ms),
        stop: () => undefined,
      },
      seen,
      apply: async (id, fault) => {
        this.#inForce.set(id, await cluster.apply(fault));
        return true;
      },
      undo: async (id) => {
        await this.#inForce.get(id)?.undo();
        this.#inForce.delete(id);
      },
      taken: () => undefined,
      failed: (_, reason) => {
        this.#failure = new OperationError("step", reason, "");
      },
    });
  }

  get stopping(): boolean {
    return this.#stopping;
  }

  /** Takes these steps. Throws InputError for text that is not a step, and OperationError for a step that failed. */
  take(texts: readonly string[]): Promise<void> {
    const steps = texts.map((text) => text.trim());
    for (const step of steps) if (!clientStep.test(step)) parseStep(step);
    return this.#inTurn(async () => {
      let next: string[] = [];
      for (const step of steps) {
        const [, what, whom] = clientStep.exec(step) ?? [];
        if (what === undefined || whom === undefined) {
          next.push(step);
          continue;
        }
        await this.#run(next);
        next = [];
        this.#strike(what, whom);
      }
      await this.#run(next);
    });
  }

  /** Undoes everything, and waits until the servers serve again. */
  heal(): Promise<void> {
    return this.#inTurn(async () => {
      await this.#script.heal();
      await this.#cluster.awaitQuorum(30_000);
    });
  }

  async state(): Promise<ServedState> {
    const { servers, ports } = this.#cluster;
    const roles = await this.#cluster.roles();
    return {
      servers: servers.map((name, i) => ({
        name,
        address: `127.0.0.1:${ports[i]}`,
        role: roles.get(name) ?? "none",
      })),
      clients: this.#cluster.clients().map(({ session, server, address }) => ({ session, server, address })),
      faults: [...this.#inForce.values()].map(({ fault }) => fault),
    };
  }

  /** Cancels steps that are still waiting. */
  stop(): void {
    this.#stopping = true;
  }

  async #run(steps: readonly string[]): Promise<void> {
    if (steps.length === 0) return;
    this.#failure = undefined;
    await this.#script.run(steps.map((text) => [this.#steps++, text]));
    if (this.#failure !== undefined) throw this.#failure;
  }

  #strike(what: string, whom: string): void {
    const struck = this.#cluster.clients().filter(({ session }) => whom === "all" || session === whom);
    if (struck.length === 0 && whom !== "all") {
      throw new OperationError(
        "step",
        `no client with session ${whom} is connected`,
        "GET /faults lists them",
      );
    }
    for (const client of struck) {
      if (what === "disconnect") client.disconnect();
      else if (client.session !== "") this.#cluster.expireSession(client.session);
    }
  }

  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const turn = this.#last.then(work);
    this.#last = turn.catch(() => undefined);
    return turn;
  }
}
