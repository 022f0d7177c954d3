import type { Server } from "../../model/index.ts";
import {
  isLater,
  isSameZxid,
  lastZxid,
  offeredLog,
  type ZabExecution,
  type ZabZxid,
} from "../../model/zab/index.ts";
import { DeviationError } from "./deviation.ts";
import type { Hindsight } from "./hindsight.ts";
import type { LearnerConnection } from "./links.ts";
import { lengthUpTo } from "./zxids.ts";

/** The model's name for a server of the record, where they count from 1. */
export function serverAt(model: ZabExecution, number: number): Server {
  return model.servers[number - 1]!;
}

/**
 * The server logs the proposals up to this zxid, and delivers what it can. It may be a leader, which follows
 * itself.
 */
export function logUpTo(model: ZabExecution, server: Server, zxid: ZabZxid): void {
  for (const message of model.state.toFollower[server]) {
    if (message.type === "PROPOSE" && !isLater(message.transaction.zxid, zxid))
      model.take("AcceptProposal", server);
    else if (model.take("StartServing", server)) checkInvariants(model, server);
    else if (!model.take("Deliver", server)) return;
  }
}

/**
 * Throws DeviationError if an invariant is false for this server. While a server serves, what it has
 * delivered only grows. So it is enough to check it when it begins to serve and when it stops.
 */
export function checkInvariants(model: ZabExecution, server: Server): void {
  const invariant = model.brokenInvariant(server);
  if (invariant === undefined) return;
  throw new DeviationError(model.servers.indexOf(server) + 1, {
    kind: "invariant-broken",
    details: { invariant },
  });
}

/**
 * The follower takes the steps that it had no time to report, and leaves its leader. `at` is the present
 * moment.
 */
export function leaveLeader(
  model: ZabExecution,
  hindsight: Hindsight,
  link: LearnerConnection,
  at: number,
): void {
  const follower = serverAt(model, link.learner);
  const hasAcceptedEpoch = link.epoch !== undefined && hindsight.acceptedMax(link.learner, at) >= link.epoch;
  if (hasAcceptedEpoch) model.take("AcceptEpoch", follower);
  // Its last acknowledgements may still be under way.
  if (link.sync.isAcknowledged) model.take("AcceptHistory", follower);
  logUpTo(model, follower, link.finalAck);

  // Its next vote or ACKEPOCH may show that it wrote more than it acknowledged.
  const disk = link.sync.begin === undefined ? undefined : hindsight.diskAfter(link.learner, link.sync.begin);
  if (disk !== undefined) {
    const hasNewEpoch = disk.currentEpoch === link.epoch && model.state.currentEpoch[follower] !== link.epoch;
    if (hasNewEpoch) model.take("AcceptHistory", follower);
    else if (!isSameZxid(disk.zxid, link.sync.peerLastZxid))
      model.take("CrashInSync", follower, lengthUpTo(offeredLog(model.state, follower), disk.zxid));
    logUpTo(model, follower, disk.zxid);
  }

  link.loggedAtEnd = lastZxid(model.state.log[follower]);
  checkInvariants(model, follower);
  if (!model.take("LoseLeader", follower)) model.take("Crash", follower);
}
