import type { Stat } from "../../../model/history/index.ts";
import type { GuaranteeKind } from "../../../model/index.ts";
import {
  countFrom,
  isPermitted,
  noOwner,
  ownerKind,
  permission,
  statOf,
  type TransactionBody,
  type TransactionHeader,
  type WriteRequest,
  type Znode,
  refusalIn,
} from "../../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../../model/zxid.ts";
import type { ResponsePart } from "../../sentences/index.ts";
import { superUser, isUnknownSession, type Step } from "../history/steps.ts";
import {
  childrenDifference,
  countsDifference,
  responseOf,
  writeDifference,
  listDifference,
  nodeDifference,
  type Mismatch,
  type ReadDifference,
  matchesChildren,
  matchesNode,
  unknownData,
  unknownStat,
} from "./differences.ts";
import { forEachStat } from "./implied-transactions.ts";
import { headerOf, type InferenceSources } from "./inference.ts";
import { hasDoubtfulAcl, hasDoubtfulPermission, unrestricted, withKnownSchemes } from "./permissions.ts";
import { adoptRead, adoptWrite, repairRead, repairWrite } from "./repairs.ts";
import type { ReplayState } from "./state.ts";
import type { WritesByZxid } from "./writes-by-zxid.ts";

/** A response that does not agree with the replayed tree. */
export interface Contradiction {
  readonly kind: GuaranteeKind;
  readonly step: Step;
  readonly path: string;
  readonly expected: ResponsePart;
  readonly found: ResponsePart;
  /** The write whose effect is missing or should not be visible, if known. */
  readonly because: Step | undefined;
  /** True if the response and the tree may disagree on whether the node exists. */
  readonly isAboutExistence: boolean;
  /** The index of the event from which the node's state was inferred, or `noWitness`. */
  readonly witness: number;
  /** The owner of the ephemeral node in question; undefined for other nodes. */
  readonly ephemeralOwner: string | undefined;
  /** True if other ways to insert unanswered writes were not tried. They may explain the response. */
  readonly isDoubtful: boolean;
}

interface ReplayedHistory extends Pick<InferenceSources, "unanswered"> {
  readonly acknowledged: WritesByZxid;
  /** Transactions below this zxid are older than the history. */
  readonly floor: Zxid;
}

type ReportContradiction = (contradiction: Omit<Contradiction, "isDoubtful">) => void;

/** The limit of repairs for one response. Each repair inserts at least one unseen transaction. */
const repairsMax = 256;

/**
 * Executes one operation at a time on the replayed tree, and compares the result with the recorded one.
 *
 * If they differ, it tries a *repair*: it inserts an unseen transaction, and compares again. If no repair is
 * left, it reports a contradiction. The tree then *adopts* the recorded result, so that one defect does not
 * cause many findings.
 *
 * The tree has blanks where a node is older than the history: `unknownStat`, `unknownData`, or unknown
 * children (a *partial* node). So the `reconcile` methods do two things: they fill blanks from the response,
 * with `tree.observe`, and they compare the rest.
 */
export class StepReplayer {
  readonly #state: ReplayState;
  readonly #input: ReplayedHistory;
  readonly #report: ReportContradiction;

  constructor(state: ReplayState, input: ReplayedHistory, report: ReportContradiction) {
    this.#state = state;
    this.#input = input;
    this.#report = report;
  }

  replay(step: Step): void {
    if (step.isWrite) this.#replayWrite(step);
    else this.#replayRead(step);
  }

  // ---- writes

  #replayWrite(step: Step): void {
    if (step.op === "reconfig") return;
    const header = headerOf(step.session, step.zxid);
    if (step.op === "closeSession") {
      this.#state.inferred.markEnded(step.session);
      this.#state.apply(step, header, this.#state.preparation.closeSession(header));
      return;
    }
    if (this.#rejectIfSessionEnded(step) || !isPredictable(step)) return;

    const { unanswered } = this.#input;
    let request =
      step.error === "InvalidACL" ? step.writeRequest : withKnownSchemes(step.writeRequest, step.identities);
    // Unanswered setACLs are never inserted, so the version of this ACL is unknown.
    if (request.op === "setACL" && unanswered.maySetAcl(request.path)) {
      if (step.error === "BadVersion") return;
      request = { ...request, version: -1 };
    }
    this.#applyWithRepairs(step, header, request);
  }

  /** Repairs the tree until it gives the recorded response, and then applies the write. */
  #applyWithRepairs(step: Step, header: TransactionHeader, request: WriteRequest): void {
    for (let repairs = 0; ; repairs++) {
      const body = this.#prepare(step, header, request);
      if (body === undefined) return;
      const difference = writeDifference(step, request, body);
      if (difference === undefined) {
        this.#state.apply(step, header, body);
        if (step.op === "multi") this.#reconcileMultiResults(step);
        else if (step.stat !== undefined)
          this.#reconcileWrittenStat(step, step.op === "create" ? step.created : step.path, step.stat);
        return;
      }

      if (repairs < repairsMax && repairWrite(this.#state, step, difference)) continue;
      // A leader still counts the children of an ended session while their parent has outstanding changes.
      const isUnexpectedNotEmpty = step.error === "NotEmpty" && difference.predicted === undefined;
      if (isUnexpectedNotEmpty && this.#state.mayChangeChildren(difference.path)) return;
      this.#addContradiction(step, difference.path, difference.expected, difference.found);
      adoptWrite(this.#state, step);
      return;
    }
  }

  /**
   * The transaction that the leader would prepare. If the history cannot say whether the client had the
   * permission, the response decides that: a NoAuth gives undefined, and any other response ignores the ACLs.
   */
  #prepare(step: Step, header: TransactionHeader, request: WriteRequest): TransactionBody | undefined {
    const { preparation } = this.#state;
    const body = preparation.prepare(header, request, step.identities);
    if (step.error !== "NoAuth" && refusalIn(body)?.error !== "NoAuth") return body;
    const isPermissionUnknown =
      step.identities === superUser || hasDoubtfulPermission(this.#state, this.#input.unanswered, request);
    if (!isPermissionUnknown) return body;
    return step.error === "NoAuth" ? undefined : preparation.prepare(header, request, unrestricted(step));
  }

  /** Reports a write that succeeded although its session had ended, and does not apply it. */
  #rejectIfSessionEnded(step: Step): boolean {
    if (step.outcome !== "ok" || !this.#state.inferred.hasEnded(step.session)) return false;
    this.#addContradiction(step, step.path, { isSessionOver: true }, { outcome: "ok" }, step.session);
    adoptWrite(this.#state, step);
    return true;
  }

  // ---- reads

  #replayRead(step: Step): void {
    if (step.op === "setWatches" || isServerManaged(step.path)) return;
    for (let repairs = 0; ; repairs++) {
      const difference = this.#reconcileRead(step);
      if (difference === undefined) return;
      if (repairs < repairsMax && repairRead(this.#state, step, difference, this.#input.floor)) continue;
      this.#addContradiction(step, difference.path, difference.expected, difference.found);
      adoptRead(this.#state, step, difference);
      // A list can differ in several children, so it is compared again.
      if (difference.path === step.path) return;
    }
  }

  #reconcileRead(step: Step): ReadDifference | undefined {
    const { path, error, stat } = step;
    const node = this.#state.tree.node(path);
    if (error !== undefined) {
      if (error !== "NoNode" || node === undefined) return undefined;
      return { path, kind: "missing", expected: { nodeVersion: node.version }, found: { outcome: "NoNode" } };
    }
    if (node === undefined)
      return { path, kind: "extra", expected: { outcome: "NoNode" }, found: responseOf(step) };

    if (this.#isReadForbidden(step, node))
      return { path, kind: "acl", expected: { outcome: "NoAuth" }, found: { outcome: "ok" } };

    const fits = stat === undefined || matchesNode(node, stat);
    const difference = fits ? undefined : this.#reconcileNode(path, node, stat);
    if (difference !== undefined) return { path, kind: "node", ...difference };
    const data = step.dataRead;
    if (data !== undefined && node.data === unknownData) this.#state.tree.observe(path, statOf(node), data);
    else if (data !== undefined && data !== node.data)
      return { path, kind: "data", expected: { data: node.data }, found: { data } };
    return this.#reconcileChildren(step, path, stat);
  }

  /** True if the server certainly had to answer NoAuth. */
  #isReadForbidden({ op, path, identities }: Step, node: Readonly<Znode>): boolean {
    // The permissions that exists and getACL need depend on the release.
    if (op === "exists" || op === "getACL") return false;
    if (isPermitted(node.acl, permission.read, identities)) return false;
    return !hasDoubtfulAcl(this.#state, this.#input.unanswered, path);
  }

  /** Compares the list of children, and then their counts in the Stat. A partial node learns both instead. */
  #reconcileChildren(step: Step, path: string, stat: Stat | undefined): ReadDifference | undefined {
    const node = this.#state.tree.node(path);
    const isPartial = this.#state.isPartial(path);
    const { children } = step;
    if (node === undefined || (isPartial && children === undefined)) return undefined;
    if (children !== undefined) {
      if (isPartial) this.#state.learnChildren(path, children);
      const wrongList = listDifference(node, path, children);
      if (wrongList !== undefined) return wrongList;
      this.#state.inferred.clearChildChanges(path);
    }
    if (isPartial) {
      if (stat !== undefined) this.#state.markComplete(path, stat);
      return undefined;
    }

    if (stat === undefined || matchesChildren(node, stat)) return undefined;
    return this.#reconcileChildCounts(step, node, stat);
  }

  /** For a read whose Stat differs from the node in pzxid, cversion or numChildren. */
  #reconcileChildCounts(
    { path, children }: Step,
    node: Readonly<Znode>,
    stat: Stat,
  ): ReadDifference | undefined {
    const difference = childrenDifference(statOf(node), stat);
    if (difference === undefined) return undefined;
    if (!this.#state.mayChangeChildren(path)) return { path, kind: "children", ...difference };
    // Unseen transactions may explain the counts. But deletions alone cannot explain every count.
    const impossible = this.#state.knowsCreates(path) ? countsDifference(node, stat) : undefined;
    if (impossible !== undefined) return { path, kind: "children", ...impossible };
    if (children !== undefined) this.#adoptCounts(path, stat);
    return undefined;
  }

  // ---- shared by reads and writes

  /**
   * Compares a node with a Stat. The node first takes from the Stat what the history cannot know: the version
   * of its ACL after an unanswered setACL, and an owner whose session has no name.
   */
  #reconcileNode(path: string, node: Readonly<Znode>, seen: Stat): Mismatch | undefined {
    if (node.aversion !== seen.aversion && this.#input.unanswered.maySetAcl(path))
      this.#state.tree.observe(path, { ...statOf(node), aversion: seen.aversion }, undefined);
    const replayed = statOf(this.#state.tree.node(path) ?? node);
    const { ephemeralOwner } = seen;
    if (!isUnknownSession(replayed.ephemeralOwner) || ephemeralOwner === noOwner)
      return nodeDifference(replayed, seen);
    this.#state.tree.observe(path, { ...replayed, ephemeralOwner }, undefined);
    return nodeDifference({ ...replayed, ephemeralOwner }, seen);
  }

  /**
   * Compares the Stats of nodes that a multi changed once. Their children are left out, because the multi may
   * change them later.
   */
  #reconcileMultiResults(step: Step): void {
    const { tree } = this.#state;
    const paths = step.operations.filter(({ op }) => op !== "check").map(({ path }) => path);
    forEachStat(step, (path, stat) => {
      const node = tree.node(path);
      const isOnce = paths.indexOf(path) === paths.lastIndexOf(path);
      if (node === undefined || !isOnce || matchesNode(node, stat)) return;
      const { pzxid, cversion, numChildren } = statOf(node);
      this.#reconcileWrittenStat(step, path, { ...stat, pzxid, cversion, numChildren });
    });
  }

  /** Compares the Stat in the response to a write with the tree after that write. */
  #reconcileWrittenStat(step: Step, path: string, stat: Stat): void {
    const { tree } = this.#state;
    const node = tree.node(path);
    if (node === undefined) return;
    const isEqual = matchesNode(node, stat) && matchesChildren(node, stat);
    if (isEqual || isServerManaged(path)) return;
    const difference = this.#reconcileNode(path, node, stat);
    const replayed = statOf(node);
    if (difference !== undefined) {
      if (replayed.czxid !== unknownStat.czxid)
        this.#addContradiction(step, path, difference.expected, difference.found);
      tree.observe(path, stat, node.data);
      return;
    }

    const children = this.#state.isPartial(path) ? undefined : childrenDifference(replayed, stat);
    if (children === undefined) return;
    if (!this.#state.mayChangeChildren(path))
      this.#addContradiction(step, path, children.expected, children.found);
    else if (replayed.numChildren === stat.numChildren) this.#adoptCounts(path, stat);
  }

  #adoptCounts(path: string, { pzxid, cversion, numChildren }: Stat): void {
    const { tree } = this.#state;
    const node = tree.node(path);
    if (node === undefined) return;
    const { creates } = node;
    tree.observe(path, { ...statOf(node), pzxid, cversion, numChildren }, undefined);
    // The creates that are found later are already counted here.
    this.#state.inferred.addPrecountedCreates(path, countFrom(creates, tree.node(path)?.creates ?? creates));
  }

  /** `endedSession` is the step's own session, if that is over. */
  #addContradiction(
    step: Step,
    path: string,
    expected: ResponsePart,
    found: ResponsePart,
    endedSession?: string,
  ): void {
    const node = this.#state.tree.node(path);
    const formerOwner = node === undefined ? this.#state.formerOwner(path) : undefined;
    const owner =
      node !== undefined && ownerKind(node.ephemeralOwner) === "session" ? node.ephemeralOwner : undefined;
    const isMissing = step.error === "NoNode" || (step.op === "getChildren" && path !== step.path);
    let kind: GuaranteeKind = step.isWrite ? "wrong-write-result" : "wrong-read";
    if (endedSession !== undefined) kind = "success-after-session-end";
    else if (formerOwner !== undefined) kind = "surviving-ephemeral";
    else if (owner !== undefined && isMissing) kind = "missing-ephemeral";

    this.#report({
      kind,
      step,
      path,
      expected,
      found,
      because: node && this.#input.acknowledged.at(node.mzxid),
      isAboutExistence: node === undefined || isMissing || (step.isWrite && step.op !== "setData"),
      witness: this.#state.witnessOf(path),
      ephemeralOwner: endedSession ?? formerOwner ?? owner,
    });
  }
}

/** Servers write the configuration and the counters of quotas without a transaction. */
export function isServerManaged(path: string): boolean {
  return (
    path === "/zookeeper/config" ||
    (path.startsWith("/zookeeper/quota/") && path.endsWith("/zookeeper_stats"))
  );
}

/** False if the response to a write depends on the servers' settings. */
export function isPredictable({ error, mode }: Step): boolean {
  if (error === "Unimplemented") return mode !== undefined && !mode.endsWith("ttl");
  return error !== "QuotaExceeded";
}
