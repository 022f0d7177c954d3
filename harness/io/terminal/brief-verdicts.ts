import type { Observation, Outcome, Verdict } from "../../../checkers/index.ts";
import {
  type Incident,
  incidentsOf,
  isBareVerdict,
  isOnlyAbout,
} from "../../../checkers/verdicts/incidents/index.ts";
import { describeIssue } from "../../../checkers/verdicts/known-issues.ts";
import { isUntested } from "../../../checkers/verdicts/verdict.ts";
import { marked, namesLine, namesWithin, noMark } from "./marked-lines.ts";
import { incidentSentence, verdictMarks } from "./verdicts.ts";
import { describeTolerated, isExcuse, sumTolerated } from "../../../checkers/verdicts/tolerances/index.ts";

/** The number of reasons that are spelled out for each outcome. Further properties are only named. */
const reasonsMax = 3;
/** The width of the names that share a reason. */
const namesColumns = 40;

/**
 * Verdicts in a few lines: what holds, what was not tested or not decided, and last the incidents.
 * `evidence` gives further lines for the first one. It gets a verdict if that has only this incident.
 * If some verdicts are `leading`, only they spell out why they hold. Every property is named or counted:
 *
 *     holds     NAME, NAME and 4 more
 *               tolerated: TOLERANCE (3)
 *     skipped   not exercised: NAME
 *     unknown   NAME  the reason
 *     incident  its title, start and servers
 *     VIOLATED  NAME  the deepest evidence
 *               expected: the meaning of the property
 *               the lines of `evidence`
 *     VIOLATED  also: NAME, NAME
 *     incident  the next one
 *     VIOLATED  NAME  its deepest evidence
 *     known as  the first known issue
 */
export function briefVerdictLines(
  verdicts: readonly Verdict[],
  evidence: (incident: Incident, violated: Verdict | undefined) => readonly string[] = () => [],
  leading: readonly Verdict[] = [],
): readonly string[] {
  const untested = verdicts.filter(isUntested);
  const having = (outcome: Outcome): readonly Verdict[] =>
    verdicts.filter((verdict) => verdict.verdict === outcome && !untested.includes(verdict));
  const uncheckedVerdicts = verdicts.filter(({ isUnchecked }) => isUnchecked);
  const violatedVerdicts = having("violated").filter(({ isUnchecked }) => !isUnchecked);
  const defects = having("known-defect");
  const undecidedVerdicts = having("unknown");
  const partial = having("holds").filter((verdict) =>
    leading.length > 0 ? leading.includes(verdict) : isPartial(verdict),
  );
  // Partial passes come first, because `byReason` spells out only the first few reasons.
  const holding = [...partial, ...having("holds").filter((verdict) => !partial.includes(verdict))];

  const shownMax = reasonLimits(violatedVerdicts.length, defects.length, partial.length);
  const holdingMax = leading.length > 0 ? Math.min(shownMax.holding, partial.length) : shownMax.holding;
  const lines = [
    ...byReason(holding, { shownMax: holdingMax }),
    ...(shownMax.holding === 0 ? [] : toleratedLines([...holding, ...untested])),
    ...namesLine("skipped", "not exercised: ", untested),
    ...byReason(undecidedVerdicts, { shownMax: shownMax.undecided }),
    ...namesLine(noMark, "broken after that: ", uncheckedVerdicts),
    ...byReason(defects, { shownMax: shownMax.defects }),
  ];
  const incidents = violatingIncidents(violatedVerdicts);
  lines.push(...incidentLines(incidents, violatedVerdicts, evidence));

  // `issueLines` describes only the first issue, which should be that of the first incident.
  const checks = incidents.flatMap((incident) => incident.checks);
  const inOrder = violatedVerdicts.toSorted((a, b) => checks.indexOf(a.name) - checks.indexOf(b.name));
  const failedVerdicts = [...inOrder, ...defects, ...undecidedVerdicts];
  return [...lines, ...issueLines(failedVerdicts), ...similarDefectLines(failedVerdicts)];
}

/**
 * How many reasons each outcome spells out. After a failure, the milder outcomes show fewer, to leave room
 * for the failure. After a pass, every check that covered only a part of the input shows its reason.
 */
function reasonLimits(
  violatedCount: number,
  defectCount: number,
  partialCount: number,
): { readonly holding: number; readonly undecided: number; readonly defects: number } {
  if (violatedCount > 0) return { holding: 0, undecided: 1, defects: 1 };
  if (defectCount > 0) return { holding: 0, undecided: 1, defects: reasonsMax };
  return { holding: Math.max(reasonsMax, partialCount), undecided: reasonsMax, defects: reasonsMax };
}

/** A pass must not hide what it has forgiven. What was not judged comes first. */
function toleratedLines(passed: readonly Verdict[]): readonly string[] {
  const used = Object.entries<number>(sumTolerated(passed).tolerated ?? {});
  const names = used
    .toSorted(([a], [b]) => Number(isExcuse(b)) - Number(isExcuse(a)))
    .map(([name, times]) => describeTolerated({ [name]: times }));
  return names.length === 0 ? [] : marked(noMark, `tolerated: ${names.join(", ")}`, { linesMax: Infinity });
}

/** The checks that did not run. The verbose output names them all. */
export function withoutEvidenceLines(
  names: readonly string[] = [],
  { isFull = false }: { readonly isFull?: boolean } = {},
): readonly string[] {
  const before = "not checked, for lack of evidence: ";
  if (!isFull)
    return namesLine(
      "skipped",
      before,
      names.map((name) => ({ name })),
    );
  return names.length === 0 ? [] : marked("skipped", before + names.join(", "), { linesMax: Infinity });
}

function similarDefectLines(failedVerdicts: readonly Verdict[]): readonly string[] {
  const issues = failedVerdicts.flatMap(({ resembles = [] }) => resembles.map(({ issue }) => issue));
  const names = [...new Set(issues)].map((name) => ({ name }));
  return namesLine(noMark, "similar known defects (unconfirmed): ", names);
}

/** A property that holds for a part of the input says so in its detail, which a pass must not hide. */
function isPartial({ name, counts = {} }: Verdict): boolean {
  const hasSkippedInput = (counts["not checked"] ?? 0) > 0;
  const hasSkippedMessages = (counts["recorded"] ?? 0) > (counts["messages"] ?? 0);
  return name === "coverage" || hasSkippedInput || hasSkippedMessages;
}

/** What an application did. */
export function briefObservationLines(observations: readonly Observation[] = []): readonly string[] {
  return observations.flatMap(({ name, summary }) => marked("observed", `${name}  ${summary}`));
}

/** The options of `check` that check the likeliest election that was not checked, if there is one. */
export function suggestedElection(observations: readonly Observation[] = []): readonly string[] | undefined {
  // The first row is the likeliest election, and its first cell is the path.
  const election = observations.find(({ name }) => name === "elections")?.rows[0]?.[0];
  return election === undefined ? undefined : ["--election", String(election)];
}

/**
 * The lines for verdicts with the same outcome. A *reason* is a verdict's `detail`, and verdicts with the
 * same reason share a line. After `shownMax` reasons, the remaining verdicts are only named:
 *
 *     unknown   first, second  the reason of both
 *     unknown   also: third, fourth
 */
function byReason(
  verdicts: readonly Verdict[],
  { shownMax }: { readonly shownMax: number },
): readonly string[] {
  const mark = verdictMarks[verdicts[0]?.verdict ?? "holds"];
  const rows = [...Map.groupBy(verdicts, ({ detail }) => detail)]
    .slice(0, shownMax)
    .map(([reason, group]) => ({ reason, names: namesWithin(group, namesColumns) }));
  const otherVerdicts = verdicts.filter(({ detail }) => !rows.some(({ reason }) => reason === detail));

  const width = Math.max(0, ...rows.map(({ names }) => names.length));
  return [
    ...rows.flatMap(({ names, reason }) => marked(mark, `${names.padEnd(width)}  ${reason}`)),
    ...namesLine(mark, rows.length === 0 ? "" : "also: ", otherVerdicts),
  ];
}

/** A known defect counts only if it is all that violates one of the verdicts. */
function violatingIncidents(violated: readonly Verdict[]): readonly Incident[] {
  const explained = violated.filter(({ causedBy }) => causedBy !== undefined).map(({ name }) => name);
  return incidentsOf(violated).filter(
    ({ verdict, checks }) => verdict === "violated" || checks.some((check) => explained.includes(check)),
  );
}

/** The number of incidents that show their evidence. Further ones are only named. */
const incidentsMax = 3;

function incidentLines(
  incidents: readonly Incident[],
  verdicts: readonly Verdict[],
  evidence: (incident: Incident, violated: Verdict | undefined) => readonly string[],
): readonly string[] {
  // A later verdict without findings, such as that of a model, has only its name to show.
  const shown = incidents
    .filter((incident, at) => at === 0 || !isBareVerdict(incident))
    .slice(0, incidentsMax);
  const lines = shown.flatMap((incident, at) => {
    const { title, summary, meaning, checks } = incident;
    const [check, ...otherChecks] = checks;
    const head = isBareVerdict(incident) ? [] : marked("incident", incidentSentence(incident));
    const firstLinesMax = head.length === 0 ? 7 : 5;
    const seen = marked(verdictMarks.violated, `${check}  ${summary}`, {
      linesMax: at === 0 ? firstLinesMax : 2,
    });
    const also = namesLine(
      verdictMarks.violated,
      "also: ",
      otherChecks.map((name) => ({ name })),
    );
    if (at > 0) return [...head, ...seen, ...also];
    const expected = meaning === undefined ? [] : marked(noMark, `expected: ${meaning}`, { linesMax: 2 });
    const own = verdicts.find((verdict) => verdict.name === check && isOnlyAbout(title, verdict));
    return [...head, ...seen, ...expected, ...evidence(incident, own), ...also];
  });
  const rest = incidents.filter((incident) => !shown.includes(incident));
  const named = (areBare: boolean): { name: string }[] =>
    rest.filter((incident) => isBareVerdict(incident) === areBare).map(({ title }) => ({ name: title }));
  return [
    ...lines,
    ...namesLine(verdictMarks.violated, "also: ", named(true)),
    ...namesLine("incident", "later: ", named(false)),
  ];
}

/** The first known issue, and the names of the others. */
function issueLines(failedVerdicts: readonly Verdict[]): readonly string[] {
  const [first, ...otherIssues] = failedVerdicts.flatMap(({ issues = [] }) => issues);
  if (first === undefined) return [];
  const names = new Set(otherIssues.map(({ issue }) => issue).filter((issue) => issue !== first.issue));
  return [
    ...marked("known as", describeIssue(first)),
    ...namesLine(
      noMark,
      "other known defects seen: ",
      [...names].map((name) => ({ name })),
    ),
  ];
}
