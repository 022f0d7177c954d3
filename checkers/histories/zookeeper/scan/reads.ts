import {
  type Acl,
  maskedAcl,
  permission,
  requestedNames,
  shownIdentities,
  type SubRead,
  type ZnodeResult,
} from "../../../../model/sequential/znodes/index.ts";
import { appendTo } from "../../../support/collections.ts";
import { configPath, hasHashedName } from "../history/server-managed.ts";
import { isSessionId, type ZnodeCall } from "../history/calls.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import type { Comparison } from "./comparison.ts";
import type { Quotas } from "./quotas.ts";
import type { Known, KnownServers } from "./servers.ts";
import type { KnownZnode } from "./znode.ts";

/** A read, or one part of a multiRead, with its response. */
interface Read {
  readonly op: string;
  readonly path: string;
  readonly error?: string | undefined;
  readonly data?: ZnodeResult["data"] | undefined;
  readonly stat?: ZnodeResult["stat"] | undefined;
  readonly children?: ZnodeResult["children"] | undefined;
}

/** Compares the responses that a server gives from its own tree; see `ZnodeServer.respond`. */
export class Reads {
  readonly #compare: Comparison;
  readonly #servers: KnownServers;
  readonly #quotas: Quotas;
  readonly #history: ZookeeperHistory;
  #requested: ReadonlyMap<string, ReadonlySet<string>> | undefined;

  constructor(history: ZookeeperHistory, comparison: Comparison, servers: KnownServers, quotas: Quotas) {
    this.#history = history;
    this.#compare = comparison;
    this.#servers = servers;
    this.#quotas = quotas;
  }

  check(call: ZnodeCall): void {
    const { op, path, error } = call;
    if (call.readsTree || op === "getACL" || op === "getAllChildrenNumber") this.#checkRead(call, call);
    else if (error !== undefined) {
      const mayFail = error === "NoWatcher" && (op === "checkWatches" || op === "removeWatches");
      if (!mayFail) this.#compare.differs({ path, expected: { outcome: "ok" }, found: { outcome: error } });
    } else if (op === "multiRead") this.#checkMultiRead(call);
    else if (op === "getEphemerals") this.#checkEphemerals(call);
    else if (op === "whoAmI") this.#checkIdentities(call);
    else if (op === "sync") this.#expect(path, "path", path, call.result.path ?? path);
  }

  #expect(path: string, field: string, expected: number | string, found: number | string): boolean {
    if (expected === found) return true;
    return this.#compare.differs({
      path,
      expected: { field, value: expected },
      found: { field, value: found },
    });
  }

  #checkRead(read: Read, call: ZnodeCall): void {
    const compare = this.#compare;
    const { op, path, error, data, stat, children } = read;
    const node = compare.tree.find(path);
    // A server also stores the root under the empty path.
    if (node === undefined && error === undefined && path !== "")
      compare.differs({ path, expected: { outcome: "NoNode" }, found: { outcome: "ok" } });
    if (node === undefined) compare.isFull = false;
    if (node === undefined || !this.#checkOutcome(node, read, call) || error !== undefined) return;

    // The data come first if they are known, because they say the most to a reader.
    if (data !== undefined && node.data !== undefined && !compare.data(node, data)) return;
    if (children !== undefined && !compare.children(node, children)) return;
    if (stat !== undefined && !compare.stat(node, stat)) return;
    if (data !== undefined && compare.data(node, data)) this.#quotas.checkCounters(node, data);
    if (op === "getACL") this.#checkAcl(node, call);
    if (op === "getAllChildrenNumber") this.#checkCount(node, call);
    if (stat === undefined && this.#servers.areOurs && op !== "getAllChildrenNumber" && read === call)
      compare.differs({ path, expected: { hasStat: true }, found: { hasStat: false } });
  }

  #checkOutcome(node: KnownZnode, { op, error, data, stat }: Read, call: ZnodeCall): boolean {
    const compare = this.#compare;
    const outcome = error ?? "ok";
    const isPossible = error === undefined || error === "NoNode" || error === "NoAuth";
    if (!isPossible || node.exists !== (error !== "NoNode")) {
      const found = { outcome, data, version: stat?.version };
      const expected =
        node.exists === false ? { outcome: "NoNode" } : { outcome: "ok", version: node.version };
      if (!isPossible) return compare.differsIn(node, "life", expected, found);
      if (!compare.exists(node, error !== "NoNode", found, expected)) return false;
    }
    if (error === "NoNode") return true;

    const isPermitted = this.#permits(node, op, call);
    if (isPermitted === (error === undefined)) return true;
    if (isPermitted === undefined) {
      if (error !== undefined || node.acl.options !== undefined) compare.isFull = false;
      if (error === undefined && node.changes !== undefined && op !== "getACL")
        appendTo((node.acl.readers ??= new Map()), call.session, call);
      return true;
    }
    const isOldExists = op === "exists" && !isPermitted && this.#servers.have("eventsNeedRead") === false;
    compare.differs({
      path: node.path,
      expected: { outcome: isPermitted ? "ok" : "NoAuth" },
      found: { outcome },
      source: node.sources.acl,
      kind: isOldExists ? "exists-without-permission" : undefined,
    });
    return isOldExists;
  }

  #permits(node: KnownZnode, op: string, call: ZnodeCall): Known {
    const servers = this.#servers;
    const wanted = op === "getACL" ? permission.read | permission.admin : permission.read;
    const isPermitted = servers.permit(node.acl.options, wanted, call);
    if (isPermitted === true || (op !== "getACL" && op !== "exists")) return isPermitted;
    const isGuarded = servers.have(op === "getACL" ? "guardsAcls" : "eventsNeedRead");
    if (isGuarded === undefined) return undefined;
    return op === "getACL" && !isGuarded ? true : isPermitted;
  }

  #checkAcl(node: KnownZnode, call: ZnodeCall): void {
    const { acl: shown } = call.result;
    const { options, requested } = node.acl;
    const servers = this.#servers;
    if (options?.length !== 1) this.#compare.isFull = false;
    if (shown === undefined || node.path === configPath) return;
    // "auth" stands for logins that the history may not show, but never for everybody.
    if (options === undefined && requested !== undefined && openTo(shown) !== openTo(requested)) {
      const expected = { field: "acl", value: aclText(requested) };
      this.#compare.differsIn(node, "acl", expected, { field: "acl", value: aclText(shown) });
      return;
    }
    const fitting = options?.filter(
      (acl) =>
        this.#formsOf(acl, call).includes(aclText(isMasked(acl) ? maskedAcl(shown) : shown)) ||
        (isMasked(acl) && aclText(acl) === aclText(shown)),
    );
    if (fitting?.length === 0) {
      const expected = { field: "acl", value: this.#formsOf(options![0] ?? [], call)[0]! };
      this.#compare.differsIn(node, "acl", expected, { field: "acl", value: aclText(shown) });
      return;
    }
    const hidesHashes = servers.knowsClients && isMasked(shown);
    node.acl.options = fitting ?? (hidesHashes ? undefined : [shown]);
    if (options?.length !== 1) node.learnFrom("acl", call);
  }

  /** A server may hide the hashes of passwords from a client without the permission ADMIN. */
  #formsOf(acl: readonly Acl[], call: ZnodeCall): readonly string[] {
    const isAdmin = this.#servers.permit([acl], permission.admin, call);
    const hides = this.#servers.have("guardsAcls");
    if (isAdmin === true || hides === false) return [aclText(acl)];
    return (isAdmin === false && hides === true ? [maskedAcl(acl)] : [acl, maskedAcl(acl)]).map(aclText);
  }

  #checkCount(node: KnownZnode, call: ZnodeCall): void {
    const { count } = call.result;
    const subtree = this.#compare.tree.subtree(node);
    if (subtree === undefined) this.#compare.isFull = false;
    const least = subtree === undefined ? (node.numChildren ?? 0) : subtree.length - 1;
    if (count === undefined || count === least || (subtree === undefined && count > least)) return;
    const expected = { field: "count", value: least, bound: subtree ? undefined : ("at least" as const) };
    this.#compare.differsIn(node, "children", expected, { field: "count", value: count });
  }

  #checkMultiRead(call: ZnodeCall): void {
    const requests = call.request["operations"] as unknown as readonly SubRead[];
    const { reads } = call.result;
    if (reads === undefined) this.#compare.isFull = false;
    if (reads === undefined || !this.#expect("", "a count of results of", requests.length, reads.length))
      return;
    requests.forEach(({ op, path }, at) => {
      const result = reads[at]!;
      if (result.op === "error" || this.#expect(path, "the result of a", op, result.op))
        this.#checkRead({ ...result, op, path }, call);
    });
  }

  #checkEphemerals(call: ZnodeCall): void {
    const compare = this.#compare;
    const { session } = call;
    const { ephemerals } = call.result;
    if (ephemerals === undefined || !this.#servers.knowsClients) compare.isFull = false;
    if (ephemerals === undefined) return;
    // A session that began within a whole history owns only what it has asked for.
    const requested = this.#servers.knowsClients
      ? (this.#requested ??= requestedPaths(this.#history)).get(session)
      : undefined;
    const isRequested = (path: string): boolean =>
      requested === undefined || [path, ...requestedNames(path)].some((name) => requested.has(name));
    const prefix = String(call.request["prefix"] ?? "/").trim();
    // The hash of a name does not begin with the hash of its prefix.
    const isHashed = hasHashedName(prefix);
    const listed = new Set<string>();
    for (const path of ephemerals) {
      const node = compare.tree.find(path);
      const found = { field: "the ephemeral znode", value: path };
      if (
        node === undefined ||
        listed.has(path) ||
        !isRequested(path) ||
        !(isHashed || path.startsWith(prefix))
      )
        compare.differs({ path, expected: { exists: false }, found });
      else if (compare.exists(node, true, found) && isSessionId(session)) compare.owner(node, session);
      listed.add(path);
    }
    for (const node of compare.tree.ownedBy(session))
      if (node.path.startsWith(prefix) && !listed.has(node.path)) compare.exists(node, false);
  }

  /** A history has no addresses, so only digests are compared, and the schemes of its known logins. */
  #checkIdentities(call: ZnodeCall): void {
    const { identities } = call.result;
    const isCompared = (scheme: string): boolean =>
      scheme === "digest" ||
      (this.#servers.knowsClients && scheme !== "ip" && call.identities.some((own) => own.scheme === scheme));
    const usersIn = (ids: ZnodeCall["identities"]): string[] =>
      ids
        .filter(({ scheme }) => isCompared(scheme))
        .map(({ scheme, id }) => (scheme === "digest" ? id : `${scheme}:${id}`))
        .sort();
    const logins = usersIn(shownIdentities(call.identities));
    const users = [...new Set(usersIn(identities ?? []))];
    if (identities !== undefined && this.#servers.knowsIdentitiesOf(call)) {
      this.#expect("", "the users", JSON.stringify([...new Set(logins)]), JSON.stringify(users));
      return;
    }
    // Traffic does not show who has logged in, but it shows how often.
    this.#compare.isFull = false;
    const hasTooMany = users.length > logins.length && !call.mayHaveMoreIdentities;
    if (identities !== undefined && (hasTooMany || users.length === 0))
      this.#expect("", "a count of users of", logins.length, users.length);
  }
}

function isMasked(acl: readonly Acl[]): boolean {
  return acl.some(({ scheme, id }) => scheme === "digest" && id.endsWith(":x"));
}

/** The order of entries has no meaning. */
function aclText(acl: readonly Acl[]): string {
  return [...new Set(acl.map(({ scheme, id, permissions }) => `${scheme}:${id}:${permissions}`))]
    .sort()
    .join(",");
}

/** For each session that was opened within the history: the paths of its requests to create znodes. */
function requestedPaths({ sessions, calls }: ZookeeperHistory): ReadonlyMap<string, ReadonlySet<string>> {
  const paths = new Map<string, Set<string>>();
  if (calls.some(({ session }) => !isSessionId(session))) return paths;
  for (const { event } of sessions)
    if (event.f === "connect" && !event.resumed) paths.set(event.session, new Set());
  for (const { session, parts } of calls)
    for (const { op, path } of parts) if (op === "create") paths.get(session)?.add(path);
  return paths;
}

/** The permissions that an ACL gives to everybody. */
function openTo(acl: readonly Acl[]): number {
  return acl.reduce((all, { scheme, permissions }) => (scheme === "world" ? all | permissions : all), 0);
}
