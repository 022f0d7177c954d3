import { OperationError } from "../../model/index.ts";
import type { AppliedFault } from "../cluster.ts";
import { type Fault, serversOf } from "../../model/fault.ts";
import type { ServerName } from "../../model/server-names.ts";
import { inParallel } from "./all.ts";
import { faultEntries, type DockerEnsemble, mechanismsInOrder } from "./faults/index.ts";
import { lifecycle } from "./faults/lifecycle.ts";
import type { UndoJournal, UndoStep } from "./undo-journal.ts";

interface Active {
  /** A copy, so that two equal faults are undone separately. */
  readonly fault: Fault;
  /** The number in the journal. */
  readonly number: number;
  /** The reason why it could not be applied. */
  failure?: unknown;
  /** The steps of the fault that are still in progress. */
  injecting?: Promise<void>;
  /** The undo that is in progress or done. */
  ending?: Promise<void>;
}

/**
 * The faults of one ensemble. Each fault and its undo steps are written to the journal before anything is
 * done. Faults are applied and undone one at a time, and each is undone once.
 *
 * A fault has two parts, and either may be empty. Its *mechanisms* keep a state, such as a packet filter:
 * `#reconcile` makes that state fit all faults in force. Its *steps*, `inject` and `revert`, are longer
 * procedures, such as a reconfig. They run outside `inTurn`, so that they can call it themselves.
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
    const active = await this.inTurn(() => this.#begin(fault));
    try {
      if (active.failure !== undefined) throw active.failure;
      active.injecting = faultEntries[fault.kind].inject?.(fault, this.#ensemble) ?? Promise.resolve();
      await active.injecting;
    } catch (error) {
      // A fault that cannot be applied completely is undone. If that fails too, `heal` tries again.
      await this.#end(active).catch(() => undefined);
      throw error;
    }
    return { fault, undo: () => this.#end(active) };
  }

  /** Throws OperationError "fault" if nothing was done, so that nothing has to be undone. */
  async #begin(fault: Fault): Promise<Active> {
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
    const active: Active = { fault, number: this.#journal.intend(fault, this.#undoStepsOf(fault)) };
    this.#inForce.add(active);
    this.#unfinished.add(active);
    // The error is stored and not thrown, because `apply` needs `active` to undo what was partly done.
    await this.#reconcile(fault).catch((error: unknown) => {
      active.failure = error;
    });
    return active;
  }

  /** Undoes every fault, the latest first. After trying them all, it throws the first failure. */
  async heal(): Promise<void> {
    const results = await Promise.allSettled(
      [...this.#unfinished].toReversed().map((active) => this.#end(active)),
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
  async #end(active: Active): Promise<void> {
    active.ending ??= this.#undo(active);
    try {
      await active.ending;
    } catch (error) {
      // It still has to be undone: this can be tried again, and the journal keeps it.
      delete active.ending;
      throw error;
    }
  }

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
    // The steps notice that the fault is no longer in force, and stop as soon as possible.
    await active.injecting?.catch(() => undefined);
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
  #undoStepsOf(fault: Fault): readonly UndoStep[] {
    const { mechanisms } = faultEntries[fault.kind];
    const undone = mechanisms.length === 0 ? [lifecycle] : mechanisms;
    return serversOf(fault).flatMap((server) =>
      undone.flatMap((mechanism) => mechanism.undo(this.#ensemble.member(server), fault)),
    );
  }
}
