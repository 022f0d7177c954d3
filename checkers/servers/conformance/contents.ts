import type { MessageEvent } from "../../../model/index.ts";
import { getOrCreate } from "../../support/collections.ts";
import type { ToleranceTally } from "../../verdicts/tolerances.ts";
import type { WrongMessage } from "./deviation.ts";
import type { LearnerConnection } from "./links.ts";
import { epochPart, parseZxid } from "./zxids.ts";

const multiOp = "14";

/**
 * In the model, a zxid names one transaction. This checks the same for the real contents, which the model
 * does not have.
 */
export class ProposalContents {
  /** By zxid: its first proposal of any kind. */
  readonly #firstProposals = new Map<string, MessageEvent>();
  /** By zxid: its first proposal that must have the original bytes. */
  readonly #originals = new Map<string, MessageEvent>();

  /** Remembers the first PROPOSAL of each zxid. Returns what is wrong if a later one differs from it. */
  track(
    proposal: MessageEvent,
    link: LearnerConnection,
    tolerated: ToleranceTally,
  ): WrongMessage | undefined {
    const { zxid = "0", details } = proposal;
    const first = getOrCreate(this.#firstProposals, zxid, () => proposal);
    const headerConflict = findConflict(first, proposal, ["session", "cxid", "op"]);
    if (headerConflict !== undefined) return headerConflict;

    // A server rewrites a failed multi when it applies it. A later leader serializes a transaction in its own
    // way.
    const mayBeRewritten = details?.["op"] === multiOp || epochPart(parseZxid(zxid)) !== link.epoch;
    if (link.seen.newLeader || !mayBeRewritten)
      return findConflict(
        getOrCreate(this.#originals, zxid, () => proposal),
        proposal,
        ["checksum"],
      );
    if (findConflict(first, proposal, ["checksum"]) !== undefined) tolerated.add("rewritten proposals");
    return undefined;
  }
}

/** Reports the first of these fields in which two proposals of one zxid differ. */
function findConflict(
  first: MessageEvent,
  { zxid = "0", to, details }: MessageEvent,
  fields: readonly string[],
): WrongMessage | undefined {
  const field = fields.find((field) => details?.[field] !== first.details?.[field]);
  if (field === undefined) return undefined;
  return {
    kind: "conflicting-proposals",
    details: { zxid: parseZxid(zxid), learner: to, other: first.to, field },
  };
}
