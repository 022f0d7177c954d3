import type { RequestPreparation, ZnodeTree, Zxid } from "../../../model/index.ts";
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
  readonly facts: LaterEvidence;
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
  readonly group?: ImpliedTransaction;
}

export interface InferenceListener {
  /** Called before the tree is changed. */
  placing(place: TransactionPlace): void;
  happened(candidate: UnansweredWrite, place: TransactionPlace): void;
  /** Called before a session is ended. */
  ending(session: string): void;
  expired(session: string, place: TransactionPlace): void;
}

/** The replay into which unseen transactions are inserted. */
export interface InferenceHost {
  readonly tree: ZnodeTree;
  readonly preparation: RequestPreparation;
  readonly unanswered: UnansweredWrites;
  readonly trail: UndoLog;
  /** Assumes that a node is older than the history. Returns false if it cannot be. */
  assumeThere(path: string): boolean;
  /** True if the node may have unknown children. */
  isPartial(path: string): boolean;
}

export function headerOf(
  session: string,
  zxid: Zxid,
): { session: string; cxid: number; zxid: Zxid; timeMs: number } {
  return { session, cxid: 0, zxid, timeMs: 0 };
}
