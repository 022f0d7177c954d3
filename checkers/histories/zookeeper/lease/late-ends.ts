import {
  childPath,
  missingPackets,
  parentPath,
  requestedNames,
} from "../../../../model/sequential/znodes/index.ts";
import { epochOf } from "../../../../model/zxid.ts";
import { nsPerMs } from "../../../support/time-units.ts";
import { unknownBlame } from "../../../verdicts/blame.ts";
import type { GuaranteeCheck } from "../../../verdicts/guarantee-check.ts";
import { EventReference } from "../../../verdicts/recorded-events.ts";
import type { ZnodeCall } from "../history/calls.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import { failoverMs } from "../partial/epochs.ts";

/*
 * A session is *silent* from the end of its last connection. It is *overdue* after two timeouts of silence
 * in one epoch: the leader hears of it up to half a tick late, and rounds its timeout up to a tick. A new
 * leader starts all timeouts again. Time under a recorded fault does not count, and the rest is summed.
 *
 * A response that shows an ephemeral znode of an overdue session may be stale. And the leader may have stood
 * still. So the leader must first answer another request, and then get time to act:
 *
 *     silent ---- two timeouts ---- the leader answers ---- grace ---- a write ---- the znode is still there
 *
 * Without a write, a sync must do. A leader that has lost its quorum answers those too, until its failover.
 */

/** How long a leader that is at work may take to propose the end of an overdue session. */
const graceMs = 2000;

interface SilentSession {
  readonly session: string;
  readonly timeoutMs: number;
  /** The index of the last event at which a server may have heard of it. */
  heardAt: number;
}

/** A response that shows an ephemeral znode. */
interface Sighting {
  readonly call: ZnodeCall;
  readonly path: string;
}

/** Finds the silent sessions that have not expired. The history must be whole. */
export class LateEnds {
  readonly #history: ZookeeperHistory;
  readonly #guarantee: GuaranteeCheck;

  constructor(history: ZookeeperHistory, guarantee: GuaranteeCheck) {
    this.#history = history;
    this.#guarantee = guarantee;
  }

  /** Reports its findings, and returns the sessions that it has judged. */
  check(): readonly string[] {
    const silent = findSilentOwners(this.#history);
    if (silent.size === 0) return [];
    const epochStarts = new Map<number, number>();
    for (const { zxid, completedAt } of this.#history.answered)
      if (zxid > 0 && !epochStarts.has(epochOf(zxid))) epochStarts.set(epochOf(zxid), completedAt);

    const { answered, events } = this.#history;
    const judged: string[] = [];
    for (const [session, byEpoch] of lastSightings(this.#history, silent)) {
      const owner = silent.get(session)!;
      for (const [epoch, sightings] of byEpoch) this.#checkEpoch(owner, sightings, epochStarts.get(epoch)!);
      // A session cannot be late before its timeout has passed.
      const silenceNs = events.timeAt(answered.at(-1)!.completedAt) - events.timeAt(owner.heardAt);
      if (silenceNs >= owner.timeoutMs * nsPerMs) judged.push(session);
    }
    return judged;
  }

  #checkEpoch(owner: SilentSession, sightings: readonly Sighting[], epochStart: number): void {
    const { events, faults } = this.#history;
    const { session, timeoutMs, heardAt } = owner;
    const overdueNs = faults.after(events.timeAt(Math.max(heardAt, epochStart)), 2 * timeoutMs * nsPerMs);
    const late = sightings.filter(({ call }) => events.timeAt(call.invokedAt) > overdueNs);
    if (late.length === 0) return;

    const breaches = late.flatMap((sighting) => {
      const proof = this.#findProof(sighting.call, overdueNs);
      return proof === undefined ? [] : [{ ...sighting, ...proof }];
    });
    const breach = breaches.find(({ isCertain }) => isCertain) ?? breaches[0];
    if (breach === undefined) return this.#guarantee.tolerate("slightly late expiries");
    const { call, path, request, isCertain } = breach;
    const afterMs = (events.timeAt(request) - events.timeAt(heardAt)) / nsPerMs;
    this.#guarantee.broken({
      kind: "late-expiry",
      details: { session, timeoutMs, afterMs, path },
      at: call.reply,
      with: [new EventReference(events, heardAt), new EventReference(events, request)],
      blame: unknownBlame,
      path,
      session,
      doubt: isCertain ? undefined : "unseen-stall",
    });
  }

  /** A late request after which the leader still had the znode; undefined if the sighting may be stale. */
  #findProof(
    sighting: ZnodeCall,
    overdueNs: number,
  ): { readonly request: number; readonly isCertain: boolean } | undefined {
    const { events, faults, calls, answered } = this.#history;
    const epoch = epochOf(sighting.zxid);
    const answers = calls.filter((call) => reachesLeader(call) && epochOf(call.zxid) === epoch);
    const sentNs = (index: number | undefined): number => (index === undefined ? -1 : events.timeAt(index));
    const atWork = answers.find(({ invokedAt }) => sentNs(invokedAt) > overdueNs);
    if (atWork === undefined) return undefined;
    const isAfter = (request: number | undefined, fromNs: number, ms: number): request is number =>
      sentNs(request) > faults.after(fromNs, ms * nsPerMs);

    const workNs = events.timeAt(atWork.completedAt);
    const write = answers.findLast(({ hasOwnZxid, zxid }) => hasOwnZxid && zxid <= sighting.zxid)?.invokedAt;
    if (isAfter(write, workNs, graceMs)) return { request: write, isCertain: true };
    if (isAfter(write, overdueNs, failoverMs)) return { request: write, isCertain: false };

    const sync = sighting.syncedSince;
    if (!isAfter(sync, overdueNs, failoverMs)) return undefined;
    // A leader that commits again has not lost its quorum. If another one does, it may have led already.
    const later = answered.filter(({ zxid }) => zxid > sighting.zxid);
    const commitsAgain = later.some(({ zxid }) => epochOf(zxid) === epoch);
    if (!commitsAgain && later.length > 0) return undefined;
    return { request: sync, isCertain: commitsAgain && isAfter(sync, workNs, failoverMs) };
  }
}

function reachesLeader({ hasOwnZxid, syncedSince, op, outcome }: ZnodeCall): boolean {
  return hasOwnZxid || (outcome === "ok" && (op === "sync" || syncedSince !== undefined));
}

/** The sessions that have owned a znode, and whose last connection has ended without a close. */
function findSilentOwners(history: ZookeeperHistory): ReadonlyMap<string, SilentSession> {
  const timeoutsMs = new Map<string, number>();
  const servers = new Map<string, string>();
  const silent = new Map<string, SilentSession>();
  for (const { index, event } of history.sessions) {
    const { session } = event;
    if (!history.globalSessions.has(session)) continue;
    if (event.f === "connect") {
      timeoutsMs.set(session, event.timeoutMs);
      servers.set(session, event.server);
      silent.delete(session);
    }
    const isLeft = event.f === "disconnect" && event.server === servers.get(session);
    const timeoutMs = timeoutsMs.get(session);
    if (timeoutMs !== undefined && (isLeft ? event.reason !== missingPackets : event.f === "session-expired"))
      silent.set(session, { session, timeoutMs, heardAt: index });
  }

  // The scan checks the znodes of a closed session.
  for (const { session, outcome } of history.closings) if (outcome === "ok") silent.delete(session);
  if (silent.size === 0) return silent;
  // A later request shows a connection that the history lacks.
  for (const { session, invokedAt, outcome } of history.calls)
    if (outcome !== "unsent" && invokedAt > (silent.get(session)?.heardAt ?? Infinity))
      silent.delete(session);
  for (const { index, event } of history.attempts) {
    const owner = silent.get(event.session);
    if (owner !== undefined) owner.heardAt = Math.max(owner.heardAt, index);
  }
  return silent;
}

/** The sighting with the greatest zxid, and the last one that follows a sync. */
type LastSightings = [newest: Sighting, synced: Sighting];

/** By session and epoch. */
function lastSightings(
  history: ZookeeperHistory,
  silent: ReadonlyMap<string, SilentSession>,
): ReadonlyMap<string, ReadonlyMap<number, readonly Sighting[]>> {
  const creates = soleCreates(history, silent);
  const bySession = new Map<string, Map<number, LastSightings>>();
  const note = (session: string | undefined, call: ZnodeCall, path: string): void => {
    if (session === undefined || !silent.has(session)) return;
    const sighting = { call, path };
    const byEpoch = bySession.getOrInsertComputed(session, () => new Map());
    const last = byEpoch.getOrInsertComputed(epochOf(call.zxid), (): LastSightings => [sighting, sighting]);
    if (call.zxid >= last[0].call.zxid) last[0] = sighting;
    if (call.syncedSince !== undefined) last[1] = sighting;
  };

  for (const call of history.answered) {
    if (call.outcome !== "ok" || call.zxid <= 0) continue;
    note(call.stat?.ephemeralOwner, call, call.resultPath);
    for (const name of call.children ?? []) {
      const path = childPath(call.path, name);
      const create = creates.get(path);
      if (create !== undefined && create.zxid <= call.zxid) note(create.session, call, path);
    }
  }
  return bySession;
}

/** A list names no owners. By path: the create of a silent session, if no other request can have made it. */
function soleCreates(
  { calls }: ZookeeperHistory,
  silent: ReadonlyMap<string, SilentSession>,
): ReadonlyMap<string, ZnodeCall> {
  const creates = new Map<string, ZnodeCall>();
  const counts = new Map<string, number>();
  for (const call of calls) {
    if ((call.op !== "create" && call.op !== "multi") || !["ok", "unknown"].includes(call.outcome)) continue;
    for (const [at, part] of call.parts.entries()) {
      if (part.op !== "create") continue;
      const path = call.createdPathAt(at) ?? part.path;
      counts.set(path, (counts.get(path) ?? 0) + 1);
      if (call.hasOwnZxid && part.mode.startsWith("ephemeral") && silent.has(call.session))
        creates.set(path, call);
    }
  }
  // An unanswered sequential create counts under the prefix that it has asked for. It can repeat a name only
  // in a parent that was created again.
  const mayRepeat = (path: string): boolean =>
    (counts.get(parentPath(path)) ?? 0) > 1 && requestedNames(path).some((prefix) => counts.has(prefix));
  return new Map([...creates].filter(([path]) => counts.get(path) === 1 && !mayRepeat(path)));
}
