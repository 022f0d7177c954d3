export type BrokenKind =
  | "lose-one-write"
  | "rollback-new-epoch"
  | "rollback-same-epoch"
  | "split-same-epoch"
  | "split-old-leader"
  | "sequence-reused"
  | "multi-half"
  | "failed-multi-applies"
  | "failed-but-applied"
  | "cas-both-win"
  | "write-twice"
  | "acl-writes"
  | "replica-skips"
  | "replica-doubles-often"
  | "ephemeral-on-one"
  | "multi-not-isolated"
  | "acl-reads-on-one"
  | "sync-noop"
  | "accepts-ahead"
  | "writes-reordered"
  | "read-overtakes"
  | "setwatches-ignored"
  | "setwatches-no-replay"
  | "event-after-data"
  | "no-event-on-expiry"
  | "never-expires"
  | "early-expiry"
  | "ephemeral-after-close"
  | "ephemeral-on-disconnect"
  | "zombie-worker"
  | "session-id-twice";

/** What a `BrokenEnsemble` can do wrong, each with the workload that meets it best. s1 leads. */
export const brokenKinds: Readonly<Record<BrokenKind, readonly [workload: string, what: string]>> = {
  // Elections.
  "lose-one-write": ["set", "an election loses the last acknowledged create"],
  "rollback-new-epoch": ["register", "an election loses the last ten transactions"],
  "rollback-same-epoch": ["register", "the same, and their zxids are used again"],
  "split-same-epoch": ["register", "s3 forks for good, and both sides use the same zxids"],
  "split-old-leader": ["register", "s3 commits alone in the old epoch for 2 s, and is then truncated"],
  "sequence-reused": ["sequential-ids", "an election sets each parent's counter back by two"],

  // The leader.
  "multi-half": ["multi", "a multi loses its last write, and succeeds"],
  "failed-multi-applies": ["multi", "a failed multi keeps the writes before its failure"],
  "failed-but-applied": ["compare-and-set", "a conditional write is applied, and gets BadVersion"],
  "cas-both-win": ["compare-and-set", "a write with the previous version succeeds, too"],
  "write-twice": ["sequential-ids", "a create becomes two transactions, with one response"],
  "acl-writes": ["api", "writes ignore ACLs"],

  // One replica.
  "replica-skips": ["set", "s2 skips a create"],
  "replica-doubles-often": ["register", "s2 applies the previous setData of a znode again"],
  "ephemeral-on-one": ["sessions", "s2 keeps the znodes of ended sessions"],
  "multi-not-isolated": ["multi", "s2 applies the writes of a multi 30 ms apart"],
  "acl-reads-on-one": ["api", "reads on s2 ignore ACLs"],
  "sync-noop": ["register", "s2 lags 300 ms, and answers sync at once"],
  "accepts-ahead": ["register", "s2 lags 300 ms, and accepts clients that have seen more"],

  // Connections and watches.
  "writes-reordered": ["api", "two pipelined writes take effect in the other order"],
  "read-overtakes": ["api", "a pipelined read overtakes the write before it"],
  "setwatches-ignored": ["sessions", "watches are lost when a session moves"],
  "setwatches-no-replay": ["sessions", "they are set again, but missed changes do not fire"],
  "event-after-data": ["register", "s2 sends watch events 100 ms late"],
  "no-event-on-expiry": ["lock", "znodes that go with their session fire no watch"],

  // Sessions.
  "never-expires": ["sessions", "a silent session never expires"],
  "early-expiry": ["register", "the leader does not hear of requests on s2"],
  "ephemeral-after-close": ["sessions", "closeSession leaves the session's znodes"],
  "ephemeral-on-disconnect": ["sessions", "ephemeral znodes go with their connection"],
  "zombie-worker": ["sessions", "a session loses its znodes, and keeps working"],
  "session-id-twice": ["sessions", "two clients get one session"],
};

/** Says whether the ensemble's defect acts now. It is asleep until `isAwake` is set. */
export class Defect {
  isAwake = false;
  /** How often it has acted. */
  timesActed = 0;
  readonly #kind: BrokenKind | undefined;

  constructor(kind: BrokenKind | undefined) {
    this.#kind = kind;
  }

  is(...kinds: readonly BrokenKind[]): boolean {
    return this.isAwake && kinds.some((kind) => kind === this.#kind);
  }

  /**
   * Like `is`, but it counts that it has acted, and stops after this many. Test all other conditions first.
   */
  actsAs(kind: BrokenKind, timesMax: number = Infinity): boolean {
    return this.is(kind) && this.timesActed < timesMax && ++this.timesActed > 0;
  }
}
