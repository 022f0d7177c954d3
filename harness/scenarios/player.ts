import type { ClientPacket } from "../../clusters/index.ts";
import type { RunContext } from "../clients/run-context.ts";
import type { ProgramClient } from "../programs/client.ts";
import type { Turns } from "../programs/task.ts";

/** After this much silence, a copy is taken to have finished its reaction: if there is a sign of that, and if there is none. */
const silenceMs = { withSign: 15, withoutSign: 300 };
const retryMs = 100;
/** A copy that fails this often to give up its role is replaced. */
const refusalsMax = 3;

/** One copy in a scenario. It is asked to join or to leave until it has done so, also after it has died. */
export class Player {
  readonly client: ProgramClient;
  readonly #turns: Turns;
  readonly #context: RunContext;
  #wants = false;
  #isBusy = false;
  #isWatching = false;
  #activeNs = 0;
  #refusals = 0;
  #failure: { readonly error: unknown } | undefined;

  constructor(client: ProgramClient, turns: Turns, context: RunContext) {
    this.client = client;
    this.#turns = turns;
    this.#context = context;
  }

  want(wants: boolean): void {
    this.#wants = wants;
    this.#isWatching = false;
    this.#activeNs = this.#context.now();
  }

  /** Ends the faults of its network. */
  resume(): void {
    if (this.client.network.isHindered) this.#activeNs = this.#context.now();
    this.client.network.resume();
  }

  saw({ kind, setsWatch }: ClientPacket): void {
    this.#activeNs = this.#context.now();
    if (kind === "event") this.#isWatching = false;
    else this.#isWatching ||= setsWatch === true;
  }

  /** A lock that was reported lost must still be released, because its session may own it. */
  get hasTurn(): boolean {
    return this.#wants && !this.#isBusy && (this.client.believes || this.client.hasAcquired);
  }

  get isOut(): boolean {
    return !this.#wants && !this.#isBusy && this.#next() === undefined;
  }

  /** A guess. A wrong one changes the order of events in a trial, but not how they are checked. */
  get isAtRest(): boolean {
    const { network } = this.client;
    if (network.isHindered) return true;
    if (!network.isConnected) this.#isWatching = false;
    if (network.isWaiting && !this.isOut) this.#activeNs = this.#context.now();
    const hasSign = this.isOut || this.hasTurn || (this.#wants && this.#isWatching);
    return this.#context.now() - this.#activeNs >= 1e6 * silenceMs[hasSign ? "withSign" : "withoutSign"];
  }

  /** Begins the next operation, if one is due. Throws if the program has broken its contract. */
  advance(): void {
    if (this.#failure !== undefined) throw this.#failure.error;
    const operation = this.#isBusy ? undefined : this.#next();
    if (operation === undefined) return;
    this.#isBusy = true;
    void operation()
      .then((done) => done ?? this.client.pause(retryMs))
      .catch((error: unknown) => (this.#failure = { error }))
      .finally(() => (this.#isBusy = false));
  }

  #next(): (() => Promise<unknown>) | undefined {
    const { client } = this;
    if (client.operation !== undefined) return () => client.finish();
    if (!client.isReady) return client.network.isHindered ? undefined : () => client.start();
    if (!this.#wants) return client.hasAcquired || client.isCandidate ? () => this.#leave() : undefined;
    if (this.#turns.take === "acquire")
      return client.hasAcquired ? undefined : () => client.perform("acquire");
    return client.isCandidate && client.believes ? undefined : () => client.leadUnless(() => !this.#wants);
  }

  async #leave(): Promise<unknown> {
    const done = await this.client.giveUp(this.#turns.give);
    this.#refusals = done === undefined ? this.#refusals + 1 : 0;
    if (this.#refusals >= refusalsMax) await this.client.restart();
    return done;
  }
}
