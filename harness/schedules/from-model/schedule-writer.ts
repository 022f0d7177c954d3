import * as step from "../build-steps.ts";
import type { Server } from "../../../model/index.ts";
import { type ScriptedOperation, clientOperations } from "../../clients/scripted-operations.ts";
import type { ScheduleStep } from "../step.ts";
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

  /** The number of the last client operation so far, as in "wait for answer 3". The first is 1. */
  get lastOperation(): number {
    return this.steps.filter((each) => clientOperations.some((kind) => kind === each.do)).length;
  }

  /**
   * Lets a client perform an operation, and waits for the response, at most for `orMs`. The server "leader"
   * is whichever leads at that moment.
   */
  request(what: ScriptedOperation["do"], server: Server | "leader", orMs?: number): void {
    this.emit({ do: what, server: server === "leader" ? server : this.name(server) });
    this.emit(step.awaitResponse(this.lastOperation, orMs));
  }

  /**
   * Takes back the steps at the end of the schedule that let single messages of a synchronization pass. Call
   * it before NEWLEADER passes, which releases all earlier messages anyway. A release with the fix may send
   * other messages, and those steps would then wait in vain.
   */
  dropPasses(leader: Server, follower: Server): void {
    const isPass = (each: ScheduleStep): boolean =>
      each.do === "pass" && each.from === this.name(leader) && each.to === this.name(follower);
    const lastKept = this.steps.findLastIndex((each) => !isPass(each));
    this.steps.splice(lastKept + 1);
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
