import type { Event } from "../../model/history/index.ts";
import type { NameData } from "./names.ts";

/** How an operation is coloured: by its kind if it succeeded, otherwise by how it ended. */
export const kinds = ["read", "write", "other", "fail", "info"] as const;
export type Kind = (typeof kinds)[number];

// A typed array cannot hold `undefined`, so these numbers stand for missing values.
export const unknownZxid = -1;
export const notCompleted = -1;
/** The number of the empty name, for an operation without a key, a server or a session. */
export const noName = 0;
/** In place of an operation's row, if there is no such operation. */
export const noRow = -1;

/**
 * The operations of a history as columns, in the order of their invocations. Texts stay in the file and are
 * read when they are shown. Times are in ns since `originNs`.
 */
export interface OperationTable {
  readonly count: number;
  readonly start: Float64Array<ArrayBuffer>;
  /** For an unanswered operation, the end of the history. */
  readonly end: Float64Array<ArrayBuffer>;
  /** Numbers in `names.processes`. */
  readonly process: Int32Array<ArrayBuffer>;
  /** Numbers in `names.functions`. */
  readonly f: Int32Array<ArrayBuffer>;
  /** Numbers in `names.keys`. */
  readonly key: Int32Array<ArrayBuffer>;
  /** Numbers in `names.servers`. */
  readonly server: Int32Array<ArrayBuffer>;
  /** Numbers in `names.sessions`. */
  readonly session: Int32Array<ArrayBuffer>;
  /** Positions in `kinds`. */
  readonly kind: Uint8Array<ArrayBuffer>;
  /** May be `unknownZxid`. */
  readonly zxid: Float64Array<ArrayBuffer>;
  /** The index of the invocation in the history. */
  readonly index: Float64Array<ArrayBuffer>;
  /** Where its line begins in the file, in bytes. */
  readonly invokedAt: Float64Array<ArrayBuffer>;
  /** The same for the completion, or `notCompleted`. */
  readonly completedAt: Float64Array<ArrayBuffer>;
  readonly names: {
    readonly processes: NameData;
    readonly functions: NameData;
    readonly keys: NameData;
    readonly servers: NameData;
    readonly sessions: NameData;
  };
}

/** A history as the page gets it from its worker. */
export interface ReadHistory {
  readonly operations: OperationTable;
  /**
   * The events that are not operations, excluding watch events: faults, sessions and the progress of the run.
   */
  readonly others: readonly Event[];
  /**
   * The time of the history that counts as 0: the run's start, or the first event if the clock began long
   * before.
   */
  readonly originNs: number;
  /** From there to the last event, in ns. */
  readonly spanNs: number;
  readonly events: number;
  readonly bytes: number;
  /** A sentence about the last line if it is incomplete. */
  readonly torn?: string;
  /** The reason why the rest of the history could not be read. */
  readonly problem?: string;
}
