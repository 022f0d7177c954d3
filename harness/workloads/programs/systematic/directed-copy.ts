import type { RunContext } from "../../../clients/run-context.ts";
import type { ProgramClient } from "../client.ts";
import type { Turns } from "../task.ts";
import { Holdings } from "./holdings.ts";

/**
 * A copy counts as idle after this long without a packet. The wait is short if there is a sign that the copy
 * is done: it holds the role, has left, or has set a watch.
 */
const silenceMs = { withSign: 15, withoutSign: 300 };
const retryMs = 100;

/**
 * One call of a `ProgramClient`. It resolves to the program's report of success, whose content does not
 * matter here. It resolves to undefined without such a report, and the copy then pauses for `retryMs`.
 */
type CopyOperation = () => Promise<unknown>;

/**
 * Drives one copy of the program towards a goal: to hold the role (the lead or the lock), or to be out. It
 * repeats its requests until the goal is reached, and restarts a copy that has died.
 */
export class DirectedCopy {
  readonly client: ProgramClient;
  readonly holdings: Holdings = new Holdings();
  readonly #turns: Turns;
  readonly #context: RunContext;
  #wantsRole = false;
  /** True while an operation that `advance` has begun is in progress. */
  #isBusy = false;
  #lastActivityNs = 0;
  /** The error of an operation, which the next `advance` throws. */
  #failure: { readonly error: unknown } | undefined;

  constructor(client: ProgramClient, turns: Turns, context: RunContext) {
    this.client = client;
    this.#turns = turns;
    this.#context = context;
    client.onTraffic = (event) => this.holdings.observe(event);
  }

  setWantsRole(wantsRole: boolean): void {
    if (this.isOut) this.holdings.forgetWatches();
    this.#wantsRole = wantsRole;
    this.noteActivity();
  }

  resume(): void {
    if (this.client.hasActiveFault) this.noteActivity();
    this.client.resume();
  }

  noteActivity(): void {
    this.#lastActivityNs = this.#context.now();
  }

  get standing(): "out" | "waits" | "holds" {
    if (this.isOut) return "out";
    return this.hasTurn ? "holds" : "waits";
  }

  /**
   * True if the copy has got the role that it wants. A lock that it has reported as lost counts, too, because
   * its session may still own it, and so it must be released.
   */
  get hasTurn(): boolean {
    if (!this.#wantsRole || this.#isBusy) return false;
    return this.client.claimsRole || this.client.hasAcquired;
  }

  /** True if the copy should be out, and has nothing left to do for that. */
  get isOut(): boolean {
    if (this.#wantsRole || this.#isBusy) return false;
    return this.#nextOperation() === undefined;
  }

  /** A copy that waits for a reply or a connection is silent, but not done, so its silence starts again. */
  observeNetwork(): void {
    const { hasActiveFault, network } = this.client;
    if (!hasActiveFault && network.isWaiting && !this.isOut) this.noteActivity();
  }

  /**
   * Guesses whether the copy has finished reacting, from the packets and the network states that were
   * observed. A wrong guess changes the order of events in a trial, but not how they are checked.
   */
  get isIdle(): boolean {
    // We are blocking this copy ourselves, so it is no use to wait for it.
    if (this.client.hasActiveFault) return true;

    const hasReachedGoal = this.isOut || this.hasTurn;
    const waitsForRole = this.#wantsRole && this.holdings.isListening;
    const neededMs = hasReachedGoal || waitsForRole ? silenceMs.withSign : silenceMs.withoutSign;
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

  /** The operation that brings the copy closer to its goal; undefined if there is nothing to do now. */
  #nextOperation(): CopyOperation | undefined {
    const { client } = this;
    if (client.operation !== undefined) return () => client.finish();
    // A new copy could not connect while its network has a fault, so it is started afterwards.
    if (!client.isReady) return client.hasActiveFault ? undefined : () => client.start();
    if (this.#wantsRole) return this.#operationToTakeRole();

    const isTakingPart = client.hasAcquired || client.isCandidate;
    return isTakingPart ? () => client.giveUp(this.#turns.give) : undefined;
  }

  #operationToTakeRole(): CopyOperation | undefined {
    const { client } = this;
    if (this.#turns.take === "acquire")
      return client.hasAcquired ? undefined : () => client.perform("acquire");

    const isLeading = client.isCandidate && client.claimsRole;
    if (isLeading) return undefined;
    return () => client.leadUnless(() => !this.#wantsRole);
  }
}
