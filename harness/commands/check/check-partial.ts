import {
  type ForeignClients,
  type Verdict,
  type ZookeeperHistory,
  checkResponses,
  checkElection,
  analyzePartial,
  observe,
  unbrokenLog,
} from "../../../checkers/index.ts";
import { readServerDisks } from "../../../clusters/index.ts";
import {
  type Event,
  InputError,
  type Partiality,
  type ServerDisk,
  type ServerTraits,
  type Transaction,
  defaultRelease,
  fieldsOf,
  previousRelease,
  serverTraits,
} from "../../../model/index.ts";
import type { CheckFlags } from "./flags.ts";
import type { HistoryAnalysis } from "./check-object.ts";

/** A name in a path that `--hash-paths` has replaced: `/#`, a hash of 16 characters, and `#`. */
const hashedName = /\/#[\w-]{16}#/;
/** The JSON of data that was replaced by `#` and a hash of 16 characters. */
const hashedData = /"data":"#[\w-]{16}"/;

/** A history that may lack writes. Only `--logs` needs its events. */
export interface PartialHistory extends Partiality {
  /** The history as `readEvents` has parsed it: its operations, sessions and watch events. */
  readonly steps: ZookeeperHistory;
  readonly events?: readonly Event[];
}

/** The options for a partial history. */
export interface PartialFlags extends Pick<CheckFlags, "election" | "guards" | "logs" | "clockError"> {
  /** The function that has hashed the znodes' data in a capture. The log's data must be hashed alike. */
  readonly disguise?: ((data: string) => string) | undefined;
}

/** Like `partialVerdicts`, with observations. */
export function checkPartialHistory(history: PartialHistory, flags: PartialFlags): HistoryAnalysis {
  return { verdicts: partialVerdicts(history, flags), observations: observe(history.steps, flags.election) };
}

/**
 * Checks what a history shows even if writes are missing from it. With `--logs`, it also compares each
 * response with that of the znode model. Throws InputError.
 */
export function partialVerdicts(
  { steps, events = [], hasOneClock }: PartialHistory,
  { logs, clockError, disguise, election, guards }: PartialFlags,
): readonly Verdict[] {
  const given = logs === undefined ? undefined : readGivenLogs(logs, steps, events);
  const logged = given?.committed;

  const verdicts: Verdict[] = [];
  if (election !== undefined)
    verdicts.push(...checkElection(steps, { election, guards, clockErrorMs: hasOneClock ? 0 : clockError }));
  verdicts.push(
    ...analyzePartial(steps, { hasOneClock, logged, clockErrorMs: clockError, reportsSuspicions: true }),
  );
  if (given !== undefined) {
    const { disks } = given;
    const foreign = { disguise: disguise ?? lostDisguise(events) };
    verdicts.push(...checkResponses({ events, disks, traits: likelyTraits(steps), foreign }));
  }
  return verdicts;
}

/** Reads the folders of `--logs`. Throws InputError if they cannot be compared with the history. */
function readGivenLogs(
  folders: readonly string[],
  steps: ZookeeperHistory,
  events: readonly Event[],
): { readonly disks: readonly ServerDisk[]; readonly committed: readonly Transaction[] } {
  if (events.some(({ value }) => hashedName.test(JSON.stringify(value))))
    throw new InputError("--logs: hashed paths do not match a log", "check the capture without --hash-paths");
  const disks = readServerDisks(folders);
  return { disks, committed: committedTransactions(steps, disks, folders.join(", ")) };
}

/** The log up to the last zxid in it that a client has seen. What follows may never have been committed. */
function committedTransactions(
  { answered, writesWithZxid }: ZookeeperHistory,
  disks: readonly ServerDisk[],
  folders: string,
): readonly Transaction[] {
  const transactions = unbrokenLog(disks).records.map(({ transaction }) => transaction);
  if (transactions.length === 0)
    throw new InputError(
      `--logs: ${folders} has no transactions`,
      "give the dataLogDir of a server, which holds version-2/log.*",
    );
  const sessionByZxid = new Map(transactions.map(({ header }) => [header.zxid, header.session]));
  const lastSeenZxid = answered.reduce(
    (most, { zxid }) => (sessionByZxid.has(zxid) ? Math.max(most, zxid) : most),
    0,
  );
  // Only a session with a hexadecimal id can be compared with the sessions in the log.
  const loggedWrites = writesWithZxid.filter(
    ({ zxid, session }) => session.startsWith("0x") && sessionByZxid.has(zxid),
  );
  // Another ensemble can have the same zxids, but they belong to other sessions. We reject the log only if
  // there are several writes and all of them disagree. Any other mismatch is left to the checks.
  const isOtherEnsemble =
    loggedWrites.length > 1 && loggedWrites.every(({ zxid, session }) => sessionByZxid.get(zxid) !== session);
  if (lastSeenZxid === 0 || isOtherEnsemble)
    throw new InputError(
      `--logs: ${folders} has none of the history's transactions`,
      "copy the data of a server of this ensemble after the capture has ended",
    );
  return transactions.filter(({ header }) => header.zxid <= lastSeenZxid);
}

/**
 * The behaviours that the servers may have. Traffic does not name the release, but only newer releases send
 * zxids in watch events. Without such an event, both the older and the newer behaviour are allowed.
 */
function likelyTraits({ watches }: ZookeeperHistory): readonly [ServerTraits, ...ServerTraits[]] {
  const traitsOf = (release: string): ServerTraits => ({ ...serverTraits(release), localSessions: true });
  return watches.some(({ zxid }) => zxid > 0)
    ? [traitsOf(defaultRelease)]
    : [traitsOf(previousRelease), traitsOf(defaultRelease)];
}

/**
 * Returns "unknown" if the history's data is hashed. A history file does not store the key of its hashes, so
 * the data in the log cannot be hashed in the same way.
 */
function lostDisguise(events: readonly Event[]): ForeignClients["disguise"] {
  return events.some(({ value }) => hashedData.test(JSON.stringify(fieldsOf(value)))) ? "unknown" : undefined;
}
