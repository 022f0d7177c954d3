import type { RunContext } from "../../clients/run-context.ts";
import type { Done, ProgramClient } from "../../workloads/programs/client.ts";
import { type CopyOperation, DirectedCopy } from "./directed-copy.ts";
import { type CopyRequest, Director } from "./director.ts";
import type { SharedState, StateChange } from "./shared-state.ts";

/*
 * Directs copies that keep a *view* of some shared state: the members of a group, or a configuration. A view
 * may be stale at any time. But once faults and changes have ended, each copy must *catch up*.
 */

/** How long a catch-up takes at most if the copy answers, in timeouts "turn". */
const catchUpTurns = 2;

/** A copy whose goal is to make the changes, and to show the views, that it was asked for. */
class Viewer extends DirectedCopy {
  /** True if its last catch-up has ended with a wrong view. */
  isBehind = false;
  readonly #number: number;
  readonly #state: SharedState;
  readonly #dueReads: ("read" | "catch-up")[] = [];
  #openChange: StateChange | undefined;

  constructor(client: ProgramClient, number: number, state: SharedState, context: RunContext) {
    super(client, context);
    this.#number = number;
    this.#state = state;
  }

  askToRead(...reads: readonly ("read" | "catch-up")[]): void {
    this.#dueReads.push(...reads);
  }

  protected get needsServer(): boolean {
    return true;
  }

  protected get seemsDone(): boolean {
    const { lacksWatch, ownsZnode } = this.holdings;
    return !this.hasWork && !lacksWatch && (ownsZnode || this.#state.standingOf(this.#number) !== "member");
  }

  protected nextRequest(): CopyOperation | undefined {
    const { client } = this;
    const change = this.#state.dueChange(this.#number);
    if (change !== undefined) return () => this.#change(change, client.perform(change.op, change.value()));
    if (this.#dueReads.length === 0) return undefined;
    const { op, shape } = this.#state.read;
    return () => (this.#dueReads.shift() === "read" ? client.perform(op, null, shape) : this.#catchUp());
  }

  protected override finishOpenOperation(): Promise<unknown> {
    if (this.client.operation === "catch-up") return this.#catchUp();
    const finishing = this.client.finish();
    return this.#openChange === undefined ? finishing : this.#change(this.#openChange, finishing);
  }

  async #change(change: StateChange, performing: Promise<Done | undefined>): Promise<Done | undefined> {
    const done = await performing;
    const isOpen = this.client.operation !== undefined;
    this.#openChange = isOpen ? change : undefined;
    if (!isOpen) await change.onEnd(done !== undefined);
    return done;
  }

  async #catchUp(): Promise<true> {
    const { op, shape } = this.#state.read;
    let isCurrent = false;
    await this.client.catchUp(op, shape, (view) => (isCurrent = this.#state.isCurrent(view)));
    this.isBehind = !isCurrent && this.client.operation === undefined;
    return true;
  }
}

export class ViewDirector extends Director<Viewer> {
  readonly #state: SharedState;
  /** The rounds of the last step that remain. Each makes changes, and ends with a catch-up. */
  #rounds: (() => Promise<void>)[] = [];

  constructor(clients: readonly ProgramClient[], state: SharedState, context: RunContext) {
    super(
      clients.map((client, number) => new Viewer(client, number, state, context)),
      context,
    );
    this.#state = state;
  }

  get isDone(): boolean {
    return this.#rounds.length === 0 && !this.copies.some(({ hasWork, isBehind }) => hasWork || isBehind);
  }

  situationOf(client: number): string {
    return this.#state.standingOf(client);
  }

  /**
   * The first round changes nothing, because a change could repair a view. The others show a copy that has
   * the right view, but would miss a change.
   */
  async finish(timeoutMs: number): Promise<void> {
    const changeAll = (request: CopyRequest) => async (): Promise<void> => {
      for (const copy of this.copies) {
        await this.request(copy, request);
        await this.awaitQuiescence();
      }
    };
    this.#rounds = [() => this.awaitQuiescence(), ...this.#state.lastChanges.map(changeAll)];
    await this.drain(timeoutMs);
  }

  /** Plays the remaining rounds. A wrong view ends them. */
  async drain(timeoutMs: number): Promise<void> {
    this.endFaults();
    while (this.#rounds.length > 0 && !this.copies.some(({ isBehind }) => isBehind)) {
      await this.#rounds[0]!();
      if (!(await this.#catchUp(timeoutMs))) break;
      this.#rounds.shift();
    }
    this.isStuck = !this.isDone;
  }

  /** Returns false if a copy does not finish its requests. */
  async #catchUp(timeoutMs: number): Promise<boolean> {
    const haveAnswered = (): boolean => !this.copies.some(({ hasWork }) => hasWork);
    if (!(await this.runUntil(haveAnswered, timeoutMs))) return false;
    const isSettled = (): boolean =>
      haveAnswered() && this.copies.every(({ oldSessions }) => oldSessions.haveEnded);
    if (!(await this.runUntil(isSettled, timeoutMs))) return false;

    // The plain read lets the other checks see this view too.
    for (const [number, copy] of this.copies.entries())
      if (this.#state.isReader(number)) copy.askToRead("catch-up", "read");
    return this.runUntil(haveAnswered, catchUpTurns * timeoutMs);
  }

  protected async request(copy: Viewer, request: CopyRequest): Promise<void> {
    if (request === "reads") copy.askToRead("read");
    else this.#state.ask(this.copies.indexOf(copy), request);
    copy.noteActivity();
  }
}
