import type { Stat } from "../../../../model/history/index.ts";
import { childPath, countFrom, nodeName, parentPath } from "../../../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../../../model/zxid.ts";
import { appendTo } from "../../../support/collections.ts";
import { hasZxid } from "../../../support/zxids.ts";
import { forEachStat } from "../history/for-each-stat.ts";
import type { ZnodeCall } from "../history/calls.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import { countCauses } from "../scan/gaps.ts";
import { type Commit, effectsOf } from "../scan/timeline.ts";
import type { ZxidScan } from "../scan/zxid-scan.ts";
import type { RefusedWrites } from "./refused-writes.ts";
import { firstThat } from "../../../../model/ascending.ts";

/** An acknowledged write that is missing from answers that should show it. */
export interface LostWrite {
  readonly write: KnownWrite;
  readonly firstMiss: ZnodeCall;
  /** The servers that lack the write in the end, each with the response since which it has lacked it. */
  readonly stillMissingOn: ReadonlyMap<string, ZnodeCall>;
  /** The servers that have ever answered a read without the write, even if they showed it again later. */
  readonly everMissingOn: ReadonlySet<string>;
  /** The servers whose last response shows the write. Only responses after `firstMiss` count. */
  readonly visibleOn: readonly string[];
  /** True if a later write made the same version. Then the leader itself had lost this one. */
  readonly isReplaced: boolean;
  /** A refused write that explains all these responses if it took effect. No response proves that it did. */
  readonly refusal: ZnodeCall | undefined;
}

/** Bounds the work on lists of children. After looking for this many names, the search ignores such lists. */
const lookupsMax = 50_000_000;

/**
 * The lost writes, by zxid. The search starts from the scan's contradictions. A response at a
 * zxid has to show every write up to that zxid. A write is missing from it if
 * - the node's mzxid, or its czxid after a deletion, is older than the write;
 * - a later write of the same node made the same version, or an older one;
 * - the node is gone, or exists again, and no other write can have done that, answered or not. A refused
 *   write counts if a response shows its effect.
 *
 * For example, a setData of /a is acknowledged at 1:5. A read at 1:7 that shows /a with mzxid 1:3 lacks it. A
 * read at 1:4 with the same Stat is only stale.
 */
export function findLostWrites(
  history: ZookeeperHistory,
  scan: ZxidScan,
  refused: RefusedWrites,
): readonly LostWrite[] {
  return scan.contradictions.length === 0 ? [] : new LostWritesSearch(history, scan, refused).run();
}

/**
 * What a Stat says about an earlier write of its path. For a setData at 1:5 that made version 3:
 *
 *     mzxid 1:5              visible
 *     mzxid 1:7, version 4   overwritten: a later write hides it, which is legal
 *     mzxid 1:7, version 3   replaced: it is lost, and a later write has taken its version
 *     mzxid 1:3              missing: it is lost
 */
function effectIn(stat: Stat, write: KnownWrite): "visible" | "overwritten" | "missing" | "replaced" {
  if (isReplacedIn(stat, write)) return "replaced";
  // After a deletion, the znode must be a newer one. After another write, its data must be as new.
  const shownZxid = write.kind === "delete" ? stat.czxid : stat.mzxid;
  if (shownZxid < write.zxid) return "missing";
  return write.zxid === stat.mzxid ? "visible" : "overwritten";
}

function makesNextVersion(write: KnownWrite, previous: KnownWrite | undefined): boolean {
  if (previous?.kind !== "setData" || write.version === undefined) return false;
  return previous.czxid === write.czxid && previous.version === write.version - 1;
}

/**
 * True if the Stat comes from a later write of the same znode, but its version is not above the one that this
 * write made. Every setData raises the version, so the leader did not have this one.
 */
function isReplacedIn({ czxid, mzxid, version }: Stat, write: KnownWrite): boolean {
  if (write.kind !== "setData" || write.version === undefined) return false;
  const isLaterWrite = write.czxid === czxid && write.zxid < mzxid;
  // `countFrom(a, b)` is b - a for counters that wrap around at 32 bits.
  const hasHigherVersion = countFrom(version, write.version) < 0;
  return isLaterWrite && !hasHigherVersion;
}

/** A `LostWrite` while the search still adds to it. */
interface LossEvidence {
  readonly firstMiss: ZnodeCall;
  readonly stillMissingOn: Map<string, ZnodeCall>;
  readonly everMissingOn: Set<string>;
  readonly visibleOn: Set<string>;
  /** The servers that have lacked its whole znode. */
  readonly absentOn: Set<string>;
  isReplaced: boolean;
  refusal: ZnodeCall | undefined;
  lastMiss: ZnodeCall;
}

/**
 * A path is *suspect* if a response about it is contradicted. Only the writes of such paths are
 * examined. The search goes through the responses in order, and each can show a suspect znode in three ways:
 *
 *     with a Stat    `#visitStat`
 *     as present     `#visitPresent`: the error NodeExists, or a list of children with it
 *     as absent      `#visitAbsent`: the error NoNode, or a list of children without it
 *
 * Each of these marks known writes of the znode as visible or as missing on the answering server.
 */
class LostWritesSearch {
  readonly #history: ZookeeperHistory;
  readonly #scan: ZxidScan;
  readonly #writes: KnownWrites;
  readonly #refused: RefusedWrites;
  /** By operation and path: the zxids at which the log has it. */
  readonly #logged = new Map<string, Zxid[]>();
  readonly #suspectPaths = new Set<string>();
  /** The znodes with an unexplained list of children. All their children are suspect. */
  readonly #suspectParents = new Set<string>();
  readonly #evidenceByWrite = new Map<KnownWrite, LossEvidence>();
  readonly #seriesStartsByPath = new Map<string, readonly number[]>();
  #lookups = 0;

  constructor(history: ZookeeperHistory, scan: ZxidScan, refused: RefusedWrites) {
    const { commits } = scan.timeline;
    const writes = new KnownWrites(commits);
    this.#history = history;
    this.#scan = scan;
    this.#writes = writes;
    this.#refused = refused;
    for (const commit of commits.filter(({ logged }) => logged !== undefined))
      for (const { op, path } of effectsOf(commit)) appendTo(this.#logged, `${op} ${path}`, commit.zxid);
    for (const { call, path } of scan.contradictions) {
      this.#suspectPaths.add(path);
      // The contradiction is about one child in a list. Its siblings may be lost as well.
      if (path !== call.path && call.op === "getChildren") this.#suspectParents.add(call.path);
    }
    for (const parent of this.#suspectParents) {
      for (const name of writes.namesBelow(parent)) this.#suspectPaths.add(childPath(parent, name));
    }
  }

  run(): readonly LostWrite[] {
    this.#history.answered.forEach((call) => this.#visitCall(call));

    const lostWrites = [...this.#evidenceByWrite].map(([write, evidence]) => ({
      write,
      ...evidence,
      visibleOn: [...evidence.visibleOn],
      // If only the refusal itself lacks the write, nothing suggests that it took effect.
      refusal: evidence.refusal === evidence.lastMiss ? undefined : evidence.refusal,
    }));
    return lostWrites.sort((a, b) => a.write.zxid - b.write.zxid);
  }

  #visitCall(call: ZnodeCall): void {
    if (!hasZxid(call)) return;
    forEachStat(call, this.#visitStat);
    // A refusal that took effect is wrong, so its error says nothing about earlier writes.
    const isWrongError = this.#refused.shownWith(call, call.path)?.write === call;
    if (this.#suspectPaths.has(call.path) && !isWrongError) this.#visitError(call);
    if (this.#suspectParents.has(call.path)) this.#visitChildren(call);
  }

  #visitError(call: ZnodeCall): void {
    const { op, path, error } = call;
    // The NoNode of a create is about the parent, and that of a multi about one of its parts.
    const isAboutPath = op !== "create" && op !== "multi";
    if (error === "NoNode" && isAboutPath) this.#visitAbsent(path, call);
    if (error === "NodeExists" && !call.createsSequential) this.#visitPresent(path, call);
  }

  #visitChildren(call: ZnodeCall): void {
    const { path, children } = call;
    if (children === undefined || this.#lookups > lookupsMax) return;
    const listed = new Set(children);
    const names = this.#writes.namesBelow(path);
    this.#lookups += names.length;
    for (const name of names) {
      if (listed.has(name)) this.#visitPresent(childPath(path, name), call);
      else this.#visitAbsent(childPath(path, name), call);
    }
  }

  readonly #visitStat = (path: string, stat: Stat, call: ZnodeCall): void => {
    if (!this.#suspectPaths.has(path)) return;
    const { czxid, mzxid } = stat;
    // A Stat also proves that the path was free just before its czxid. If an older znode should still have
    // been there, the writes of that one are lost. But a multi can replace a znode at once.
    const first = this.#writes.forPath(path)[this.#writes.countUpTo(path, czxid - 1)];
    const isOverwritten = this.#refused.hasApplied("create", path, czxid - 1, czxid);
    if (czxid <= call.zxid && (first?.zxid !== czxid || first.kind === "create") && !isOverwritten)
      this.#visitAbsent(path, call, czxid - 1);

    // Go back from the response's zxid to the creation of this znode.
    const writes = this.#writes.forPath(path);
    // A write is not missing from its own response, even if the Stat is wrong or from the middle of a multi.
    let position = this.#writes.countUpTo(path, call.isWrite ? call.zxid - 1 : call.zxid) - 1;
    while (position >= 0) {
      const write = writes[position]!;
      const isOfOlderZnode = write.zxid < czxid && write.zxid < mzxid;
      if (isOfOlderZnode) break;
      const effect = effectIn(stat, write);
      if (effect === "visible") this.#markVisible(write, call);
      if (effect === "missing") this.#markMissing(write, call);
      if (effect === "replaced" && this.#refused.appliedAt(path, mzxid) === undefined)
        this.#markMissing(write, call).isReplaced = true;

      // If the Stat's version is above that of this write, it is also above the lower ones before it. So
      // their whole series is skipped, which keeps the search fast.
      const skipsSeries = effect === "overwritten" && write.kind === "setData";
      if (skipsSeries) position = this.#seriesStarts(path)[position]!;
      position -= 1;
    }
  };

  /**
   * For each write of a path: where its series of setData with consecutive versions begins. The versions
   * 1 2 3 2 3 give the positions 0 0 0 3 3.
   */
  #seriesStarts(path: string): readonly number[] {
    return this.#seriesStartsByPath.getOrInsertComputed(path, () => {
      const writes = this.#writes.forPath(path);
      let seriesStart = 0;
      return writes.map((write, position) => {
        if (!makesNextVersion(write, writes[position - 1])) seriesStart = position;
        return seriesStart;
      });
    });
  }

  /** The node exists. If its last known write is a deletion, that is missing, unless a create can follow. */
  #visitPresent(path: string, call: ZnodeCall): void {
    const last = this.#writes.lastUpTo(path, call.zxid);
    if (last === undefined) return;
    if (last.kind !== "delete") this.#markVisible(last, call);
    else if (!this.#mayHaveUnseenWrite("create", path, call, last.zxid))
      this.#markMissing(last, call, { op: "create", after: last, upTo: call.zxid });
  }

  /**
   * The node does not exist at `upTo`. Unless something can have deleted it, all writes since its creation
   * are missing.
   */
  #visitAbsent(path: string, call: ZnodeCall, upTo: Zxid = call.zxid): void {
    const writes = this.#writes.forPath(path);
    const count = this.#writes.countUpTo(path, upTo);
    const lastWrite = writes[count - 1];
    if (lastWrite === undefined) return;
    if (lastWrite.kind === "delete") return this.#markVisible(lastWrite, call);

    // A node whose creation is not in the history may be ephemeral, and so may disappear by itself.
    const creationIndex = writes.findLastIndex(({ kind }, index) => index < count && kind === "create");
    const creation = writes[creationIndex];
    if (creation === undefined || creation.canExpire) return;
    if (this.#mayHaveUnseenWrite("delete", path, call, creation.zxid)) return;

    // Earlier responses of this server may have lacked most of them already.
    const lastMarked = writes.findLastIndex((write, index) => {
      const evidence = index < count ? this.#evidenceByWrite.get(write) : undefined;
      return (
        index < creationIndex ||
        (evidence?.absentOn.has(call.server) === true && evidence.stillMissingOn.has(call.server))
      );
    });
    for (const write of writes.slice(lastMarked + 1, count)) {
      const { absentOn } = this.#markMissing(write, call, { op: "delete", after: lastWrite, upTo });
      if (!call.isWrite) absentOn.add(call.server);
    }
  }

  /** True if a write that nobody acknowledged may have made this kind of change since a zxid. */
  #mayHaveUnseenWrite(kind: "create" | "delete", path: string, { zxid }: ZnodeCall, after: Zxid): boolean {
    const { gaps } = this.#scan.timeline;
    if (countCauses(gaps.causes(kind, path, gaps.eraAt(after), gaps.eraAt(zxid))) > 0) return true;
    if (this.#refused.hasApplied(kind, path, after, zxid)) return true;
    return this.#logged.get(`${kind} ${path}`)?.some((logged) => after < logged && logged <= zxid) === true;
  }

  /** `otherwise` is the change that would also explain the response, if there is one. */
  #markMissing(
    write: KnownWrite,
    call: ZnodeCall,
    otherwise?: { readonly op: "create" | "delete"; readonly after: KnownWrite; readonly upTo: Zxid },
  ): LossEvidence {
    const evidence = this.#evidenceByWrite.getOrInsertComputed(write, () => ({
      firstMiss: call,
      stillMissingOn: new Map(),
      everMissingOn: new Set<string>(),
      visibleOn: new Set<string>(),
      absentOn: new Set<string>(),
      isReplaced: false,
      refusal: otherwise && this.#refused.firstAfter(otherwise.op, write.path, otherwise.after),
      lastMiss: call,
    }));
    const { refusal } = evidence;
    const isInTime =
      refusal && otherwise && refusal.zxid <= otherwise.upTo && refusal.invokedAt < call.completedAt;
    if (!isInTime) evidence.refusal = undefined;
    evidence.lastMiss = call;
    if (!evidence.stillMissingOn.has(call.server)) evidence.stillMissingOn.set(call.server, call);
    // The leader decides the result of a write, so only a read shows what the answering server has.
    if (!call.isWrite) evidence.everMissingOn.add(call.server);
    evidence.visibleOn.delete(call.server);
    return evidence;
  }

  #markVisible(write: KnownWrite, call: ZnodeCall): void {
    const evidence = this.#evidenceByWrite.get(write);
    // Only writes that some response has already lacked are tracked.
    if (evidence === undefined) return;
    // A znode that is there again was not deleted.
    if (write.kind !== "delete") evidence.refusal = undefined;
    evidence.stillMissingOn.delete(call.server);
    evidence.visibleOn.add(call.server);
  }
}

/** A change of one node that certainly happened, because it was acknowledged or seen. */
interface KnownWrite {
  readonly kind: "create" | "setData" | "delete";
  readonly path: string;
  readonly call: ZnodeCall;
  readonly zxid: Zxid;
  /** The data that was written; null for a deletion. */
  readonly data: string | null;
  /** The version and czxid of the node afterwards; undefined if they are unknown. */
  readonly version: number | undefined;
  readonly czxid: Zxid | undefined;
  /** The index of the event that acknowledged it or showed it first. */
  readonly knownAt: number;
  /**
   * True if the created node can disappear without a request: with its session, or because its time is over.
   */
  readonly canExpire: boolean;
}

const none: readonly KnownWrite[] = [];

/** The writes that certainly happened, by path and in the order of their zxids. */
class KnownWrites {
  readonly #byPath = new Map<string, KnownWrite[]>();
  readonly #children = new Map<string, string[]>();

  constructor(commits: readonly Commit[]) {
    for (const commit of commits) {
      const { call, zxid, shownAt } = commit;
      if (call === undefined || (call.zxid !== zxid && shownAt === undefined)) continue;
      effectsOf(commit).forEach(({ op, path }, at) => {
        const part = call.parts[at];
        if (part?.op !== op || op === "check" || op === "setACL") return;
        if (!this.#byPath.has(path)) appendTo(this.#children, parentPath(path), nodeName(path));
        appendTo(this.#byPath, path, {
          kind: op,
          path,
          call,
          zxid,
          data: "data" in part ? part.data : null,
          version: op === "create" ? 0 : call.statAt(at)?.version,
          czxid: op === "create" ? zxid : call.statAt(at)?.czxid,
          knownAt: shownAt ?? call.completedAt,
          canExpire:
            part.op === "create" && part.mode !== "persistent" && part.mode !== "persistent-sequential",
        });
      });
    }
  }

  forPath(path: string): readonly KnownWrite[] {
    return this.#byPath.get(path) ?? none;
  }

  /** The names of the node's children that were created or deleted. */
  namesBelow(parent: string): readonly string[] {
    return this.#children.get(parent) ?? [];
  }

  lastUpTo(path: string, upTo: Zxid): KnownWrite | undefined {
    return this.forPath(path)[this.countUpTo(path, upTo) - 1];
  }

  countUpTo(path: string, upTo: Zxid): number {
    const writes = this.forPath(path);
    return firstThat(writes.length, (at) => writes[at]!.zxid > upTo);
  }
}
