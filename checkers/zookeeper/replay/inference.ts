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
  readonly reserved: ReadonlyMap<UnansweredWrite, Zxid>;
}

/** The position of an unseen transaction. If `exact` is false, only its order is known. */
export interface TransactionPlace {
  readonly zxid: Zxid;
  readonly exact: boolean;
  /** True if the zxid is a guess: the only known change of the children that has no cause yet. */
  readonly guessed?: boolean;
  /** The index of the event that shows it. */
  readonly seenAt: number;
  /** Everything that is known about the transaction at an exact zxid. */
  readonly transaction?: ImpliedTransaction;
}

/** The place right before a known zxid. */
export function placeBefore(zxid: Zxid, seenAt: number): TransactionPlace {
  return { zxid: halfBefore(zxid), exact: false, seenAt };
}

/** The place of a transaction that the inferred transaction at the given place depends on. */
export function prerequisitePlace({ zxid, seenAt }: TransactionPlace): TransactionPlace {
  return { zxid: prerequisiteZxid(zxid), exact: false, seenAt };
}

export interface InferenceListener {
  /** Called before the tree is changed. */
  beforeApply(place: TransactionPlace): void;
  writeApplied(candidate: UnansweredWrite, place: TransactionPlace): void;
  /** Called before a session is ended. */
  beforeExpiry(session: string): void;
  expired(session: string, place: TransactionPlace): void;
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
