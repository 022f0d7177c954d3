import { isDeepStrictEqual } from "node:util";
import { omitUndefined } from "../../checkers/support/collections.ts";
import { InputError, OperationError, type Value, type WatchEvent } from "../../model/index.ts";
import {
  type Claim,
  claimDraft,
  clientSessionDraft,
  type Decision,
  type Decisions,
  type RecipeEvent,
  type RecipeRequest,
} from "../../model/recipes/index.ts";
import { responseOf, znodeRequest } from "./recipe-requests.ts";
import type { Performed, Session } from "./session.ts";
import type { Worker } from "./worker.ts";

/** How often to check for the end of the run and of the connection while nothing happens. */
const sliceMs = 20;

/** The limit of requests in one `run`, so that a client of a broken ensemble does not loop forever. */
const requestsMax = 10_000;

export interface RecipeClientOptions<State extends Value, Command extends string> {
  /** The recipe's decisions, from model/recipes. */
  readonly decisions: Decisions<State, Command>;
  /**
   * For an election or a lock: what the client claims in a state. The history then has its claims and
   * sessions.
   */
  readonly claimIn?: (state: State) => Claim | undefined;
  /** Called for each decision when it is taken. */
  readonly onDecision?: (state: State, before: State, event: RecipeEvent<Command>) => void;
  /** The worker's number; after an earlier session, the process number with which that session ended. */
  readonly process?: number;
}

/**
 * One client that runs a recipe's decisions against an ensemble. It sends their requests on its own session,
 * and reports the outcomes to them, in the order and with the meaning that the models assume
 * (model/recipes/decisions.ts).
 *
 * A request can only be in flight within `run`. At other times, the decisions learn at once about watch
 * events, the loss of the connection and the end of the session, even while somebody else uses the session or
 * sleeps.
 *
 *     the client is           a watch event    a lost connection          an expiry
 *     idle                    is reported      is reported                is reported
 *     about to send           waits            is reported                is reported
 *     awaiting a response     waits            is the request's outcome   is the request's outcome
 *     in `crash` or `close`   is dropped       is dropped                 is dropped
 *
 * @example
 * const client = new RecipeClient(worker, { decisions: lockDecisions("/lock") });
 * client.command("acquire-write", random.hex(16));
 * if (await client.run(({ phase }) => phase === "holding")) client.command("release", "");
 */
export class RecipeClient<State extends Value, Command extends string> {
  readonly session: Session;
  readonly #worker: Worker;
  readonly #options: RecipeClientOptions<State, Command>;
  #state: State;
  /** The request that the last decision has asked for. `run` sends it. */
  #request: RecipeRequest | null = null;
  /** Set while a request is in flight. An expiry during that time is reported after the request has ended. */
  #flight: { hasExpired: boolean } | undefined;
  /** Ends the wait for an event. */
  #wake: () => void = () => {};
  /** True if the client disconnects itself. Then the end of its connection is not an event. */
  #isLeaving = false;
  /** Watch events that wait until the current request is answered. */
  #pendingEvents: WatchEvent[] = [];
  /** The session that was last recorded in the history, and whether a claim is open there. */
  #recorded: { readonly session?: string | undefined; readonly hasClaim: boolean } = { hasClaim: false };

  constructor(worker: Worker, options: RecipeClientOptions<State, Command>) {
    this.#worker = worker;
    this.#options = options;
    this.#state = options.decisions.start;
    const hasVariant = Object.keys(worker.changes).length > 0 && options.decisions.original !== undefined;
    if (hasVariant) worker.context.hasDeparted ??= false;
    this.session = worker.session({
      pausesAtExpiry: true,
      ...omitUndefined({ process: options.process }),
      onWatch: (event) => {
        if (this.#isLeaving) return;
        this.#pendingEvents.push(event);
        this.#deliverWatchEvents();
      },
      onDisconnected: () => {
        // If a request is in flight, its outcome reports the loss.
        if (this.#flight === undefined && !this.#isLeaving) this.#dispatch({ type: "disconnected" });
      },
      onExpired: () => {
        this.#pendingEvents = [];
        if (this.#flight !== undefined) this.#flight.hasExpired = true;
        else if (!this.#isLeaving) this.#dispatch({ type: "expired" });
      },
    });
  }

  get state(): State {
    return this.#state;
  }

  /** The commands that are possible now. */
  get commands(): readonly Command[] {
    return this.#request === null ? this.#options.decisions.commands(this.#state) : [];
  }

  /** Gives a command, which must be in `commands`. If it needs a tag, that must be unique, like a GUID. */
  command(command: Command, tag: string = ""): void {
    if (!this.commands.includes(command))
      throw new RangeError(`${command} in the state ${JSON.stringify(this.#state)}`);
    const before = this.#state;
    this.#dispatch({ type: "command", command, tag });
    // The history would not show the command, or its end would never come.
    if (this.#request === null && isDeepStrictEqual(before, this.#state))
      throw new InputError(
        `the variant ignores the command ${command} in the state ${JSON.stringify(before)}`,
        "zabcheck explore shows a path to this violation",
      );
  }

  /** Runs until a state is reached. Returns false if the run ends first or `forMs` has elapsed. */
  async run(
    isReached: (state: State) => boolean,
    forMs: number = Number.POSITIVE_INFINITY,
  ): Promise<boolean> {
    const { context } = this.#worker;
    const untilNs = context.cluster.clock.now() + forMs * 1e6;
    let requests = 0;
    while (!isReached(this.#state)) {
      const isOver = context.stopping || context.cluster.clock.now() >= untilNs;
      if (isOver || requests === requestsMax) return false;
      if (this.#request !== null) {
        requests++;
        await this.#send(this.#request);
      } else {
        // Watches are set again, and missed changes are reported, only after it has connected.
        const hasLostConnection = this.session.id !== undefined && this.session.connectedTo === undefined;
        if (hasLostConnection) await this.session.connect();
        await this.#awaitEventOr(context.sleep(sliceMs));
      }
    }
    return true;
  }

  /** Lets the recipe react to events for this time, or until the run ends. */
  runFor(ms: number): Promise<unknown> {
    return this.run(() => false, ms);
  }

  /** Waits for an event, or until the time is up. */
  #awaitEventOr(time: Promise<void>): Promise<void> {
    const nextEvent = new Promise<void>((resolve) => (this.#wake = resolve));
    return Promise.race([time, nextEvent]);
  }

  /** As if its machine died: it forgets everything, and its session has to expire. */
  crash(): void {
    this.#leave();
    this.session.crash();
    this.#isLeaving = false;
  }

  /** Forgets everything, and closes its session. A later command opens another one. */
  async close(): Promise<void> {
    this.#leave();
    await this.session.close();
    this.#isLeaving = false;
  }

  /** Resets the recipe, and ignores the session's events until the caller clears `#isLeaving`. */
  #leave(): void {
    this.#isLeaving = true;
    this.#pendingEvents = [];
    this.#request = null;
    this.#state = this.#options.decisions.start;
    this.#recordClaim();
  }

  /**
   * Records a new session, and the beginning or the end of a claim. Writes nothing if neither has changed.
   */
  #recordClaim(): void {
    if (this.#options.claimIn === undefined) return;
    const { context, number } = this.#worker;
    const claim = this.#options.claimIn(this.#state);
    const session = this.session.id;
    const hasClaim = claim !== undefined;
    if (session !== undefined && session !== this.#recorded.session)
      context.record(clientSessionDraft(number, "session", session));
    if (hasClaim !== this.#recorded.hasClaim) context.record(claimDraft(number, claim));
    this.#recorded = { session, hasClaim };
  }

  /**
   * Sends a request, and tells the recipe one outcome: the session's expiry, else the response, else the lost
   * connection.
   */
  async #send(request: RecipeRequest): Promise<void> {
    const flight = { hasExpired: false };
    this.#flight = flight;
    let performed: Performed;
    try {
      performed = await this.session.perform(znodeRequest(request), {
        synced: "sync" in request && request.sync,
      });
    } finally {
      this.#flight = undefined;
    }

    if (flight.hasExpired) return this.#dispatch({ type: "expired" });
    // Nothing was sent, so the recipe learns nothing. `#request` stays set, and `run` tries it again.
    if (performed.type === "none") return;
    const response = responseOf(performed);
    if (response !== undefined) return this.#dispatch({ type: "response", request, response });
    // A failure that left the connection open is an error that the recipe does not expect.
    if (performed.type === "fail" && this.session.connectedTo !== undefined)
      throw refused(request, performed.error);
    this.#dispatch({ type: "disconnected" });
  }

  /** Reports an event to the recipe, and then the watch events that have waited for it. */
  #dispatch(event: RecipeEvent<Command>): void {
    this.#decide(event);
    this.#deliverWatchEvents();
  }

  /** Lets the recipe decide on one event, and takes over its new state and its next request. */
  #decide(event: RecipeEvent<Command>): void {
    const before = this.#state;
    const { state, request } = this.#options.decisions.decide(before, event);
    if (this.#worker.context.hasDeparted === false) this.#compareWithOriginal(event, { state, request });
    this.#state = state;
    this.#request = request;
    this.#recordClaim();
    this.#options.onDecision?.(state, before, event);
    this.#wake();
  }

  /** Up to the first departure, the correct client would be in the same state. */
  #compareWithOriginal(event: RecipeEvent<Command>, decision: Decision<State>): void {
    const { decisions } = this.#options;
    const { original } = decisions;
    if (original === undefined) return;
    const isExtraCommand =
      event.type === "command" && !original.commands(this.#state).includes(event.command);
    const lacksCommand = (): boolean =>
      decision.request === null &&
      original
        .commands(decision.state)
        .some((command) => !decisions.commands(decision.state).includes(command));
    if (isExtraCommand || !isDeepStrictEqual(decision, original.decide(this.#state, event)) || lacksCommand())
      this.#worker.context.hasDeparted = true;
  }

  /**
   * Delivers the waiting watch events until one makes the recipe ask for a request. The rest waits for the
   * request's outcome, because another decision would overwrite `#request`.
   */
  #deliverWatchEvents(): void {
    while (this.#request === null && this.#flight === undefined) {
      const event = this.#pendingEvents.shift();
      if (event === undefined) return;
      const { type, path } = event;
      if (isOneShot(type)) this.#decide({ type: "event", event: { type, path } });
    }
  }
}

type OneShot = Extract<RecipeEvent, { type: "event" }>["event"]["type"];

/** Recipes set only one-shot watches, and remove none. */
function isOneShot(type: WatchEvent["type"]): type is OneShot {
  return type !== "DataWatchRemoved" && type !== "ChildWatchRemoved" && type !== "PersistentWatchRemoved";
}

function refused(request: RecipeRequest, error: string): OperationError {
  const what = request.op === "multi" ? "a multi" : `${request.op} ${request.path}`;
  return new OperationError(
    "workload",
    `${what} was refused: ${error}`,
    "see the servers' logs in the run's directory",
  );
}
