import type { Observation, Outcome, Verdict } from "../../checkers/index.ts";
import { describeIssue } from "../../checkers/known-issues.ts";
import { groupByCause } from "../../checkers/same-cause.ts";
import { gravest } from "../../results/text/index.ts";
import { columnsMax, wrap } from "./summary.ts";
import { verdictMarks } from "./verdicts.ts";

/** The number of reasons that are spelled out for each outcome. Further properties are only named. */
const reasonsMax = 3;
/** The columns of the word that begins a line, and of the names that share a reason. */
const markColumns = 8;
const namesColumns = 40;

/**
 * Verdicts in a few lines: what holds, what was not tested or not decided, and last the gravest violation.
 * `evidence` gives further lines for that one. Every property is named or counted.
 */
export function briefVerdictLines(
  verdicts: readonly Verdict[],
  evidence: (violated: Verdict) => readonly string[] = () => [],
): readonly string[] {
  const { untested } = groupByCause(verdicts);
  const having = (outcome: Outcome): readonly Verdict[] =>
    verdicts.filter((each) => each.verdict === outcome && !untested.includes(each));
  const violated = having("violated");
  const defects = having("known-defect");
  const isFailure = violated.length + defects.length > 0;
  const worst = gravest(violated);
  const failed = [worst ?? [], violated, defects, having("unknown")].flat();
  const otherViolated = violated.filter((each) => each !== worst);

  // A failure gets the room, so milder outcomes show fewer reasons. A pass shows all that are partial.
  const partial = having("holds").filter(isPartial);
  const holding = [...partial, ...having("holds").filter((each) => !isPartial(each))];
  return [
    ...byReason(holding, isFailure ? 0 : Math.max(reasonsMax, partial.length)),
    ...namesLine("skipped", "not exercised: ", untested),
    ...byReason(having("unknown"), isFailure ? 1 : reasonsMax),
    ...byReason(defects, violated.length > 0 ? 1 : reasonsMax),
    ...(worst === undefined ? [] : [...violationLines(worst), ...evidence(worst)]),
    ...namesLine(verdictMarks.violated, "also: ", otherViolated),
    ...issueLines(failed),
    ...similarDefectLines(failed),
  ];
}

function similarDefectLines(failed: readonly Verdict[]): readonly string[] {
  const issues = failed.flatMap(({ resembles = [] }) => resembles.map(({ issue }) => issue));
  const names = [...new Set(issues)].map((name) => ({ name }));
  return namesLine("", "similar known defects (unconfirmed): ", names);
}

/** A property that holds for a part of the input says so in its detail, which a pass must not hide. */
function isPartial({ name, counts = {} }: Verdict): boolean {
  const {
    "not checked": unchecked = 0,
    messages: checkedMessages = 0,
    recorded: recordedMessages = 0,
  } = counts;
  return name === "coverage" || unchecked > 0 || recordedMessages > checkedMessages;
}

/** A text after a word in the first column: "skipped   not exercised: multi". */
export function marked(mark: string, text: string, linesMax: number = 3): readonly string[] {
  return wrap(`${mark.padEnd(markColumns)}  `, text, linesMax);
}

/** As many names as fit into one line, and the number of the others. Nothing if there are none. */
export function namesLine(
  mark: string,
  before: string,
  all: readonly { readonly name: string }[],
): readonly string[] {
  const room = columnsMax - Math.max(markColumns, mark.length) - "  ".length - before.length;
  return all.length === 0 ? [] : marked(mark, before + namesWithin(all, room));
}

/** "a, b and 4 more", in at most so many columns unless the first name is longer. */
export function namesWithin(all: readonly { readonly name: string }[], columns: number): string {
  const names = all.map(({ name }) => name);
  const listed = (count: number): string =>
    names.slice(0, count).join(", ") + (count < names.length ? ` and ${names.length - count} more` : "");
  const count = names.findLastIndex((_, index) => listed(index + 1).length <= columns) + 1;
  return listed(Math.max(1, count));
}

/** What an application did. */
export function briefObservationLines(observations: readonly Observation[] = []): readonly string[] {
  return observations.flatMap(({ name, summary }) => marked("observed", `${name}  ${summary}`));
}

/** The options of `check` that check the likeliest election that was not checked, if there is one. */
export function suggestedElection(observations: readonly Observation[] = []): readonly string[] | undefined {
  const election = observations.find(({ name }) => name === "elections")?.rows[0]?.[0];
  return election === undefined ? undefined : ["--election", String(election)];
}

/** Verdicts with the same outcome. Those with the same reason share a line. */
function byReason(verdicts: readonly Verdict[], shownMax: number): readonly string[] {
  const mark = verdictMarks[verdicts[0]?.verdict ?? "holds"];
  const reasons = [...new Set(verdicts.map(({ detail }) => detail))].slice(0, shownMax);
  const others = verdicts.filter(({ detail }) => !reasons.includes(detail));
  const names = reasons.map((reason) =>
    namesWithin(
      verdicts.filter(({ detail }) => detail === reason),
      namesColumns,
    ),
  );
  const width = Math.max(0, ...names.map(({ length }) => length));
  return [
    ...reasons.flatMap((reason, index) => marked(mark, `${names[index]!.padEnd(width)}  ${reason}`)),
    ...namesLine(mark, reasons.length === 0 ? "" : "also: ", others),
  ];
}

function violationLines({ name, detail, meaning, violation }: Verdict): readonly string[] {
  const text = violation === undefined || violation.isInDetail === true ? detail : violation.summary;
  return [
    ...marked(verdictMarks.violated, `${name}  ${text}`, 7),
    ...(meaning === undefined ? [] : marked("", `expected: ${meaning}`, 2)),
  ];
}

/** The first known issue, and the names of the others. */
function issueLines(failed: readonly Verdict[]): readonly string[] {
  const [first, ...others] = failed.flatMap(({ issues = [] }) => issues);
  if (first === undefined) return [];
  const names = new Set(others.map(({ issue }) => issue).filter((issue) => issue !== first.issue));
  return [
    ...marked("known as", describeIssue(first)),
    ...namesLine(
      "",
      "other known defects seen: ",
      [...names].map((name) => ({ name })),
    ),
  ];
}
