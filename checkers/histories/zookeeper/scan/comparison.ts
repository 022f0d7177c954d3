import type { Stat } from "../../../../model/history/index.ts";
import {
  childPath,
  clientOwner,
  containerOwner,
  cversionOf,
  noOwner,
  ownerKind,
} from "../../../../model/sequential/znodes/index.ts";
import type { ResponsePart } from "../../../verdicts/sentences/index.ts";
import { lengthOf } from "../history/for-each-stat.ts";
import { configPath, isServerManaged } from "../history/server-managed.ts";
import { mayBeSameOwner, type ZnodeCall } from "../history/calls.ts";
import type { Mismatch } from "./contradictions.ts";
import { sessionOf } from "./forgetting.ts";
import type { KnownTree } from "./known-tree.ts";
import {
  createsIn,
  hasFirstAcl,
  type Field,
  fieldsByPart,
  type KnownZnode,
  type ZnodePart,
  parts,
} from "./znode.ts";

/** What stock releases often get wrong must not hide another difference. */
const usualKinds: ReadonlySet<Mismatch["kind"]> = new Set([
  "multi-without-stat",
  "exists-without-permission",
  "stale-acl",
  "stale-children",
  "stale-quota",
] as const);

/**
 * Compares one response after the other with the tree. What is known must agree, and what is unknown is
 * learnt. Methods that return a boolean say whether it agreed. A read that disagrees teaches nothing.
 */
export class Comparison {
  readonly tree: KnownTree;
  /** The first difference of the current response. */
  mismatch: Mismatch | undefined;
  /** False if some of the current response could not be compared. */
  isFull = true;
  #call: ZnodeCall | undefined;

  constructor(tree: KnownTree) {
    this.tree = tree;
  }

  /** A logged transaction may have no call. */
  begin(call: ZnodeCall | undefined): void {
    this.#call = call;
    this.mismatch = undefined;
    this.isFull = true;
  }

  differs(mismatch: Mismatch): false {
    const isUsual = ({ kind }: Mismatch): boolean => usualKinds.has(kind);
    if (this.mismatch === undefined || (isUsual(this.mismatch) && !isUsual(mismatch)))
      this.mismatch = mismatch;
    return false;
  }

  differsIn(
    { path, sources }: KnownZnode,
    part: ZnodePart,
    expected: ResponsePart,
    found: ResponsePart,
  ): false {
    return this.differs({ path, expected, found, source: sources[part] });
  }

  /** `found` and `expected` word the finding, if there is one. */
  exists(node: KnownZnode, exists: boolean, found?: ResponsePart, expected?: ResponsePart): boolean {
    if (node.exists === exists) return true;
    if (node.exists !== undefined) return this.differsInLife(node, found, expected);
    this.isFull = false;
    if (exists) {
      this.tree.setPresent(node, this.#call);
      return true;
    }
    if (!this.children(node, [])) return false;
    const session = node.lastKnown?.goesWith;
    if (session !== undefined && !this.#showsEndOf(session)) return false;
    this.tree.setAbsent(node, { witness: this.#call });
    return true;
  }

  /** The response says the opposite of `node.exists`. */
  differsInLife(node: KnownZnode, found?: ResponsePart, expected?: ResponsePart): false {
    const { path, exists = false } = node;
    const source = node.sources.life;
    const isOfSession = exists
      ? node.owners?.every((owner) => ownerKind(owner) === "session") === true
      : source.endsSession === true;
    return this.differs({
      path,
      found: found ?? { exists: !exists },
      expected: expected ?? { exists },
      source,
      kind: isOfSession ? `${exists ? "missing" : "surviving"}-ephemeral` : undefined,
    });
  }

  /** A znode is gone that only the end of its session can have deleted. That took all the others along. */
  #showsEndOf(session: string): boolean {
    const survivor = this.tree.ownedBy(session).find(({ exists }) => exists === true);
    if (survivor !== undefined) {
      const { path, sources } = survivor;
      const found = { endedSession: session };
      const expected = { exists: true };
      return this.differs({ path, found, expected, source: sources.life, kind: "surviving-ephemeral" });
    }
    this.tree.endSession(session, { witness: this.#call });
    return true;
  }

  /** The znode has exactly these children. */
  children(node: KnownZnode, names: readonly string[]): boolean {
    const { tree } = this;
    const listed = new Set(names);
    if (listed.size < names.length)
      return this.differs({
        path: node.path,
        expected: { children: "distinct" },
        found: { children: names },
      });
    if (node.listedIn !== tree.era) this.isFull = false;
    else if (names.length === (node.children?.size ?? 0) && names.every((name) => node.children!.has(name)))
      return true;

    const children: KnownZnode[] = [];
    for (const name of new Set([...names, ...(node.children?.keys() ?? [])])) {
      const child = tree.findChild(node, name);
      const isListed = listed.has(name);
      if (child !== undefined && child.exists !== !isListed) {
        if (child.exists === undefined) children.push(child);
        continue;
      }
      const found = { child: childPath(node.path, name), isListed };
      const expected = { child: childPath(node.path, name), isListed: !isListed };
      return child
        ? this.differsInLife(child, found, expected)
        : this.differsIn(node, "children", expected, found);
    }
    return this.#learnList(node, names.length, children, ({ name }) => listed.has(name));
  }

  /** The znode has this many children. `isListed` decides for those that were uncertain. */
  #learnList(
    node: KnownZnode,
    count: number,
    uncertain: readonly KnownZnode[],
    isListed: (child: KnownZnode) => boolean,
  ): boolean {
    if (node.exists === true && !this.field(node, "children", "numChildren", count)) return false;
    if (!uncertain.every((child) => this.exists(child, isListed(child)))) return false;
    node.listedIn = this.tree.era;
    node.learnFrom("children", this.#call);
    return true;
  }

  /** The znode, which is known to exist, has these data. */
  data(node: KnownZnode, data: string | null): boolean {
    if (node.data === data) return true;
    if (isServerManaged(node.path)) return true;
    if (node.data !== undefined) return this.differsIn(node, "data", { data: node.data }, { data });
    if (
      node.dataLength !== undefined &&
      !this.field(node, "data", "dataLength", lengthOf(data) ?? node.dataLength)
    )
      return false;
    this.isFull = false;
    node.data = data;
    node.learnFrom("data", this.#call);
    return true;
  }

  /** The znode, which is known to exist, has this Stat. */
  stat(node: KnownZnode, stat: Stat): boolean {
    if (node.agreedStat === stat) return true;
    if (node.path === configPath) {
      this.isFull = false;
      return true;
    }
    if (node.czxid === undefined && stat.mzxid < stat.czxid) {
      const expected = { field: "mzxid", value: stat.czxid, bound: "at least" } as const;
      return this.differs({ path: node.path, expected, found: { field: "mzxid", value: stat.mzxid } });
    }
    if (isServerManaged(node.path)) node.dataLength = stat.dataLength;
    const hadCount = node.listedIn === this.tree.era || node.countedIn === this.tree.era;
    for (const part of parts) {
      for (const field of fieldsByPart[part]) {
        const value = field === "creates" ? createsIn(stat) : stat[field];
        if (node[field] !== value && !this.field(node, part, field, value)) return false;
      }
    }
    if (!this.owner(node, stat.ephemeralOwner) || !(hadCount || this.#count(node, stat))) return false;
    if (hasFirstAcl(stat)) node.recentAcls = node.acl.options;
    node.agreedStat = stat;
    return true;
  }

  /** If the known children are as many as the Stat counts, there are no others. */
  #count(node: KnownZnode, { numChildren }: Stat): boolean {
    node.countedIn = this.tree.era;
    if ((node.children?.size ?? 0) < numChildren) return true;
    const { present, uncertain } = this.tree.countChildren(node);
    if (present.size < numChildren) return true;
    if (present.size === numChildren) {
      this.isFull = false;
      return this.#learnList(
        node,
        numChildren,
        [...uncertain].map((child) => this.tree.current(child)),
        () => false,
      );
    }
    return this.differs({
      path: node.path,
      expected: { field: "numChildren", value: present.size, bound: "at least" },
      found: { field: "numChildren", value: numChildren },
      source: [...(node.children?.values() ?? [])].findLast((child) => present.has(child))?.sources.life,
    });
  }

  field(node: KnownZnode, part: ZnodePart, field: Field, value: number): boolean {
    const known = node[field];
    if (known === value) return true;
    const isTime = field === "ctime" || field === "mtime";
    if (known === undefined) {
      node[field] = value;
      // The leader's clock decides a time, so no history can predict it.
      if (isTime) node.timeWitness = this.#call;
      else node.learnFrom(part, this.#call);
      this.isFull &&= isTime;
      return true;
    }
    const show = (count: number): ResponsePart =>
      field === "creates"
        ? { field: "cversion", value: cversionOf(count, node.numChildren ?? 0) }
        : { field, value: count };
    if (!isTime) return this.differsIn(node, part, show(known), show(value));
    const source = { write: node.sources[part].write, witness: node.timeWitness };
    return this.differs({
      path: node.path,
      expected: show(known),
      found: show(value),
      source,
      kind: "times-differ",
    });
  }

  /** The znode has this ephemeralOwner, as clients see it. */
  owner(node: KnownZnode, shown: string): boolean {
    const { owners, path } = node;
    const source = shown === noOwner ? undefined : this.tree.endedSessions.get(shown);
    // Other checks report a create that succeeds after the end of its session.
    const mayExist = source === undefined || this.#call?.isWrite === true;
    if (owners?.length === 1 && owners[0] === shown && mayExist) return true;
    const found = { field: "ephemeralOwner", value: shown };
    const fitting = owners?.filter((owner) => mayBeSameOwner(clientOwner(owner), shown));
    if (fitting?.length === 0)
      return this.differsIn(node, "life", { ...found, value: clientOwner(owners![0] ?? noOwner) }, found);
    if (source !== undefined)
      return this.differs({ path, expected: { exists: false }, found, source, kind: "surviving-ephemeral" });

    // A Stat does not tell containers and TTL znodes from persistent ones. ZooKeeper's own have czxid 0.
    const ownerless = fitting ?? (node.czxid === 0 ? [noOwner] : [noOwner, containerOwner]);
    this.tree.setOwners(node, shown === noOwner ? ownerless : [shown]);
    if (owners === undefined || sessionOf(node) !== undefined) node.learnFrom("life", this.#call);
    return true;
  }
}
