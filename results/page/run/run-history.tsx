import type { ComponentChild } from "preact";
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import type { Verdict } from "../../../checkers/verdict.ts";
import { count, size } from "../common/format.ts";
import { Problem } from "../common/problem.tsx";
import { setParameters } from "../common/route.ts";
import { fromTheWorst } from "../../text/headline.ts";
import { Charts } from "./charts/charts.tsx";
import { Evidence } from "./evidence/evidence.tsx";
import { focusOf, numbersOf, periodAround, violationInFocus } from "./evidence/evidence-of.ts";
import { ZnodePicture } from "./evidence/znode-picture.tsx";
import type { History } from "./history/history.ts";
import type { useRunHistory } from "./history/use-run-history.ts";
import { OperationDetails } from "./operation/details.tsx";
import { useServers, type RunFiles } from "./servers/use-servers.ts";
import { BandList } from "./timeline/band-list.tsx";
import { useLoaded } from "../common/loading.tsx";
import { applicationIn } from "./election/counterexample.tsx";
import { faultBands, roleBands } from "./timeline/bands.ts";
import { Controls } from "./controls.tsx";
import { useFound } from "./timeline/search.tsx";
import { arrangeLanes, groupings, outcomes, type Filter } from "./timeline/lanes.ts";
import { type Focus, TimeWindow } from "./timeline/time-window.ts";
import { Legend } from "./timeline/legend.tsx";
import { Timeline } from "./timeline/timeline.tsx";
import "./run.css";

/** Shows something of a history once it has been read. */
export function WithHistory({
  opened,
  children,
}: {
  readonly opened: ReturnType<typeof useRunHistory>;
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

/** A run's operations on a time axis. Beside them: the chosen operation, or else the violation, or else `run-coverage`. */
export function RunHistory({
  history,
  verdicts,
  parameters,
  files,
  tested,
}: {
  readonly history: History;
  readonly verdicts: readonly Verdict[];
  readonly parameters: URLSearchParams;
  readonly files: RunFiles;
  readonly tested: ComponentChild;
}): ComponentChild {
  const { read, operations } = history;
  const verdict = violationInFocus(verdicts, parameters.get("verdict"));
  const marked = useMemo(() => numbersOf(verdict, history), [verdict, history]);
  const focus = useMemo(() => focusOf(verdict, history), [verdict, history]);
  const window = useTimeWindow(history, parameters, focus);
  const grouping = groupings.find((each) => each === parameters.get("by")) ?? "process";
  const filter = filterOf(parameters);
  const clients = files.manifest?.clients;
  const lanes = useMemo(
    () => arrangeLanes(history, grouping, filter, typeof clients === "number" ? clients : undefined),
    [history, clients, grouping, filter.process, filter.key, filter.server, filter.outcome],
  );
  const servers = useServers(files, history);
  const implied = useLoaded(async () => {
    const application = applicationIn(verdicts);
    return application && history.file.claims(application);
  }, [history]);
  const claims = implied.state === "loaded" ? implied.value : undefined;
  const bands = useMemo(
    () => [
      ...faultBands(read.others, read.originNs, read.spanNs, files.manifest?.cluster.servers),
      ...roleBands(history, claims),
      ...servers.bands,
    ],
    [history, servers, claims],
  );
  const search = useFound(history, parameters.get("find") ?? "");
  const selected = history.rowInvokedAt(Number(parameters.get("event") ?? Number.NaN));
  const shades = useMemo(
    () => bands.flatMap(({ spans }) => spans.filter(({ isShading }) => isShading)),
    [bands],
  );
  const { messages, problems } = servers;
  const scene = {
    history,
    lanes,
    bands,
    messages,
    shades,
    window,
    marked,
    focus,
    selected,
    found: search.found,
  };
  return (
    <div class="run-panes">
      <section id="timeline" aria-busy={servers.isLoading}>
        <Controls scene={scene} grouping={grouping} filter={filter} search={search} />
        {read.problem === undefined ? null : (
          <Notice>The rest of the history cannot be read: {read.problem}</Notice>
        )}
        {read.torn === undefined ? null : <Notice>{read.torn}</Notice>}
        {problems.map((problem) => (
          <Notice key={problem}>{problem}</Notice>
        ))}
        <Timeline {...scene} />
        <Legend hasMessages={messages.length > 0} hasViolation={focus !== undefined} />
        {marked.size === 0 ? null : <ZnodePicture history={history} clients={clients} numbers={marked} />}
        <Charts {...scene} />
        <BandList {...scene} />
        <p class="note">
          {count(operations.count)} operations, {size(read.bytes)}
        </p>
      </section>
      <section class="beside" tabIndex={0} aria-label="Evidence">
        {selected === -1 ? null : <OperationDetails history={history} operation={selected} window={window} />}
        {verdict === undefined ? null : (
          <Evidence
            clients={clients}
            verdict={verdict}
            history={history}
            numbers={marked}
            faults={shades.filter(({ from }) => focus !== undefined && from <= focus.at)}
            isHeadline={verdict === fromTheWorst(verdicts)[0]}
          />
        )}
        {tested}
      </section>
    </div>
  );
}

function Notice({ children }: { readonly children: ComponentChild }): ComponentChild {
  return (
    <p class="notice" role="note">
      {children}
    </p>
  );
}

function filterOf(parameters: URLSearchParams): Filter {
  const given = (["process", "key", "server"] as const).flatMap((name) => {
    const value = parameters.get(name);
    return value === null ? [] : [[name, value]];
  });
  const outcome = outcomes.find((each) => each === parameters.get("outcome"));
  return { ...Object.fromEntries(given), ...(outcome === undefined ? {} : { outcome }) };
}

/** The address follows the time window after this many ms without a movement. */
const settledMs = 350;

/**
 * The time window of a run. It starts at the moment in the address, or else at the chosen operation, or else at the
 * violation. It follows the address when a link changes it, and the address follows the reader's movements.
 */
function useTimeWindow(history: History, parameters: URLSearchParams, focus: Focus | undefined): TimeWindow {
  const { spanNs } = history.read;
  const [window] = useState(() => new TimeWindow(spanNs));
  const written = useRef<string | undefined>(undefined);
  const moment = parameters.get("from") === null ? "" : `${parameters.get("from")} ${parameters.get("to")}`;
  const event = parameters.get("event");
  const hasOpened = useRef(false);
  useEffect(() => window.grow(spanNs), [spanNs]);
  useEffect(() => {
    if (moment === "" || moment === written.current) return;
    written.current = moment;
    const [from, to] = moment.split(" ").map((seconds) => Number(seconds) * 1e9) as [number, number];
    if (to > from) window.glideTo(from, to);
  }, [moment]);
  useEffect(() => {
    const isOpening = !hasOpened.current;
    hasOpened.current = true;
    const row = event === null ? -1 : history.rowInvokedAt(Number(event));
    if (moment !== "" && (isOpening || row === -1)) return;
    const { start, end } = history.operations;
    const around = row === -1 ? focus : periodAround([start[row]!, end[row]!]);
    const isSeen = row !== -1 && end[row]! >= window.from && start[row]! <= window.to;
    if (around !== undefined && (isOpening || !isSeen)) window.glideTo(around.from, around.to);
  }, [event, parameters.get("verdict")]);
  useEffect(() => {
    let timer = 0;
    const write = (): void => {
      const [from, to] = [window.from, window.to].map((ns) => (ns / 1e9).toFixed(6)) as [string, string];
      written.current = `${from} ${to}`;
      setParameters({ from, to });
    };
    const end = window.follow(() => {
      clearTimeout(timer);
      timer = setTimeout(write, settledMs) as unknown as number;
    });
    return () => {
      clearTimeout(timer);
      end();
    };
  }, [window]);
  return window;
}
