import { beginRound, lookForLeader } from "../fast-leader-election/look-for-leader.ts";
import { initialState, type Fle, type FleVote } from "../fast-leader-election/state.ts";
import { countingOf } from "../fast-leader-election/votes.ts";
import { workerReceiver } from "../fast-leader-election/worker-receiver.ts";
import {
  disabled,
  table,
  vocabulary,
  type Action,
  type Now,
  type PerServer,
  type Server,
} from "../specification/index.ts";
import type { Constants } from "./constants.ts";
import type { Draft, Read, ZooKeeper } from "./state.ts";
import { counterOf, epochOf, type Zxid } from "./zxid.ts";

/**
 * The model `fast-leader-election` in place of the one step in which a leader is elected. Servers exchange
 * votes until each believes in a leader, and only then connect to it. Differs: a server that starts again
 * remembers its round, and continues an election that it was in.
 *
 * A server has two roles here. `state[i]` is the result of its election, and `peer[i].state` is what it
 * really does. So a server that has won, but has no follower yet, is LEADING in the first and LOOKING in the
 * second.
 *
 * The other files know only the type `ZooKeeper`. The casts below are safe because these functions are used
 * only if `bounds.rounds` is positive, and `withInitialVotes` has then added the variables.
 */
interface WithVotes extends ZooKeeper, Fle {
  /** True from the beginning of a server's election until it has connected to others. */
  isElecting: PerServer<boolean>;
}

const withVotes = vocabulary<WithVotes>();

const zxidOf = (zxid: Zxid): readonly [number, number] => [epochOf(zxid), counterOf(zxid)];

/** What servers know of the election that the initial leader won. */
export function withInitialVotes({ servers }: Constants, state: ZooKeeper): ZooKeeper {
  const [leader] = servers.members as readonly [Server];
  const last = zxidOf(state.database[leader].lastProcessedZxid);
  const vote: FleVote = { proposedLeader: leader, proposedZxid: last, proposedEpoch: 1 };
  const votes: Omit<WithVotes, keyof ZooKeeper> = {
    ...initialState(servers),
    isElecting: table(servers, () => false),
    state: table(servers, (i) => (i === leader ? "LEADING" : "FOLLOWING")),
    currentVote: table(servers, () => vote),
    logicalClock: table(servers, () => 1),
  };
  return { ...state, ...votes } satisfies WithVotes;
}

/** What servers do until they believe in a leader. */
export function voting({ servers, eachServer }: Constants): readonly Action<ZooKeeper>[] {
  const counting = countingOf(servers, undefined);

  /** `QuorumPeer.run`: server i has no leader, or could not connect to the one that it believed in. */
  const LookForLeader = withVotes.action("LookForLeader", eachServer, (now, next, i) => {
    // The server must have no leader, and must not be voting already.
    if (now.peer[i].state !== "LOOKING" || now.state[i] === "LOOKING") return disabled;
    next.isElecting[i] = true;
    // The election reads the epoch again if the server joins a later round.
    next.currentEpoch[i] = now.disk[i].currentEpoch;
    const last = { index: 0, zxid: zxidOf(now.database[i].lastProcessedZxid) };
    beginRound(servers, now, next, i, { last, epoch: now.disk[i].currentEpoch });
  });

  const actions = [...lookForLeader(servers, counting), workerReceiver(servers)];
  // ZabTimeout lets a server give up its role at any time. Here faults do that, and LookForLeader follows.
  const others = actions.filter(({ name }) => name !== "ZabTimeout");
  return [LookForLeader, ...others] as unknown as readonly Action<ZooKeeper>[];
}

/** Whether server i believes that it leads, and j, which has no leader, also believes that i leads. */
export function isElected(now: Read, i: Server, j: Server): boolean {
  const { isElecting, peer, state, currentVote } = now as Now<WithVotes>;
  // A server that has lost its leader keeps its old vote until it begins a new election. That vote must not
  // count. Only a server i that already leads needs no new election.
  if (!isElecting[j] || (peer[i].state === "LOOKING" && !isElecting[i])) return false;
  return state[i] === "LEADING" && state[j] === "FOLLOWING" && currentVote[j].proposedLeader === i;
}

/** Servers i and j have connected to each other. */
export function endElection(next: Draft, i: Server, j: Server): void {
  const { isElecting } = next as WithVotes;
  isElecting[i] = false;
  isElecting[j] = false;
}

/** Keeps the model finite: servers could exchange votes forever, so rounds and notifications are bounded. */
export function withinRounds({ servers: { members }, bounds }: Constants, now: Read): boolean {
  const votes = now as Now<WithVotes>;
  return members.every(
    (i) =>
      votes.logicalClock[i] <= bounds.rounds &&
      votes.recvQueue[i].length <= 1 &&
      members.every(
        (j) =>
          votes.electionMsgs[i][j].length <= 1 &&
          // `version` counts the notifications that i has recorded from j in one round.
          votes.receiveVotes[i][j].version <= 1 &&
          votes.outOfElection[i][j].version <= 1,
      ),
  );
}
