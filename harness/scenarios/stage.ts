import type { ClientPacket } from "../../clusters/index.ts";
import type { RunContext } from "../clients/run-context.ts";
import { type PacketFault, type ProgramStep, isProgramFault } from "../faults/program-steps.ts";
import type { Fate } from "../programs/client-network.ts";
import type { ProgramClient } from "../programs/client.ts";
import type { Turns } from "../programs/task.ts";
import { Player } from "./player.ts";
import { expireSession, keepSession } from "./sessions.ts";

const pollMs = 5;
/** How long a copy may take to start again. */
const startMs = 60_000;
/** Times in session timeouts. `overlap` exceeds the time that the checker gives a holder to notice the end of its session. */
const timeouts = { rest: 0.5, reconnect: 3, turn: 3, overlap: 2.5, passing: 2, outage: 2 };

interface Trap {
  readonly fault: PacketFault;
  readonly struck: () => void;
  seen: number;
}

/** Takes the steps of scenarios with copies of a program. After each step it waits until the copies have reacted. */
export class Stage {
  /** Called for each packet at which a fault could strike. */
  onPacket: ((client: number, packet: string) => void) | undefined;
  readonly #context: RunContext;
  readonly #players: readonly Player[];
  readonly #expiries: Promise<void>[] = [];
  #traps: Trap[] = [];
  #hasLastingOverlap = false;
  /** The last `drain` gave up. Further steps could only hide why. */
  #isStuck = false;

  constructor(clients: readonly ProgramClient[], turns: Turns, context: RunContext) {
    this.#context = context;
    this.#players = clients.map((client) => new Player(client, turns, context));
    for (const [i, { network }] of clients.entries())
      network.interceptors.add((packet) => this.#fateOf(i, packet));
  }

  /** True if no copy holds the role, waits for it, or owes a response. */
  get isEmpty(): boolean {
    return this.#players.every(({ isOut }) => isOut);
  }

  /** See `TakeProgramStep`. Throws OperationError if a program breaks its contract. */
  async take(step: ProgramStep, struck: () => void): Promise<void> {
    if (this.#context.stopping || this.#isStuck) return;
    if ("packet" in step) return void this.#traps.push({ fault: step, struck, seen: 0 });
    if (isProgramFault(step)) struck();
    if (step.act === "all take turns") return this.takeTurns(this.#ms("turn"));
    if ("client" in step) {
      const player = this.#players[step.client]!;
      const { client } = player;
      if (step.act === "dies") await client.restart();
      else if (step.act === "expire") await expireSession(client, this.#context);
      else if (step.act === "disconnect") client.network.disconnect();
      else if (step.act === "resume") player.resume();
      else if (step.act === "joins") player.want(true);
      // A copy that leaves could end a wait that the program itself would never end.
      else if (await this.#until(() => !this.#isStalled, this.#ms("passing"))) player.want(false);
    } else if (step.act === "outage") await this.#outage();
    else
      await this.#until(() => this.#overlaps, Math.max(this.#ms("passing"), this.#players[0]!.client.keepMs));
    await this.#rest();
  }

  /** Ends all faults, and lets each copy leave when it has had its turn. Gives up if nobody gets one in this time. */
  async drain(patienceMs: number): Promise<void> {
    this.#traps = [];
    for (const player of this.#players) player.resume();
    const next = (): Player | undefined => this.#players.find(({ hasTurn }) => hasTurn);
    while (!this.isEmpty && (await this.#until(() => this.isEmpty || next() !== undefined, patienceMs))) {
      await this.#rest();
      next()?.want(false);
    }
    this.#isStuck = !this.isEmpty;
  }

  /** Drains twice. The second round shows what the first has left behind, in ZooKeeper or in a copy. */
  async takeTurns(patienceMs: number): Promise<void> {
    await this.drain(patienceMs);
    if (!this.isEmpty || this.#hasLastingOverlap) return;
    for (const player of this.#players) player.want(true);
    await this.drain(patienceMs);
  }

  /** What clients see while all servers are down: nobody can connect, and no session expires. */
  async #outage(): Promise<void> {
    const clients = this.#players.map(({ client }) => client);
    for (const { network } of clients) network.disconnect();
    await Promise.all(clients.map((client) => keepSession(client, this.#context, this.#ms("outage"))));
    for (const { network } of clients) network.resume();
  }

  #fateOf(number: number, packet: ClientPacket): Fate {
    const player = this.#players[number]!;
    player.saw(packet);
    const name = `${packet.op} ${packet.kind}`;
    this.onPacket?.(number, name);
    const matching = this.#traps.filter(({ fault }) => fault.client === number && fault.packet === name);
    for (const each of matching) each.seen++;
    const trap = matching.find(({ fault, seen }) => seen === fault.nth);
    if (trap === undefined) return "pass";
    trap.struck();
    if (trap.fault.act !== "expire at") return trap.fault.act;
    const expiry = expireSession(player.client, this.#context);
    // Its error is thrown where it is awaited.
    expiry.catch(() => {});
    this.#expiries.push(expiry);
    return "lose";
  }

  get #isStalled(): boolean {
    return (
      !this.isEmpty && !this.#players.some(({ hasTurn, client }) => hasTurn || client.network.isHindered)
    );
  }

  get #overlaps(): boolean {
    return this.#players.filter(({ client }) => client.believes).length > 1;
  }

  async #rest(): Promise<void> {
    const all = (test: (client: ProgramClient) => boolean) => (): boolean =>
      this.#players.every(({ client }) => client.network.isHindered || test(client));
    const isQuiet = (): boolean => this.#players.filter(({ isAtRest }) => !isAtRest).length === 0;
    await this.#context.sleep(pollMs);
    await this.#until(isQuiet, this.#ms("rest"));
    await Promise.all(this.#expiries.splice(0));
    await this.#until(() => isQuiet() || all(({ network }) => network.isConnected)(), this.#ms("reconnect"));
    await this.#until(
      all(({ isReady }) => isReady),
      startMs,
    );
    await this.#until(isQuiet, this.#ms("rest"));
    // The next step could end an overlap that the program itself would never end.
    this.#hasLastingOverlap ||= !(await this.#until(() => !this.#overlaps, this.#ms("overlap")));
  }

  /** Keeps the copies working until the condition is true. Returns false if this time or the run ends first. */
  async #until(isMet: () => boolean, forMs: number): Promise<boolean> {
    const untilNs = this.#context.now() + forMs * 1e6;
    while (!this.#context.stopping) {
      for (const player of this.#players) player.advance();
      if (isMet()) return true;
      if (this.#context.now() > untilNs) break;
      await this.#context.sleep(pollMs);
    }
    return false;
  }

  #ms(time: keyof typeof timeouts): number {
    return timeouts[time] * this.#context.options.sessionTimeoutMs;
  }
}
