import {
  type Acl,
  byteLength,
  countMax,
  createsEphemeral,
  noOwner,
  ownerKind,
  ownerOf,
  parentPath,
  refusalIn,
  statOf,
  type Transaction,
  type TransactionBody,
  ttlOf,
  type ZnodeTree,
} from "../../../../model/sequential/znodes/index.ts";
import { unknownBlame } from "../../../verdicts/blame.ts";
import type { GuaranteeCheck } from "../../../verdicts/guarantee-check.ts";
import {
  type DetailsOf,
  type ReportWithout,
  type ValueDifference,
  completeReport,
} from "../../../verdicts/sentences/index.ts";
import { referTo } from "../history/describe.ts";
import { configPath } from "../history/server-managed.ts";
import { mayBeSameOwner, type ZnodeCall, type WritePart } from "../history/calls.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import type { Comparison } from "./comparison.ts";
import type { KnownTree, Written } from "./known-tree.ts";
import type { Quotas } from "./quotas.ts";
import { type KnownServers, sessionErrors } from "./servers.ts";
import { type Commit, effectsOf, type Timeline, type TransactionLog } from "./timeline.ts";
import { newestSeenBefore, type UnansweredWrite, UnansweredWrites } from "./unanswered.ts";
import { type Writes, versionAfterMinusTwo } from "./writes.ts";
import type { KnownZnode } from "./znode.ts";
import type { Json } from "../../../../model/index.ts";
import { isRecord } from "../../../../model/json.ts";
import { beginCheck } from "../../../verdicts/checks/index.ts";

/*
 * A wrong deletion is a "late-collection" if the znode was due within `commitMs` after a write was prepared,
 * and the deletion followed that write within `collectionMsMax`. Both kinds are violations.
 */
const commitMs = 1000;
const collectionMsMax = 5000;

/** Since 3.10 (ZOOKEEPER-4915), a container that never had a child is due this long after its last write. */
const unusedContainerMs = 300_000;

/** Applies the transactions of a log. Each must be the one that the znode model prepares for its request. */
export class LoggedWrites {
  readonly guarantee: GuaranteeCheck = beginCheck("transactions");
  readonly #log: TransactionLog;
  readonly #compare: Comparison;
  readonly #tree: KnownTree;
  readonly #servers: KnownServers;
  readonly #quotas: Quotas;
  readonly #writes: Writes;
  /** A local session is known only to its own server, so the log has no createSession for it. */
  readonly #globalSessions = new Set<string>();
  /** By path: the time of the last write that met a container or TTL znode which was due for deletion. */
  readonly #wasDueMs = new Map<string, number>();

  constructor(
    log: TransactionLog,
    comparison: Comparison,
    servers: KnownServers,
    quotas: Quotas,
    writes: Writes,
  ) {
    this.#log = log;
    this.#compare = comparison;
    this.#tree = comparison.tree;
    this.#servers = servers;
    this.#quotas = quotas;
    this.#writes = writes;
  }

  /** Makes the whole tree known. It calls `conclude` after it has compared each znode with what was known. */
  load(snapshot: ZnodeTree, conclude: (write: Commit) => void): void {
    const tree = this.#tree;
    const compare = this.#compare;
    const write: Commit = { is: "commit", zxid: snapshot.lastProcessedZxid, call: undefined };
    const nodes = [tree.find("/")!];
    for (const node of nodes) {
      const znode = snapshot.node(node.path)!;
      const names = [...(znode.children ?? [])];
      const children = names
        .flatMap((name) => tree.findChild(node, name) ?? [])
        .filter(({ path }) => path !== configPath);
      // Releases differ in the children of /zookeeper.
      const isExact = node.path !== "/zookeeper";
      compare.begin(undefined);
      if (isExact && compare.children(node, names)) compare.stat(node, statOf(znode));
      conclude(write);

      for (const child of children) {
        tree.setPresent(child, undefined);
        nodes.push(child);
      }
      tree.setOwners(node, [znode.ephemeralOwner]);
      if (!isExact) continue;
      for (const child of node.children?.values() ?? [])
        if (znode.children?.has(child.name) !== true) tree.setAbsent(tree.current(child), { write });
      node.restore(statOf(znode), this.#disguised(znode.data), this.#comparableAcl(znode.acl), { write });
    }
  }

  commit(commit: Commit, { header, body }: Transaction): void {
    const { call } = commit;
    const refusal = refusalIn(body);
    if (call !== undefined || body.type === "closeSession" || body.type === "deleteContainer")
      this.guarantee.checked();
    if (call?.isAnswered === true && !fitsOutcome(call, refusal?.error)) {
      const expected = { outcome: refusal?.error ?? "ok" };
      const source = { write: { ...commit, call: undefined } };
      this.#compare.differs({ path: call.path, expected, found: { outcome: call.error ?? "ok" }, source });
    }
    if (body.type === "createSession") {
      this.#globalSessions.add(header.session);
      this.#tree.endedSessions.delete(header.session);
    } else if (body.type === "closeSession") this.#closeSession(commit, header.session, body.paths);
    else if (refusal === undefined) this.#applyAll(commit, { header, body });
    else if (
      call !== undefined &&
      sessionErrors.has(refusal.error) &&
      this.#servers.mayRefuseWith(refusal.error)
    )
      this.#checkUpgrade(commit, call, refusal.error);
    else if (call !== undefined) this.#writes.checkRefusal(call, refusal);
  }

  /**
   * In a whole history, each change by its sessions, or of its znodes and their children, needs a request.
   */
  checkRequests({ commits, unanswered }: Timeline, history: ZookeeperHistory): void {
    const requests = new UnansweredWrites(unanswered);
    const used = new Set<UnansweredWrite>();
    const created = new Set<string>();
    for (const commit of commits) {
      const { call, logged, zxid } = commit;
      const effects = effectsOf(commit);
      if (call !== undefined) for (const { op, path } of effects) if (op === "create") created.add(path);
      if (logged === undefined || call?.isAnswered === true || effects.length === 0) continue;
      const {
        header: { session },
        body,
      } = logged;
      if (body.type === "closeSession" || body.type === "deleteContainer" || zxid < history.floor) continue;
      const isOurs =
        call !== undefined ||
        history.lastAlive.has(session) ||
        effects.some(({ path }) => created.has(path) || created.has(parentPath(path)));
      if (!isOurs) this.guarantee.tolerate("changes by other clients");
      if (!isOurs || (call !== undefined && zxid > newestSeenBefore(call, history))) continue;

      // The history may lack the xid by which the log names a request.
      const { op, path } = effects[0]!;
      const request = requests.find(op, path).find(({ write, part }) => {
        const hasSameData = !("data" in body && "data" in part) || body.data === part.data;
        return (
          !used.has(write) && zxid > write.after && hasSameData && mayBeSameOwner(write.call.session, session)
        );
      });
      if (request !== undefined) used.add(request.write);
      else
        this.#report(commit, {
          kind: "unrequested-change",
          details: { case: "logged-without-request", op, path },
        });
    }
  }

  #report({ call, logged, zxid }: Commit, report: ReportWithout<"logged">): void {
    const { body } = logged!;
    this.guarantee.broken({
      ...completeReport("logged", { cause: call === undefined ? body.type : referTo(call), zxid }, report),
      at: call?.completion,
      with: [call?.invocation],
      blame: unknownBlame,
      path: call?.path ?? ("path" in body ? body.path : undefined),
      zxid,
    });
  }

  #reportDifference(commit: Commit, expected: object, logged: object): boolean {
    const difference = findDifference(expected, logged);
    if (difference !== undefined)
      this.#report(commit, { kind: "wrong-transaction", details: { difference } });
    return difference !== undefined;
  }

  #applyAll(commit: Commit, { header, body }: Transaction): void {
    const bodies = body.type === "multi" ? body.transactions : [body];
    const effects = effectsOf(commit);
    const operationsIn = (list: readonly { readonly op: string }[]) => ({
      operations: list.map(({ op }) => op),
    });
    const isOfOtherRequest =
      commit.call !== undefined &&
      this.#reportDifference(commit, operationsIn(commit.call.parts), operationsIn(effects));
    const call = isOfOtherRequest ? undefined : commit.call;
    // With local sessions, a leader cannot tell a closed session of a follower from a local one.
    const needsGlobalSession =
      this.#servers.settings?.localSessions === false ||
      bodies.some((part) => "ephemeral" in part && part.ephemeral);
    const hasEnded = this.#tree.endedSessions.has(header.session);
    if (hasEnded && !needsGlobalSession) this.guarantee.tolerate("writes of ended sessions");
    else if (hasEnded)
      this.#report(commit, {
        kind: "success-after-session-end",
        details: { case: "logged-after-session-end" },
      });
    if (call?.outcome === "ok") this.#writes.checkResults(call, undefined);

    effects.forEach((effect, at) => {
      const logged = bodies[at]!;
      const part = call?.parts[at];
      if (part !== undefined) this.#checkPart(commit, part, logged, effect.path);
      else this.#quotas.refuses(effect);
      if (logged.type === "deleteContainer") this.#checkCollection(commit, effect.path);
      const node = this.#writes.makeRoom(effect);
      if (node === undefined) return;
      if (effect.op === "setData" || effect.op === "delete") this.#noteIfDue(node, header.timeMs);
      this.#apply(node, commit, logged, part);
      if (call?.zxid !== commit.zxid) return;
      const { path } = effect;
      const created = call.createdPathAt(at) ?? path;
      if (created !== path) this.#compare.differs({ path, expected: { created: path }, found: { created } });
      this.#writes.checkStat(node, call, at);
    });
  }

  #checkPart(commit: Commit, part: WritePart, logged: TransactionBody, path: string): void {
    const call = commit.call!;
    const prepared = this.#writes.decide({ call, part, outcome: "ok", path });
    const node = this.#tree.find(path);
    if (prepared === undefined || node === undefined) return;
    const data = "data" in logged ? this.#disguised(logged.data) : undefined;
    const version = part.op === "setACL" ? node.aversion : node.version;
    const isAclKnown = "acl" in part ? this.#canPrepareAcl(part.acl, call) : this.#servers.knowsClients;
    const unknown = [
      data === undefined && "data",
      !isAclKnown && "acl",
      version === undefined && "version",
      node.parent?.creates === undefined && "parentCversion",
    ];
    const fields = Object.entries(withLoggedOverflow(prepared, logged, version));
    const known = fields.filter(([field]) => !unknown.includes(field));
    const expected = Object.fromEntries(known);
    const found = { ...logged, data };
    // The scheme "auth" stands for a set of identities, which a server stores in any order.
    const isSet = "acl" in part && part.acl?.some(({ scheme }) => scheme === "auth") === true;
    if (isSet) this.#reportDifference(commit, withSortedAcl(expected), withSortedAcl(found));
    else this.#reportDifference(commit, expected, found);
  }

  #canPrepareAcl(acl: readonly Acl[] | undefined, call: ZnodeCall): boolean {
    const servers = this.#servers;
    return (
      servers.knowsClients && servers.canValidate(acl, call) && servers.storedAcl(acl, call) !== undefined
    );
  }

  #apply(node: KnownZnode, commit: Commit, body: TransactionBody, part: WritePart | undefined): void {
    const { session, timeMs } = commit.logged!.header;
    const written = (data: string | null): Written => ({
      data: this.#disguised(data) ?? (part && "data" in part ? part.data : undefined),
      dataLength: byteLength(data),
      timeMs,
    });
    const stored = (acl: readonly Acl[]): readonly Acl[] | undefined =>
      this.#comparableAcl(acl) ??
      (part && "acl" in part ? this.#servers.storedAcl(part.acl, commit.call!) : undefined);
    if ("ephemeral" in body) {
      // Old logs do not have the parent's count.
      const creates = body.parentCversion === -1 ? undefined : body.parentCversion;
      const owner = ownerOf(session, body);
      this.#tree.create(node, commit, { owner, acl: stored(body.acl), creates }, written(body.data));
    } else if (body.type === "setData") this.#tree.setData(node, commit, body.version, written(body.data));
    else if (body.type === "setACL") this.#tree.setAcl(node, commit, body.version, stored(body.acl));
    else if (body.type !== "check") this.#tree.delete(node, commit);
  }

  /** Data as the history has them; undefined if that is unknown. */
  #disguised(data: string | null): string | null | undefined {
    const { disguise } = this.#log;
    if (disguise === undefined || data === null) return data;
    return disguise === "unknown" ? undefined : disguise(data);
  }

  /** Recordings of traffic hash the ids in ACLs, with a key that they do not keep. */
  #comparableAcl(acl: readonly Acl[]): readonly Acl[] | undefined {
    return this.#servers.knowsClients || acl.every(({ scheme }) => scheme === "world") ? acl : undefined;
  }

  /** The end of a session deletes exactly its ephemeral znodes. `paths` is null before 3.6. */
  #closeSession(commit: Commit, session: string, paths: readonly string[] | null): void {
    const tree = this.#tree;
    if (paths === null) return this.#writes.closeSession(commit, session);
    const listed = paths.flatMap((path) => tree.find(path) ?? []);
    const mayBeOwned = (node: KnownZnode): boolean =>
      this.#compare.exists(node, true) && this.#compare.owner(node, session);
    const foreign = listed.filter((node) => !mayBeOwned(node));
    const owned = tree.ownedBy(session).filter(({ exists }) => exists);
    this.#reportDifference(commit, { paths: owned.map(({ path }) => path) }, { paths });
    for (const node of foreign)
      if (node.exists === true && node.parent !== undefined) tree.delete(node, commit);
    this.#writes.closeSession(commit, session);
    tree.endSession(session, { write: commit });
  }

  /** A server must make a local session global before it creates an ephemeral znode. */
  #checkUpgrade(commit: Commit, call: ZnodeCall, error: string): void {
    const hasWholeLog = this.#log.tree?.lastProcessedZxid === 0;
    const isLocal =
      this.#servers.settings?.localSessions === true &&
      hasWholeLog &&
      !this.#globalSessions.has(call.session);
    const isRejected = error === "SessionExpired" || error === "UnknownSession";
    this.#compare.isFull = false;
    if (isLocal && isRejected && call.isAnswered && createsEphemeral(call.writeRequest))
      this.#report(commit, { kind: "session-not-upgraded", details: { error } });
  }

  /** A leader may delete a childless znode by itself, if it is a used container or its TTL is over. */
  #checkCollection(commit: Commit, path: string): void {
    const node = this.#tree.find(path);
    const { timeMs } = commit.logged!.header;
    const why = node && this.#reasonToKeep(node, timeMs);
    if (node?.owners?.length !== 1 && why === undefined) this.guarantee.count("in part");
    if (why === undefined) return;
    // The setting maxNeverUsedIntervalMs can shorten `unusedContainerMs`.
    if (why === "unused" && !this.#servers.areOurs)
      return this.guarantee.tolerate("deletions of unused containers");
    const isLate =
      why !== "absent" &&
      why !== "parent" &&
      timeMs - (this.#wasDueMs.get(path) ?? -Infinity) <= collectionMsMax;
    this.#report(commit, { kind: isLate ? "late-collection" : "wrong-collection", details: { path, why } });
  }

  /** Call it before a write replaces a znode's data, or deletes it. */
  #noteIfDue(node: KnownZnode, timeMs: number): void {
    const kind = ownerKind(node.owners?.[0] ?? noOwner);
    if (kind !== "container" && kind !== "ttl") return;
    if (this.#reasonToKeep(node, timeMs + commitMs) === undefined) this.#wasDueMs.set(node.path, timeMs);
  }

  #reasonToKeep(node: KnownZnode, nowMs: number): DetailsOf<"wrong-collection">["why"] | undefined {
    if (node.exists === false) return "absent";
    if ((node.numChildren ?? 0) > 0) return "parent";
    if (node.owners?.length !== 1) return undefined;
    const owner = node.owners[0]!;
    if (ownerKind(owner) === "container")
      return node.creates === 0 && nowMs - (node.mtime ?? nowMs) <= unusedContainerMs ? "unused" : undefined;
    if (ownerKind(owner) !== "ttl") return "persistent";
    const ageMs = nowMs - (node.mtime ?? 0);
    return ageMs < ttlOf(owner) ? { ageMs, ttlMs: ttlOf(owner) } : undefined;
  }
}

/** Takes from the log what the known tree cannot say about a counter at its overflow. */
function withLoggedOverflow(
  prepared: TransactionBody,
  logged: TransactionBody,
  version: number | undefined,
): TransactionBody {
  if (version === -2 && "version" in prepared && "version" in logged)
    return { ...prepared, version: versionAfterMinusTwo(logged.version)! };
  if (!("parentCversion" in prepared && "parentCversion" in logged)) return prepared;
  // No Stat shows the top bit of the count of creates.
  const differsInTopBit = ((prepared.parentCversion ^ logged.parentCversion) & countMax) === 0;
  return differsInTopBit ? { ...prepared, parentCversion: logged.parentCversion } : prepared;
}

/** A server may answer with an error of its own, but it must not deny a write that has succeeded. */
function fitsOutcome({ op, error }: ZnodeCall, logged: string | undefined): boolean {
  if (error === undefined || !sessionErrors.has(error)) return error === logged;
  return (
    logged !== undefined || op === "closeSession" || error === "ConnectionLoss" || error.endsWith("Timeout")
  );
}

/** Lists under these names have no order. */
const unorderedLists: ReadonlySet<string> = new Set(["children", "ephemerals", "paths", "identities"]);

/**
 * The first place at which two values differ: "stat.version 4; expected 3". Undefined if `found` has
 * everything that `expected` has.
 */
export function findDifference(
  expected: unknown,
  found: unknown,
  place: string = "",
): ValueDifference | undefined {
  if (expected === found || expected === undefined) return undefined;
  const name = place.slice(place.lastIndexOf(".") + 1);
  if (Array.isArray(expected) && Array.isArray(found)) {
    if (unorderedLists.has(name)) return differenceOfSets(expected.map(show), found.map(show), place);
    if (expected.length !== found.length)
      return { place, length: found.length, expectedLength: expected.length };
  } else if (!isRecord(expected) || !isRecord(found)) {
    return { place, expected: expected as Json, found: found as Json | undefined };
  }

  // Here both values are records, or both are lists of one length. Keys that only `found` has are ignored.
  for (const [key, value] of Object.entries(expected)) {
    const other = (found as Readonly<Record<string, unknown>>)[key];
    const difference =
      value === other ? undefined : findDifference(value, other, place === "" ? key : `${place}.${key}`);
    if (difference !== undefined) return difference;
  }
  return undefined;
}

function differenceOfSets(
  expected: readonly string[],
  found: readonly string[],
  place: string,
): ValueDifference | undefined {
  const wanted = new Set(expected);
  const given = new Set(found);
  const missing = expected.find((item) => !given.has(item));
  if (missing !== undefined) return { place, missing };
  const extra = found.find((item) => !wanted.has(item));
  if (extra !== undefined) return { place, extra };
  // Both lists have the same members, so `found` can only be longer if it repeats one.
  return found.length > expected.length ? { place, hasDuplicate: true } : undefined;
}

function show(value: unknown): string {
  return JSON.stringify(value);
}

function withSortedAcl(body: object): object {
  if (!("acl" in body)) return body;
  const key = ({ scheme, id, permissions }: Acl): string => `${scheme}:${id}:${permissions}`;
  return { ...body, acl: (body.acl as readonly Acl[]).toSorted((a, b) => key(a).localeCompare(key(b))) };
}
