import type { ComponentChild } from "preact";
import { plural } from "../../../model/plural.ts";
import { describeSuspects, withNames } from "../../nightly/code-coverage.ts";
import { describeFailure, triageAdvice } from "../../nightly/summary-words.ts";
import type { FailureGroup, NightlySummary } from "../../nightly/summary.ts";
import { CommandLine } from "../common/command.tsx";
import type { Listing } from "../common/data.ts";
import { Badge } from "../common/entry.tsx";
import { moment } from "../common/format.ts";
import { Data } from "../common/text.tsx";
import { JobLinks } from "./jobs.tsx";
import type { ShownNightlyRun } from "./nightly.ts";

/** One entry for each incident or other failure, the worst first; and what is gone since the last run. */
export function Failures({
  nightlyRun: { failures, gone, comparedWith, summary },
  listing,
}: {
  readonly nightlyRun: ShownNightlyRun;
  readonly listing: Listing;
}): ComponentChild {
  return (
    <section id="failures">
      <h2>
        {headingOf(failures)}{" "}
        <span class="note">
          {comparedWith === null
            ? "no earlier nightly run to compare with"
            : `compared with the nightly run of ${comparedWith.slice(0, 10)}`}
        </span>
      </h2>
      {failures.map((failure) => (
        <FailureEntry
          key={`${failure.verdict} ${failure.key}`}
          failure={failure}
          nightlyRun={summary}
          listing={listing}
          isCompared={comparedWith !== null}
        />
      ))}
      {gone.map(({ key, title, where, since }) => (
        <p key={key} class="failure">
          <span class="badge holds">gone</span> <Data text={`${title}, ${where}`} />{" "}
          <span class="note">seen since {moment(since)}</span>
        </p>
      ))}
    </section>
  );
}

/** "What failed: 2 incidents, 1 known defect". */
function headingOf(failures: readonly FailureGroup[]): string {
  const nouns = { violated: "incident", unknown: "undecided check", "known-defect": "known defect" };
  const counts = Object.entries(nouns).flatMap(([outcome, noun]) => {
    const count = failures.filter(({ verdict }) => verdict === outcome).length;
    return count === 0 ? [] : [plural(count, noun)];
  });
  if (counts.length === 0) return "Nothing has failed";
  const isAllKnown = failures.every(({ verdict }) => verdict === "known-defect");
  return isAllKnown ? `${counts[0]}, and nothing else` : `What failed: ${counts.join(", ")}`;
}

interface FailureProps {
  readonly failure: FailureGroup;
  /** Null while the nightly run continues. */
  readonly nightlyRun: NightlySummary | null;
  readonly listing: Listing;
  readonly isCompared: boolean;
}

function FailureEntry(props: FailureProps): ComponentChild {
  const { listing, failure, nightlyRun } = props;
  // `baseline` says what a stock release did, and `shrunk` is the command of a smaller run that fails.
  const { jobs, where, verdict, summary, meaning, baseline, shrunk } = failure;
  const seen = describeFailure(failure);
  const suspects = describeSuspects(failure.suspects);
  const advice = nightlyRun === null ? undefined : triageAdvice(nightlyRun, failure);
  return (
    <div class="failure">
      <FailureHead {...props} />
      <p>
        <Data text={seen === undefined ? where : `${where}: ${seen}`} max={600} />
      </p>
      <p>
        {verdict === "violated" ? <span class="note">Observed: </span> : null}
        <Data text={summary} max={400} isSentence />
      </p>
      {meaning === undefined ? null : (
        <p>
          <span class="note">Expected:</span> <Data text={meaning} />
        </p>
      )}
      {baseline === undefined ? null : (
        <p>
          <Data text={baseline} max={600} isSentence />
        </p>
      )}
      {suspects === undefined ? null : (
        <p>
          <Data text={withNames(suspects, suspectsMax)} max={600} />
        </p>
      )}
      {verdict === "violated" ? <CommandLine command={shrunk ?? jobs[0]?.command ?? ""} /> : null}
      <details>
        <summary>
          {shrunk === undefined
            ? "Every job, with its command"
            : "The command above is shrunk. The original jobs"}
        </summary>
        <Commands failure={failure} listing={listing} />
      </details>
      <FindTheCommit failure={failure} />
      {advice === undefined ? null : (
        <details>
          <summary>Accept it</summary>
          <p class="note">
            <Data text={advice.sentence} max={600} isSentence />
          </p>
          <CommandLine command={advice.entries} />
        </details>
      )}
    </div>
  );
}

const suspectsMax = 5;

/** All suspects, and the command for git bisect. */
function FindTheCommit({ failure: { suspects, bisect } }: Pick<FailureProps, "failure">): ComponentChild {
  const described = describeSuspects(suspects);
  if (described === undefined) return null;
  return (
    <details>
      <summary>Find the commit</summary>
      <p>
        <Data text={withNames(described)} max={20_000} />
      </p>
      {bisect === undefined ? null : (
        <>
          <p class="note">Give git bisect run a script that builds ZooKeeper, and then does this:</p>
          <CommandLine command={bisect} />
        </>
      )}
    </details>
  );
}

function FailureHead({ failure, listing, isCompared }: FailureProps): ComponentChild {
  const { verdict, title, accepts, since, jobs, isNew } = failure;
  const [first] = jobs;
  const faults = [...new Set(jobs.map((job) => job.faults).filter((each) => each !== ""))];

  // Without an earlier nightly run every failure is new, so the badge "new" would say nothing.
  return (
    <div class="failure-head">
      <Badge outcome={verdict} />
      {isNew && isCompared ? <span class="badge new">new</span> : null}
      <b>
        <Data text={title} />
      </b>
      <span class="note">
        <Data
          text={`${plural(jobs.length, "job")}${faults.length === 0 ? "" : `, faults: ${faults.join("; ")}`}`}
        />
        {isNew ? "" : `, since ${since.slice(0, 10)}`}
      </span>
      <span class="links">
        {first === undefined ? null : <JobLinks job={first} listing={listing} incident={accepts ?? title} />}
      </span>
    </div>
  );
}

function Commands({
  failure: { title, accepts, jobs },
  listing,
}: Pick<FailureProps, "failure" | "listing">): ComponentChild {
  return (
    <ul class="commands">
      {jobs.map((job) => (
        <li key={job.id}>
          <span>
            {job.seed === null ? "" : `seed ${job.seed}`}{" "}
            <JobLinks job={job} listing={listing} incident={accepts ?? title} />
          </span>
          <code>
            <Data text={job.command} max={1000} />
          </code>
        </li>
      ))}
    </ul>
  );
}
