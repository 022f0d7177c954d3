import type { AppliedFault } from "../../clusters/cluster.ts";
import type { ServedCluster } from "../../clusters/serving/index.ts";
import { OperationError, type Fault, InputError } from "../../model/index.ts";
import { Script } from "./script.ts";
import type { SeenMessages } from "./seen-messages.ts";
import { parseStep, formatStep } from "./step-text.ts";
import { clientOperations } from "../clients/scripted-operations.ts";
import { needsInterposer } from "./step.ts";

/** These steps direct the clients of a run. A served ensemble has no such clients. */
const stepsOfClients: readonly string[] = [...clientOperations, "program"];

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

/**
 * Applies faults on request, in the syntax of schedules (docs/schedules.md).
 * Requests run one at a time.
 */
export class RequestedFaults {
  readonly #cluster: ServedCluster;
  readonly #script: Script;
  readonly #inForce = new Map<number, AppliedFault>();
  #nextStepId = 0;
  #stopping = false;
  #queueTail: Promise<unknown> = Promise.resolve();

  constructor(cluster: ServedCluster, seenMessages: SeenMessages) {
    this.#cluster = cluster;
    const isStopping = (): boolean => this.#stopping;
    this.#script = new Script({
      run: {
        cluster,
        get stopping() {
          return isStopping();
        },
        sleep: (ms) => cluster.clock.sleep(ms),
        stop: () => undefined,
      },
      seenMessages,
      apply: async (id, fault) => {
        this.#inForce.set(id, await cluster.apply(fault));
        return true;
      },
      undo: async (id) => {
        await this.#inForce.get(id)?.undo();
        this.#inForce.delete(id);
      },
    });
  }

  get stopping(): boolean {
    return this.#stopping;
  }

  /**
   * Takes these steps. Throws InputError for text that is not a step, and OperationError for a step that
   * failed.
   */
  performSteps(texts: readonly string[]): Promise<void> {
    const steps = texts.map(parseStep);
    const impossible = steps.find((step) => needsInterposer(step) || stepsOfClients.includes(step.do));
    if (impossible !== undefined)
      throw new InputError(`the step '${formatStep(impossible)}' is only for a run`, "leave it out");
    return this.#enqueue(async () => {
      const firstId = this.#nextStepId;
      this.#nextStepId += steps.length;
      const stop = await this.#script.run(steps, firstId);
      if (stop !== undefined) throw new OperationError("step", stop.reason, "");
    });
  }

  /** Undoes everything, and waits until the servers serve again. */
  heal(): Promise<void> {
    return this.#enqueue(async () => {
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

  #enqueue<T>(work: () => Promise<T>): Promise<T> {
    const turn = this.#queueTail.then(work);
    this.#queueTail = turn.catch(() => undefined);
    return turn;
  }
}
