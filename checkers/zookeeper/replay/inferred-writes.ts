import {
  childPath,
  countFrom,
  noOwner,
  ownerKind,
  parentPath,
  sequenceNumber,
  type SubRequest,
  type TransactionBody,
  type Znode,
} from "../../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../../model/zxid.ts";
import { isUnknownSession } from "../history/steps.ts";
import { explains, mayCreate, rankCandidate, ranks } from "./candidate-matching.ts";
import type { Choices } from "./choices.ts";
import { canExpiryExplain } from "./expiry-matching.ts";
import { type Hypothesis, fitsEvidence } from "./hypothesis.ts";
import {
  type InferenceSources,
  type TransactionPlace,
  type InferenceListener,
  type InferenceHost,
  headerOf,
  prerequisitePlace,
} from "./inference.ts";
import { prepareCandidate } from "./prepared-writes.ts";
import { type UnansweredWrite, type CandidateKind } from "./unanswered-writes.ts";

/** The limit of unanswered writes that are inserted before each other to make one of them possible. */
const depthMax = 3;

/** Added to the rank of an explanation without a zxid, so that all those with one are tried first. */
const inexactPenalty = ranks.speculative + 1;

/** One possible explanation of a change. The one with the least `rank` is the most likely. */
interface Explanation {
  /** The unanswered write, session or path that the option uses. */
  readonly cause: UnansweredWrite | string;
  readonly rank: number;
  readonly apply: () => void;
}

/**
 * Inserts transactions into a replay that nobody acknowledged: unanswered writes, session expiries, and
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
 * A *candidate* is an unanswered write. It can take effect in order between the zxids `above` and
 * `below`. A *place* is where a transaction is inserted (`TransactionPlace`). The `explain` methods only list
 * options; nothing changes until one is applied. Lasting changes go through the undo log, so that an attempt
 * can return to a checkpoint.
 *
 * A parent counts the creates below it, and a sequential node is named after that count. If the replay has
 * counted 3 and then sees lock-0000000005, it sets the count right at once. The two creates in between are
 * *precounted*: if one of them is inserted later, it must not raise the count again.
 */
export class InferredWrites {
  readonly #host: InferenceHost;
  readonly #sources: InferenceSources;
  readonly #choices: Choices;
  readonly #listener: InferenceListener;
  /** The candidates that are inserted already. Each takes effect at most once. */
  readonly #used = new Set<UnansweredWrite>();
  readonly #endedSessions = new Set<string>();
  /** Zxids whose transaction was found. */
  readonly #placed = new Set<Zxid>();
  /**
   * For each path: the number of creates below it that the numbers of sequential nodes reveal and that are
   * not inserted yet.
   */
  readonly #precountedCreates = new Map<string, number>();
  /** For each node: the zxids at which its children changed and the cause is not known yet. */
  readonly #unexplainedChildChanges = new Map<string, readonly Zxid[]>();
  /** The number of unanswered writes that are being inserted to make another one possible. */
  #depth = 0;
  /** A multi for which other writes are being inserted. */
  #waitingMulti: UnansweredWrite | undefined;

  constructor(host: InferenceHost, sources: InferenceSources, choices: Choices, listener: InferenceListener) {
    this.#host = host;
    this.#sources = sources;
    this.#choices = choices;
    this.#listener = listener;
  }

  isPlaced(zxid: Zxid): boolean {
    return this.#placed.has(zxid);
  }

  hasEnded(session: string): boolean {
    return this.#endedSessions.has(session);
  }

  /** Notes that the session's end is acknowledged. */
  markEnded(session: string): void {
    this.#host.undoLog.add(this.#endedSessions, session);
  }

  /** Notes that the children of the path changed at the zxid. */
  addChildChange(path: string, zxid: Zxid): void {
    const pending = this.#unexplainedChildChanges.get(path) ?? [];
    this.#host.undoLog.set(
      this.#unexplainedChildChanges,
      path,
      pending.filter((earlier) => !this.#placed.has(earlier)).concat(zxid),
    );
  }

  /**
   * Notes that the children of the path were seen as the replay has them. So no change up to here is unknown.
   */
  clearChildChanges(path: string): void {
    if (this.#unexplainedChildChanges.get(path)?.length)
      this.#host.undoLog.set(this.#unexplainedChildChanges, path, []);
  }

  /** Notes that this many unknown creates below the path are already counted. */
  addPrecountedCreates(parent: string, creates: number): void {
    if (creates <= 0) return;
    const before = this.#precountedCreates.get(parent) ?? 0;
    this.#host.undoLog.set(this.#precountedCreates, parent, before + creates);
  }

  /** Inserts a create of the path. Returns false if there is none. */
  create(path: string, place: TransactionPlace, data?: string | null): boolean {
    if (this.#host.tree.node(path) !== undefined) return false;
    const fits = (request: SubRequest): boolean => mayCreate(request, path, data);
    return this.#applyChosen(
      path,
      this.#explainChildChange(path, place, (at) => this.#explainByWrites("create", path, at, fits)),
    );
  }

  /** Inserts a setData of the path. One that expects a later version needs others before it. */
  setData(path: string, place: TransactionPlace, data?: string | null): boolean {
    const version = this.#host.tree.node(path)?.version;
    if (version === undefined) return false;
    const fits = (request: SubRequest): boolean =>
      request.op === "setData" &&
      request.path === path &&
      (request.version === -1 || countFrom(version, request.version) >= 0) &&
      (data === undefined || request.data === data);
    return this.#applyChosen(path, this.#explainByWrites("setData", path, place, fits));
  }

  /** Inserts `gap` changes of the data. */
  fillVersions(path: string, gap: number, place: TransactionPlace): boolean {
    const open = this.#sources.unanswered.find("setData", path, place.zxid, place.seenAt);
    if (gap > open.filter((candidate) => !this.#used.has(candidate)).length) return false;
    for (let filled = 0; filled < gap; filled++) if (!this.setData(path, place)) return false;
    return gap > 0;
  }

  /** Inserts a deletion of the path: by a client, by the end of its session, or by the leader. */
  delete(path: string, place: TransactionPlace): boolean {
    const node = this.#host.tree.node(path);
    if (node === undefined) return false;
    // The children of a container may have disappeared as silently as the container itself.
    const isCollected =
      this.#host.tree.containers.has(path) ||
      this.#host.tree.ttls.has(path) ||
      this.#mayBeOldContainer(path, node);
    if (isCollected) {
      const before = prerequisitePlace(place);
      const children = [...(node.children ?? [])];
      if (!children.every((name) => this.delete(childPath(path, name), before))) return false;
    }
    return this.#applyChosen(
      path,
      this.#explainChildChange(path, place, (at) => this.#explainDeletion(path, node, at)),
    );
  }

  /**
   * Explains a creation or deletion. A pzxid of the parent may reveal its exact zxid. The explanations that
   * fit this zxid come first.
   */
  #explainChildChange(
    path: string,
    place: TransactionPlace,
    explainAt: (at: TransactionPlace) => readonly Explanation[],
  ): readonly Explanation[] {
    const at = this.#guessExactPlace(parentPath(path), place);
    const refined = explainAt(at);
    if (at === place) return refined;
    const known = new Set(refined.map((option) => option.cause));
    const others = explainAt(place).filter((option) => !known.has(option.cause));
    return [...refined, ...others.map((option) => ({ ...option, rank: option.rank + inexactPenalty }))];
  }

  #explainDeletion(path: string, node: Readonly<Znode>, place: TransactionPlace): Explanation[] {
    if (!this.#sources.laterEvidence.mayDelete(path, node, place.zxid)) return [];
    const childless = (node.children?.size ?? 0) === 0;
    const options = this.#explainByWrites("delete", path, place, (request) => {
      const fits = request.op === "delete" && (request.version === -1 || request.version === node.version);
      return fits && childless && request.path === path;
    });
    const owner = node.ephemeralOwner;
    const kind = ownerKind(owner);
    if (kind === "session" && this.#mayExpire(owner, place))
      options.push({ cause: owner, rank: ranks.ordinary, apply: () => this.#expire(owner, place) });
    const isCollected = kind === "container" || kind === "ttl";
    if ((isCollected || this.#mayBeOldContainer(path, node)) && childless)
      options.push({
        cause: path,
        rank: isCollected ? ranks.ordinary : ranks.speculative,
        apply: () => this.#deleteContainer(path, place),
      });
    return options;
  }

  /** A Stat shows a container and a TTL node as a persistent one, so only its creation tells them apart. */
  #mayBeOldContainer(path: string, { czxid, ephemeralOwner }: Readonly<Znode>): boolean {
    const isOld = czxid < this.#sources.unanswered.floor && path !== "/" && !/^\/zookeeper(\/|$)/.test(path);
    return isOld && (ephemeralOwner === noOwner || isUnknownSession(ephemeralOwner));
  }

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
    place: TransactionPlace,
    fits: (request: SubRequest) => boolean,
  ): Explanation[] {
    const options: Explanation[] = [];
    // If only the order is known, it may have happened at any time since the last change.
    const since = place.exact ? place.zxid : (this.#host.tree.node(path)?.mzxid ?? 0);
    const rankOf = (candidate: UnansweredWrite): number => rankCandidate(candidate, since, path);
    // Among equally likely candidates, the one whose range of zxids ends first is used first.
    const candidates = this.#sources.unanswered
      .find(kind, path, place.zxid, place.seenAt)
      .filter((candidate) => this.#isAvailable(candidate, place))
      .sort((a, b) => rankOf(a) - rankOf(b) || a.below - b.below);

    let hasSingleWrite = false;
    for (const candidate of candidates) {
      const request = candidate.requests.find((part) => part.op === kind && fits(part));
      if (request === undefined) continue;
      const hypothesis = { candidate, request, path, place };
      if (!fitsEvidence(hypothesis, this.#sources, this.#host.tree)) continue;
      const body = prepareCandidate(this.#host, hypothesis);
      if (body === undefined) {
        options.push(...this.#explainWithPrerequisites(hypothesis));
        continue;
      }

      // Writes that do only this one thing are interchangeable here, so only the first becomes an option. It
      // can explain the fewest other changes, which leaves the more useful ones for later.
      if (kind !== "create" && candidate.requests.length === 1) {
        if (hasSingleWrite) continue;
        hasSingleWrite = true;
      }
      // It may be one of the creates that are already counted.
      if (kind === "create") options.push(...this.#explainAsPrecounted(candidate, place, path, body));
      options.push({
        cause: candidate,
        rank: rankOf(candidate),
        apply: () => this.#applyWrite(candidate, place, body),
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
    const { candidate, path, place } = hypothesis;
    if (candidate.requests.length < 2 || this.#depth >= depthMax) return [];
    const before = prerequisitePlace(place);
    const options: Explanation[] = [];
    for (const part of candidate.requests) {
      if (part.op !== "setData" || part.path === path) continue;
      const others = this.#sources.unanswered.find("setData", part.path, before.zxid, place.seenAt);
      if (!others.some((other) => other !== candidate && this.#isAvailable(other, before))) continue;
      const apply = (): void => {
        const outer = this.#waitingMulti;
        this.#waitingMulti = candidate;
        this.#depth++;
        const isDone = this.setData(part.path, before);
        this.#depth--;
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
  #listPrerequisites(candidate: UnansweredWrite, before: TransactionPlace): (() => boolean)[] {
    const prerequisites: (() => boolean)[] = [];
    for (const part of candidate.requests) {
      const node = this.#host.tree.node(part.path);
      if (part.op === "create") {
        const parent = parentPath(part.path);
        if (this.#host.tree.node(parent) === undefined)
          prerequisites.push(() => this.#ensureExists(parent, before));
        if (node !== undefined) prerequisites.push(() => this.delete(part.path, before));
      } else if (node === undefined) prerequisites.push(() => this.#ensureExists(part.path, before));
      else if (part.version !== -1) {
        const gap = countFrom(node.version, part.version);
        if (gap > 0) prerequisites.push(() => this.fillVersions(part.path, gap, before));
      }
    }
    return prerequisites;
  }

  /** The candidate would be refused now, but not after other unanswered writes. */
  #explainWithPrerequisites(hypothesis: Hypothesis): Explanation[] {
    const { candidate, place } = hypothesis;
    const prerequisites = this.#listPrerequisites(candidate, prerequisitePlace(place));
    if (prerequisites.length === 0 || this.#depth >= depthMax) return [];

    const apply = (): void => {
      this.#depth++;
      const isReady = !this.#used.has(candidate) && prerequisites.every((insert) => insert());
      this.#depth--;
      if (isReady) this.#applyIfAccepted(hypothesis);
    };
    return [{ cause: candidate, rank: ranks.speculative, apply }];
  }

  /** Applies a candidate after its prerequisites, unless the leader would refuse it, or they have used it. */
  #applyIfAccepted(hypothesis: Hypothesis): void {
    const { candidate, place } = hypothesis;
    const body = prepareCandidate(this.#host, hypothesis);
    if (body !== undefined && !this.#used.has(candidate)) this.#applyWrite(candidate, place, body);
  }

  /** Makes a node exist: by an unanswered create, or because it is older than the history. */
  #ensureExists(path: string, place: TransactionPlace): boolean {
    return this.create(path, place) || this.#host.assumePreexisting(path);
  }

  /**
   * Explains a create as one that the parent's cversion already includes, so that it is not counted twice.
   */
  #explainAsPrecounted(
    candidate: UnansweredWrite,
    place: TransactionPlace,
    path: string,
    body: TransactionBody,
  ): Explanation[] {
    const parentName = parentPath(path);
    const precounted = this.#precountedCreates.get(parentName) ?? 0;
    const parent = this.#host.tree.node(parentName);
    if (precounted === 0 || parent === undefined || !("parentCversion" in body)) return [];
    if (body.parentCversion === parent.creates) return [];
    const apply = (): void => {
      this.#host.undoLog.set(this.#precountedCreates, parentName, precounted - 1);
      this.#applyWrite(candidate, place, { ...body, parentCversion: parent.creates });
    };
    return [{ cause: candidate, rank: rankCandidate(candidate, place.exact ? place.zxid : 0, path), apply }];
  }

  /** True if the candidate is unused, is not reserved for another zxid, and causes all that was seen here. */
  #isAvailable(candidate: UnansweredWrite, place: TransactionPlace): boolean {
    if (this.#used.has(candidate) || candidate === this.#waitingMulti) return false;
    // A guessed zxid must not contradict the order of the session's writes.
    if (place.exact && place.transaction === undefined && candidate.below <= place.zxid) return false;
    const reserved = this.#sources.reserved.get(candidate);
    if (reserved !== undefined && !(place.exact && reserved === place.zxid)) return false;
    return (
      place.transaction === undefined ||
      place.transaction.changes.every((change) => explains(candidate, change))
    );
  }

  #applyWrite(candidate: UnansweredWrite, place: TransactionPlace, body: TransactionBody): void {
    this.#host.undoLog.add(this.#used, candidate);
    this.#countSkippedNumbers(candidate, body);
    this.#applyTransaction(candidate.step.session, place, body);
    this.#listener.writeApplied(candidate, place);
  }

  /** The number of a sequential node reveals how many unknown creates came before it. */
  #countSkippedNumbers(candidate: UnansweredWrite, body: TransactionBody): void {
    const [request] = candidate.requests;
    if (request?.op !== "create" || !request.mode.includes("sequential") || !("parentCversion" in body))
      return;
    const parentName = parentPath(body.path);
    const creates = this.#host.tree.node(parentName)?.creates ?? 0;
    const number = sequenceNumber(body.path, request.path) ?? creates;
    this.addPrecountedCreates(parentName, countFrom(creates, number));
  }

  #applyTransaction(session: string, place: TransactionPlace, body: TransactionBody): void {
    if (place.exact) this.#host.undoLog.add(this.#placed, place.zxid);
    this.#listener.beforeApply(place);
    this.#host.tree.applyWithoutResponse(headerOf(session, place.zxid), body);
  }

  /** An expiry deletes all nodes of the session, so later responses must allow the deletion of each. */
  #mayExpire(session: string, place: TransactionPlace): boolean {
    if (this.#endedSessions.has(session) || !this.#sources.lives.mayEnd(session, place.zxid)) return false;
    for (const path of this.#host.tree.ephemeralsOf(session)) {
      const node = this.#host.tree.node(path);
      if (node !== undefined && !this.#sources.laterEvidence.mayDelete(path, node, place.zxid)) return false;
    }
    if (place.transaction === undefined) return true;

    const possibleWrites = this.#sources.unanswered
      .ephemeralsOf(session)
      .filter((candidate) => !this.#used.has(candidate) && candidate.above < place.zxid);
    return canExpiryExplain(this.#host, session, possibleWrites, place.transaction);
  }

  /** Ends a session. All its ephemeral nodes disappear in this one step. */
  #expire(session: string, place: TransactionPlace): void {
    this.#host.undoLog.add(this.#endedSessions, session);
    this.#listener.beforeExpiry(session);
    const body = this.#host.preparation.closeSession(headerOf(session, place.zxid));
    this.#applyTransaction(session, place, body);
    this.#listener.expired(session, place);
  }

  #deleteContainer(path: string, place: TransactionPlace): void {
    this.#applyTransaction("0x0", place, { type: "deleteContainer", path });
  }

  /** The exact zxid of a change of the children, if only one such change has no known cause yet. */
  #guessExactPlace(parent: string, place: TransactionPlace): TransactionPlace {
    if (place.exact) return place;
    const pending = this.#unexplainedChildChanges
      .get(parent)
      ?.filter((zxid) => zxid <= place.zxid && !this.#placed.has(zxid));
    const [zxid] = pending ?? [];
    if (zxid === undefined || pending?.length !== 1) return place;
    return { ...place, zxid, exact: true, guessed: true };
  }
}
