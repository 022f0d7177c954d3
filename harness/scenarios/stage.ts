import type { ClientPacket } from "../../clusters/index.ts";
import type { RunContext } from "../clients/run-context.ts";
import { type PacketFault, type ProgramStep, isProgramFault } from "../faults/program-steps.ts";
import type { PacketAction } from "../programs/client-network.ts";
import type { ProgramClient } from "../programs/client.ts";
import type { Turns } from "../programs/task.ts";
import { Player } from "./player.ts";
import { expireSession, keepSession } from "./sessions.ts";

const pollMs = 5;
/** How long a copy may take to start again. */
const startMs = 60_000;
/** How long the stage waits, in session timeouts. */
const timeouts = {
  /** For the copies to become idle. */
  rest: 0.5,
  reconnect: 3,
  /** For the next copy to get the role. */
  turn: 3,
  /** For two claims to end. The checker gives a holder less time to notice the end of its session. */
  overlap: 2.5,
  /** In the step `time passes`, and for a stall to end. */
  passing: 2,
  outage: 2,
};

interface ArmedFault {
  readonly fault: PacketFault;
  readonly onApplied: () => void;
  /** The number of matching packets since the fault was armed. */
  seen: number;
}

/** The faults that wait for a packet. "lose create reply 2 of c0" waits for the second such reply to c0. */
class ArmedFaults {
  #faults: ArmedFault[] = [];

  arm(fault: PacketFault, onApplied: () => void): void {
    this.#faults.push({ fault, onApplied, seen: 0 });
  }

  disarmAll(): void {
    this.#faults = [];
  }

  /** Counts a packet of a copy. Returns the fault that strikes this packet, if any. */
  countPacket(client: number, packet: string): ArmedFault | undefined {
    const matching = this.#faults.filter(({ fault }) => fault.client === client && fault.packet === packet);
    for (const armed of matching) armed.seen++;
    // A fault stays armed after it has struck. Its count is then past `nth`, so it does not strike again.
    return matching.find(({ fault, seen }) => seen === fault.nth);
  }
}

/**
 * Takes the steps of scenarios with copies of a program. After each step it waits until the copies have
 * reacted.
 *
 * The copies compete for a *role*: they lead, or hold a lock. Each copy is one process. Its `ProgramClient`
 * talks to that process and controls its network, and its `Player` asks it to join or to leave.
 */
export class Stage {
  /** Called for each packet at which a fault could strike. */
  onPacket: ((client: number, packet: string) => void) | undefined;
  readonly #context: RunContext;
  readonly #players: readonly Player[];
  readonly #armedFaults = new ArmedFaults();
  /** The ends of sessions that `#intercept` has begun, and that `#awaitQuiescence` has not awaited yet. */
  readonly #expiries: Promise<void>[] = [];
  /** True once two copies have both claimed the role for all of `timeouts.overlap`. */
  #hasPersistentOverlap = false;
  /** True if the last `drain` could not get all copies out. Further steps could only hide why. */
  #isStuck = false;

  constructor(clients: readonly ProgramClient[], turns: Turns, context: RunContext) {
    this.#context = context;
    this.#players = clients.map((client) => new Player(client, turns, context));
    for (const [i, { network }] of clients.entries())
      network.interceptors.add((packet) => this.#intercept(i, packet));
  }

  /** True if no copy holds the role, waits for it, or has an operation in progress. */
  get isEmpty(): boolean {
    return this.#players.every(({ isOut }) => isOut);
  }

  /** See `TakeProgramStep`. Throws OperationError if a program breaks its contract. */
  async performStep(step: ProgramStep, onApplied: () => void): Promise<void> {
    if (this.#context.stopping || this.#isStuck) return;
    if ("packet" in step) {
      // This fault strikes later, when `#intercept` sees its packet.
      this.#armedFaults.arm(step, onApplied);
      return;
    }
    if (isProgramFault(step)) onApplied();
    if (step.act === "all take turns") return this.takeTurns(this.#timeoutMs("turn"));

    if ("client" in step) await this.#actOn(this.#players[step.client]!, step.act);
    else if (step.act === "outage") await this.#outage();
    else await this.#letTimePass();
    await this.#awaitQuiescence();
  }

  async #actOn(player: Player, act: ProgramStep["act"]): Promise<void> {
    const { client } = player;
    if (act === "dies") await client.restart();
    else if (act === "expire") await expireSession(client, this.#context);
    else if (act === "disconnect") client.network.disconnect();
    else if (act === "resume") player.resume();
    else if (act === "joins") player.setWantsRole(true);
    else await this.#leave(player);
  }

  /**
   * Lets a copy leave, unless the copies are stalled: they wait, and nobody gets the role. Leaving could wake
   * the others, and so hide a stall that the program itself would never end.
   */
  async #leave(player: Player): Promise<void> {
    const mayLeave = await this.#runUntil(() => !this.#isStalled, this.#timeoutMs("passing"));
    if (mayLeave) player.setWantsRole(false);
  }

  /** Ends early if two copies claim the role. */
  async #letTimePass(): Promise<void> {
    const durationMs = Math.max(this.#timeoutMs("passing"), this.#players[0]!.client.keepMs);
    await this.#runUntil(() => this.#overlaps, durationMs);
  }

  /**
   * Ends all faults, and lets each copy leave when it has got the role, until the stage is empty. If nobody
   * gets the role for `timeoutMs`, the stage is stuck, and `performStep` ignores further steps.
   */
  async drain(timeoutMs: number): Promise<void> {
    this.#armedFaults.disarmAll();
    for (const player of this.#players) player.resume();
    const next = (): Player | undefined => this.#players.find(({ hasTurn }) => hasTurn);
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
    for (const player of this.#players) player.setWantsRole(true);
    await this.drain(timeoutMs);
  }

  /** What clients see while all servers are down: nobody can connect, and no session expires. */
  async #outage(): Promise<void> {
    const clients = this.#players.map(({ client }) => client);
    for (const { network } of clients) network.disconnect();
    await Promise.all(clients.map((client) => keepSession(client, this.#context, this.#timeoutMs("outage"))));
    for (const { network } of clients) network.resume();
  }

  #intercept(number: number, packet: ClientPacket): PacketAction {
    const player = this.#players[number]!;
    player.observePacket(packet);
    const name = `${packet.op} ${packet.kind}`;
    this.onPacket?.(number, name);
    const triggered = this.#armedFaults.countPacket(number, name);
    if (triggered === undefined) return "pass";
    triggered.onApplied();
    if (triggered.fault.act !== "expire at") return triggered.fault.act;
    const expiry = expireSession(player.client, this.#context);
    // `#awaitQuiescence` awaits this promise later. Until then, its error must not count as unhandled.
    expiry.catch(() => {});
    this.#expiries.push(expiry);
    return "lose";
  }

  /** True if copies wait although nobody holds the role and no fault is active. */
  get #isStalled(): boolean {
    return (
      !this.isEmpty && !this.#players.some(({ hasTurn, client }) => hasTurn || client.network.hasActiveFault)
    );
  }

  get #overlaps(): boolean {
    return this.#players.filter(({ client }) => client.claimsRole).length > 1;
  }

  /**
   * Waits until the copies have reacted to the last step. A timeout here is no error: a program may poll
   * forever, or never reconnect. The checkers judge that from the history.
   */
  async #awaitQuiescence(): Promise<void> {
    const allWithoutFault = (test: (client: ProgramClient) => boolean): boolean =>
      this.#players.every(({ client }) => client.network.hasActiveFault || test(client));
    const areConnected = (): boolean => allWithoutFault(({ network }) => network.isConnected);
    const areReady = (): boolean => allWithoutFault(({ isReady }) => isReady);
    const areIdle = (): boolean => {
      for (const player of this.#players) player.observeNetwork();
      return this.#players.every(({ isIdle }) => isIdle);
    };

    // The reaction to the step can trigger faults that end sessions.
    await this.#context.sleep(pollMs);
    await this.#runUntil(areIdle, this.#timeoutMs("rest"));
    await Promise.all(this.#expiries.splice(0));

    // Copies then reconnect, unless they fall silent, or they restart. They react to that, too.
    await this.#runUntil(() => areIdle() || areConnected(), this.#timeoutMs("reconnect"));
    await this.#runUntil(areReady, startMs);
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
    const untilNs = this.#context.now() + forMs * 1e6;
    while (!this.#context.stopping) {
      for (const player of this.#players) player.advance();
      if (isMet()) return true;
      if (this.#context.now() > untilNs) break;
      await this.#context.sleep(pollMs);
    }
    return false;
  }

  #timeoutMs(time: keyof typeof timeouts): number {
    return timeouts[time] * this.#context.options.sessionTimeoutMs;
  }
}
