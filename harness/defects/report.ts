import { describeFix } from "../../checkers/index.ts";
import { type Defect, type ServerDefect, asIssue, isServerDefect } from "../../model/index.ts";
import {
  type DefectReport,
  type DefectFinding,
  type RunExcerpt,
  defectMarkdown,
} from "../../results/index.ts";
import * as written from "./findings/index.ts";
import { describeRanges } from "./ranges.ts";
import {
  type NamedReproduction,
  describeDecisive,
  findReproduction,
  reproductions,
} from "./reproductions.ts";
import type { DefectRow } from "./table.ts";
import { describeTally, readTrackRecord, talliesOf } from "./track-record.ts";

/*
 * Builds the report about a defect from three sources: its record in model/defects, its *finding* (an
 * analysis written by hand, in ./findings), and the runs of a reproduction. The *track record* has the stored
 * results of earlier runs. The *decisive* steps are those that the defect needs; a control run leaves them
 * out.
 */

export const findings: readonly DefectFinding[] = Object.values(written);

/** How the runs on one side of a comparison went: with the defect, with its fix, or as a control. */
export interface SideResult {
  /** The release or the setting. */
  readonly on: string;
  /** True for runs without the decisive steps. */
  readonly isControl: boolean;
  readonly runs: number;
  /** Runs with the symptom. */
  readonly shown: number;
  /** Runs that prove nothing. */
  readonly unfinished: number;
}

/** "Reproduced on 3.9.3, not on 3.9.4." A side counts as "not" only if a run of it got to its end. */
export function headlineOfSides({ reproduction }: NamedReproduction, sides: readonly SideResult[]): string {
  const where = (group: readonly SideResult[], conjunction: string): string =>
    group
      .map(({ on, isControl }) => (isControl ? `without ${describeDecisive(reproduction)}` : `on ${on}`))
      .join(conjunction);
  const shown = sides.filter((side) => side.shown > 0);
  const open = sides.filter((side) => side.shown === 0 && side.unfinished === side.runs);
  const clean = sides.filter((side) => !shown.includes(side) && !open.includes(side));
  // A control run says nothing if the defect did not show with the decisive step either.
  const isMoot = shown.length === 0 && clean.some(({ isControl }) => !isControl);
  const absent = clean.filter(({ isControl }) => !(isControl && isMoot));

  const clauses: string[] = [];
  if (shown.length > 0) clauses.push(`reproduced ${where(shown, " and ")}`);
  if (absent.length > 0)
    clauses.push(`not ${shown.length === 0 ? "reproduced " : ""}${where(absent, " or ")}`);
  if (open.length > 0) clauses.push(`undecided ${where(open, " and ")}`);
  const sentence = clauses.length === 0 ? "no run has ended" : clauses.join(", ");
  return `${sentence.charAt(0).toUpperCase()}${sentence.slice(1)}.`;
}

/** What was seen, now or according to the track record. */
export interface ReproductionSeen extends Pick<DefectReport, "headline" | "command" | "measured"> {
  /** The steps that were taken, if the model has chosen them. */
  readonly steps?: readonly string[] | undefined;
  readonly excerpt?: RunExcerpt | undefined;
}

/** Combines what was seen with what the defect's record and its finding say. */
export function reportOf({ defect, reproduction }: NamedReproduction, seen: ReproductionSeen): DefectReport {
  const { headline, command, measured, excerpt } = seen;
  const finding = findings.find(({ id }) => id === defect.id);
  const steps = markedSteps(reproduction, seen);
  const facts = [...defectFacts(defect, reproduction.impact, finding), ...setupFacts(reproduction, steps)];
  return {
    id: defect.id,
    headline,
    summary: defect.summary,
    facts,
    command,
    measured,
    steps: steps.map(({ text, isDecisive }) => (isDecisive ? `${text}  (decisive)` : text)),
    ...(finding === undefined ? {} : { finding }),
    ...(excerpt === undefined ? {} : { excerpt }),
  };
}

interface MarkedStep {
  readonly text: string;
  readonly isDecisive: boolean;
}

/** The steps that the record lists, or else those that the model has chosen. */
function markedSteps(
  { steps }: NamedReproduction["reproduction"],
  seen: ReproductionSeen,
): readonly MarkedStep[] {
  const listed = typeof steps === "object" ? steps : (seen.steps ?? []);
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

function defectFacts(
  defect: Defect,
  impact: string | undefined,
  finding: DefectFinding | undefined,
): DefectReport["facts"] {
  if (!isServerDefect(defect)) return [["Product", defect.product]];
  const link = hasIssue(defect) ? `<https://issues.apache.org/jira/browse/${defect.id}>` : undefined;
  const issues =
    [link, defect.reportedAs].filter((each) => each !== undefined).join(" ") ||
    "no issue found. We searched the commits and pull requests of apache/zookeeper, but could not search its tracker.";
  const hasRemedy = defect.fixedIn.length === 0 && (defect.proposal ?? finding) !== undefined;
  return [
    ["Impact", impact ?? defect.impact],
    ["Needs", defect.needs],
    ["Releases", `${describeFix(asIssue(defect))}; ${describeRanges(defect)}`],
    ["Method", `\`${defect.method}\``],
    ["Issue", `${issues} ${finding?.related ?? ""}`.trim()],
    ...(defect.harmless === undefined ? [] : [["Harmless", defect.harmless] as const]),
    ...(hasRemedy ? [["Remedy", describeRemedy(defect)] as const] : []),
    [
      "Settings",
      "a tick of 200 ms, and 30 s for `initLimit` and `syncLimit`, unless the options or an image have others",
    ],
  ];
}

/** The proposed fix, and whether it was tried on servers. */
export function describeRemedy({ proposal = "see below", proposalTried }: ServerDefect): string {
  return `${proposal}. ${proposalTried === undefined ? "Not tried on servers." : `Tried on servers. ${proposalTried}`}`;
}

/** False for a defect that has only our own name. */
function hasIssue({ id }: Defect): boolean {
  return /^[A-Z]+-\d+$/.test(id);
}

/** True if `docs/findings` has a file for this defect: it is reproduced, open, and has our own name. */
export function isFinding({ confirmed, fixedIn }: DefectRow): boolean {
  return (
    confirmed !== undefined && fixedIn.length === 0 && !hasIssue(findReproduction(confirmed.name).defect)
  );
}

/** The file in `docs/findings`, from the track record of this reproduction and the defect's others. */
export function findingPage(name: string): string {
  const chosen = findReproduction(name);
  const measured = reproductions
    .filter(({ defect }) => defect === chosen.defect)
    .flatMap((each) => talliesOf(each).map((tally) => `\`${each.name}\`: ${describeTally(each, tally)}.`));
  return defectMarkdown(
    reportOf(chosen, {
      headline: headlineOfSides(chosen, talliesOf(chosen)),
      command: `zabcheck reproduce ${name}`,
      measured: [
        "The command needs a Docker Engine. It runs unmodified servers: the official image, or the jars of Maven Central.",
        "The links lead to the newest tag that we had. The jar of 3.9.6 has these methods at the same lines.",
        ...measured,
      ],
      excerpt: readTrackRecord(name).excerpt,
    }),
  );
}
