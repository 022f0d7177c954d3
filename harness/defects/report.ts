import { describeFix } from "../../checkers/index.ts";
import { omitUndefined } from "../../checkers/support/collections.ts";
import {
  type Defect,
  type DefectExperiment,
  type ServerDefect,
  asIssue,
  inWords,
  isServerDefect,
  issueSearch,
  serverDefect,
} from "../../model/index.ts";
import {
  type DefectReport,
  type DefectFinding,
  type RunExcerpt,
  defectMarkdown,
} from "../../results/index.ts";
import { findingOf } from "./findings.ts";
import { headlineOfSides } from "./headline.ts";
import { describeRanges } from "./ranges.ts";
import { type NamedReproduction, findReproduction, reproductions } from "./reproductions.ts";
import type { DefectRow } from "./table.ts";
import { describeTally, readTrackRecord, patchedTalliesOf, talliesOf } from "./track-record.ts";

/*
 * Builds the report about a defect from three sources: its record in model/defects, its *finding* (an
 * analysis in prose, in docs/findings), and the runs of a reproduction. The *track record* has the stored
 * results of earlier runs. The *decisive* steps are those that the defect needs; a control run leaves them
 * out.
 */

/** What was seen, now or according to the track record. */
export interface ReproductionSeen extends Pick<DefectReport, "headline" | "command" | "measured"> {
  /** The steps that were taken, if the model has chosen them. */
  readonly steps?: readonly string[] | undefined;
  readonly excerpt?: RunExcerpt | undefined;
}

/** Combines what was seen with what the defect's record and its finding say. */
export function reportOf({ defect, reproduction }: NamedReproduction, seen: ReproductionSeen): DefectReport {
  const { headline, command, measured, excerpt } = seen;
  const finding = findingOf(defect.id);
  const steps = markedSteps(reproduction, seen);
  const facts = [
    ...defectFacts(defect, reproduction.impact, finding),
    ...(isServerDefect(defect) ? [settingsFact] : []),
    ...setupFacts(reproduction, steps),
  ];
  return omitUndefined({
    id: defect.id,
    headline,
    summary: defect.summary,
    facts,
    command,
    measured,
    steps: steps.map(({ text, isDecisive }) => (isDecisive ? `${text}  (decisive)` : text)),
    finding,
    excerpt,
  });
}

const settingsFact: [label: string, text: string] = [
  "Settings",
  "a tick of 200 ms, and 30 s for `initLimit` and `syncLimit`, unless the options or an image have others",
];

interface MarkedStep {
  readonly text: string;
  readonly isDecisive: boolean;
}

/** The steps that the record lists, or else those that the model has chosen. */
function markedSteps(
  { steps }: NamedReproduction["reproduction"],
  seen: ReproductionSeen,
): readonly MarkedStep[] {
  const listed = steps === undefined || steps === "from the model" ? (seen.steps ?? []) : steps;
  return listed.flatMap((step): readonly MarkedStep[] =>
    typeof step === "string"
      ? [{ text: step, isDecisive: false }]
      : step.decisive.map((text) => ({ text, isDecisive: true })),
  );
}

/** How the reproduction differs from a plain run: injected failures and options. */
function setupFacts(
  { run, decisiveOptions }: NamedReproduction["reproduction"],
  steps: readonly MarkedStep[],
): DefectReport["facts"] {
  const facts: [label: string, text: string][] = [];
  const injected = steps.filter(({ text }) => /^(break|fail) /.test(text)).map(({ text }) => `\`${text}\``);
  if (injected.length > 0)
    facts.push([
      "Injected",
      `${injected.join(", ")}. Byteman stops the thread or raises the error there; the jars are unmodified.`,
    ]);

  const options = { ...run, ...decisiveOptions };
  if (Object.keys(options).length > 0) facts.push(["Options of the run", `\`${JSON.stringify(options)}\``]);
  return facts;
}

/** What a record says, as labelled lines. `impact` replaces that of the record. */
export function defectFacts(
  defect: Defect,
  impact: string | undefined,
  finding: DefectFinding | undefined,
): DefectReport["facts"] {
  if (!isServerDefect(defect)) return [["Product", defect.product]];

  const facts: [label: string, text: string][] = [
    ["Impact", impact ?? defect.impact],
    ["Needs", defect.needs],
    ["Releases", `${describeFix(asIssue(defect))}; ${describeRanges(defect)}`],
    ["Method", `\`${defect.method}\``],
    ["Issue", `${describeIssues(defect)} ${defect.related ?? ""}`.trim()],
  ];
  if (defect.experiment !== undefined) facts.push(["Tested", describeExperiment(defect.experiment)]);
  if (defect.harmless !== undefined) facts.push(["Harmless", defect.harmless]);
  const hasRemedy = (defect.patch ?? defect.proposal) !== undefined || finding !== undefined;
  if (hasRemedy && defect.fixedIn.length === 0) facts.push(["Remedy", describeRemedy(defect)]);
  return facts;
}

/** The releases on which a test shows a defect, and what happens there, as sentences. */
export function describeExperiment({ on, shows }: DefectExperiment): string {
  return `A test shows it on ${inWords(on)}. ${shows}`;
}

/** A defect's issues, or when none was found, as sentences. */
export function describeIssues(defect: ServerDefect): string {
  const { id, upstream, reportedAs } = defect;
  const linkTo = (issue: string): string => `<https://issues.apache.org/jira/browse/${issue}>`;
  const references: string[] = [];
  if (hasIssue(defect)) references.push(linkTo(id));
  if (upstream !== undefined)
    references.push(
      `${linkTo(upstream.issue)}, with the pull request <https://github.com/apache/zookeeper/pull/${upstream.pullRequest}>.`,
    );
  if (reportedAs !== undefined) references.push(reportedAs);
  if (references.length > 0) return references.join(" ");
  const { date, lastPullRequest } = issueSearch;
  return `No issue found on ${date}, in the commits of apache/zookeeper and its pull requests up to ${lastPullRequest}. Its tracker could not be searched.`;
}

/** The patch or else the proposed fix, and whether it was tried on servers. */
export function describeRemedy({ id, patch, proposal = "see below", proposalTried }: ServerDefect): string {
  if (patch !== undefined) {
    const tallies = reproductions
      .filter(({ defect }) => defect.id === id)
      .flatMap((each) => patchedTalliesOf(each).map((tally) => describeTally(each, tally)));
    const tried =
      tallies.length === 0
        ? "No reproduction has tested it."
        : `Tried on servers. With the patches, something broke in ${tallies.join(", and ")}.`;
    return `${patch.does} (\`harness/defects/patches/${patch.rules}.btm\`). ${tried}`;
  }
  return `${proposal}. ${proposalTried === undefined ? "No reproduction has tested it." : `Tried on servers. ${proposalTried}`}`;
}

/** False for a defect that has only our own name. */
function hasIssue({ id }: Defect): boolean {
  return /^[A-Z]+-\d+$/.test(id);
}

/** True if `docs/findings` has a file for this defect: it has our own name, and a test, or is reproduced and open. */
export function isFinding({ issue, confirmed, fixedIn }: DefectRow): boolean {
  const defect = serverDefect(issue)!;
  if (hasIssue(defect)) return false;
  return defect.experiment !== undefined || (confirmed !== undefined && fixedIn.length === 0);
}

/** The file in `docs/findings` for a defect that only a test shows. */
export function experimentPage(defect: ServerDefect, { on }: DefectExperiment): string {
  const { id, summary } = defect;
  const finding = findingOf(id);
  return defectMarkdown(
    omitUndefined({
      id,
      headline: `Shown by a test on ${inWords(on)}.`,
      summary,
      facts: defectFacts(defect, undefined, finding),
      command: `npx vitest run --project release harness/defects/exceptions -t ${id}`,
      measured: [
        "The command needs a clone of zabcheck, Linux, Java and Maven. It runs the unmodified jars of Maven Central.",
      ],
      steps: [],
      finding,
    }),
  );
}

/** The file in `docs/findings`, from the track record of this reproduction and the defect's others. */
export function findingPage(name: string): string {
  const chosenReproduction = findReproduction(name);
  const measured = reproductions
    .filter(({ defect }) => defect === chosenReproduction.defect)
    .flatMap((reproduction) =>
      talliesOf(reproduction).map(
        (tally) => `\`${reproduction.name}\`: ${describeTally(reproduction, tally)}.`,
      ),
    );
  return defectMarkdown(
    reportOf(chosenReproduction, {
      headline: headlineOfSides(chosenReproduction, talliesOf(chosenReproduction)),
      command: `zabcheck reproduce ${name}`,
      measured: [
        "The command needs a Docker Engine. It runs unmodified servers: the official image, or the jars of Maven Central.",
        ...measured,
      ],
      excerpt: readTrackRecord(name).excerpt,
    }),
  );
}
