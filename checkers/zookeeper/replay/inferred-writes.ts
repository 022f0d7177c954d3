import {
  countFrom,
  noOwner,
  ownerKind,
  parentPath,
  type SubRequest,
  type TransactionBody,
  type Znode,
} from "../../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../../model/zxid.ts";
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
import { type Prerequisite, absentChildren, prerequisitesOf } from "./prerequisites.ts";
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
  /** Inserts the transaction. Returns false if the writes that it needs first cannot be inserted. */
  readonly apply: () => boolean;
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
 * Applying it then calls `create`, `setData` or `delete` again. Prerequisites go at most `depthMax` levels
 * deep.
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
    // The prerequisites of a failed option may have added the node, as one that is older than the history.
    return this.#applyChosen(path, options) || this.#host.tree.node(path) !== undefined;
  }

  /** Inserts a setData of the path. One that expects a later version needs others before it. */
  setData(path: string, position: TransactionPosition, data?: string | null): boolean {
    const version = this.#host.tree.node(path)?.version;
    if (version === undefined) return false;
    const fits = (request: SubRequest): boolean => {
      if (request.op !== "setData" || request.path !== path) return false;
      if (data !== undefined && request.data !== data) return false;
      return mayReachVersion(version, request.version);
    };
    const options = this.#explainByWrites("setData", path, position, fits);
    if (takesRealZxid(position) && options.length > 0)
      options.push(...this.#explainAfterConditionalWrite(path, position, data));
    return this.#applyChosen(path, options);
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
    const mayBeCollected = isCollected || this.#mayBeOldContainer(path, node);
    if (mayBeCollected && !this.#meetAll(absentChildren(path, this.#host.tree), position)) return false;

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
    if (node === undefined || hasChildren(node)) return [];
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
    const fits = (request: SubRequest): boolean =>
      request.op === "delete" && request.path === path && mayReachVersion(node.version, request.version);
    const options = this.#explainByWrites("delete", path, position, fits);

    // Its session has expired.
    const owner = node.ephemeralOwner;
    const kind = ownerKind(owner);
    if (kind === "session" && this.#mayExpire(owner, position))
      options.push({
        cause: owner,
        rank: ranks.ordinary,
        apply: unfailing(() => this.#inserted.addExpiry(owner, position)),
      });

    // The leader has removed it as an empty container or TTL node.
    if (hasChildren(node)) return options;
    const apply = unfailing(() => this.#inserted.addDeletionByLeader(path, position));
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

  /** Returns false if there is no option, or if the chosen one fails. */
  #applyChosen(path: string, options: readonly Explanation[]): boolean {
    const ranked = options.toSorted((a, b) => a.rank - b.rank);
    const option = ranked[this.#choices.choose(ranked.length, path)];
    return option?.apply() ?? false;
  }

  /** The unanswered writes that can have changed the path, the most likely first. */
  #explainByWrites(
    kind: CandidateKind,
    path: string,
    position: TransactionPosition,
    fits: (request: SubRequest) => boolean,
  ): Explanation[] {
    const options: Explanation[] = [];
    const earliestZxid = this.#earliestZxid(kind, path, position);
    const rankOf = (candidate: UnansweredWrite): number =>
      rankCandidate(candidate, earliestZxid, path, position);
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
      if (!fitsEvidence(hypothesis, this.#sources, this.#host)) continue;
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
        apply: unfailing(() => this.#inserted.addWrite(candidate, position, body)),
      });
      options.push(...this.#explainAfterCompetingWrite(hypothesis));
    }
    return options;
  }

  /** If only its order is known, a write may have happened long before its position. */
  #earliestZxid(kind: CandidateKind, path: string, position: TransactionPosition): Zxid {
    if (takesRealZxid(position)) return position.zxid;
    const node = this.#host.tree.node(path);
    if (node === undefined) return initialZxid;
    // A setData may even precede the node's last change, unless a Stat has shown that change's version.
    return kind === "setData" ? this.#sources.laterEvidence.lastShownChange(path, node) : node.mzxid;
  }

  /**
   * Explanations in which a setData that expects a version comes just before the observed one. A watch event
   * has no version, so only a later Stat shows that a write is missing. By then its version has passed.
   */
  #explainAfterConditionalWrite(
    path: string,
    position: TransactionPosition,
    data: string | null | undefined,
  ): Explanation[] {
    const fits = (request: SubRequest): boolean =>
      request.op === "setData" && request.path === path && request.version !== anyVersion;
    return this.#explainByWrites("setData", path, prerequisitePlace(position), fits).map((earlier) => ({
      cause: earlier.cause,
      rank: ranks.speculative,
      apply: () => earlier.apply() && this.setData(path, position, data),
    }));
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
      const apply = (): boolean => {
        const outer = this.#waitingMulti;
        this.#waitingMulti = candidate;
        const isDone = this.#oneLevelDeeper(() => this.setData(part.path, before));
        this.#waitingMulti = outer;
        return isDone && this.#applyIfAccepted(hypothesis);
      };
      options.push({ cause: candidate, rank: ranks.speculative, apply });
    }
    return options;
  }

  /** Inserts the writes that meet these conditions, just before the position. Returns false if it cannot. */
  #meetAll(prerequisites: readonly Prerequisite[], position: TransactionPosition): boolean {
    return prerequisites.every((prerequisite) => this.#meet(prerequisite, prerequisitePlace(position)));
  }

  #meet(prerequisite: Prerequisite, position: TransactionPosition): boolean {
    const { tree, observed } = this.#host;
    const { path } = prerequisite;
    // The write for an earlier condition may have met this one, too: an expiry deletes several nodes.
    const exists = tree.node(path) !== undefined;
    switch (prerequisite.kind) {
      case "exists":
        return exists || this.create(path, position) || observed.assumePreexisting(path);
      case "can-have-children":
        if (!this.#meet({ kind: "exists", path }, position)) return false;
        observed.assumeNotEphemeral(path);
        return true;
      case "absent":
        return !exists || this.delete(path, position);
      case "version":
        return this.fillVersions(path, prerequisite.gap, position);
    }
  }

  /** The candidate would be refused now, but not after other unanswered writes. */
  #explainWithPrerequisites(hypothesis: Hypothesis): Explanation[] {
    const { candidate, position } = hypothesis;
    const prerequisites = prerequisitesOf(candidate.requests, this.#host.tree);
    if (prerequisites.length === 0 || this.#depth >= depthMax) return [];

    const apply = (): boolean => {
      const isReady = this.#oneLevelDeeper(() => this.#meetAll(prerequisites, position));
      return isReady && this.#applyIfAccepted(hypothesis);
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
  #applyIfAccepted(hypothesis: Hypothesis): boolean {
    const { candidate, position } = hypothesis;
    const body = prepareCandidate(this.#host, hypothesis);
    if (body === undefined || this.#inserted.isUsed(candidate)) return false;
    this.#inserted.addWrite(candidate, position, body);
    return true;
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

    const apply = unfailing(() => {
      pendingChildren.usePrecountedCreate(parentName);
      this.#inserted.addWrite(candidate, position, { ...body, parentCversion: parent.creates });
    });
    const rank = rankCandidate(candidate, this.#earliestZxid("create", path, position), path, position);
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

/** The `apply` of an explanation that needs no other write first. */
function unfailing(insert: () => void): () => boolean {
  return () => {
    insert();
    return true;
  };
}

function hasChildren(node: Readonly<Znode>): boolean {
  return (node.children?.size ?? 0) > 0;
}

/** True if a request accepts the current version, or one that further writes would make. */
function mayReachVersion(current: number, expected: number): boolean {
  return expected === anyVersion || countFrom(current, expected) >= 0;
}

/** True for a delete of this node that accepts its version. */
function deletes(request: SubRequest, path: string, node: Readonly<Znode>): boolean {
  if (request.op !== "delete" || request.path !== path) return false;
  return request.version === anyVersion || request.version === node.version;
}
