import type { ComponentChild } from "preact";
import { useMemo } from "preact/hooks";
import { diskViolationsOf } from "../../../checkers/verdict.ts";
import type { LogPictures } from "../../store/log-pictures.ts";
import type { Manifest } from "../../store/manifest.ts";
import type { CheckedFile, Listing } from "../common/data.ts";
import { EntryHead, EntryPage, Files } from "../common/entry.tsx";
import { Show, useLoaded } from "../common/loading.tsx";
import { store } from "../common/store.ts";
import { Tabs, type Tab } from "../common/tabs.tsx";
import { VerdictSection } from "../common/verdicts.tsx";
import type { ViewProps } from "../common/view.ts";
import { LiveRun } from "../live/run.tsx";
import { LatencyTable } from "./charts/latency-table.tsx";
import { Counterexample, electionFindingOf } from "./election/counterexample.tsx";
import { violationInFocus } from "./evidence/evidence-of.ts";
import { Again } from "./facts/again.tsx";
import { Defect } from "./facts/defect.tsx";
import { Diagnosis } from "./facts/diagnosis.tsx";
import { Exercised } from "./facts/exercised.tsx";
import { Figures } from "./facts/figures.tsx";
import { Logs } from "./facts/logs.tsx";
import { Observations } from "./facts/observations.tsx";
import { OtherRuns } from "./facts/other-runs.tsx";
import { Tested } from "./facts/tested.tsx";
import { useRunHistory } from "./history/use-run-history.ts";
import { RunHistory, WithHistory } from "./run-history.tsx";
import { Tree } from "./tree/tree.tsx";

type Facts = Manifest | CheckedFile;

interface Props {
  readonly listing: Listing;
  readonly parameters: URLSearchParams;
}

/** A run on an ensemble, or a history that was checked without one. */
export function Run({ path, parameters }: ViewProps): ComponentChild {
  return <EntryPage id={path}>{(listing) => <Loaded listing={listing} parameters={parameters} />}</EntryPage>;
}

function Loaded({ listing, parameters }: Props): ComponentChild {
  const { id, state } = listing.entry;
  const facts = useLoaded(() => readFacts(id), [id], id);
  return (
    <>
      <EntryHead entry={listing.entry} />
      {state === "unreadable" ? (
        <Files listing={listing} />
      ) : (
        <Show loaded={facts} what="the verdicts">
          {(found) =>
            has(listing, "history.jsonl") && !("tables" in found) ? (
              <WithOperations listing={listing} parameters={parameters} facts={found} />
            ) : (
              <WithoutOperations listing={listing} parameters={parameters} facts={found} />
            )
          }
        </Show>
      )}
    </>
  );
}

function WithOperations({ listing, parameters, facts }: Props & { readonly facts: Facts }): ComponentChild {
  const { id, state } = listing.entry;
  const { verdicts } = facts;
  const manifest = "notes" in facts || facts.kind !== "run" ? undefined : facts;
  const files = useMemo(() => ({ listing, manifest }), [listing, manifest]);
  const opened = useRunHistory(listing);
  const hasLogs = has(listing, "logs.json");
  const loaded = useLoaded(
    async () => (hasLogs ? store.json<LogPictures>(id, "logs.json") : undefined),
    [id, hasLogs],
  );
  const logs = loaded.state === "loaded" ? loaded.value : undefined;
  const verdict = violationInFocus(verdicts, parameters.get("verdict"));
  const isOnDisks = diskViolationsOf(verdict).length > 0;
  const finding = electionFindingOf(verdict, verdicts);
  const observations = "observations" in facts ? facts.observations : undefined;
  const timeline = (): ComponentChild => (
    <>
      {state === "going on" ? (
        <LiveRun id={id} />
      ) : (
        <Figures
          verdicts={verdicts}
          manifest={manifest}
          history={opened.state === "open" ? opened.history : undefined}
        />
      )}
      {logs !== undefined && (logs.model !== undefined || isOnDisks) ? <Logs logs={logs} isBrief /> : null}
      <WithHistory opened={opened}>
        {(history) => (
          <RunHistory
            history={history}
            verdicts={verdicts}
            parameters={parameters}
            files={files}
            tested={<Tested verdicts={verdicts} facts={"notes" in facts ? facts.notes : manifest} />}
          />
        )}
      </WithHistory>
    </>
  );
  const exercised = (): ComponentChild => (
    <>
      {manifest?.evidence === undefined ? null : <Exercised evidence={manifest.evidence} />}
      <WithHistory opened={opened}>{(history) => <LatencyTable history={history} />}</WithHistory>
    </>
  );
  return (
    <Tabs
      parameters={parameters}
      tabs={[
        finding !== undefined && {
          name: "counterexample",
          title: "Counterexample",
          content: () => (
            <WithHistory opened={opened}>
              {(history) => (
                <Counterexample
                  verdict={verdict!}
                  history={history}
                  finding={finding}
                  verdicts={verdicts}
                  parameters={parameters}
                />
              )}
            </WithHistory>
          ),
        },
        { name: "timeline", title: "Timeline", content: timeline },
        { name: "verdicts", title: "Verdicts", content: () => <VerdictSection verdicts={verdicts} /> },
        observations !== undefined && {
          name: "application",
          title: "Application",
          content: () => <Observations observations={observations} />,
        },
        logs !== undefined && { name: "logs", title: "Logs", content: () => <Logs logs={logs} /> },
        {
          name: "znodes",
          title: "Znodes",
          content: () => (
            <WithHistory opened={opened}>
              {(history) => <Tree history={history} files={files} parameters={parameters} />}
            </WithHistory>
          ),
        },
        {
          name: "exercised",
          title: manifest === undefined ? "Latency" : "Faults and latency",
          content: exercised,
        },
        filesTab(listing, facts),
      ]}
    />
  );
}

/** A diagnosis, an entry that was checked from other runs, or a run that has not begun. */
function WithoutOperations({
  listing,
  parameters,
  facts,
}: Props & { readonly facts: Facts }): ComponentChild {
  const overview = (): ComponentChild => (
    <>
      {"notes" in facts ? <p class="lead">{facts.notes.join(" ")}</p> : null}
      {"tables" in facts && facts.tables !== undefined ? (
        <Diagnosis tables={facts.tables} listing={listing} parameters={parameters} />
      ) : null}
      {"report" in facts && facts.report !== undefined ? (
        <Defect report={facts.report} />
      ) : (
        <VerdictSection verdicts={facts.verdicts} />
      )}
      {"runs" in facts ? <OtherRuns id={listing.entry.id} runs={facts.runs} /> : null}
    </>
  );
  return (
    <Tabs
      parameters={parameters}
      tabs={[{ name: "overview", title: "Overview", content: overview }, filesTab(listing, facts)]}
    />
  );
}

function filesTab(listing: Listing, facts: Facts): Tab {
  return {
    name: "again",
    title: "notes" in facts ? "Files" : "Repeat and files",
    content: () => (
      <>
        {"notes" in facts ? null : <Again manifest={facts} title={listing.entry.title} />}
        <Files listing={listing} />
      </>
    ),
  };
}

function has({ files }: Listing, file: string): boolean {
  return files.some(({ path }) => path === file);
}

function readFacts(id: string): Promise<Facts> {
  return store.json<Facts>(id, "manifest.json");
}
