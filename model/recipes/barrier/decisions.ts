import { childPath } from "../../sequential/index.ts";
import { rest, send, type Decision, type Decisions } from "../decisions.ts";

/*
 * The double barrier (ZooKeeper Recipes and Solutions, Double Barriers): clients begin together, when enough of them
 * have joined, and end together. A barrier is used once.
 *
 * Differs: the published recipe does not cover expired sessions. Here, a client whose session expires before it begins
 * joins again. It begins only if the others have not begun yet, because otherwise they may have finished. A client whose
 * session expires while it works learns that the others no longer wait for it. A client that is leaving continues to
 * leave.
 */

/** What a participant knows. `again`: it has joined before, with a session that expired. */
export type ParticipantState = {
  readonly phase:
    | "outside"
    /** It checks for the znode that says everyone has joined, and sets a watch. */
    | "looking for ready"
    | "joining"
    | "counting"
    | "announcing"
    | "waiting"
    | "working"
    /** It has finished: it reads who is still there, removes its own znode, watches another's. */
    | "looking for others"
    | "removing"
    | "watching others"
    | "waiting for others"
    | "done"
    /** Its session expired, and the others have begun or continue without it. */
    | "withdrawing"
    | "expelled";
  readonly again: boolean;
};
type Phase = ParticipantState["phase"];

export type ParticipantCommand = "enter" | "leave";
export type ParticipantDecision = Decision<ParticipantState>;
export type ParticipantDecisions = Decisions<ParticipantState, ParticipantCommand>;

const ready = "ready";

/** One of `size` participants in the barrier at `path`; `name` is unique, and is not "ready". */
export function participantDecisions(path: string, name: string, size: number): ParticipantDecisions {
  const own = childPath(path, name);
  const step = (again: boolean): { readonly [step in Phase]?: ParticipantDecision } => {
    const sending = (phase: Phase, request: ParticipantDecision["request"] & object): ParticipantDecision =>
      send({ phase, again }, request);
    return {
      // Syncs first when it matters whether the others have begun without it.
      "looking for ready": sending("looking for ready", {
        op: "exists",
        path: childPath(path, ready),
        watch: true,
        sync: again,
      }),
      joining: sending("joining", { op: "create", path: own, data: "", ephemeral: true, sequential: false }),
      counting: sending("counting", { op: "getChildren", path, watch: false, sync: false }),
      announcing: sending("announcing", {
        op: "create",
        path: childPath(path, ready),
        data: "",
        ephemeral: false,
        sequential: false,
      }),
      "looking for others": sending("looking for others", {
        op: "getChildren",
        path,
        watch: false,
        sync: false,
      }),
      removing: sending("removing", { op: "delete", path: own, version: -1 }),
      withdrawing: sending("withdrawing", { op: "delete", path: own, version: -1 }),
    };
  };
  const steps = { first: step(false), again: step(true) };
  const go = (phase: Phase, again: boolean): ParticipantDecision =>
    (again ? steps.again : steps.first)[phase] ?? rest({ phase, again });
  const watch = (other: string, again: boolean): ParticipantDecision =>
    send(
      { phase: "watching others", again },
      { op: "exists", path: childPath(path, other), watch: true, sync: false },
    );

  /** The lowest leaves last and waits for the highest. The others remove their znodes and wait for the lowest. */
  const leave = (children: readonly string[], again: boolean): ParticipantDecision => {
    const others = children.filter((child) => child !== ready).toSorted();
    const [lowest] = others;
    if (lowest === undefined) return go("done", again);
    if (!others.includes(name)) return watch(lowest, again);
    if (lowest !== name || others.length === 1) return go("removing", again);
    return watch(others.at(-1) ?? lowest, again);
  };

  return {
    start: { phase: "outside", again: false },
    commands: ({ phase }) => (phase === "outside" ? ["enter"] : phase === "working" ? ["leave"] : []),
    decide(state, event) {
      const { phase, again } = state;
      if (event.type === "expired") return afterExpiry(phase, go, again);
      switch (phase) {
        case "outside":
          return event.type === "command" && event.command === "enter"
            ? go("looking for ready", again)
            : rest(state);
        case "looking for ready":
          if (event.type !== "response") return go(phase, again);
          return again && event.response.error === null ? go("expelled", again) : go("joining", again);
        case "joining":
          // If the znode exists, this client created it and the reply was lost.
          return event.type === "response" ? go("counting", again) : go(phase, again);
        case "counting": {
          if (event.type !== "response") return go(phase, again);
          const children = event.response.error === null ? event.response.children : [];
          if (children.includes(ready)) return go(again ? "withdrawing" : "working", again);
          return go(children.length >= size ? "announcing" : "waiting", again);
        }
        case "announcing":
          return event.type === "response" ? go("working", again) : go(phase, again);
        case "waiting":
          return event.type === "event" && event.event.type === "NodeCreated"
            ? go("working", again)
            : rest(state);
        case "working":
          return event.type === "command" && event.command === "leave"
            ? go("looking for others", again)
            : rest(state);
        case "looking for others":
          if (event.type !== "response") return go(phase, again);
          return leave(event.response.error === null ? event.response.children : [], again);
        case "removing":
          return event.type === "response" ? go("looking for others", again) : go(phase, again);
        case "watching others":
          return event.type === "response" && event.response.error === null
            ? go("waiting for others", again)
            : go("looking for others", again);
        case "waiting for others":
          return event.type === "event" ? go("looking for others", again) : rest(state);
        case "withdrawing":
          return go(event.type === "response" ? "expelled" : phase, again);
        default:
          return rest(state);
      }
    },
  };
}

function afterExpiry(
  phase: Phase,
  go: (phase: Phase, again: boolean) => ParticipantDecision,
  again: boolean,
): ParticipantDecision {
  switch (phase) {
    case "outside":
    case "looking for ready":
    case "done":
    case "expelled":
      return go(phase, again);
    case "joining":
    case "counting":
    case "announcing":
    case "waiting":
      return go("looking for ready", true);
    case "working":
    case "withdrawing":
      return go("expelled", true);
    default:
      return go("looking for others", again);
  }
}
