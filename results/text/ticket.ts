import {
  type Incident,
  describeGuess,
  describeIncident,
  incidentsOf,
  isBareVerdict,
  isOnlyAbout,
} from "../../checkers/verdicts/incidents/index.ts";
import { describeIssue } from "../../checkers/verdicts/known-issues.ts";
import type { Verdict } from "../../checkers/verdicts/verdict.ts";
import { type Manifest, titleOf } from "../store/manifest.ts";
import { formatEvent } from "./event-text.ts";
import { headlineOf } from "./first-sentence.ts";
import { describeRun } from "./run-words.ts";

/** The number of a violation's events in a ticket. */
const quotedMax = 8;

/** The result of a run as plain text, for a ticket. */
export function ticketOf(manifest: Manifest): string {
  const { verdicts, command } = manifest;
  const lines = [
    manifest.kind === "run" ? describeRun(manifest) : titleOf(manifest),
    "",
    headlineOf(verdicts),
    ...failureLines(verdicts),
  ];
  if (command !== null) lines.push("", `Reproduce: ${command}`);
  return lines.join("\n");
}

/** What follows the headline: the first incident in full, and a line for each other one and each doubt. */
export function failureLines(verdicts: readonly Verdict[]): readonly string[] {
  const [first, ...laterIncidents] = incidentsOf(verdicts);
  const open = verdicts.filter(({ verdict, isUnchecked }) => verdict === "unknown" || isUnchecked === true);
  const others = [
    ...laterIncidents.map(incidentLine),
    ...open.map(
      ({ name, detail, isUnchecked }) => `${name} (${isUnchecked ? "not checked" : "unknown"}): ${detail}`,
    ),
  ];
  // Without an incident, the headline is about the first doubt.
  const rest = first === undefined ? others.slice(1) : others;
  return [
    ...(first === undefined ? [] : detailLines(first, verdicts)),
    ...(rest.length === 0 ? [] : ["", "Also:", ...rest.map((line) => `- ${line}`)]),
  ];
}

function incidentLine(incident: Incident): string {
  const head = isBareVerdict(incident) ? incident.title : describeIncident(incident);
  const guess = describeGuess(incident);
  return `${head}${guess === undefined ? "" : `; ${guess}`}. ${incident.summary}`;
}

function detailLines(incident: Incident, verdicts: readonly Verdict[]): readonly string[] {
  const { title, summary, meaning, checks } = incident;
  const own = verdicts.filter((verdict) => checks.includes(verdict.name) && isOnlyAbout(title, verdict));
  const lines = isBareVerdict(incident) ? [] : [summary];
  if (meaning !== undefined) lines.push(`Expected: ${meaning}`);
  // `issues` are known defects that explain the violation. Those in `resembles` only look alike.
  const known = own.flatMap(({ issues = [] }) => issues.map((issue) => `Known as ${describeIssue(issue)}`));
  const alike = own.flatMap(({ resembles = [] }) =>
    resembles.map((issue) => `Resembles ${describeIssue(issue)}`),
  );
  lines.push(...new Set([...known, ...alike]));
  if (checks.length > 1) lines.push(`It violates ${checks.join(", ")}.`);
  return [...lines, ...evidenceOf(own.find(({ name }) => name === checks[0]))];
}

/** The events of a violation as lines of text. */
function evidenceOf(verdict: Verdict | undefined): readonly string[] {
  const events = verdict?.violation?.events ?? [];
  if (events.length === 0) return [];
  const lines = events.slice(0, quotedMax).map((event) => `  ${formatEvent(event)}`);
  if (events.length > quotedMax) lines.push(`  and ${events.length - quotedMax} more`);
  return ["", "Evidence:", ...lines];
}
