import type { ComponentChild } from "preact";
import { plural } from "../../../model/plural.ts";
import {
  countsOf,
  describePatches,
  notCovered,
  recoveryTable,
  remarksOn,
} from "../../nightly/summary-words.ts";
import type { NightlyCoverage, NightlySummary } from "../../nightly/summary.ts";
import { CommandLine } from "../common/command.tsx";
import type { Listing } from "../common/data.ts";
import { EntryHead, EntryPage, Files } from "../common/entry.tsx";
import { Show, useLoaded } from "../common/loading.tsx";
import { Tabs } from "../common/tabs.tsx";
import { Data } from "../common/text.tsx";
import type { ViewProps } from "../common/view.ts";
import { Behaviour } from "./behaviour.tsx";
import { Code, CodeSentences } from "./code.tsx";
import { Coverage } from "./coverage.tsx";
import { Failures } from "./failures.tsx";
import { Jobs } from "./jobs.tsx";
import { Matrices } from "./matrix.tsx";
import "./nightly.css";
import { loadNightlyRun, type ShownNightlyRun } from "./nightly.ts";
import { Table } from "./table.tsx";

/** One execution of a test plan. */
export function NightlyRun({ path, parameters }: ViewProps): ComponentChild {
  return (
    <EntryPage id={path}>
      {(listing) => (
        <>
          <EntryHead entry={listing.entry} />
          {listing.entry.state === "unreadable" ? (
            <Files listing={listing} />
          ) : (
            <Loaded listing={listing} parameters={parameters} />
          )}
        </>
      )}
    </EntryPage>
  );
}

interface DetailsProps {
  readonly listing: Listing;
  readonly parameters: URLSearchParams;
}

function Loaded(props: DetailsProps): ComponentChild {
  // The listing is a new object whenever the nightly run changes.
  const loaded = useLoaded(() => loadNightlyRun(props.listing), [props.listing]);
  return (
    <Show loaded={loaded} what="the nightly run">
      {(nightlyRun) => <Details {...props} nightlyRun={nightlyRun} />}
    </Show>
  );
}

interface TabProps extends DetailsProps {
  readonly nightlyRun: ShownNightlyRun;
}

function Details(props: TabProps): ComponentChild {
  const { listing, parameters, nightlyRun } = props;
  const { jobs, summary } = nightlyRun;
  const code = summary?.code ?? [];
  const everyJob = (): ComponentChild => (
    <section id="jobs">
      <h2>{countsOf({ jobs: jobs.flatMap(({ result }) => result ?? []) })}</h2>
      <Jobs jobs={jobs} listing={listing} />
    </section>
  );
  return (
    <div class="nightly">
      <Tabs
        parameters={parameters}
        tabs={[
          { name: "overview", title: "Overview", content: () => <Overview {...props} /> },
          jobs.length > 0 && { name: "jobs", title: "Jobs", content: everyJob },
          code.length > 0 && {
            name: "code",
            title: "Code",
            content: () => code.map((build) => <Code key={build.folder} code={build} listing={listing} />),
          },
          summary !== null &&
            summary.coverage.figures.length > 0 && {
              name: "exercised",
              title: "Coverage",
              content: () => (
                <section id="exercised">
                  <Coverage coverage={summary.coverage} />
                </section>
              ),
            },
          { name: "again", title: "Repeat and files", content: () => <RepeatAndFiles {...props} /> },
        ]}
      />
    </div>
  );
}

function Overview({ listing, parameters, nightlyRun }: TabProps): ComponentChild {
  const { jobs, summary } = nightlyRun;
  const running = jobs.filter(({ state }) => state === "running" || state === "killed");
  const ended = summary ?? { jobs: jobs.flatMap(({ result }) => result ?? []) };
  const patches = describePatches(ended);

  return (
    <div class="nightly-overview">
      <div class="outcomes">
        {running.length === 0 ? null : (
          <section id="running">
            <h2>{listing.entry.state === "going on" ? "Running now" : "Killed"}</h2>
            <Jobs jobs={running} listing={listing} />
          </section>
        )}
        <Failures nightlyRun={nightlyRun} listing={listing} />
        {summary?.code?.map((build) => (
          <CodeSentences key={build.folder} code={build} />
        ))}
        {summary?.behaviour === undefined ? null : <Behaviour comparison={summary.behaviour} />}
      </div>
      <div class="matrices">
        <Matrices nightlyRun={nightlyRun} listing={listing} chosen={parameters.get("cell")} />
      </div>
      <div class="remarks">
        {remarksOn(ended).map((sentence) => (
          <p key={sentence}>
            <Data text={sentence} max={600} isSentence />
          </p>
        ))}
        {patches === undefined ? null : (
          <section id="patches">
            <details>
              <summary>{patches.sentence}</summary>
              <Data text={patches.names} max={2000} />
            </details>
          </section>
        )}
        {summary === null ? null : <Recoveries summary={summary} />}
        {summary === null ? null : <NotCovered coverage={summary.coverage} />}
      </div>
    </div>
  );
}

function RepeatAndFiles({ listing, nightlyRun: { summary, seed, zabcheck } }: TabProps): ComponentChild {
  return (
    <>
      <section id="again">
        <h2>
          How to run it again{" "}
          <span class="note">
            seed {seed}, zabcheck {zabcheck}
          </span>
        </h2>
        {summary === null ? (
          <p>Its own command, without --fresh, resumes a nightly run that has not ended.</p>
        ) : (
          <CommandLine command={summary.command} />
        )}
      </section>
      <Files listing={listing} />
    </>
  );
}

function Recoveries({ summary }: { readonly summary: NightlySummary }): ComponentChild {
  const [head, ...rows] = recoveryTable(summary) ?? [];
  if (head === undefined) return null;
  return (
    <section id="recoveries">
      <h2>Recovery times</h2>
      <Table head={head} rows={rows} hasNumbers />
    </section>
  );
}

function NotCovered({ coverage }: { readonly coverage: NightlyCoverage }): ComponentChild {
  const { never, unplanned } = coverage;
  const cases = notCovered(coverage).length;
  if (cases === 0) return null;
  return (
    <section id="never">
      <details>
        <summary>Not covered yet: {plural(cases, "case")}</summary>
        <ul>
          {never.map((words) => (
            <li key={words}>
              <Data text={words} />
            </li>
          ))}
        </ul>
        {unplanned.length === 0 ? null : (
          <p class="note">The plan does not ask for {unplanned.join(", ")}.</p>
        )}
      </details>
    </section>
  );
}
