import type { Counterexample } from "../../../checkers/exploration/index.ts";
import type { Breakpoint, Parameters, Server } from "../../../model/index.ts";
import { breakpoints, zookeeperModel, type ZooKeeperState } from "../../../model/zookeeper/index.ts";
import { formatStep } from "../../faults/step-text.ts";
import type { ScheduleStep } from "../../faults/step.ts";
import { lettersFor, type Letters } from "./letters.ts";
import {
  elections,
  endsUnlogged,
  hasNewEpoch,
  isLooking,
  momentsOf,
  serves,
  serversIn,
  waitsForQuorum,
  type Moment,
} from "./moments.ts";
import * as step from "../../faults/build-steps.ts";

/** The steps of a schedule, or why stock servers cannot be made to do the same. */
export type Translation = { readonly steps: readonly ScheduleStep[] } | { readonly obstacle: string };

/** The messages that the model has. The others pass freely. */
const controlled = ["DIFF", "TRUNC", "SNAP", "PROPOSAL", "COMMIT", "NEWLEADER", "UPTODATE", "ACK"] as const;
const firstOfSynchronization = ["DIFF", "TRUNC", "SNAP"] as const;

/** The wait for something that a server does without sending a message. */
const silently = step.sleep(500);
/**
 * Long enough to kill a server before it writes. A server that correctly waits for its disk continues after twice this time.
 */
const lateMs = 10_000;

/** Translates a counterexample of the model `zookeeper`, explored with these parameters, into steps that stock servers take. */
export function translate(parameters: Parameters, counterexample: Counterexample): Translation {
  if (Number(parameters["observers"]) > 0) return { obstacle: "schedules from the model have no observers" };
  const moments = momentsOf(parameters, counterexample);
  if (moments.length === 0) return { obstacle: "nothing happens" };
  const letters = lettersFor(moments);
  if (letters === undefined)
    return { obstacle: "of two equal servers, the one with the lower number would have to be elected" };
  try {
    const { default: usual } = zookeeperModel.parameters["committedLog"]!;
    const before = Number(parameters["committedLog"]) < Number(usual) ? forgetting : [];
    return { steps: [...before, ...new Translator(moments, letters).run()] };
  } catch (error) {
    if (error instanceof Obstacle) return { obstacle: error.message };
    throw error;
  }
}

class Obstacle extends Error {}

const restart: readonly ScheduleStep[] = [
  ...[step.kill("A"), step.kill("B"), step.kill("L")],
  ...[step.start("L"), step.start("A"), step.start("B")],
  ...[step.awaitRole("L", "leads"), step.awaitRole("A", "serves"), step.awaitRole("B", "serves")],
];

/**
 * A leader remembers at least 500 transactions. After a restart, these are the ones after its newest snapshot. It takes that
 * snapshot when it is elected, so after a second restart it remembers none.
 */
const forgetting: readonly ScheduleStep[] = [...restart, ...restart];

const logThread = "SyncThread";

const tornWrite: Breakpoint = { method: "FileTxnLog.commit", fails: "after a short write" };

/** What happens to servers that would otherwise continue on their own. */
const outside: ReadonlySet<string> = new Set([
  ...elections,
  "FollowLeader",
  "Crash",
  "CrashInNewLeader",
  "Depart",
  "DiskError",
  "DiskErrorInNewLeader",
  "Upgrade",
]);

/**
 * Goes through a counterexample, and records what has to be done to real servers for each of its steps.
 *
 * Every message that the model has is held, and passes when the model's server processes it. A server that is looking for a
 * leader stays dead or cut off until it meets another server in the model.
 */
class Translator {
  readonly #moments: readonly Moment[];
  readonly #letters: Letters;
  readonly #steps: ScheduleStep[] = [];
  readonly #dead = new Set<Server>();
  readonly #cutOff = new Set<Server>();
  readonly #slow = new Set<Server>();
  /** Servers that did something since their last message. */
  readonly #silent = new Set<Server>();
  /** The number of the client that writes a transaction. */
  readonly #writers = new Map<number, number>();
  #operations = 0;

  constructor(moments: readonly Moment[], letters: Letters) {
    this.#moments = moments;
    this.#letters = letters;
  }

  run(): readonly ScheduleStep[] {
    this.#say({ do: "await quiet" }, step.hold(controlled, "all", "all"));
    for (const [at, moment] of this.#moments.entries()) this.#take(moment, at);
    this.#end();
    return this.#steps;
  }

  #say(...steps: readonly ScheduleStep[]): void {
    this.#steps.push(...steps);
  }

  #name(server: Server): string {
    return this.#letters.get(server)!;
  }

  #take(moment: Moment, at: number): void {
    const { action, after } = moment;
    const [one, other] = moment.servers as readonly [Server, Server];
    switch (action) {
      case "Elect":
        return this.#meet(one, other, [one, other]);
      case "FollowLeader":
        return this.#meet(one, other, [other]);
      case "SyncWithLeader":
      case "ProcessPacket":
        this.#keepFromLogging(moment, at);
        return this.#receive(moment, one, other);
      case "ProcessAck":
        return this.#acknowledge(moment, one, other);
      case "SyncRequestProcessor":
        // A real server does it at once.
        return;
      case "Propose": {
        this.#say({ do: "write", server: this.#name(one) });
        const peer = after.peer[one];
        if (peer.state === "LEADING") this.#writers.set(peer.lastProposed, ++this.#operations);
        this.#silent.add(one);
        return;
      }
      case "OrphanedSyncRequestProcessor":
        this.#say({ do: "release thread", thread: logThread, server: this.#name(one) }, silently);
        return;
      case "AckProposalBeforeNewLeader":
        this.#stopInNewLeader(moment);
        // A release with the fix acknowledges nothing before that line.
        this.#say(step.awaitMessage(["ACK"], this.#name(one), this.#name(other), lateMs));
        return this.#say(step.continueOn(this.#name(one)));
      case "CrashInNewLeader":
        if (hasNewEpoch(after, one)) {
          this.#keepFromLogging(moment, at);
          this.#say(
            step.pass("NEWLEADER", this.#name(other), this.#name(one)),
            step.awaitMessage(["ACK"], this.#name(one), this.#name(other)),
          );
          // Differs: the real server has written all files but the epoch, and the model's may have written fewer.
        } else this.#stopInNewLeader(moment);
        return this.#lose(moment, at, one, true);
      case "DiskErrorInNewLeader":
        this.#stopInNewLeader(moment);
        return this.#lose(moment, at, one, false);
      case "DiskError":
        this.#failLog(moment);
        return this.#lose(moment, at, one, false);
      case "CrashInLoadData":
      case "CrashInDiscovery":
        return this.#killElected(moment);
      case "Crash":
      case "Depart":
        this.#settle(moment.before);
        return this.#lose(moment, at, one, action === "Crash");
      default: {
        const breakpoint = breakpoints[action];
        const byHand = breakpoint && formatStep(step.breakAt(breakpoint, this.#name(one)));
        const hint = byHand === undefined ? "" : `; a schedule by hand can use '${byHand}'`;
        throw new Obstacle(`schedules from the model lack the step ${action}${hint}`);
      }
    }
  }

  /** A follower gets NEWLEADER, and comes as far as the action's breakpoint. */
  #stopInNewLeader({ action, servers: [follower, leader] }: Moment): void {
    const [from, to] = [this.#name(leader!), this.#name(follower!)];
    this.#dropPasses(from, to);
    this.#say(step.breakAt(breakpoints[action]!, to), step.pass("NEWLEADER", from, to), step.awaitBreak(to));
  }

  /** The log thread waits with a transaction (`keepFromLogging`), and now fails to write it. */
  #failLog({ before, servers: [server], parameters: [, leaves] }: Moment): void {
    const name = this.#name(server!);
    if (before.peer[server!].state === "LEADING")
      throw new Obstacle("schedules from the model lack the step DiskError for a leader");
    this.#say(step.awaitBreak(name));
    this.#settle(before);
    const failure = leaves === "nothing" ? breakpoints["DiskError"]! : tornWrite;
    this.#say(step.breakAt(failure, name), step.continueOn(name), step.awaitBreak(name));
  }

  /** A server is elected, and killed before it has synchronized its follower. */
  #killElected({ action, servers, parameters: [, , isAccepted] }: Moment): void {
    const [leader, follower] = servers as readonly [Server, Server];
    const [from, to] = [this.#name(leader), this.#name(follower)];
    const last =
      isAccepted === true
        ? ({ types: ["ACKEPOCH"], from: to, to: from } as const)
        : ({ types: ["LEADERINFO"], from, to } as const);
    const breakpoint = breakpoints[action];
    this.#say(breakpoint === undefined ? { do: "hold", ...last } : step.breakAt(breakpoint, from));
    for (const server of servers) this.#bringBack(server);
    this.#say(breakpoint === undefined ? { do: "await message", ...last } : step.awaitBreak(from));
    this.#kill(leader);
    this.#cut(follower);
    if (breakpoint === undefined) this.#say({ do: "release", ...last });
  }

  /** Passing NEWLEADER releases everything before it. A release with the fix may send different messages. */
  #dropPasses(from: string, to: string): void {
    const isPassed = (last: ScheduleStep): boolean =>
      last.do === "pass" && last.from === from && last.to === to;
    while (isPassed(this.#steps.at(-1)!)) this.#steps.pop();
  }

  /** Servers find each other, up to the first message of the synchronization. */
  #meet(leader: Server, follower: Server, returning: readonly Server[]): void {
    for (const server of returning) this.#bringBack(server);
    this.#say(step.awaitMessage(firstOfSynchronization, this.#name(leader), this.#name(follower)));
  }

  #bringBack(server: Server): void {
    if (this.#cutOff.delete(server)) this.#say(step.undo("reset", this.#name(server)));
    if (this.#dead.delete(server)) this.#say(step.start(this.#name(server)));
  }

  #receive({ before, after }: Moment, follower: Server, leader: Server): void {
    const { type } = before.msgs[leader][follower][0]!;
    const [from, to] = [this.#name(leader), this.#name(follower)];
    const peer = after.peer[follower];
    if (type === "UPTODATE" && peer.state === "FOLLOWING" && peer.committedRequests.length > 0)
      this.#say(step.awaitMessage(["UPTODATE"], from, to), {
        do: "hold thread",
        thread: "CommitProcessor",
        server: to,
      });
    if (type === "NEWLEADER") this.#dropPasses(from, to);
    this.#say(step.pass(type, from, to));
    this.#silent.add(follower);
    // The follower acknowledges it once more. The leader ignores that, and the model leaves it out.
    if (type === "UPTODATE") this.#say(step.pass("ACK", to, from));
  }

  /** If a follower must not log what this step gives it, something has to stop its log thread. */
  #keepFromLogging({ action, before, after, servers: [follower] }: Moment, at: number): void {
    const name = this.#name(follower!);
    const isGiven = action === "CrashInNewLeader" || queued(after, follower!) > queued(before, follower!);
    if (!isGiven) return;
    const next = this.#moments
      .slice(action === "CrashInNewLeader" ? at : at + 1)
      .find(
        ({ action: later, servers: [server], after: then }) =>
          (later === "SyncRequestProcessor" && server === follower) || isLooking(then, follower!),
      );
    if (next === undefined || next.action === "SyncRequestProcessor") return;
    if (next.action === "DiskError" && next.servers[0] === follower) {
      // A thread that waits with an earlier transaction does not get to this one.
      if (queued(before, follower!) > 0) return;
      this.#settle(before);
      this.#say(step.breakAt(breakpoints["SyncRequestProcessor"]!, name));
    } else if (serves(before, follower!)) {
      this.#settle(before);
      this.#say({ do: "hold thread", thread: logThread, server: name });
    } else if (endsUnlogged(next, follower!)) {
      // Its log thread does not exist yet.
      this.#say(step.fault("slow-disk", name, lateMs));
      this.#slow.add(follower!);
    }
  }

  #acknowledge({ before, after }: Moment, leader: Server, follower: Server): void {
    this.#say(step.pass("ACK", this.#name(follower), this.#name(leader)));
    this.#silent.delete(follower);
    for (const zxid of after.acknowledged) {
      const writer = this.#writers.get(zxid);
      if (writer === undefined || before.acknowledged.includes(zxid)) continue;
      this.#say(step.awaitAnswer(writer));
      this.#silent.delete(leader);
    }
    if (serves(before, leader) || !serves(after, leader)) return;
    this.#say(step.awaitRole(this.#name(leader), "leads"));
    if (after.read.length > before.read.length)
      this.#say({ do: "read", server: this.#name(leader) }, step.awaitAnswer(++this.#operations));
  }

  /** A server dies, or goes back to looking for a leader; others lose their leader, or their quorum. */
  #lose(moment: Moment, at: number, lost: Server, isCrash: boolean): void {
    const { before, after } = moment;
    this.#silent.clear();
    const following = this.#moments[at + 1];
    const dying = following?.action === "Crash" ? following.servers[0] : undefined;
    const looking = serversIn(after).filter(
      (server) =>
        server !== lost && server !== dying && isLooking(after, server) && !isLooking(before, server),
    );
    const next = this.#moments.slice(at + 1).find(({ action }) => outside.has(action));
    const free = (next?.action === "Elect" ? next.servers : []).filter(
      (server) => !waitsForQuorum(before, server),
    );
    const apart = looking.filter((server) => !free.includes(server));
    // A remaining server has nobody to elect, so the leader stays until it is hit itself.
    const isLeft = apart.length < looking.length || dying !== undefined;
    const [last, ...first] = isLeft ? [undefined, ...apart] : apart;
    for (const server of first) this.#part(before, server!);
    if (isCrash) this.#kill(lost);
    else this.#part(before, lost);
    if (last !== undefined) this.#part(before, last);
    for (const server of looking)
      if (free.includes(server)) this.#say(step.awaitRole(this.#name(server), "is down"));
  }

  /** Makes a server lose its connections. */
  #part(before: ZooKeeperState, server: Server): void {
    if (waitsForQuorum(before, server))
      throw new Obstacle("a leader that waits for a quorum does not notice that its follower is gone");
    this.#cut(server);
  }

  #kill(server: Server): void {
    this.#say(step.kill(this.#name(server)));
    if (this.#slow.delete(server)) this.#say(step.undo("slow-disk", this.#name(server)));
    this.#dead.add(server);
  }

  #cut(server: Server): void {
    this.#say(step.fault("reset", this.#name(server)), step.awaitRole(this.#name(server), "is down"));
    this.#cutOff.add(server);
  }

  /** Waits until the servers have caught up with those in the model. */
  #settle({ msgs }: ZooKeeperState): void {
    const servers = [...this.#letters.keys()];
    for (const from of servers) {
      for (const to of servers) {
        const packet = from === to ? undefined : msgs[from][to][0];
        if (packet === undefined) continue;
        this.#say(step.awaitMessage([packet.type], this.#name(from), this.#name(to)));
        if (packet.type === "ACK") this.#silent.delete(from);
      }
    }
    if (this.#silent.size > 0) this.#say(silently);
    this.#silent.clear();
  }

  /** The property is broken. All servers return, and the run reads what is left. */
  #end(): void {
    const { after } = this.#moments.at(-1)!;
    this.#settle(after);
    for (const server of serversIn(after)) {
      const peer = after.peer[server];
      if (peer.state !== "FOLLOWING" || peer.committedRequests.length === 0) continue;
      // The server refuses a client that has seen transactions that the server has not applied yet.
      this.#say({ do: "read", server: this.#name(peer.leader) }, step.awaitAnswer(++this.#operations));
      this.#say({ do: "read", server: this.#name(server) }, step.awaitAnswer(++this.#operations, 3000));
    }
    this.#say(step.releaseAll);
    for (const server of this.#letters.keys()) this.#bringBack(server);
    // A run in which no client gets an answer has tested nothing.
    if (!this.#steps.some((each) => each.do === "await answer"))
      this.#say({ do: "read", server: "leader" }, step.awaitAnswer(++this.#operations));
    this.#say(step.end);
  }
}

/** How many transactions a follower has yet to log. */
function queued({ peer }: ZooKeeperState, server: Server): number {
  const { [server]: own } = peer;
  return own.state === "FOLLOWING" ? own.queuedRequests.length : 0;
}
