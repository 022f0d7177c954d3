import type { Breakpoint, Server } from "../../../model/index.ts";
import { breakpoints } from "../../../model/zookeeper/index.ts";
import * as step from "../build-steps.ts";
import type { ScheduleStep } from "../step.ts";
import {
  type ActionTranslations,
  type LocatedTransition,
  type TranslationContext,
  awaitState,
  externalActions,
} from "./context.ts";
import {
  type PathTransition,
  Obstacle,
  breakpointOf,
  hasNewEpoch,
  isLooking,
  serversIn,
  waitsForQuorum,
} from "./transitions.ts";
import { stopInNewLeader } from "./protocol-steps.ts";
import { keepFromLogging } from "./thread-steps.ts";

/*
 * Translates the failures in a path of the model into steps of a schedule for real servers. `out` collects
 * the steps. `actor` is the server that fails, and `before` and `after` are the model's states around that.
 *
 * A failure must hit at the same moment as in the model. So the schedule first waits for the real servers to
 * catch up (`awaitState`), or stops the actor with a breakpoint or a held message. The failure then ends the
 * actor's *term*: its time as a leader, or as the follower of one. The actor stays dead (`out.kill`) or cut
 * off (`out.cut`) until the path needs it again (`out.restore`).
 */

/** How a server leaves its term. */
type Removal = "kill" | "power-cut" | "disconnect";

const tornWrite: Breakpoint = { method: "FileTxnLog.commit", fails: "after a short write" };

/** The actions in which a process, a link or a disk fails. */
export const faultActions: ActionTranslations = {
  Crash: (context, transition) => awaitAndRemove(context, transition, "kill"),
  PowerCut: (context, transition) => awaitAndRemove(context, transition, "power-cut"),
  Depart: (context, transition) => awaitAndRemove(context, transition, "disconnect"),
  NoticeLostQuorum: (context, transition) => awaitAndRemove(context, transition, "disconnect"),
  Upgrade(context, transition) {
    awaitAndRemove(context, transition, "kill");
    context.out.emit(step.fault("upgrade", context.out.name(transition.actor)));
  },
  Depose: depose,
  CrashInNewLeader: killInNewLeader,
  CrashInLoadData: killElected,
  CrashInDiscovery: killElected,
  DiskError: failLog,
  DiskErrorInGetEpochToPropose: failEpoch,
  DiskErrorInNewLeader: failInNewLeader,
};

/**
 * Puts a leader behind a partition. Differs: its followers are killed, because they would take as long as
 * their leader to notice the partition.
 */
function depose(context: TranslationContext, transition: LocatedTransition): void {
  const { out, deposedLeaders } = context;
  awaitState(context, transition.before);
  out.emit(step.fault("partition", out.name(transition.actor)));
  deposedLeaders.add(transition.actor);
  for (const server of newlyLooking(transition)) out.kill(server);
}

/** A follower dies while it handles NEWLEADER, before or after it has written the new epoch. */
function killInNewLeader(context: TranslationContext, transition: LocatedTransition): void {
  const { out } = context;
  if (hasNewEpoch(transition.after, transition.actor)) {
    // The follower acknowledges NEWLEADER after it has written the epoch, so the ACK says when to kill it.
    const follower = out.name(transition.actor);
    const leader = out.name(transition.partner);
    keepFromLogging(context, transition);
    out.emit(step.pass("NEWLEADER", leader, follower), step.awaitMessage(["ACK"], follower, leader));
  } else {
    // Differs: the real server has written all files but the epoch, and the model's may have written fewer.
    stopInNewLeader(context, transition);
  }
  removeServer(context, transition, "kill");
}

/** A server is elected, and killed before it has synchronized its follower. */
function killElected({ out }: TranslationContext, transition: LocatedTransition): void {
  const { action, servers, actor: leader, partner: follower } = transition;
  const from = out.name(leader);
  const to = out.name(follower);
  // Both servers return for their election. `stopLeader` stops the winner, and `awaitStop` waits for that.
  const electAndKill = (stopLeader: ScheduleStep, awaitStop: ScheduleStep): void => {
    out.emit(stopLeader);
    for (const server of servers) out.restore(server);
    out.emit(awaitStop);
    out.kill(leader);
    out.cut(follower);
  };

  const breakpoint = breakpoints[action];
  if (breakpoint !== undefined) return electAndKill(step.breakAt(breakpoint, from), step.awaitBreak(from));

  // Without a breakpoint, the leader is stopped by holding a message. If the follower has accepted the new
  // epoch in the model, we hold its answer. Otherwise we hold the leader's offer of that epoch.
  // The action's parameters are the leader, the follower, and whether the follower has accepted the epoch.
  const [, , isAccepted] = transition.parameters;
  const heldMessage =
    isAccepted === true
      ? ({ types: ["ACKEPOCH"], from: to, to: from } as const)
      : ({ types: ["LEADERINFO"], from, to } as const);
  electAndKill({ do: "hold", ...heldMessage }, { do: "await message", ...heldMessage });
  out.emit({ do: "release", ...heldMessage });
}

/** The log thread waits with a transaction (`keepFromLogging`), and now fails to write it. */
function failLog(context: TranslationContext, transition: LocatedTransition): void {
  const { out } = context;
  const [, leftOnDisk] = transition.parameters;
  const name = out.name(transition.actor);
  out.emit(step.awaitBreak(name));
  awaitState(context, transition.before);
  const failure = leftOnDisk === "nothing" ? breakpointOf("DiskError") : tornWrite;
  out.emit(step.breakAt(failure, name), step.continueOn(name), step.awaitBreak(name));
  removeServer(context, transition, "disconnect");
}

/** A follower fails to write what it has synchronized. */
function failInNewLeader(context: TranslationContext, transition: LocatedTransition): void {
  const { out } = context;
  const from = out.name(transition.actor);
  // It finds its leader again within 10 ms, so it might join before it is cut off.
  const joining = { types: ["FOLLOWERINFO"], from, to: out.name(transition.partner) } as const;
  stopInNewLeader(context, transition, { do: "hold", ...joining });
  removeServer(context, transition, "disconnect");
  out.emit({ do: "release", ...joining });
}

/**
 * An elected leader fails to write its new epoch. The leader has a handler thread for each server that joins,
 * and the handler that completes the quorum writes the epoch. So a third server joins first, and its handler
 * meets the error. The follower of the model's action joins afterwards.
 */
function failEpoch(
  { out }: TranslationContext,
  { action, before, actor: leader, partner: follower }: LocatedTransition,
): void {
  const third: Server = serversIn(before).find((server) => ![leader, follower].includes(server))!;
  if (before.peer[third].state !== "LOOKING")
    throw new Obstacle(`${action} needs a third server that looks for a leader`);
  const to = out.name(leader);
  const held = (server: Server) => ({ types: ["FOLLOWERINFO"], from: out.name(server), to }) as const;
  // Both servers reach the leader, but their first messages are held, so that we can choose their order.
  out.emit({ do: "hold", ...held(follower) }, { do: "hold", ...held(third) });
  out.restore(leader);
  for (const server of [follower, third] as readonly Server[]) {
    out.restore(server);
    out.emit({ do: "await message", ...held(server) });
  }
  // The third server goes first, and its handler meets the error. Only then may the follower join.
  out.emit(step.breakAt(breakpointOf(action), to), { do: "release", ...held(third) }, step.awaitBreak(to));
  out.cut(third);
  out.emit({ do: "release", ...held(follower) });
  out.connectServers(leader, follower, []);
}

function awaitAndRemove(context: TranslationContext, transition: LocatedTransition, removal: Removal): void {
  awaitState(context, transition.before);
  removeServer(context, transition, removal);
}

/** The other servers that lose their leader or their quorum when the actor fails. */
interface Bystanders {
  readonly cutBeforeActor: readonly Server[];
  readonly cutAfterActor: readonly Server[];
  /** These servers stay connected, because they take part in the model's next election. */
  readonly staying: readonly Server[];
}

/** Bystanders must not hold an election that the model lacks, so most of them are cut off. */
function bystandersOf(transitions: readonly PathTransition[], transition: LocatedTransition): Bystanders {
  const { index, actor, before } = transition;
  const laterTransitions = transitions.slice(index + 1);
  // A server that crashes in the very next transition is left to that transition.
  const crashesNext = laterTransitions[0]?.action === "Crash" ? laterTransitions[0].servers[0] : undefined;
  const otherServers = newlyLooking(transition).filter(
    (server) => server !== actor && server !== crashesNext,
  );
  const nextExternal = laterTransitions.find(({ action }) => externalActions.has(action));
  const nextElectors = nextExternal?.action === "Elect" ? nextExternal.servers : [];
  const staying = otherServers.filter(
    (server) => nextElectors.includes(server) && !waitsForQuorum(before, server),
  );
  const toCut = otherServers.filter((server) => !staying.includes(server));

  // One server stays connected until the actor is hit, so that a leader does not lose its quorum too early.
  const isOneLeft = staying.length > 0 || crashesNext !== undefined;
  if (isOneLeft) return { cutBeforeActor: toCut, cutAfterActor: [], staying };
  return { cutBeforeActor: toCut.slice(1), cutAfterActor: toCut.slice(0, 1), staying };
}

/** Ends the term of the acting server, and the terms of its bystanders. */
function removeServer(context: TranslationContext, transition: LocatedTransition, removal: Removal): void {
  const { out, transitions, busy, deposedLeaders } = context;
  const { actor, after } = transition;
  const { cutBeforeActor, cutAfterActor, staying } = bystandersOf(transitions, transition);
  busy.clear();

  for (const server of cutBeforeActor) disconnect(context, transition, server);
  if (removal === "disconnect") disconnect(context, transition, actor);
  else out.kill(actor, removal);
  // If the actor was a leader behind a partition (`depose`), the partition has done its job.
  if (deposedLeaders.delete(actor)) out.emit(step.undo("partition", out.name(actor)));
  for (const server of cutAfterActor) disconnect(context, transition, server);
  for (const server of staying)
    out.emit(...out.threads.endTerm(server, after), step.awaitRole(out.name(server), "is down"));
}

/** The servers whose term ends in this transition. */
function newlyLooking({ before, after }: PathTransition): readonly Server[] {
  return serversIn(after).filter((server) => isLooking(after, server) && !isLooking(before, server));
}

function disconnect({ out }: TranslationContext, { before, after }: PathTransition, server: Server): void {
  if (waitsForQuorum(before, server))
    throw new Obstacle("a leader that waits for a quorum does not notice that its follower is gone");
  out.cut(server, out.threads.endTerm(server, after));
}
