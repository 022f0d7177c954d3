import {
  type Acl,
  childPath,
  countMax,
  isValidPath,
  noOwner,
  ownerKind,
  parentPath,
} from "../../../../model/sequential/znodes/index.ts";
import { epochOf } from "../../../../model/zxid.ts";
import { firstThat } from "../../../../model/ascending.ts";
import type { KindOfChange } from "../../../verdicts/sentences/index.ts";
import type { ZnodeCall } from "../history/calls.ts";
import { ChildCount } from "./child-count.ts";
import { Forgetting } from "./forgetting.ts";
import { type Era, type Gaps, countCauses } from "./gaps.ts";
import type { LaterStats, LaterStat } from "./hindsight.ts";
import type { KnownServers } from "./servers.ts";
import type { Commit } from "./timeline.ts";
import type { UnansweredWrite } from "./unanswered.ts";
import { createsIn, KnownZnode, parts, type Provenance, union } from "./znode.ts";

/** What a write stores. Undefined stands for unknown. */
export interface Written {
  readonly data: string | null | undefined;
  readonly dataLength: number | undefined;
  readonly timeMs: number | undefined;
}

export interface ProvenWrite {
  readonly write: UnansweredWrite;
  readonly era: Era;
  readonly witness: ZnodeCall;
}

const persistent: readonly string[] = [noOwner];
const nothing: readonly never[] = [];

/**
 * The tree at one point of the scan, as far as it is known. A znode crosses the gaps when it is next used.
 */
export class KnownTree {
  era: Era = 0;
  /** By session: why it is known to have ended. */
  readonly endedSessions: Map<string, Provenance> = new Map();
  /** The persistent znodes that one epoch had, and that a later one lacks without a known deletion. */
  readonly vanished: string[] = [];
  /** The unanswered multis that a response has shown to have happened, in the gaps since `era`. */
  readonly provenWrites: ProvenWrite[] = [];
  readonly #nodes = new Map<string, KnownZnode>();
  /** By session: the znodes that it has owned. Some may be gone, or have another owner by now. */
  readonly #owned = new Map<string, Set<KnownZnode>>();
  readonly #gaps: Gaps;
  readonly #hindsight: LaterStats;
  readonly #forgetting: Forgetting;
  readonly #isWatched: (path: string) => boolean;

  constructor(
    gaps: Gaps,
    hindsight: LaterStats,
    servers: KnownServers,
    isWatched: (path: string) => boolean,
  ) {
    this.#gaps = gaps;
    this.#hindsight = hindsight;
    this.#forgetting = new Forgetting(gaps, servers);
    this.#isWatched = isWatched;
    const root = this.#add("/", undefined);
    root.exists = true;
    root.owners = persistent;
  }

  /** What is known about a path now; undefined if no znode can have that path. */
  find(path: string): KnownZnode | undefined {
    const known = this.#nodes.get(path);
    if (known !== undefined) return this.current(known);
    if (!isValidPath(path)) return undefined;
    const missing = [path];
    while (!this.#nodes.has(missing.at(-1)!)) missing.push(parentPath(missing.at(-1)!));
    const ancestor = this.#nodes.get(missing.pop()!)!;
    return this.current(missing.reduceRight((parent, below) => this.#add(below, parent), ancestor));
  }

  findChild(parent: KnownZnode, name: string): KnownZnode | undefined {
    const known = parent.children?.get(name);
    if (known !== undefined) return this.current(known);
    return name === "" || name.includes("/") ? undefined : this.find(childPath(parent.path, name));
  }

  /** Brings a znode and its ancestors up to date. */
  current(node: KnownZnode): KnownZnode {
    if (this.#isSettled(node)) return node;
    const line = [node];
    for (let above = node.parent; above && !this.#isSettled(above); above = above.parent) line.push(above);
    for (const each of line.reverse()) this.#catchUp(each);
    return node;
  }

  /** The znodes that a session owns if they exist. */
  ownedBy(session: string): KnownZnode[] {
    const owned = this.#owned.get(session) ?? new Set();
    for (const node of owned) {
      const { owners } = this.current(node);
      if (owners?.length !== 1 || owners[0] !== session) owned.delete(node);
    }
    return [...owned];
  }

  /** A znode and all below it; undefined unless it is known which exist. */
  subtree(root: KnownZnode): KnownZnode[] | undefined {
    if (root.exists === undefined) return undefined;
    const nodes = root.exists ? [root] : [];
    for (const node of nodes) {
      if (this.current(node).listedIn !== this.era) return undefined;
      for (const child of node.children?.values() ?? []) nodes.push(child);
    }
    return nodes;
  }

  /** Which of a znode's known children exist now. */
  countChildren(node: KnownZnode): Pick<ChildCount<KnownZnode>, "present" | "uncertain"> {
    node.childCount ??= new ChildCount(node.children?.values() ?? []);
    node.childCount.update(this.era, (child) =>
      node.children?.has(child.name) === true && this.current(child).exists !== false
        ? this.#dueOf(child)
        : undefined,
    );
    return node.childCount;
  }

  /** Before this era, no gap or later Stat changes what is known about whether a current znode exists. */
  #dueOf({ path, exists, owners }: KnownZnode): Era {
    const [era, gaps] = [this.era, this.#gaps];
    const next = this.#hindsight.nextSighting(path, era);
    if (exists === true && next !== undefined && next.quietSince.life <= era) return next.era + 1;
    const shown = next === undefined ? Infinity : Math.max(era + 1, next.quietSince.life);
    const mayGo = (to: Era): boolean =>
      gaps.mayExpire(owners, era, to) || countCauses(gaps.causes("delete", path, era, to)) > 0;
    return exists === true && mayGo(gaps.all.length)
      ? Math.min(shown, firstThat(gaps.all.length, mayGo))
      : shown;
  }

  /** The znodes that a watch covers, up to date. */
  watched(): KnownZnode[] {
    return [...this.#nodes.values()].filter(({ changes }) => changes).map((node) => this.current(node));
  }

  #add(path: string, parent: KnownZnode | undefined): KnownZnode {
    const node = new KnownZnode(path, parent);
    if (this.#isWatched(path)) node.changes = [];
    this.#nodes.set(path, node);
    return node;
  }

  #isSettled({ era, exists }: KnownZnode): boolean {
    return era === this.era && exists !== undefined;
  }

  #catchUp(node: KnownZnode): void {
    const { parent } = node;
    const isUnlisted = parent && parent.listedIn >= node.era && parent.children?.has(node.name) !== true;
    if (isUnlisted) {
      // Only watches and `provenWrites` need to know what may have happened before that list.
      if (node.changes !== undefined || this.#gaps.mayChangeLife(node.path))
        this.#advance(node, parent.listedIn);
      else if (node.era < parent.listedIn)
        node.era = node.childrenQuietSince = node.dataQuietSince = node.lifeQuietSince = parent.listedIn;
      if (node.exists !== false) this.setAbsent(node, parent.sources.children);
      node.listedIn = node.era;
    }
    const next = this.#advance(node, this.era);
    if (next !== undefined) this.#learnEarly(node, next);
  }

  #advance(node: KnownZnode, to: Era): LaterStat | undefined {
    if (node.era >= to) return undefined;
    const next = this.#hindsight.nextSighting(node.path, to);
    this.#forgetting.advance(node, to, next);
    return next;
  }

  /** A later Stat also shows the present state of the parts that it dates before now. */
  #learnEarly(node: KnownZnode, { stat, call }: LaterStat): void {
    const now = this.#gaps.all[this.era - 1]!.upTo;
    if (stat.czxid > now || node.exists === false || node.parent?.exists === false) return;
    if (node.exists === undefined) this.setPresent(node, call);
    if (node.version === undefined && stat.mzxid <= now) {
      node.version = stat.version;
      node.mzxid = stat.mzxid;
      node.learnFrom("data", call);
    }
    if (node.numChildren === undefined && stat.pzxid <= now) {
      node.numChildren = stat.numChildren;
      node.creates ??= createsIn(stat);
      node.pzxid = stat.pzxid;
      node.learnFrom("children", call);
    }
  }

  // ---- what responses show

  /** From now on, the znode and its ancestors exist. */
  setPresent(znode: KnownZnode, witness: ZnodeCall | undefined): void {
    for (let node = znode; node.exists !== true; node = node.parent!) {
      if (node.exists === false) this.forgetAll(node);
      this.#noteShown(node, true, witness);
      node.learnFrom("life", witness);
      this.#attach(node, node.owners);
    }
  }

  /** From now on, neither the znode nor any below it exists. */
  setAbsent(znode: KnownZnode, source: Provenance): void {
    const nodes = [znode];
    for (const node of nodes) {
      for (const child of node.children?.values() ?? []) nodes.push(this.current(child));
      this.#noteShown(node, false, source.witness);
    }
    for (const node of nodes) {
      for (const part of parts) node.forget(part);
      node.exists = false;
      node.lastKnown = undefined;
      node.owners = node.recentAcls = nothing;
      node.acl = { options: nothing };
      node.listedIn = node.era;
      node.mayHaveLostEphemeral = false;
      node.sources.life = node.sources.children = source;
      node.parent!.children?.delete(node.name);
      node.setMortal(false, this.#gaps);
    }
  }

  /** From now on, a session owns nothing. */
  endSession(session: string, reason: Provenance): void {
    const source = { ...reason, endsSession: true } as const;
    for (const node of this.ownedBy(session)) this.setAbsent(node, source);
    this.#owned.delete(session);
    if (!this.endedSessions.has(session)) this.endedSessions.set(session, source);
  }

  /** After a contradiction about a znode's life, nothing is known of it, nor of its parent's children. */
  forgetAll(node: KnownZnode): void {
    const { parent } = node;
    for (const part of parts) node.forget(part);
    node.acl = { options: undefined };
    node.recentAcls = undefined;
    node.listedIn = -1;
    if (parent === undefined) return;
    node.exists = node.owners = node.lastKnown = undefined;
    parent.forget("children");
    parent.listedIn = -1;
  }

  setOwners(node: KnownZnode, owners: readonly string[] | undefined): void {
    const owner = owners?.length === 1 ? owners[0] : undefined;
    node.owners = owner === noOwner ? persistent : owners;
    node.setMortal(owner !== noOwner, this.#gaps);
    if (owner !== undefined && ownerKind(owner) === "session")
      this.#owned.getOrInsertComputed(owner, () => new Set()).add(node);
  }

  #attach(node: KnownZnode, owners: readonly string[] | undefined): void {
    node.exists = true;
    node.lastKnown = undefined;
    (node.parent!.children ??= new Map()).set(node.name, node);
    this.setOwners(node, owners);
  }

  /** A znode that has appeared or disappeared did so in the gaps since it was last known. */
  #noteShown(node: KnownZnode, exists: boolean, witness: ZnodeCall | undefined): void {
    if (node.lastKnown === undefined) return;
    const { zxid: after, era, wasPersistent, cause, mayBeUndone } = node.lastKnown;
    if (node.lastKnown.exists === exists) {
      if (!mayBeUndone && this.#gaps.mayChangeLife(node.path)) node.lifeQuietSince = era;
      return;
    }
    if (typeof cause === "object") {
      this.#gaps.useUp(cause, node.era);
      if (witness !== undefined && cause.call.op === "multi")
        this.provenWrites.push({ write: cause, era, witness });
    }
    const { upTo } = this.#gaps.all[node.era - 1]!;
    if (wasPersistent && epochOf(after) < epochOf(upTo)) this.vanished.push(node.path);
    const shownAt = witness?.completedAt;
    const note = ({ changes, path }: KnownZnode, as: KindOfChange): unknown =>
      changes?.push({ type: as, path, status: "shown", times: 0, shownAt, after, upTo, acl: undefined });
    note(node, exists ? "created" : "deleted");
    note(node.parent!, "children");
  }

  // ---- what transactions do; see `ZnodeTree.apply`

  /** `creates` is the parent's count after this one. */
  create(
    node: KnownZnode,
    write: Commit,
    { owner, acl, creates }: { owner: string; acl: readonly Acl[] | undefined; creates: number | undefined },
    written: Written,
  ): void {
    const source = { write };
    const parent = node.parent!;
    this.#attach(node, [owner]);
    this.#store(node, write, 0, written);
    node.czxid = node.pzxid = write.zxid;
    node.ctime = written.timeMs;
    node.creates = node.numChildren = node.aversion = 0;
    node.recentAcls = acl && [acl];
    node.acl = { options: node.recentAcls };
    for (const part of parts) node.sources[part] = source;
    this.#noteMade(node, "created", write);
    this.#changeChildren(parent, write, 1);
    parent.creates = creates === undefined ? undefined : creates & countMax;
    // Releases differ in what the overflow of this counter does (counters.ts).
    if (parent.creates === 0) parent.forget("children");
  }

  delete(node: KnownZnode, write: Commit): void {
    this.#noteMade(node, "deleted", write);
    this.#changeChildren(node.parent!, write, -1);
    this.setAbsent(node, { write });
  }

  /** Deletes an ephemeral znode at the end of its session. */
  expire(node: KnownZnode, write: Commit): void {
    this.delete(node, write);
    node.sources.life = { write, endsSession: true };
    node.parent!.mayHaveLostEphemeral = true;
  }

  setData(node: KnownZnode, write: Commit, version: number | undefined, written: Written): void {
    this.#store(node, write, version, written);
    node.changeBy("data", write);
    this.#noteMade(node, "data", write);
  }

  setAcl(
    node: KnownZnode,
    write: Commit,
    aversion: number | undefined,
    acl: readonly Acl[] | undefined,
  ): void {
    node.aversion = aversion;
    node.aclZxid = write.zxid;
    node.acl = { options: acl && [acl] };
    node.recentAcls = union(node.recentAcls, [acl]);
    node.changeBy("acl", write);
  }

  #store(node: KnownZnode, { zxid }: Commit, version: number | undefined, written: Written): void {
    node.mzxid = zxid;
    node.version = version;
    node.mtime = written.timeMs;
    node.data = written.data;
    node.dataLength = written.dataLength;
  }

  #changeChildren(parent: KnownZnode, write: Commit, difference: number): void {
    parent.pzxid = write.zxid;
    if (parent.numChildren !== undefined) parent.numChildren += difference;
    parent.changeBy("children", write);
    this.#noteMade(parent, "children", write);
  }

  #noteMade({ changes, path, acl }: KnownZnode, type: KindOfChange, commit: Commit): void {
    if (changes === undefined) return;
    const { zxid, call } = commit;
    const shownAt = commit.shownAt ?? (call?.isAnswered === true ? call.completedAt : undefined);
    const last = changes.at(-1);
    const previous = last?.upTo === zxid && last.status === "made" ? last : undefined;
    changes.push({
      type,
      path,
      status: "made",
      times: 1,
      shownAt,
      after: zxid - 1,
      upTo: zxid,
      acl,
      sentAt: call?.op === "closeSession" ? undefined : call?.invokedAt,
      previous,
    });
  }
}
