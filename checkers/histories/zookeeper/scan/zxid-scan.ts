import { SortedCursor } from "../../../support/collections.ts";
import type { GuaranteeCheck } from "../../../verdicts/guarantee-check.ts";
import type { ZnodeCall } from "../history/calls.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import { Comparison } from "./comparison.ts";
import type { Contradiction } from "./contradictions.ts";
import type { DatedChange } from "./dated-changes.ts";
import type { Gap } from "./gaps.ts";
import { LaterStats } from "./hindsight.ts";
import { InFlight } from "./leader.ts";
import { KnownTree } from "./known-tree.ts";
import { LoggedWrites } from "./logged.ts";
import { Quotas } from "./quotas.ts";
import { Reads } from "./reads.ts";
import type { KnownServers } from "./servers.ts";
import { buildTimeline, type Commit, type Timeline, type TransactionLog } from "./timeline.ts";
import { Writes } from "./writes.ts";

export interface ScanInput {
  /** True if the history has all writes since its first one. */
  readonly isWhole: boolean;
  readonly servers: KnownServers;
  readonly log: TransactionLog | undefined;
  /** The tree keeps the changes of these paths. */
  readonly isWatched: (path: string) => boolean;
  /** Gets each setWatches, with the tree that it has met. */
  readonly onSetWatches: (call: ZnodeCall, tree: KnownTree) => void;
}

/** How many responses were compared in all their fields, in some, and not at all. */
export interface ResponseCounts {
  full: number;
  part: number;
  none: number;
}

/** The responses of one server. */
export interface ServerCounts {
  readonly reads: ResponseCounts;
  readonly writes: ResponseCounts;
}

/** One scan of a history in the order of the zxids (README.md). The constructor performs it. */
export class ZxidScan {
  readonly timeline: Timeline;
  /** The tree after the last gap. */
  readonly tree: KnownTree;
  readonly contradictions: Contradiction[] = [];
  readonly countsByServer: Map<string, ServerCounts> = new Map();
  /** The responses with an error whose cause lies outside the tree. They count as `none`. */
  readonly refusals: ZnodeCall[] = [];
  readonly options: ScanInput;
  readonly #hindsight: LaterStats;
  readonly #compare: Comparison;
  readonly #inFlight: InFlight;
  readonly #reads: Reads;
  readonly #writes: Writes;
  readonly #logged: LoggedWrites;

  constructor(history: ZookeeperHistory, options: ScanInput) {
    const { isWhole, servers, log, isWatched } = options;
    this.options = options;
    this.timeline = buildTimeline(history, isWhole, log);
    this.#hindsight = new LaterStats(this.timeline);
    this.tree = new KnownTree(this.timeline.gaps, this.#hindsight, servers, isWatched);
    this.#compare = new Comparison(this.tree);
    this.#inFlight = new InFlight(history);
    const quotas = new Quotas(this.#compare, servers, this.#inFlight);
    this.#reads = new Reads(history, this.#compare, servers, quotas);
    this.#writes = new Writes(this.#compare, servers, quotas, this.#inFlight);
    this.#logged = new LoggedWrites(
      log ?? { transactions: [] },
      this.#compare,
      servers,
      quotas,
      this.#writes,
    );

    const dated = [...this.timeline.datedChanges.values()].flatMap((changes) => [...changes.values()]);
    const deleted = dated.filter(({ type }) => type === "deleted").sort((a, b) => a.zxid - b.zxid);
    const deletions = new SortedCursor(deleted, ({ zxid }) => zxid);
    let lastCommit: Commit | undefined;
    this.timeline.moments.forEach((moment) => {
      if (moment.is === "call") this.#respond(moment);
      else if (moment.is === "commit") this.#commit((lastCommit = moment));
      else if (moment.is === "snapshot") this.#logged.load(moment.tree, (write) => this.#refute(write));
      else this.#cross(moment, lastCommit, deletions);
      this.#completeMultis();
    });
    if (isWhole && log !== undefined) this.#logged.checkRequests(this.timeline, history);
  }

  get transactions(): GuaranteeCheck | undefined {
    return this.options.log && this.#logged.guarantee;
  }

  /** `deletions` are those that watch events show. */
  #cross({ session, upTo }: Gap, lastCommit: Commit | undefined, deletions: SortedCursor<DatedChange>): void {
    // `completeMulti` needs to know how each znode was before its multi.
    for (const { call } of this.timeline.gaps.multis.get(this.tree.era) ?? [])
      for (const { path } of call.parts) this.tree.find(path);
    this.tree.era++;
    if (session !== undefined) this.tree.endSession(session, { write: lastCommit });
    while (!deletions.isDone && deletions.nextKey <= upTo) {
      const { path, zxid, shownAt } = deletions.take();
      const node = this.tree.find(path);
      const last = node?.lastKnown;
      // The end of a session is left to a response, which is compared with the session's other znodes.
      if (last?.exists === true && !last.mayBeUndone && last.goesWith === undefined && !node!.children?.size)
        this.tree.setAbsent(node!, { write: { is: "commit", zxid, call: undefined, shownAt } });
    }
  }

  #completeMultis(): void {
    while (this.tree.provenWrites.length > 0) {
      const proven = this.tree.provenWrites.pop()!;
      this.#compare.begin(proven.witness);
      this.#writes.completeMulti(proven);
      const { mismatch } = this.#compare;
      if (mismatch !== undefined)
        this.contradictions.push({ ...mismatch, call: proven.witness, tornMulti: proven.write.call });
    }
  }

  #commit(commit: Commit): void {
    const { call, logged, zxid } = commit;
    this.#inFlight.begin(zxid, call);
    this.#compare.begin(call);
    if (logged !== undefined) this.#logged.commit(commit, logged);
    else this.#writes.commit(commit, call!);
    if (call === undefined) return this.#refute(commit);
    if (call.zxid === zxid && !this.#excuseError(call)) this.#count(call);
    this.#conclude(call, commit);
  }

  /** If the log does not fit the tree, it contradicts the response from which the tree was known. */
  #refute(write: Commit): void {
    const { mismatch } = this.#compare;
    const { witness, write: earlier } = mismatch?.source ?? {};
    const call = witness ?? (earlier?.logged === undefined ? earlier?.call : undefined);
    if (mismatch === undefined || call === undefined) return;
    const { path, expected, found } = mismatch;
    this.contradictions.push({ call, path, expected: found, found: expected, source: { write } });
  }

  #respond(call: ZnodeCall): void {
    const { op, path, error } = call;
    // Whether it was local or not, the session owns nothing now.
    if (op === "closeSession" && error === undefined)
      this.tree.endSession(call.session, { write: { is: "commit", zxid: call.zxid, call } });
    // The end of a local session is no transaction, and the model does not know configurations.
    if (op === "closeSession" || op === "reconfig") {
      this.#countsOf(call).none++;
      return;
    }
    if (this.#excuseError(call)) return;
    this.#compare.begin(call);
    if (call.isWrite) {
      const found = { outcome: error ?? "ok" };
      this.#compare.differs({ path, found, expected: { hasTransaction: true }, kind: "unlogged-write" });
    } else this.#reads.check(call);
    if (op === "setWatches") this.options.onSetWatches(call, this.tree);
    this.#count(call);
    this.#conclude(call);
  }

  #excuseError(call: ZnodeCall): boolean {
    if (call.error === undefined || !this.options.servers.mayRefuse(call)) return false;
    this.refusals.push(call);
    this.#countsOf(call).none++;
    return true;
  }

  #count(call: ZnodeCall): void {
    const counts = this.#countsOf(call);
    if (this.#compare.isFull) counts.full++;
    else counts.part++;
  }

  #countsOf({ server, isWrite }: ZnodeCall): ResponseCounts {
    const counts = this.countsByServer.getOrInsertComputed(server, noResponses);
    return isWrite ? counts.writes : counts.reads;
  }

  #conclude(call: ZnodeCall, commit?: Commit): void {
    const { impossible } = this.#hindsight;
    const mismatch = this.#compare.mismatch ?? (impossible.size === 0 ? undefined : impossible.get(call));
    if (mismatch === undefined) return;
    const keptBy = mismatch.source?.keptBy;
    const rival = keptBy === undefined || this.#hindsight.confirmed.has(keptBy) ? undefined : keptBy;
    this.contradictions.push({
      ...mismatch,
      call,
      rival,
      shownAt: commit?.shownAt,
      isLogged: commit?.logged !== undefined,
    });
  }
}

function noResponses(): ServerCounts {
  return { reads: { full: 0, part: 0, none: 0 }, writes: { full: 0, part: 0, none: 0 } };
}
