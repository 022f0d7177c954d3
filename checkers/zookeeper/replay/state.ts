import {
  latestFeatures,
  ownerKind,
  parentPath,
  RequestPreparation,
  type ServerFeatures,
  serverFeatures,
  type TransactionBody,
  type TransactionHeader,
  type TreeListener,
  ZnodeTree,
} from "../../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../../model/zxid.ts";
import { appendTo } from "../../collections.ts";
import type { Choices } from "./choices.ts";
import type { ChangeType } from "./implied-transactions.ts";
import {
  type InferenceHost,
  type InferenceSources,
  type TransactionPosition,
  headerOf,
} from "./inference.ts";
import { InferredWrites } from "./inferred-writes.ts";
import { InsertedTransactions } from "./inserted-transactions.ts";
import { ObservedNodes } from "./observed-nodes.ts";
import type { UnansweredWrites } from "./unanswered-writes.ts";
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

/** A state that a replay can restore. It has its own copy of the tree. */
export interface SavedState {
  readonly tree: ZnodeTree;
  readonly undoMark: number;
  readonly keptChangeCount: number;
}

/** The witness of a node whose state follows from acknowledged writes alone. */
export const noWitness = -1;

/**
 * The state of a replay: the tree, and what is known about its nodes. Three things change the tree:
 *
 *     an acknowledged write    `applyAcknowledged`
 *     an unseen transaction    `inference` chooses one, and `inserted` passes it to `applyUnseen`
 *     what a response shows    `observed`
 *
 * The *witness* of a node is the index of the event from which its state was inferred. If a later response
 * contradicts that state, either may be the wrong one.
 *
 * `save` copies only the tree. The other collections change through `undoLog`, which `restore` rolls back,
 * and `changes` is cut back by `#keptChangePaths`. The assumed release survives a restore.
 */
export class ReplayState implements InferenceHost, TreeListener {
  tree: ZnodeTree;
  /** Turns a request into a transaction on `tree`, as a leader does. */
  preparation: RequestPreparation;
  readonly undoLog: UndoLog = new UndoLog();
  readonly unanswered: UnansweredWrites;
  readonly observed: ObservedNodes;
  readonly inserted: InsertedTransactions;
  readonly inference: InferredWrites;
  /** By path, in order: the changes that `keepsChange` selects. */
  readonly changes: Map<string, ZnodeChange[]> = new Map();
  readonly #keepsChange: ChangeFilter;
  /** The paths of the changes that are kept, in order, one for each change. */
  readonly #keptChangePaths: string[] = [];
  /** The parents of the ephemeral, container and TTL nodes that acknowledged writes have created. */
  readonly #parentsOfExpiring = new Set<string>();
  readonly #witnesses = new Map<string, number>();
  /**
   * The position of the unseen transaction that is being applied. The tree calls `created`, `deleted` and
   * `dataChanged` without it, so it waits here.
   */
  #applying: TransactionPosition | "acknowledged" = "acknowledged";
  /** What is assumed about the leader's release (see `learnRelease`). */
  #features = latestFeatures;

  constructor(sources: InferenceSources, choices: Choices, keepsChange: ChangeFilter) {
    this.unanswered = sources.unanswered;
    this.#keepsChange = keepsChange;
    this.tree = new ZnodeTree({ listener: this });
    this.preparation = createPreparation(this.tree, this.#features);
    this.observed = new ObservedNodes(this, sources.unanswered.floor);
    this.inserted = new InsertedTransactions(this);
    this.inference = new InferredWrites(this, sources, choices, this.inserted);
  }

  save(): SavedState {
    return {
      tree: this.tree.copy(),
      undoMark: this.undoLog.mark,
      keptChangeCount: this.#keptChangePaths.length,
    };
  }

  restore({ tree, undoMark, keptChangeCount }: SavedState): void {
    // The saved tree is copied again, because several attempts may start from the same checkpoint.
    this.tree = tree.copy(this);
    this.preparation = createPreparation(this.tree, this.#features);
    this.undoLog.backTo(undoMark);
    // Each path that is cut off here stands for one change, which is at the end of that path's list.
    for (const path of this.#keptChangePaths.splice(keptChangeCount)) this.changes.get(path)?.pop();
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

  applyAcknowledged(header: TransactionHeader, body: TransactionBody): void {
    this.#applying = "acknowledged";
    if (body.type === "multi") for (const part of body.transactions) this.#noteParentIfExpiring(part);
    else this.#noteParentIfExpiring(body);
    this.tree.applyWithoutResponse(header, body);
  }

  applyUnseen(session: string, position: TransactionPosition, body: TransactionBody): void {
    this.#applying = position;
    this.tree.applyWithoutResponse(headerOf(session, position.zxid), body);
  }

  /** True if an unanswered write or an expiry can change the children, unseen by the replay. */
  mayChangeChildren(path: string): boolean {
    if (this.unanswered.mayChangeChildren(path)) return true;
    return this.#parentsOfExpiring.has(path) || this.observed.hasOlderChild(path);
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
    return !this.unanswered.mayChangeChildren(path);
  }

  witnessOf(path: string): number {
    return this.#witnesses.get(path) ?? noWitness;
  }

  noteWitness(path: string, index: number): void {
    if (this.witnessOf(path) !== index) this.undoLog.set(this.#witnesses, path, index);
  }

  #recordChange(path: string, zxid: Zxid, type: ChangeType, createdPath?: string): void {
    const applying = this.#applying;
    if (type !== "children")
      this.noteWitness(path, applying === "acknowledged" ? noWitness : applying.seenAt);
    this.observed.noteTouched(path);
    if (!this.#keepsChange(path, type)) return;

    const owner = createdPath === undefined ? undefined : this.tree.node(createdPath)?.ephemeralOwner;
    const canExpire = owner !== undefined && ownerKind(owner) !== "none";
    const order = this.#keptChangePaths.length;
    const isZxidExact = applying === "acknowledged" || applying.precision === "observed";
    appendTo(this.changes, path, { path, zxid, type, isZxidExact, order, canExpire });
    this.#keptChangePaths.push(path);
  }

  #noteParentIfExpiring(body: TransactionBody): void {
    const canExpire =
      body.type === "createContainer" ||
      body.type === "createTTL" ||
      (body.type === "create" && body.ephemeral);
    if (canExpire) this.undoLog.add(this.#parentsOfExpiring, parentPath(body.path));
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
