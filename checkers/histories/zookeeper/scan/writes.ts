import type { FindingKind } from "../../../../model/findings/index.ts";
import {
  failedResults,
  isSequential,
  ownerFor,
  parentPath,
  type RefusedPart,
  refusalIn,
  type SubResult,
  type TransactionBody,
} from "../../../../model/sequential/znodes/index.ts";
import type { ResponsePart } from "../../../verdicts/sentences/index.ts";
import { referTo } from "../history/describe.ts";
import { lengthOf } from "../history/for-each-stat.ts";
import { configPath, hasHashedName } from "../history/server-managed.ts";
import { anyVersion, type ZnodeCall, type WritePart } from "../history/calls.ts";
import type { Comparison } from "./comparison.ts";
import { type ClaimedOutcome, type InFlight, KnownTreeLeader } from "./leader.ts";
import type { KnownTree, ProvenWrite } from "./known-tree.ts";
import type { Quotas } from "./quotas.ts";
import type { KnownServers } from "./servers.ts";
import type { Commit, ZnodeEffect } from "./timeline.ts";
import { type KnownZnode, type ZnodePart, parts as znodeParts } from "./znode.ts";

/** The part of a znode that decides on each error. Its life decides on the others. */
const partByError: Readonly<Record<string, ZnodePart>> = {
  BadVersion: "data",
  NotEmpty: "children",
  NoAuth: "acl",
};

/** Lets the znode model decide each known write, compares the outcome, and applies the transaction. */
export class Writes {
  readonly #compare: Comparison;
  readonly #tree: KnownTree;
  readonly #servers: KnownServers;
  readonly #quotas: Quotas;
  readonly #leader: KnownTreeLeader;

  constructor(comparison: Comparison, servers: KnownServers, quotas: Quotas, inFlight: InFlight) {
    this.#compare = comparison;
    this.#tree = comparison.tree;
    this.#servers = servers;
    this.#quotas = quotas;
    this.#leader = new KnownTreeLeader(comparison.tree, servers, inFlight);
  }

  /** Checks and applies a write that no log has. */
  commit(commit: Commit, call: ZnodeCall): void {
    const { parts, error } = call;
    if (error !== undefined) return this.checkRefusal(call, refusalOf(call));
    if (call.op === "closeSession") return this.closeSession(commit, call.session);
    this.checkResults(call, undefined);
    // All parts of a transaction have the same time.
    let timeMs: number | undefined;
    for (let at = 0; at < parts.length && call.op !== "setACL"; at++) timeMs ??= call.statAt(at)?.mtime;
    parts.forEach((part, at) => {
      const path =
        commit.paths?.[at] ?? (part.op === "create" ? call.createdPathAt(at) : undefined) ?? part.path;
      const body = this.decide({ call, part, outcome: "ok", path });
      const node = this.makeRoom({ op: part.op, path });
      if (node === undefined) return;
      this.#apply(node, commit, at, body, timeMs);
      // Either the response or the tree is wrong, and later responses should not be blamed for that.
      if (!this.checkStat(node, call, at)) for (const each of znodeParts) node.forget(each);
    });
  }

  closeSession(commit: Commit, session: string): void {
    for (const node of this.#tree.ownedBy(session).filter(({ exists }) => exists)) {
      this.#quotas.refuses({ op: "delete", path: node.path });
      this.#tree.expire(node, commit);
    }
  }

  /** If one part of an unanswered multi has happened, all have. */
  completeMulti({ write, era, witness }: ProvenWrite): void {
    for (const part of write.call.parts) {
      const node = part.op === "create" && isSequential(part.mode) ? undefined : this.#tree.find(part.path);
      if (node === undefined || part.op === "check" || node.path === configPath) continue;
      const { lastKnown } = node;
      if ((part.op === "setData" ? node.dataQuietSince : node.lifeQuietSince) <= era) {
        const source = node.sources[part.op === "setData" ? "data" : "life"];
        this.#compare.differs({
          path: part.path,
          found: { partOf: referTo(write.call) },
          expected: { otherPart: part.op, path: part.path },
          source,
        });
      } else if (
        lastKnown?.cause === write &&
        !lastKnown.mayBeUndone &&
        lastKnown.era <= era &&
        part.op === (lastKnown.exists ? "delete" : "create")
      ) {
        lastKnown.cause = "several";
        if (lastKnown.exists) this.#tree.setAbsent(node, { witness });
        else this.#tree.setPresent(node, witness);
      }
    }
  }

  /** `body` is what the model has prepared, unless it has refused the part. */
  #apply(node: KnownZnode, commit: Commit, at: number, body?: TransactionBody, timeMs?: number): void {
    const call = commit.call!;
    const part = call.parts[at]!;
    const tree = this.#tree;
    if (part.op === "create") {
      const isCounted = node.parent!.creates !== undefined || isSequential(part.mode);
      const creates = isCounted && body && "parentCversion" in body ? body.parentCversion : undefined;
      const owner = ownerFor(part.mode, call.session, part.ttlMs);
      const written = { data: part.data, dataLength: lengthOf(part.data), timeMs };
      tree.create(node, commit, { owner, acl: this.#servers.storedAcl(part.acl, call), creates }, written);
      node.acl.requested = part.acl;
      return;
    }
    if (part.op === "delete") return tree.delete(node, commit);
    const field = part.op === "setACL" ? "aversion" : "version";
    const before = part.version === anyVersion ? node[field] : part.version;
    const prepared = before !== undefined && body && "version" in body ? body.version : undefined;
    const version = before === -2 ? versionAfterMinusTwo(call.statAt(at)?.[field]) : prepared;
    if (part.op === "setACL") {
      tree.setAcl(node, commit, version, this.#servers.storedAcl(part.acl, call));
      node.acl.requested = part.acl;
    } else if (part.op === "setData")
      tree.setData(node, commit, version, { data: part.data, dataLength: lengthOf(part.data), timeMs });
    else if (body !== undefined && before !== undefined) this.#compare.field(node, "data", "version", before);
  }

  /** Gives the tree the znodes that a successful write needs, even if that contradicts it. */
  makeRoom({ op, path }: ZnodeEffect): KnownZnode | undefined {
    const compare = this.#compare;
    const tree = this.#tree;
    const node = path === configPath ? undefined : tree.find(path);
    if (node === undefined || (node.parent === undefined && (op === "create" || op === "delete")))
      return undefined;
    const needed = op === "create" ? node.parent! : node;
    if (!compare.exists(needed, true)) tree.setPresent(needed, undefined);
    if (op === "delete") compare.children(node, []);
    if (op === "create" && !compare.exists(node, false)) {
      tree.forgetAll(node);
      tree.setAbsent(node, {});
    }
    return node;
  }

  /** Compares the Stat of a part that was just applied. */
  checkStat(node: KnownZnode, call: ZnodeCall, at: number): boolean {
    const stat = call.statAt(at);
    if (stat !== undefined) return this.#compare.stat(node, stat);
    if (!this.#servers.areOurs || call.outcome !== "ok") return true;
    const { op } = call.parts[at]!;
    if (op === "create" ? this.#servers.have("extendedOperations") : op === "setData" || op === "setACL") {
      const kind = call.op === "multi" ? "multi-without-stat" : undefined;
      this.#compare.differs({
        path: node.path,
        expected: { hasStat: true },
        found: { hasStat: false },
        kind,
      });
    }
    return true;
  }

  /** Returns the model's transaction for a part, or undefined if that does not fit the claim. */
  decide(claim: ClaimedOutcome): TransactionBody | undefined {
    const { part, outcome, path } = claim;
    const compare = this.#compare;
    const exceedsQuota = this.#quotas.refuses(part);
    // A path that is not valid has a valid hash.
    const isHidden = outcome === "BadArguments" && (hasHashedName(path) || this.#quotas.mayBeMalformed(part));
    if (
      isHidden ||
      this.#servers.mayRefuseWith(outcome) ||
      (outcome === "QuotaExceeded" && exceedsQuota !== false)
    ) {
      compare.isFull &&= exceedsQuota === true;
      return undefined;
    }
    const fits = (prepared: TransactionBody): boolean => outcomeOf(prepared) === outcome;
    const body = this.#leader.prepare(claim, fits);
    if (this.#leader.hasAssumed || exceedsQuota === undefined) compare.isFull = false;
    if (!fits(body)) {
      const isStaleQuota = outcome === "QuotaExceeded" && outcomeOf(body) === "ok" && this.#quotas.mayBeStale;
      return this.#reportOutcome(
        claim,
        outcomeOf(body),
        isStaleQuota ? "stale-quota" : this.#leader.findStaleView(claim, fits),
      );
    }
    if (outcome === "ok" && exceedsQuota === true)
      compare.differs({
        path,
        expected: { outcome: "QuotaExceeded" },
        found: { outcome },
        kind: this.#quotas.mayBeStale ? "stale-quota" : "ignored-quota",
      });
    if (!("path" in body) || body.path === path) return body;
    const source = this.#tree.find(parentPath(body.path))?.sources.children;
    compare.differs({ path, expected: { created: body.path }, found: { created: path }, source });
    return undefined;
  }

  #reportOutcome(
    { call, part, outcome, path }: ClaimedOutcome,
    right: string,
    kind: FindingKind | undefined,
  ): undefined {
    const show = (text: string): ResponsePart =>
      call.op === "multi" ? { op: part.op, path, result: { outcome: text } } : { outcome: text };
    const errors = [right, outcome];
    const isCreate = part.op === "create";
    // A leader checks the parent's ACL before it looks for the child.
    const isAboutAcl =
      errors.includes("NoAuth") &&
      (errors.includes("NodeExists") || (part.op === "delete" && right === "NoAuth"));
    const isAboutLife = !isAboutAcl && (errors.includes("NoNode") || errors.includes("NodeExists"));
    const decisive = isAboutLife ? "life" : (partByError[right] ?? partByError[outcome] ?? "life");
    const isAboutRequest = errors.includes("InvalidACL") || errors.includes("BadArguments");
    const isAboutParent = isCreate
      ? errors.includes("NoNode") || !isAboutLife
      : part.op === "delete" && decisive === "acl";
    const node = isAboutRequest ? undefined : this.#tree.find(isAboutParent ? parentPath(path) : path);
    if (node !== undefined && isAboutLife && kind === undefined)
      this.#compare.differsInLife(node, show(outcome), show(right));
    else {
      const source = node?.sources[part.op === "setACL" ? "acl" : decisive];
      this.#compare.differs({
        path: node?.path ?? path,
        expected: show(right),
        found: show(outcome),
        source,
        kind,
      });
    }
    return undefined;
  }

  /** `refusal.at` is -1 for a multi that does not say which part has failed. */
  checkRefusal(call: ZnodeCall, refusal: RefusedPart): void {
    const { parts } = call;
    this.checkResults(call, refusal);
    const claimAt = (at: number): ClaimedOutcome => {
      const part = parts[at]!;
      return { call, part, outcome: at === refusal.at ? refusal.error : "ok", path: part.path };
    };
    if (refusal.at >= parts.length || parts.length === 0) return;
    if (refusal.at !== 0)
      this.#checkMulti({ ...claimAt(Math.max(0, refusal.at)), outcome: refusal.error }, refusal);

    // A part that no earlier part can affect has met the tree as it is.
    const touched = new Set<string>();
    for (let at = 0; at <= refusal.at; at++) {
      const claim = claimAt(at);
      const { part, path } = claim;
      const lacksName = part.op === "create" && isSequential(part.mode) && claim.outcome === "ok";
      const parent = parentPath(path);
      const isIndependent = ![path, parent, parentPath(parent)].some((each) => touched.has(each));
      if (isIndependent && !lacksName && this.decide(claim) !== undefined) this.#learn(claim);
      if (part.op !== "check") touched.add(path);
      if (part.op === "create" || part.op === "delete") touched.add(parent);
    }
  }

  /** The parts of a multi see each other's effects. The model decides that only if it assumes nothing. */
  #checkMulti(claim: ClaimedOutcome, { error, at }: RefusedPart): void {
    const { call } = claim;
    const fits = (body: TransactionBody): boolean => {
      const refusal = refusalIn(body);
      return refusal?.error === error && (at === -1 || refusal.at === at);
    };
    const operations = at === -1 ? call.operations : call.operations.slice(0, at + 1);
    const body = this.#leader.prepare(claim, fits, operations);
    const isModelled =
      error !== "QuotaExceeded" && error !== "BadArguments" && !this.#servers.mayRefuseWith(error);
    if (this.#leader.hasAssumed || !isModelled) this.#compare.isFull = false;
    else if (!fits(body)) {
      const wrongAt = refusalIn(body)?.at ?? Math.max(0, at);
      const part = call.operations[wrongAt]!;
      this.#reportOutcome(
        { call, part, path: part.path, outcome: wrongAt < at ? "ok" : error },
        outcomeOf(body),
        this.#leader.findStaleView(claim, fits, operations),
      );
    }
  }

  /** An outcome also says which znodes exist. */
  #learn({ part, outcome, path }: ClaimedOutcome): void {
    const node = this.#tree.find(path);
    if (node?.parent === undefined) return;
    if (part.op !== "create") {
      if (["ok", "NoNode", "BadVersion", "NotEmpty"].includes(outcome))
        this.#compare.exists(node, outcome !== "NoNode");
    } else if (outcome === "NodeExists" && !isSequential(part.mode)) this.#compare.exists(node, true);
    else if (["ok", "NoNode", "NoChildrenForEphemerals"].includes(outcome))
      this.#compare.exists(node.parent, outcome !== "NoNode");
  }

  /** A multi has one result for each part, of the right kind. */
  checkResults(call: ZnodeCall, refusal: RefusedPart | undefined): void {
    const { results } = call;
    if (results === undefined) return;
    const show = (list: readonly (SubResult | WritePart)[]): string =>
      list.map((each) => (each.op === "error" ? each.error : each.op)).join(", ");
    const expected = show(refusal ? failedResults(call.operations, refusal) : call.operations);
    if (show(results) === expected) return;
    const field = "the results";
    this.#compare.differs({
      path: "",
      expected: { field, value: expected },
      found: { field, value: show(results) },
    });
  }
}

/**
 * The right version after -2 is 0. But the scan follows a server that shows -1, as old releases do, because
 * that has a finding of its own ("version-minus-one"). So it is unknown if nothing shows it.
 */
export function versionAfterMinusTwo(shown: number | undefined): number | undefined {
  return shown === undefined || shown === anyVersion ? shown : 0;
}

function outcomeOf(body: TransactionBody): string {
  if (body.type === "multi") return refusalIn(body)?.error ?? "ok";
  return body.type === "error" ? body.error : "ok";
}

function refusalOf({ op, error, results }: ZnodeCall): RefusedPart {
  if (results === undefined) return { error: error!, at: op === "multi" ? -1 : 0 };
  const at = results.findIndex((result) => result.op !== "error" || result.error !== "ok");
  return { error: error!, at: Math.max(0, at) };
}
