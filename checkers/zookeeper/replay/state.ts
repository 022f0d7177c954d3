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
import { type Step, unknownOwner } from "../history/steps.ts";
import type { Choices } from "./choices.ts";
import { unknownData, unknownStat } from "./differences.ts";
import type { ChangeType } from "./implied-transactions.ts";
import type { TransactionPlace, InferenceSources } from "./inference.ts";
import { InferredWrites } from "./inferred-writes.ts";
import { type UnansweredWrite, UnansweredWrites } from "./unanswered-writes.ts";
import { UndoLog } from "./undo-log.ts";

/** A change of the replayed tree that can trigger a watch. If `exact` is false, only its order is known. */
export interface ZnodeChange {
  readonly path: string;
  readonly zxid: Zxid;
  readonly type: ChangeType;
  readonly exact: boolean;
  /** Increases with every change, also within a transaction. */
  readonly order: number;
  /**
   * True if the created node, here or as a child, can disappear without a request: with its session, or because its
   * time is over.
   */
  readonly isMortal: boolean;
}

/** Returns true if changes of this path are kept. */
export type WantsChange = (path: string, type: ChangeType) => boolean;

/** An unanswered write that took effect, according to the replay. */
export interface Happening {
  readonly candidate: UnansweredWrite;
  readonly place: TransactionPlace;
}

/** A session that exited unexpectedly, according to the replay. */
export interface SessionEnding {
  readonly session: string;
  readonly place: TransactionPlace;
}

/** A state that a replay can restore. It has its own copy of the tree. */
export interface SavedState {
  readonly tree: ZnodeTree;
  readonly trail: number;
  readonly changes: number;
}

/**
 * The state of a replay: the tree, the unseen transactions that were inserted, and what is known about nodes that are
 * older than the history. It can be saved and restored.
 */
export class ReplayState implements TreeListener {
  tree: ZnodeTree;
  preparation: RequestPreparation;
  readonly unseen: InferredWrites;
  readonly trail: UndoLog = new UndoLog();
  readonly happened: Happening[] = [];
  readonly expired: SessionEnding[] = [];
  readonly changes: Map<string, ZnodeChange[]> = new Map();
  /** The unseen transaction for which the order of its session's writes was broken. */
  disorder: string | undefined;
  /** True if a node is older than the history. Then the history does not begin with the ensemble. */
  isExcerpt = false;
  readonly #sources: InferenceSources;
  readonly #wants: WantsChange;
  /** The paths of the changes that are kept, in order, one for each change. */
  readonly #changed: string[] = [];
  readonly #touched = new Set<string>();
  /** True for nodes that may have unknown children, because they are older than the history. */
  readonly #partial = new Map<string, boolean>([
    ["/", true],
    ["/zookeeper", true],
  ]);
  /** Nodes with children that can disappear without a request: with their session, as empty containers, or by their TTL. */
  readonly #mortalParents = new Set<string>();
  /** Nodes that disappeared with their session, and that session. */
  readonly #goneWith = new Map<string, string>();
  /** For nodes whose last change was not acknowledged: the index of the event that revealed it. Otherwise -1 or nothing. */
  readonly #witnesses = new Map<string, number>();
  /** The same for the transaction that is being applied. */
  #witness = -1;
  #exact = true;
  #features = latestFeatures;

  /** `wants` selects the changes to keep. */
  constructor(sources: InferenceSources, choices: Choices, wants: WantsChange) {
    this.#sources = sources;
    this.#wants = wants;
    this.tree = new ZnodeTree({ listener: this });
    this.preparation = preparationOf(this.tree, this.#features);
    this.unseen = new InferredWrites(this, sources, choices, {
      placing: (place) => {
        this.#witness = place.seenAt;
        this.#exact = place.exact && place.guessed !== true;
      },
      happened: (candidate, place) => this.#noteHappening(candidate, place),
      ending: (session) => this.#noteEphemerals(session),
      expired: (session, place) => this.trail.push(this.expired, { session, place }),
    });
  }

  get unanswered(): UnansweredWrites {
    return this.#sources.unanswered;
  }

  save(): SavedState {
    return { tree: this.tree.copy(), trail: this.trail.mark, changes: this.#changed.length };
  }

  restore({ tree, trail, changes }: SavedState): void {
    this.tree = tree.copy(this);
    this.preparation = preparationOf(this.tree, this.#features);
    this.trail.backTo(trail);
    while (this.#changed.length > changes) this.changes.get(this.#changed.pop() as string)?.pop();
    this.disorder = undefined;
  }

  created(path: string, parent: string, zxid: Zxid): void {
    this.#change(path, zxid, "created", path);
    this.#change(parent, zxid, "children", path);
  }

  deleted(path: string, parent: string, zxid: Zxid): void {
    this.#change(path, zxid, "deleted");
    this.#change(parent, zxid, "children");
  }

  dataChanged(path: string, zxid: Zxid): void {
    this.#change(path, zxid, "data");
  }

  /** Applies an acknowledged write. */
  apply(step: Step, header: TransactionHeader, body: TransactionBody): void {
    this.#exact = true;
    this.#witness = -1;
    if (body.type === "closeSession") this.#noteEphemerals(step.session);
    if (body.type === "multi") for (const part of body.transactions) this.#noteParent(part);
    else this.#noteParent(body);
    this.tree.applyUnasked(header, body);
  }

  /** Takes a node from a response that shows it. Some of its children may be unknown. */
  observe(path: string, stat: Stat, data: string | null | undefined): void {
    const isNew = this.tree.node(path) === undefined;
    if (isNew) this.assumeThere(parentPath(path));
    this.tree.observe(path, stat, isNew && data === undefined ? unknownData : data);
    this.trail.set(this.#partial, path, true);
    // It may be a container or a TTL node, or belong to a session that the history does not have.
    if (stat.czxid < this.unanswered.floor && !path.startsWith("/zookeeper"))
      this.trail.add(this.#mortalParents, parentPath(path));
    this.isExcerpt ||= !path.startsWith("/zookeeper/");
  }

  isPartial(path: string): boolean {
    return this.#partial.get(path) === true;
  }

  /**
   * Takes a complete list of children of a node that is older than the history. Children that nobody has touched are
   * as old, and may disappear with unknown sessions.
   */
  learnChildren(path: string, names: readonly string[]): void {
    const known = this.tree.node(path)?.children;
    for (const name of names) {
      const child = childPath(path, name);
      if (known?.has(name) === true || !this.isOlder(child)) continue;
      this.#observeOlder(child);
    }
  }

  /** True if the nearest known node above the path may have unknown children. */
  mayHold(path: string): boolean {
    const parent = parentPath(path);
    return this.tree.node(parent) === undefined ? this.mayHold(parent) : this.isPartial(parent);
  }

  /** It may disappear with an unknown session. */
  #observeOlder(path: string): void {
    this.observe(path, { ...unknownStat, ephemeralOwner: unknownOwner(path) }, undefined);
  }

  /** From now on, all children of the node are known, and so is the number of creates below it. */
  completes(path: string, stat: Stat): void {
    const node = this.tree.node(path);
    if (node === undefined) return;
    const { pzxid, cversion, numChildren } = stat;
    this.tree.observe(path, { ...statOf(node), pzxid, cversion, numChildren }, undefined);
    this.trail.set(this.#partial, path, false);
  }

  /** Assumes that a node is older than the history. Returns false if the history contains its creation or deletion. */
  assumeThere(path: string): boolean {
    if (this.tree.node(path) !== undefined || !this.isOlder(path)) return false;
    const parent = parentPath(path);
    if (parent !== path && this.tree.node(parent) === undefined && !this.assumeThere(parent)) return false;
    this.#observeOlder(path);
    return true;
  }

  /** True if nothing in the history has touched the node, so that it may be older. */
  isOlder(path: string): boolean {
    return !this.#touched.has(path);
  }

  mayChangeChildren(path: string): boolean {
    return this.#sources.unanswered.mayChangeChildren(path) || this.#mortalParents.has(path);
  }

  /**
   * Learns how the leader's release counts versions: from 3.10 on, it skips -1. Returns true if a response shows that
   * the assumption was wrong.
   */
  learnRelease(before: number, after: number): boolean {
    if (before !== -2 || (after !== 0 && after !== -1)) return false;
    const features = after === 0 ? skipsMinusOne : latestFeatures;
    if (this.#features === features) return false;
    this.#features = features;
    this.preparation = preparationOf(this.tree, features);
    return true;
  }

  /** True if all creates below the node are known. Some deletions may not be. */
  knowsCreates(path: string): boolean {
    return !this.#sources.unanswered.mayChangeChildren(path);
  }

  /** The session with which the node disappeared, if any. */
  goneWith(path: string): string | undefined {
    return this.#goneWith.get(path);
  }

  /** The index of the event from which the node's state is known; -1 if an acknowledged write has made it. */
  witnessOf(path: string): number {
    return this.#witnesses.get(path) ?? -1;
  }

  noteWitness(path: string, index: number): void {
    if (this.witnessOf(path) !== index) this.trail.set(this.#witnesses, path, index);
  }

  #change(path: string, zxid: Zxid, type: ChangeType, created?: string): void {
    if (type !== "children") this.noteWitness(path, this.#witness);
    if (!this.#touched.has(path)) this.trail.add(this.#touched, path);
    if (!this.#wants(path, type)) return;
    const owner = created === undefined ? undefined : this.tree.node(created)?.ephemeralOwner;
    const isMortal = owner !== undefined && ownerKind(owner) !== "none";
    const [exact, order] = [this.#exact, this.#changed.length];
    const change: ZnodeChange = { path, zxid, type, exact, order, isMortal };
    const changes = this.changes.get(path);
    if (changes === undefined) this.changes.set(path, [change]);
    else changes.push(change);
    this.#changed.push(path);
  }

  #noteParent(body: TransactionBody): void {
    if (
      body.type === "createContainer" ||
      body.type === "createTTL" ||
      (body.type === "create" && body.ephemeral)
    )
      this.trail.add(this.#mortalParents, parentPath(body.path));
  }

  #noteHappening(candidate: UnansweredWrite, place: TransactionPlace): void {
    this.trail.push(this.happened, { candidate, place });
    // This would break the order of its session's writes, so other explanations are tried first.
    if (place.exact && place.zxid >= candidate.below) this.disorder ??= candidate.requests[0]?.path;
  }

  #noteEphemerals(session: string): void {
    for (const path of this.tree.ephemeralsOf(session)) this.trail.set(this.#goneWith, path, session);
  }
}

const skipsMinusOne = serverFeatures("3.10.0");

function preparationOf(tree: ZnodeTree, features: ServerFeatures): RequestPreparation {
  return new RequestPreparation(tree, {
    features,
    checkSessions: false,
    extendedTypes: true,
    appliesAtOnce: true,
  });
}
