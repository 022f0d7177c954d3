import type { ComponentChild } from "preact";
import { useMemo } from "preact/hooks";
import {
  describeIncident,
  isBareVerdict,
  withIncidents,
} from "../../../checkers/verdicts/incidents/index.ts";
import type { Verdict } from "../../../checkers/verdicts/verdict.ts";
import { diskKinds } from "../../../model/findings/index.ts";
import { readStored } from "../../../model/formats/index.ts";
import type { Json } from "../../../model/json.ts";
import { clientsOf } from "../../store/clients.ts";
import type { LogPictures } from "../../store/log-pictures.ts";
import type { Manifest } from "../../store/manifest.ts";
import type { CheckedFile, Listing } from "../common/data.ts";
import { EntryHead, EntryPage, Files, NightLink } from "../common/entry.tsx";
import { Show, useLoaded } from "../common/loading.tsx";
import { store } from "../common/store.ts";
import { Tabs, type Tab } from "../common/tabs.tsx";
import { VerdictSection } from "../common/verdicts.tsx";
import type { ViewProps } from "../common/view.ts";
import { LiveRun } from "../live/run.tsx";
import { LatencyTable } from "./charts/latency-table.tsx";
import { Counterexample, hasCounterexample } from "./election/counterexample.tsx";
import { comparisonOf } from "./evidence/comparison.ts";
import { IncidentButtons, IncidentList } from "./evidence/incident-list.tsx";
import { findIncident, type OpenedIncident } from "./evidence/opened-incident.ts";
import { Again } from "./facts/again.tsx";
import { Defect } from "./facts/defect.tsx";
import { Diagnosis } from "./facts/diagnosis.tsx";
import { Exercised } from "./facts/exercised.tsx";
import { Figures } from "./facts/figures.tsx";
import { Logs } from "./facts/logs.tsx";
import { NodeOutput } from "./facts/node-output.tsx";
import { Observations, Table } from "./facts/observations.tsx";
import { OtherRuns } from "./facts/other-runs.tsx";
import { Tested } from "./facts/tested.tsx";
import { Scale } from "./history/scale.ts";
import { type OpenedHistory, useRunHistory } from "./history/use-run-history.ts";
import { RunHistory, WithHistory } from "./run-history.tsx";
import type { RunFiles } from "./servers/use-servers.ts";

/** The content of `manifest.json`. A history that was checked without a run has no real manifest. */
type Facts = Manifest | CheckedFile;

interface Props {
  readonly listing: Listing;
  readonly parameters: URLSearchParams;
}

interface ContentProps extends Props {
  readonly facts: Facts;
  /** Undefined for a run without incidents. */
  readonly incident: OpenedIncident | undefined;
}

/** A run on an ensemble, or a history that was checked without one. */
export function Run({ path, parameters }: ViewProps): ComponentChild {
  return <EntryPage id={path}>{(listing) => <Loaded listing={listing} parameters={parameters} />}</EntryPage>;
}

function Loaded({ listing, parameters }: Props): ComponentChild {
  const { id, state } = listing.entry;
  // With the third argument, the facts are loaded again whenever the entry's files change.
  const facts = useLoaded(() => readFacts(id), [id], id);
  const verdicts = facts.state === "loaded" ? facts.value.verdicts : undefined;
  const title = parameters.get("incident");
  const position = parameters.get("evidence");
  const incident = useMemo(
    () => verdicts && findIncident(verdicts, title, position),
    [verdicts, title, position],
  );
  const numbering = facts.state === "loaded" ? numberingOf(facts.value) : undefined;
  return (
    <>
      <EntryHead
        entry={{
          ...listing.entry,
          headline: laterHeadline(incident, new Scale(numbering)) ?? listing.entry.headline,
        }}
      >
        <NightLink listing={listing} />
      </EntryHead>
      {state === "unreadable" ? (
        <Files listing={listing} />
      ) : (
        <Show loaded={facts} what="the verdicts">
          {(found) => <Content listing={listing} parameters={parameters} facts={found} incident={incident} />}
        </Show>
      )}
    </>
  );
}

/** An entry's headline names its first incident. A reader who opens another one must not read that. */
function laterHeadline(opened: OpenedIncident | undefined, { hasClock }: Scale): string | undefined {
  if (opened === undefined || opened.incident === opened.incidents[0]) return undefined;
  const { incident, incidents } = opened;
  const seen = isBareVerdict(incident)
    ? incident.summary
    : `${describeIncident(hasClock ? incident : { ...incident, startNs: 0 })}.`;
  return `Incident ${incidents.indexOf(incident) + 1} of ${incidents.length}, ${seen}`;
}

function Content(props: ContentProps): ComponentChild {
  const { listing, facts } = props;
  if (isCheckedFile(facts) && facts.diagnosis !== undefined)
    return <Diagnosis {...props} facts={facts} diagnosis={facts.diagnosis} />;
  return hasFile(listing, "history.jsonl") ? (
    <RunWithHistoryFile {...props} />
  ) : (
    <RunWithoutHistoryFile {...props} />
  );
}

function RunWithHistoryFile(props: ContentProps): ComponentChild {
  const { listing, parameters, facts, incident } = props;
  const { verdicts } = facts;
  const manifest = isCheckedFile(facts) || facts.kind !== "run" ? undefined : facts;
  const files = useMemo(() => ({ listing, manifest }), [listing, manifest]);
  const opened = useRunHistory(listing, numberingOf(facts));
  const logs = useLogPictures(listing);
  const observations = "observations" in facts ? (facts.observations ?? []) : [];
  const nodes = manifest === undefined ? [] : clientsOf(manifest.spec).nodes;
  const timeline = (): ComponentChild => <TimelineTab {...props} files={files} opened={opened} logs={logs} />;
  // `Tabs` skips each entry that is false.
  return (
    <Tabs
      parameters={parameters}
      tabs={[
        counterexampleTab(opened, props),
        { name: "timeline", title: "Timeline", content: timeline },
        verdicts.length > 0 && {
          name: "verdicts",
          title: "Verdicts",
          content: () => (
            <VerdictSection
              verdicts={verdicts}
              withoutEvidence={manifest?.withoutEvidence}
              actions={(verdict) => (
                <IncidentButtons verdict={verdict} incidents={incident?.incidents ?? []} />
              )}
            />
          ),
        },
        (observations.length > 0 || nodes.length > 0) && {
          name: "application",
          title: "Application",
          content: () => (
            <>
              {observations.length === 0 ? null : <Observations observations={observations} />}
              {nodes.length === 0 ? null : (
                <WithHistory opened={opened}>
                  {(history) => (
                    <NodeOutput
                      listing={listing}
                      names={nodes}
                      history={history}
                      incident={incident?.incident}
                    />
                  )}
                </WithHistory>
              )}
            </>
          ),
        },
        checkedFilesTab(facts),
        logs !== undefined && { name: "logs", title: "Disks", content: () => <Logs logs={logs} /> },
        exercisedTab(opened, files),
        filesTab(listing, facts),
      ]}
    />
  );
}

/** The steps that lead to the opened evidence. False unless that is about an election or a lock. */
function counterexampleTab(
  opened: OpenedHistory,
  { facts, incident, parameters }: ContentProps,
): Tab | false {
  const { verdicts } = facts;
  if (incident === undefined || !hasCounterexample(incident.evidence, verdicts)) return false;
  return {
    name: "counterexample",
    title: "Counterexample",
    content: () => (
      <WithHistory opened={opened}>
        {(history) => (
          <>
            {incident.incidents.length === 1 ? null : <IncidentList opened={incident} history={history} />}
            <Counterexample
              sentence={incident.sentence}
              history={history}
              finding={incident.evidence}
              verdicts={verdicts}
              parameters={parameters}
            />
          </>
        )}
      </WithHistory>
    ),
  };
}

/** False unless several files were checked together. */
function checkedFilesTab(facts: Facts): Tab | false {
  const table = isCheckedFile(facts) ? facts.allFiles : undefined;
  if (table === undefined) return false;
  const content = (): ComponentChild => (
    <>
      <p>{table.summary}</p>
      <Table table={table} />
    </>
  );
  return { name: "checked", title: table.name, content };
}

/** What the faults did, and the latency of the operations. False if the run has neither. */
function exercisedTab(opened: OpenedHistory, { manifest }: RunFiles): Tab | false {
  const evidence = manifest?.evidence;
  // While the history is still being read, it is assumed to have operations and a clock, as nearly all do.
  const hasLatency =
    opened.state !== "open" || (opened.history.operations.count > 0 && opened.history.scale.hasClock);
  if (!hasLatency && evidence === undefined) return false;
  return {
    name: "exercised",
    title: evidence === undefined ? "Latency" : "Faults and latency",
    content: () => (
      <>
        {evidence === undefined ? null : <Exercised evidence={evidence} />}
        <WithHistory opened={opened}>{(history) => <LatencyTable history={history} />}</WithHistory>
      </>
    ),
  };
}

interface TimelineTabProps extends ContentProps {
  readonly files: RunFiles;
  readonly opened: OpenedHistory;
  readonly logs: LogPictures | undefined;
}

function TimelineTab(props: TimelineTabProps): ComponentChild {
  const { listing, parameters, facts, incident, files, opened, logs } = props;
  const { id, state } = listing.entry;
  const { verdicts } = facts;
  const { manifest } = files;
  const showsLogs = logs !== undefined && (logs.model !== undefined || isInLogs(incident));
  return (
    <div class={incident === undefined || logs?.model !== undefined ? "run-panes" : "run-panes at-incident"}>
      <div class="above">
        {state === "going on" ? (
          <LiveRun id={id} />
        ) : (
          <Figures
            verdicts={verdicts}
            manifest={manifest}
            history={opened.state === "open" ? opened.history : undefined}
          />
        )}
        {showsLogs ? <Logs logs={logs} isBrief /> : null}
      </div>
      <WithHistory opened={opened}>
        {(history) => (
          <RunHistory
            history={history}
            verdicts={verdicts}
            incident={incident}
            parameters={parameters}
            files={files}
            tested={
              <Tested
                verdicts={verdicts}
                manifest={manifest}
                notes={isCheckedFile(facts) ? facts.notes : []}
              />
            }
          />
        )}
      </WithHistory>
    </div>
  );
}

/** True if only a picture of the transaction logs can show the evidence: it has no events or values. */
function isInLogs(opened: OpenedIncident | undefined): boolean {
  if (opened === undefined) return false;
  const { evidence } = opened;
  return (
    evidence.kind in diskKinds && evidence.events.length === 0 && comparisonOf(evidence, []) === undefined
  );
}

function useLogPictures(listing: Listing): LogPictures | undefined {
  const { id } = listing.entry;
  const hasLogs = hasFile(listing, "logs.json");
  const loaded = useLoaded(
    async () => (hasLogs ? store.json<LogPictures>(id, "logs.json") : undefined),
    [id, hasLogs],
  );
  return loaded.state === "loaded" ? loaded.value : undefined;
}

/** The reproduction of a defect, or a run that has not begun. */
function RunWithoutHistoryFile({ listing, parameters, facts }: ContentProps): ComponentChild {
  const overview = (): ComponentChild => (
    <>
      {isCheckedFile(facts) ? <p class="lead">{facts.notes.join(" ")}</p> : null}
      {"report" in facts && facts.report !== undefined ? (
        <Defect report={facts.report} />
      ) : (
        <VerdictSection verdicts={facts.verdicts} />
      )}
      {"runs" in facts && facts.runs.length > 0 ? (
        <OtherRuns id={listing.entry.id} runs={facts.runs} />
      ) : null}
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
    title: isCheckedFile(facts) ? "Files" : "Repeat and files",
    content: () => (
      <>
        {isCheckedFile(facts) ? null : <Again manifest={facts} />}
        <Files listing={listing} />
      </>
    ),
  };
}

/** A real manifest has no field `notes`. */
function isCheckedFile(facts: Facts): facts is CheckedFile {
  return "notes" in facts;
}

function numberingOf(facts: Facts): CheckedFile["numbering"] {
  return isCheckedFile(facts) ? facts.numbering : undefined;
}

function hasFile({ files }: Listing, file: string): boolean {
  return files.some(({ path }) => path === file);
}

async function readFacts(id: string): Promise<Facts> {
  const facts = await store.json<Facts>(id, "manifest.json");
  if ("notes" in facts) return facts;
  const group = (verdicts: unknown): Json => withIncidents(verdicts as readonly Verdict[]) as unknown as Json;
  return readStored<Facts>("manifest", facts, { where: "manifest.json", withIncidents: group });
}
