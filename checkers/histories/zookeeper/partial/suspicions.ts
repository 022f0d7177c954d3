import { parentPath } from "../../../../model/sequential/znodes/index.ts";
import { type Zxid, epochOf } from "../../../../model/zxid.ts";
import { unknownBlame } from "../../../verdicts/blame.ts";
import { appendTo } from "../../../support/collections.ts";
import { GuaranteeCheck } from "../../../verdicts/guarantee-check.ts";
import { EventReference } from "../../../verdicts/recorded-events.ts";
import type { Verdict } from "../../../verdicts/verdict.ts";
import { Closes } from "../history/closes.ts";
import { inOrderOfEvents } from "../history/moments.ts";
import { type Step, unknownServer } from "../history/steps.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import { referTo } from "../history/describe.ts";
import { nsPerMs } from "../../../support/time-units.ts";
import { effectsOf, type Timeline } from "../walk/timeline.ts";
import type { Walk } from "../walk/walk.ts";

/*
 * Signs of a fault that something outside the history could also explain. Their verdict is at worst
 * `unknown`.
 */

/** Two ticks of zoo_sample.cfg. It is assumed if the history lacks the handshake. */
const shortestTimeoutMs = 4000;

/** Finds sessions that had expired less than half their timeout after they were served. O(n log n). */
export function checkBusyExpiries(history: ZookeeperHistory): Verdict {
  const guarantee = new GuaranteeCheck(
    "busy-sessions",
    "A session does not expire while it is being served.",
  );
  const { events } = history;
  const closes = Closes.of(history);

  for (const { session, timeoutMs, servedAt, expiredAt } of findExpiries(history)) {
    guarantee.checked();
    const afterMs = (events.timeAt(expiredAt) - events.timeAt(servedAt)) / nsPerMs;
    if (afterMs >= timeoutMs) continue;
    if (afterMs >= timeoutMs / 2) guarantee.tolerate("expiries after half a timeout");
    else if (closes.explain(session, events.timeAt(expiredAt))) guarantee.tolerate("expiries after a close");
    else {
      const server = events.at(servedAt).server ?? unknownServer;
      guarantee.broken({
        kind: "live-session-expired",
        details: { case: "busy-session-expired", session, afterMs, server },
        at: new EventReference(events, expiredAt),
        with: [new EventReference(events, servedAt)],
        blame: unknownBlame,
        doubt: "unseen-partition",
      });
    }
  }
  return guarantee.verdict("sessions expire only after a silence", "expired sessions");
}

interface Expiry {
  readonly session: string;
  readonly timeoutMs: number;
  /** The index of the last event at which a server is known to have served the session. */
  readonly servedAt: number;
  readonly expiredAt: number;
}

/** For each session that was served and then expired: the first report of that expiry. In order. */
function findExpiries(history: ZookeeperHistory): Iterable<Expiry> {
  const expiries = new Map<string, Expiry>();
  const timeoutsMs = new Map<string, number>();
  const lastServedAt = new Map<string, number>();
  const addExpiry = (session: string, expiredAt: number): void => {
    const servedAt = lastServedAt.get(session);
    if (servedAt === undefined || expiries.has(session)) return;
    const timeoutMs = timeoutsMs.get(session) ?? shortestTimeoutMs;
    expiries.set(session, { session, timeoutMs, servedAt, expiredAt });
  };

  for (const moment of inOrderOfEvents(history)) {
    if ("other" in moment) {
      lastServedAt.set(moment.other.session, moment.index);
    } else if ("answered" in moment) {
      // The server served the request some time after its invocation. Counting from the invocation can only
      // overstate the silence.
      const { session, error, invokedAt } = moment.answered;
      if (error === "SessionExpired") addExpiry(session, moment.index);
      else lastServedAt.set(session, invokedAt);
    } else if ("sessionEvent" in moment) {
      const event = moment.sessionEvent;
      if (event.f === "connect") timeoutsMs.set(event.session, event.timeoutMs);
      if (event.f === "session-expired") addExpiry(event.session, moment.index);
    }
  }
  return expiries.values();
}

/**
 * Looks for signs that an ensemble was restored from an old backup, and so began an epoch in an earlier
 * state:
 *
 * - It gives out a sequential name again, such as /q/n-0000000007 at 1:9 and at 2:3. That is a finding, but a
 *   doubtful one: a client outside the history may have recreated /q, which resets its counter.
 * - A persistent znode is gone. Any such client may have deleted it, so it only counts as not checked.
 */
export function checkRollback(
  { creates }: ZookeeperHistory,
  { timeline, tree: { vanished } }: Walk,
): Verdict {
  const guarantee = new GuaranteeCheck("no-rollback", "A new epoch continues where the one before it ended.");
  let lifeChanges: ReadonlyMap<string, readonly Zxid[]> | undefined;
  const createsByPath = new Map<string, Step>();
  for (const step of creates.filter(({ outcome }) => outcome === "ok")) {
    const path = step.createdPath;
    const earlierStep = createsByPath.get(path);
    createsByPath.set(path, step);

    if (!step.createsSequential) continue;
    guarantee.checked();
    if (earlierStep === undefined) continue;
    lifeChanges ??= lifeChangesIn(timeline);
    const changes = [path, parentPath(path)].flatMap((each) => lifeChanges!.get(each) ?? []);
    if (changes.some((zxid) => earlierStep.zxid < zxid && zxid < step.zxid)) continue;
    // A restore shows as a new epoch, so only a name that a later epoch repeats is a sign of one.
    if (epochOf(earlierStep.zxid) >= epochOf(step.zxid)) guarantee.tolerate("names repeated within an epoch");
    else
      guarantee.broken({
        kind: "wrong-write-result",
        details: { case: "name-given-again", path, earlier: referTo(earlierStep), later: referTo(step) },
        at: step.reply,
        with: [earlierStep.reply],
        blame: unknownBlame,
        path,
        doubt: "unseen-deletions",
      });
  }

  if (vanished.length > 0) {
    const why = `a later epoch lacks them, such as ${vanished[0]}, and only --logs can tell whether somebody deleted them`;
    guarantee.notChecked(why, vanished.length);
  }
  return guarantee.verdict("no epoch repeats a sequential name", "created znodes");
}

/** By path: the zxids at which it is known to have been created or deleted. */
function lifeChangesIn({ commits, datedChanges }: Timeline): ReadonlyMap<string, readonly Zxid[]> {
  const zxids = new Map<string, Zxid[]>();
  for (const commit of commits)
    for (const { op, path } of effectsOf(commit))
      if (op === "create" || op === "delete") appendTo(zxids, path, commit.zxid);
  for (const { type, path, zxid } of [...datedChanges.values()].flatMap((changes) => [...changes.values()]))
    if (type === "created" || type === "deleted") appendTo(zxids, path, zxid);
  return zxids;
}
