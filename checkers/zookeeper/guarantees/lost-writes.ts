import type { Stat } from "../../../model/history/index.ts";
import { childPath, countFrom } from "../../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../../model/zxid.ts";
import type { Step } from "../history/steps.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import { beforeInferred } from "../replay/fractional-zxids.ts";
import { forEachStat } from "../replay/implied-transactions.ts";
import type { KnownWrite, KnownWrites } from "../replay/known-writes.ts";
import type { ReplayResult } from "../replay/replay.ts";
import type { CandidateKind } from "../replay/unanswered-writes.ts";

/** An acknowledged write that is missing from answers that should show it. */
export interface LostWrite {
  readonly write: KnownWrite;
  /** The first response that lacks the write. */
  readonly first: Step;
  /** For each server: its first response without the write after the last one that shows it. */
  readonly missing: ReadonlyMap<string, Step>;
  /** The servers that have answered a read without the write, at any time. */
  readonly lacking: ReadonlySet<string>;
  /** Servers whose last response shows the write. */
  readonly showing: readonly string[];
  /** True if a later write made the same version. Then the leader itself had lost this one. */
  readonly isReplaced: boolean;
}

/** The limit of children to look for in lists. By then, each lost write was found many times. */
const lookupsMax = 50_000_000;

/**
 * The lost writes, by zxid. The search starts from answers that the replay cannot explain. A response at a
 * zxid has to show every write up to that zxid. A write is missing from it if
 * - the node's mzxid, or its czxid after a deletion, is older than the write;
 * - a later write of the same node made the same version, or an older one;
 * - the node is gone, or exists again, and no other write can have done that, answered or not.
 *
 * For example, a setData of /a is acknowledged at 1:5. A read at 1:7 that shows /a with mzxid 1:3 lacks it. A
 * read at 1:4 with the same Stat is only stale.
 */
export function findLostWrites(
  history: ZookeeperHistory,
  replay: ReplayResult,
  writes: KnownWrites,
): readonly LostWrite[] {
  return new LostWritesSearch(history, replay, writes).run();
}

/**
 * True if the Stat comes from a later write of the same znode, but its version is not above the one that this
 * write made. Every setData raises the version, so the leader did not have this one.
 */
function isReplacedIn({ czxid, mzxid, version }: Stat, write: KnownWrite): boolean {
  if (write.kind !== "setData" || write.version === undefined) return false;
  return write.czxid === czxid && write.zxid < mzxid && countFrom(version, write.version) >= 0;
}

/** A `LostWrite` while the search still adds to it. */
interface LossEvidence {
  readonly first: Step;
  readonly missing: Map<string, Step>;
  readonly lacking: Set<string>;
  readonly showing: Set<string>;
  isReplaced: boolean;
}

/**
 * Goes through the responses in order. Each shows a suspect znode with a Stat, as present, or as absent. That
 * marks the known writes of this znode as visible or missing on the answering server.
 */
class LostWritesSearch {
  readonly #history: ZookeeperHistory;
  readonly #replay: ReplayResult;
  readonly #writes: KnownWrites;
  /** The unanswered writes that the replay has placed. They cannot explain anything else. */
  readonly #placedSteps: ReadonlySet<Step>;
  /** Nodes with an unexplained response, and nodes whose lists of children may show them. */
  readonly #paths = new Set<string>();
  readonly #parents = new Set<string>();
  readonly #found = new Map<KnownWrite, LossEvidence>();
  readonly #runStartsByPath = new Map<string, readonly number[]>();
  #lookups = 0;

  constructor(history: ZookeeperHistory, replay: ReplayResult, writes: KnownWrites) {
    this.#history = history;
    this.#replay = replay;
    this.#writes = writes;
    this.#placedSteps = new Set(replay.happened.map(({ candidate }) => candidate.step));
    for (const { step, path } of replay.contradictions) {
      this.#paths.add(path);
      if (path !== step.path && step.op === "getChildren") this.#parents.add(step.path);
    }
  }

  run(): readonly LostWrite[] {
    for (const parent of this.#parents)
      for (const name of this.#writes.namesBelow(parent)) this.#paths.add(childPath(parent, name));
    this.#history.answered.forEach((step) => this.#visitStep(step));
    const lost = [...this.#found].map(([write, found]) => ({ write, ...found, showing: [...found.showing] }));
    return lost.sort((a, b) => a.write.zxid - b.write.zxid);
  }

  #visitStep(step: Step): void {
    const { op, path, zxid, error, children } = step;
    if (zxid <= 0) return;
    forEachStat(step, this.#visitStat);
    if (error === "NoNode" && op !== "create" && op !== "multi" && this.#paths.has(path))
      this.#visitAbsent(path, step);
    if (error === "NodeExists" && this.#paths.has(path)) this.#visitPresent(path, step);
    if (children === undefined || !this.#parents.has(path) || this.#lookups > lookupsMax) return;
    const listed = new Set(children);
    const names = this.#writes.namesBelow(path);
    this.#lookups += names.length;
    for (const name of names)
      if (listed.has(name)) this.#visitPresent(childPath(path, name), step);
      else this.#visitAbsent(childPath(path, name), step);
  }

  readonly #visitStat = (path: string, stat: Stat, step: Step): void => {
    if (!this.#paths.has(path)) return;
    const { czxid, mzxid } = stat;
    // The znode did not exist before its creation.
    this.#visitAbsent(path, step, beforeInferred(czxid));
    const writes = this.#writes.forPath(path);
    // Walk back from the response's zxid to the creation of this znode.
    for (let at = this.#writes.countUpTo(path, step.zxid) - 1; at >= 0; at--) {
      const write = writes[at]!;
      if (write.zxid < czxid && write.zxid < mzxid) break;
      if (!write.exact) continue;
      const isReplaced = isReplacedIn(stat, write);
      // After a deletion, the znode must be a newer one. After another write, its data must be as new.
      const shownZxid = write.kind === "delete" ? czxid : mzxid;
      if (shownZxid < write.zxid || isReplaced) {
        this.#markMissing(write, step, isReplaced);
      } else if (write.zxid === mzxid) {
        this.#markVisible(write, step);
      } else if (write.kind === "setData") {
        // If this version was not replaced, then neither were the lower ones before it. Skip them.
        at = this.#versionRunStarts(path)[at]!;
      }
    }
  };

  /**
   * For each write of a path: where its series of setData with consecutive versions begins. The versions
   * 1 2 3 2 3 give the positions 0 0 0 3 3.
   */
  #versionRunStarts(path: string): readonly number[] {
    const known = this.#runStartsByPath.get(path);
    if (known !== undefined) return known;
    const writes = this.#writes.forPath(path);
    const since: number[] = [];
    for (const [at, { czxid, version = Number.NaN }] of writes.entries()) {
      const before = writes[at - 1];
      const rises = before?.kind === "setData" && before.czxid === czxid && before.version === version - 1;
      since.push(rises ? since[at - 1]! : at);
    }
    this.#runStartsByPath.set(path, since);
    return since;
  }

  /** The node exists. Nothing more is known. */
  #visitPresent(path: string, step: Step): void {
    const last = this.#writes.lastUpTo(path, step.zxid);
    if (last === undefined) return;
    if (last.kind !== "delete") this.#markVisible(last, step);
    else if (!this.#mayHaveUnseenWrite("create", path, step, last.zxid)) this.#markMissing(last, step);
  }

  /**
   * The node does not exist at `upTo`. Unless something can have deleted it, all writes since its creation
   * are missing.
   */
  #visitAbsent(path: string, step: Step, upTo: Zxid = step.zxid): void {
    const writes = this.#writes.forPath(path);
    const last = this.#writes.countUpTo(path, upTo) - 1;
    if (last === -1) return;
    if (writes[last]?.kind === "delete") return this.#markVisible(writes[last], step);
    const created = writes.findLastIndex(({ kind }, i) => i <= last && kind === "create");
    const since = writes.slice(Math.max(0, created), last + 1);
    const [first] = since as [KnownWrite];
    // A node that is older than the history may disappear by itself.
    const mayVanish = first.kind !== "create" || first.canExpire;
    if (mayVanish || this.#mayHaveUnseenWrite("delete", path, step, first.zxid)) return;
    for (const write of since) this.#markMissing(write, step);
  }

  /**
   * True if an unanswered write may have made this kind of change since a zxid, and was not found to have
   * taken effect elsewhere.
   */
  #mayHaveUnseenWrite(kind: CandidateKind, path: string, step: Step, since: Zxid): boolean {
    const candidates = this.#replay.unanswered.find(kind, path, step.zxid, step.completedAt);
    return candidates.some((candidate) => !this.#placedSteps.has(candidate.step) && candidate.below > since);
  }

  #markMissing(write: KnownWrite, step: Step, isReplaced = false): void {
    let found = this.#found.get(write);
    if (found === undefined) {
      found = { first: step, missing: new Map(), lacking: new Set(), showing: new Set(), isReplaced };
      this.#found.set(write, found);
    }
    found.isReplaced ||= isReplaced;
    if (!found.missing.has(step.server)) found.missing.set(step.server, step);
    if (!step.isWrite) found.lacking.add(step.server);
    found.showing.delete(step.server);
  }

  #markVisible(write: KnownWrite, step: Step): void {
    const found = this.#found.get(write);
    if (found === undefined) return;
    found.missing.delete(step.server);
    found.showing.add(step.server);
  }
}
