import type { Stat } from "../../../model/history/index.ts";
import {
  childPath,
  latestFeatures,
  ownerKind,
  parentPath,
  RequestPreparation,
  type ServerFeatures,
  serverFeatures,
  statOf,
  type TransactionBody,
  type TransactionHeader,
  type TreeListener,
  ZnodeTree,
} from "../../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../../model/zxid.ts";
import { appendTo } from "../../collections.ts";
import { type Step, unknownOwner } from "../history/steps.ts";
import type { Choices } from "./choices.ts";
import { unknownData, unknownStat } from "./differences.ts";
import type { ChangeType } from "./implied-transactions.ts";
import type { TransactionPosition, InferenceSources } from "./inference.ts";
import { InferredWrites } from "./inferred-writes.ts";
import { type UnansweredWrite, UnansweredWrites } from "./unanswered-writes.ts";
import { UndoLog } from "./undo-log.ts";

/**
 * A change of the replayed tree that can trigger a watch. If `isZxidExact` is false, only its order is known.
 */
export interface ZnodeChange {
  readonly path: string;
  readonly zxid: Zxid;
  readonly type: ChangeType;
  readonly isZxidExact: boolean;
  /** Increases with every change, also within a transaction. */
  readonly order: number;
  /**
   * True if the created node, here or as a child, can disappear without a request: with its session, or
   * because its time is over.
   */
  readonly canExpire: boolean;
}

/** Returns true if changes of this path are kept. */
export type ChangeFilter = (path: string, type: ChangeType) => boolean;

/** An unanswered write that took effect, according to the replay. */
export interface InferredWrite {
  readonly candidate: UnansweredWrite;
  readonly position: TransactionPosition;
}

/** A session that ended by itself, according to the replay. */
export interface InferredExpiry {
  readonly session: string;
  readonly position: TransactionPosition;
}

/** A state that a replay can restore. It has its own copy of the tree. */
export interface SavedState {
  readonly tree: ZnodeTree;
  readonly undoMark: number;
  readonly changes: number;
}

/** The witness of a node whose state follows from acknowledged writes alone. */
export const noWitness = -1;

/**
 * The state of a replay: the tree, the unseen transactions that were inserted, and what is known about nodes
 * that are older than the history. It can be saved and restored.
 *
 * A node is *partial* if it may have children that the tree lacks. The *witness* of a node is the index of
 * the event from which its state was inferred. If a later response contradicts that state, either may be
 * the wrong one.
 *
 * For example, a history begins with a read of /a/b. `observe` adds that node, and assumes that /a is older
 * than the history. Both are partial until `markComplete` says that all their children are known.
 *
 * `save` copies only the tree. The other collections change through `undoLog`, which `restore` rolls back,
 * and `changes` is cut back by `#keptChangePaths`. `isExcerpt` and the assumed release survive a restore.
 */
export class ReplayState implements TreeListener {
  tree: ZnodeTree;
  /** Turns a request into a transaction on `tree`, as a leader does. */
  preparation: RequestPreparation;
  /**
   * Inserts unseen transactions. Those that it has inserted are in `inferredWrites` and `inferredExpiries`.
   */
  readonly inference: InferredWrites;
  readonly undoLog: UndoLog = new UndoLog();
  readonly inferredWrites: InferredWrite[] = [];
  readonly inferredExpiries: InferredExpiry[] = [];
  /** By path, in order: the changes that `keepsChange` selects. */
  readonly changes: Map<string, ZnodeChange[]> = new Map();
  /** The path of an inferred write that breaks the order of its session's writes. */
  outOfOrderPath: string | undefined;
  /** True if a node is older than the history. Then the history does not begin with the ensemble. */
  isExcerpt = false;
  readonly #sources: InferenceSources;
  readonly #keepsChange: ChangeFilter;
  /** The paths of the changes that are kept, in order, one for each change. */
  readonly #keptChangePaths: string[] = [];
  /** The paths that a replayed transaction has changed. */
  readonly #touchedPaths = new Set<string>();
  /** True for nodes that may have unknown children, because they are older than the history. */
  readonly #isPartialByPath = new Map<string, boolean>([
    ["/", true],
    ["/zookeeper", true],
  ]);
  /**
   * Nodes with children that can disappear without a request: with their session, as empty containers, or by
   * their TTL.
   */
  readonly #parentsOfExpiring = new Set<string>();
  /** Nodes that disappeared with their session, and that session. */
  readonly #formerOwners = new Map<string, string>();
  readonly #witnesses = new Map<string, number>();
  /**
   * The witness of the transaction that is being applied, and whether its zxid is exact. They are set before
   * each transaction, because the tree's calls of `created`, `deleted` and `dataChanged` cannot pass them.
   */
  #currentWitness = noWitness;
  #isCurrentZxidExact = true;
  /** What is assumed about the leader's release (see `learnRelease`). */
  #features = latestFeatures;

  constructor(sources: InferenceSources, choices: Choices, keepsChange: ChangeFilter) {
    this.#sources = sources;
    this.#keepsChange = keepsChange;
    this.tree = new ZnodeTree({ listener: this });
    this.preparation = createPreparation(this.tree, this.#features);
    this.inference = new InferredWrites(this, sources, choices, {
      beforeApply: (position) => {
        this.#currentWitness = position.seenAt;
        this.#isCurrentZxidExact = position.isZxidExact && position.guessed !== true;
      },
      writeApplied: (candidate, position) => this.#recordInferredWrite(candidate, position),
      beforeExpiry: (session) => this.#noteFormerOwner(session),
      onExpiry: (session, position) => this.undoLog.push(this.inferredExpiries, { session, position }),
    });
  }

  get unanswered(): UnansweredWrites {
    return this.#sources.unanswered;
  }

  save(): SavedState {
    return { tree: this.tree.copy(), undoMark: this.undoLog.mark, changes: this.#keptChangePaths.length };
  }

  restore({ tree, undoMark, changes }: SavedState): void {
    // The saved tree is copied again, because several attempts may start from the same checkpoint.
    this.tree = tree.copy(this);
    this.preparation = createPreparation(this.tree, this.#features);
    this.undoLog.backTo(undoMark);
    // Each path that is cut off here stands for one change, which is at the end of that path's list.
    for (const path of this.#keptChangePaths.splice(changes)) this.changes.get(path)?.pop();
    this.outOfOrderPath = undefined;
  }

  created(path: string, parent: string, zxid: Zxid): void {
    this.#recordChange(path, zxid, "created", path);
    this.#recordChange(parent, zxid, "children", path);
  }

  deleted(path: string, parent: string, zxid: Zxid): void {
    this.#recordChange(path, zxid, "deleted");
    this.#recordChange(parent, zxid, "children");
  }

  dataChanged(path: string, zxid: Zxid): void {
    this.#recordChange(path, zxid, "data");
  }

  /** Applies an acknowledged write. */
  apply(step: Step, header: TransactionHeader, body: TransactionBody): void {
    this.#isCurrentZxidExact = true;
    this.#currentWitness = noWitness;
    if (body.type === "closeSession") this.#noteFormerOwner(step.session);
    if (body.type === "multi") for (const part of body.transactions) this.#noteParentIfExpiring(part);
    else this.#noteParentIfExpiring(body);
    this.tree.applyWithoutResponse(header, body);
  }

  /** Takes a node from a response that shows it. Some of its children may be unknown. */
  observe(path: string, stat: Stat, data?: string | null): void {
    const isNew = this.tree.node(path) === undefined;
    // `assumePreexisting` calls `observe` in turn. The recursion ends at the nearest ancestor in the tree.
    if (isNew) this.assumePreexisting(parentPath(path));
    this.tree.observe(path, stat, isNew && data === undefined ? unknownData : data);
    this.undoLog.set(this.#isPartialByPath, path, true);

    // An old node may be a container or a TTL node, or belong to a session that the history does not have.
    // So it can disappear without a request.
    if (stat.czxid < this.unanswered.floor && !path.startsWith("/zookeeper"))
      this.undoLog.add(this.#parentsOfExpiring, parentPath(path));
    // Even a new ensemble has nodes below /zookeeper, so only other nodes show an earlier history.
    this.isExcerpt ||= !path.startsWith("/zookeeper/");
  }

  /** Changes some fields of a node's Stat, without a transaction. */
  amendStat(path: string, fields: Partial<Stat>): void {
    const node = this.tree.node(path);
    if (node !== undefined) this.tree.observe(path, { ...statOf(node), ...fields }, node.data);
  }

  /** Removes a node from the tree, without a transaction. */
  removeNode(path: string): void {
    this.tree.observe(path, undefined, undefined);
  }

  isPartial(path: string): boolean {
    return this.#isPartialByPath.get(path) === true;
  }

  /**
   * Takes a complete list of children of a node that is older than the history. Children that nobody has
   * touched are as old, and may disappear with unknown sessions.
   */
  learnChildren(path: string, names: readonly string[]): void {
    const known = this.tree.node(path)?.children;
    for (const name of names) {
      const child = childPath(path, name);
      if (known?.has(name) === true || !this.mayPreexist(child)) continue;
      this.#observeOlder(child);
    }
  }

  /**
   * Like `assumePreexisting`, but only if the nearest known node above the path may have unknown children.
   */
  assumeUnseenChild(path: string): boolean {
    return this.mayExistUnseen(path) && this.assumePreexisting(path);
  }

  /** True if the nearest known node above the path may have unknown children. */
  mayExistUnseen(path: string): boolean {
    const parent = parentPath(path);
    return this.tree.node(parent) === undefined ? this.mayExistUnseen(parent) : this.isPartial(parent);
  }

  /** Adds a node that is older than the history. It may be an ephemeral node of an unknown session. */
  #observeOlder(path: string): void {
    this.observe(path, { ...unknownStat, ephemeralOwner: unknownOwner(path) });
  }

  /** From now on, all children of the node are known, and so is the number of creates below it. */
  markComplete(path: string, { pzxid, cversion, numChildren }: Stat): void {
    if (this.tree.node(path) === undefined) return;
    this.amendStat(path, { pzxid, cversion, numChildren });
    this.undoLog.set(this.#isPartialByPath, path, false);
  }

  /**
   * Assumes that a node is older than the history. Returns false if the history contains its creation or
   * deletion.
   */
  assumePreexisting(path: string): boolean {
    if (this.tree.node(path) !== undefined || !this.mayPreexist(path)) return false;
    const parent = parentPath(path);
    const lacksParent = parent !== path && this.tree.node(parent) === undefined;
    if (lacksParent && !this.assumePreexisting(parent)) return false;
    this.#observeOlder(path);
    return true;
  }

  /** True if nothing in the history has touched the node, so that it may be older. */
  mayPreexist(path: string): boolean {
    return !this.#touchedPaths.has(path);
  }

  /** True if an unanswered write or an expiry can change the children, unseen by the replay. */
  mayChangeChildren(path: string): boolean {
    return this.#sources.unanswered.mayChangeChildren(path) || this.#parentsOfExpiring.has(path);
  }

  /**
   * Learns the leader's release from a znode's versions before and after a write. A version that has wrapped
   * around goes from -2 to -1, but from 3.10 on it goes to 0. No other step tells the releases apart. Returns
   * true if the assumption was wrong.
   */
  learnRelease(before: number, after: number): boolean {
    if (before !== -2 || (after !== 0 && after !== -1)) return false;
    const features = after === 0 ? skipsMinusOne : latestFeatures;
    if (this.#features === features) return false;
    this.#features = features;
    this.preparation = createPreparation(this.tree, features);
    return true;
  }

  /** True if all creates below the node are known. Some deletions may not be. */
  knowsCreates(path: string): boolean {
    // Unlike `this.mayChangeChildren`, this ignores expiries, which only delete.
    return !this.#sources.unanswered.mayChangeChildren(path);
  }

  /** The session with which the node disappeared, if any. */
  formerOwner(path: string): string | undefined {
    return this.#formerOwners.get(path);
  }

  witnessOf(path: string): number {
    return this.#witnesses.get(path) ?? noWitness;
  }

  noteWitness(path: string, index: number): void {
    if (this.witnessOf(path) !== index) this.undoLog.set(this.#witnesses, path, index);
  }

  #recordChange(path: string, zxid: Zxid, type: ChangeType, createdPath?: string): void {
    if (type !== "children") this.noteWitness(path, this.#currentWitness);
    if (!this.#touchedPaths.has(path)) this.undoLog.add(this.#touchedPaths, path);
    if (!this.#keepsChange(path, type)) return;

    const owner = createdPath === undefined ? undefined : this.tree.node(createdPath)?.ephemeralOwner;
    const canExpire = owner !== undefined && ownerKind(owner) !== "none";
    const order = this.#keptChangePaths.length;
    appendTo(this.changes, path, {
      path,
      zxid,
      type,
      isZxidExact: this.#isCurrentZxidExact,
      order,
      canExpire,
    });
    this.#keptChangePaths.push(path);
  }

  #noteParentIfExpiring(body: TransactionBody): void {
    const canExpire =
      body.type === "createContainer" ||
      body.type === "createTTL" ||
      (body.type === "create" && body.ephemeral);
    if (canExpire) this.undoLog.add(this.#parentsOfExpiring, parentPath(body.path));
  }

  #recordInferredWrite(candidate: UnansweredWrite, position: TransactionPosition): void {
    this.undoLog.push(this.inferredWrites, { candidate, position });
    // This would break the order of its session's writes, so other explanations are tried first.
    if (position.isZxidExact && position.zxid >= candidate.nextWriteZxid)
      this.outOfOrderPath ??= candidate.requests[0]?.path;
  }

  #noteFormerOwner(session: string): void {
    for (const path of this.tree.ephemeralsOf(session)) this.undoLog.set(this.#formerOwners, path, session);
  }
}

const skipsMinusOne = serverFeatures("3.10.0");

function createPreparation(tree: ZnodeTree, features: ServerFeatures): RequestPreparation {
  return new RequestPreparation(tree, {
    features,
    checkSessions: false,
    extendedTypes: true,
    appliesAtOnce: true,
  });
}
