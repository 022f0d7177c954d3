import { noOwner, ownerFor, ownerKind, sequenceNumber } from "../../../../model/sequential/znodes/index.ts";
import type { KindOfChange } from "../../../verdicts/sentences/index.ts";
import { anyVersion, isSessionId } from "../history/calls.ts";
import { type Causes, countCauses, type Era, type Gaps } from "./gaps.ts";
import type { LaterStat } from "./hindsight.ts";
import type { KnownServers } from "./servers.ts";
import { type KnownAcl, type KnownZnode, type ZnodePart, hasFirstAcl, parts, union } from "./znode.ts";

/** For each part: the era up to which gaps can have changed it. */
type Limits = Readonly<Record<ZnodePart, Era>>;

/** What some gaps may have done to a znode, and how often. */
interface Reach {
  readonly creates: Causes;
  readonly deletes: Causes;
  readonly mayExpire: boolean;
  readonly setDatas: number;
  readonly setAcls: Causes;
  readonly childCreates: number;
  readonly childDeletes: number;
  readonly childExpiries: number;
}

const none: Causes = [];

const untouched: Reach = {
  creates: none,
  deletes: none,
  mayExpire: false,
  setDatas: 0,
  setAcls: none,
  childCreates: 0,
  childDeletes: 0,
  childExpiries: 0,
};

/** Takes a znode across gaps. It forgets what they may have changed, and nothing else. */
export class Forgetting {
  readonly #gaps: Gaps;
  readonly #servers: KnownServers;

  constructor(gaps: Gaps, servers: KnownServers) {
    this.#gaps = gaps;
    this.#servers = servers;
  }

  /** The parent must have come at least as far. `next` is the znode's first Stat from the era `to` on. */
  advance(node: KnownZnode, to: Era, next: LaterStat | undefined): void {
    const widest = this.#reach(node, { life: to, data: to, children: to, acl: to });
    let reach = widest;
    if (parts.some((part) => touches(widest, part))) {
      const limit = (part: ZnodePart): Era => Math.min(to, next?.quietSince[part] ?? to);
      const limits = {
        life: Math.min(limit("life"), node.parent?.childrenQuietSince ?? 0),
        data: limit("data"),
        children: limit("children"),
        acl: limit("acl"),
      };
      if (parts.some((part) => limits[part] < to)) reach = this.#reach(node, limits);
      for (const part of parts.filter((each) => touches(widest, each) && !touches(reach, each))) {
        const keptBy = limit(part) < to ? next?.call : node.parent?.sources.children.keptBy;
        const { write, witness } = node.sources[part];
        node.sources[part] = { write, witness, keptBy };
      }
      const aclInGaps = this.#forgetAcl(node, reach, to, next);
      if (node.changes !== undefined) this.#noteChanges(node, reach, limits, aclInGaps, next);
      this.#forget(node, reach, limits);
    }
    if (node.listedIn === node.era && childChanges(reach) === 0) node.listedIn = to;
    node.era = to;
  }

  #reach(node: KnownZnode, limits: Limits): Reach {
    const { path, era, exists } = node;
    const gaps = this.#gaps;
    const findCreates = (): Causes =>
      gaps.causes("create", path, era, limits.life, this.#mayBeNumbered(node));
    const firstCreates = exists === true ? none : findCreates();
    if (exists === false && countCauses(firstCreates) === 0) return untouched;

    const childCreates = countCauses(gaps.causes("create child", path, era, limits.children));
    const childDeletes = countCauses(gaps.causes("delete child", path, era, limits.children));
    const childExpiries = this.#childExpiries(node, limits.children);
    const setDatas = gaps.causes("setData", path, era, limits.data);
    const deletes = gaps.causes("delete", path, era, limits.life);

    // The first of these writes must have expected the version that the znode had.
    const version = countCauses(firstCreates) === 0 ? node.version : undefined;
    const mayBeWritten = mayMatch(setDatas, version);
    const mayBeEmpty = exists !== true || !node.numChildren || childDeletes + childExpiries > 0;
    const mayBeDeleted = mayBeEmpty && mayMatch(deletes, mayBeWritten ? undefined : version);
    const mayGo = mayBeDeleted || (mayBeEmpty && gaps.mayExpire(node.owners, era, limits.life));
    const creates = exists === true && mayGo ? findCreates() : firstCreates;
    const mayBeNew = countCauses(creates) > 0;
    return {
      creates,
      deletes: mayBeDeleted || mayBeNew ? deletes : none,
      mayExpire: mayBeEmpty && gaps.mayExpire(union(node.owners, ownersOf(creates)), era, limits.life),
      setDatas: mayBeWritten || mayBeNew ? countCauses(setDatas) : 0,
      setAcls: gaps.causes("setACL", path, era, limits.acl),
      childCreates,
      childDeletes,
      childExpiries,
    };
  }

  /** False if the parent has not given out the number in this znode's name yet. */
  #mayBeNumbered({ parent, name, era }: KnownZnode): boolean {
    if (parent?.creates === undefined || (parent.czxid ?? Infinity) > this.#gaps.all[era]!.after) return true;
    return parent.creates >= 2 ** 29 || (sequenceNumber(name) ?? 0) < parent.creates;
  }

  /** How many of its children the leader may have deleted by itself. */
  #childExpiries({ path, era, listedIn, mortals }: KnownZnode, to: Era): number {
    if (era >= to) return 0;
    const unlisted = ownersOf(this.#gaps.causes("create child", path, Math.max(0, listedIn), to));
    if (unlisted === undefined) return Infinity;
    const { length } = unlisted.filter((owner) => this.#gaps.mayExpire([owner], era, to));
    return length + (mortals?.countExpiries(era, to) ?? 0);
  }

  /** Returns the ACL that applied within the gaps. */
  #forgetAcl(node: KnownZnode, reach: Reach, to: Era, next: LaterStat | undefined): KnownAcl {
    if (!touches(reach, "acl")) return node.acl;
    const aclsOf = (causes: Causes) =>
      causes === "anybody"
        ? undefined
        : causes.map(({ part, write }) =>
            this.#servers.storedAcl("acl" in part ? part.acl : undefined, write.call),
          );
    const added = union(union([], aclsOf(reach.creates)), aclsOf(reach.setAcls));
    const options = union(node.acl.options, added);
    const showsNewAcl = (next?.stat.aversion ?? 0) !== 0;
    const isUnseen = reach.creates === "anybody" || reach.setAcls === "anybody";
    const before = node.acl.readers === undefined ? (node.acl.presumed ?? node.acl) : node.acl;
    const presumed = isUnseen && !showsNewAcl && node.changes !== undefined ? before : undefined;
    node.recentAcls = union(node.recentAcls, added);
    const { after, upTo } = this.#gaps.range(node.era, to);
    node.aclZxid = upTo;
    // One transaction cannot both set an ACL and trigger a watch.
    const first = upTo - after === 1 && node.exists === true ? node.acl : undefined;
    node.acl = { options, presumed };
    return { options, presumed, first };
  }

  #noteChanges(node: KnownZnode, reach: Reach, limits: Limits, aclInGaps: KnownAcl, next?: LaterStat): void {
    const { path, era } = node;
    // A znode that still has its first ACL has had it since its creation.
    const settled = aclInGaps !== node.acl && next && hasFirstAcl(next.stat) ? next.stat.czxid - 1 : Infinity;
    const note = (type: KindOfChange, times: number, to: Era, lastZxid = Infinity): void => {
      if (times === 0) return;
      const range = this.#gaps.range(era, to);
      const upTo = Math.min(range.upTo, lastZxid);
      const split = type === "deleted" ? upTo : Math.max(range.after, Math.min(settled, upTo));
      const add = (after: number, last: number, acl: KnownAcl): unknown =>
        node.changes!.push({
          type,
          path,
          status: "possible",
          times,
          shownAt: undefined,
          after,
          upTo: last,
          acl,
        });
      if (range.after < split) add(range.after, split, aclInGaps);
      if (split < upTo) add(split, upTo, node.acl);
    };
    const creates = countCauses(reach.creates);
    const lives = creates + (node.exists === false ? 0 : 1);
    note("created", creates, limits.life, next?.stat.czxid);
    note(
      "deleted",
      reach.mayExpire ? lives : Math.min(lives, countCauses(reach.deletes)),
      limits.life,
      next?.stat.czxid,
    );
    note("data", reach.setDatas, limits.data, next?.stat.mzxid);
    note("children", childChanges(reach), limits.children, next?.stat.pzxid);
  }

  #forgetExistence(node: KnownZnode, reach: Reach): void {
    const { exists, era, owners } = node;
    if (exists !== undefined) {
      const zxid = this.#gaps.all[era]!.after;
      const wasPersistent = owners?.length === 1 && owners[0] === noOwner;
      node.lastKnown = {
        exists,
        zxid,
        era,
        wasPersistent,
        goesWith: sessionOf(node),
        cause: undefined,
        mayBeUndone: false,
      };
    }
    node.exists = undefined;
    node.owners = union(owners, ownersOf(reach.creates));
    const last = node.lastKnown;
    if (last === undefined) return;
    if (countCauses(reach.deletes) > 0) last.goesWith = undefined;
    const removals = reach.mayExpire ? "anybody" : reach.deletes;
    const causes = last.exists ? removals : reach.creates;
    last.mayBeUndone ||= countCauses(last.exists ? reach.creates : removals) > 0;
    if (causes === "anybody") last.cause = "several";
    else for (const { write } of causes) last.cause = (last.cause ?? write) === write ? write : "several";
  }

  #forget(node: KnownZnode, reach: Reach, limits: Limits): void {
    const mayBeNew = countCauses(reach.creates) > 0;
    node.mzxidMin = node.mzxid ?? node.mzxidMin;
    node.pzxidMin = node.pzxid ?? node.pzxidMin;
    if (reach.setDatas > 0) node.dataQuietSince = limits.data;
    if (touches(reach, "life")) {
      node.lifeQuietSince = limits.life;
      this.#forgetExistence(node, reach);
    }
    if (mayBeNew) node.forget("life");
    if (touches(reach, "data")) node.forget("data");
    if (touches(reach, "acl")) node.forget("acl");
    if (!touches(reach, "children")) return;
    const { creates } = node;
    const source = node.sources.children;
    node.forget("children");
    if (!mayBeNew && reach.childCreates === 0) {
      node.creates = creates;
      node.sources.children = source;
    }
    if (childChanges(reach) > 0) node.childrenQuietSince = limits.children;
    if (reach.childExpiries > 0) node.mayHaveLostEphemeral = true;
  }
}

/** The id of the session that owns a znode; undefined if none does, or if that is unknown. */
export function sessionOf({ owners }: KnownZnode): string | undefined {
  const owner = owners?.length === 1 ? owners[0]! : "";
  return isSessionId(owner) && ownerKind(owner) === "session" ? owner : undefined;
}

function touches(reach: Reach, part: ZnodePart): boolean {
  if (countCauses(reach.creates) > 0) return true;
  if (part === "life") return countCauses(reach.deletes) > 0 || reach.mayExpire;
  if (part === "data") return reach.setDatas > 0;
  return part === "acl" ? countCauses(reach.setAcls) > 0 : childChanges(reach) > 0;
}

function childChanges({ childCreates, childDeletes, childExpiries }: Reach): number {
  return childCreates + childDeletes + childExpiries;
}

function mayMatch(causes: Causes, version: number | undefined): boolean {
  if (causes === "anybody" || version === undefined) return countCauses(causes) > 0;
  return causes.some(
    ({ part }) => "version" in part && (part.version === anyVersion || part.version === version),
  );
}

function ownersOf(creates: Causes): readonly string[] | undefined {
  if (creates === "anybody") return undefined;
  return creates.map(({ part, write }) =>
    part.op === "create" ? ownerFor(part.mode, write.call.session, part.ttlMs) : noOwner,
  );
}
