import type { FileHistory, Format, Outcome, Verdict, Observation } from "../../../checkers/index.ts";
import type { InitialValue } from "./initial-value.ts";
import type { ReadingSummary } from "./reading.ts";

/** The outcome for one file. */
export interface FileOutcome {
  readonly file: string;
  /** For a directory: the history file that was read. */
  readonly read?: string;
  readonly format?: Format | "pcap";
  readonly verdict: Outcome;
  /** The reason why the file could not be checked. */
  readonly error?: string;
  /** The time until the verdict was known, without reading the file and explaining violations. */
  readonly seconds: number;
  readonly readSeconds: number;
  readonly operations: number;
  /** Only if a part of a capture was forgotten: the shortest time that a full window spanned. */
  readonly windowSeconds?: number | undefined;
  /** The type as which it was checked, if neither the file nor `--as` names one. */
  readonly assumedType?: string;
  readonly initial?: InitialValue;
  readonly reading?: ReadingSummary;
  readonly warnings: readonly string[];
  readonly checks: readonly Verdict[];
  /** The checks of ZooKeeper that did not run, for lack of their evidence. */
  readonly withoutEvidence?: readonly string[] | undefined;
  readonly observations?: readonly Observation[] | undefined;
}

export type ShownHistory = Pick<FileHistory, "file" | "format" | "events" | "lineOf">;

/** An outcome with the history that a report would draw. It keeps all events in memory. */
export interface CheckedInput extends FileOutcome {
  /** Call it only with `--report`, without which the events may have stayed in their file. */
  readonly shown: () => ShownHistory;
}
