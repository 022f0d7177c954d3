import { type AuthId, authenticate } from "../../../model/sequential/znodes/index.ts";
import { SortedCursor } from "../../collections.ts";
import { Step, isUnknownSession, noIdentities, superUser, unknownServer } from "./steps.ts";
import type { SessionStep } from "./zookeeper-history.ts";

/*
 * What a request may do or see depends on earlier requests of its connection: addAuth and sync. These
 * functions note that in the steps, which must be in the order of their invocations.
 */

/** Gives each step the identities that its connection had added with addAuth. A reconnect resets them. */
export function assignIdentities(steps: readonly Step[], sessions: readonly SessionStep[]): void {
  // An addAuth cannot be matched with the requests of an unknown session, so everything is permitted.
  if (steps.some((step) => isUnknownSession(step.session))) {
    for (const step of steps) step.identities = superUser;
    return;
  }

  const identities = new Map<string, readonly AuthId[]>();
  const sessionEvents = new SortedCursor(sessions, ({ index }) => index);
  for (const step of steps) {
    // Catches up with the reconnects before this request. Each new connection starts without identities.
    while (sessionEvents.nextKey <= step.invokedAt) {
      const { event } = sessionEvents.take();
      if (event.f === "connect") identities.delete(event.session);
    }

    step.identities = identities.get(step.session) ?? noIdentities;
    const newIdentity = identityAddedBy(step);
    if (newIdentity !== undefined) identities.set(step.session, [...step.identities, newIdentity]);
  }
}

function identityAddedBy(step: Step): AuthId | undefined {
  if (step.op !== "addAuth" || step.outcome !== "ok") return undefined;
  const { scheme, auth, id } = step.request;
  const identity = authenticate(String(scheme), String(auth));
  return identity && { ...identity, id: String(id ?? identity.id) };
}

/** Marks reads that directly follow a sync on the same connection. */
export function markSyncedReads(steps: readonly Step[]): void {
  const lastSync = new Map<string, Step>();
  for (const step of steps) {
    const sync = lastSync.get(step.session);
    if (sync !== undefined && isOnSameConnection(sync, step)) step.syncedSince ??= sync.invokedAt;

    // A sync counts only for the very next step of its session.
    lastSync.delete(step.session);
    if (step.op === "sync" && step.outcome === "ok") lastSync.set(step.session, step);
  }
}

function isOnSameConnection(sync: Step, read: Step): boolean {
  const areServersKnown = sync.server !== unknownServer && read.server !== unknownServer;
  if (areServersKnown && sync.server !== read.server) return false;

  // A connection answers in order, so a client may send the read before its sync is answered. The two then
  // belong to different processes, and only their servers can show that both used one connection. Otherwise
  // the same process must have sent both.
  const isPipelined = sync.completedAt > read.invokedAt;
  return isPipelined ? areServersKnown : sync.process === read.process;
}
