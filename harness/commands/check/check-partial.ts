import {
  type Verdict,
  type ZookeeperHistory,
  checkElection,
  analyzeZookeeper,
  type TransactionLog,
  observe,
} from "../../../checkers/index.ts";
import { type Event, type Partiality, fieldsOf } from "../../../model/index.ts";
import type { CheckFlags } from "./flags.ts";
import type { HistoryAnalysis } from "./check-object.ts";
import { GivenLogs, hashedPathsError } from "./given-logs.ts";

/** A name in a path that `--hash-paths` has replaced: `/#`, a hash of 16 characters, and `#`. */
const hashedName = /\/#[\w-]{16}#/;
/** The JSON of data that was replaced by `#` and a hash of 16 characters. */
const hashedData = /"data":"#[\w-]{16}[":]/;

/** A history that may lack writes. Only `--logs` needs its events. */
export interface PartialHistory extends Partiality {
  /** The history as `readEvents` has parsed it: its operations, sessions and watch events. */
  readonly steps: ZookeeperHistory;
  readonly events?: readonly Event[];
  /** True if it comes straight from packets. */
  readonly isInWireOrder?: boolean;
}

/** The options for a partial history. */
export interface PartialFlags extends Pick<CheckFlags, "election" | "guards" | "logs" | "clockError"> {
  /** The function that has hashed the znodes' data in a capture. The log's data must be hashed alike. */
  readonly disguise?: ((data: string) => string) | undefined;
}

/** Like `partialVerdicts`, with observations. */
export function checkPartialHistory(history: PartialHistory, flags: PartialFlags): HistoryAnalysis {
  const { steps, events = [] } = history;
  const logs = flags.logs && new GivenLogs(flags.logs, Infinity, flags.disguise ?? lostDisguise(events));
  if (logs !== undefined) {
    if (events.some(({ value }) => hashedName.test(JSON.stringify(value)))) throw hashedPathsError();
    for (const event of events) logs.add(event);
    logs.end();
  }
  return { verdicts: partialVerdicts(history, flags, logs), observations: observe(steps, flags.election) };
}

/** Checks what a history shows even if writes are missing from it. Throws InputError. */
export function partialVerdicts(
  { steps, hasOneClock, isInWireOrder = false }: PartialHistory,
  { clockError, election, guards }: PartialFlags,
  logs: GivenLogs | undefined,
): readonly Verdict[] {
  const partial = { hasOneClock, clockErrorMs: clockError, reportsSuspicions: true };
  const verdicts = analyzeZookeeper(steps, { partial, isInWireOrder, log: logs?.logFor(steps) });
  if (election === undefined) return verdicts;
  return [
    ...checkElection(steps, { election, guards, clockErrorMs: hasOneClock ? 0 : clockError }),
    ...verdicts,
  ];
}

/**
 * Returns "unknown" if the history's data is hashed. A history file does not store the key of its hashes, so
 * the data in the log cannot be hashed in the same way.
 */
function lostDisguise(events: readonly Event[]): TransactionLog["disguise"] {
  return events.some(({ value }) => hashedData.test(JSON.stringify(fieldsOf(value)))) ? "unknown" : undefined;
}
