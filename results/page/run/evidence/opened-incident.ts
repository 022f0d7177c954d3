import {
  type Incident,
  type IncidentEvidence,
  incidentsOf,
} from "../../../../checkers/verdicts/incidents/index.ts";
import type { ServerMessage, Verdict, Violation } from "../../../../checkers/verdicts/verdict.ts";
import { setParameters } from "../../common/route.ts";

/*
 * The page of a run shows one piece of evidence of one incident. The address names the incident by its title
 * (`incident=wrong+cversion`), and the piece by its position from 1 (`evidence=3`).
 */

/** The incident that the page shows. */
export interface OpenedIncident {
  /** All incidents of the run, in their order. */
  readonly incidents: readonly Incident[];
  readonly incident: Incident;
  readonly evidence: IncidentEvidence;
  /** True until the reader chooses a piece of evidence. The selected moment is then the incident's start. */
  readonly isAtStart: boolean;
  /** The verdict of the check that has found the evidence. */
  readonly verdict: Verdict;
  /** What was seen, in one sentence. */
  readonly sentence: string;
  /** A verdict keeps these two only for one of its findings. They are left out for any other. */
  readonly violation: Violation | undefined;
  readonly messages: readonly ServerMessage[];
}

/** The incident with this title, or else the first. Undefined for a run without incidents. */
export function findIncident(
  verdicts: readonly Verdict[],
  title: string | null,
  position: string | null,
): OpenedIncident | undefined {
  const incidents = incidentsOf(verdicts);
  const named = incidents.find((each) => each.title === title);
  const incident = named ?? incidents[0];
  if (incident === undefined) return undefined;
  // The position in a link to an unknown incident means nothing in the first one.
  const chosen = title === null || named !== undefined ? incident.evidence[Number(position) - 1] : undefined;
  const evidence = chosen ?? incident.evidence[0]!;
  const verdict = verdicts.find(({ name }) => name === evidence.check)!;
  const violation = isViolationOf(evidence, verdict) ? verdict.violation : undefined;
  return {
    incidents,
    incident,
    evidence,
    isAtStart: chosen === undefined,
    verdict,
    // The incident's sentence can say more, such as how many writes were lost.
    sentence:
      violation !== undefined && evidence === incident.evidence[0] ? incident.summary : evidence.summary,
    violation,
    messages: hasMessagesOf(evidence, verdict) ? (verdict.messages ?? []) : [],
  };
}

function isViolationOf({ kind, events }: IncidentEvidence, { violation, findings = [] }: Verdict): boolean {
  if (violation === undefined) return false;
  if (findings.length === 0) return true;
  const indexes = new Set(violation.events.map(({ index }) => index));
  // Its violation also has failed and unanswered operations. No two of these findings share an event.
  const isComplete = kind === "not-linearizable" || indexes.size === new Set(events).size;
  return events.length > 0 && isComplete && events.every((index) => indexes.has(index));
}

function hasMessagesOf({ timeNs }: IncidentEvidence, { messages = [], findings = [] }: Verdict): boolean {
  if (findings.length === 0 || timeNs === undefined) return findings.length <= 1;
  return messages.some(({ time, isUnexplained }) => isUnexplained === true && isSameTime(time * 1e9, timeNs));
}

/** The record of messages has microseconds, and its times pass through fractions of a second. */
export function isSameTime(oneNs: number, otherNs: number): boolean {
  return Math.abs(oneNs - otherNs) < 500;
}

/**
 * Opens an incident at its start, or at a piece of its evidence. It clears the selection, the zoom and the
 * filters, because they could hide the proof. Without `tab`, the incident opens in its first tab.
 */
export function openIncident(
  incident: Incident,
  { evidence, tab }: { readonly evidence?: IncidentEvidence | undefined; readonly tab?: string | undefined },
): void {
  const cleared = ["event", "zxid", "at", "from", "to", "step", "process", "key", "server", "outcome"];
  setParameters(
    {
      ...Object.fromEntries(cleared.map((name) => [name, undefined])),
      tab,
      incident: incident.title,
      evidence: evidence === undefined ? undefined : incident.evidence.indexOf(evidence) + 1,
    },
    { asNewPage: true },
  );
}
