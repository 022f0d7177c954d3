import { type Event, parseSessionEvent } from "../../model/index.ts";
import { withShownDefect } from "../known-issues.ts";
import { PromiseCheck } from "../promise-check.ts";
import type { Verdict } from "../verdict.ts";

/**
 * Finds global sessions that a server in read-only mode has accepted. The leader does not hear of them, and expires them while
 * their clients are connected. A refusal leaves no trace in a history, so there is a verdict only for a violation.
 */
export function checkReadOnlyMode(events: readonly Event[]): readonly Verdict[] {
  const promise = new PromiseCheck("read-only-mode", "A server without a leader accepts no global session.");
  for (const event of events) {
    const said = parseSessionEvent(event);
    if (said?.f === "connect" && said.withoutLeader === true)
      promise.broken(`${said.server} had no leader, and accepted the global session ${said.session}`, event);
  }
  const verdict = promise.verdict("", "sessions");
  return verdict.verdict === "violated"
    ? [withShownDefect(verdict, "accepts a global session without a leader")]
    : [];
}
