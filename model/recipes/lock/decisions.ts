import { childPath, nodeName } from "../../sequential/index.ts";
import type { Variant } from "../../specification/index.ts";
import { inSequence, rest, send, type Decision, type RecipeEvent } from "../decisions.ts";
import type { ClientChanges, CorrectClient } from "../variant.ts";

/*
 * Locks and read/write locks (ZooKeeper Recipes and Solutions, Locks, Shared Locks): ephemeral sequential
 * znodes in a queue. A writer waits for its predecessor, and a reader for the last writer ahead of it. Both
 * watch only one znode, and read the queue again when it is deleted.
 *
 *     free -> creating -> listing -> holding -> releasing -> free
 *                          ^   |
 *                          |   v  (a znode ahead blocks it)
 *                    waiting <- watching
 *
 * Differs: the znode's name begins with the request's tag, so a client can find its znode after a lost reply.
 * When a holder loses its connection, it stops believing that it holds the lock and checks again.
 */
export type LockMode = "read" | "write";

/** What a client knows. Znodes are named by their last path element. */
export type LockState =
  | { readonly phase: "free" }
  | { readonly phase: "creating"; readonly tag: string; readonly mode: LockMode }
  /** It reads the queue. `node` is null while it cannot know whether its own was created. */
  | { readonly phase: "listing"; readonly tag: string; readonly mode: LockMode; readonly node: string | null }
  /** It sets watches on the znodes that it waits for, one at a time, currently on the first of `ahead`. */
  | {
      readonly phase: "watching";
      readonly tag: string;
      readonly mode: LockMode;
      readonly node: string;
      readonly ahead: readonly string[];
    }
  | {
      readonly phase: "waiting" | "holding" | "releasing";
      readonly tag: string;
      readonly mode: LockMode;
      readonly node: string;
    };

/** The recipe never offers "give-up". A variant can offer it to a client that waits. */
export type LockCommand = "acquire-read" | "acquire-write" | "release" | "give-up";

export type LockDecision = Decision<LockState>;
type LockDecisions = CorrectClient<LockState, LockCommand> & LockSteps;

/** A lock or a read-write lock with a change: `zabcheck explore lock --variant ./my-variant.ts`. */
export interface LockVariant extends Variant, ClientChanges<LockState, LockCommand, LockDecisions> {
  readonly blockers?: Blockers;
}

/** Which of the znodes ahead in the queue a client watches. If there are none, it holds the lock. */
type Blockers = (ahead: readonly string[], mode: LockMode) => readonly string[];

/** The recipe's rule: a writer watches the one before it, a reader the last writer before it. */
export const recipeBlockers: Blockers = (ahead, mode) =>
  (mode === "write" ? ahead : ahead.filter((node) => modeOf(node) === "write")).slice(-1);

/** A znode's name is "TAG-MODE-NUMBER", so other clients can see what its owner has asked for. */
export function modeOf(node: string): LockMode {
  return node.includes("-write-") ? "write" : "read";
}

/**
 * One client of the lock whose queue is the children of `path`. Its user may ask for the lock in any of
 * `modes`. Only a variant passes its own `blockers`.
 */
export function lockDecisions(
  path: string,
  modes: readonly LockMode[] = ["write"],
  blockers: Blockers = recipeBlockers,
): LockDecisions {
  const steps = lockSteps(path, blockers);
  return {
    ...steps,
    path,
    phases: ["free", "creating", "listing", "watching", "waiting", "holding", "releasing"],
    allCommands: ["acquire-read", "acquire-write", "release", "give-up"],
    start: { phase: "free" },
    commands({ phase }) {
      if (phase === "free") return modes.map((mode) => `acquire-${mode}` as const);
      return phase === "holding" ? ["release"] : [];
    },
    decide: (state, event) => decide(steps, state, event),
  };
}

/**
 * A client's steps for one lock. Each returns its next state and the request to send. `tag` identifies the
 * attempt, and `node` is the name of the client's own znode.
 */
interface LockSteps {
  readonly create: (tag: string, mode: LockMode) => LockDecision;
  /** Reads the queue. `node` is null if the client does not know whether its create took effect. */
  readonly list: (tag: string, mode: LockMode, node: string | null) => LockDecision;
  /** Sets a watch on the first znode in `state.ahead`. */
  readonly watch: (state: Extract<LockState, { phase: "watching" }>) => LockDecision;
  readonly release: (tag: string, mode: LockMode, node: string) => LockDecision;
  /** Finds the client in the queue: it has no znode, holds the lock, or has znodes to watch. */
  readonly decideFromChildren: (
    state: Extract<LockState, { phase: "listing" }>,
    children: readonly string[],
  ) => LockDecision;
}

function lockSteps(path: string, blockers: Blockers): LockSteps {
  const create = (tag: string, mode: LockMode): LockDecision =>
    send(
      { phase: "creating", tag, mode },
      { op: "create", path: childPath(path, `${tag}-${mode}-`), data: "", ephemeral: true, sequential: true },
    );
  /** Syncs first if a create may have taken effect that this server has not yet applied. */
  const list = (tag: string, mode: LockMode, node: string | null): LockDecision =>
    send(
      { phase: "listing", tag, mode, node },
      { op: "getChildren", path, watch: false, sync: node === null },
    );
  const watch = (state: Extract<LockState, { phase: "watching" }>): LockDecision => {
    const [blocker] = state.ahead;
    if (blocker === undefined) throw new Error("a client watches only if a znode blocks it");
    return send(state, { op: "exists", path: childPath(path, blocker), watch: true, sync: false });
  };
  const release = (tag: string, mode: LockMode, node: string): LockDecision =>
    send({ phase: "releasing", tag, mode, node }, { op: "delete", path: childPath(path, node), version: -1 });
  const decideFromChildren = (
    { tag, mode, node: known }: Extract<LockState, { phase: "listing" }>,
    children: readonly string[],
  ): LockDecision => {
    const queue = inSequence(children);
    const node = queue.find((each) => each.startsWith(`${tag}-`));
    // Either an unanswered create had no effect, or the znode that the client had is gone.
    if (node === undefined) return known === null ? create(tag, mode) : rest({ phase: "free" });
    const ahead = blockers(queue.slice(0, queue.indexOf(node)), mode);
    if (ahead.length === 0) return rest({ phase: "holding", tag, mode, node });
    return watch({ phase: "watching", tag, mode, node, ahead });
  };
  return { create, list, watch, release, decideFromChildren };
}

function decide(steps: LockSteps, state: LockState, event: RecipeEvent<LockCommand>): LockDecision {
  const { create, list, watch, release, decideFromChildren } = steps;
  if (event.type === "expired") return rest({ phase: "free" });
  if (state.phase === "free") {
    if (event.type !== "command" || event.command === "release") return rest(state);
    return create(event.tag, event.command === "acquire-read" ? "read" : "write");
  }

  const { tag, mode } = state;
  switch (state.phase) {
    case "creating":
      // The create may have taken effect. A second one could leave a znode that blocks the queue, so the
      // client first looks for its tag among the children.
      if (event.type === "disconnected") return list(tag, mode, null);
      if (event.type !== "response") break;
      return event.response.error === null
        ? list(tag, mode, nodeName(event.response.path))
        : create(tag, mode);
    case "listing":
      if (event.type === "disconnected") return list(tag, mode, state.node);
      if (event.type === "response")
        return decideFromChildren(state, event.response.error === null ? event.response.children : []);
      break;
    case "watching": {
      if (event.type === "disconnected") return list(tag, mode, state.node);
      if (event.type !== "response") break;
      // The znode is already gone, so its deletion will wake nobody. The list shows who is still ahead.
      if (event.response.error !== null) return list(tag, mode, state.node);
      // The recipe watches one znode, so nothing is left here. A variant's `blockers` may name several.
      const ahead = state.ahead.slice(1);
      return ahead.length > 0
        ? watch({ ...state, ahead })
        : rest({ phase: "waiting", tag, mode, node: state.node });
    }
    case "waiting":
      // The watched znode may have been a waiter's, so its deletion does not prove that the lock is free.
      if (event.type === "event") return list(tag, mode, state.node);
      break;
    case "holding":
      if (event.type === "command" && event.command === "release") return release(tag, mode, state.node);
      if (event.type === "disconnected") return list(tag, mode, state.node);
      break;
    case "releasing":
      if (event.type === "disconnected") return release(tag, mode, state.node);
      if (event.type === "response") return rest({ phase: "free" });
      break;
  }
  return rest(state);
}
