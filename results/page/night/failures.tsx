import type { ComponentChild } from "preact";
import type { FailureGroup } from "../../nights/summary.ts";
import type { Listing } from "../common/data.ts";
import { Badge } from "../common/entry.tsx";
import { moment } from "../common/format.ts";
import { Data } from "../common/text.tsx";
import { JobLinks } from "./jobs.tsx";
import type { ShownNight } from "./night.ts";

/** The number of jobs of a group that are visible at first. */
const jobsShown = 5;

/** Failures of one verdict, grouped by what broke and where. */
export function Failures({
  title,
  groups,
  listing,
}: {
  readonly title: string;
  readonly groups: readonly FailureGroup[];
  readonly listing: Listing;
}): ComponentChild {
  if (groups.length === 0) return null;
  return (
    <section>
      <h2>{title}</h2>
      {groups.map((group) => (
        <Group key={group.key} group={group} listing={listing} />
      ))}
    </section>
  );
}

function Group({
  group,
  listing,
}: {
  readonly group: FailureGroup;
  readonly listing: Listing;
}): ComponentChild {
  const { verdict, isNew, property, where, since, jobs, summary, baseline, shrunk } = group;
  const rest = jobs.slice(jobsShown);
  return (
    <div class="failure">
      <div class="failure-head">
        <Badge outcome={verdict} />
        {isNew ? <span class="badge new">new</span> : null}
        <b>
          <Data text={property} />
        </b>
        <Data text={where} />
        <span class="note">
          {isNew ? "" : `since the night of ${moment(since)}, `}
          {jobs.length} {jobs.length === 1 ? "job" : "jobs"}
        </span>
      </div>
      <p>
        <Data text={summary} max={600} />
      </p>
      {baseline === undefined ? null : (
        <p>
          <Data text={baseline} max={600} />
        </p>
      )}
      {shrunk === undefined ? null : (
        <p>
          A smaller run fails too:{" "}
          <code>
            <Data text={shrunk} max={1000} />
          </code>
        </p>
      )}
      <Commands jobs={jobs.slice(0, jobsShown)} listing={listing} />
      {rest.length === 0 ? null : (
        <details>
          <summary>and {rest.length} more</summary>
          <Commands jobs={rest} listing={listing} />
        </details>
      )}
    </div>
  );
}

function Commands({
  jobs,
  listing,
}: {
  readonly jobs: FailureGroup["jobs"];
  readonly listing: Listing;
}): ComponentChild {
  return (
    <ul class="commands">
      {jobs.map(({ id, directory, faults, seed, command }) => (
        <li key={id}>
          <span class="short">
            {seed === null ? "" : `seed ${seed}`}
            {faults === "" ? "" : `, ${faults}`}{" "}
            <JobLinks job={{ id, directory, isDone: true }} listing={listing} />
          </span>
          <code>
            <Data text={command} max={1000} />
          </code>
        </li>
      ))}
    </ul>
  );
}

/** What is new, and what is gone, compared with the night before. */
export function Changes({
  night: { failures, gone, comparedWith, summary },
}: {
  readonly night: ShownNight;
}): ComponentChild {
  const fresh = failures.filter(({ isNew }) => isNew);
  const same = failures.length - fresh.length;
  return (
    <section id="changes">
      <h2>
        Since the night before{" "}
        {comparedWith === null ? null : <span class="note">{moment(comparedWith)}</span>}
      </h2>
      {comparedWith === null ? (
        <p>There is no previous night to compare with.</p>
      ) : (
        <>
          <p>
            {fresh.length} new {fresh.length === 1 ? "failure" : "failures"}, {same} that{" "}
            {same === 1 ? "was" : "were"} there before
            {summary === null ? " so far." : `, ${gone.length} gone.`}
          </p>
          <ul>
            {fresh.map(({ key, property, where }) => (
              <li key={key}>
                new: <b>{property}</b>, <Data text={where} />
              </li>
            ))}
            {gone.map(({ key, property, where, since }) => (
              <li key={key}>
                gone: <b>{property}</b>, <Data text={where} /> (seen since {moment(since)})
              </li>
            ))}
          </ul>
        </>
      )}
    </section>
  );
}
