import {
  childPath,
  countFrom,
  noOwner,
  ownerKind,
  parentPath,
  type SubRequest,
  type TransactionBody,
  type Znode,
} from "../../../model/sequential/znodes/index.ts";
import { initialZxid } from "../../zxids.ts";
import { isUnknownSession, anyVersion } from "../history/steps.ts";
import { explains, mayCreate, rankCandidate, ranks } from "./candidate-matching.ts";
import type { Choices } from "./choices.ts";
import { canExpiryExplain } from "./expiry-matching.ts";
import { type Hypothesis, fitsEvidence } from "./hypothesis.ts";
import {
  type InferenceSources,
  type TransactionPosition,
  type InferenceHost,
  prerequisitePlace,
  takesRealZxid,
} from "./inference.ts";
import type { InsertedTransactions } from "./inserted-transactions.ts";
import { prepareCandidate } from "./prepared-writes.ts";
import { type UnansweredWrite, type CandidateKind } from "./unanswered-writes.ts";

/** The limit of unanswered writes that are inserted before each other to make one of them possible. */
const depthMax = 3;

/** Added to the rank of an explanation without a zxid, so that all those with one are tried first. */
const inexactPenalty = ranks.speculative + 1;

/** One possible explanation of a change. The one with the least `rank` is the most likely. */
interface Explanation {
  /** Compared by identity: the unanswered write, the session that expires, or the path the leader deletes. */
  readonly cause: UnansweredWrite | string;
  readonly rank: number;
  readonly apply: () => void;
}

/**
 * Chooses the transactions that nobody acknowledged: unanswered writes, session expiries, and
 * the leader's deletions of containers and TTL nodes.
 *
 * When a reply shows a change that the tree lacks, the replay calls `create`, `setData` or `delete`.
 * These methods list all explanations of the change, rank them, and apply the one that `Choices` selects.
 * If the attempt fails later, the next attempt selects another one. They return false if there is no
 * explanation.
 *
 * For example, a read no longer finds the ephemeral node /lock. Either a delete that timed out took
 * effect, or the owner's session expired. If a later read still finds another node of that session, only
 * the delete remains.
 *
 * A *candidate* is an unanswered write, and a *hypothesis* says that it has made a change at a *position*: at
 * a real zxid, or just before one. The `explain` methods only list options; nothing changes until one is
 * applied. `InsertedTransactions` then changes the tree, and remembers what is used up.
 *
 * The methods are mutually recursive. An option may need other writes first, such as the create of a parent.
 * Applying it then calls `create`, `setData` or `delete` again, at most `depthMax` levels deep.
 */
export class InferredWrites {
  readonly #host: InferenceHost;
  readonly #sources: InferenceSources;
  readonly #choices: Choices;
  readonly #inserted: InsertedTransactions;
  /** The number of unanswered writes that are being inserted to make another one possible. */
  #depth = 0;
  /** A multi for which other writes are being inserted. It must not be chosen as one of those itself. */
  #waitingMulti: UnansweredWrite | undefined;

  constructor(
    host: InferenceHost,
    sources: InferenceSources,
    choices: Choices,
    inserted: InsertedTransactions,
  ) {
    this.#host = host;
    this.#sources = sources;
    this.#choices = choices;
    this.#inserted = inserted;
  }

  /** Inserts a create of the path. Returns false if there is none. */
  create(path: string, position: TransactionPosition, data?: string | null): boolean {
    if (this.#host.tree.node(path) !== undefined) return false;
    const fits = (request: SubRequest): boolean => mayCreate(request, path, data);
    const options = this.#explainChildChange(path, position, (triedPlace) =>
      this.#explainByWrites("create", path, triedPlace, fits),
    );
    return this.#applyChosen(path, options);
  }

  /** Inserts a setData of the path. One that expects a later version needs others before it. */
  setData(path: string, position: TransactionPosition, data?: string | null): boolean {
    const version = this.#host.tree.node(path)?.version;
    if (version === undefined) return false;
    const fits = (request: SubRequest): boolean => {
      if (request.op !== "setData" || request.path !== path) return false;
      if (data !== undefined && request.data !== data) return false;
      return request.version === anyVersion || countFrom(version, request.version) >= 0;
    };
    return this.#applyChosen(path, this.#explainByWrites("setData", path, position, fits));
  }

  /**
   * Raises the node's version by inserting `gap` setDatas. Returns false if it cannot, or if there is no gap.
   */
  fillVersions(path: string, gap: number, position: TransactionPosition): boolean {
    const openWrites = this.#sources.unanswered.find("setData", path, position.zxid, position.seenAt);
    // Counting first avoids inserting some writes when there are too few to close the gap.
    if (gap > openWrites.filter((candidate) => !this.#inserted.isUsed(candidate)).length) return false;
    for (let filled = 0; filled < gap; filled++) if (!this.setData(path, position)) return false;
    return gap > 0;
  }

  /** Inserts a deletion of the path: by a client, by the end of its session, or by the leader. */
  delete(path: string, position: TransactionPosition): boolean {
    const node = this.#host.tree.node(path);
    if (node === undefined) return false;

    // The leader deletes a container or a TTL node only when it is empty, so its children must go first.
    const { containers, ttls } = this.#host.tree;
    const isCollected = containers.has(path) || ttls.has(path);
    if (isCollected || this.#mayBeOldContainer(path, node)) {
      const before = prerequisitePlace(position);
      const children = [...(node.children ?? [])];
      if (!children.every((name) => this.delete(childPath(path, name), before))) return false;
    }

    const options = this.#explainChildChange(path, position, (triedPlace) =>
      this.#explainDeletion(path, node, triedPlace),
    );
    return this.#applyChosen(path, options);
  }

  /**
   * Says why a missing node could not be explained. An unanswered delete or an expiry may fit, except that
   * later responses still show nodes which it would have removed. This returns the paths of those
   * *survivors*. It changes nothing.
   */
  survivorsOfDeletion(path: string, position: TransactionPosition): readonly string[] {
    const { tree } = this.#host;
    const { unanswered, laterEvidence, lives } = this.#sources;
    const node = tree.node(path);
    if (node === undefined || (node.children?.size ?? 0) > 0) return [];
    const survives = (removed: string): boolean =>
      !laterEvidence.mayDelete(removed, tree.node(removed)!, position.zxid);

    const hasDelete = unanswered
      .find("delete", path, position.zxid, position.seenAt)
      .filter((candidate) => this.#isAvailable(candidate, position))
      .some(({ requests }) => requests.every((request) => deletes(request, path, node)));
    if (hasDelete) return [path].filter(survives);

    const owner = node.ephemeralOwner;
    const mayExpire =
      ownerKind(owner) === "session" && !this.#inserted.hasEnded(owner) && lives.mayEnd(owner, position.zxid);
    return mayExpire ? [...tree.ephemeralsOf(owner)].filter(survives) : [];
  }

  /**
   * Explains a creation or deletion. A pzxid of the parent may reveal its exact zxid. The explanations that
   * fit this zxid come first.
   */
  #explainChildChange(
    path: string,
    position: TransactionPosition,
    explainAt: (triedPlace: TransactionPosition) => readonly Explanation[],
  ): readonly Explanation[] {
    if (takesRealZxid(position)) return explainAt(position);
    const zxid = this.#inserted.pendingChildren.onlyChangeUpTo(parentPath(path), position.zxid);
    if (zxid === undefined) return explainAt(position);

    const exactOptions = explainAt({ zxid, precision: "guessed", seenAt: position.seenAt });
    // A cause that fits the exact zxid is not offered a second time without it.
    const exactCauses = new Set(exactOptions.map(({ cause }) => cause));
    const otherOptions = explainAt(position)
      .filter(({ cause }) => !exactCauses.has(cause))
      .map((option) => ({ ...option, rank: option.rank + inexactPenalty }));
    return [...exactOptions, ...otherOptions];
  }

  #explainDeletion(path: string, node: Readonly<Znode>, position: TransactionPosition): Explanation[] {
    if (!this.#sources.laterEvidence.mayDelete(path, node, position.zxid)) return [];

    // A client has deleted it.
    const isEmpty = (node.children?.size ?? 0) === 0;
    const fits = (request: SubRequest): boolean => deletes(request, path, node);
    const options = isEmpty ? this.#explainByWrites("delete", path, position, fits) : [];

    // Its session has expired.
    const owner = node.ephemeralOwner;
    const kind = ownerKind(owner);
    if (kind === "session" && this.#mayExpire(owner, position))
      options.push({
        cause: owner,
        rank: ranks.ordinary,
        apply: () => this.#inserted.addExpiry(owner, position),
      });

    // The leader has removed it as an empty container or TTL node.
    if (!isEmpty) return options;
    const apply = (): void => this.#inserted.addDeletionByLeader(path, position);
    if (kind === "container" || kind === "ttl") options.push({ cause: path, rank: ranks.ordinary, apply });
    else if (this.#mayBeOldContainer(path, node))
      options.push({ cause: path, rank: ranks.speculative, apply });
    return options;
  }

  /** A Stat shows a container and a TTL node as a persistent one, so only its creation tells them apart. */
  #mayBeOldContainer(path: string, { czxid, ephemeralOwner }: Readonly<Znode>): boolean {
    const isBuiltIn = path === "/" || /^\/zookeeper(\/|$)/.test(path);
    const isOlderThanHistory = czxid < this.#sources.unanswered.floor;
    if (isBuiltIn || !isOlderThanHistory) return false;
    return ephemeralOwner === noOwner || isUnknownSession(ephemeralOwner);
  }

  /** Returns true if an option was tried. One with prerequisites may still fail to insert its write. */
  #applyChosen(path: string, options: readonly Explanation[]): boolean {
    const ranked = options.toSorted((a, b) => a.rank - b.rank);
    const option = ranked[this.#choices.choose(ranked.length, path)];
    option?.apply();
    return option !== undefined;
  }

  /** The unanswered writes that can have changed the path, the most likely first. */
  #explainByWrites(
    kind: CandidateKind,
    path: string,
    position: TransactionPosition,
    fits: (request: SubRequest) => boolean,
  ): Explanation[] {
    const options: Explanation[] = [];
    // If only the order is known, it may have happened at any time since the last change.
    const earliestZxid = takesRealZxid(position) ? position.zxid : (this.#host.tree.node(path)?.mzxid ?? 0);
    const rankOf = (candidate: UnansweredWrite): number => rankCandidate(candidate, earliestZxid, path);
    // Among equally likely candidates, the one whose range of zxids ends first is used first.
    const candidates = this.#sources.unanswered
      .find(kind, path, position.zxid, position.seenAt)
      .filter((candidate) => this.#isAvailable(candidate, position))
      .sort((a, b) => rankOf(a) - rankOf(b) || a.nextWriteZxid - b.nextWriteZxid);

    let hasSingleWrite = false;
    for (const candidate of candidates) {
      const request = candidate.requests.find((part) => part.op === kind && fits(part));
      if (request === undefined) continue;
      const hypothesis = { candidate, request, path, position };
      if (!fitsEvidence(hypothesis, this.#sources, this.#host.tree)) continue;
      const body = prepareCandidate(this.#host, hypothesis);
      if (body === undefined) {
        // The leader would refuse this write on the current tree.
        options.push(...this.#explainWithPrerequisites(hypothesis));
        continue;
      }

      // Single setDatas or deletes are interchangeable here, so only the first becomes an option. By the
      // order above, it is the most constrained one, which leaves the more flexible ones for later changes.
      if (kind !== "create" && candidate.requests.length === 1) {
        if (hasSingleWrite) continue;
        hasSingleWrite = true;
      }
      if (kind === "create") options.push(...this.#explainAsPrecounted(hypothesis, body));
      options.push({
        cause: candidate,
        rank: rankOf(candidate),
        apply: () => this.#inserted.addWrite(candidate, position, body),
      });
      options.push(...this.#explainAfterCompetingWrite(hypothesis));
    }
    return options;
  }

  /**
   * Explanations in which another unanswered setData changes a second path of this multi just before it.
   * Suppose `multi [setData /a, setData /b]` explains a change of /a, and a `setData /b` is unanswered, too.
   * A later read may show the multi's data in /b, two versions on. It is then too late to insert the setData.
   */
  #explainAfterCompetingWrite(hypothesis: Hypothesis): Explanation[] {
    const { candidate, path, position } = hypothesis;
    if (candidate.requests.length < 2 || this.#depth >= depthMax) return [];
    const before = prerequisitePlace(position);
    const options: Explanation[] = [];
    for (const part of candidate.requests) {
      if (part.op !== "setData" || part.path === path) continue;
      const otherWrites = this.#sources.unanswered.find("setData", part.path, before.zxid, position.seenAt);
      if (!otherWrites.some((other) => other !== candidate && this.#isAvailable(other, before))) continue;
      const apply = (): void => {
        const outer = this.#waitingMulti;
        this.#waitingMulti = candidate;
        const isDone = this.#oneLevelDeeper(() => this.setData(part.path, before));
        this.#waitingMulti = outer;
        if (isDone) this.#applyIfAccepted(hypothesis);
      };
      options.push({ cause: candidate, rank: ranks.speculative, apply });
    }
    return options;
  }

  /**
   * What must happen before the leader would accept the candidate: nodes must exist or be gone, and versions
   * must be reached. Each function inserts the writes for one such condition, and returns false if it cannot.
   */
  #listPrerequisites(candidate: UnansweredWrite, before: TransactionPosition): (() => boolean)[] {
    const prerequisites: (() => boolean)[] = [];
    for (const part of candidate.requests) {
      const node = this.#host.tree.node(part.path);
      if (part.op === "create") {
        const parent = parentPath(part.path);
        if (this.#host.tree.node(parent) === undefined)
          prerequisites.push(() => this.#ensureExists(parent, before));
        if (node !== undefined) prerequisites.push(() => this.delete(part.path, before));
      } else if (node === undefined) {
        prerequisites.push(() => this.#ensureExists(part.path, before));
      } else if (part.version !== anyVersion) {
        const gap = countFrom(node.version, part.version);
        if (gap > 0) prerequisites.push(() => this.fillVersions(part.path, gap, before));
      }
    }
    return prerequisites;
  }

  /** The candidate would be refused now, but not after other unanswered writes. */
  #explainWithPrerequisites(hypothesis: Hypothesis): Explanation[] {
    const { candidate, position } = hypothesis;
    const prerequisites = this.#listPrerequisites(candidate, prerequisitePlace(position));
    if (prerequisites.length === 0 || this.#depth >= depthMax) return [];

    const apply = (): void => {
      if (this.#inserted.isUsed(candidate)) return;
      const isReady = this.#oneLevelDeeper(() => prerequisites.every((insert) => insert()));
      if (isReady) this.#applyIfAccepted(hypothesis);
    };
    return [{ cause: candidate, rank: ranks.speculative, apply }];
  }

  #oneLevelDeeper(insert: () => boolean): boolean {
    this.#depth++;
    const isInserted = insert();
    this.#depth--;
    return isInserted;
  }

  /** Applies a candidate after its prerequisites, unless the leader would refuse it, or they have used it. */
  #applyIfAccepted(hypothesis: Hypothesis): void {
    const { candidate, position } = hypothesis;
    const body = prepareCandidate(this.#host, hypothesis);
    if (body !== undefined && !this.#inserted.isUsed(candidate))
      this.#inserted.addWrite(candidate, position, body);
  }

  /** Makes a node exist: by an unanswered create, or because it is older than the history. */
  #ensureExists(path: string, position: TransactionPosition): boolean {
    return this.create(path, position) || this.#host.observed.assumePreexisting(path);
  }

  /**
   * Explains a create as one that the parent's cversion already includes, so that it is not counted twice.
   * For example, an acknowledged create got the number 7 when the tree had counted 6 creates. The replay then
   * raised the count for one unknown create, which may be this candidate.
   */
  #explainAsPrecounted({ candidate, position, path }: Hypothesis, body: TransactionBody): Explanation[] {
    const parentName = parentPath(path);
    const parent = this.#host.tree.node(parentName);
    const { pendingChildren } = this.#inserted;
    if (parent === undefined || pendingChildren.precountedCreates(parentName) === 0) return [];
    const raisesCount = "parentCversion" in body && body.parentCversion !== parent.creates;
    if (!raisesCount) return [];

    const apply = (): void => {
      pendingChildren.usePrecountedCreate(parentName);
      this.#inserted.addWrite(candidate, position, { ...body, parentCversion: parent.creates });
    };
    const rank = rankCandidate(candidate, takesRealZxid(position) ? position.zxid : initialZxid, path);
    return [{ cause: candidate, rank, apply }];
  }

  /** True if the candidate is unused, is not reserved for another zxid, and causes all that was seen here. */
  #isAvailable(candidate: UnansweredWrite, position: TransactionPosition): boolean {
    if (this.#inserted.isUsed(candidate) || candidate === this.#waitingMulti) return false;

    const reservedZxid = this.#sources.reservedZxids.get(candidate);
    const isReservedForHere = takesRealZxid(position) && reservedZxid === position.zxid;
    if (reservedZxid !== undefined && !isReservedForHere) return false;

    if (position.precision === "observed")
      return position.transaction.changes.every((change) => explains(candidate, change));
    // A guess must respect the order of the session's writes.
    if (position.precision === "guessed") return position.zxid < candidate.nextWriteZxid;
    return true;
  }

  /** An expiry deletes all nodes of the session, so later responses must allow the deletion of each. */
  #mayExpire(session: string, position: TransactionPosition): boolean {
    if (this.#inserted.hasEnded(session) || !this.#sources.lives.mayEnd(session, position.zxid)) return false;
    for (const path of this.#host.tree.ephemeralsOf(session)) {
      const node = this.#host.tree.node(path);
      if (node !== undefined && !this.#sources.laterEvidence.mayDelete(path, node, position.zxid))
        return false;
    }
    if (position.precision !== "observed") return true;

    const possibleWrites = this.#sources.unanswered
      .ephemeralsOf(session)
      .filter((candidate) => !this.#inserted.isUsed(candidate) && candidate.lastSeenZxid < position.zxid);
    return canExpiryExplain(this.#host, session, possibleWrites, position.transaction);
  }
}

/** True for a delete of this node that accepts its version. */
function deletes(request: SubRequest, path: string, node: Readonly<Znode>): boolean {
  if (request.op !== "delete" || request.path !== path) return false;
  return request.version === anyVersion || request.version === node.version;
}
