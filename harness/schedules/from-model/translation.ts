/*
 * Goes through a counterexample, and records what has to be done to real servers for each of its steps.
 *
 * Every message that the model has is held, and passes when the model's server processes it. A server that is
 * looking for a leader stays dead or cut off until it meets another server in the model.
 * The files named `*-steps.ts` have the translations of the single actions.
 */
import type { Counterexample } from "../../../checkers/models/index.ts";
import {
  type JsonObject,
  type MessageType,
  type Parameters,
  type Server,
  assert,
  nameOf,
} from "../../../model/index.ts";
import { type ZooKeeperState, zookeeperModel } from "../../../model/zookeeper/index.ts";
import * as step from "../build-steps.ts";
import type { ScheduleStep } from "../step.ts";
import { comparedFailures, emitCheckpoint, isLogging } from "./checkpoints.ts";
import { clientActions } from "./client-steps.ts";
import {
  type ActionTranslations,
  type Checkpoint,
  type LocatedTransition,
  type TranslationContext,
  awaitState,
  externalActions,
} from "./context.ts";
import { faultActions } from "./fault-steps.ts";
import { stepsToElect } from "./first-leader.ts";
import { castOf } from "./letters.ts";
import { Obstacle, hasAction, serversIn } from "./transitions.ts";
import { completeJoin, protocolActions } from "./protocol-steps.ts";
import { runOptionsFor } from "./run-options.ts";
import { ScheduleWriter } from "./schedule-writer.ts";
import { finishSnapshots, threadActions } from "./thread-steps.ts";

/** The steps of a schedule, or why stock servers cannot be made to do the same. */
export type Translation = TranslatedSchedule | { readonly obstacle: string };

export interface TranslatedSchedule {
  readonly steps: readonly ScheduleStep[];
  /** Options of the run that the steps need, as in a plan. */
  readonly options: JsonObject;
  /** One for each step "read logs" but the first, which only shows where the path begins. */
  readonly checkpoints: readonly Checkpoint[];
  /** The model's name for each letter of the schedule. */
  readonly cast: ReadonlyMap<string, string>;
}

/** The messages that the model has. The others pass freely. */
const heldMessages = ["DIFF", "TRUNC", "SNAP", "PROPOSAL", "COMMIT", "NEWLEADER", "UPTODATE", "ACK"] as const;
const voterCount = 3;
const refusedReadWaitMs = 3000;

/** Exported for tests. */
export const translations: ActionTranslations = {
  ...protocolActions,
  ...threadActions,
  ...clientActions,
  ...faultActions,
};

/**
 * Translates a counterexample of the model `zookeeper`, explored with these parameters, into steps that stock
 * servers take. With `compares`, the schedule has checkpoints.
 */
export function translate(
  parameters: Parameters,
  counterexample: Counterexample,
  compares: boolean = false,
): Translation {
  try {
    const { transitions, letters } = castOf(parameters, counterexample);
    const context: TranslationContext = {
      out: new ScheduleWriter(letters),
      transitions,
      servers: [...letters.keys()],
      busy: new Set(),
      writes: new Map(),
      checkpoints: [],
      responses: [],
      seenZxid: 0,
      deposedLeaders: new Set(),
      joining: undefined,
    };
    beginSchedule(context, parameters);
    if (compares) context.out.emit({ do: "read logs" });
    for (const [index, transition] of transitions.entries()) {
      if (compares && isWorthComparing(transitions, index)) {
        catchUp(context, transition.before);
        emitCheckpoint(
          context,
          transition.before,
          [transition.action, ...transition.servers.map(nameOf)].join(" "),
        );
      }
      // An action with fewer than two servers leaves `partner` undefined. Its translation must not use it.
      const [actor, partner] = transition.servers as readonly [Server, Server];
      translateTransition(context, { ...transition, index, actor, partner });
    }
    const { after } = transitions.at(-1)!;
    catchUp(context, after);
    if (compares) emitCheckpoint(context, after, "the end");
    endSchedule(context, after);
    const cast = new Map([...letters].map(([server, letter]) => [letter, nameOf(server)]));
    const { out, checkpoints } = context;
    return { steps: out.steps, options: runOptionsFor(parameters, transitions), checkpoints, cast };
  } catch (error) {
    if (error instanceof Obstacle) return { obstacle: error.message };
    throw error;
  }
}

/** Brings the servers into the model's first state, and holds their messages. */
function beginSchedule({ out, transitions, servers }: TranslationContext, parameters: Parameters): void {
  const leader = servers[0]!;
  const usualCommittedLog = Number(zookeeperModel.parameters["committedLog"]!.default);
  const needsEmptyCommittedLog = Number(parameters["committedLog"]) < usualCommittedLog;
  out.emit(...stepsToElect(out.name(leader), needsEmptyCommittedLog));

  // Nothing makes a server take a snapshot at a given moment, so its thread waits from the start.
  for (const transition of transitions.filter(({ action }) => action === "StartSnapshotThread")) {
    const server: Server = transition.servers[0]!;
    // A real thread may start before the write that caused it is applied, and so waits before it takes its
    // zxid. Only if the path's snapshot holds more than its name says must it wait after that.
    const grows = transitions.some(
      ({ after: { snapshotThread, database } }) =>
        snapshotThread[server] !== null && snapshotThread[server] !== database[server].lastProcessedZxid,
    );
    const place = grows ? "FinishSnapshotThread" : "StartSnapshotThread";
    out.emit(out.threads.stopUntil(server, "StartSnapshotThread", place));
    // With the `snapCount` of `runOptionsFor`, two writes begin a snapshot.
    out.request("write", leader);
    out.request("write", leader);
    out.emit(step.awaitBreak(out.name(server)), { do: "await quiet" });
  }

  const held: MessageType[] = [...heldMessages];
  const hasObserver = servers.length > voterCount;
  if (hasObserver) held.push("INFORM");
  if (hasAction(transitions, "ProcessConnectRequest")) held.push("REQUEST", "REVALIDATE");
  out.emit(step.hold(held, "all", "all"));
}

function translateTransition(context: TranslationContext, transition: LocatedTransition): void {
  const { out, transitions, joining } = context;
  const { action, actor, index } = transition;
  // While `joining` is set, the leader's handler for that follower is stopped and has sent nothing. The
  // model's follower may run ahead of it, but the real one cannot. `completeJoin` emits these steps later.
  if (action === "SyncWithLeader" && joining !== undefined && actor === joining.follower) {
    joining.postponed.push(transition);
    return;
  }
  if (action === "QueueNewLeader" || externalActions.has(action)) completeJoin(context);
  finishSnapshots(context, transition);

  const emitSteps = translations[action];
  assert(emitSteps !== undefined, `a translation of ${action}`);
  // If this action gives work to a thread that the model delays, set the breakpoint first and await it after.
  const breakSteps = out.threads.stopLateProcessor(transition, transitions[index + 1]);
  out.emit(...breakSteps);
  emitSteps(context, transition);
  if (breakSteps.length > 0) out.emit(step.awaitBreak(out.name(actor)));
}

/** A failure must come at once if it has to beat a log thread, or an election after the failure before it. */
function isWorthComparing(transitions: TranslationContext["transitions"], index: number): boolean {
  const { action, before } = transitions[index]!;
  if (index === 0 || externalActions.has(transitions[index - 1]!.action)) return false;
  return comparedFailures.includes(action) && !serversIn(before).some((server) => isLogging(before, server));
}

function catchUp(context: TranslationContext, state: ZooKeeperState): void {
  completeJoin(context);
  awaitState(context, state);
}

/** The path has ended. All servers return, and the run reads what is left. */
function endSchedule({ out, servers, deposedLeaders }: TranslationContext, after: ZooKeeperState): void {
  for (const server of serversIn(after)) {
    const peer = after.peer[server];
    if (peer.state !== "FOLLOWING" || peer.committedRequests.length === 0) continue;
    // This follower has not applied all commits. The reader sees them at the leader, and then moves here. A
    // correct server refuses a client that has seen more than it has, so the second read has a time limit.
    out.request("read", peer.leader);
    out.request("read", server, refusedReadWaitMs);
  }
  // A leader behind a partition still answers reads, so read its stale data before the partition heals.
  for (const leader of deposedLeaders) {
    out.request("read", leader);
    out.emit(step.undo("partition", out.name(leader)));
  }

  out.emit(step.releaseAll, ...serversIn(after).flatMap((server) => out.threads.resumeAll(server)));
  for (const server of servers) out.restore(server);
  // A run in which no client gets a response has tested nothing.
  if (!out.steps.some((step) => step.do === "await answer")) out.request("read", "leader");
  out.emit(step.end);
}
