import { childPath } from "../../sequential/index.ts";
import type { Variant } from "../../specification/index.ts";
import { rest, send, type Decision, type RecipeEvent } from "../decisions.ts";
import type { ClientChanges, CorrectClient } from "../variant.ts";

/*
 * The double barrier (ZooKeeper Recipes and Solutions, Double Barriers): clients begin together, when enough
 * of them have joined, and end together. A barrier is used once.
 *
 * To enter, a client watches for the znode "ready", creates its own znode, and counts the children. The one
 * that finds enough of them creates "ready". To leave, clients remove their znodes and wait until none is
 * left. A request whose connection is lost is sent again. The phases, without faults:
 *
 *     outside -> looking for ready -> joining -> counting -> announcing or waiting -> working
 *
 *     working -> looking for others -> done                                    (no znode is left)
 *                looking for others -> removing                                (and then it looks again)
 *                looking for others -> watching others -> waiting for others   (and then it looks again)
 *
 * Differs: the published recipe does not cover expired sessions. Here, a client whose session expires before
 * it begins joins again. It begins only if the others have not begun yet, because otherwise they may have
 * finished. A client whose session expires while it works learns that the others no longer wait for it. A
 * client that is leaving continues to leave.
 */

const phases = [
  "outside",
  // It checks whether the znode "ready" exists, and watches it.
  "looking for ready",
  // It creates its own znode.
  "joining",
  // It reads the children, to see whether enough clients have joined.
  "counting",
  // Enough clients have joined, so it creates "ready".
  "announcing",
  // Too few clients have joined, so it waits for the creation of "ready".
  "waiting",
  "working",
  // It has finished its work, and reads the children to see who is still there.
  "looking for others",
  // It deletes its own znode.
  "removing",
  // It sets a watch on another client's znode.
  "watching others",
  // It waits for the deletion of that znode.
  "waiting for others",
  "done",
  // It has joined again after an expiry, but the others have begun. So it deletes its new znode.
  "withdrawing",
  // Its session has expired, and the others have begun or continue without it.
  "expelled",
] as const;
type Phase = (typeof phases)[number];

/** What a participant knows. */
export type ParticipantState = {
  readonly phase: Phase;
  /** True once it has lost a session in which it had begun to join. */
  readonly again: boolean;
};

export type ParticipantCommand = "enter" | "leave";
export type ParticipantDecision = Decision<ParticipantState>;

interface ParticipantDecisions extends CorrectClient<ParticipantState, ParticipantCommand>, Participant {
  /** Enters a phase, and sends its request if it has one. */
  readonly enter: (phase: Phase, again: boolean) => ParticipantDecision;
}

/** The double barrier with a change: `zabcheck explore double-barrier --variant ./my-variant.ts`. */
export interface BarrierVariant
  extends Variant, ClientChanges<ParticipantState, ParticipantCommand, ParticipantDecisions> {}

const ready = "ready";

/** One of `size` participants in the barrier at `path`; `name` is unique, and is not "ready". */
export function participantDecisions(path: string, name: string, size: number): ParticipantDecisions {
  const participant = { path, name, size };
  return {
    ...participant,
    enter: (phase, again) => enterPhase(participant, phase, again),
    phases,
    allCommands: ["enter", "leave"],
    start: { phase: "outside", again: false },
    commands({ phase }) {
      if (phase === "outside") return ["enter"];
      return phase === "working" ? ["leave"] : [];
    },
    decide: (state, event) => decide(participant, state, event),
  };
}

interface Participant {
  readonly path: string;
  readonly name: string;
  readonly size: number;
}

/** Enters a phase, and sends its request if it has one. */
function enterPhase({ path, name }: Participant, phase: Phase, again: boolean): ParticipantDecision {
  const state = { phase, again };
  const ownPath = childPath(path, name);
  const readyPath = childPath(path, ready);
  switch (phase) {
    case "looking for ready":
      // Syncs first when it matters whether the others have begun without this client.
      return send(state, { op: "exists", path: readyPath, watch: true, sync: again });
    case "joining":
      return send(state, { op: "create", path: ownPath, data: "", ephemeral: true, sequential: false });
    case "announcing":
      return send(state, { op: "create", path: readyPath, data: "", ephemeral: false, sequential: false });
    case "counting":
    case "looking for others":
      return send(state, { op: "getChildren", path, watch: false, sync: false });
    case "removing":
    case "withdrawing":
      return send(state, { op: "delete", path: ownPath, version: -1 });
    default:
      return rest(state);
  }
}

function decide(
  participant: Participant,
  state: ParticipantState,
  event: RecipeEvent<ParticipantCommand>,
): ParticipantDecision {
  const { phase, again } = state;
  if (event.type === "expired") return afterExpiry(participant, state);

  const enter = (next: Phase): ParticipantDecision => enterPhase(participant, next, again);
  const retry = (): ParticipantDecision => enter(phase);
  const command = event.type === "command" ? event.command : undefined;
  // While a request is in flight, an event without a response means that the connection was lost.
  const response = event.type === "response" ? event.response : undefined;
  const children = response?.error === null ? response.children : [];
  switch (phase) {
    case "outside":
      return command === "enter" ? enter("looking for ready") : rest(state);
    case "looking for ready": {
      if (response === undefined) return retry();
      const haveOthersBegun = response.error === null;
      return enter(again && haveOthersBegun ? "expelled" : "joining");
    }
    case "joining":
      // If the znode exists, this client created it and the reply was lost.
      return response === undefined ? retry() : enter("counting");
    case "counting":
      if (response === undefined) return retry();
      // If this client has joined again, the others may have finished while it had no znode. So it must not
      // begin, and removes its new znode.
      if (children.includes(ready)) return enter(again ? "withdrawing" : "working");
      return enter(children.length >= participant.size ? "announcing" : "waiting");
    case "announcing":
      return response === undefined ? retry() : enter("working");
    case "waiting":
      // The watch on "ready" was set before the client joined, so it cannot miss the creation.
      return event.type === "event" && event.event.type === "NodeCreated" ? enter("working") : rest(state);
    case "working":
      return command === "leave" ? enter("looking for others") : rest(state);
    case "looking for others":
      return response === undefined ? retry() : nextStepToLeave(participant, children, again);
    case "removing":
      return response === undefined ? retry() : enter("looking for others");
    case "watching others":
      // If the other znode is already gone, or the connection was lost, there is no deletion to wait for.
      return enter(response?.error === null ? "waiting for others" : "looking for others");
    case "waiting for others":
      return event.type === "event" ? enter("looking for others") : rest(state);
    case "withdrawing":
      return response === undefined ? retry() : enter("expelled");
    case "done":
    case "expelled":
      return rest(state);
  }
}

/**
 * The next step of a participant that leaves, given the barrier's children. The participant with the lowest
 * name keeps its znode until it is the only one, and meanwhile watches the highest. Every other participant
 * removes its own znode, and then watches the lowest. So the last deletion wakes all of them together.
 */
function nextStepToLeave(
  participant: Participant,
  children: readonly string[],
  again: boolean,
): ParticipantDecision {
  const { path, name } = participant;
  const watch = (other: string): ParticipantDecision =>
    send(
      { phase: "watching others", again },
      { op: "exists", path: childPath(path, other), watch: true, sync: false },
    );

  const remaining = children.filter((child) => child !== ready).toSorted();
  const lowest = remaining.at(0);
  const highest = remaining.at(-1);
  if (lowest === undefined || highest === undefined) return enterPhase(participant, "done", again);
  const hasRemovedOwnZnode = !remaining.includes(name);
  if (hasRemovedOwnZnode) return watch(lowest);
  if (lowest !== name || remaining.length === 1) return enterPhase(participant, "removing", again);
  return watch(highest);
}

/** The client's znode and watches have ended with its session. */
function afterExpiry(participant: Participant, { phase, again }: ParticipantState): ParticipantDecision {
  switch (phase) {
    case "outside":
    case "looking for ready":
    case "done":
    case "expelled":
      // It had no znode, so it only repeats the request of its phase, if there is one.
      return enterPhase(participant, phase, again);
    case "joining":
    case "counting":
    case "announcing":
    case "waiting":
      return enterPhase(participant, "looking for ready", true);
    case "working":
    case "withdrawing":
      return enterPhase(participant, "expelled", true);
    case "looking for others":
    case "removing":
    case "watching others":
    case "waiting for others":
      // It was leaving, and still has to wait for the others.
      return enterPhase(participant, "looking for others", again);
  }
}
