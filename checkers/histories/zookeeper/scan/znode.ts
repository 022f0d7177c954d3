import type { Stat } from "../../../../model/history/index.ts";
import { type Acl, nodeName } from "../../../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../../../model/zxid.ts";
import type { KindOfChange } from "../../../verdicts/sentences/index.ts";
import type { ZnodeCall } from "../history/calls.ts";
import type { ChildCount } from "./child-count.ts";
import type { Era, Gaps, ZxidSpan } from "./gaps.ts";
import { Mortals, type Owners } from "./mortals.ts";
import type { Known } from "./servers.ts";
import type { Commit } from "./timeline.ts";
import type { UnansweredWrite } from "./unanswered.ts";

/**
 * The parts of a znode that change independently. Its life is whether it exists, since when, and for whom.
 */
export type ZnodePart = "life" | "data" | "children" | "acl";

/** The numbers of each part. `creates` and `numChildren` together give cversion. */
export const fieldsByPart = {
  life: ["czxid", "ctime"],
  data: ["mzxid", "version", "mtime", "dataLength"],
  children: ["numChildren", "creates", "pzxid"],
  acl: ["aversion"],
} as const;

export const parts: readonly ZnodePart[] = ["life", "data", "children", "acl"];

export type Field = (typeof fieldsByPart)[ZnodePart][number];

/** How many children were ever created, modulo 2^31. A Stat has creates + deletes, and creates - deletes. */
export function createsIn({ cversion, numChildren }: Stat): number {
  return (cversion + numChildren) >>> 1;
}

/** True if no setACL has changed the znode. The aversion of an initial znode may have wrapped around to 0. */
export function hasFirstAcl({ aversion, czxid }: Stat): boolean {
  return aversion === 0 && czxid > 0;
}

/** Why a part of a znode is known. A finding cites these events. */
export interface Provenance {
  /** The last known transaction that changed it. */
  readonly write?: Commit | undefined;
  /** The response that showed what the writes had left unknown. */
  readonly witness?: ZnodeCall | undefined;
  /** The later response that proves that a gap has not changed it. */
  readonly keptBy?: ZnodeCall | undefined;
  /** True if the znode has gone with its session. */
  readonly endsSession?: true;
}

const noSource: Provenance = {};

/** The ACL of a znode for as long as it cannot have changed. Later responses add to what is known of it. */
export interface KnownAcl {
  /** It is one of these; undefined if it may be any. */
  options: readonly (readonly Acl[])[] | undefined;
  /** What a client has asked for. With the scheme "auth", the server may have stored other entries. */
  requested?: readonly Acl[] | undefined;
  /** By session: the reads that it has permitted, in order. Kept only for watched znodes. */
  readers?: Map<string, ZnodeCall[]>;
  /** The ACL before a gap, if nothing shows that the gap has changed it. */
  presumed?: KnownAcl | undefined;
  /** The ACL before a gap, if the first change in that gap must have met it. */
  first?: KnownAcl | undefined;
}

/** A change of a watched znode, somewhere in a range of zxids. */
export interface ZnodeChange extends ZxidSpan {
  readonly type: KindOfChange;
  readonly path: string;
  /** "made" by a commit; "possible" in a gap; or "shown" to have happened in a gap. */
  readonly status: "made" | "possible" | "shown";
  /** How often it can have happened. */
  readonly times: number;
  /** It decides who gets the event. A shown change has that of the possible ones in its range. */
  readonly acl: KnownAcl | undefined;
  /** The index of an event that shows it. */
  readonly shownAt: number | undefined;
  /** The index of its request. */
  readonly sentAt?: number | undefined;
  /** The change of the same znode before it, if the same commit has made that. */
  readonly previous?: ZnodeChange | undefined;
}

interface LastKnown {
  readonly exists: boolean;
  readonly zxid: Zxid;
  readonly wasPersistent: boolean;
  /** The session whose end alone can have deleted the znode since. */
  goesWith: string | undefined;
  readonly era: Era;
  /**
   * The one unanswered write that can have created or deleted it since; "several" if there are other causes.
   */
  cause: UnansweredWrite | "several" | undefined;
  /** True if something can have undone that. */
  mayBeUndone: boolean;
}

/** What is known about one path. Undefined stands for unknown. Its values apply if it exists. */
export class KnownZnode implements Record<Field, number | undefined> {
  readonly path: string;
  readonly name: string;
  readonly parent: KnownZnode | undefined;
  /** The gaps before this era have been taken into account. */
  era: Era = 0;
  #exists: Known;
  /** Present while `exists` is unknown, if it was known before. */
  lastKnown: LastKnown | undefined;
  /** Its ephemeralOwner is one of these, in the encoding of the znode model. */
  owners: readonly string[] | undefined;
  czxid: Zxid | undefined;
  ctime: number | undefined;

  mzxid: Zxid | undefined;
  mtime: number | undefined;
  version: number | undefined;
  dataLength: number | undefined;
  data: string | null | undefined;

  pzxid: Zxid | undefined;
  creates: number | undefined;
  numChildren: number | undefined;
  /** By name: the children that were known to exist, and are not known to be gone. */
  children: Map<string, KnownZnode> | undefined;
  /** Made when a Stat is first compared with them. */
  childCount: ChildCount<KnownZnode> | undefined;
  /** Those among them that the leader may delete by itself. */
  mortals: Mortals | undefined;
  /** Its entry among its parent's `mortals`. */
  #mortal: { readonly owners: Owners } | undefined;
  /** The last era in which `children` had exactly those that existed. */
  listedIn: Era = -1;
  /** The last era in which `children` was compared with the count in a Stat. */
  countedIn: Era = -1;
  /** The eras since which no gap has changed its children, its data, and whether it exists. */
  childrenQuietSince: Era = 0;
  dataQuietSince: Era = 0;
  lifeQuietSince: Era = 0;
  /** The values before a gap made them unknown. They can only have grown. */
  mzxidMin: Zxid = 0;
  pzxidMin: Zxid = 0;
  /** True if the end of a session may have deleted a child since no change of it was last in flight. */
  mayHaveLostEphemeral = false;

  aversion: number | undefined;
  acl: KnownAcl = { options: undefined };
  /** No transaction after this one has changed its ACL. */
  aclZxid: Zxid = 0;
  /** All ACLs that it may have had since no change of it was last in flight. */
  recentAcls: KnownAcl["options"];

  readonly sources: Record<ZnodePart, Provenance> = {
    life: noSource,
    data: noSource,
    children: noSource,
    acl: noSource,
  };
  /** The response that last showed an unknown ctime or mtime. */
  timeWitness: ZnodeCall | undefined;
  /** The last Stat that agreed with all of the above. Equal Stats are one object, so this saves comparing. */
  agreedStat: Stat | undefined;
  /** Present if a watch covers it. */
  changes: ZnodeChange[] | undefined;

  constructor(path: string, parent: KnownZnode | undefined) {
    this.path = path;
    this.name = nodeName(path);
    this.parent = parent;
  }

  forget(part: ZnodePart): void {
    for (const field of fieldsByPart[part]) this[field] = undefined;
    if (part === "data") this.data = undefined;
    this.sources[part] = noSource;
    this.agreedStat = undefined;
  }

  get exists(): Known {
    return this.#exists;
  }

  set exists(exists: Known) {
    this.#exists = exists;
    this.parent?.childCount?.changed.add(this);
  }

  /** Updates its entry among its parent's `mortals`. */
  setMortal(isMortal: boolean, gaps: Gaps): void {
    const { parent, owners } = this;
    if (parent === undefined || (isMortal && owners !== undefined && this.#mortal?.owners === owners)) return;
    if (this.#mortal !== undefined) parent.mortals!.add(this.#mortal.owners, -1);
    if (isMortal) (parent.mortals ??= new Mortals(gaps)).add(owners, 1);
    parent.childCount?.changed.add(this);
    this.#mortal = isMortal ? { owners } : undefined;
  }

  /** Takes all values from a snapshot. */
  restore(
    stat: Stat,
    data: string | null | undefined,
    acl: readonly Acl[] | undefined,
    source: Provenance,
  ): void {
    for (const part of parts) {
      for (const field of fieldsByPart[part])
        this[field] = field === "creates" ? createsIn(stat) : stat[field];
      this.sources[part] = source;
    }
    this.data = data;
    this.acl.options = acl && [acl];
    this.recentAcls = this.acl.options;
    this.listedIn = this.era;
    this.agreedStat = undefined;
  }

  /** Notes that a response has added to what is known of a part. */
  learnFrom(part: ZnodePart, witness: ZnodeCall | undefined): void {
    const { write, keptBy } = this.sources[part];
    this.sources[part] = { write, witness, keptBy };
  }

  changeBy(part: ZnodePart, write: Commit): void {
    const { witness, keptBy } = this.sources[part];
    this.sources[part] = { write, witness, keptBy };
    this.agreedStat = undefined;
  }
}

/** A list of possible values that is longer than this says too little to be worth its time. */
const optionsMax = 64;

/** The values of both lists. Undefined stands for all that there are. */
export function union<Item>(
  items: readonly Item[] | undefined,
  others: readonly (Item | undefined)[] | undefined,
): readonly Item[] | undefined {
  if (items === undefined || others === undefined || others.includes(undefined)) return undefined;
  if (others.every((other) => items.includes(other!))) return items;
  const all = new Set([...items, ...(others as readonly Item[])]);
  const byText = new Map(
    [...all].map((item) => [typeof item === "string" ? item : JSON.stringify(item), item]),
  );
  return byText.size > optionsMax ? undefined : [...byText.values()];
}
