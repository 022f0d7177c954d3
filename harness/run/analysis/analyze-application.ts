import type { Verdict } from "../../../checkers/index.ts";
import { type Event, fieldsOf, plural } from "../../../model/index.ts";
import { type RecordingGap, applicationProcess } from "../../workloads/programs/application-relay.ts";

/**
 * An application that fails under faults has not shown a defect of the servers, but the rest of the run lacks
 * it.
 */
export function checkApplication(events: readonly Event[]): Verdict {
  const named = {
    name: "application",
    meaning: "The application does not fail during the run.",
    coverage: { examined: 1, skipped: 0 },
  };
  const end = events.find(
    ({ process, f, value }) => process === applicationProcess && f === "ended" && value !== "exit code 0",
  );
  if (end === undefined) return { ...named, verdict: "holds", detail: "It did not fail." };
  const detail = `It ended with ${String(end.value)} at ${(end.time / 1e9).toFixed(1)} s; see app.log.`;
  return { ...named, verdict: "unknown", detail };
}

function gapsOf(events: readonly Event[], kind: RecordingGap): readonly Event[] {
  return events.filter(({ process, f }) => process === applicationProcess && f === kind);
}

/** True if traffic has passed the relay that the history lacks. */
export function hasGaps(events: readonly Event[]): boolean {
  return gapsOf(events, "undecoded").length > 0 || gapsOf(events, "unrecorded").length > 0;
}

/** The relay forwards what it cannot record. The other verdicts say nothing about that traffic. */
export function checkRelay(events: readonly Event[]): Verdict {
  const undecoded = gapsOf(events, "undecoded").length;
  const reasons = gapsOf(events, "unrecorded").map(
    ({ value }) => `It forwarded traffic without recording it ${String(value)}.`,
  );
  if (undecoded > 0)
    reasons.push(
      `${plural(undecoded, "connection")} could not be decoded: clients must reach the relay without TLS.`,
    );
  if (reasons.length === 0 && !events.some(({ f }) => f === "connect"))
    reasons.push("No client opened a session through it: point the application at the relay's ports.");
  const named = {
    name: "relay",
    meaning: "The history has all the traffic that passed the relay.",
    coverage: { examined: 1, skipped: undecoded },
  };
  if (reasons.length > 0) return { ...named, verdict: "unknown", detail: reasons.join(" ") };
  return { ...named, verdict: "holds", detail: "It recorded all that passed it." };
}

/** This znode has the servers' own addresses. */
const configPath = "/zookeeper/config";

/** A warning if a client has asked where the servers are. It may then use them without the relay. */
export function bypassWarnings(events: readonly Event[]): readonly string[] {
  const readsConfig = ({ type, f, value }: Event): boolean =>
    type === "invoke" && f === "getData" && fieldsOf(value)["path"] === configPath;
  if (!events.some(readsConfig)) return [];
  return [
    `a client read ${configPath}, so it can bypass the relay, and what it then does is not checked; in Curator, set ensembleTracker(false)`,
  ];
}
