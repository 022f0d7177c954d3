import { type Finding, blamedServers } from "../../model/findings/index.ts";
import type { DetailsOf } from "../sentences/index.ts";
import { preventsStart } from "../server-logs/signatures.ts";
import { endOfTime, startOfTime } from "../time-units.ts";
import type { Facts } from "./facts.ts";
import type { Sighting } from "./symptoms.ts";

/**
 * True if a finding is an *echo*: another check's report of the incident in which a known defect was sighted.
 * For example, a server logs that it cannot load its database (the `symptom`), and is later found to be down.
 *
 *     the finding                     is an echo of
 *     the server does not serve       its repeated refusal to load its database, or a declaring symptom
 *     it is down, or cannot start     its refusal to start, or a declaring symptom, if it never came back
 *     a wrong digest after a repeat   its earlier record that was logged twice
 *     its warnings about digests      the same records, logged twice
 *     any other                       a declaring symptom about the same event, watch or write
 *
 * A symptom is *declaring* if its defect's record lists the finding's kind in `echoes`.
 */
export function isEcho(finding: Finding, { mechanism, symptom }: Sighting, facts: Facts): boolean {
  const [server] = blamedServers(symptom.blame);
  const isSameServer = server !== undefined && blamedServers(finding.blame).includes(server);
  const isDeclaredEcho = mechanism.echoes?.includes(finding.kind) === true;

  if (finding.kind === "not-serving") {
    if (!isSameServer) return false;
    return isDeclaredEcho || keepsRefusing(server, symptom, facts);
  }

  if (finding.kind === "server-down" || finding.kind === "cannot-start") {
    // The symptom explains this only if the server never came back. Otherwise it is down for a new reason.
    if (!isSameServer || !staysDown(server, symptom, facts)) return false;
    return isDeclaredEcho || preventsStart(symptom.kind);
  }

  // A wrong digest directly after a repeated record comes from applying that record twice. The check of the
  // digests sets `followsRepeat` (transaction-logs/trees.ts).
  if (finding.details?.["followsRepeat"] === true) {
    if (!isSameServer || symptom.kind !== "logged-twice") return false;
    return symptom.zxid! < finding.zxid!;
  }

  if (finding.kind === "digest-mismatch" && symptom.kind === "logged-twice")
    return isSameServer && warnsOnlyAbout(finding, symptom);

  return isDeclaredEcho && hasSameSubject(finding, symptom);
}

/**
 * A server that restarts applies both copies of repeated records. At the second copy, its tree is ahead of
 * the record's digest, so it warns. If its tree stays wrong, it also warns about later records.
 */
function warnsOnlyAbout(warnings: Finding, { zxid: first, lastZxid: last = first }: Finding): boolean {
  const { count, zxids = [] } = warnings.details as DetailsOf<"digest-mismatch">;
  return zxids.length === count && zxids.every((zxid) => first! <= zxid && zxid <= last!);
}

/**
 * A server that loads its database again after an error does not exit if that fails. It tries in every
 * election, so it runs without serving, and logs the same refusal each time.
 */
function keepsRefusing(
  server: string,
  { kind, details, timeNs = startOfTime }: Finding,
  facts: Facts,
): boolean {
  // A finding on a disk has no time and no count, so the end of the server's log must show the attempts.
  if (kind === "damaged-log") return facts.failedLoads(server) > 1;

  const timesLogged = Number(details?.["count"]);
  const isRepeatedRefusal = preventsStart(kind) && timesLogged > 1;
  return isRepeatedRefusal && !facts.joinsAfter(server, timeNs);
}

/** True if the server never reaches an election again after the symptom. */
function staysDown(server: string, { timeNs = endOfTime }: Finding, facts: Facts): boolean {
  return facts.next("looks for a leader", server, timeNs) === endOfTime;
}

/** True if both are about the same event, the same watch (session and path), or the same write (zxid). */
function hasSameSubject(finding: Finding, symptom: Finding): boolean {
  if (finding.events.some((index) => symptom.events.includes(index))) return true;
  if (finding.path !== undefined) return finding.path === symptom.path && finding.session === symptom.session;
  return finding.zxid !== undefined && finding.zxid === symptom.zxid;
}
