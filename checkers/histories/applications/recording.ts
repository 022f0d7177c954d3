import { type Event, type RecordingGap, applicationProcess, fieldsOf, plural } from "../../../model/index.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import { declared } from "../../verdicts/checks/index.ts";
import { conclude, undecided } from "../../verdicts/conclude.ts";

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
  const connections = events.filter(({ f }) => f === "connect").length;
  if (reasons.length === 0 && connections === 0)
    reasons.push("No client opened a session through it: point the application at the relay's ports.");
  return conclude({
    ...declared("relay"),
    failure: reasons.length > 0 ? undecided(reasons.join(" ")) : undefined,
    detail: "It recorded all that passed it.",
    covered: connections,
    coverage: { examined: 1, skipped: undecoded },
  });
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
