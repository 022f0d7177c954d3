import { hasLandmark } from "./heads/index.ts";
import { type ParsedEntry, type Said, isStart, namesClientClass, namesServerClass } from "./lines/index.ts";

/**
 * Finds out who has written a log, and whether a server has written it with the level INFO. A process such as
 * Solr can be both a client and a server.
 */
export class Writers {
  hasServer = false;
  hasClient = false;
  /** Since the last start. A restart may have changed the level. */
  #hasInfo = false;
  #isAnnounced = false;
  #hasSeenStart = false;
  #hasStartWithoutInfo = false;

  /** True if the log, or that of one of its processes, has only warnings and errors. */
  get lacksInfo(): boolean {
    return !this.#hasInfo || this.#hasStartWithoutInfo;
  }

  /** Each line, including those of stack traces. */
  readLine(line: string): void {
    if (this.hasServer) return;
    this.hasServer = namesServerClass(line);
    this.hasClient ||= namesClientClass(line);
  }

  read(entry: ParsedEntry): void {
    const { says } = entry;
    this.hasServer ||= isServersInfo(says);
    this.hasClient ||= says.ofClient !== undefined;
    if (isStart(says) || says.warnsAtStart) {
      this.#hasStartWithoutInfo ||= this.#hasSeenStart && !this.#hasInfo;
      this.#hasSeenStart = true;
      // At INFO, a start has announced itself before its warning.
      this.#hasInfo = this.#isAnnounced || isStart(says);
      this.#isAnnounced = isStart(says);
    }
    this.#hasInfo ||= isServersInfo(says) || isOtherInfo(entry);
  }
}

/** Only a server logs these, and at the level INFO. That also holds if a layout has no levels. */
function isServersInfo(says: Said): boolean {
  const { release, startsPeer, bindsPort, election, peerState, createsLog, writesSnapshot } = says;
  const ofSessions = says.sessionEstablished ?? says.sessionActivity ?? says.clientAhead;
  const ofRoles = election ?? peerState ?? says.looking ?? says.following ?? says.leading ?? says.established;
  return (
    (release ?? startsPeer ?? bindsPort ?? ofRoles ?? createsLog ?? writesSnapshot ?? ofSessions) !==
    undefined
  );
}

/** A start script, Jetty and the audit log have levels of their own. */
function isOtherInfo({ level, isLevelGuessed, quote, says }: ParsedEntry): boolean {
  if (level !== "INFO" || isLevelGuessed || says.ofClient) return false;
  return namesServerClass(quote) || hasLandmark(quote);
}
