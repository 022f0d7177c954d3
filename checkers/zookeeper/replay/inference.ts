import type { RequestPreparation, ZnodeTree, Zxid } from "../../../model/index.ts";
import { halfBefore, prerequisiteZxid } from "./fractional-zxids.ts";
import type { LaterEvidence } from "./later-evidence.ts";
import type { ImpliedTransaction } from "./implied-transactions.ts";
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
  /** Unanswered writes whose data was read at a zxid, so that they took effect there. */
  readonly reservedZxids: ReadonlyMap<UnansweredWrite, Zxid>;
}

/** The position of an unseen transaction. If `isZxidExact` is false, only its order is known. */
export interface TransactionPosition {
  readonly zxid: Zxid;
  readonly isZxidExact: boolean;
  /** True if the zxid is a guess: the only known change of the children that has no cause yet. */
  readonly guessed?: boolean;
  /** The index of the event that shows it. */
  readonly seenAt: number;
  /** Everything that is known about the transaction at an exact zxid. */
  readonly transaction?: ImpliedTransaction;
}

/** The place right before a known zxid. */
export function placeBefore(zxid: Zxid, seenAt: number): TransactionPosition {
  return { zxid: halfBefore(zxid), isZxidExact: false, seenAt };
}

/** The place of a transaction that the inferred transaction at the given place depends on. */
export function prerequisitePlace({ zxid, seenAt }: TransactionPosition): TransactionPosition {
  return { zxid: prerequisiteZxid(zxid), isZxidExact: false, seenAt };
}

export interface InferenceListener {
  /** Called before the tree is changed. */
  beforeApply(position: TransactionPosition): void;
  writeApplied(candidate: UnansweredWrite, position: TransactionPosition): void;
  /** Called before a session is ended. */
  beforeExpiry(session: string): void;
  onExpiry(session: string, position: TransactionPosition): void;
}

/** The replay into which unseen transactions are inserted. */
export interface InferenceHost {
  readonly tree: ZnodeTree;
  readonly preparation: RequestPreparation;
  readonly unanswered: UnansweredWrites;
  readonly undoLog: UndoLog;
  /** Assumes that a node is older than the history. Returns false if it cannot be. */
  assumePreexisting(path: string): boolean;
  /** True if the node may have unknown children. */
  isPartial(path: string): boolean;
}

export function headerOf(
  session: string,
  zxid: Zxid,
): { session: string; cxid: number; zxid: Zxid; timeMs: number } {
  return { session, cxid: 0, zxid, timeMs: 0 };
}
