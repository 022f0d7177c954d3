import type { AuthId, WatchEvent } from "../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../model/zxid.ts";

/** A watch event that the znode model has sent, and the transaction that caused it. */
export interface ExpectedWatchEvent {
  readonly event: WatchEvent;
  readonly cause: Zxid;
}

/** The znode model's side of a `RecordedConnection`. It owns watches, and lasts for one replay. */
export interface ModelConnection {
  readonly session: string;
  /** As of the request that the replay has answered last. */
  identities: readonly AuthId[];
  /** The events that the model has sent since that request. */
  expectedEvents: ExpectedWatchEvent[];
  /** False if the model has missed a request of the connection, which may have set a watch. */
  hasAllWatches: boolean;
}
