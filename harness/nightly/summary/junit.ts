import { markup, type Html } from "../../../results/text/index.ts";
import {
  describeFailure,
  describePatches,
  describeStatus,
  failsNightlyRun,
  type JobFailure,
  headline,
  remarksOn,
  isChecked,
  type JobSummary,
  type NightlySummary,
} from "../../../results/nightly/index.ts";

/** An alias, so that the formatter does not treat the XML as HTML. */
const xml = markup;

/**
 * A nightly run as JUnit XML for CI systems, with a test case for each job. A violation is a failure, and so
 * is a known defect unless known defects are only reported. An undecided job is skipped, or is an error if
 * no other job has stood in for it. (The escapes of `markup` are also valid in XML.)
 */
export function junitOf(summary: NightlySummary): string {
  const { plan, startedAt, dropped = [] } = summary;
  const jobs = [...summary.jobs, ...dropped].map((job) => caseOf(job, summary));
  const suites = new Map<string, Case[]>();
  for (const each of jobs) {
    const suite = `${each.job.topic.name} on ${each.job.topic.where}`;
    suites.set(suite, [...(suites.get(suite) ?? []), each]);
  }
  const patches = describePatches(summary);
  const patchLines = patches === undefined ? [] : [`${patches.sentence}: ${patches.names}.`];
  const output = [headline(summary), ...remarksOn(summary), ...patchLines].join("\n");
  // The schema of Jenkins's xUnit plugin allows `system-out` and `skipped` only within a suite.
  const document = xml`<testsuites name="zabcheck nightly ${plan}" ${countAttributes(jobs)} time="${totalSeconds(jobs)}">
${[...suites].map(([name, cases], at) => testsuite(name, cases, startedAt, at === 0 ? output : undefined))}</testsuites>`;
  return `<?xml version="1.0" encoding="UTF-8"?>\n${replaceInvalidCharacters(document.text)}\n`;
}

type Result = "passed" | "failure" | "error" | "skipped";

interface Case {
  readonly job: JobSummary;
  readonly result: Result;
}

function caseOf(job: JobSummary, summary: NightlySummary): Case {
  if (failsNightlyRun(job, summary)) return { job, result: "failure" };
  const open = summary.undecided?.find(({ jobs }) => jobs.includes(job.id));
  // An interrupted nightly run will resume the jobs that it has not run.
  if (summary.ending === "ended early" && !isChecked(job))
    return { job, result: job.status === "not run" ? "skipped" : "error" };
  if (open === undefined) return { job, result: isChecked(job) ? "passed" : "skipped" };
  const failure = {
    title: "undecided",
    verdict: "unknown",
    summary: `No job decided ${open.name}.`,
  } as const;
  return { job: job.status === "done" ? { ...job, failed: [...job.failed, failure] } : job, result: "error" };
}

function countOf(cases: readonly Case[], wanted: Result): number {
  return cases.filter(({ result }) => result === wanted).length;
}

function countAttributes(cases: readonly Case[]): Html {
  return xml`tests="${cases.length}" failures="${countOf(cases, "failure")}" errors="${countOf(cases, "error")}"`;
}

function totalSeconds(cases: readonly Case[]): string {
  return cases.reduce((sum, { job }) => sum + job.seconds, 0).toFixed(3);
}

function testsuite(
  name: string,
  cases: readonly Case[],
  startedAt: string,
  output: string | undefined,
): Html {
  const timestamp = startedAt.slice(0, "YYYY-MM-DDThh:mm:ss".length);
  return xml`  <testsuite name="${name}" ${countAttributes(cases)} skipped="${countOf(cases, "skipped")}" time="${totalSeconds(cases)}" timestamp="${timestamp}">
${cases.map((each) => testcase(each, name))}${output === undefined ? xml`` : xml`    <system-out>${output}</system-out>\n`}  </testsuite>
`;
}

function testcase({ job, result }: Case, suite: string): Html {
  const seconds = job.seconds.toFixed(3);
  return xml`    <testcase name="${job.id}" classname="${suite}" time="${seconds}">${outcome(job, result)}</testcase>
`;
}

/** The content of a test case. */
function outcome(job: JobSummary, result: Result): Html {
  const { detail, failed } = job;
  switch (result) {
    case "skipped":
      return xml`<skipped message="${detail || failureLines(job).join(" ")}" />`;
    case "passed":
      // A job that passed can still list known defects.
      return failed.length === 0 ? xml`` : xml`<system-out>${failureLines(job).join("\n")}</system-out>`;
    case "failure": {
      // A failure is named after its first incident, even if an accepted one is listed before it.
      const broken = failed.find(({ verdict }) => verdict === job.verdict);
      const { type, message, text } = describeProblem(job, broken ?? failed[0]);
      return xml`<failure type="${type}" message="${message}">${text}</failure>`;
    }
    case "error": {
      // A known defect that is only reported has not caused the error.
      const undecided = failed.find(({ verdict }) => verdict === "unknown");
      const { type, message, text } = describeProblem(job, undecided);
      return xml`<error type="${type}" message="${message}">${text}</error>`;
    }
  }
}

/** The parts of a `<failure>` or `<error>`. Without a failure, it is named after the job's status. */
function describeProblem(
  job: JobSummary,
  failure: JobFailure | undefined,
): { readonly type: string; readonly message: string; readonly text: string } {
  const lines = failureLines(job);
  if (job.status !== "done") lines.push(describeStatus(job));
  lines.push(`reproduce: ${job.command}`);
  const text = lines.join("\n");
  if (failure === undefined) return { type: job.status, message: describeStatus(job), text };
  return { type: failure.title, message: `${failure.title}: ${failure.summary}`, text };
}

function failureLines({ failed }: JobSummary): string[] {
  return failed.map((failure) => {
    const seen = describeFailure(failure);
    return `${failure.title} (${failure.verdict}${seen === undefined ? "" : `; ${seen}`}): ${failure.summary}`;
  });
}

/** Replaces characters that XML does not allow. A server's message may contain any character. */
function replaceInvalidCharacters(text: string): string {
  // eslint-disable-next-line no-control-regex
  return text.replaceAll(/[\u0000-\u0008\u000b\u000c\u000e-\u001f\ufffe\uffff]/g, "�");
}
