import type { GuaranteeKind } from "../../../model/index.ts";
import {
  namesAddressBlock,
  ownerKind,
  type TransactionBody,
  type TransactionHeader,
  type WriteRequest,
  refusalIn,
} from "../../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../../model/zxid.ts";
import type { ResponsePart } from "../../sentences/index.ts";
import { forEachStat } from "../history/for-each-stat.ts";
import { isServerManaged } from "../history/server-managed.ts";
import { superUser, type Step, anyVersion } from "../history/steps.ts";
import { type ReadDifference, unknownStat } from "./differences.ts";
import { headerOf, placeBefore, type InferenceSources } from "./inference.ts";
import { hasDoubtfulPermission, withAllPermissions, withKnownSchemes } from "./permissions.ts";
import { repairRead } from "./read-repairs.ts";
import { repairWrite } from "./repairs.ts";
import { type PathMismatch, ResponseReconciler } from "./response-reconciler.ts";
import type { ReplayState } from "./state.ts";
import { writeDifference } from "./write-difference.ts";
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
  /** An unseen deletion would explain the response, if later responses did not show these paths. */
  readonly survivors: readonly string[];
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

/** Only the attempt knows whether other choices are untried, so it adds `isDoubtful`. */
type StepContradiction = Omit<Contradiction, "isDoubtful">;
type ReportContradiction = (contradiction: StepContradiction) => void;

/** The limit of repairs for one response. A repair may report success without removing the difference. */
const repairsMax = 256;

/**
 * Executes one operation at a time on the replayed tree, and compares the result with the recorded one.
 *
 * If they differ, it tries a *repair*: it inserts an unseen transaction, and compares again. If no repair is
 * left, it reports a contradiction. The tree then *adopts* the recorded result, so that one defect does not
 * cause many findings.
 */
export class StepReplayer {
  readonly #state: ReplayState;
  readonly #input: ReplayedHistory;
  readonly #report: ReportContradiction;
  readonly #reconciler: ResponseReconciler;

  constructor(state: ReplayState, input: ReplayedHistory, report: ReportContradiction) {
    this.#state = state;
    this.#input = input;
    this.#report = report;
    this.#reconciler = new ResponseReconciler(state, (step, difference) =>
      this.#addContradiction(step, difference),
    );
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
      this.#state.inserted.noteSessionEnd(step.session);
      this.#state.applyAcknowledged(header, this.#state.preparation.closeSession(header));
      return;
    }
    if (step.outcome === "ok" && this.#state.inserted.hasEnded(step.session)) {
      this.#report(this.#successAfterSessionEnd(step));
      this.#adoptWrite(step);
      return;
    }
    if (!isPredictable(step)) return;

    const { unanswered } = this.#input;
    // If the server has refused the ACL, the model must see the original one, so that it can refuse it, too.
    let request =
      step.error === "InvalidACL" ? step.writeRequest : withKnownSchemes(step.writeRequest, step.identities);
    // Unanswered setACLs are never inserted, so the version of this ACL is unknown.
    if (request.op === "setACL" && unanswered.maySetAcl(request.path)) {
      if (step.error === "BadVersion") return;
      request = { ...request, version: anyVersion };
    }
    this.#applyWithRepairs(step, header, request);
  }

  /** Repairs the tree until it gives the recorded response, and then applies the write. */
  #applyWithRepairs(step: Step, header: TransactionHeader, request: WriteRequest): void {
    for (let repairs = 0; ; repairs++) {
      const body = this.#prepare(step, header, request);
      // A refused write leaves the tree as it is.
      if (body === "plausible-refusal") return;
      const difference = writeDifference(step, request, body);
      if (difference === undefined) {
        this.#state.applyAcknowledged(header, body);
        this.#reconciler.reconcileWrite(step);
        return;
      }

      if (repairs < repairsMax && repairWrite(this.#state, step, difference)) continue;

      // A leader still counts the children of an ended session while their parent has outstanding changes. So
      // it may answer NotEmpty although the tree has no child left.
      const isUnexpectedNotEmpty = step.error === "NotEmpty" && difference.predicted === undefined;
      if (isUnexpectedNotEmpty && this.#state.mayChangeChildren(difference.path)) return;
      this.#addContradiction(step, difference);
      this.#adoptWrite(step);
      return;
    }
  }

  /**
   * The transaction that the leader would prepare. If the history cannot say whether the client had the
   * permission, the response decides that: a NoAuth is a plausible refusal, and for any other response the
   * ACLs are ignored.
   */
  #prepare(
    step: Step,
    header: TransactionHeader,
    request: WriteRequest,
  ): TransactionBody | "plausible-refusal" {
    const { preparation } = this.#state;
    const body = preparation.prepare(header, request, step.identities);
    const isAboutPermission = step.error === "NoAuth" || refusalIn(body)?.error === "NoAuth";
    if (!isAboutPermission) return body;

    // A step has the identities `superUser` if the history says nothing about its authentication.
    const isPermissionUnknown =
      step.identities === superUser || hasDoubtfulPermission(this.#state, this.#input.unanswered, request);
    if (!isPermissionUnknown) return body;
    if (step.error === "NoAuth") return "plausible-refusal";
    return preparation.prepare(header, request, withAllPermissions(step));
  }

  /** Takes into the tree what a contradicted write shows. The write itself is not applied. */
  #adoptWrite(step: Step): void {
    if (step.outcome !== "ok") return;
    forEachStat(step, (path, stat) => this.#state.observed.observe(path, stat, step.data));
    if (step.op === "delete") this.#state.observed.removeNode(step.path);
  }

  // ---- reads

  #replayRead(step: Step): void {
    if (step.op === "setWatches" || isServerManaged(step.path)) return;
    for (let repairs = 0; ; repairs++) {
      const difference = this.#reconciler.reconcileRead(step);
      if (difference === undefined) return;
      if (repairs < repairsMax && repairRead(this.#state, step, difference, this.#input.floor)) continue;

      this.#addContradiction(step, difference);
      this.#adoptRead(step, difference);
      // A difference at the read's own path ends the comparison. One at a child does not, because a list can
      // differ in several children. The loop still ends, because each round adopts one of them.
      if (difference.path === step.path) return;
    }
  }

  #adoptRead(step: Step, { kind, path }: ReadDifference): void {
    const isAboutChild = path !== step.path;
    if (kind === "missing") this.#state.observed.removeNode(path);
    else if (isAboutChild) this.#state.observed.observe(path, unknownStat);
    else if (step.stat !== undefined) this.#state.observed.observe(path, step.stat, step.dataRead);
  }

  // ---- contradictions

  #addContradiction(step: Step, difference: PathMismatch): void {
    this.#report(this.#contradictionOf(step, difference));
  }

  /** This contradiction is about the write's own session, whoever owns the node. */
  #successAfterSessionEnd(step: Step): StepContradiction {
    const mismatch = {
      path: step.path,
      expected: { isSessionOver: true },
      found: { outcome: "ok" },
    } as const;
    const contradiction = this.#contradictionOf(step, mismatch);
    return { ...contradiction, kind: "success-after-session-end", ephemeralOwner: step.session };
  }

  #contradictionOf(step: Step, { path, expected, found }: PathMismatch): StepContradiction {
    const node = this.#state.tree.node(path);
    const formerOwner = node === undefined ? this.#state.inserted.formerOwner(path) : undefined;
    const owner =
      node !== undefined && ownerKind(node.ephemeralOwner) === "session" ? node.ephemeralOwner : undefined;
    // A list can differ in both directions: it lacks a child of the tree, or has one that the tree lacks.
    const isAboutChild = step.op === "getChildren" && path !== step.path;
    const isMissing = node !== undefined && (step.error === "NoNode" || isAboutChild);

    let kind: GuaranteeKind = step.isWrite ? "wrong-write-result" : "wrong-read";
    if (formerOwner !== undefined) kind = "surviving-ephemeral";
    else if (owner !== undefined && isMissing) kind = "missing-ephemeral";

    return {
      kind,
      step,
      path,
      expected,
      found,
      because: node && this.#input.acknowledged.at(node.mzxid),
      isAboutExistence: node === undefined || isMissing || (step.isWrite && step.op !== "setData"),
      witness: this.#state.witnessOf(path),
      survivors: isMissing ? this.#survivorsOf(step, path, node.mzxid) : [],
      ephemeralOwner: formerOwner ?? owner,
    };
  }

  /** The `survivors` of a contradiction about a missing node, which was last written at `mzxid`. */
  #survivorsOf(step: Step, path: string, mzxid: Zxid): readonly string[] {
    const survivors = this.#state.inference.survivorsOfDeletion(
      path,
      placeBefore(step.zxid, step.completedAt),
    );
    if (survivors.length === 0) return [];

    // An unseen deletion needs a zxid of its own: one after `mzxid` that no acknowledged write has.
    for (let zxid = step.zxid; zxid > mzxid; zxid--)
      if (this.#input.acknowledged.at(zxid) === undefined) return survivors;
    return [];
  }
}

/** False if the response to a write depends on the servers' settings or release, which a history lacks. */
export function isPredictable(step: Step): boolean {
  const { error, mode } = step;
  if (error === "InvalidACL") {
    // 3.4 refuses a block of addresses, and later releases accept it.
    const parts = step.op === "multi" ? step.operations : [step.writeRequest];
    return !parts.some((part) => "acl" in part && namesAddressBlock(part.acl ?? []));
  }
  // Whether a server supports TTL nodes is a setting. Only a create has a mode.
  if (error === "Unimplemented") return mode !== undefined && !mode.endsWith("ttl");
  return error !== "QuotaExceeded";
}
