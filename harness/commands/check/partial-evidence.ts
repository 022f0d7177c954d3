import type { Evidence, HistorySource, TransactionLog } from "../../../checkers/index.ts";
import { type Event, type Partiality, fieldsOf } from "../../../model/index.ts";
import type { CheckFlags } from "./flags.ts";
import { GivenLogs, hashedPathsError } from "./given-logs.ts";

/** A name in a path that `--hash-paths` has replaced: `/#`, a hash of 16 characters, and `#`. */
const hashedName = /\/#[\w-]{16}#/;
/** The JSON of data that was replaced by `#` and a hash of 16 characters. */
const hashedData = /"data":"#[\w-]{16}[":]/;

/** The options for a history that may lack writes. */
export interface PartialFlags extends Pick<CheckFlags, "election" | "guards" | "logs" | "clockError"> {
  /** The function that has hashed the znodes' data in a capture. The log's data must be hashed alike. */
  readonly disguise?: ((data: string) => string) | undefined;
}

/** The evidence in a history that may lack writes. `isInWireOrder` if it comes straight from packets. */
export function partialEvidence(
  history: HistorySource,
  { hasOneClock, isInWireOrder = false }: Partiality & { readonly isInWireOrder?: boolean },
  { clockError, election, guards }: PartialFlags,
  logs: GivenLogs | undefined,
): Evidence {
  const partial = { hasOneClock, clockErrorMs: clockError, reportsSuspicions: true };
  return {
    history,
    requests: { partial, isInWireOrder, log: logs?.logFor(history.calls) },
    election:
      election === undefined ? undefined : { election, guards, clockErrorMs: hasOneClock ? 0 : clockError },
  };
}

/** What `--logs` has about the time of a history file. Throws InputError. */
export function logsForFile(folders: readonly string[], events: readonly Event[]): GivenLogs {
  const logs = new GivenLogs(folders, Infinity, lostDisguise(events));
  if (events.some(({ value }) => hashedName.test(JSON.stringify(value)))) throw hashedPathsError();
  for (const event of events) logs.add(event);
  logs.end();
  return logs;
}

/**
 * Returns "unknown" if the history's data is hashed. A history file does not store the key of its hashes, so
 * the data in the log cannot be hashed in the same way.
 */
function lostDisguise(events: readonly Event[]): TransactionLog["disguise"] {
  return events.some(({ value }) => hashedData.test(JSON.stringify(fieldsOf(value)))) ? "unknown" : undefined;
}
