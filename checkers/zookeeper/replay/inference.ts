import type { RequestPreparation, TransactionBody, ZnodeTree, Zxid } from "../../../model/index.ts";
import { halfBefore, prerequisiteZxid } from "./fractional-zxids.ts";
import type { LaterEvidence } from "./later-evidence.ts";
import type { ImpliedTransaction } from "./implied-transactions.ts";
import type { ObservedNodes } from "./observed-nodes.ts";
import type { SequenceBounds } from "./sequence-bounds.ts";
import type { SessionLives } from "./session-lives.ts";
import type { UndoLog } from "./undo-log.ts";
import type { UnansweredWrite, UnansweredWrites } from "./unanswered-writes.ts";

/** The evidence that all attempts of a replay share. It does not change. */
export interface InferenceSources {
  readonly unanswered: UnansweredWrites;
  readonly lives: SessionLives;
  readonly bounds: SequenceBounds;
  readonly laterEvidence: LaterEvidence;
  /** Unanswered writes that alone fit the data seen at a zxid, so that they took effect there. */
  readonly reservedZxids: ReadonlyMap<UnansweredWrite, Zxid>;
}

/**
 * Where an unseen transaction is inserted. `seenAt` is the index of the event that shows its effect. The
 * `precision` says how well its zxid is known:
 *
 * - "observed": a Stat or a watch event has the zxid. `transaction` is all that is known to happen there.
 * - "guessed": a child has appeared or vanished, and only one pzxid of its parent still lacks a cause.
 * - "order-only": the transaction lies between two real zxids, so it gets a fractional one.
 */
export type TransactionPosition = { readonly zxid: Zxid; readonly seenAt: number } & (
  | { readonly precision: "observed"; readonly transaction: ImpliedTransaction }
  | { readonly precision: "guessed" | "order-only" }
);

/** True if the position takes a real zxid, whether observed or guessed. */
export function takesRealZxid({ precision }: TransactionPosition): boolean {
  return precision !== "order-only";
}

/** The place right before a known zxid. */
export function placeBefore(zxid: Zxid, seenAt: number): TransactionPosition {
  return { zxid: halfBefore(zxid), precision: "order-only", seenAt };
}

/** The place of a transaction that the inferred transaction at the given place depends on. */
export function prerequisitePlace({ zxid, seenAt }: TransactionPosition): TransactionPosition {
  return { zxid: prerequisiteZxid(zxid), precision: "order-only", seenAt };
}

/** The replay into which unseen transactions are inserted. */
export interface InferenceHost {
  readonly tree: ZnodeTree;
  readonly preparation: RequestPreparation;
  readonly unanswered: UnansweredWrites;
  readonly undoLog: UndoLog;
  readonly observed: ObservedNodes;
  /** Changes the tree by a transaction that nobody acknowledged. */
  applyUnseen(session: string, position: TransactionPosition, body: TransactionBody): void;
}

export function headerOf(
  session: string,
  zxid: Zxid,
): { session: string; cxid: number; zxid: Zxid; timeMs: number } {
  return { session, cxid: 0, zxid, timeMs: 0 };
}
