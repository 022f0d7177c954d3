import { OperationError } from "../../../model/index.ts";
import type { AppliedFault } from "../../cluster.ts";
import { type Fault, serversOf } from "../../../model/fault.ts";
import type { ServerName } from "../../../model/server-names.ts";
import { inParallel } from "../all.ts";
import { faultEntries, type DockerEnsemble, mechanismsInOrder } from "./index.ts";
import { lifecycle } from "./lifecycle.ts";
import type { UndoJournal, UndoEntry } from "./undo-journal.ts";

/** A fault from the moment at which it is in the journal. */
interface Active {
  /** A copy, so that two equal faults are undone separately. */
  readonly fault: Fault;
  /** The number in the journal. */
  readonly number: number;
  /** Settles when the fault's `inject` has ended. An undo waits for it. */
  injecting: Promise<void>;
  /** The undo that is in progress or has succeeded. Undefined before the first one, and after a failure. */
  undoing: Promise<void> | undefined;
}

/** A fault whose mechanisms were tried. Even after a failure, a part of it may have to be undone. */
interface Begun {
  readonly active: Active;
  readonly reconciliation: PromiseSettledResult<void>;
}

/**
 * The faults of one ensemble. Each fault and its undo steps are written to the journal before anything is
 * done. Faults are applied and undone one at a time, and each is undone once.
 *
 * A fault has two parts, and either may be empty. Its *mechanisms* keep a state, such as a packet filter:
 * `#reconcile` makes that state fit all faults in force. Its *steps*, `inject` and `revert`, are longer
 * procedures, such as a reconfig. They run outside `inTurn`, so that they can call it themselves.
 *
 *     apply   in turn: refuse, write the journal, add to both sets, reconcile; then inject
 *     undo    in turn: remove from `#inForce`, reconcile; then revert, and remove from `#unfinished`
 */
export class FaultControl {
  readonly #journal: UndoJournal;
  readonly #ensemble: DockerEnsemble;
  /** The faults that determine the servers' wanted state. */
  readonly #inForce = new Set<Active>();
  /** Includes faults that are being undone. */
  readonly #unfinished = new Set<Active>();
  /** The end of the queue of `inTurn`. It never rejects, so one failure does not block later work. */
  #last: Promise<unknown> = Promise.resolve();
  #stopped = false;

  constructor(journal: UndoJournal, ensemble: DockerEnsemble) {
    this.#journal = journal;
    this.#ensemble = ensemble;
  }

  inForce(): readonly Fault[] {
    return [...this.#inForce].map(({ fault }) => fault);
  }

  unfinished(): readonly Fault[] {
    return [...this.#unfinished].map(({ fault }) => fault);
  }

  /** The servers that need not serve now. */
  affectedServers(): ReadonlySet<ServerName> {
    return new Set(this.unfinished().flatMap(serversOf));
  }

  /** Runs `work` after all work that was passed before. */
  async inTurn<T>(work: () => Promise<T>): Promise<T> {
    const result = this.#last.then(work);
    this.#last = result.catch(() => undefined);
    return await result;
  }

  async apply(wantedFault: Fault): Promise<AppliedFault> {
    const fault = { ...wantedFault };
    // Throws for an unknown server, before anything is written to the journal.
    for (const server of serversOf(fault)) this.#ensemble.member(server);
    const { active, reconciliation } = await this.inTurn(() => this.#begin(fault));
    try {
      if (reconciliation.status === "rejected") throw reconciliation.reason;
      active.injecting = faultEntries[fault.kind].inject?.(fault, this.#ensemble) ?? Promise.resolve();
      await active.injecting;
    } catch (error) {
      // A fault that cannot be applied completely is undone. If that fails too, `heal` tries again.
      await this.#undoOnce(active).catch(() => undefined);
      throw error;
    }
    return { fault, undo: () => this.#undoOnce(active) };
  }

  /** Puts a fault in force. Throws OperationError "fault" if it is refused, before anything is done. */
  async #begin(fault: Fault): Promise<Begun> {
    const reason = this.#stopped
      ? "the ensemble is being removed"
      : await faultEntries[fault.kind].refuse?.(fault, this.#ensemble);
    if (reason !== undefined) {
      throw new OperationError(
        "fault",
        `the fault ${fault.kind} cannot be injected now: ${reason}`,
        "heal the faults first",
      );
    }
    const number = this.#journal.intend(fault, this.#undoStepsOf(fault));
    const active: Active = { fault, number, injecting: Promise.resolve(), undoing: undefined };
    this.#inForce.add(active);
    this.#unfinished.add(active);
    const [reconciliation] = await Promise.allSettled([this.#reconcile(fault)]);
    return { active, reconciliation };
  }

  /** Undoes every fault, the latest first. After trying them all, it throws the first failure. */
  async heal(): Promise<void> {
    const results = await Promise.allSettled(
      [...this.#unfinished].toReversed().map((active) => this.#undoOnce(active)),
    );
    const failure = results.find((result) => result.status === "rejected");
    if (failure !== undefined) throw failure.reason;
  }

  /** From now on, no fault is applied or undone. */
  stop(): void {
    this.#stopped = true;
    this.#inForce.clear();
    this.#unfinished.clear();
  }

  /** Like `#undo`, but concurrent and repeated calls share one attempt. */
  async #undoOnce(active: Active): Promise<void> {
    active.undoing ??= this.#undo(active);
    try {
      await active.undoing;
    } catch (error) {
      // It still has to be undone: this can be tried again, and the journal keeps it.
      active.undoing = undefined;
      throw error;
    }
  }

  /** `stop` may be called during any wait, so each later part checks for it again. */
  async #undo(active: Active): Promise<void> {
    if (this.#stopped) return;
    await this.inTurn(async () => {
      // An earlier attempt may have got past this part, and failed in `revert`.
      if (!this.#inForce.delete(active)) return;
      try {
        await this.#reconcile(active.fault);
      } catch (error) {
        this.#inForce.add(active);
        throw error;
      }
    });
    // `inject` may still run. A rolling restart sees that it is no longer in force, and ends early.
    await active.injecting.catch(() => undefined);
    if (this.#stopped) return;
    await faultEntries[active.fault.kind].revert?.(active.fault, this.#ensemble);
    if (this.#stopped) return;
    this.#journal.undone(active.number);
    this.#unfinished.delete(active);
  }

  /** Brings the fault's servers into the state that the faults in force demand. */
  async #reconcile(fault: Fault): Promise<void> {
    const { mechanisms } = faultEntries[fault.kind];
    const inForce = this.inForce();
    await inParallel(serversOf(fault), async (server) => {
      const member = this.#ensemble.member(server);
      for (const mechanism of mechanismsInOrder) {
        if (mechanisms.includes(mechanism)) await mechanism.reconcile(member, inForce, this.#ensemble);
      }
    });
  }

  /**
   * The undo steps for the journal. A fault without mechanisms may leave a server dead between two of its
   * steps, so it gets those of `lifecycle`, which start the server.
   */
  #undoStepsOf(fault: Fault): readonly UndoEntry[] {
    const { mechanisms } = faultEntries[fault.kind];
    const undone = mechanisms.length === 0 ? [lifecycle] : mechanisms;
    return serversOf(fault).flatMap((server) =>
      undone.flatMap((mechanism) => mechanism.undo(this.#ensemble.member(server), fault)),
    );
  }
}
