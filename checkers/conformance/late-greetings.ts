import type { MessageEvent } from "../../model/index.ts";
import { type LearnerConnection, collectLinks } from "./links.ts";

/**
 * The record shows a message when it arrives. After a partition, a FOLLOWERINFO can arrive although its
 * sender has long joined somebody else. This moves such a message back to where it can have been sent.
 */
export function withGreetingsInOrder(events: readonly MessageEvent[]): readonly MessageEvent[] {
  const links = [...collectLinks(events).values()];
  const ordered = [...events];
  for (const [index, link] of links.entries()) {
    const overtaking = isAbandoned(link) ? firstOvertaking(link, links.slice(0, index)) : undefined;
    if (overtaking === undefined) continue;
    const greeting = ordered.splice(link.begin, 1);
    ordered.splice(ordered.indexOf(events[overtaking.begin]!), 0, ...greeting);
  }
  return ordered;
}

/**
 * The first connection that the learner must have made after this one, although the record shows it before.
 */
function firstOvertaking(
  lateConnection: LearnerConnection,
  before: readonly LearnerConnection[],
): LearnerConnection | undefined {
  // The learner cannot have connected before the leader's term, or before its own previous connection to that
  // leader.
  const barrier = before.findLastIndex(({ leader, learner, number, epoch = lateConnection.epoch }) => {
    if (leader !== lateConnection.leader) return learner === lateConnection.leader;
    return (
      epoch !== lateConnection.epoch || (learner === lateConnection.learner && number < lateConnection.number)
    );
  });
  return before.slice(barrier + 1).find((link) => {
    const isOfLearner = link.learner === lateConnection.learner || link.leader === lateConnection.learner;
    if (!isOfLearner || isAbandoned(link)) return false;
    const outlastsGreeting = link.end > lateConnection.begin;
    // A greeting that was sent after this connection would name at least its epoch as accepted.
    const hasNewerEpoch = (link.epoch ?? 0) > lateConnection.acceptedEpoch;
    return outlastsGreeting || hasNewerEpoch;
  });
}

/** The learner sends nothing but its greeting. */
function isAbandoned({ begin, end }: LearnerConnection): boolean {
  return begin === end;
}
