import {
  type LogSignature,
  type ServerDefect,
  hasDefect,
  serverDefects,
} from "../../../model/defects/index.ts";
import { type Complaint, ComplaintTable } from "./complaint-table.ts";
import type { ParsedEntry } from "./lines/index.ts";

/** The exceptions in one log that match the same pattern of a record, within the bounds of their cause. */
export interface KnownException {
  readonly signature: LogSignature;
  readonly complaint: Complaint;
}

/** Counts them apart from the other complaints, because they are no findings in a run. */
export class KnownExceptions {
  readonly #bySignature = new Map<LogSignature, ComplaintTable>();

  get all(): readonly KnownException[] {
    return Array.from(this.#bySignature, ([signature, table]) => ({ signature, complaint: table.all[0]! }));
  }

  add(signature: LogSignature, text: string, entry: ParsedEntry): void {
    const { kind, summary: quote } = signature;
    const table = this.#bySignature.getOrInsertComputed(signature, () => new ComplaintTable());
    table.add(kind, { kind, severity: "undecided", quote }, text, entry);
  }
}

/**
 * The record of an exception on a server with these releases; undefined if all of them have the fix. If several
 * records fit, as they do without a release, a harmful one comes first.
 */
function recordOf(signature: LogSignature, releases: readonly string[]): ServerDefect | undefined {
  const possible = serverDefects
    .filter(({ logPatterns = [] }) => logPatterns.includes(signature))
    .filter((defect) => releases.length === 0 || releases.some((release) => hasDefect(release, defect)));
  return possible.find(({ harmless }) => harmless === undefined) ?? possible[0];
}

interface LogWithExceptions {
  readonly releases: readonly string[];
  readonly knownExceptions?: readonly KnownException[];
}

/** A log's known exceptions, each with its record. A log without a start has the releases of the other logs. */
export function exceptionsWithRecords(
  log: LogWithExceptions,
  allLogs: readonly LogWithExceptions[],
): readonly { readonly complaint: Complaint; readonly defect: ServerDefect | undefined }[] {
  const releases = log.releases.length > 0 ? log.releases : allLogs.flatMap((each) => each.releases);
  return (log.knownExceptions ?? []).map(({ signature, complaint }) => ({
    complaint,
    defect: recordOf(signature, releases),
  }));
}
