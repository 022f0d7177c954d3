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
import { explains, mayCreate, rank } from "./candidate-matching.ts";
import type { Choices } from "./choices.ts";
import type { ImpliedChange } from "./implied-transactions.ts";
import {
  type InferenceSources,
  type TransactionPlace,
  type InferenceListener,
  type InferenceHost,
  headerOf,
} from "./inference.ts";
import { bodyFor } from "./prepared-writes.ts";
import { type UnansweredWrite, type CandidateKind, createsPath } from "./unanswered-writes.ts";

/** The limit of unanswered writes that are inserted before each other to make one of them possible. */
const depthMax = 3;

/** Options at an inferred zxid come before all others. */
const refinedRanks = 4;

/** One possible explanation of a change. The one with the least `rank` is the most likely. */
interface Option {
  /** The unanswered write, session or path that the option uses. */
  readonly of: UnansweredWrite | string;
  readonly rank: number;
  readonly take: () => void;
}

/**
 * Inserts transactions into a replay that nobody acknowledged: unanswered writes, ends of sessions, and deletions by
 * the leader.
 */
export class InferredWrites {
  readonly #host: InferenceHost;
  readonly #sources: InferenceSources;
  readonly #choices: Choices;
  readonly #listener: InferenceListener;
  readonly #used = new Set<UnansweredWrite>();
  readonly #over = new Set<string>();
  /** Zxids whose transaction was found. */
  readonly #placed = new Set<Zxid>();
  /**
   * For each path: the number of creates below it that the numbers of sequential nodes reveal and that are not
   * inserted yet.
   */
  readonly #owed = new Map<string, number>();
  /** For each node: the zxids at which its children changed and the cause is not known yet. */
  readonly #pending = new Map<string, readonly Zxid[]>();
  /** The number of unanswered writes that are being inserted to make another one possible. */
  #depth = 0;
  /** A multi for which other writes are being inserted. */
  #put: UnansweredWrite | undefined;

  constructor(host: InferenceHost, sources: InferenceSources, choices: Choices, listener: InferenceListener) {
    this.#host = host;
    this.#sources = sources;
    this.#choices = choices;
    this.#listener = listener;
  }

  isPlaced(zxid: Zxid): boolean {
    return this.#placed.has(zxid);
  }

  isOver(session: string): boolean {
    return this.#over.has(session);
  }

  /** Notes that the session's end is acknowledged. */
  ended(session: string): void {
    this.#host.trail.add(this.#over, session);
  }

  /** Notes that the children of the path changed at the zxid. */
  pendingChildren(path: string, zxid: Zxid): void {
    const pending = this.#pending.get(path) ?? [];
    this.#host.trail.set(this.#pending, path, pending.filter((each) => !this.#placed.has(each)).concat(zxid));
  }

  /** Notes that the children of the path were seen as the replay has them. So no change up to here is unknown. */
  settledChildren(path: string): void {
    if (this.#pending.get(path)?.length) this.#host.trail.set(this.#pending, path, []);
  }

  /** Notes that this many unknown creates below the path are already counted. */
  owe(parent: string, creates: number): void {
    if (creates > 0) this.#host.trail.set(this.#owed, parent, (this.#owed.get(parent) ?? 0) + creates);
  }

  /** Inserts a create of the path. Returns false if there is none. */
  create(path: string, place: TransactionPlace, data?: string | null): boolean {
    if (this.#host.tree.node(path) !== undefined) return false;
    const fits = (request: SubRequest): boolean => mayCreate(request, path, data);
    return this.#take(
      path,
      this.#refinedOptions(path, place, (at) => this.#options("create", path, at, fits)),
    );
  }

  setData(path: string, place: TransactionPlace, data?: string | null): boolean {
    const version = this.#host.tree.node(path)?.version;
    if (version === undefined) return false;
    const fits = (request: SubRequest): boolean =>
      request.op === "setData" &&
      request.path === path &&
      (request.version === -1 || countFrom(version, request.version) >= 0) &&
      (data === undefined || request.data === data);
    return this.#take(path, this.#options("setData", path, place, fits));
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
    const before = justBefore(place);
    for (const name of isCollected ? [...(node.children ?? [])] : [])
      if (!this.delete(childPath(path, name), before)) return false;
    return this.#take(
      path,
      this.#refinedOptions(path, place, (at) => this.#deletions(path, node, at)),
    );
  }

  /**
   * The options at the zxid of a change of the parent's children, if one of them may be that change, and those that
   * cannot be it.
   */
  #refinedOptions(
    path: string,
    place: TransactionPlace,
    optionsAt: (at: TransactionPlace) => readonly Option[],
  ): readonly Option[] {
    const at = this.#refined(parentPath(path), place);
    const refined = optionsAt(at);
    if (at === place) return refined;
    const known = new Set(refined.map((option) => option.of));
    const others = optionsAt(place).filter((option) => !known.has(option.of));
    return [...refined, ...others.map((option) => ({ ...option, rank: option.rank + refinedRanks }))];
  }

  #deletions(path: string, node: Readonly<Znode>, place: TransactionPlace): Option[] {
    if (!this.#sources.facts.mayDelete(path, node, place.zxid)) return [];
    const childless = (node.children?.size ?? 0) === 0;
    const options = this.#options("delete", path, place, (request) => {
      const fits = request.op === "delete" && (request.version === -1 || request.version === node.version);
      return fits && childless && request.path === path;
    });
    const owner = node.ephemeralOwner;
    const kind = ownerKind(owner);
    if (kind === "session" && this.#mayExpire(owner, place))
      options.push({ of: owner, rank: 1, take: () => this.#expire(owner, place) });
    const isCollected = kind === "container" || kind === "ttl";
    if ((isCollected || this.#mayBeOldContainer(path, node)) && childless)
      options.push({ of: path, rank: isCollected ? 1 : 3, take: () => this.#collect(path, place) });
    return options;
  }

  /** A Stat shows a container and a TTL node as a persistent one, so only its creation tells them apart. */
  #mayBeOldContainer(path: string, { czxid, ephemeralOwner }: Readonly<Znode>): boolean {
    const isOld = czxid < this.#sources.unanswered.floor && path !== "/" && !/^\/zookeeper(\/|$)/.test(path);
    return isOld && (ephemeralOwner === noOwner || isUnknownSession(ephemeralOwner));
  }

  #take(path: string, options: readonly Option[]): boolean {
    const ranked = options.toSorted((a, b) => a.rank - b.rank);
    const option = ranked[this.#choices.choose(ranked.length, path)];
    option?.take();
    return option !== undefined;
  }

  /** The unanswered writes that can have changed the path, the most likely first. */
  #options(
    kind: CandidateKind,
    path: string,
    place: TransactionPlace,
    fits: (request: SubRequest) => boolean,
  ): Option[] {
    const options: Option[] = [];
    const candidates = this.#sources.unanswered.find(kind, path, place.zxid, place.seenAt);
    const open = candidates.filter((candidate) => this.#isOpen(candidate, place));
    // If only the order is known, it may have happened at any time since the last change.
    const since = place.exact ? place.zxid : (this.#host.tree.node(path)?.mzxid ?? 0);
    open.sort((a, b) => rank(a, since, path) - rank(b, since, path) || a.below - b.below);
    let isSingle = false;
    for (const candidate of open) {
      const request = candidate.requests.find((part) => part.op === kind && fits(part));
      if (request === undefined || !this.#fitsNumber(candidate, request, path, place)) continue;
      if (!this.#fitsFacts(candidate, place) || !this.#mayOwn(candidate, request, path, place)) continue;
      const body = bodyFor(this.#host, candidate, request, path, place);
      if (body === undefined) {
        options.push(...this.#afterOthers(candidate, request, path, place));
        continue;
      }
      // Writes that do only this one thing are equivalent. The first of them is the one that can explain the fewest
      // other changes.
      if (kind !== "create" && candidate.requests.length === 1) {
        if (isSingle) continue;
        isSingle = true;
      }
      // It may be one of the creates that are already counted.
      if (kind === "create") options.push(...this.#counted(candidate, place, path, body));
      options.push({
        of: candidate,
        rank: rank(candidate, since, path),
        take: () => this.#apply(candidate, place, body),
      });
      options.push(...this.#behindOthers(candidate, request, path, place));
    }
    return options;
  }

  /** An unanswered write to another path of this multi may have taken effect just before it, and then not after it. */
  #behindOthers(
    candidate: UnansweredWrite,
    request: SubRequest,
    path: string,
    place: TransactionPlace,
  ): Option[] {
    if (candidate.requests.length < 2 || this.#depth >= depthMax) return [];
    const before = justBefore(place);
    const options: Option[] = [];
    for (const part of candidate.requests) {
      if (part.op !== "setData" || part.path === path) continue;
      const others = this.#sources.unanswered.find("setData", part.path, before.zxid, place.seenAt);
      if (!others.some((other) => other !== candidate && this.#isOpen(other, before))) continue;
      const take = (): void => {
        const outer = this.#put;
        this.#put = candidate;
        this.#depth++;
        const isDone = this.setData(part.path, before);
        this.#depth--;
        this.#put = outer;
        const body = isDone ? bodyFor(this.#host, candidate, request, path, place) : undefined;
        if (body !== undefined && !this.#used.has(candidate)) this.#apply(candidate, place, body);
      };
      options.push({ of: candidate, rank: 3, take });
    }
    return options;
  }

  /** True if the candidate can have got this number, at this place, for its sequential node. */
  #fitsNumber(
    candidate: UnansweredWrite,
    request: SubRequest,
    path: string,
    place: TransactionPlace,
  ): boolean {
    if (request.op !== "create" || !request.mode.includes("sequential")) return true;
    const { above, below } = this.#sources.bounds.of(path, request.path);
    if (place.exact && (place.zxid <= above || place.zxid >= below)) return false;
    return candidate.above < below && candidate.below > above;
  }

  /** True if later responses allow everything that the candidate changes. */
  #fitsFacts({ requests }: UnansweredWrite, place: TransactionPlace): boolean {
    const { facts } = this.#sources;
    return requests.every((part) => {
      const node = this.#host.tree.node(part.path);
      if (node === undefined) return true;
      if (part.op === "setData") return facts.mayChangeData(part.path, node, place.zxid);
      return part.op !== "delete" || facts.mayDelete(part.path, node, place.zxid);
    });
  }

  /** True if the node is seen to exist and disappear as one of the candidate's session would. */
  #mayOwn(candidate: UnansweredWrite, request: SubRequest, path: string, place: TransactionPlace): boolean {
    if (request.op !== "create" || request.mode !== "ephemeral-sequential") return true;
    return this.#sources.facts.mayOwn(path, candidate.step.session, place.zxid);
  }

  /** The candidate would be refused now, but not after other unanswered writes. */
  #afterOthers(
    candidate: UnansweredWrite,
    request: SubRequest,
    path: string,
    place: TransactionPlace,
  ): Option[] {
    const before = justBefore(place);
    const needs: (() => boolean)[] = [];
    for (const part of candidate.requests) {
      const node = this.#host.tree.node(part.path);
      if (part.op === "create") {
        const parent = parentPath(part.path);
        if (this.#host.tree.node(parent) === undefined) needs.push(() => this.#bring(parent, before));
        if (node !== undefined) needs.push(() => this.delete(part.path, before));
      } else if (node === undefined) needs.push(() => this.#bring(part.path, before));
      else if (part.version !== -1) {
        const gap = countFrom(node.version, part.version);
        if (gap > 0) needs.push(() => this.fillVersions(part.path, gap, before));
      }
    }
    if (needs.length === 0 || this.#depth >= depthMax) return [];
    const take = (): void => {
      this.#depth++;
      const isReady = !this.#used.has(candidate) && needs.every((need) => need());
      this.#depth--;
      if (!isReady) return;
      const body = bodyFor(this.#host, candidate, request, path, place);
      if (body !== undefined && !this.#used.has(candidate)) this.#apply(candidate, place, body);
    };
    return [{ of: candidate, rank: 3, take }];
  }

  /** Makes a node exist: by an unanswered create, or because it is older than the history. */
  #bring(path: string, place: TransactionPlace): boolean {
    return this.create(path, place) || this.#host.assumeThere(path);
  }

  #counted(
    candidate: UnansweredWrite,
    place: TransactionPlace,
    path: string,
    body: TransactionBody,
  ): Option[] {
    const above = parentPath(path);
    const owed = this.#owed.get(above) ?? 0;
    const parent = this.#host.tree.node(above);
    if (owed === 0 || parent === undefined || !("parentCversion" in body)) return [];
    if (body.parentCversion === parent.creates) return [];
    const take = (): void => {
      this.#host.trail.set(this.#owed, above, owed - 1);
      this.#apply(candidate, place, { ...body, parentCversion: parent.creates });
    };
    return [{ of: candidate, rank: rank(candidate, place.exact ? place.zxid : 0, path), take }];
  }

  #isOpen(candidate: UnansweredWrite, place: TransactionPlace): boolean {
    if (this.#used.has(candidate) || candidate === this.#put) return false;
    // A guessed zxid must not contradict the order of the session's writes.
    if (place.exact && place.group === undefined && candidate.below <= place.zxid) return false;
    const reserved = this.#sources.reserved.get(candidate);
    if (reserved !== undefined && !(place.exact && reserved === place.zxid)) return false;
    return place.group === undefined || place.group.mentions.every((mention) => explains(candidate, mention));
  }

  #apply(candidate: UnansweredWrite, place: TransactionPlace, body: TransactionBody): void {
    this.#host.trail.add(this.#used, candidate);
    this.#settle(candidate, body);
    this.#change(candidate.step.session, place, body);
    this.#listener.happened(candidate, place);
  }

  /** Counts the creates that the number of a sequential node reveals, or removes it from those already counted. */
  #settle(candidate: UnansweredWrite, body: TransactionBody): void {
    const [request] = candidate.requests;
    if (request?.op !== "create" || !request.mode.includes("sequential") || !("parentCversion" in body))
      return;
    const above = parentPath(body.path);
    const creates = this.#host.tree.node(above)?.creates ?? 0;
    const number = sequenceNumber(body.path, request.path) ?? creates;
    this.owe(above, countFrom(creates, number));
  }

  #change(session: string, place: TransactionPlace, body: TransactionBody): void {
    if (place.exact) this.#host.trail.add(this.#placed, place.zxid);
    this.#listener.placing(place);
    this.#host.tree.applyUnasked(headerOf(session, place.zxid), body);
  }

  #mayExpire(session: string, place: TransactionPlace): boolean {
    if (this.#over.has(session) || !this.#sources.lives.mayEnd(session, place.zxid)) return false;
    const own = this.#host.tree.ephemeralsOf(session);
    for (const path of own) {
      const node = this.#host.tree.node(path);
      if (node !== undefined && !this.#sources.facts.mayDelete(path, node, place.zxid)) return false;
    }
    // The owner of a node that is older than the history may be any session.
    const isOlder = (path: string): boolean =>
      isUnknownSession(this.#host.tree.node(path)?.ephemeralOwner ?? noOwner);
    // A session that is older than the history may own nodes that no response has shown.
    const isOldSession = [...own].some(
      (path) => (this.#host.tree.node(path)?.czxid ?? Infinity) < this.#sources.unanswered.floor,
    );
    const explained = ({ type, path }: ImpliedChange): boolean => {
      if (type === "deleted" && isOlder(path)) return true;
      const isUnknown =
        this.#host.tree.node(path) === undefined || (type === "children" && this.#host.isPartial(path));
      if (isOldSession && isUnknown && (type === "deleted" || type === "children")) return true;
      const children = type === "children" ? this.#host.tree.node(path)?.children : undefined;
      for (const name of children ?? []) if (isOlder(childPath(path, name))) return true;
      if (type === "deleted") return own.has(path) || mayOwn((request) => createsPath(request, path));
      if (type !== "children") return false;
      const isBelow = (child: string): boolean => parentPath(child) === path;
      return [...own].some(isBelow) || mayOwn((request) => isBelow(request.path));
    };
    // The session may also delete nodes that its own unanswered writes had created.
    const mayOwn = (creates: (request: SubRequest) => boolean): boolean =>
      this.#sources.unanswered
        .ephemeralsOf(session)
        .some(
          (candidate) =>
            !this.#used.has(candidate) &&
            candidate.above < place.zxid &&
            candidate.requests.some((request) => request.op === "create" && creates(request)),
        );
    return place.group === undefined || place.group.mentions.every(explained);
  }

  /** Ends a session. All its ephemeral nodes disappear in this one step. */
  #expire(session: string, place: TransactionPlace): void {
    this.#host.trail.add(this.#over, session);
    this.#listener.ending(session);
    const body = this.#host.preparation.closeSession(headerOf(session, place.zxid));
    this.#change(session, place, body);
    this.#listener.expired(session, place);
  }

  #collect(path: string, place: TransactionPlace): void {
    this.#change("0x0", place, { type: "deleteContainer", path });
  }

  /** The exact zxid of a change of the children, if only one such change has no known cause yet. */
  #refined(parent: string, place: TransactionPlace): TransactionPlace {
    if (place.exact) return place;
    const pending = this.#pending
      .get(parent)
      ?.filter((zxid) => zxid <= place.zxid && !this.#placed.has(zxid));
    const [zxid] = pending ?? [];
    if (zxid === undefined || pending?.length !== 1) return place;
    return { ...place, zxid, exact: true, guessed: true };
  }
}

/**
 * The place of a transaction that another inferred one needs. A fraction of a zxid says that only the order is known. Repairs
 * use the half before a response, so a quarter before that still follows the previous zxid.
 */
function justBefore({ zxid, seenAt }: TransactionPlace): TransactionPlace {
  return { zxid: zxid - 0.25, exact: false, seenAt };
}
