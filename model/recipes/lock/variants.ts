import type { Variants } from "../../specification/index.ts";
import { rest } from "../decisions.ts";
import { modeOf, recipeBlockers, type LockVariant } from "./decisions.ts";
import { fixedPath } from "./fixed-path.ts";

/*
 * Known ways to get the locks wrong. In each entry, `property` is what it violates, and `parameters` are
 * bounds within which that shows.
 *
 * Clients queue up with sequential znodes. A client's *blockers* are those of the znodes `ahead` of its own
 * that it waits for. Without any, it holds the lock.
 */

const lostWakeUp: Variants<LockVariant>[string] = {
  summary:
    "the client ahead leaves just before the watch on it is set, and the next one waits for it forever",
  holds: false,
  property: "SomebodyWillHold",
  source: "ZooKeeper Recipes and Solutions, Locks, step 5: if exists returns null, go to step 2",
  parameters: { clients: 2, "sessions-expire": 0, "connection-losses": 0, times: 1 },
  decide(state, event) {
    if (state.phase !== "watching" || event.type !== "response" || event.response.error === null) return;
    // The request for the watch has failed with NoNode. The recipe would now read the queue again.
    const { tag, mode, node } = state;
    return rest({ phase: "waiting", tag, mode, node });
  },
};

const neverReleased: Variants<LockVariant>[string] = {
  summary: "a client keeps the lock as long as its session lives: the others wait forever",
  holds: false,
  property: "WhoWaitsHolds",
  alone: true,
  source: "locks that are not released when an error occurs",
  parameters: { clients: 2, "sessions-expire": 0, "connection-losses": 0, times: 1 },
  commands: ({ phase }) => (phase === "holding" ? [] : undefined),
};

export const locks: Variants<LockVariant> = {
  "fixed-path": {
    summary:
      "a client unlocks by deleting a fixed path; if its session has expired, that deletes the next holder's lock",
    holds: false,
    property: "Exclusion",
    source: "locks that are released without asking who owns them",
    parameters: { clients: 3, "sessions-expire": 1, "connection-losses": 0, times: 1 },
    decide: fixedPath,
  },
  "fixed-path-never-held": {
    summary: "a client that gives up waiting deletes the lock's znode, though another client holds the lock",
    holds: false,
    property: "Exclusion",
    alone: true,
    source: "locks that are released in a finally block",
    parameters: { clients: 3, "sessions-expire": 0, "connection-losses": 0, times: 1 },
    decide: fixedPath,
    commands: ({ phase }) => (phase === "waiting" ? ["give-up"] : undefined),
  },
  "watch-all": {
    summary: "every client watches all clients ahead of it: safe, but one release wakes all that wait",
    holds: false,
    property: "NoHerd",
    source: "ZooKeeper Recipes and Solutions, Locks: no herd effect",
    parameters: { clients: 3, "sessions-expire": 0, "connection-losses": 0, times: 1 },
    blockers: (ahead) => ahead,
  },
  "never-released": neverReleased,
  "lost-wake-up": lostWakeUp,
};

export const readWriteLocks: Variants<LockVariant> = {
  "readers-watch-all": {
    summary:
      "a reader watches all clients ahead of it, not just the last writer: safe, but it is woken needlessly",
    holds: false,
    property: "NoHerd",
    source: "ZooKeeper Recipes and Solutions, Shared Locks: herd effect",
    parameters: { clients: 3, "sessions-expire": 0, "connection-losses": 0, times: 1 },
    blockers(ahead, mode) {
      const blockers = recipeBlockers(ahead, mode);
      return blockers.length > 0 && mode === "read" ? ahead : blockers;
    },
  },
  "writers-ignore-readers": {
    summary: "a writer waits only for other writers, so it gets the lock while readers hold it",
    holds: false,
    property: "Exclusion",
    source: "the reader's rule, used for writers too",
    parameters: { clients: 2, "sessions-expire": 0, "connection-losses": 0, times: 1 },
    blockers: (ahead) => ahead.filter((node) => modeOf(node) === "write").slice(-1),
  },
  "never-released": neverReleased,
  "lost-wake-up": lostWakeUp,
};
