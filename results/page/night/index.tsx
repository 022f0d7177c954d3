import type { ComponentChild } from "preact";
import { countsOf } from "../../nights/summary-words.ts";
import type { NightCoverage } from "../../nights/summary.ts";
import { CommandLine } from "../common/command.tsx";
import type { Listing } from "../common/data.ts";
import { EntryHead, EntryPage, Files } from "../common/entry.tsx";
import { Show, useLoaded } from "../common/loading.tsx";
import { Data } from "../common/text.tsx";
import type { ViewProps } from "../common/view.ts";
import { Coverage } from "./coverage.tsx";
import { Changes, Failures } from "./failures.tsx";
import { Jobs } from "./jobs.tsx";
import { Matrices } from "./matrix.tsx";
import "./night.css";
import { loadNight, type ShownNight } from "./night.ts";

/** One execution of a test plan. */
export function Night({ path, parameters }: ViewProps): ComponentChild {
  return (
    <EntryPage id={path}>
      {(listing) => (
        <>
          <EntryHead entry={listing.entry} />
          {listing.entry.state === "unreadable" ? null : (
            <Loaded listing={listing} chosen={parameters.get("cell")} />
          )}
          <Files listing={listing} />
        </>
      )}
    </EntryPage>
  );
}

interface DetailsProps {
  readonly listing: Listing;
  /** The key of the cell whose jobs are shown. */
  readonly chosen: string | null;
}

function Loaded(props: DetailsProps): ComponentChild {
  // The listing is a new object whenever the night changes.
  const loaded = useLoaded(() => loadNight(props.listing), [props.listing]);
  return (
    <Show loaded={loaded} what="the night">
      {(night) => <Details {...props} night={night} />}
    </Show>
  );
}

function Details({ listing, chosen, night }: DetailsProps & { readonly night: ShownNight }): ComponentChild {
  const { jobs, summary, failures, seed, zabcheck } = night;
  const running = jobs.filter(({ state }) => state === "running");
  const results = jobs.flatMap(({ result }) => result ?? []);
  const groups = (verdict: string) => failures.filter((group) => group.verdict === verdict);
  return (
    <div class="night">
      {running.length === 0 ? null : (
        <section id="running">
          <h2>{listing.entry.state === "going on" ? "Running now" : "Interrupted"}</h2>
          <Jobs jobs={running} listing={listing} />
        </section>
      )}
      <Failures title="What broke" groups={groups("violated")} listing={listing} />
      <Matrices night={night} listing={listing} chosen={chosen} />
      <Changes night={night} />
      <Failures title="Known defects that servers showed" groups={groups("known-defect")} listing={listing} />
      <Failures title="Undecided" groups={groups("unknown")} listing={listing} />
      {summary === null ? null : (
        <>
          <section id="exercised">
            <h2>
              What it exercised <span class="note">of runs with verdicts</span>
            </h2>
            <Coverage coverage={summary.coverage} />
          </section>
          <NotCovered coverage={summary.coverage} />
        </>
      )}
      <section id="jobs">
        <h2>
          Every job <span class="note">{countsOf({ jobs: results })}</span>
        </h2>
        <Jobs jobs={jobs} listing={listing} />
      </section>
      <section id="again">
        <h2>
          How to run it again{" "}
          <span class="note">
            seed {seed}, zabcheck {zabcheck}
          </span>
        </h2>
        {summary === null ? (
          <p>The same command resumes a night that has not ended.</p>
        ) : (
          <CommandLine command={summary.command} />
        )}
      </section>
    </div>
  );
}

function NotCovered({
  coverage: { never, unplanned },
}: {
  readonly coverage: NightCoverage;
}): ComponentChild {
  if (never.length + unplanned.length === 0) return null;
  return (
    <section id="never">
      <h2>Not covered so far</h2>
      <ul>
        {never.map((words) => (
          <li key={words}>
            <Data text={words} />
          </li>
        ))}
      </ul>
      {unplanned.length === 0 ? null : <p class="note">The plan does not ask for {unplanned.join(", ")}.</p>}
    </section>
  );
}
