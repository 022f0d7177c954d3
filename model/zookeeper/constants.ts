import {
  each,
  pairs,
  servers,
  type IdentitySet,
  type PerServer,
  type Server,
} from "../specification/index.ts";
import type { Code } from "./code.ts";

/** What limits an exploration. */
export interface Bounds {
  /** Transactions that clients send. */
  readonly transactions: number;
  /** The highest epoch. */
  readonly epochs: number;
  readonly crashes: number;
  /** How often a server goes back to looking for a leader in the same process. */
  readonly departures: number;
  readonly diskErrors: number;
  /** How many transactions a leader can send with a DIFF: `commitLogCount`. */
  readonly committedLog: number;
  /** Whether a disk error can leave a part of a record. */
  readonly tornRecords: boolean;
  /** Whether a server can crash between two files that it writes in one step. */
  readonly crashesBetweenWrites: boolean;
  /** Whether a leader can propose and commit between `startForwarding` and NEWLEADER. */
  readonly lateNewLeader: boolean;
  /** Whether a server's CommitProcessor can be slower than what follows. */
  readonly slowCommits: boolean;
  /** Whether a leader logs later than it proposes. */
  readonly slowLeaderDisk: boolean;
  /** How many snapshots servers take while they serve. */
  readonly snapshots: number;
  /**
   * A leader with more transactions in its log files does not synchronize followers from them:
   * `snapshotSizeFactor`.
   */
  readonly logSync: number;
  /** Whether a crash can lose what was written and not synced to the disk. */
  readonly powerCuts: boolean;
  /** Whether a leader can keep serving after its followers have left. */
  readonly deposedLeaders: boolean;
  /** Whether a server can crash after it accepted an epoch, and before that epoch has a leader. */
  readonly crashesInDiscovery: boolean;
  /** Whether a session can expire before a new leader has set the zxid with which its epoch starts. */
  readonly slowStart: boolean;
  /** The highest round of an election by votes; 0 if a leader is elected in one step. */
  readonly rounds: number;
  /** Servers that follow the leader and do not vote. They are in addition to the three voters. */
  readonly observers: number;
  /** Whether clients read at servers that have no leader: `readonlymode.enabled`. */
  readonly readOnlyMode: boolean;
  /** Whether clients connect to another server after they have read at the leader. */
  readonly movingClients: boolean;
  /** How often one client connects to a server with its session; 0 leaves sessions out. */
  readonly connections: number;
}

/** What stays the same during one exploration. */
export interface Constants {
  readonly servers: IdentitySet<Server>;
  readonly eachServer: readonly (readonly [Server])[];
  readonly eachPair: readonly (readonly [Server, Server])[];
  /** Whether this many voters form a quorum. */
  readonly isQuorum: (count: number) => boolean;
  readonly bounds: Bounds;
  readonly code: Code;
  /**
   * The same constants for the code that servers are upgraded to, one at a time; absent if there is no
   * upgrade.
   */
  readonly upgraded?: Constants;
}

const votersCount = 3;

export function constantsOf(bounds: Bounds, code: Code, upgradedCode?: Code): Constants {
  const all = servers(votersCount + bounds.observers, {
    // Among equal votes, the one for the server with the higher id wins.
    symmetric: bounds.rounds === 0,
  });
  return {
    servers: all,
    eachServer: each(all),
    eachPair: pairs(all),
    isQuorum: (count) => count > votersCount / 2,
    bounds,
    code,
    ...(upgradedCode === undefined ? {} : { upgraded: constantsOf(bounds, upgradedCode) }),
  };
}

/** The constants with the code that server i runs. */
export function ownConstants(constants: Constants, isUpgraded: PerServer<boolean>, i: Server): Constants {
  const { upgraded } = constants;
  return upgraded !== undefined && isUpgraded[i] ? upgraded : constants;
}
