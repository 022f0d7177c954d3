import * as step from "../build-steps.ts";
import type { ScheduleStep } from "../step.ts";
import { emitRead } from "./checkpoints.ts";
import { awaitResponses } from "./client-steps.ts";
import {
  type ActionTranslations,
  type LocatedTransition,
  type TranslationContext,
  noSteps,
} from "./context.ts";
import { breakpointOf, serves } from "./transitions.ts";
import { keepFromLogging, lateMs } from "./thread-steps.ts";

/*
 * Translates the protocol's actions in a path of the model into steps of a schedule for real servers. `out`
 * collects the steps, and `before` and `after` are the model's states around an action.
 *
 * The schedule holds the messages between servers. Where a server of the model processes a message, a `pass`
 * step lets the real one through. The receiver then counts as `busy` until it shows that it is done. Where
 * the model pauses in the middle of a method, a breakpoint stops the real thread. A *handler* is the leader's
 * thread for one follower (LearnerHandler).
 */

/** The actions of election, synchronization and broadcast. */
export const protocolActions: ActionTranslations = {
  // Real servers exchange their votes by themselves, once they can reach each other.
  LookForLeader: noSteps,
  ReceiveNotmsg: noSteps,
  NotmsgTimeout: noSteps,
  HandleNotmsg: noSteps,
  WaitNewNotmsg: noSteps,

  Elect({ out }, { actor: leader, partner: follower }) {
    out.connectServers(leader, follower, [leader, follower]);
  },
  FollowLeader: beginJoin,
  // `completeJoin` has emitted its steps.
  QueueNewLeader: noSteps,
  SyncWithLeader: passToFollower,
  ProcessPacket: passToFollower,
  ProcessAck: passAck,
  ProposeInStartZkServer({ out }, { actor: leader }) {
    // `passAck` has stopped the leader's main thread. It waits until an expired session causes a proposal.
    const name = out.name(leader);
    out.emit(step.breakAt({ method: "Leader.propose" }, name), step.awaitBreak(name));
    out.emit(...out.threads.resumeAll(leader), step.awaitRole(name, "leads"));
  },
  AckProposalBeforeNewLeader(context, transition) {
    const { out } = context;
    const follower = out.name(transition.actor);
    stopInNewLeader(context, transition);
    // A release with the fix acknowledges nothing before that line.
    out.emit(step.awaitMessage(["ACK"], follower, out.name(transition.partner), lateMs));
    out.emit(step.continueOn(follower));
  },
};

/** A server joins a leader. Its handler there may wait before it queues NEWLEADER. */
function beginJoin(
  context: TranslationContext,
  { actor: leader, partner: follower, after }: LocatedTransition,
): void {
  const { out } = context;
  const peer = after.peer[leader];
  const isHandlerSlow = peer.state === "LEADING" && peer.withoutNewLeader.has(follower);
  if (!isHandlerSlow) return out.connectServers(leader, follower, [follower]);
  out.emit(out.threads.stopUntil(leader, "QueueNewLeader"));
  out.restore(follower);
  out.emit(step.awaitBreak(out.name(leader)));
  context.joining = { leader, follower, postponed: [] };
}

/**
 * Releases the handler that `beginJoin` has stopped, if any. A real handler sends nothing before it has
 * queued NEWLEADER, so its follower takes its steps only now.
 */
export function completeJoin(context: TranslationContext): void {
  const { out, joining } = context;
  if (joining === undefined) return;
  context.joining = undefined;
  out.emit(...out.threads.resumeAll(joining.leader));
  out.connectServers(joining.leader, joining.follower, []);
  for (const transition of joining.postponed) passToFollower(context, transition);
}

/** Lets the leader's next message pass. */
function passToFollower(context: TranslationContext, transition: LocatedTransition): void {
  const { out, busy } = context;
  const { actor: follower, partner: leader, before, after } = transition;
  keepFromLogging(context, transition);

  const { type } = before.msgs[leader][follower][0]!;
  const from = out.name(leader);
  const to = out.name(follower);
  const peer = after.peer[follower];
  if (type === "UPTODATE" && peer.state === "FOLLOWING" && peer.committedRequests.length > 0) {
    // The model's follower serves before it has applied these commits, so the real CommitProcessor must wait.
    // For a voter we hold the thread, because old releases lack the breakpoint's method. For an observer we
    // use the breakpoint, because its thread cannot be held in time.
    const stop: ScheduleStep = after.isObserver[follower]
      ? out.threads.stopUntil(follower, "CommitProcessor")
      : { do: "hold thread", thread: "CommitProcessor", server: to };
    out.emit(step.awaitMessage(["UPTODATE"], from, to), stop);
  }
  // Passing NEWLEADER also passes all messages before it, so their own `pass` steps are not needed.
  if (type === "NEWLEADER") out.dropPasses(leader, follower);
  out.emit(step.pass(type, from, to));
  busy.add(follower);
  // A real follower answers UPTODATE with an ACK. The leader ignores that ACK, and the model leaves it out.
  if (type === "UPTODATE") out.emit(step.pass("ACK", to, from));
}

/** Lets a follower's next ACK pass. It may commit writes, or complete the quorum of a new leader. */
function passAck(context: TranslationContext, transition: LocatedTransition): void {
  const { out, transitions, busy } = context;
  const { index, actor: leader, partner: follower, before, after } = transition;
  const name = out.name(leader);
  const beginsToServe = !serves(before, leader) && serves(after, leader);
  // If the model's leader proposes while it is still starting, the real one must stop there. This ACK starts
  // it, so we look ahead and set the breakpoint before the ACK passes.
  const nextOfLeader = transitions
    .slice(index + 1)
    .find(({ action, servers }) => servers[0] === leader && action !== "ProcessAck");
  const pausesInStart = beginsToServe && nextOfLeader?.action === "ProposeInStartZkServer";

  if (pausesInStart) out.emit(out.threads.stopUntil(leader, "ProposeInStartZkServer"));
  out.emit(step.pass("ACK", out.name(follower), name));
  busy.delete(follower);
  awaitResponses(context, transition);
  if (!beginsToServe) return;
  if (pausesInStart) return out.emit(step.awaitBreak(name));
  out.emit(step.awaitRole(name, "leads"));
  // In the model, a client reads as soon as the leader serves. A real client must see the same writes.
  if (after.read.length > before.read.length) emitRead(context, after, leader);
}

/** After the `preparations`, a follower gets NEWLEADER, and comes as far as the action's breakpoint. */
export function stopInNewLeader(
  { out }: TranslationContext,
  { action, actor: follower, partner: leader }: LocatedTransition,
  ...preparations: readonly ScheduleStep[]
): void {
  const from = out.name(leader);
  const to = out.name(follower);
  out.dropPasses(leader, follower);
  out.emit(...preparations);
  out.emit(step.breakAt(breakpointOf(action), to), step.pass("NEWLEADER", from, to), step.awaitBreak(to));
}
