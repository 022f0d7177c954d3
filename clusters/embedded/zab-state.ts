import type { Transaction, Zxid } from "../../model/index.ts";
import type { PendingRequest } from "./client-connection.ts";

/** The position of a server in the ensemble, from 0. Voters come first, then observers. */
export type ServerId = number;

/** A transaction in a server's log. */
export interface HistoryEntry extends Transaction {
  readonly zxid: Zxid;
  /** The server that answers the request, and the request. They are not part of the log on disk. */
  readonly origin: Origin | undefined;
}

export interface Origin {
  readonly server: ServerId;
  readonly request: PendingRequest;
}

/**
 * A history as it was at one moment. Logs are only appended to or replaced, so the log and its length are
 * sufficient.
 */
export interface HistoryPrefix {
  readonly log: readonly HistoryEntry[];
  readonly length: number;
}

export function lastZxid({ log, length }: HistoryPrefix): Zxid {
  return length === 0 ? 0 : (log[length - 1] as HistoryEntry).zxid;
}

/**
 * One server's part of the protocol. `acceptedEpoch`, `currentEpoch` and `history` are on
 * disk and survive a crash. `lastCommitted` starts from 0 again.
 *
 * Differs: the model keeps the acknowledgements with each proposal. Here, `ackIndex` has a number for each
 * learner, because acknowledgements come in order: a learner has acknowledged exactly the transactions up to
 * one position.
 */
export class ZabState {
  role: "LOOKING" | "FOLLOWING" | "LEADING" = "LOOKING";
  zabState: "ELECTION" | "DISCOVERY" | "SYNCHRONIZATION" | "BROADCAST" = "ELECTION";
  acceptedEpoch = 0;
  currentEpoch = 0;
  history: HistoryEntry[] = [];
  /** The number of transactions known to be committed. */
  lastCommitted = 0;
  /** The leader's tables of who has sent CEPOCH, ACKEPOCH and ACKLD, named as in the TLA+ specification. */
  readonly cepochRecv: Map<ServerId, { connected: boolean; epoch: number }> = new Map();
  readonly ackeRecv: Map<
    ServerId,
    { connected: boolean; peerLastEpoch: number; peerHistory: HistoryPrefix }
  > = new Map();
  readonly ackldRecv: Map<ServerId, { connected: boolean }> = new Map();
  readonly ackIndex: Map<ServerId, number> = new Map();

  get lastZxid(): Zxid {
    return lastZxid(this.currentHistory);
  }

  get currentHistory(): HistoryPrefix {
    return { log: this.history, length: this.history.length };
  }
}

/**
 * Notes that a learner has acknowledged every transaction up to this position.
 */
export function acknowledge({ ackIndex }: ZabState, learner: ServerId, position: number): void {
  ackIndex.set(learner, Math.max(position, ackIndex.get(learner) ?? 0));
}
