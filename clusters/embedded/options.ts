import { InputError } from "../../model/index.ts";

/**
 * Defects for the ensemble, to test that checkers find them.
 *
 * - `commit-without-quorum`: the leader commits and answers before a majority has logged; it proposes a
 *   little later.
 * - `ack-before-log`: a server acknowledges what it has not logged. A crash loses it, and so does the end of
 *   the leader's term, when the queue to the disk is dropped.
 * - `unsynced-log`: a server acknowledges what it has written but not synced (ZooKeeper's forceSync=no). It
 *   survives a kill, but not a power cut.
 * - `session-from-the-future`: a server that lags behind accepts a session that has already seen a newer
 *   zxid. It does not ask the leader, from which it may be cut off.
 * - `unadopted-history`: a follower acknowledges NEWLEADER but keeps its own history.
 * - `reused-epoch`: a new leader takes the highest epoch that it received, without adding one.
 */
export const serverVariants = {
  "commit-without-quorum": "the leader answers before a majority has logged",
  "ack-before-log": "a server acknowledges what it has not logged; a crash loses it",
  "unsynced-log": "a server acknowledges what it has not synced; a power cut loses it",
  "session-from-the-future": "a server that lags behind accepts a session that has seen a newer zxid",
  "unadopted-history": "a follower acknowledges NEWLEADER and keeps its own history",
  "reused-epoch": "a new leader takes the highest epoch that it received, without adding one",
} as const;

export type ServerVariant = keyof typeof serverVariants;

export interface EmbeddedOptions {
  /**
   * The seed of all random choices: latencies, disk writes and elections. The same seed and the same calls
   * give the same history.
   */
  readonly seed: number | string;
  /** The number of voters; 3 by default. */
  readonly servers?: number | undefined;
  /** The number of observers, which are named after the voters; 0 by default. */
  readonly observers?: number | undefined;
  readonly variant?: ServerVariant;
  readonly timing?: Partial<Timing>;
  /**
   * A learner that lacks more transactions than this gets the whole tree (SNAP); 500 by default, as in
   * ZooKeeper.
   */
  readonly snapshotBeyond?: number;
  /** The server's clock at virtual time 0, in ms since 1970. */
  readonly epochMs?: number;
}

/** Durations in the ensemble's virtual time. Ranges are [shortest, longest], in microseconds. */
export interface Timing {
  /** As ZooKeeper's tickTime, initLimit and syncLimit. */
  readonly tickMs: number;
  readonly initLimitTicks: number;
  readonly syncLimitTicks: number;
  /** As ZooKeeper's maxSessionTimeout. The shortest timeout is two ticks. */
  readonly maxSessionTimeoutMs: number;
  /** As ZooKeeper's znode.container.checkIntervalMs, for containers and TTL nodes. */
  readonly containerCheckMs: number;
  readonly bootMs: number;
  /** How long an election waits for a better vote after it has a quorum. */
  readonly finalizeWaitMs: number;
  /** From one server to another, in one direction. */
  readonly serverLatencyUs: readonly [number, number];
  /** Between client and server, in one direction. */
  readonly clientLatencyUs: readonly [number, number];
  readonly fsyncUs: readonly [number, number];
  /** The share of messages and disk writes that take ten times as long. */
  readonly slowShare: number;
  /** The time after a cut until a connection's packets arrive again. */
  readonly retransmitMs: readonly [number, number];
  /** With `ack-before-log` and `unsynced-log`: the delay of the disk. */
  readonly writeBackMs: number;
  /** With `commit-without-quorum`: the time between the leader's response and its proposal. */
  readonly lateProposalMs: number;
}

/** Failures are noticed within about a second, so that most longer faults have consequences. */
const defaultTiming: Timing = {
  tickMs: 200,
  initLimitTicks: 15,
  syncLimitTicks: 4,
  maxSessionTimeoutMs: 40_000,
  containerCheckMs: 1000,
  bootMs: 300,
  finalizeWaitMs: 200,
  serverLatencyUs: [80, 300],
  clientLatencyUs: [60, 250],
  fsyncUs: [150, 800],
  slowShare: 0.01,
  retransmitMs: [5, 200],
  writeBackMs: 1500,
  lateProposalMs: 10,
};

export interface EnsembleSettings {
  readonly voters: number;
  readonly observers: number;
  readonly variant: ServerVariant | undefined;
  readonly timing: Timing;
  readonly snapshotBeyond: number;
  readonly epochMs: number;
}

/** Fills in defaults for the options. Throws InputError if they are not valid. */
export function settingsOf(options: EmbeddedOptions): EnsembleSettings {
  const voters = options.servers ?? 3;
  const observers = options.observers ?? 0;
  if (!Number.isInteger(voters) || voters < 1 || voters > 63) {
    throw new InputError(`an ensemble cannot have ${voters} servers`, "take 1 to 63, such as 3 or 5");
  }
  if (!Number.isInteger(observers) || observers < 0 || observers > 63) {
    throw new InputError(`${observers} observers`, "take 0 to 63");
  }
  if (options.variant !== undefined && !Object.hasOwn(serverVariants, options.variant)) {
    throw new InputError(
      `unknown variant '${String(options.variant)}'`,
      `there are: ${Object.keys(serverVariants).join(", ")}`,
    );
  }
  return {
    voters,
    observers,
    variant: options.variant,
    timing: { ...defaultTiming, ...options.timing },
    snapshotBeyond: options.snapshotBeyond ?? 500,
    epochMs: options.epochMs ?? Date.UTC(2026, 0, 1),
  };
}
