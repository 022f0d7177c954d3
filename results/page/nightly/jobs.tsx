import type { ComponentChild } from "preact";
import { byWeight } from "../../../checkers/verdicts/verdict.ts";
import type { Listing } from "../common/data.ts";
import { Badge, EntryLink, FileLink } from "../common/entry.tsx";
import { formatCount } from "../common/format.ts";
import { Data } from "../common/text.tsx";
import type { ShownJob } from "./nightly.ts";

/** A line for each job: running jobs first, then the worst. */
export function Jobs({
  jobs,
  listing,
}: {
  readonly jobs: readonly ShownJob[];
  readonly listing: Listing;
}): ComponentChild {
  // `byWeight` lists the outcomes from the worst. Jobs that still wait have no result, and come last.
  const rank = ({ state, result }: ShownJob): number => {
    if (state === "running" || state === "killed") return -1;
    return result === null ? byWeight.length : byWeight.indexOf(result.verdict);
  };
  return (
    <div class="scroll" tabIndex={0}>
      <table>
        <thead>
          <tr>
            <th>verdict</th>
            <th>job</th>
            <th>on</th>
            <th>faults</th>
            <th class="number">seed</th>
            <th class="number">operations</th>
            <th class="number">seconds</th>
            <th />
          </tr>
        </thead>
        <tbody>
          {jobs
            .toSorted((a, b) => rank(a) - rank(b))
            .map((job) => (
              <Row key={job.id} job={job} listing={listing} />
            ))}
        </tbody>
      </table>
    </div>
  );
}

function Row({ job, listing }: { readonly job: ShownJob; readonly listing: Listing }): ComponentChild {
  const { id, topic, state, result } = job;
  // A status other than "done" says why a job has no verdict. A job without a result has nothing to explain.
  const { status = "done", detail = "" } = result ?? {};
  const statusText = detail === "" || detail === status ? status : `${status}: ${detail}`;
  return (
    <tr>
      <td>
        {result === null ? <span class="badge plain">{state}</span> : <Badge outcome={result.verdict} />}
      </td>
      <td>
        {topic.name}
        {status === "done" ? null : (
          <div class="note">
            <Data text={statusText} />
          </div>
        )}
      </td>
      <td class="short">{topic.where}</td>
      <td>{topic.faults}</td>
      <td class="number">{topic.seed}</td>
      <td class="number">{topic.kind === "run" && result !== null ? formatCount(result.operations) : ""}</td>
      <td class="number">{result?.seconds.toFixed(1)}</td>
      <td class="short">
        <JobLinks
          job={{ id, directory: result?.directory ?? null }}
          listing={listing}
          showsLog={status !== "done"}
        />
      </td>
    </tr>
  );
}

/** Links to a job's run, and with `showsLog` also to the output of its process. */
export function JobLinks({
  job: { id, directory },
  listing: { entry, inner, files },
  showsLog = false,
  incident,
}: {
  readonly job: { readonly id: string; readonly directory: string | null };
  readonly listing: Listing;
  readonly showsLog?: boolean;
  /** The title of the incident at which the run opens. By default, its first. */
  readonly incident?: string;
}): ComponentChild {
  // `inner` has the runs within this nightly run. A running job has no `directory` yet, so its run is found
  // below the job's folder. A finished job whose directory is missing has had it deleted.
  const run = inner.find((each) =>
    directory === null
      ? each.id.startsWith(`${entry.id}/runs/${id}/`)
      : each.id === `${entry.id}/${directory}`,
  );
  const log = files.find(({ path }) => path === `logs/${id}.log`);
  return (
    <>
      {run === undefined ? null : (
        <EntryLink entry={run} parameters={incident === undefined ? {} : { incident }}>
          report
        </EntryLink>
      )}
      {run === undefined && directory !== null ? <span class="note">deleted</span> : null}{" "}
      {!showsLog || log === undefined ? null : (
        <FileLink id={entry.id} path={log.path}>
          log
        </FileLink>
      )}
    </>
  );
}
