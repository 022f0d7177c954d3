import type { ClientPacket } from "../../../../clusters/index.ts";
import type { RunContext } from "../../../clients/run-context.ts";
import {
  type CopyFault,
  type ProgramStep,
  faultLengths,
  isCopyFault,
  isProgramFault,
} from "../../../schedules/program-steps.ts";
import type { PacketAction } from "../../nodes/client-network.ts";
import type { ProgramClient } from "../client.ts";
import type { Turns } from "../task.ts";
import { DirectedCopy } from "./directed-copy.ts";
import { expireSession, keepSession } from "../../nodes/sessions.ts";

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
  /** For the next copy to get the role. */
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

interface ArmedFault {
  readonly fault: CopyFault;
  readonly onApplied: () => void;
  /** The number of matching packets since the fault was armed. */
  seen: number;
}

/** The faults that wait for a packet. "lose create reply 2 of c0" waits for the second such reply to c0. */
class ArmedFaults {
  #faults: ArmedFault[] = [];

  arm(fault: CopyFault, onApplied: () => void): void {
    this.#faults.push({ fault, onApplied, seen: 0 });
  }

  disarmAll(): void {
    this.#faults = [];
  }

  /** Counts a packet of a copy. Returns the fault for this packet, if any. */
  countPacket(client: number, packet: string): ArmedFault | undefined {
    const matching = this.#faults.filter(({ fault }) => fault.client === client && fault.packet === packet);
    for (const armed of matching) armed.seen++;
    // A fault stays armed after it was injected. Its count is then past `nth`, so it is not injected again.
    return matching.find(({ fault, seen }) => seen === fault.nth);
  }
}

/**
 * Takes the steps of scenarios with copies of a program. After each step it waits until the copies have
 * reacted.
 *
 * The copies compete for a *role*: they lead, or hold a lock. Each copy is one process. Its `ProgramClient`
 * talks to that process and controls its network, and its `DirectedCopy` asks it to join or to leave.
 */
export class Director {
  /** Called for each packet at which a fault could be injected. */
  onPacket: ((client: number, packet: string) => void) | undefined;
  readonly #context: RunContext;
  readonly #copies: readonly DirectedCopy[];
  readonly #armedFaults = new ArmedFaults();
  /** The faults that end by themselves, and that `#awaitQuiescence` has not dealt with yet. */
  readonly #lastingFaults: LastingFault[] = [];
  /** True once two copies have both claimed the role for all of `timeouts.overlap`. */
  #hasPersistentOverlap = false;
  /** True if the last `drain` could not get all copies out. Further steps could only hide why. */
  #isStuck = false;

  constructor(clients: readonly ProgramClient[], turns: Turns, context: RunContext) {
    this.#context = context;
    this.#copies = clients.map((client) => new DirectedCopy(client, turns, context));
    for (const [i, { network }] of clients.entries())
      network.interceptors.add((packet) => this.#intercept(i, packet));
  }

  /** True if no copy holds the role, waits for it, or has an operation in progress. */
  get isEmpty(): boolean {
    return this.#copies.every(({ isOut }) => isOut);
  }

  /** What a copy is doing, and whether it has a rival: "waits, contended". */
  situationOf(client: number): string {
    const hasRival = this.#copies.some(({ isOut }, other) => other !== client && !isOut);
    return `${this.#copies[client]!.standing}, ${hasRival ? "contended" : "alone"}`;
  }

  /** Lets the director wait for the end of an overlap again. */
  beginTrial(): void {
    this.#hasPersistentOverlap = false;
  }

  /** See `TakeProgramStep`. Throws OperationError if a program breaks its contract. */
  async performStep(step: ProgramStep, onApplied: () => void): Promise<void> {
    if (this.#context.stopping || this.#isStuck) return;
    // This fault is injected later, when `#intercept` sees its packet.
    if (isCopyFault(step) && step.packet !== undefined) return this.#armedFaults.arm(step, onApplied);
    if (isProgramFault(step)) onApplied();
    if (step.act === "all take turns") return this.takeTurns(this.#timeoutMs("turn"));

    if (isCopyFault(step)) this.#inject(step);
    else if ("client" in step) await this.#actOn(this.#copies[step.client]!, step.act);
    else if (step.act === "outage") await this.#outage();
    else await this.#letTimePass();
    await this.#awaitQuiescence();
  }

  async #actOn(copy: DirectedCopy, act: ProgramStep["act"]): Promise<void> {
    if (act === "dies") await copy.client.restart();
    else if (act === "resume") copy.resume();
    else if (act === "joins") copy.setWantsRole(true);
    else await this.#leave(copy);
  }

  /**
   * Lets a copy leave, unless the copies are stalled: they wait, and nobody gets the role. Leaving could wake
   * the others, and so hide a stall that the program itself would never end.
   */
  async #leave(copy: DirectedCopy): Promise<void> {
    const mayLeave = await this.#runUntil(() => !this.#isStalled, this.#timeoutMs("passing"));
    if (mayLeave) copy.setWantsRole(false);
  }

  /** Ends early if two copies claim the role. */
  async #letTimePass(): Promise<void> {
    const durationMs = Math.max(this.#timeoutMs("passing"), this.#copies[0]!.client.keepMs);
    await this.#runUntil(() => this.#overlaps, durationMs);
  }

  /**
   * Ends all faults, and lets each copy leave when it has got the role, until all are out. If nobody
   * gets the role for `timeoutMs`, the copies are stuck, and `performStep` ignores further steps.
   */
  async drain(timeoutMs: number): Promise<void> {
    this.#armedFaults.disarmAll();
    for (const copy of this.#copies) copy.resume();
    const next = (): DirectedCopy | undefined => this.#copies.find(({ hasTurn }) => hasTurn);
    while (!this.isEmpty) {
      const hasProgress = await this.#runUntil(() => this.isEmpty || next() !== undefined, timeoutMs);
      if (!hasProgress) break;
      await this.#awaitQuiescence();
      next()?.setWantsRole(false);
    }
    this.#isStuck = !this.isEmpty;
  }

  /** Drains twice. The second round shows what the first has left behind, in ZooKeeper or in a copy. */
  async takeTurns(timeoutMs: number): Promise<void> {
    await this.drain(timeoutMs);
    if (!this.isEmpty || this.#hasPersistentOverlap) return;
    for (const copy of this.#copies) copy.setWantsRole(true);
    await this.drain(timeoutMs);
  }

  /** What clients see while all servers are down: nobody can connect, and no session expires. */
  async #outage(): Promise<void> {
    const clients = this.#copies.map(({ client }) => client);
    for (const { network } of clients) network.disconnect();
    await Promise.all(clients.map((client) => keepSession(client, this.#context, this.#timeoutMs("outage"))));
    for (const { network } of clients) network.resume();
  }

  #intercept(number: number, packet: ClientPacket): PacketAction {
    this.#copies[number]!.noteActivity();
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
    const copy = this.#copies[number]!;
    const { client } = copy;
    if (act === "expire") this.#addLasting({ elapsed: expireSession(client, this.#context) });
    else if (act === "disconnect") client.network.disconnect();
    else client[act]();
    if (length !== undefined) this.#addLasting(this.#endAfter(length, copy));
    return ({ expire: "lose", disconnect: "lose", silence: "delay", freeze: "pass" } as const)[act];
  }

  #endAfter(length: keyof typeof faultLengths, copy: DirectedCopy): LastingFault {
    const { client } = copy;
    const forMs = faultLengths[length].timeouts * this.#context.options.sessionTimeoutMs;
    const end = (): void => {
      // The session has moved or ended, so no server would keep the old connections.
      client.network.disconnect();
      copy.resume();
    };
    return faultLengths[length].keepsSession
      ? { elapsed: keepSession(client, this.#context, forMs).then(end) }
      : { elapsed: client.pause(forMs), end };
  }

  #addLasting(fault: LastingFault): void {
    // `#awaitQuiescence` awaits this promise later. Until then, its error must not count as unhandled.
    fault.elapsed.catch(() => {});
    this.#lastingFaults.push(fault);
  }

  /** True if copies wait although nobody holds the role and no fault is active. */
  get #isStalled(): boolean {
    return !this.isEmpty && !this.#copies.some(({ hasTurn, client }) => hasTurn || client.hasActiveFault);
  }

  get #overlaps(): boolean {
    return this.#copies.filter(({ client }) => client.canStepDown).length > 1;
  }

  /**
   * True if a claim may come without any further step: from a waiter that listens to nothing, or from any
   * waiter while the claimant owns no znode. If the holder left now, the two claims would never meet.
   */
  get #expectsClaim(): boolean {
    const healthy = this.#copies.filter(({ client }) => !client.hasActiveFault);
    const isUnfounded = healthy.some(({ client, holdings }) => client.claimsRole && !holdings.ownsZnode);
    return healthy.some(
      ({ standing, holdings }) => standing === "waits" && (isUnfounded || !holdings.isListening),
    );
  }

  /** Waits until the faults with a length are over, and the copies have reacted to all that has happened. */
  async #awaitQuiescence(): Promise<void> {
    await this.#awaitReactions();
    // A reaction can trigger a further fault.
    for (let fault; (fault = this.#lastingFaults.shift()) !== undefined;) {
      let hasElapsed = false;
      await Promise.all([
        fault.elapsed.finally(() => (hasElapsed = true)),
        this.#runUntil(() => hasElapsed, Infinity),
      ]);
      await this.#awaitReactions();
      if (fault.end === undefined) continue;
      fault.end();
      await this.#awaitReactions();
    }
    for (const { client } of this.#copies) client.network.catchUp();
  }

  /**
   * A timeout here is no error: a program may poll forever, or never reconnect. The checkers judge that from
   * the history.
   */
  async #awaitReactions(): Promise<void> {
    const allWithoutFault = (test: (client: ProgramClient) => boolean): boolean =>
      this.#copies.every(({ client }) => client.hasActiveFault || test(client));
    const areConnected = (): boolean => allWithoutFault(({ network }) => network.isConnected);
    const areReady = (): boolean => allWithoutFault(({ isReady }) => isReady);
    const areIdle = (): boolean => {
      for (const copy of this.#copies) copy.observeNetwork();
      return this.#copies.every(({ isIdle }) => isIdle);
    };

    for (const { holdings } of this.#copies) holdings.forgetPolls();
    await this.#context.sleep(pollMs.min);
    // Copies reconnect, unless they fall silent, or they restart. They react to that, too.
    await this.#runUntil(areIdle, this.#timeoutMs("rest"));
    await this.#runUntil(() => areIdle() || areConnected(), this.#timeoutMs("reconnect"));
    await this.#runUntil(areReady, startMs);
    await this.#runUntil(() => !this.#expectsClaim, this.#timeoutMs("passing"));
    await this.#runUntil(areIdle, this.#timeoutMs("rest"));

    // One persistent overlap is enough, so we wait for such an overlap only once.
    if (!this.#hasPersistentOverlap) await this.#awaitEndOfOverlap();
  }

  /**
   * If two copies claim the role, the program gets time to notice. Otherwise our next step could end an
   * overlap that the program itself would never end.
   */
  async #awaitEndOfOverlap(): Promise<void> {
    const hasOverlapEnded = await this.#runUntil(() => !this.#overlaps, this.#timeoutMs("overlap"));
    this.#hasPersistentOverlap = !hasOverlapEnded;
  }

  /**
   * Keeps the copies working until the condition is true. Returns false if this time or the run ends first.
   */
  async #runUntil(isMet: () => boolean, forMs: number): Promise<boolean> {
    const startNs = this.#context.now();
    while (!this.#context.stopping) {
      for (const copy of this.#copies) copy.advance();
      if (isMet()) return true;
      const waitedMs = (this.#context.now() - startNs) / 1e6;
      if (waitedMs > forMs) break;
      await this.#context.sleep(Math.min(pollMs.max, pollMs.min + pollMs.shareOfWait * waitedMs));
    }
    return false;
  }

  #timeoutMs(time: keyof typeof timeouts): number {
    return timeouts[time] * this.#context.options.sessionTimeoutMs;
  }
}
