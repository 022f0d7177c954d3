import type { ComponentChild } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { describeGuess, type Incident } from "../../../../checkers/verdicts/incidents/index.ts";
import type { Verdict } from "../../../../checkers/verdicts/verdict.ts";
import { plural } from "../../../../model/plural.ts";
import { Data } from "../../common/text.tsx";
import type { History } from "../history/history.ts";
import { type OpenedIncident, openIncident } from "./opened-incident.ts";
import "./evidence.css";

interface IncidentListProps {
  readonly opened: OpenedIncident;
  readonly history: History;
  /** The tab in which a click opens an incident. By default, that incident's first. */
  readonly tab?: string;
}

/** A run's incidents in their order. A click opens one at its start. */
export function IncidentList({ opened, history, tab }: IncidentListProps): ComponentChild {
  const { incidents } = opened;
  const list = useRef<HTMLOListElement>(null);
  // A link can open an incident at the end of a long list. `scrollIntoView` would also move the page.
  useEffect(() => {
    const box = list.current!;
    const { offsetTop, offsetHeight } = box.querySelector<HTMLElement>("[aria-current=true]")!;
    box.scrollTop = Math.min(offsetTop, Math.max(box.scrollTop, offsetTop + offsetHeight - box.clientHeight));
  }, [opened.incident.title]);
  return (
    <nav class="incidents" aria-label="Incidents">
      <h2>{plural(incidents.length, "incident")}</h2>
      <ol ref={list}>
        {incidents.map((incident, position) => (
          <li key={incident.title}>
            <button
              type="button"
              aria-current={incident === opened.incident}
              title={describeGuess(incident)}
              onClick={() => openIncident(incident, { tab })}
            >
              <span class="position">{position + 1}</span>
              <b>
                <Data text={incident.title} max={Infinity} />
              </b>
              <span class="note">
                <Data text={describeFacts(incident, incidents, history)} max={Infinity} />
              </span>
            </button>
          </li>
        ))}
      </ol>
    </nav>
  );
}

/** "2.6 s · s1, s2 · guess: caused by 1". */
function describeFacts(incident: Incident, incidents: readonly Incident[], history: History): string {
  const { startNs, servers, evidence, verdict, mayFollow } = incident;
  const cause = incidents.findIndex(({ title }) => title === mayFollow);
  return [
    startNs === undefined ? "" : history.scale.momentText(startNs - history.read.originNs),
    servers.join(evidence.some(({ blame }) => "all" in blame) ? ", " : " or "),
    verdict === "known-defect" ? "known defect" : "",
    cause === -1 ? "" : `guess: caused by ${cause + 1}`,
  ]
    .filter((fact) => fact !== "")
    .join(" · ");
}

/** For the list of verdicts: a button for each incident that breaks this check. */
export function IncidentButtons({
  verdict: { name },
  incidents,
}: {
  readonly verdict: Verdict;
  readonly incidents: readonly Incident[];
}): ComponentChild {
  const show = (incident: Incident): void => {
    openIncident(incident, { evidence: incident.evidence.find(({ check }) => check === name) });
    scrollTo({ top: 0 });
  };
  const own = incidents.filter(({ checks }) => checks.includes(name));
  if (own.length === 0) return null;
  return (
    <p class="incident-buttons">
      <span class="note">Show its evidence:</span>
      {own.map((incident) => (
        <button key={incident.title} type="button" onClick={() => show(incident)}>
          <Data text={incident.title} max={Infinity} />
        </button>
      ))}
    </p>
  );
}
