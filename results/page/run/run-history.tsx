import type { ComponentChild } from "preact";
import { plural } from "../../../model/plural.ts";
import { describeOperations } from "../../text/run-words.ts";
import { size } from "../common/format.ts";
import { Show, useLoaded } from "../common/loading.tsx";
import { Problem } from "../common/problem.tsx";
import { Tabs } from "../common/tabs.tsx";
import { Charts } from "./charts/charts.tsx";
import { Controls } from "./controls.tsx";
import { Evidence } from "./evidence/evidence.tsx";
import { IncidentList } from "./evidence/incident-list.tsx";
import type { OpenedIncident } from "./evidence/opened-incident.ts";
import { readProof } from "./evidence/proof.ts";
import { ZnodePicture } from "./evidence/znode-picture.tsx";
import type { History } from "./history/history.ts";
import type { Moment } from "./history/moment.ts";
import type { OpenedHistory } from "./history/use-run-history.ts";
import { OperationDetails } from "./operation/details.tsx";
import { ServerLogs } from "./servers/server-logs.tsx";
import { serverLogFiles } from "./servers/use-servers.ts";
import { BandList } from "./timeline/band-list.tsx";
import { namesOfWorkers } from "./timeline/groups.ts";
import { Legend } from "./timeline/legend.tsx";
import { Timeline, type TimelineView } from "./timeline/timeline.tsx";
import { hasZnodes, Tree } from "./tree/tree.tsx";
import { type RunProps, useTimelineView } from "./use-timeline-view.ts";
import { noRow } from "./history/operations.ts";
import "./run.css";

/** Renders `children` once the history has been read. */
export function WithHistory({
  opened,
  children,
}: {
  readonly opened: OpenedHistory;
  readonly children: (history: History) => ComponentChild;
}): ComponentChild {
  switch (opened.state) {
    case "reading":
      return (
        <section class="loading" role="status">
          Reading the history … {opened.bytes === 0 ? "" : size(opened.bytes)}
        </section>
      );
    case "failed":
      return <Problem title="The history cannot be shown." error={opened.error} />;
    case "open":
      return children(opened.history);
  }
}

interface RunHistoryProps extends Omit<RunProps, "proof" | "keepsPeriod"> {
  readonly incident: OpenedIncident | undefined;
  /** The caller's summary of what the run has tested. */
  readonly tested: ComponentChild;
}

/** A run's operations on a time axis. Beside them are the incidents, the selected operation, and `tested`. */
export function RunHistory({ incident, ...props }: RunHistoryProps): ComponentChild {
  const { history, files, parameters } = props;
  const clients = namesOfWorkers(files.manifest);
  // The old proof stays until the new one is read, so that the whole page changes at once.
  const loaded = useLoaded(
    async () => ({
      keepsPeriod: parameters.has("from"),
      proof: incident && (await readProof(incident, history, clients)),
    }),
    [incident, history],
  );
  return (
    <Show loaded={loaded} what="the evidence">
      {(opened) => <Panes {...props} {...opened} />}
    </Show>
  );
}

/** The manifest's count is final only when the run has been checked. */
function countOperations(history: History, manifest: RunProps["files"]["manifest"]): string {
  const isChecked = manifest !== undefined && manifest.outcome !== null;
  return isChecked ? describeOperations(manifest) : plural(history.operations.count, "operation");
}

function Panes({ tested, ...run }: RunProps & Pick<RunHistoryProps, "tested">): ComponentChild {
  const {
    history,
    proof,
    files: { manifest },
  } = run;
  const { read } = history;
  const view = useTimelineView(run);
  // `marked` has the operations of the proof, and `shades` the periods of the faults.
  const { clients, servers, marked, selected, shades, window } = view;

  return (
    <>
      <div class="main-pane">
        <section id="timeline" aria-busy={servers.isLoading}>
          <Controls view={view} grouping={view.grouping} filter={view.filter} search={view.search} />
          {read.problem === undefined ? null : (
            <Notice>The rest of the history cannot be read: {read.problem}</Notice>
          )}
          {read.torn === undefined ? null : <Notice>{read.torn}</Notice>}
          {servers.problems.map((problem) => (
            <Notice key={problem}>{problem}</Notice>
          ))}
          <Timeline {...view} />
          <Legend {...view} />
        </section>
        <MomentPanes {...run} view={view} />
        <section>
          {marked.size === 0 ? null : <ZnodePicture history={history} clients={clients} numbers={marked} />}
          {view.bands.length === 0 ? null : (
            <BandList {...view} bands={[...view.bands, ...view.bandsBelow]} />
          )}
          <p class="note">
            {countOperations(history, manifest)}, {size(read.bytes)}
          </p>
        </section>
      </div>
      <section class="beside" tabIndex={0} aria-label="Evidence">
        {proof === undefined ? null : <IncidentList opened={proof} history={history} tab="timeline" />}
        {selected === noRow ? null : (
          <OperationDetails history={history} operation={selected} window={window} />
        )}
        {proof === undefined ? null : (
          <Evidence
            proof={proof}
            history={history}
            clients={clients}
            faults={shades}
            arrows={servers.messages}
          />
        )}
        {tested}
      </section>
    </>
  );
}

const momentNames: { readonly [kind in Moment["kind"]]: string } = {
  operation: "At the selected operation",
  zxid: "At the selected zxid",
  time: "At the selected time",
  violation: "At the violation",
  end: "At the end",
};

/** The tabs below the timeline. A violation opens with the server logs, and any other run with the charts. */
function MomentPanes({
  history,
  files,
  parameters,
  view,
}: RunProps & { readonly view: TimelineView }): ComponentChild {
  const { moment, focus } = view;
  // Each tab is false if it has nothing to show. `Tabs` opens the first one that is not.
  const logs = serverLogFiles(files).length > 0 && {
    name: "logs",
    title: "Server logs",
    content: () => <ServerLogs files={files} history={history} moment={moment} />,
  };
  const charts = history.operations.count > 0 &&
    history.scale.hasClock && {
      name: "charts",
      title: "Latency and throughput",
      content: () => <Charts {...view} />,
    };
  const znodes = hasZnodes(files, history) && {
    name: "znodes",
    title: "Znodes",
    content: () => <Tree history={history} files={files} moment={moment} parameters={parameters} />,
  };
  if (!logs && !charts && !znodes) return null;

  return (
    <section id="moment">
      <Tabs
        parameter="below"
        parameters={parameters}
        tabs={focus === undefined ? [charts, logs, znodes] : [logs, charts, znodes]}
        aside={
          <p role="status">
            {momentNames[moment.kind]}, {history.scale.timeText(moment.timeNs, 1e6)}
          </p>
        }
      />
    </section>
  );
}

function Notice({ children }: { readonly children: ComponentChild }): ComponentChild {
  return (
    <p class="notice" role="note">
      {children}
    </p>
  );
}
