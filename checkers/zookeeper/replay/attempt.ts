import type { Stat } from "../../../model/history/index.ts";
import type { GuaranteeKind } from "../../../model/index.ts";
import {
  countFrom,
  isPermitted,
  noOwner,
  ownerKind,
  permission,
  statOf,
  type Znode,
  type ZnodeTree,
  refusalIn,
} from "../../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../../model/zxid.ts";
import type { ResponsePart } from "../../sentences/index.ts";
import { anybody, isUnknownSession, type Step } from "../history/steps.ts";
import { Choices } from "./choices.ts";
import {
  childrenDifference,
  countsDifference,
  responseOf,
  differenceOf,
  listDifference,
  nodeDifference,
  type Told,
  type ReadDifference,
  showsChildren,
  showsNode,
  unknownData,
  unknownStat,
} from "./differences.ts";
import { eachSighting, type ImpliedChange, type ImpliedTransaction } from "./implied-transactions.ts";
import { headerOf, type TransactionPlace, type InferenceSources } from "./inference.ts";
import { hasDoubtfulAcl, hasDoubtfulPermission, unrestricted, withKnownSchemes } from "./permissions.ts";
import { adoptRead, adoptWrite, repairRead, repairWrite } from "./repairs.ts";
import {
  type ZnodeChange,
  type SessionEnding,
  type Happening,
  ReplayState,
  type SavedState,
  type WantsChange,
} from "./state.ts";
import type { WritesByZxid } from "./writes-by-zxid.ts";

/** A response that does not agree with the replayed tree. */
export interface Contradiction {
  readonly kind: GuaranteeKind;
  readonly step: Step;
  readonly path: string;
  readonly expected: ResponsePart;
  readonly found: ResponsePart;
  /** The write whose effect is missing or should not be visible, if known. */
  readonly because: Step | undefined;
  /** True if the response and the tree may disagree on whether the node exists. */
  readonly isAboutExistence: boolean;
  /** The index of the event from which the node's state was inferred; -1 if an acknowledged write has made it. */
  readonly witness: number;
  /** The owner of the ephemeral node in question; undefined for other nodes. */
  readonly ephemeralOwner: string | undefined;
  /** True if other ways to insert unanswered writes were not tried. They may explain the response. */
  readonly isDoubtful: boolean;
}

/** A transaction that no request can have caused. */
export interface FromNowhere {
  readonly mention: ImpliedChange;
  readonly isDoubtful: boolean;
}

/** The input of a replay, shared by all attempts. */
export interface ReplayInput extends InferenceSources {
  /** The answered operations whose response the tree determines, in the order of their zxids. */
  readonly steps: readonly Step[];
  readonly groups: readonly ImpliedTransaction[];
  readonly acknowledged: WritesByZxid;
  /** The least zxid of the history. Older transactions happened before it. */
  readonly floor: Zxid;
}

export interface ReplayOptions {
  /** Called after each read, with the tree as it was when the read was answered. */
  readonly look?: (step: Step, tree: ZnodeTree) => void;
  /** By default, no changes are kept. */
  readonly wants?: WantsChange;
  /** Start each attempt at the beginning of the history. Tests compare this with attempts that start at checkpoints. */
  readonly fromTheBeginning?: boolean;
  /** After this many attempts, what is still unexplained is doubtful; 5000 by default. */
  readonly attemptsMax?: number;
}

/** How far one attempt got, and what it found. */
export interface AttemptResult {
  readonly contradictions: readonly Contradiction[];
  readonly fromNowhere: readonly FromNowhere[];
  readonly happened: readonly Happening[];
  readonly expired: readonly SessionEnding[];
  readonly changes: ReadonlyMap<string, readonly ZnodeChange[]>;
  readonly choices: Choices;
  readonly isExcerpt: boolean;
  /** The number of steps from the beginning that are explained. */
  readonly replayed: number;
  /** The number of steps that this attempt replayed itself, after its checkpoint. */
  readonly spent: number;
  /**
   * The path at which this attempt cannot explain a response, while other attempts might. Undefined if it reached the
   * end.
   */
  readonly stuckAt: string | undefined;
}

/** The instructions for one attempt. */
export interface Attempt {
  /** The choices that it makes first. */
  readonly prefix: readonly number[];
  /** The number of these choices that are final: no other attempt changes them. */
  readonly settled: number;
  /** True if final choices were made while others were still possible. */
  readonly isDoubtful: boolean;
  /** Continue to the end, even if answers remain unexplained. */
  readonly toTheEnd?: boolean;
}

/** A state from which an attempt can start if it makes the same choices up to there. */
interface Checkpoint {
  readonly at: number;
  readonly group: number;
  readonly choices: number;
  readonly state: SavedState;
  readonly contradictions: number;
  readonly fromNowhere: number;
}

/** The limit of repairs for one response. Each repair inserts at least one unseen transaction. */
const repairsMax = 256;
const checkpointsMax = 32;
/**
 * The number of steps for each node of the tree between two checkpoints. More checkpoints would cost more than they
 * save.
 */
const stepsPerNode = 4;
const stepsBetweenMin = 512;

/**
 * Replays the answered operations of a history in the order of their zxids, and compares every response. The tree follows the
 * sequential specification of znodes. Unseen transactions, such as unanswered writes, are inserted where a response shows
 * their effect. If there are several ways to do that, each attempt makes its own choices.
 *
 * A response that nothing explains is a contradiction. If other choices remain, the attempt stops there. Otherwise it adopts
 * what the response shows, and continues.
 *
 * Attempts are made depth first. Each repeats the choices of an earlier attempt up to some point, and starts at the last
 * checkpoint before it.
 */
export class Replay {
  readonly #input: ReplayInput;
  readonly #options: ReplayOptions;
  readonly #choices = new Choices();
  readonly #state: ReplayState;
  readonly #checkpoints: Checkpoint[] = [];
  readonly #contradictions: Contradiction[] = [];
  readonly #fromNowhere: FromNowhere[] = [];
  #attempt: Attempt = { prefix: [], settled: 0, isDoubtful: false };
  #stuckAt: string | undefined;

  constructor(input: ReplayInput, options: ReplayOptions) {
    this.#input = input;
    this.#options = options;
    this.#state = new ReplayState(input, this.#choices, options.wants ?? (() => false));
    this.#checkpoints.push(this.#checkpoint(0, 0));
  }

  run(attempt: Attempt): AttemptResult {
    const { steps, groups } = this.#input;
    const { prefix } = attempt;
    const turn = this.#choices.taken[prefix.length - 1]?.at ?? -1;
    const from = this.#goBack(prefix);
    this.#attempt = attempt;
    let { at, group } = from;
    for (; at < steps.length; at++) {
      const step = steps[at] as Step;
      this.#choices.at = at;
      this.#mark(at, group, turn);
      for (; group < groups.length && (groups[group] as ImpliedTransaction).zxid <= step.zxid; group++) {
        this.#place(groups[group] as ImpliedTransaction);
      }
      if (this.#isStuck()) break;
      if (step.isWrite) this.#write(step);
      else this.#read(step);
      if (this.#isStuck()) break;
      this.#options.look?.(step, this.#state.tree);
    }
    this.#choices.at = at;
    for (; group < groups.length && !this.#isStuck(); group++)
      this.#place(groups[group] as ImpliedTransaction);
    return {
      contradictions: this.#contradictions,
      fromNowhere: this.#fromNowhere,
      happened: this.#state.happened,
      expired: this.#state.expired,
      changes: this.#state.changes,
      choices: this.#choices,
      isExcerpt: this.#state.isExcerpt,
      replayed: at,
      spent: at - from.at,
      stuckAt: this.#isStuck() ? (this.#stuckAt ?? this.#state.disorder) : undefined,
    };
  }

  /** Restores the last checkpoint whose choices all agree with the prefix. */
  #goBack(prefix: readonly number[]): Checkpoint {
    const { taken } = this.#choices;
    let same = 0;
    while (same < prefix.length - 1 && taken[same]?.chosen === prefix[same]) same++;
    while (this.#checkpoints.length > 1 && (this.#checkpoints.at(-1) as Checkpoint).choices > same)
      this.#checkpoints.pop();
    const last = this.#checkpoints.at(-1) as Checkpoint;
    this.#state.restore(last.state);
    this.#contradictions.length = last.contradictions;
    this.#fromNowhere.length = last.fromNowhere;
    this.#stuckAt = undefined;
    this.#choices.begin(prefix, last.choices);
    return last;
  }

  #checkpoint(at: number, group: number): Checkpoint {
    return {
      at,
      group,
      choices: this.#choices.taken.length,
      state: this.#state.save(),
      contradictions: this.#contradictions.length,
      fromNowhere: this.#fromNowhere.length,
    };
  }

  /** Makes a checkpoint from time to time, and right before the step at which the attempt makes a new choice. */
  #mark(at: number, group: number, turn: number): void {
    const { unanswered, steps } = this.#input;
    if (unanswered.candidates.length === 0 || this.#options.fromTheBeginning === true) return;
    const since = at - (this.#checkpoints.at(-1) as Checkpoint).at;
    const between = Math.max(stepsBetweenMin, stepsPerNode * this.#state.tree.size);
    if (since < (at === turn ? between / 16 : Math.max(between, steps.length / checkpointsMax))) return;
    this.#checkpoints.push(this.#checkpoint(at, group));
  }

  /**
   * True if something cannot be explained this way and other choices remain. If none remain, the contradictions are
   * final.
   */
  #isStuck(): boolean {
    if (this.#stuckAt === undefined && this.#state.disorder === undefined) return false;
    if (this.#choices.taken.length > this.#attempt.settled && this.#attempt.toTheEnd !== true) return true;
    this.#stuckAt = this.#state.disorder = undefined;
    return false;
  }

  // ---- transactions that only replies and events reveal

  #place(group: ImpliedTransaction): void {
    const { unseen } = this.#state;
    const { zxid, mentions } = group;
    for (const mention of mentions)
      if (mention.type === "children") unseen.pendingChildren(mention.path, zxid);
    for (const mention of mentions) if (mention.type === "data") this.#fillBefore(mention);
    let unexplained: ImpliedChange | undefined;
    for (const mention of mentions) {
      if (unseen.isPlaced(zxid)) return;
      if (!this.#isExplained(mention, group)) unexplained ??= mention;
    }
    if (unexplained === undefined || unseen.isPlaced(zxid)) return;
    this.#stuckAt ??= unexplained.path;
    this.#fromNowhere.push({ mention: unexplained, isDoubtful: this.#attempt.isDoubtful });
  }

  #isExplained(mention: ImpliedChange, group: ImpliedTransaction): boolean {
    const { tree, unseen } = this.#state;
    const { path, type, data, seenAt, zxid } = mention;
    const place: TransactionPlace = { zxid, exact: true, seenAt, group };
    const before: TransactionPlace = { zxid: zxid - 0.5, exact: false, seenAt };
    const node = tree.node(path);
    if (type === "created") {
      if (node !== undefined) unseen.delete(path, before);
      return unseen.create(path, place, data);
    }
    if (type === "data") {
      if (node === undefined) return this.#state.isOlder(path) || this.#bringBack(path, place, data);
      return unseen.setData(path, place, data);
    }
    if (type === "deleted") return node === undefined || unseen.delete(path, place);
    return node === undefined || this.#state.isPartial(path) || this.#state.mayChangeChildren(path);
  }

  /** Inserts the versions between the last known one and the one that the transaction makes. */
  #fillBefore({ path, version, zxid, seenAt }: ImpliedChange): void {
    const { tree, unseen } = this.#state;
    const node = tree.node(path);
    if (node === undefined || version === undefined || unseen.isPlaced(zxid)) return;
    const gap = countFrom(node.version, version) - 1;
    unseen.fillVersions(path, gap, { zxid: zxid - 0.5, exact: false, seenAt });
  }

  #bringBack(path: string, place: TransactionPlace, data: string | null | undefined): boolean {
    const before: TransactionPlace = { zxid: place.zxid - 0.5, exact: false, seenAt: place.seenAt };
    return this.#state.unseen.create(path, before) && this.#state.unseen.setData(path, place, data);
  }

  // ---- writes

  #write(step: Step): void {
    if (step.op === "reconfig") return;
    const header = headerOf(step.session, step.zxid);
    if (step.op === "closeSession") {
      this.#state.unseen.ended(step.session);
      this.#state.apply(step, header, this.#state.preparation.closeSession(header));
      return;
    }
    if (this.#refusedAsOver(step) || !isPredictable(step)) return;
    const { unanswered } = this.#input;
    let request =
      step.error === "InvalidACL" ? step.writeRequest : withKnownSchemes(step.writeRequest, step.identities);
    if (request.op === "setACL" && unanswered.maySetAcl(request.path)) {
      if (step.error === "BadVersion") return;
      request = { ...request, version: -1 };
    }
    for (let repairs = 0; ; repairs++) {
      let body = this.#state.preparation.prepare(header, request, step.identities);
      const isAboutAcl = step.error === "NoAuth" || refusalIn(body)?.error === "NoAuth";
      if (
        isAboutAcl &&
        (step.identities === anybody || hasDoubtfulPermission(this.#state, unanswered, request))
      ) {
        if (step.error === "NoAuth") return;
        body = this.#state.preparation.prepare(header, request, unrestricted(step));
      }
      const difference = differenceOf(step, request, body);
      if (difference === undefined) {
        this.#state.apply(step, header, body);
        if (step.op === "multi") this.#compareResults(step);
        else if (step.stat !== undefined)
          this.#compareStat(step, step.op === "create" ? step.created : step.path, step.stat);
        return;
      }
      if (repairs < repairsMax && repairWrite(this.#state, step, difference)) continue;
      // A leader keeps counting the children that went with a session, while other changes of their parent are outstanding.
      if (
        step.error === "NotEmpty" &&
        difference.predicted === undefined &&
        this.#state.mayChangeChildren(difference.path)
      )
        return;
      this.#contradict(step, difference.path, difference.expected, difference.found);
      adoptWrite(this.#state, step);
      return;
    }
  }

  /** Reports a write that succeeded although its session had ended, and does not apply it. */
  #refusedAsOver(step: Step): boolean {
    if (step.outcome !== "ok" || !this.#state.unseen.isOver(step.session)) return false;
    this.#contradict(step, step.path, { isSessionOver: true }, { outcome: "ok" }, step.session);
    adoptWrite(this.#state, step);
    return true;
  }

  // ---- reads

  #read(step: Step): void {
    if (step.op === "setWatches" || isServersOwn(step.path)) return;
    for (let repairs = 0; ; repairs++) {
      const difference = this.#compareRead(step);
      if (difference === undefined) return;
      if (repairs < repairsMax && repairRead(this.#state, step, difference, this.#input.floor)) continue;
      this.#contradict(step, difference.path, difference.expected, difference.found);
      adoptRead(this.#state, step, difference);
      if (difference.path !== step.path) continue;
      return;
    }
  }

  #compareRead(step: Step): ReadDifference | undefined {
    const { path, error, stat } = step;
    const node = this.#state.tree.node(path);
    if (error !== undefined) {
      if (error !== "NoNode" || node === undefined) return undefined;
      return { path, kind: "missing", expected: { nodeVersion: node.version }, found: { outcome: "NoNode" } };
    }
    if (node === undefined)
      return { path, kind: "extra", expected: { outcome: "NoNode" }, found: responseOf(step) };
    // The permissions that exists and getACL need depend on the release.
    if (
      step.op !== "exists" &&
      step.op !== "getACL" &&
      !isPermitted(node.acl, permission.read, step.identities) &&
      !hasDoubtfulAcl(this.#state, this.#input.unanswered, path)
    ) {
      return { path, kind: "acl", expected: { outcome: "NoAuth" }, found: { outcome: "ok" } };
    }
    const fits = stat === undefined || showsNode(node, stat);
    const difference = fits ? undefined : this.#nodeDifference(path, node, stat);
    if (difference !== undefined) return { path, kind: "node", ...difference };
    const data = step.dataRead;
    if (data !== undefined && node.data === unknownData) this.#state.tree.observe(path, statOf(node), data);
    else if (data !== undefined && data !== node.data)
      return { path, kind: "data", expected: { data: node.data }, found: { data } };
    return this.#compareChildren(step, path, stat);
  }

  #compareChildren(step: Step, path: string, stat: Stat | undefined): ReadDifference | undefined {
    const node = this.#state.tree.node(path);
    const isPartial = this.#state.isPartial(path);
    const { children } = step;
    if (node === undefined || (isPartial && children === undefined)) return undefined;
    if (children !== undefined) {
      if (isPartial) this.#state.learnChildren(path, children);
      const told = listDifference(node, path, children);
      if (told !== undefined) return told;
      this.#state.unseen.settledChildren(path);
    }
    if (isPartial) {
      if (stat !== undefined) this.#state.completes(path, stat);
      return undefined;
    }
    if (stat === undefined || showsChildren(node, stat)) return undefined;
    const difference = childrenDifference(statOf(node), stat);
    if (difference === undefined) return undefined;
    if (!this.#state.mayChangeChildren(path)) return { path, kind: "children", ...difference };
    const impossible = this.#state.knowsCreates(path) ? countsDifference(node, stat) : undefined;
    if (impossible !== undefined) return { path, kind: "children", ...impossible };
    if (children !== undefined) this.#adoptCounts(path, stat);
    return undefined;
  }

  // ---- shared by reads and writes

  /** If the history does not name the session of a node, it is the session in the first Stat. */
  #nodeDifference(path: string, node: Readonly<Znode>, seen: Stat): Told | undefined {
    if (node.aversion !== seen.aversion && this.#input.unanswered.maySetAcl(path))
      this.#state.tree.observe(path, { ...statOf(node), aversion: seen.aversion }, undefined);
    const own = statOf(this.#state.tree.node(path) ?? node);
    const { ephemeralOwner } = seen;
    if (!isUnknownSession(own.ephemeralOwner) || ephemeralOwner === noOwner) return nodeDifference(own, seen);
    this.#state.tree.observe(path, { ...own, ephemeralOwner }, undefined);
    return nodeDifference({ ...own, ephemeralOwner }, seen);
  }

  /**
   * Compares the Stats of nodes that a multi changed once. Their children are left out, because the multi may change
   * them later.
   */
  #compareResults(step: Step): void {
    const { tree } = this.#state;
    const paths = step.operations.filter(({ op }) => op !== "check").map(({ path }) => path);
    eachSighting(step, (path, stat) => {
      const node = tree.node(path);
      const isOnce = paths.indexOf(path) === paths.lastIndexOf(path);
      if (node === undefined || !isOnce || showsNode(node, stat)) return;
      const { pzxid, cversion, numChildren } = statOf(node);
      this.#compareStat(step, path, { ...stat, pzxid, cversion, numChildren });
    });
  }

  #compareStat(step: Step, path: string, stat: Stat): void {
    const { tree } = this.#state;
    const node = tree.node(path);
    if (node === undefined || (showsNode(node, stat) && showsChildren(node, stat)) || isServersOwn(path))
      return;
    const difference = this.#nodeDifference(path, node, stat);
    const own = statOf(node);
    if (difference !== undefined) {
      if (own.czxid !== unknownStat.czxid)
        this.#contradict(step, path, difference.expected, difference.found);
      tree.observe(path, stat, node.data);
      return;
    }
    const children = this.#state.isPartial(path) ? undefined : childrenDifference(own, stat);
    if (children === undefined) return;
    if (!this.#state.mayChangeChildren(path)) this.#contradict(step, path, children.expected, children.found);
    else if (own.numChildren === stat.numChildren) this.#adoptCounts(path, stat);
  }

  #adoptCounts(path: string, { pzxid, cversion, numChildren }: Stat): void {
    const { tree } = this.#state;
    const node = tree.node(path);
    if (node === undefined) return;
    const { creates } = node;
    tree.observe(path, { ...statOf(node), pzxid, cversion, numChildren }, undefined);
    // The creates that are found later are already counted here.
    this.#state.unseen.owe(path, countFrom(creates, tree.node(path)?.creates ?? creates));
  }

  /** `ended` is the step's own session, if that is over. */
  #contradict(step: Step, path: string, expected: ResponsePart, found: ResponsePart, ended?: string): void {
    const node = this.#state.tree.node(path);
    const gone = node === undefined ? this.#state.goneWith(path) : undefined;
    const owner =
      node !== undefined && ownerKind(node.ephemeralOwner) === "session" ? node.ephemeralOwner : undefined;
    const isMissing = step.error === "NoNode" || (step.op === "getChildren" && path !== step.path);
    let kind: GuaranteeKind = step.isWrite ? "wrong-write-result" : "wrong-read";
    if (ended !== undefined) kind = "success-after-session-end";
    else if (gone !== undefined) kind = "surviving-ephemeral";
    else if (owner !== undefined && isMissing) kind = "missing-ephemeral";
    this.#stuckAt ??= path;
    this.#contradictions.push({
      kind,
      step,
      path,
      expected,
      found,
      because: node && this.#input.acknowledged.at(node.mzxid),
      isAboutExistence: node === undefined || isMissing || (step.isWrite && step.op !== "setData"),
      witness: this.#state.witnessOf(path),
      ephemeralOwner: ended ?? gone ?? owner,
      isDoubtful: this.#attempt.isDoubtful,
    });
  }
}

/** Servers write the configuration and the counters of quotas without a transaction. */
export function isServersOwn(path: string): boolean {
  return (
    path === "/zookeeper/config" ||
    (path.startsWith("/zookeeper/quota/") && path.endsWith("/zookeeper_stats"))
  );
}

/** False if the response to a write depends on the servers' settings. */
export function isPredictable({ error, mode }: Step): boolean {
  return error !== "QuotaExceeded" && !(error === "Unimplemented" && mode?.endsWith("ttl") !== false);
}
