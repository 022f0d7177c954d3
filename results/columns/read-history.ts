import type { Event, EventTableData, OperationColumns } from "../../model/history/index.ts";

/** A history as the page gets it from its worker, or from `history.columns`. Values stay in the file. */
export interface ReadHistory {
  readonly table: EventTableData;
  readonly operations: OperationColumns;
  readonly names: Readonly<Record<"keys" | "servers" | "sessions", readonly string[]>>;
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
  readonly bytes: number;
  /** A sentence about the last line if it is incomplete. */
  readonly torn?: string;
  /** The reason why the rest of the history could not be read. */
  readonly problem?: string;
}
