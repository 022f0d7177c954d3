import type { ComponentChild } from "preact";
import { describeGuess, placeOf } from "../../../../checkers/verdicts/incidents/index.ts";
import { describeIssue } from "../../../../checkers/verdicts/known-issues.ts";
import { Data } from "../../common/text.tsx";
import type { History } from "../history/history.ts";
import type { Arrow, Span } from "../timeline/bands.ts";
import { ComparisonTable } from "./comparison-table.tsx";
import { comparisonOf } from "./comparison.ts";
import { openIncident } from "./opened-incident.ts";
import { ProofList } from "./proof-list.tsx";
import type { Proof } from "./proof.ts";
import "./evidence.css";

interface EvidenceProps {
  readonly proof: Proof;
  readonly history: History;
  readonly clients: readonly string[] | undefined;
  readonly faults: readonly Span[];
  /** All messages between the servers. */
  readonly arrows: readonly Arrow[];
}

/** One piece of an incident's evidence: what was seen, what was expected, and the events that prove it. */
export function Evidence(props: EvidenceProps): ComponentChild {
  const { proof, history } = props;
  const { evidence, verdict, sentence, steps, problem } = proof;
  const comparison = comparisonOf(evidence, steps);
  return (
    <div id="evidence">
      <h2>Why this is a violation</h2>
      <EvidenceChoice proof={proof} history={history} />
      <p class="seen">
        <Data text={sentence} max={700} isSentence />
      </p>
      {comparison === undefined ? null : <ComparisonTable {...comparison} />}
      {verdict.meaning === undefined ? null : (
        <Fact name={`Guaranteed by ${verdict.name}:`} text={verdict.meaning} />
      )}
      <Origin {...props} />
      {problem === undefined ? null : <p class="notice">Its events cannot be read: {problem}</p>}
      <ProofList {...props} />
    </div>
  );
}

/** A button for each piece of evidence, the deepest first. */
function EvidenceChoice({ proof, history }: Pick<EvidenceProps, "proof" | "history">): ComponentChild {
  const { incident } = proof;
  if (incident.evidence.length === 1) return null;
  return (
    <div class="pieces" role="group" aria-label="Pieces of evidence">
      {incident.evidence.map((evidence, position) => (
        <button
          key={position}
          type="button"
          aria-pressed={evidence === proof.evidence}
          title={`Found by ${evidence.check} in the ${placeOf(evidence)}`}
          onClick={() => openIncident(incident, { evidence, tab: "timeline" })}
        >
          {evidence.kind === "other" ? evidence.check : evidence.kind.replaceAll("-", " ")}
          {evidence.timeNs === undefined ? null : (
            <span class="note"> {history.scale.momentText(evidence.timeNs - history.read.originNs)}</span>
          )}
        </button>
      ))}
    </div>
  );
}

/** What may have caused the incident. Only a known defect is more than a hint. */
function Origin({ proof, history, faults }: EvidenceProps): ComponentChild {
  const { incident, evidence, verdict, startNs } = proof;
  // A verdict lists the defects of all its findings, also those of other incidents.
  const issues = (verdict.issues ?? []).filter(({ issue }) => evidence.causes?.includes(issue) === true);
  const resembles = incident.verdict === "violated" ? (verdict.resembles ?? []) : [];
  const guess = describeGuess(incident);
  const [fault] = faults
    .filter(({ from }) => startNs !== undefined && from <= startNs)
    .toSorted((one, other) => other.from - one.from);
  return (
    <>
      {issues.map((issue) => (
        <Fact key={issue.issue} name="Known as" text={describeIssue(issue)} />
      ))}
      {resembles.length === 0 ? null : (
        <Fact
          name={`A finding of ${verdict.name} resembles, without proof:`}
          text={resembles.map(({ issue }) => issue).join(", ")}
        />
      )}
      {guess === undefined ? null : <Fact name="A guess:" text={guess} />}
      {fault === undefined ? null : (
        <Fact
          name="The last fault before the incident:"
          text={`${fault.label}, at ${history.scale.momentText(fault.from)}`}
        />
      )}
    </>
  );
}

function Fact({ name, text }: { readonly name: string; readonly text: string }): ComponentChild {
  return (
    <p>
      <span class="note">
        <Data text={name} />
      </span>{" "}
      <Data text={text} max={600} isSentence />
    </p>
  );
}
