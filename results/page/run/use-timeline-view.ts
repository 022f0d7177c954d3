import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import type { Verdict } from "../../../checkers/verdicts/verdict.ts";
import { useLoaded } from "../common/loading.tsx";
import { setParameters } from "../common/route.ts";
import { applicationIn } from "./election/counterexample.tsx";
import { periodAround, type Proof } from "./evidence/proof.ts";
import type { History } from "./history/history.ts";
import { type Moment, readMoment, selectedRow } from "./history/moment.ts";
import { type RunFiles, type Servers, useServers } from "./servers/use-servers.ts";
import { type Band, faultBands, leadershipBands, nemesisBands, roleBands } from "./timeline/bands.ts";
import { clientOfEvent, namesOfWorkers, type Grouping, groupings } from "./timeline/groups.ts";
import { arrangeLanes, type Filter, outcomes } from "./timeline/lanes.ts";
import { type Search, useSearch } from "./timeline/search.tsx";
import { type Period, TimeWindow } from "./timeline/time-window.ts";
import type { TimelineView } from "./timeline/timeline.tsx";
import { noRow } from "./history/operations.ts";

/** A run's data, and the parameters of the address. */
export interface RunProps {
  readonly history: History;
  readonly verdicts: readonly Verdict[];
  readonly parameters: URLSearchParams;
  readonly files: RunFiles;
  /** Undefined for a run without incidents. */
  readonly proof: Proof | undefined;
  /** True if the address had a period of its own when the proof was opened, as after the back button. */
  readonly keepsPeriod: boolean;
}

interface RunView extends TimelineView {
  /** Undefined if the clients were not workers of zabcheck. */
  readonly clients: readonly string[] | undefined;
  readonly grouping: Grouping;
  readonly filter: Filter;
  readonly search: Search;
  readonly servers: Servers;
}

const noNumbers: ReadonlyMap<number, number> = new Map();

/** Derives everything that the timeline and its panes show from the run and the address. */
export function useTimelineView(run: RunProps): RunView {
  const { history, proof, parameters, files } = run;
  const { numbers: marked = noNumbers, focus, rowsInView } = proof ?? {};

  const moment = useMemo(() => readMoment(parameters, history, focus), [parameters, history, focus]);
  const selected = selectedRow(parameters, history);
  const { start, end } = history.operations;
  const period = selected === noRow ? focus : periodAround([start(selected), end(selected)]);
  const window = useTimeWindow(history, parameters);
  useMomentInView(window, moment, period, parameters);
  useProofInView(window, run);

  const grouping = groupings.find((name) => name === parameters.get("by")) ?? "process";
  const filter = readFilter(parameters);
  const clients = namesOfWorkers(files.manifest);
  const lanes = useMemo(
    () => arrangeLanes(history, grouping, filter, clients, rowsInView),
    // `filter` is a new object in each render, so its fields are listed instead.
    [history, clients, rowsInView, grouping, filter.process, filter.key, filter.server, filter.outcome],
  );
  const search = useSearch(history, parameters.get("find") ?? "", clients);

  const servers = useServers(files, history);
  const { bands, bandsBelow } = useBands(run, servers, clients);
  const shades = useMemo(
    () => bands.flatMap(({ spans }) => spans.filter(({ isShading }) => isShading)),
    [bands],
  );

  return {
    history,
    marked,
    focus,
    moment,
    selected,
    window,
    grouping,
    filter,
    clients,
    lanes,
    search,
    searchHits: search.searchHits,
    servers,
    messages: servers.messages,
    bands,
    bandsBelow,
    shades,
  };
}

/** More rows of roles than this would push the operations of a proof out of view. */
const rolesAboveMax = 3;

/** The rows around the operations: the faults, the clients' roles, and the servers. */
function useBands(
  { history, verdicts, files, proof }: RunProps,
  servers: Servers,
  clients: readonly string[] | undefined,
): Pick<TimelineView, "bands" | "bandsBelow"> {
  const { read } = history;
  // An application does not record when it leads, so the worker infers these claims from its requests.
  const implied = useLoaded(async () => {
    const application = applicationIn(verdicts);
    return application && history.file.claims(application);
  }, [history]);
  const claims = implied.state === "loaded" ? implied.value : undefined;
  return useMemo(() => {
    const roles = roleBands(history, claims);
    const involved = new Set(proof?.steps.map(({ events }) => clientOfEvent(events.at(-1)!, clients)));
    const isAbove = ({ client = "" }: Band): boolean =>
      involved.size === 0 || roles.length <= rolesAboveMax || involved.has(client);
    const faults = faultBands(read.others, read.originNs, read.spanNs, files.manifest?.cluster.servers);
    return {
      bands: [
        ...faults,
        ...nemesisBands(read.others, read.originNs),
        ...leadershipBands(history),
        ...roles.filter(isAbove),
        ...servers.bands,
      ],
      bandsBelow: roles.filter((band) => !isAbove(band)),
    };
  }, [history, servers, claims, proof]);
}

function readFilter(parameters: URLSearchParams): Filter {
  const filter: { -readonly [name in keyof Filter]: Filter[name] } = {};
  for (const name of ["process", "key", "server"] as const) {
    const value = parameters.get(name);
    if (value !== null) filter[name] = value;
  }
  const outcome = outcomes.find((each) => each === parameters.get("outcome"));
  if (outcome !== undefined) filter.outcome = outcome;
  return filter;
}

/** The address follows the time window after this many ms without a movement. */
const settledMs = 350;

/**
 * The visible period. It follows the address when a link changes that, and the address follows the reader's
 * movements.
 */
function useTimeWindow({ read: { spanNs }, scale }: History, parameters: URLSearchParams): TimeWindow {
  const [window] = useState(() => new TimeWindow(spanNs, scale));
  useEffect(() => window.grow(spanNs), [spanNs]);

  // The last period that this hook wrote or applied, in the form of `inAddress`: "2.500000 3.000000". Without
  // it, each write to the address would move the window again.
  const written = useRef<string | undefined>(undefined);
  const inAddress = `${parameters.get("from")} ${parameters.get("to")}`;
  // From the address, which has seconds, to the window, which has ns.
  useEffect(() => {
    if (!parameters.has("from") || inAddress === written.current) return;
    written.current = inAddress;
    const from = Number(parameters.get("from")) * 1e9;
    const to = Number(parameters.get("to")) * 1e9;
    if (to > from) window.glideTo(from, to);
  }, [inAddress]);

  // From the window to the address, once the movement has stopped.
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined;
    const write = (): void => {
      const from = (window.from / 1e9).toFixed(6);
      const to = (window.to / 1e9).toFixed(6);
      written.current = `${from} ${to}`;
      setParameters({ from, to });
    };
    const end = window.follow(() => {
      clearTimeout(timer);
      timer = setTimeout(write, settledMs);
    });
    return () => {
      clearTimeout(timer);
      end();
    };
  }, [window]);
  return window;
}

/**
 * Moves the window when a moment outside it is selected. `period` surrounds the selected operation, or else
 * the violation.
 */
function useMomentInView(
  window: TimeWindow,
  { kind, timeNs }: Moment,
  period: Period | undefined,
  parameters: URLSearchParams,
): void {
  const hasOpened = useRef(false);
  useEffect(() => {
    const isOpening = !hasOpened.current;
    hasOpened.current = true;
    const isVisible = timeNs >= window.from && timeNs <= window.to;
    // A page opens with the whole run, in which every moment is visible. It still zooms to the moment, unless
    // the link has a period of its own.
    const staysInPlace = isOpening ? parameters.has("from") : isVisible;
    if (staysInPlace || kind === "end") return;

    if (period !== undefined && (kind === "operation" || kind === "violation")) {
      window.glideTo(period.from, period.to);
    } else {
      const halfNs = (window.to - window.from) / 2;
      window.glideTo(timeNs - halfNs, timeNs + halfNs);
    }
  }, [timeNs]);
}

/** Zooms to the evidence that the reader opens. */
function useProofInView(window: TimeWindow, { proof, keepsPeriod }: RunProps): void {
  const shown = useRef(proof);
  useEffect(() => {
    if (proof === shown.current) return;
    shown.current = proof;
    if (proof?.focus !== undefined && !keepsPeriod) window.glideTo(proof.focus.from, proof.focus.to);
  }, [proof]);
}
