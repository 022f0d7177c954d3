import type { Counterexample } from "../../../checkers/exploration/index.ts";
import {
  type Breakpoint,
  type Parameters,
  type Server,
  type JsonObject,
  assert,
} from "../../../model/index.ts";
import { breakpoints, zookeeperModel, type ZooKeeperState } from "../../../model/zookeeper/index.ts";
import type { ScheduleStep } from "../../faults/step.ts";
import { failEpoch, killElected, disconnectServer, stopInNewLeader } from "./fault-steps.ts";
import { stepsToElect } from "./first-leader.ts";
import { type Letters, castOf } from "./letters.ts";
import {
  elections,
  endsUnlogged,
  hasNewEpoch,
  isLooking,
  Obstacle,
  serves,
  serversIn,
  waitsForQuorum,
  type PathTransition,
} from "./moments.ts";
import { runOptionsFor } from "./run-options.ts";
import { ScheduleWriter } from "./schedule-writer.ts";
import { shortPause } from "./slow-threads.ts";
import * as step from "../../faults/build-steps.ts";

/** How long a schedule waits for a response that may come only after later steps. */
const responseWaitMs = 500;
const refusedReadWaitMs = 3000;

/** The steps of a schedule, or why stock servers cannot be made to do the same. */
export type Translation = TranslatedSchedule | { readonly obstacle: string };

export interface TranslatedSchedule {
  readonly steps: readonly ScheduleStep[];
  /** Options of the run that the steps need, as in a plan. */
  readonly options: JsonObject;
}

/** The messages that the model has. The others pass freely. */
const heldMessages = ["DIFF", "TRUNC", "SNAP", "PROPOSAL", "COMMIT", "NEWLEADER", "UPTODATE", "ACK"] as const;
/**
 * Long enough to kill a server before it writes. A server that correctly waits for its disk continues after
 * twice this time.
 */
const lateMs = 10_000;

/**
 * Translates a counterexample of the model `zookeeper`, explored with these parameters, into steps that stock
 * servers take.
 */
export function translate(parameters: Parameters, counterexample: Counterexample): Translation {
  try {
    const { moments, letters } = castOf(parameters, counterexample);
    const { default: usual } = zookeeperModel.parameters["committedLog"]!;
    const steps = new Translator(moments, letters).run(Number(parameters["committedLog"]) < Number(usual));
    return { steps, options: runOptionsFor(parameters, moments) };
  } catch (error) {
    if (error instanceof Obstacle) return { obstacle: error.message };
    throw error;
  }
}

/** The actions of an election by votes. */
const voteActions: ReadonlySet<string> = new Set([
  "LookForLeader",
  "ReceiveNotmsg",
  "NotmsgTimeout",
  "HandleNotmsg",
  "WaitNewNotmsg",
]);

const logThread = "SyncThread";

const tornWrite: Breakpoint = { method: "FileTxnLog.commit", fails: "after a short write" };

/** The actions that a schedule must cause, because servers do not take them on their own. */
const externalActions: ReadonlySet<string> = new Set([
  ...elections,
  "FollowLeader",
  "Crash",
  "CrashInNewLeader",
  "Depart",
  "DiskError",
  "DiskErrorInNewLeader",
  "Upgrade",
  "PowerCut",
  "Depose",
  "NoticeLostQuorum",
]);

/**
 * Goes through a counterexample, and records what has to be done to real servers for each of its steps.
 *
 * Every message that the model has is held, and passes when the model's server processes it. A server that is
 * looking for a leader stays dead or cut off until it meets another server in the model.
 */
class Translator {
  readonly #moments: readonly PathTransition[];
  readonly #letters: Letters;
  /** Servers that did something since their last message. */
  readonly #silent = new Set<Server>();
  /** The number of the client that writes a transaction. */
  readonly #writers = new Map<number, number>();
  readonly #deposed = new Set<Server>();
  readonly #out: ScheduleWriter;
  /**
   * A follower whose leader has yet to queue NEWLEADER, and the positions of the steps that it has taken
   * meanwhile.
   */
  #joining: { readonly leader: Server; readonly follower: Server; readonly steps: number[] } | undefined;

  constructor(moments: readonly PathTransition[], letters: Letters) {
    this.#moments = moments;
    this.#letters = letters;
    this.#out = new ScheduleWriter(letters);
  }

  /** `needsEmptyCommittedLog`: whether the first leader must have nothing to send with a DIFF. */
  run(needsEmptyCommittedLog: boolean): readonly ScheduleStep[] {
    this.#begin(needsEmptyCommittedLog);
    for (const [at, moment] of this.#moments.entries()) {
      const { action, servers, before, after } = moment;
      if (action === "SyncWithLeader" && servers[0] === this.#joining?.follower) {
        this.#joining!.steps.push(at);
        continue;
      }
      if (action === "QueueNewLeader" || externalActions.has(action)) this.#queueNewLeader();
      for (const server of serversIn(before)) {
        const isWritten = after.snapshotThread[server] === null && after.disk[server] !== before.disk[server];
        if (before.snapshotThread[server] !== null && isWritten && action !== "Crash")
          this.#out.emit(...this.#out.threads.resume(server, "StartSnapshotThread"), shortPause);
      }
      const stop = this.#out.threads.stopFor(moment, this.#moments[at + 1]);
      this.#out.emit(...stop);
      this.#translate(moment, at);
      if (stop.length > 0) this.#out.emit(step.awaitBreak(this.#out.name(servers[0]!)));
    }
    this.#queueNewLeader();
    this.#end();
    return this.#out.steps;
  }

  /** Brings the servers into the model's first state, and holds their messages. */
  #begin(needsEmptyCommittedLog: boolean): void {
    const [leader] = this.#letters.values();
    this.#out.emit(...stepsToElect(leader!, needsEmptyCommittedLog));
    this.#out.operations = this.#out.steps.filter((each) => each.do === "write").length;
    // Nothing makes a server take a snapshot at a given moment, so its thread waits from the start.
    for (const { action, servers } of this.#moments) {
      if (action !== "StartSnapshotThread") continue;
      this.#out.emit(this.#out.threads.stop(servers[0]!, action));
      this.#out.emit(
        ...this.#out.requestSteps("write", leader!),
        ...this.#out.requestSteps("write", leader!),
      );
      this.#out.emit(step.awaitBreak(this.#out.name(servers[0]!)), { do: "await quiet" });
    }
    const more = [
      ...(this.#letters.size > 3 ? (["INFORM"] as const) : []),
      ...(this.#has("ProcessConnectRequest") ? (["REQUEST", "REVALIDATE"] as const) : []),
    ];
    this.#out.emit(step.hold([...heldMessages, ...more], "all", "all"));
  }

  #has(name: string): boolean {
    return this.#moments.some(({ action }) => action === name);
  }

  /**
   * Translates an action of the protocol. The next three methods take those of threads, of clients, and
   * failures.
   */
  #translate(moment: PathTransition, at: number): void {
    const { action } = moment;
    const [actor, partner] = moment.servers as readonly [Server, Server];
    switch (action) {
      case "Elect":
        return this.#out.meet(actor, partner, [actor, partner]);
      case "FollowLeader":
        return this.#follow(moment, actor, partner);
      case "SyncWithLeader":
      case "ProcessPacket":
        this.#keepFromLogging(moment, at);
        return this.#receive(moment, actor, partner);
      case "ProcessAck":
        return this.#acknowledge(moment, at, actor, partner);
      case "ProposeInStartZkServer":
        // The leader's main thread waits until a session has expired (`acknowledge`).
        this.#out.emit(
          step.breakAt({ method: "Leader.propose" }, this.#out.name(actor)),
          step.awaitBreak(this.#out.name(actor)),
        );
        return this.#out.emit(
          ...this.#out.threads.resume(actor),
          step.awaitRole(this.#out.name(actor), "leads"),
        );
      case "AckProposalBeforeNewLeader":
        stopInNewLeader(this.#out, moment);
        // A release with the fix acknowledges nothing before that line.
        this.#out.emit(step.awaitMessage(["ACK"], this.#out.name(actor), this.#out.name(partner), lateMs));
        return this.#out.emit(step.continueOn(this.#out.name(actor)));
      default:
        return this.#translateThreadAction(moment, at);
    }
  }

  #translateThreadAction(moment: PathTransition, at: number): void {
    const { action } = moment;
    const [actor] = moment.servers as readonly [Server, Server];
    switch (action) {
      case "SyncRequestProcessor":
      case "QueueNewLeader":
        // A real server does it at once.
        return;
      case "StartSnapshotThread":
        if (!this.#out.threads.waits(actor, action))
          throw new Obstacle("a server cannot be made to take a snapshot after its restart");
        return;
      case "FinishSnapshotThread":
        return;
      case "LeaderCommitProcessor":
      case "LeaderSyncRequestProcessor":
        this.#out.emit(...this.#out.threads.resume(actor, action));
        this.#silent.add(actor);
        return this.#awaitResponses(moment, actor);
      case "CommitProcessor":
      case "OrphanedCommitProcessor":
        this.#out.emit({ do: "release thread", thread: "CommitProcessor", server: this.#out.name(actor) });
        return this.#out.emit(...this.#out.threads.resume(actor, "CommitProcessor"), shortPause);
      case "FollowerRequestProcessor":
      case "PrepRequestProcessor":
        return this.#out.emit(...this.#out.threads.resume(actor, action), shortPause);
      case "OrphanedSyncRequestProcessor":
        this.#out.emit(
          { do: "release thread", thread: logThread, server: this.#out.name(actor) },
          shortPause,
        );
        return;
      default:
        return this.#translateClientAction(moment, at);
    }
  }

  #translateClientAction(moment: PathTransition, at: number): void {
    const { action, after } = moment;
    const [actor, partner] = moment.servers as readonly [Server, Server];
    switch (action) {
      case "Propose": {
        // Two clients would race for the earlier zxid.
        if (this.#moments[at - 1]?.action === "Propose") this.#out.emit(shortPause);
        // A write that is applied late only shows if another one has changed the same znode.
        const overwrites = this.#writers.size > 0 && this.#has("OrphanedCommitProcessor");
        this.#out.emit({ do: overwrites ? "overwrite" : "write", server: this.#out.name(actor) });
        const peer = after.peer[actor];
        if (peer.state === "LEADING") this.#writers.set(peer.lastProposed, ++this.#out.operations);
        this.#silent.add(actor);
        return;
      }
      case "ProcessConnectRequest":
        // A follower's response comes later.
        return this.#out.emit(...this.#out.requestSteps("connect", this.#out.name(actor), responseWaitMs));
      case "SubmitRequest":
        return this.#out.emit(...this.#out.requestSteps("send", this.#out.name(actor), responseWaitMs));
      case "RevalidateSession":
      case "Revalidate":
        return this.#out.emit(
          step.pass("REVALIDATE", this.#out.name(partner), this.#out.name(actor)),
          shortPause,
        );
      case "SubmitLearnerRequest":
        return this.#out.emit(step.pass("REQUEST", this.#out.name(partner), this.#out.name(actor)));
      case "ReadWithoutLeader":
        return this.#out.emit(...this.#out.requestSteps("read", this.#out.name(actor)));
      default:
        return this.#translateFailure(moment, at);
    }
  }

  #translateFailure(moment: PathTransition, at: number): void {
    const { action, after } = moment;
    const [actor, partner] = moment.servers as readonly [Server, Server];
    switch (action) {
      case "DiskErrorInGetEpochToPropose":
        return failEpoch(this.#out, moment, actor, partner);
      case "Depose":
        return this.#depose(moment, actor);
      case "CrashInNewLeader":
        if (hasNewEpoch(after, actor)) {
          this.#keepFromLogging(moment, at);
          this.#out.emit(
            step.pass("NEWLEADER", this.#out.name(partner), this.#out.name(actor)),
            step.awaitMessage(["ACK"], this.#out.name(actor), this.#out.name(partner)),
          );
          // Differs: the real server has written all files but the epoch, and the model's may have written
          // fewer.
        } else stopInNewLeader(this.#out, moment);
        return this.#removeServer(moment, at, actor, true);
      case "DiskErrorInNewLeader":
        stopInNewLeader(this.#out, moment);
        return this.#removeServer(moment, at, actor, false);
      case "DiskError":
        this.#failLog(moment);
        return this.#removeServer(moment, at, actor, false);
      case "CrashInLoadData":
      case "CrashInDiscovery":
        return killElected(this.#out, moment);
      case "Crash":
      case "PowerCut":
      case "Upgrade":
      case "Depart":
      case "NoticeLostQuorum":
        this.#settle(moment.before);
        this.#removeServer(moment, at, actor, action !== "Depart" && action !== "NoticeLostQuorum");
        if (action === "Upgrade") this.#out.emit(step.fault("upgrade", this.#out.name(actor)));
        return;
      default:
        // Real servers exchange their votes by themselves, once they can reach each other.
        assert(voteActions.has(action), `a translation of ${action}`);
    }
  }

  /** A server joins a leader. Its handler there may wait before it queues NEWLEADER. */
  #follow({ after }: PathTransition, leader: Server, follower: Server): void {
    const peer = after.peer[leader];
    if (peer.state !== "LEADING" || !peer.withoutNewLeader.has(follower))
      return this.#out.meet(leader, follower, [follower]);
    this.#out.emit(this.#out.threads.stop(leader, "QueueNewLeader"));
    this.#out.restore(follower);
    this.#out.emit(step.awaitBreak(this.#out.name(leader)));
    this.#joining = { leader, follower, steps: [] };
  }

  /**
   * A real handler sends nothing before it has queued NEWLEADER, so its follower takes its steps only now.
   */
  #queueNewLeader(): void {
    if (this.#joining === undefined) return;
    const { leader, follower, steps } = this.#joining;
    this.#joining = undefined;
    this.#out.emit(...this.#out.threads.resume(leader));
    this.#out.meet(leader, follower, []);
    for (const at of steps) this.#translate(this.#moments[at]!, at);
  }

  /**
   * Differs: the followers are killed, because they would take as long as their leader to notice a partition.
   */
  #depose({ before, after }: PathTransition, leader: Server): void {
    this.#settle(before);
    this.#out.emit(step.fault("partition", this.#out.name(leader)));
    this.#deposed.add(leader);
    for (const server of serversIn(after))
      if (isLooking(after, server) && !isLooking(before, server)) this.#out.kill(server);
  }

  /** The log thread waits with a transaction (`keepFromLogging`), and now fails to write it. */
  #failLog({ before, servers: [server], parameters: [, leaves] }: PathTransition): void {
    const name = this.#out.name(server!);
    this.#out.emit(step.awaitBreak(name));
    this.#settle(before);
    const failure = leaves === "nothing" ? breakpoints["DiskError"]! : tornWrite;
    this.#out.emit(step.breakAt(failure, name), step.continueOn(name), step.awaitBreak(name));
  }

  #receive({ before, after }: PathTransition, follower: Server, leader: Server): void {
    const { type } = before.msgs[leader][follower][0]!;
    const from = this.#out.name(leader);
    const to = this.#out.name(follower);
    const peer = after.peer[follower];
    if (type === "UPTODATE" && peer.state === "FOLLOWING" && peer.committedRequests.length > 0) {
      // Old releases lack the breakpoint's method. An observer's thread cannot be held in time.
      const stop: ScheduleStep = after.isObserver[follower]
        ? this.#out.threads.stop(follower, "CommitProcessor")
        : { do: "hold thread", thread: "CommitProcessor", server: to };
      this.#out.emit(step.awaitMessage(["UPTODATE"], from, to), stop);
    }
    if (type === "NEWLEADER") this.#out.dropPasses(from, to);
    this.#out.emit(step.pass(type, from, to));
    this.#silent.add(follower);
    // The follower acknowledges it once more. The leader ignores that, and the model leaves it out.
    if (type === "UPTODATE") this.#out.emit(step.pass("ACK", to, from));
  }

  /** If a follower must not log what this step gives it, something has to stop its log thread. */
  #keepFromLogging({ action, before, after, servers: [follower] }: PathTransition, at: number): void {
    const name = this.#out.name(follower!);
    const receivesTransaction =
      action === "CrashInNewLeader" || queued(after, follower!) > queued(before, follower!);
    if (!receivesTransaction) return;
    const next = this.#moments
      .slice(action === "CrashInNewLeader" ? at : at + 1)
      .find(
        ({ action: later, servers: [server], after: then }) =>
          (later === "SyncRequestProcessor" && server === follower) || isLooking(then, follower!),
      );
    if (next === undefined || next.action === "SyncRequestProcessor") return;
    // A server that ends its term in an orderly way logs what is left.
    if (
      next.after.disk[follower!].log.length > next.before.disk[follower!].log.length &&
      next.action !== "CrashInNewLeader"
    )
      return;

    if (next.action === "DiskError" && next.servers[0] === follower) {
      // A thread that waits with an earlier transaction does not get to this one.
      if (queued(before, follower!) > 0) return;
      this.#settle(before);
      this.#out.emit(step.breakAt(breakpoints["SyncRequestProcessor"]!, name));
    } else if (serves(before, follower!)) {
      this.#settle(before);
      this.#out.emit({ do: "hold thread", thread: logThread, server: name });
    } else if (endsUnlogged(next, follower!)) {
      // Its log thread does not exist yet.
      this.#out.emit(step.fault("slow-disk", name, lateMs));
      this.#out.slow.add(follower!);
    }
  }

  #acknowledge(moment: PathTransition, at: number, leader: Server, follower: Server): void {
    const { before, after } = moment;
    const name = this.#out.name(leader);
    const starts = !serves(before, leader) && serves(after, leader);
    const later = this.#moments
      .slice(at + 1)
      .find(({ action, servers }) => servers[0] === leader && action !== "ProcessAck");
    const isSlow = starts && later?.action === "ProposeInStartZkServer";
    if (isSlow) this.#out.emit(this.#out.threads.stop(leader, later.action));
    this.#out.emit(step.pass("ACK", this.#out.name(follower), name));
    this.#silent.delete(follower);
    this.#awaitResponses(moment, leader);
    if (!starts) return;
    if (isSlow) return this.#out.emit(step.awaitBreak(name));
    this.#out.emit(step.awaitRole(name, "leads"));
    if (after.read.length > before.read.length) this.#out.emit(...this.#out.requestSteps("read", name));
  }

  /** Waits for the clients whose writes this step commits. */
  #awaitResponses({ before, after }: PathTransition, leader: Server): void {
    for (const zxid of after.acknowledged) {
      const writer = this.#writers.get(zxid);
      if (writer === undefined || before.acknowledged.includes(zxid)) continue;
      this.#out.emit(step.awaitResponse(writer));
      this.#silent.delete(leader);
    }
  }

  /** A server dies, or goes back to looking for a leader; others lose their leader, or their quorum. */
  #removeServer(moment: PathTransition, at: number, lost: Server, isCrash: boolean): void {
    const { before, after } = moment;
    this.#silent.clear();
    const following = this.#moments[at + 1];
    const dying = following?.action === "Crash" ? following.servers[0] : undefined;
    const looking = serversIn(after).filter(
      (server) =>
        server !== lost && server !== dying && isLooking(after, server) && !isLooking(before, server),
    );
    const next = this.#moments.slice(at + 1).find(({ action }) => externalActions.has(action));
    const nextElectors = (next?.action === "Elect" ? next.servers : []).filter(
      (server) => !waitsForQuorum(before, server),
    );
    const toDisconnect = looking.filter((server) => !nextElectors.includes(server));

    // A remaining server has nobody to elect, so the leader stays until it is hit itself.
    const hasRemainingServer = toDisconnect.length < looking.length || dying !== undefined;
    const [last, ...first] = hasRemainingServer ? [undefined, ...toDisconnect] : toDisconnect;
    for (const server of first) disconnectServer(this.#out, moment, server!);
    if (isCrash) this.#out.kill(lost, moment.action === "PowerCut" ? "power-cut" : "kill");
    else disconnectServer(this.#out, moment, lost);
    if (this.#deposed.delete(lost)) this.#out.emit(step.undo("partition", this.#out.name(lost)));
    if (last !== undefined) disconnectServer(this.#out, moment, last);
    for (const server of looking.filter((each) => nextElectors.includes(each)))
      this.#out.emit(
        ...this.#out.threads.endTerm(server, after),
        step.awaitRole(this.#out.name(server), "is down"),
      );
  }

  /** Waits until the servers have caught up with those in the model. */
  #settle({ msgs }: ZooKeeperState): void {
    const servers = [...this.#letters.keys()];
    for (const from of servers) {
      for (const to of servers) {
        const packet = from === to ? undefined : msgs[from][to][0];
        if (packet === undefined || to === this.#joining?.follower) continue;
        this.#out.emit(step.awaitMessage([packet.type], this.#out.name(from), this.#out.name(to)));
        if (packet.type === "ACK") this.#silent.delete(from);
      }
    }
    if (this.#silent.size > 0) this.#out.emit(shortPause);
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
      this.#out.emit(
        ...this.#out.requestSteps("read", this.#out.name(peer.leader)),
        ...this.#out.requestSteps("read", this.#out.name(server), refusedReadWaitMs),
      );
    }
    for (const leader of this.#deposed)
      this.#out.emit(
        ...this.#out.requestSteps("read", this.#out.name(leader)),
        step.undo("partition", this.#out.name(leader)),
      );
    this.#out.emit(
      step.releaseAll,
      ...serversIn(after).flatMap((server) => this.#out.threads.resume(server)),
    );
    for (const server of this.#letters.keys()) this.#out.restore(server);
    // A run in which no client gets a response has tested nothing.
    if (!this.#out.steps.some((each) => each.do === "await answer"))
      this.#out.emit(...this.#out.requestSteps("read", "leader"));
    this.#out.emit(step.end);
  }
}

/** How many transactions a follower has yet to log. */
function queued({ peer }: ZooKeeperState, server: Server): number {
  const { [server]: own } = peer;
  return own.state === "FOLLOWING" ? own.queuedRequests.length : 0;
}
