/*
 * A failure affects one server. The others notice it later, each by itself. So a leader that has lost its
 * followers still takes writes and answers reads, while another leader may already commit. A partition needs
 * no step: its messages just wait.
 *
 * So a connection has two ends, which close separately. The follower's end is open while `leader[follower]`
 * names the leader. The leader's end is open while `progress[leader][follower]` is not null.
 */
import { disabled, type Server } from "../../specification/index.ts";
import { commonLength, type Log } from "./log.ts";
import { disconnect, followersAt, leave } from "./network.ts";
import type { Rules } from "./rules.ts";
import type { AnyZab, Outcome, Zab } from "./state.ts";

/** A server crashes and restarts with its disk. One that gives up after a timeout does just the same. */
export function Crash(zab: Zab, rules: Rules, server: Server): Outcome {
  // A server without a leader has only its disk, so a crash would change nothing.
  if (zab.leader[server] === null) return disabled;
  leave(zab, rules, server);
}

/**
 * A follower crashes while it adopts its leader's history. It has removed what that history lacks, and its
 * log has reached this length. It has not written the new epoch.
 *
 * Differs: the paper writes history and epoch in one atomic step, which real servers cannot do.
 */
export function CrashInSync(zab: Zab, rules: Rules, follower: Server, length: number): Outcome {
  const [message] = zab.toFollower[follower];
  if (message?.type !== "NEWLEADER") return disabled;
  const offered = offeredLog(zab, follower);
  // The prefix that the follower shares with the leader's history is never removed.
  if (length < commonLength(zab.log[follower], message.history) || length > offered.length) return disabled;
  zab.log[follower] = offered.slice(0, length);
  leave(zab, rules, follower);
}

/** A leader gives up on a follower after a timeout, although the follower is alive. */
export function DropFollower(zab: Zab, _: Rules, leader: Server, follower: Server): Outcome {
  if (zab.leader[follower] !== leader || zab.progress[leader][follower] === null) return disabled;
  disconnect(zab, leader, follower);
}

// The next steps are consequences. They do not count as failures.

/** A leader notices that a follower has closed its end. */
export function LoseFollower(zab: Zab, _: Rules, leader: Server, follower: Server): Outcome {
  if (zab.leader[follower] === leader || zab.progress[leader][follower] === null) return disabled;
  disconnect(zab, leader, follower);
}

/** A follower notices that its leader has closed its end. */
export function LoseLeader(zab: Zab, rules: Rules, follower: Server): Outcome {
  const leader = zab.leader[follower];
  if (leader === null || zab.progress[leader][follower] !== null) return disabled;
  leave(zab, rules, follower);
}

/** A leader notices that it has no quorum. */
export function StepDown(zab: Zab, rules: Rules, leader: Server): Outcome {
  if (zab.leader[leader] !== leader || supporters(zab, rules, leader).length >= rules.quorum) return disabled;
  leave(zab, rules, leader);
}

/**
 * The connected servers that can still count towards the leader's quorum, including the leader itself. For
 * the others it would wait in vain, which a real leader finds out by a timeout.
 */
function supporters(zab: Zab, rules: Rules, leader: Server): readonly Server[] {
  const term = zab.term[leader]!;
  return followersAt(zab, rules, leader, "connected", "CEPOCH", "ACK-E", "ACK-LD").filter((follower) => {
    // The leader has not chosen its epoch yet, so nobody has a reason to refuse it.
    if (term.awaits === "CEPOCH") return true;
    // A follower that has accepted a later epoch will leave when it gets this leader's.
    const willRefuse = rules.isStale(zab.acceptedEpoch[leader], zab.acceptedEpoch[follower]);
    // A follower that had accepted this epoch before sends ACK-E without a promise. The leader notes the
    // message in `progress`, but `term.answered` counts only promises. No second ACK-E will come.
    const hasAckArrived = zab.progress[leader][follower] === "ACK-E";
    const gaveNoPromise = term.awaits === "ACK-E" && hasAckArrived && !term.answered.has(follower);
    return !willRefuse && !gaveNoPromise;
  });
}

/** The log that a follower will have when it has processed all messages that are on their way to it. */
export function offeredLog(zab: AnyZab, follower: Server): Log {
  let log = zab.log[follower];
  for (const message of (zab as Zab).toFollower[follower]) {
    if (message.type === "NEWLEADER") log = message.history;
    if (message.type === "PROPOSE") log = log.concat([message.transaction]);
  }
  return log;
}
