import { EventError, InputError } from "../../../../model/errors.ts";
import {
  type EventTable,
  HistoryLines,
  type Partiality,
  type TornLine,
} from "../../../../model/history/index.ts";
import { normalizeEvent } from "../../../../model/sequential/znodes/index.ts";
import { tornWarnings, chunksOf } from "../../readers/index.ts";
import { FiledEvents } from "./filed-events.ts";
import { CallReader } from "./read-events.ts";
import type { ZookeeperHistory } from "./zookeeper-history.ts";

/** A history whose events stay in the file. */
export interface FiledHistory {
  readonly history: ZookeeperHistory;
  readonly table: EventTable;
  /** The number of invocations. */
  readonly operations: number;
  readonly warnings: readonly string[];
  /** Present if the history may lack writes. */
  readonly partial: Partiality | undefined;
}

/**
 * Reads a history in this project's own format from a regular file, for `analyzeZookeeper`. It does not keep
 * the events. Throws InputError if the file cannot be read or is not such a history.
 */
export function readZookeeperFile(file: string): FiledHistory {
  const events = new FiledEvents(file);
  const reader = new CallReader(events, events.table, () => lines.location);
  const lines = new HistoryLines({ file, normalize: normalizeEvent }, (event) => {
    events.table.addWithoutValue(event, lines.lineAt);
    reader.addEvent(event);
  });
  let torn: TornLine | undefined;
  try {
    for (const chunk of chunksOf(file)) lines.write(chunk);
    torn = lines.end();
  } catch (error) {
    if (!(error instanceof EventError)) throw error;
    // The checks of an operation's form know only its event.
    throw new InputError(`${lines.location}: ${error.problem}`, error.hint, error);
  }
  return {
    history: reader.end(),
    table: events.table,
    operations: reader.operations,
    warnings: tornWarnings(file, torn),
    partial: lines.partial,
  };
}
