import type { ComponentChild } from "preact";
import { describeFinding } from "../../../checkers/verdicts/sentences/index.ts";
import type { KnownIssue } from "../../../model/defects/index.ts";
import { describeEachOnce } from "../../../checkers/verdicts/known-issues.ts";
import { describeTolerated } from "../../../checkers/verdicts/tolerances/index.ts";
import { type Verdict, fromTheWorst, isUntested } from "../../../checkers/verdicts/verdict.ts";
import { describeNotExercised } from "../../text/index.ts";
import { Badge } from "./entry.tsx";
import { formatCount } from "./format.ts";
import { Data } from "./text.tsx";
import { Messages } from "./messages.tsx";

/** At least this many undecided properties with the same reason are shown in one line. */
const alikeMin = 3;

/** The verdicts of a run or an exploration. Untested properties share one line at the end. */
export function VerdictSection({
  verdicts,
  withoutEvidence = [],
  actions,
}: {
  readonly verdicts: readonly Verdict[];
  /** The names of the checks that did not run. */
  readonly withoutEvidence?: readonly string[] | undefined;
  /** Buttons for one verdict, such as those that open its incidents. */
  readonly actions?: (verdict: Verdict) => ComponentChild;
}): ComponentChild {
  const untested = verdicts.filter(isUntested);
  const tested = verdicts.filter((verdict) => !isUntested(verdict));
  const alike = undecidedForOneReason(tested);
  // All verdicts share this function. It describes an issue in full only the first time, and later names it.
  const describe = describeEachOnce();
  return (
    <section id="verdicts">
      <h2>Verdicts</h2>
      {verdicts.length === 0 ? <p>Nothing has been checked yet.</p> : null}
      <Verdicts
        verdicts={tested.filter((verdict) => !alike.includes(verdict))}
        more={(verdict) => (
          <VerdictDetails verdict={verdict} describe={describe} actions={actions?.(verdict)} />
        )}
      />
      <AlikeVerdicts verdicts={alike} />
      {untested.length === 0 ? null : <p class="note">Not exercised: {describeNotExercised(untested)}.</p>}
      {withoutEvidence.length === 0 ? null : (
        <p class="note">Not checked, for lack of evidence: {withoutEvidence.join(", ")}.</p>
      )}
    </section>
  );
}

/** The undecided verdicts if they are enough to share a line, and all have the same reason. Else none. */
function undecidedForOneReason(verdicts: readonly Verdict[]): readonly Verdict[] {
  const undecided = verdicts.filter(({ verdict }) => verdict === "unknown");
  const reasons = new Set(undecided.map(({ detail }) => detail));
  return undecided.length >= alikeMin && reasons.size === 1 ? undecided : [];
}

/** One line for undecided verdicts that have the same reason. */
function AlikeVerdicts({ verdicts }: { readonly verdicts: readonly Verdict[] }): ComponentChild {
  const [first] = verdicts;
  if (first === undefined) return null;
  return (
    <div class="verdict">
      <div>
        <Badge outcome="unknown" />
      </div>
      <div class="wide">
        {verdicts.map(({ name }) => name).join(", ")}: <Data text={first.detail} max={600} />
      </div>
    </div>
  );
}

type Describe = (issue: KnownIssue) => string;

function VerdictDetails({
  verdict,
  describe,
  actions,
}: {
  readonly verdict: Verdict;
  readonly describe: Describe;
  readonly actions: ComponentChild;
}): ComponentChild {
  const { issues = [], resembles = [], findings = [], messages = [], evidence } = verdict;
  return (
    <>
      {issues.map((issue) => (
        <p class="issue" key={issue.issue}>
          {describe(issue)}
        </p>
      ))}
      {resembles.map((issue) => (
        <p class="issue" key={issue.issue}>
          Resembles {describe(issue)}
        </p>
      ))}
      <Counts verdict={verdict} />
      {actions}
      {findings.length < 2 ? null : <Findings findings={findings} />}
      {messages.length === 0 ? null : (
        <details>
          <summary>the messages between the servers</summary>
          <Messages messages={messages} />
        </details>
      )}
      {evidence === undefined ? null : (
        <details>
          <summary>more evidence</summary>
          <pre>
            <Data text={JSON.stringify(evidence, null, 2)} max={4000} />
          </pre>
        </details>
      )}
    </>
  );
}

function Findings({ findings }: { readonly findings: NonNullable<Verdict["findings"]> }): ComponentChild {
  return (
    <details>
      <summary>the findings, with their causes</summary>
      <ul>
        {findings.map((finding, index) => (
          <li key={index}>
            <Data
              text={`${finding.kind}, ${finding.causes?.join(" or ") ?? (finding.isUnchecked ? "not checked" : "no known cause")}: ${describeFinding(finding)}`}
              max={600}
              isSentence
            />
          </li>
        ))}
      </ul>
    </details>
  );
}

/** Counts that are usually 0, and are shown only if they are not. */
const usuallyNone: ReadonlySet<string> = new Set(["violations", "violated", "undecided", "failed"]);
/** Counts that the verdict's sentence already contains. */
const inSentence: ReadonlySet<string> = new Set(["checked", "planned", "applied"]);

function Counts({ verdict: { counts = {}, tolerated } }: { readonly verdict: Verdict }): ComponentChild {
  const entries = Object.entries(counts).filter(
    ([name, value]) => !inSentence.has(name) && (value !== 0 || !usuallyNone.has(name)),
  );
  if (entries.length === 0 && tolerated === undefined) return null;
  return (
    <div class="counts">
      {entries.map(([name, value]) => (
        <span key={name}>
          {splitWords(name)}{" "}
          <b>{Number.isInteger(value) ? formatCount(value) : Number(value.toPrecision(4))}</b>
        </span>
      ))}
      {tolerated === undefined ? null : <span>tolerated: {describeTolerated(tolerated)}</span>}
    </div>
  );
}

/** Turns "staleReads" and "stale-reads" into "stale reads". */
function splitWords(name: string): string {
  return name
    .replaceAll(/([a-z])([A-Z])/g, "$1 $2")
    .replaceAll(/[-_]/g, " ")
    .toLowerCase();
}

/** A line for each verdict, the worst first. `more` adds something below one, such as the evidence. */
function Verdicts({
  verdicts,
  more,
}: {
  readonly verdicts: readonly Verdict[];
  readonly more?: (verdict: Verdict) => ComponentChild;
}): ComponentChild {
  if (verdicts.length === 0) return null;
  return (
    <div class="verdicts">
      {fromTheWorst(verdicts).map((verdict) => (
        <div class="verdict" key={verdict.name}>
          <div>
            {verdict.vacuous === true ? (
              <span class="badge plain">not exercised</span>
            ) : (
              <Badge outcome={verdict.verdict} />
            )}
          </div>
          <div class="name">
            <Data text={verdict.name} />
          </div>
          <div class="what">
            <Data text={verdict.violation?.summary ?? verdict.detail} max={600} isSentence />
            {verdict.meaning === undefined ? null : <div class="meaning">{verdict.meaning}</div>}
            {more?.(verdict)}
          </div>
        </div>
      ))}
    </div>
  );
}
