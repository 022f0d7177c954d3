import type { ClientPacket } from "../../../clusters/index.ts";
import type { RunContext } from "../../clients/run-context.ts";
import {
  type CopyFault,
  type ProgramStep,
  faultLengths,
  isCopyFault,
  isProgramFault,
} from "../../schedules/program-steps.ts";
import type { PacketAction } from "../../workloads/nodes/client-network.ts";
import type { ProgramClient } from "../../workloads/programs/client.ts";
import { ArmedFaults } from "./armed-faults.ts";
import type { DirectedCopy } from "./directed-copy.ts";
import { expireSession, keepSession } from "../../workloads/nodes/sessions.ts";

/**
 * The director looks often at first. Many directors that wait for seconds would otherwise keep a processor
 * busy.
 */
const pollMs = { min: 5, max: 40, shareOfWait: 0.1 };
/** How long a copy may take to start again. */
const startMs = 60_000;
/** How long the director waits, in session timeouts. */
const timeouts = {
  /** For the copies to become idle. */
  rest: 0.5,
  reconnect: 3,
  /** For the next copy to get the role, or to answer. */
  turn: 3,
  /** For two claims to end. The checker gives a holder less time to notice the end of its session. */
  overlap: 2.5,
  /** In the step `time passes`, for a stall to end, and for a claim that the state lets us expect. */
  passing: 2,
  outage: 2,
};

interface LastingFault {
  /** Resolves when its time is over. */
  readonly elapsed: Promise<void>;
  /** Ends it, once the other copies have reacted. Absent if it has ended with its time. */
  readonly end?: () => void;
}

/** What a step asks of one copy. The workload decides what that means. */
export type CopyRequest = "joins" | "leaves" | "reads" | "writes";

/**
 * Takes the steps of scenarios with copies of a program. After each step it waits until the copies have
 * reacted. This class injects the faults, and a subclass knows the workload.
 *
 * Each copy is one process. Its `ProgramClient` talks to that process and controls its network, and its
 * `DirectedCopy` sends it requests.
 */
export abstract class Director<Copy extends DirectedCopy = DirectedCopy> {
  /** Called for each packet at which a fault could be injected. */
  onPacket: ((client: number, packet: string) => void) | undefined;
  protected readonly context: RunContext;
  protected readonly copies: readonly Copy[];
  /** True if the last `drain` could not finish. Further steps could only hide why. */
  protected isStuck = false;
  readonly #armedFaults = new ArmedFaults();
  /** The faults that end by themselves, and that `awaitQuiescence` has not dealt with yet. */
  readonly #lastingFaults: LastingFault[] = [];

  constructor(copies: readonly Copy[], context: RunContext) {
    this.context = context;
    this.copies = copies;
    for (const [i, { client }] of copies.entries())
      client.network.interceptors.add((packet) => this.#intercept(i, packet));
  }

  /** True if the copies have done all that they were asked, so that another trial can begin. */
  abstract get isDone(): boolean;

  /** What a copy and the others are doing, such as "waits, contended". */
  abstract situationOf(client: number): string;

  /** Ends all faults, and lets the copies finish. They are stuck if nothing happens for `timeoutMs`. */
  abstract drain(timeoutMs: number): Promise<void>;

  /** The last step of a trial: drains, and shows that the copies can still do their work. */
  abstract finish(timeoutMs: number): Promise<void>;

  protected abstract request(copy: Copy, request: CopyRequest): Promise<void>;

  /** Forgets what only concerned the previous trial. */
  beginTrial(): void {}

  /** See `TakeProgramStep`. Throws OperationError if a program breaks its contract. */
  async performStep(step: ProgramStep, onApplied: () => void): Promise<void> {
    if (this.context.stopping || this.isStuck) return;
    // This fault is injected later, when `#intercept` sees its packet.
    if (isCopyFault(step) && step.packet !== undefined) return this.#armedFaults.arm(step, onApplied);
    if (isProgramFault(step)) onApplied();
    if (step.act === "all take turns" || step.act === "all catch up")
      return this.finish(this.timeoutMs("turn"));

    if (isCopyFault(step)) this.#inject(step);
    else if ("client" in step) await this.#actOn(this.copies[step.client]!, step.act);
    else if (step.act === "outage") await this.#outage();
    else await this.letTimePass(Math.max(this.timeoutMs("passing"), this.copies[0]!.client.keepMs));
    await this.awaitQuiescence();
  }

  async #actOn(copy: Copy, act: CopyRequest | "dies" | "resume"): Promise<void> {
    if (act === "dies") await this.#replace(copy);
    else if (act === "resume") copy.resume();
    else await this.request(copy, act);
  }

  /** Kills a copy. Its session lives until the next one has started, however slow the program is. */
  async #replace({ client, oldSessions }: Copy): Promise<void> {
    const { credentials } = client.network;
    await client.restart();
    const starting = this.runUntil(() => client.isReady || client.hasActiveFault, startMs);
    await Promise.all([starting, credentials && oldSessions.keep(credentials, starting)]);
  }

  protected async letTimePass(durationMs: number): Promise<void> {
    await this.runUntil(() => false, durationMs);
  }

  protected endFaults(): void {
    this.#armedFaults.disarmAll();
    for (const copy of this.copies) copy.resume();
  }

  /** What clients see while all servers are down: nobody can connect, and no session expires. */
  async #outage(): Promise<void> {
    const clients = this.copies.map(({ client }) => client);
    for (const { network } of clients) network.disconnect();
    await Promise.all(clients.map((client) => keepSession(client, this.context, this.timeoutMs("outage"))));
    for (const { network } of clients) network.resume();
  }

  #intercept(number: number, packet: ClientPacket): PacketAction {
    this.copies[number]!.noteActivity();
    const name = `${packet.op} ${packet.kind}`;
    this.onPacket?.(number, name);
    const triggered = this.#armedFaults.countPacket(number, name);
    if (triggered === undefined) return "pass";
    triggered.onApplied();
    return this.#inject(triggered.fault);
  }

  /** Begins a fault. Returns what becomes of its packet, if it has one. */
  #inject({ act, client: number, length }: CopyFault): PacketAction {
    if (act === "lose" || act === "delay" || act === "lag") return act;
    const copy = this.copies[number]!;
    const { client } = copy;
    if (act === "expire") this.#addLasting({ elapsed: expireSession(client, this.context) });
    else if (act === "disconnect") client.network.disconnect();
    else client[act]();
    if (length !== undefined) this.#addLasting(this.#endAfter(length, copy));
    return ({ expire: "lose", disconnect: "lose", silence: "delay", freeze: "pass" } as const)[act];
  }

  #endAfter(length: keyof typeof faultLengths, copy: DirectedCopy): LastingFault {
    const { client } = copy;
    const forMs = faultLengths[length].timeouts * this.context.options.sessionTimeoutMs;
    const end = (): void => {
      // The session has moved or ended, so no server would keep the old connections.
      client.network.disconnect();
      copy.resume();
    };
    return faultLengths[length].keepsSession
      ? { elapsed: keepSession(client, this.context, forMs).then(end) }
      : { elapsed: client.pause(forMs), end };
  }

  #addLasting(fault: LastingFault): void {
    // `awaitQuiescence` awaits this promise later. Until then, its error must not count as unhandled.
    fault.elapsed.catch(() => {});
    this.#lastingFaults.push(fault);
  }

  /** Waits until the faults with a length are over, and the copies have reacted to all that has happened. */
  protected async awaitQuiescence(): Promise<void> {
    await this.awaitReactions();
    // A reaction can trigger a further fault.
    for (let fault; (fault = this.#lastingFaults.shift()) !== undefined;) {
      let hasElapsed = false;
      await Promise.all([
        fault.elapsed.finally(() => (hasElapsed = true)),
        this.runUntil(() => hasElapsed, Infinity),
      ]);
      await this.awaitReactions();
      if (fault.end === undefined) continue;
      fault.end();
      await this.awaitReactions();
    }
    for (const { client } of this.copies) client.network.catchUp();
  }

  /**
   * A timeout here is no error: a program may poll forever, or never reconnect. The checkers judge that from
   * the history.
   */
  protected async awaitReactions(): Promise<void> {
    const allWithoutFault = (test: (client: ProgramClient) => boolean): boolean =>
      this.copies.every(({ client }) => client.hasActiveFault || test(client));
    const areConnected = (): boolean => allWithoutFault(({ network }) => network.isConnected);
    const areReady = (): boolean => allWithoutFault(({ isReady }) => isReady);

    for (const { holdings } of this.copies) holdings.forgetPolls();
    await this.context.sleep(pollMs.min);
    // Copies reconnect, unless they fall silent, or they restart. They react to that, too.
    await this.#awaitRest();
    await this.runUntil(() => this.#areIdle() || areConnected(), this.timeoutMs("reconnect"));
    await this.runUntil(areReady, startMs);
    await this.awaitExpectedReaction();
    await this.#awaitRest();
  }

  /** Waits for a reaction that silence does not rule out. */
  protected async awaitExpectedReaction(): Promise<void> {}

  async #awaitRest(): Promise<void> {
    await this.runUntil(() => this.#areIdle(), this.timeoutMs("rest"));
  }

  #areIdle(): boolean {
    for (const copy of this.copies) copy.observeNetwork();
    return this.copies.every(({ isIdle }) => isIdle);
  }

  /**
   * Keeps the copies working until the condition is true. Returns false if this time or the run ends first.
   */
  protected async runUntil(isMet: () => boolean, forMs: number): Promise<boolean> {
    const startNs = this.context.now();
    while (!this.context.stopping) {
      for (const copy of this.copies) copy.advance();
      if (isMet()) return true;
      const waitedMs = (this.context.now() - startNs) / 1e6;
      if (waitedMs > forMs) break;
      await this.context.sleep(Math.min(pollMs.max, pollMs.min + pollMs.shareOfWait * waitedMs));
    }
    return false;
  }

  protected timeoutMs(time: keyof typeof timeouts): number {
    return timeouts[time] * this.context.options.sessionTimeoutMs;
  }
}
