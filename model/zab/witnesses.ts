/*
 * One witness for each decision of the protocol. Bounds that never reach it say "not exercised".
 *
 * In a reduced search, a leader handles a reply at once. So most witnesses describe the follower that is
 * about to send it.
 */
import { vocabulary, type Server, type Witness } from "../specification/index.ts";
import { afterFork, contains } from "./properties.ts";
import { candidateOf } from "./protocol/discovery.ts";
import { offeredLog } from "./protocol/failures.ts";
import { isLater, lastZxid } from "./protocol/log.ts";
import type { Rules } from "./protocol/rules.ts";
import type { Candidate, Term, ToFollower, Zab } from "./protocol/state.ts";

const { witness } = vocabulary<Zab>();

export function witnesses({ servers }: Rules): readonly Witness<Zab>[] {
  /** Some follower is about to handle such a message of its leader, which has this term. */
  const facing =
    <Type extends ToFollower["type"]>(
      type: Type,
      test: (message: Extract<ToFollower, { type: Type }>, term: Term, zab: Zab, follower: Server) => boolean,
    ) =>
    (zab: Zab): boolean =>
      servers.some((follower) => {
        const [message] = zab.toFollower[follower];
        if (message?.type !== type) return false;
        const term = zab.term[zab.leader[follower]!];
        return term !== null && test(message as Extract<ToFollower, { type: Type }>, term, zab, follower);
      });
  /** A leader is about to compare a follower's history with the best one so far. */
  const comparing = (test: (offered: Candidate, best: Candidate) => boolean) =>
    facing(
      "NEWEPOCH",
      ({ epoch }, term, zab, follower) =>
        term.awaits === "ACK-E" &&
        epoch > zab.acceptedEpoch[follower] &&
        test(candidateOf(zab, follower), term.best),
    );

  return [
    witness(
      {
        name: "HigherEpoch",
        meaning: "A server can follow one that has accepted a lower epoch.",
        isOptional: true,
      },
      (zab) =>
        new Set(servers.filter((each) => zab.leader[each] === null).map((each) => zab.acceptedEpoch[each]))
          .size > 1,
    ),
    witness(
      {
        name: "StaleEpoch",
        meaning: "A follower is offered an older epoch than it has accepted.",
        isOptional: true,
      },
      facing("NEWEPOCH", ({ epoch }, _, zab, follower) => epoch < zab.acceptedEpoch[follower]),
    ),
    witness(
      {
        name: "EpochPromisedBefore",
        meaning: "A leader needs a promise for an epoch that the follower has already accepted.",
        isOptional: true,
      },
      facing(
        "NEWEPOCH",
        ({ epoch }, term, zab, follower) => term.awaits === "ACK-E" && epoch === zab.acceptedEpoch[follower],
      ),
    ),
    witness(
      { name: "FollowerReturns", meaning: "A follower returns to its established leader." },
      facing(
        "NEWEPOCH",
        ({ epoch }, term, zab, follower) => term.awaits === "ACK" && epoch === zab.currentEpoch[follower],
      ),
    ),
    witness(
      {
        name: "LongerHistory",
        meaning: "A new leader is offered a longer history of the same epoch.",
        isOptional: true,
      },
      comparing((offered, best) => offered.currentEpoch === best.currentEpoch && endsLater(offered, best)),
    ),
    witness(
      {
        name: "EpochBeatsZxid",
        meaning: "A new leader is offered a history with a newer epoch and a lower zxid.",
        isOptional: true,
      },
      comparing((offered, best) => offered.currentEpoch > best.currentEpoch && endsLater(best, offered)),
    ),
    witness(
      { name: "OpenProposal", meaning: "A latecomer synchronizes while a proposal is open." },
      facing("NEWEPOCH", (_, term) => term.awaits === "ACK" && term.open.length > 0),
    ),
    witness(
      {
        name: "KeptAck",
        meaning: "A follower returns while its ACK of an open proposal still counts.",
        isOptional: true,
      },
      facing(
        "NEWEPOCH",
        (_, term, _zab, follower) =>
          term.awaits === "ACK" && term.open.some(({ acks }) => acks.has(follower)),
      ),
    ),
    witness(
      {
        name: "AckAfterCommit",
        meaning: "A quorum commits a proposal before the last server has logged it.",
      },
      facing(
        "PROPOSE",
        ({ transaction }, term) => term.awaits === "ACK" && contains(term.committed, transaction),
      ),
    ),
    witness(
      {
        name: "LateReply",
        meaning: "A reply is still under way after its sender has left.",
        isOptional: true,
      },
      (zab) =>
        servers.some(
          (each) =>
            zab.leader[each] === null && servers.some((leader) => zab.toLeader[leader][each].length > 0),
        ),
    ),
    witness(
      { name: "TwoEpochsCommit", meaning: "A server delivers transactions of two epochs." },
      // A zxid is [epoch, counter]. The first and the last transaction differ in their epochs.
      ({ everDelivered }) => everDelivered.at(0)?.zxid[0] !== everDelivered.at(-1)?.zxid[0],
    ),
    witness(
      {
        name: "LogIsTruncated",
        meaning: "A server must drop a transaction that was never committed.",
        isOptional: true,
      },
      // The server has a transaction that will be gone once it has handled the messages on their way to it.
      (zab) => servers.some((each) => afterFork(zab.log[each], offeredLog(zab, each)).length > 0),
    ),
    witness(
      { name: "TwoLeaders", meaning: "A deposed leader still serves beside the new one.", isOptional: true },
      (zab) => servers.filter((each) => zab.leader[each] === each && zab.delivered[each] !== null).length > 1,
    ),
  ];
}

function endsLater(one: Candidate, other: Candidate): boolean {
  return isLater(lastZxid(one.log), lastZxid(other.log));
}
