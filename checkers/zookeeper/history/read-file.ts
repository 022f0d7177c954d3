import { InputError } from "../../../model/errors.ts";
import { HistoryLines, type TornLine, type Partiality } from "../../../model/history/index.ts";
import { tornWarnings } from "../../readers/history-reader.ts";
import { chunksOf } from "../../readers/read-file.ts";
import { FiledEvents } from "./filed-events.ts";
import { EventLines } from "./frequent-lines/event-lines.ts";
import { StepReader } from "./read-events.ts";
import type { ZookeeperHistory } from "./zookeeper-history.ts";

/*
 * HOW A MILLION OPERATIONS ARE JUDGED. A step holds only what checks use. Its events stay in the file, and only the
 * few that a verdict shows are read again (`filed-events.ts`). JSON.parse would take most of the time and create
 * objects from which a step keeps a few numbers. So the lines of frequent operations are recognised by their bytes
 * (`frequent-lines/`). JSON.parse reads all other lines. It is also the slow twin that the tests compare with.
 */

/** A history whose events stay in the file. */
export interface FiledHistory {
  readonly history: ZookeeperHistory;
  /** The number of invocations. */
  readonly operations: number;
  readonly warnings: readonly string[];
  /** Present if the history may lack writes. */
  readonly partial: Partiality | undefined;
}

/**
 * Reads a history in this project's own format from a regular file, for `judgeZookeeper`. It does not keep the
 * events, and does not parse the lines of the most frequent operations. Throws InputError if the file cannot be read
 * or is not such a history.
 */
export function readZookeeperFile(file: string): FiledHistory {
  const events = new FiledEvents(file);
  const intake = new StepReader(events, () => lines.location);
  const { record } = intake;
  const recognised = new EventLines(record);
  const lines = new HistoryLines(
    { file },
    {
      recognise: (bytes, from) => {
        const end = recognised.read(bytes, from);
        if (end === -1) return end;
        intake.takeRecord();
        events.note(record.index, record.time, lines.lineAt);
        return end;
      },
      take: (event) => {
        intake.take(event);
        events.note(event.index, event.time, lines.lineAt);
      },
    },
  );
  let torn: TornLine | undefined;
  try {
    for (const chunk of chunksOf(file)) lines.write(chunk);
    torn = lines.end();
  } catch (error) {
    if (!(error instanceof InputError) || error.message.startsWith(`${file}:`)) throw error;
    // The checks of an operation's form know only its event.
    throw new InputError(`${lines.location}: ${error.message}`, error.hint, error);
  }
  return {
    history: intake.end(),
    operations: intake.operations,
    warnings: tornWarnings(file, torn),
    partial: lines.partial,
  };
}
