import { faultsProcess } from "../../model/history/index.ts";
import { appendFileSync } from "node:fs";
import type { AppliedFault, Fault, ServerName } from "../../clusters/index.ts";
import { OperationError, type Json } from "../../model/index.ts";
import { plainFamilies } from "../faults/index.ts";
import { aimedFamily, faultsMax, type Schedule, type ScheduledFault, stepOf } from "../faults/schedule.ts";
import type { AimedFamily } from "../faults/fault-family.ts";
import type { Errands } from "./errands.ts";
import { Script } from "./script.ts";
import type { SeenMessages } from "./seen-messages.ts";
import type { Scene } from "./world.ts";

/**
 * The process of fault events in a history. They have the type info, and f is the family. Their value has the fault's
 * `id`, an `action` and more:
 * - "apply" with plan, fault and leader, then "applied"
 * - "undo", then "undone"
 * - "skipped" (nothing was done), or "failed" with `error`
 * - "finding" with server, issue and summary, for a known defect that a server has shown
 *
 * Faults may overlap, so an action and its outcome belong together by `id`, which is the fault's position in the schedule.
 * The parts of an aimed fault have higher numbers.
 */

/** The longest sleep without a check whether the run has ended. */
const sliceMs = 200;

/**
 * How long to wait while the cluster refuses a fault. This is longer than other faults last, plus the time that servers need
 * to serve again on a busy machine.
 */
const refusedMsMax = 20_000;

/** On a busy machine, servers take this many times as long to start and to join. */
const busyFactor = 3;

/** How many times to wait for a leader when a plan targets it. The total is the same as for a refused fault. */
const leaderAttempts = refusedMsMax / sliceMs;

/** One of the faults that an aimed fault consists of. */
interface Part {
  readonly entry: ScheduledFault;
  readonly id: number;
  readonly handle: AppliedFault;
}

interface Resolved {
  readonly fault: Fault;
  readonly leader: ServerName | undefined;
}

/**
 * Applies and undoes the faults of a schedule. Two may overlap. Every fault is written to the journal before it is
 * applied, and to the history before and after each step.
 */
export class FaultRunner {
  readonly #world: Scene;
  readonly #schedule: Schedule;
  readonly #journal: string | undefined;
  #applied = 0;
  #failed = 0;
  /** The number of the cluster's known defects that are in the history. */
  #recorded = 0;

  readonly #seen: SeenMessages | undefined;
  readonly #errands: Errands | undefined;
  /** Resolves when the last of the queued aimed faults has ended. */
  #aiming: Promise<void> = Promise.resolve();
  /** The next number for a part of an aimed fault. */
  #nextPart = faultsMax;
  /** The current faults that steps of a script have applied. */
  readonly #handles = new Map<number, AppliedFault>();

  /** `seen` is needed for schedules with steps, or with aimed faults. */
  constructor(
    world: Scene,
    schedule: Schedule,
    journal: string | undefined,
    seen?: SeenMessages,
    errands?: Errands,
  ) {
    this.#world = world;
    this.#seen = seen;
    this.#errands = errands;
    this.#schedule = schedule;
    this.#journal = journal;
  }

  /** The number of faults that took effect. */
  get applied(): number {
    return this.#applied;
  }

  /** The number of faults that could not be applied or undone. */
  get failed(): number {
    return this.#failed;
  }

  /** Resolves when every fault of the schedule is undone, or when the run ends. */
  async run(): Promise<void> {
    const startNs = this.#world.cluster.clock.now();
    const timed = this.#schedule.map((entry, id) =>
      stepOf(entry) === undefined ? this.#one(entry, id, startNs) : undefined,
    );
    await Promise.all([...timed, this.#steps()]);
  }

  /** Takes the steps of the schedule one after the other. Steps after a failed one are not reached. */
  async #steps(): Promise<void> {
    const steps = [...this.#schedule.entries()].filter(([, entry]) => stepOf(entry) !== undefined);
    if (steps.length === 0 || this.#seen === undefined) return;
    const errands = this.#errands;
    const script = new Script({
      world: this.#world,
      seen: this.#seen,
      ...(errands === undefined ? {} : { errands }),
      apply: async (id, fault) => {
        const handle = await this.#begin(this.#schedule[id]!, id, { fault, leader: undefined });
        if (handle === undefined) return false;
        this.#applied++;
        this.#handles.set(id, handle);
        return true;
      },
      undo: async (id) => {
        const handle = this.#handles.get(id);
        this.#handles.delete(id);
        if (handle !== undefined) await this.#undo(this.#schedule[id]!, id, handle);
      },
      taken: (id) => {
        const entry = this.#schedule[id]!;
        this.#applied++;
        this.#record(entry, { id, action: "applied", plan: entry.plan });
      },
      failed: (id, reason) => {
        const entry = this.#schedule[id]!;
        this.#failed++;
        this.#record(entry, { id, action: "failed", plan: entry.plan }, reason);
      },
    });
    await script.run(steps.map(([id, entry]) => [id, stepOf(entry)!]));
  }

  async #one(entry: ScheduledFault, id: number, startNs: number): Promise<void> {
    if (!(await this.#sleepUntil(startNs + entry.startMs * 1e6))) return;
    const aimed = aimedFamily(entry.family);
    if (aimed !== undefined) {
      // Each aimed fault needs the servers in the state in which the previous one left them.
      this.#aiming = this.#aiming.then(() => this.#aim(aimed, entry, id));
      return this.#aiming;
    }
    const resolved = await this.#resolve(entry);
    if (resolved === undefined) {
      this.#record(entry, { id, action: "skipped", plan: entry.plan }, "no target");
      return;
    }
    const handle = await this.#begin(entry, id, resolved);
    if (handle === undefined) return;
    this.#applied++;
    await this.#sleepUntil(this.#world.cluster.clock.now() + entry.holdMs * 1e6);
    await this.#undo(entry, id, handle);
  }

  /** Takes the steps of an aimed fault, and undoes what they leave. */
  async #aim(family: AimedFamily, entry: ScheduledFault, id: number): Promise<void> {
    if (this.#seen === undefined || this.#world.stopping) return;
    const { clock } = this.#world.cluster;
    const untilNs = clock.now() + busyFactor * entry.holdMs * 1e6;
    const begun = new Map<number, Part>();
    let reason: string | undefined;
    const script = new Script({
      world: this.#world,
      seen: this.#seen,
      apply: async (step, fault) => {
        const part = {
          entry: { ...entry, family: fault.kind, plan: { step: steps[step]! } },
          id: this.#nextPart++,
        };
        const handle = await this.#begin(part.entry, part.id, { fault, leader: undefined });
        if (handle === undefined) return false;
        if (begun.size === 0) {
          this.#applied++;
          this.#record(entry, { id, action: "applied" });
        }
        begun.set(step, { ...part, handle });
        return true;
      },
      undo: async (step) => {
        const part = begun.get(step);
        if (part !== undefined) await this.#undo(part.entry, part.id, part.handle);
      },
      taken: () => undefined,
      failed: (_, why) => {
        reason = why;
      },
      isOver: () => clock.now() >= untilNs,
    });
    const steps = family.steps(entry.plan);
    this.#record(entry, { id, action: "apply", plan: entry.plan });
    await script.run([...steps.entries()]);
    await script.heal();
    if (begun.size === 0) this.#record(entry, { id, action: "skipped", plan: entry.plan }, reason);
    else this.#record(entry, { id, action: "undone" });
  }

  /** Applies a fault, with events before and after it; undefined if it could not be applied. */
  async #begin(entry: ScheduledFault, id: number, resolved: Resolved): Promise<AppliedFault | undefined> {
    const { leader } = resolved;
    const fault = resolved.fault as unknown as Json;
    this.#write({
      step: "apply",
      id,
      fault,
      undo: "see the cluster's journal; `zabcheck clean` undoes it",
    });
    this.#record(entry, { id, action: "apply", plan: entry.plan, fault, leader: leader ?? null });
    const handle = await this.#attempt(entry, id, () => this.#apply(resolved.fault));
    if (handle === undefined) return undefined;
    this.#write({ step: "applied", id });
    this.#record(entry, { id, action: "applied" });
    return handle;
  }

  /**
   * Applies a fault. If the cluster refuses it in its current state, for example because of another fault, it waits a
   * little.
   */
  async #apply(fault: Fault): Promise<AppliedFault> {
    const { cluster } = this.#world;
    const untilNs = cluster.clock.now() + refusedMsMax * 1e6;
    for (;;) {
      try {
        return await cluster.apply(fault);
      } catch (error) {
        const isRefused = error instanceof OperationError && error.code === "fault";
        if (!isRefused || this.#world.stopping || cluster.clock.now() >= untilNs) throw error;
      }
      await this.#world.sleep(sliceMs);
    }
  }

  async #undo(entry: ScheduledFault, id: number, handle: AppliedFault): Promise<void> {
    this.#record(entry, { id, action: "undo" });
    const undone = await this.#attempt(entry, id, async () => {
      await handle.undo();
      return true;
    });
    for (const { server, issue, summary } of this.#world.cluster.seenDefects.slice(this.#recorded)) {
      this.#recorded++;
      this.#record(entry, { id, action: "finding", server, issue, summary });
    }
    if (undone === undefined) return;
    this.#write({ step: "undone", id });
    this.#record(entry, { id, action: "undone" });
  }

  async #attempt<T>(entry: ScheduledFault, id: number, step: () => Promise<T>): Promise<T | undefined> {
    try {
      return await step();
    } catch (error) {
      if (!(error instanceof OperationError)) throw error;
      // A fault that does not fit the current state of the ensemble has done nothing.
      if (error.code === "fault") {
        this.#record(entry, { id, action: "skipped", plan: entry.plan }, error.message);
        return undefined;
      }
      this.#failed++;
      this.#write({ step: "failed", id, error: error.message });
      this.#record(entry, { id, action: "failed" }, error.message);
      return undefined;
    }
  }

  /** If a plan needs a leader, it waits a little for one, because faults often cause elections. */
  async #resolve(entry: ScheduledFault): Promise<Resolved | undefined> {
    const family = plainFamilies.find(({ name }) => name === entry.family);
    for (let attempt = 0; attempt < leaderAttempts && family !== undefined; attempt++) {
      const { cluster } = this.#world;
      const roles = await cluster.roles();
      const leader = [...roles].find(([, role]) => role === "leader" || role === "standalone")?.[0];
      const { servers, voters, spares } = cluster;
      const fault = family.resolve(entry.plan, { servers, voters, spares, leader });
      if (fault !== undefined) return { fault, leader };
      if (this.#world.stopping) return undefined;
      await this.#world.sleep(sliceMs);
    }
    return undefined;
  }

  /** Returns false if the run ends first. */
  async #sleepUntil(atNs: number): Promise<boolean> {
    while (!this.#world.stopping) {
      const leftMs = (atNs - this.#world.cluster.clock.now()) / 1e6;
      if (leftMs <= 0) return true;
      await this.#world.sleep(Math.min(sliceMs, leftMs));
    }
    return false;
  }

  #record(entry: ScheduledFault, value: Json, error?: string): void {
    const event = { process: faultsProcess, type: "info", f: entry.family, value } as const;
    this.#world.record(error === undefined ? event : { ...event, error });
  }

  #write(line: { readonly [name: string]: Json }): void {
    if (this.#journal === undefined) return;
    appendFileSync(this.#journal, `${JSON.stringify({ time: this.#world.now(), ...line })}\n`);
  }
}
