import type { ClientPacket } from "../../clusters/index.ts";
import type { RunContext } from "../clients/run-context.ts";
import type { ProgramClient } from "../programs/client.ts";
import type { Turns } from "../programs/task.ts";

/**
 * A copy counts as idle after this long without a packet. The wait is short if there is a sign that the copy
 * is done: it holds the role, has left, or has set a watch.
 */
const silenceMs = { withSign: 15, withoutSign: 300 };
const retryMs = 100;
/** A copy that fails this often to give up its role is replaced. */
const refusalsMax = 3;

/**
 * Drives one copy of the program towards a goal: to hold the role (the lead or the lock), or to be out. It
 * repeats its requests until the goal is reached, and restarts a copy that has died.
 */
export class Player {
  readonly client: ProgramClient;
  readonly #turns: Turns;
  readonly #context: RunContext;
  #wantsRole = false;
  /** True while an operation that `advance` has begun is in progress. */
  #isBusy = false;
  /** True from a request that sets a watch until the next watch event. */
  #isWatching = false;
  #lastActivityNs = 0;
  #refusals = 0;
  #failure: { readonly error: unknown } | undefined;

  constructor(client: ProgramClient, turns: Turns, context: RunContext) {
    this.client = client;
    this.#turns = turns;
    this.#context = context;
  }

  setWantsRole(wantsRole: boolean): void {
    this.#wantsRole = wantsRole;
    this.#isWatching = false;
    this.#lastActivityNs = this.#context.now();
  }

  /** Ends the faults of its network. */
  resume(): void {
    if (this.client.network.hasActiveFault) this.#lastActivityNs = this.#context.now();
    this.client.network.resume();
  }

  observePacket({ kind, setsWatch }: ClientPacket): void {
    this.#lastActivityNs = this.#context.now();
    if (kind === "event") this.#isWatching = false;
    else this.#isWatching ||= setsWatch === true;
  }

  /** A lock that was reported lost must still be released, because its session may own it. */
  get hasTurn(): boolean {
    return this.#wantsRole && !this.#isBusy && (this.client.claimsRole || this.client.hasAcquired);
  }

  get isOut(): boolean {
    return !this.#wantsRole && !this.#isBusy && this.#nextOperation() === undefined;
  }

  /**
   * Guesses whether the copy has finished reacting. A wrong guess changes the order of events in a trial, but
   * not how they are checked. It also updates what it knows from the state of the network.
   */
  pollIdle(): boolean {
    const { network } = this.client;
    if (network.hasActiveFault) return true;
    if (!network.isConnected) this.#isWatching = false;
    if (network.isWaiting && !this.isOut) this.#lastActivityNs = this.#context.now();
    const hasSign = this.isOut || this.hasTurn || (this.#wantsRole && this.#isWatching);
    const neededMs = hasSign ? silenceMs.withSign : silenceMs.withoutSign;
    return this.#context.now() - this.#lastActivityNs >= 1e6 * neededMs;
  }

  /** Begins the next operation, if one is due. Throws if the program has broken its contract. */
  advance(): void {
    if (this.#failure !== undefined) throw this.#failure.error;
    const operation = this.#isBusy ? undefined : this.#nextOperation();
    if (operation === undefined) return;
    this.#isBusy = true;
    void operation()
      .then((done) => done ?? this.client.pause(retryMs))
      .catch((error: unknown) => (this.#failure = { error }))
      .finally(() => (this.#isBusy = false));
  }

  /** The operation that brings the copy closer to its goal; undefined if there is nothing to do now. */
  #nextOperation(): (() => Promise<unknown>) | undefined {
    const { client } = this;
    if (client.operation !== undefined) return () => client.finish();
    if (!client.isReady) return client.network.hasActiveFault ? undefined : () => client.start();
    if (!this.#wantsRole) return client.hasAcquired || client.isCandidate ? () => this.#leave() : undefined;
    if (this.#turns.take === "acquire")
      return client.hasAcquired ? undefined : () => client.perform("acquire");
    return client.isCandidate && client.claimsRole
      ? undefined
      : () => client.leadUnless(() => !this.#wantsRole);
  }

  async #leave(): Promise<unknown> {
    const done = await this.client.giveUp(this.#turns.give);
    this.#refusals = done === undefined ? this.#refusals + 1 : 0;
    if (this.#refusals >= refusalsMax) await this.client.restart();
    return done;
  }
}
