import type { Stat } from "../../../model/history/index.ts";
import {
  type Znode,
  countFrom,
  isPermitted,
  noOwner,
  permission,
  statOf,
} from "../../../model/sequential/znodes/index.ts";
import { forEachStat } from "../history/for-each-stat.ts";
import { isServerManaged } from "../history/server-managed.ts";
import { type Step, isUnknownSession } from "../history/steps.ts";
import {
  type Mismatch,
  type ReadDifference,
  childrenDifference,
  countsDifference,
  listDifference,
  matchesChildren,
  matchesNode,
  nodeDifference,
  responseOf,
  unknownData,
  unknownStat,
} from "./differences.ts";
import { hasDoubtfulAcl } from "./permissions.ts";
import { ReplayState } from "./state.ts";

/** How a response differs from the replayed tree at one znode. */
export type PathMismatch = Mismatch & { readonly path: string };

type ReportMismatch = (write: Step, mismatch: PathMismatch) => void;

/**
 * Compares the data, Stats and children in responses with the replayed tree.
 *
 * The tree has blanks where a node is older than the history: `unknownStat`, `unknownData`, or unknown
 * children (a *partial* node). So to *reconcile* is two things: fill the blanks from the response, and
 * compare the rest.
 */
export class ResponseReconciler {
  readonly #state: ReplayState;
  readonly #reportWrongStat: ReportMismatch;

  constructor(state: ReplayState, reportWrongStat: ReportMismatch) {
    this.#state = state;
    this.#reportWrongStat = reportWrongStat;
  }

  /** Returns the first difference: in existence, permission, Stat, data or children. */
  reconcileRead(step: Step): ReadDifference | undefined {
    const { path, error, stat } = step;
    const node = this.#state.tree.node(path);
    if (error !== undefined) {
      // Of the errors, only NoNode is compared with the tree.
      if (error !== "NoNode" || node === undefined) return undefined;
      return { path, kind: "missing", expected: { nodeVersion: node.version }, found: { outcome: "NoNode" } };
    }
    if (node === undefined)
      return { path, kind: "extra", expected: { outcome: "NoNode" }, found: responseOf(step) };

    if (this.#isReadForbidden(step, node))
      return { path, kind: "acl", expected: { outcome: "NoAuth" }, found: { outcome: "ok" } };

    if (stat !== undefined && !matchesNode(node, stat)) {
      const difference = this.#reconcileNode(path, node, stat);
      if (difference !== undefined) return { path, kind: "node", ...difference };
    }
    return this.#reconcileData(step, node) ?? this.#reconcileChildren(step);
  }

  /** True if the server certainly had to answer NoAuth. */
  #isReadForbidden({ op, path, identities }: Step, node: Readonly<Znode>): boolean {
    // The permissions that exists and getACL need depend on the release.
    if (op === "exists" || op === "getACL") return false;
    if (isPermitted(node.acl, permission.read, identities)) return false;
    return !hasDoubtfulAcl(this.#state, this.#state.unanswered, path);
  }

  /**
   * Compares a node with a Stat. The node first takes from the Stat what the history cannot know: the version
   * of its ACL after an unanswered setACL, and an owner whose session has no name.
   */
  #reconcileNode(path: string, node: Readonly<Znode>, seenStat: Stat): Mismatch | undefined {
    if (node.aversion !== seenStat.aversion && this.#state.unanswered.maySetAcl(path))
      this.#state.observed.amendStat(path, { aversion: seenStat.aversion });

    const replayed = statOf(this.#state.tree.node(path) ?? node);
    const { ephemeralOwner } = seenStat;
    const revealsOwner = isUnknownSession(replayed.ephemeralOwner) && ephemeralOwner !== noOwner;
    if (!revealsOwner) return nodeDifference(replayed, seenStat);
    this.#state.observed.amendStat(path, { ephemeralOwner });
    return nodeDifference({ ...replayed, ephemeralOwner }, seenStat);
  }

  #reconcileData({ path, dataRead: data }: Step, node: Readonly<Znode>): ReadDifference | undefined {
    if (data === undefined) return undefined;
    if (node.data === unknownData) {
      this.#state.tree.observe(path, statOf(node), data);
      return undefined;
    }
    if (data === node.data) return undefined;
    return { path, kind: "data", expected: { data: node.data }, found: { data } };
  }

  /** Compares the list of children, and then their counts in the Stat. A partial node learns both instead. */
  #reconcileChildren(step: Step): ReadDifference | undefined {
    const { path, stat, children } = step;
    const node = this.#state.tree.node(path);
    if (node === undefined) return undefined;

    const isPartial = this.#state.observed.isPartial(path);
    if (children !== undefined) {
      if (isPartial) this.#state.observed.learnChildren(path, children);
      const wrongList = listDifference(node, path, children);
      if (wrongList !== undefined) return wrongList;
      // The tree has exactly the listed children, so no earlier change of them waits for an explanation.
      this.#state.inserted.pendingChildren.clearChanges(path);
    }

    if (stat === undefined) return undefined;
    if (isPartial) {
      // A node is complete only when one response gives both the names of its children and their counts.
      if (children !== undefined) this.#state.observed.markComplete(path, stat);
      return undefined;
    }
    return matchesChildren(node, stat) ? undefined : this.#reconcileChildCounts(step, node, stat);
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

    // Unseen transactions may explain the counts. If they can only be deletions, some counts are impossible.
    const impossible = this.#state.knowsCreates(path) ? countsDifference(node, stat) : undefined;
    if (impossible !== undefined) return { path, kind: "children", ...impossible };
    // With a list, the children themselves have already matched. So it is safe to take over the counts.
    if (children !== undefined) this.#adoptCounts(path, stat);
    return undefined;
  }

  /** Reports each Stat in the response that differs from the tree, which has applied the write. */
  reconcileWrite(step: Step): void {
    if (step.op === "multi") this.#reconcileMultiResults(step);
    else if (step.stat !== undefined) this.#reconcileWrittenStat(step, step.resultPath, step.stat);
  }

  /**
   * Compares the Stats of nodes that a multi changed once. Their children are left out, because the multi may
   * change them later.
   */
  #reconcileMultiResults(step: Step): void {
    const { tree } = this.#state;
    const paths = step.operations.filter(({ op }) => op !== "check").map(({ path }) => path);
    forEachStat(step, (path, stat) => {
      const isChangedOnce = paths.indexOf(path) === paths.lastIndexOf(path);
      if (!isChangedOnce) return;
      const node = tree.node(path);
      if (node === undefined || matchesNode(node, stat)) return;
      // The Stat gets the tree's own fields about children, so that those cannot differ.
      const { pzxid, cversion, numChildren } = statOf(node);
      this.#reconcileWrittenStat(step, path, { ...stat, pzxid, cversion, numChildren });
    });
  }

  #reconcileWrittenStat(step: Step, path: string, stat: Stat): void {
    const { tree } = this.#state;
    const node = tree.node(path);
    if (node === undefined) return;
    const isEqual = matchesNode(node, stat) && matchesChildren(node, stat);
    if (isEqual || isServerManaged(path)) return;

    const difference = this.#reconcileNode(path, node, stat);
    const replayed = statOf(node);
    if (difference !== undefined) {
      // If only the node's existence was known, this Stat is news and no contradiction. The tree adopts it in
      // both cases, so that a wrong Stat is reported once.
      const isFirstStat = replayed.czxid === unknownStat.czxid;
      if (!isFirstStat) this.#reportWrongStat(step, { path, ...difference });
      tree.observe(path, stat, node.data);
      return;
    }

    if (this.#state.observed.isPartial(path)) return;
    const countMismatch = childrenDifference(replayed, stat);
    if (countMismatch === undefined) return;
    if (!this.#state.mayChangeChildren(path)) this.#reportWrongStat(step, { path, ...countMismatch });
    else if (replayed.numChildren === stat.numChildren) this.#adoptCounts(path, stat);
  }

  #adoptCounts(path: string, { pzxid, cversion, numChildren }: Stat): void {
    const { tree } = this.#state;
    const node = tree.node(path);
    if (node === undefined) return;
    const { creates } = node;
    this.#state.observed.amendStat(path, { pzxid, cversion, numChildren });

    // The new cversion includes creates that the replay may still insert. Those must not count twice.
    const unseenCreates = countFrom(creates, tree.node(path)!.creates);
    this.#state.inserted.pendingChildren.addPrecountedCreates(path, unseenCreates);
  }
}
