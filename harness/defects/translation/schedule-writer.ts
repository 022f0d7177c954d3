import * as step from "../../faults/build-steps.ts";
import type { Server } from "../../../model/index.ts";
import type { ScriptedOperation } from "../../clients/scripted-operations.ts";
import type { ScheduleStep } from "../../faults/step.ts";
import type { Letters } from "./letters.ts";
import { SlowThreads } from "./slow-threads.ts";

const firstOfSynchronization = ["DIFF", "TRUNC", "SNAP"] as const;

/** A schedule while it is written, and what its steps have done to the servers so far. */
export class ScheduleWriter {
  readonly steps: ScheduleStep[] = [];
  readonly threads: SlowThreads;
  readonly #letters: Letters;
  readonly #dead = new Set<Server>();
  readonly #cutOff = new Set<Server>();
  readonly #withSlowDisk = new Set<Server>();
  #operationCount = 0;

  constructor(letters: Letters) {
    this.#letters = letters;
    this.threads = new SlowThreads(letters);
  }

  emit(...steps: readonly ScheduleStep[]): void {
    this.steps.push(...steps);
  }

  /** The server's letter in the schedule. */
  name(server: Server): string {
    return this.#letters.get(server)!;
  }

  /** Counts an operation of a client, and returns the number by which steps refer to it. The first is 1. */
  countOperation(): number {
    return ++this.#operationCount;
  }

  /**
   * The steps for a client's operation and the wait for its response, which ends after `orMs` if that is
   * given. Each call uses up an operation's number, so emit all results, in the order of the calls.
   */
  requestSteps(what: ScriptedOperation["do"], server: string, orMs?: number): readonly ScheduleStep[] {
    return [{ do: what, server }, step.awaitResponse(this.countOperation(), orMs)];
  }

  /**
   * Removes the `pass` steps of this link from the end of the schedule. Call it before NEWLEADER passes,
   * which releases all earlier messages anyway. A release with the fix may send different ones.
   */
  dropPasses(from: string, to: string): void {
    const isPassed = (last: ScheduleStep): boolean =>
      last.do === "pass" && last.from === from && last.to === to;
    while (isPassed(this.steps.at(-1)!)) this.steps.pop();
  }

  /** Restores the `returning` servers, and waits until the leader begins to synchronize the follower. */
  connectServers(leader: Server, follower: Server, returning: readonly Server[]): void {
    for (const server of returning) this.restore(server);
    this.emit(step.awaitMessage(firstOfSynchronization, this.name(leader), this.name(follower)));
  }

  /** Reconnects a server that was cut off, and starts one that was killed. */
  restore(server: Server): void {
    if (this.#cutOff.delete(server)) this.emit(step.undo("reset", this.name(server)));
    if (this.#dead.delete(server)) this.emit(step.start(this.name(server)));
  }

  /** The disk stays slow until the server is killed. */
  slowDownDisk(server: Server, delayMs: number): void {
    this.emit(step.fault("slow-disk", this.name(server), delayMs));
    this.#withSlowDisk.add(server);
  }

  kill(server: Server, how: "kill" | "power-cut" = "kill"): void {
    this.emit(step.fault(how, this.name(server)), ...this.threads.resumeAll(server));
    if (this.#withSlowDisk.delete(server)) this.emit(step.undo("slow-disk", this.name(server)));
    this.#dead.add(server);
  }

  /** Cuts a server off, and waits until it has stopped serving. */
  cut(server: Server, meanwhile: readonly ScheduleStep[] = []): void {
    this.emit(
      step.fault("reset", this.name(server)),
      ...meanwhile,
      step.awaitRole(this.name(server), "is down"),
    );
    this.#cutOff.add(server);
  }
}
