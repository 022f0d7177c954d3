import {
  type Acl,
  countMax,
  isSequential,
  noOwner,
  openAcl,
  ownerKind,
  parentPath,
  permission,
  type PreparedNode,
  RequestPreparation,
  sequenceNumber,
  type SubRequest,
  type TransactionBody,
} from "../../../../model/sequential/znodes/index.ts";
import { type ZnodeCall, type WritePart, anyVersion } from "../history/calls.ts";
import type { KnownTree } from "./known-tree.ts";
import { agreed, type KnownServers } from "./servers.ts";
import type { KnownZnode } from "./znode.ts";
import { type Zxid, epochOf } from "../../../../model/zxid.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";

/** What a response or the log says about one part of a write. */
export interface ClaimedOutcome {
  readonly call: ZnodeCall;
  readonly part: WritePart;
  /** "ok" or an error. */
  readonly outcome: string;
  /** The part's path, with the number that a sequential create has got. */
  readonly path: string;
}

/**
 * What a faulty leader can overlook in a transaction in flight: a new ACL, or the end of ephemeral children.
 */
type StaleView = "stale-acl" | "stale-children";
const staleViews: readonly StaleView[] = ["stale-acl", "stale-children"];

const someSession = "0x1";
const someAddress = { scheme: "ip", id: "127.0.0.1" };
const permissions = Object.values(permission);

/**
 * The znode model's leader, on the known tree. Wherever that is unknown, the leader sees the value that suits
 * the claim best. So if it still decides otherwise, no value can make the claim true.
 */
export class KnownTreeLeader {
  /** True if the last preparation has met something unknown. */
  hasAssumed = false;
  readonly #tree: KnownTree;
  readonly #servers: KnownServers;
  readonly #preparations: readonly RequestPreparation[];
  #claim!: ClaimedOutcome;
  #parts: readonly WritePart[] = [];
  readonly #inFlight: InFlight;
  #staleView: StaleView | undefined;

  constructor(tree: KnownTree, servers: KnownServers, inFlight: InFlight) {
    this.#inFlight = inFlight;
    this.#tree = tree;
    this.#servers = servers;
    const view = { node: this.#view, sessions: new Map(), ephemeralsOf: () => new Set<string>() };
    this.#preparations = servers.releases.map(
      ({ features, extendedTypes }) =>
        new RequestPreparation(view, { features, extendedTypes, checkSessions: false, appliesAtOnce: true }),
    );
  }

  /**
   * The transaction for the claim's part: that of a release for which `fits` is true, or else that of the
   * first. With `multi`, it prepares all these parts together.
   */
  prepare(
    claim: ClaimedOutcome,
    fits: (body: TransactionBody) => boolean,
    multi?: readonly SubRequest[],
  ): TransactionBody {
    const { call, part } = claim;
    this.#claim = claim;
    this.#parts = multi ?? [part];
    this.hasAssumed = false;
    const header = { session: call.session, cxid: 0, zxid: call.zxid, timeMs: 0 };
    const request = multi
      ? ({ op: "multi", operations: multi.map((each) => this.#withValidAcl(each)) } as const)
      : this.#withValidAcl(part);
    const identities = multi ? [...call.identities, someAddress] : call.identities;
    let first: TransactionBody | undefined;
    for (const preparation of this.#preparations) {
      const body = preparation.prepare(header, request, identities);
      if (fits(body)) return body;
      first ??= body;
    }
    // The model alone decides who may use the znodes that a multi has just created.
    if (multi?.some((each) => this.#hidesPermissions(each))) this.hasAssumed = true;
    return first!;
  }

  /** For a claim that `prepare` has refuted: the stale view with which it would fit, if any. */
  findStaleView(
    claim: ClaimedOutcome,
    fits: (body: TransactionBody) => boolean,
    multi?: readonly SubRequest[],
  ): StaleView | undefined {
    const found = staleViews.find((view) => {
      this.#staleView = view;
      return fits(this.prepare(claim, fits, multi));
    });
    this.#staleView = undefined;
    return found;
  }

  /** A stale view passes from one outstanding change of a znode to the next, and ends with the last. */
  #settle(node: KnownZnode): void {
    const { acl, aclZxid, mzxid = Infinity, pzxid = Infinity } = node;
    if (node.recentAcls === acl.options && !node.mayHaveLostEphemeral) return;
    if (this.#inFlight.mayHold(Math.max(aclZxid, mzxid, pzxid))) return;
    node.recentAcls = acl.options;
    node.mayHaveLostEphemeral = false;
  }

  #hidesPermissions(part: SubRequest): boolean {
    if (part.op !== "create" || part.acl === undefined) return false;
    const { call } = this.#claim;
    const acl = this.#servers.storedAcl(part.acl, call);
    if (this.#servers.settings?.checksAcls === false) return true;
    return (
      acl !== undefined && permissions.some((bit) => this.#servers.permit([acl], bit, call) === undefined)
    );
  }

  #withValidAcl<Request extends WritePart>(part: Request): Request {
    const { call, outcome } = this.#claim;
    if (!("acl" in part) || this.#servers.canValidate(part.acl, call)) return part;
    return { ...part, acl: this.#assume(outcome === "InvalidACL" ? [] : openAcl) };
  }

  /** The assumption counts only if a part `depends` on the value. */
  #assume<Value>(value: Value, depends: (part: WritePart) => boolean = () => true): Value {
    this.hasAssumed ||= this.#parts.some(depends);
    return value;
  }

  readonly #view = (path: string): PreparedNode | undefined => {
    const { part, outcome } = this.#claim;
    const node = this.#tree.find(path);
    if (node === undefined || !this.#exists(node)) return undefined;
    this.#settle(node);
    const expected = "version" in part ? part.version : 0;
    const version = outcome === "BadVersion" ? expected + 1 : expected;
    const isEphemeral = node.owners && agreed(node.owners, (owner) => ownerKind(owner) === "session");
    return {
      version: node.version ?? this.#assume(version, (each) => each.path === path && isConditional(each)),
      aversion: node.aversion ?? this.#assume(version, ({ op }) => op === "setACL"),
      creates: this.#creates(node),
      ephemeralOwner:
        (isEphemeral ?? this.#assume(outcome === "NoChildrenForEphemerals", isCreate))
          ? someSession
          : noOwner,
      children: { size: this.#countChildren(node) },
      acl: this.#aclOf(node),
    };
  };

  #exists(node: KnownZnode): boolean {
    const { part, outcome } = this.#claim;
    if (part.op !== "create" || node.path === parentPath(part.path))
      return node.exists ?? this.#assume(outcome !== "NoNode");
    const isNameAssumed = isSequential(part.mode) && outcome !== "ok" && node.parent?.creates === undefined;
    return (isNameAssumed ? undefined : node.exists) ?? this.#assume(outcome === "NodeExists");
  }

  /** The tree lacks the top bit of this counter. */
  #creates({ creates }: KnownZnode): number {
    const { part, path } = this.#claim;
    const number = path === part.path ? undefined : sequenceNumber(path, part.path);
    if (creates === undefined)
      return this.#assume(number ?? 0, (each) => each.op === "create" && isSequential(each.mode));
    return number !== undefined && (number & countMax) === creates ? number : creates;
  }

  #countChildren({ path, numChildren, mayHaveLostEphemeral }: KnownZnode): number {
    const isRefused = this.#claim.outcome === "NotEmpty";
    const isOvercounted = this.#staleView === "stale-children" && mayHaveLostEphemeral;
    if (numChildren !== undefined) return isOvercounted ? numChildren + 1 : numChildren;
    return this.#assume(isRefused ? 1 : 0, (part) => part.op === "delete" && part.path === path);
  }

  /** An ACL with the permissions of the claim's client. */
  #aclOf({ path, acl, recentAcls }: KnownZnode): readonly Acl[] {
    const acls = this.#staleView === "stale-acl" ? (recentAcls ?? acl.options) : acl.options;
    if (acls?.length === 1 && acls[0] === openAcl) return openAcl;
    const { call, part, outcome } = this.#claim;
    const decides =
      path === (part.op === "create" || part.op === "delete" ? parentPath(part.path) : part.path);
    let granted = 0;
    for (const bit of permissions)
      if (this.#servers.permit(acls, bit, call) ?? this.#assume(outcome !== "NoAuth" || !decides))
        granted |= bit;
    return [{ scheme: "world", id: "anyone", permissions: granted }];
  }
}

function isCreate({ op }: WritePart): boolean {
  return op === "create";
}

function isConditional(part: WritePart): boolean {
  return "version" in part && part.version !== anyVersion;
}

/** A follower can apply a transaction before its leader does. A standalone server has the epoch 0. */
const leaderLagNs = 1e9;

/**
 * Says which transactions a leader may not yet have applied when it prepared a write. That never makes an
 * outcome right. It only gives a wrong one a more specific kind, such as "stale-acl".
 */
export class InFlight {
  /** The zxid of the current write. */
  zxid: Zxid = 0;
  #request: ZnodeCall | undefined;
  readonly #history: ZookeeperHistory;

  constructor(history: ZookeeperHistory) {
    this.#history = history;
  }

  begin(zxid: Zxid, request: ZnodeCall | undefined): void {
    this.zxid = zxid;
    this.#request = request;
  }

  /** False for a transaction of an earlier epoch, or one that a response had shown before the request. */
  mayHold(zxid: Zxid): boolean {
    const epoch = epochOf(this.zxid);
    if (zxid < this.zxid && epochOf(zxid) < epoch) return false;
    if (this.#request === undefined) return true;
    const { newestReplies, events } = this.#history;
    const { invokedAt } = this.#request;
    const shownAt = Math.min(
      ...[newestReplies.reads, newestReplies.writes].map(
        (replies) => replies.firstAbove(zxid - 1)?.completedAt ?? Infinity,
      ),
    );
    if (shownAt > invokedAt) return true;
    return epoch > 0 && events.timeAt(invokedAt) - events.timeAt(shownAt) <= leaderLagNs;
  }
}
