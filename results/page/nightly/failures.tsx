import type { ComponentChild } from "preact";
import { plural } from "../../../model/plural.ts";
import { causesOf, type FailureCause } from "../../nightly/failures.ts";
import { triageAdvice } from "../../nightly/summary-words.ts";
import type { FailureGroup } from "../../nightly/summary.ts";
import { CommandLine } from "../common/command.tsx";
import type { Listing } from "../common/data.ts";
import { Badge } from "../common/entry.tsx";
import { moment } from "../common/format.ts";
import { Data } from "../common/text.tsx";
import { JobLinks } from "./jobs.tsx";
import type { ShownNightlyRun } from "./nightly.ts";

/** One entry for each cause, the worst first; and what is gone since the nightly run before. */
export function Causes({
  nightlyRun: { failures, gone, comparedWith, summary },
  listing,
}: {
  readonly nightlyRun: ShownNightlyRun;
  readonly listing: Listing;
}): ComponentChild {
  const causes = causesOf(failures);
  // The other causes are known defects that are only reported. A nightly run in progress has no summary yet,
  // so every cause counts as failing.
  const failing = causes.filter(
    ({ verdict }) => verdict !== "known-defect" || summary?.knownDefects !== "report",
  ).length;
  const advice = summary === null ? undefined : triageAdvice(summary);
  return (
    <section id="causes">
      <h2>
        {titleOf(failing, causes.length - failing)}{" "}
        <span class="note">
          {comparedWith === null
            ? "no earlier nightly run to compare with"
            : `compared with the nightly run of ${comparedWith.slice(0, 10)}`}
        </span>
      </h2>
      {causes.map((cause) => (
        <CauseEntry
          key={cause.groups[0]!.key}
          cause={cause}
          listing={listing}
          isCompared={comparedWith !== null}
        />
      ))}
      {advice === undefined ? null : (
        <div>
          <p class="note">
            <Data text={advice.sentence} max={600} isSentence />
          </p>
          <CommandLine command={advice.entries} />
        </div>
      )}
      {gone.map(({ key, property, where, since }) => (
        <p key={key} class="failure">
          <span class="badge holds">gone</span> <Data text={`${property}, ${where}`} />{" "}
          <span class="note">seen since {moment(since)}</span>
        </p>
      ))}
    </section>
  );
}

function titleOf(failing: number, known: number): string {
  const defects = plural(known, "known defect");
  if (failing === 0) return known === 0 ? "Nothing has failed" : `${defects}, and nothing else`;
  return `What failed: ${plural(failing, "cause")}${known === 0 ? "" : `, besides ${defects}`}`;
}

interface CauseProps {
  readonly cause: FailureCause;
  readonly listing: Listing;
  readonly isCompared: boolean;
}

function CauseEntry(props: CauseProps): ComponentChild {
  const { listing, cause } = props;
  const { groups, jobs, where, others } = cause;
  // A cause has at least one group: its failures in one place. The first one speaks for all. `baseline` says
  // what a stock release did, and `shrunk` is the command of a smaller run that fails in the same way.
  const { verdict, summary, meaning, baseline, shrunk } = groups[0]!;
  const command = shrunk ?? jobs[0]?.command ?? "";
  return (
    <div class="failure">
      <CauseHead {...props} />
      <p class="note">
        <Data text={where} />
      </p>
      <p class={verdict === "violated" ? "what" : ""}>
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
      {others.length === 0 ? null : (
        <p class="note">
          Some of these jobs also fail <Data text={others.join(", ")} />.
        </p>
      )}
      {verdict === "violated" ? <CommandLine command={command} /> : null}
      <details>
        <summary>
          {shrunk === undefined
            ? "Every job, with its command"
            : "The command above is shrunk. The original jobs"}
        </summary>
        {groups.map((group) => (
          <Commands key={group.key} group={group} listing={listing} />
        ))}
      </details>
    </div>
  );
}

function CauseHead({ cause: { groups, jobs, isNew }, listing, isCompared }: CauseProps): ComponentChild {
  const { verdict, property, since } = groups[0]!;
  const [first] = jobs;
  const faults = [...new Set(jobs.map((job) => job.faults).filter((each) => each !== ""))];

  // Without an earlier nightly run every failure is new, so the badge "new" would say nothing.
  return (
    <div class="failure-head">
      <Badge outcome={verdict} />
      {isNew && isCompared ? <span class="badge new">new</span> : null}
      <b>
        <Data text={property} />
      </b>
      <span class="note">
        <Data
          text={`${plural(jobs.length, "job")}${faults.length === 0 ? "" : `, faults: ${faults.join("; ")}`}`}
        />
        {isNew ? "" : `, since ${since.slice(0, 10)}`}
      </span>
      <span class="links">{first === undefined ? null : <JobLinks job={first} listing={listing} />}</span>
    </div>
  );
}

function Commands({
  group: { where, summary, jobs },
  listing,
}: {
  readonly group: FailureGroup;
  readonly listing: Listing;
}): ComponentChild {
  return (
    <ul class="commands">
      <li>
        <Data text={`${where}: ${summary}`} max={600} isSentence />
      </li>
      {jobs.map((job) => (
        <li key={job.id}>
          <span>
            {job.seed === null ? "" : `seed ${job.seed}`} <JobLinks job={job} listing={listing} />
          </span>
          <code>
            <Data text={job.command} max={1000} />
          </code>
        </li>
      ))}
    </ul>
  );
}
