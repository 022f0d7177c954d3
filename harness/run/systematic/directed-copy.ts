import type { RunContext } from "../../clients/run-context.ts";
import type { ProgramClient } from "../../workloads/programs/client.ts";
import { Holdings } from "./holdings.ts";
import { OldSessions } from "./old-sessions.ts";

/**
 * A copy counts as idle after this long without a packet. The wait is short if there is a sign that the copy
 * is done, such as a watch that it has set.
 */
const silenceMs = { withSign: 15, withoutSign: 300 };
const retryMs = 100;

/**
 * One call of a `ProgramClient`. It resolves to the program's report of success, whose content does not
 * matter here. It resolves to undefined without such a report, and the copy then pauses for `retryMs`.
 */
export type CopyOperation = () => Promise<unknown>;

/**
 * Drives one copy of the program towards a goal, which a subclass knows. It repeats its requests until the
 * goal is reached, and restarts a copy that has died.
 */
export abstract class DirectedCopy {
  readonly client: ProgramClient;
  readonly holdings: Holdings = new Holdings();
  readonly oldSessions: OldSessions;
  readonly #context: RunContext;
  /** True while an operation that `advance` has begun is in progress. */
  #isBusy = false;
  #lastActivityNs = 0;
  /** The error of an operation, which the next `advance` throws. */
  #failure: { readonly error: unknown } | undefined;

  constructor(client: ProgramClient, context: RunContext) {
    this.client = client;
    this.#context = context;
    this.oldSessions = new OldSessions(context, client.network.credentials?.session);
    client.onTraffic = (event) => {
      this.holdings.observe(event);
      this.oldSessions.observe(event);
    };
  }

  /** True if it has work that needs a server. */
  protected abstract get needsServer(): boolean;

  /** True if there is a sign that it has nothing more to send. */
  protected abstract get seemsDone(): boolean;

  /** The operation that brings a ready copy closer to its goal; undefined if there is nothing to do now. */
  protected abstract nextRequest(): CopyOperation | undefined;

  /** Waits again for an operation that the end of the run has left open. */
  protected finishOpenOperation(): Promise<unknown> {
    return this.client.finish();
  }

  protected get isBusy(): boolean {
    return this.#isBusy;
  }

  /** True while an operation is in progress or due. */
  get hasWork(): boolean {
    return this.#isBusy || this.#nextOperation() !== undefined;
  }

  resume(): void {
    if (this.client.hasActiveFault) this.noteActivity();
    this.client.resume();
  }

  noteActivity(): void {
    this.#lastActivityNs = this.#context.now();
  }

  /** A copy that waits for a reply or a connection is silent, but not done, so its silence starts again. */
  observeNetwork(): void {
    const { hasActiveFault, network } = this.client;
    if (!hasActiveFault && network.isWaiting && this.needsServer) this.noteActivity();
  }

  /**
   * Guesses whether the copy has finished reacting, from the packets and the network states that were
   * observed. A wrong guess changes the order of events in a trial, but not how they are checked.
   */
  get isIdle(): boolean {
    // We are blocking this copy ourselves, so it is no use to wait for it.
    if (this.client.hasActiveFault) return true;

    const neededMs = this.seemsDone ? silenceMs.withSign : silenceMs.withoutSign;
    return this.#context.now() - this.#lastActivityNs >= 1e6 * neededMs;
  }

  /** Begins the next operation, if one is due. Throws if the program has broken its contract. */
  advance(): void {
    if (this.#failure !== undefined) throw this.#failure.error;
    if (this.#isBusy) return;
    const operation = this.#nextOperation();
    if (operation !== undefined) void this.#perform(operation);
  }

  async #perform(operation: CopyOperation): Promise<void> {
    this.#isBusy = true;
    try {
      const success = await operation();
      if (success === undefined) await this.client.pause(retryMs);
    } catch (error) {
      // Nobody awaits this method, so the next `advance` throws the error.
      this.#failure = { error };
    } finally {
      this.#isBusy = false;
    }
  }

  #nextOperation(): CopyOperation | undefined {
    const { client } = this;
    if (client.operation !== undefined) return () => this.finishOpenOperation();
    // A new copy could not connect while its network has a fault, so it is started afterwards.
    if (!client.isReady) return client.hasActiveFault ? undefined : () => client.start();
    return this.nextRequest();
  }
}
