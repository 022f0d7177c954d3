import type { MessageEvent } from "../../model/index.ts";
import type { WrongMessage } from "./deviation.ts";
import { parseZxid } from "./zxids.ts";

/**
 * In the model, a zxid names one transaction. This checks the same for the real contents, which the model
 * does not have.
 */
export class ProposalContents {
  /** By zxid: its first proposal, and the first that was not part of a synchronization. */
  readonly #firstProposals = new Map<string, MessageEvent>();
  readonly #firstBroadcast = new Map<string, MessageEvent>();

  /** What is wrong with a PROPOSAL; undefined if nothing is. */
  compare(proposal: MessageEvent, isBroadcast: boolean): WrongMessage | undefined {
    return (
      conflict(this.#firstProposals, proposal, ["session", "cxid", "op"]) ??
      // A synchronization can have other bytes: a server rewrites a failed multi when it applies it.
      (isBroadcast ? conflict(this.#firstBroadcast, proposal, ["checksum"]) : undefined)
    );
  }
}

function conflict(
  firsts: Map<string, MessageEvent>,
  proposal: MessageEvent,
  fields: readonly string[],
): WrongMessage | undefined {
  const { zxid = "0", to, details } = proposal;
  const first = firsts.get(zxid) ?? proposal;
  firsts.set(zxid, first);
  const field = fields.find((field) => details?.[field] !== first.details?.[field]);
  if (field === undefined) return undefined;
  return {
    kind: "conflicting-proposals",
    details: { zxid: parseZxid(zxid), learner: to, other: first.to, field },
  };
}
