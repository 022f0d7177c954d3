import { leadershipIn, probedTenures } from "../../../../checkers/histories/applications/index.ts";
import { type Event, nameOfProcess } from "../../../../model/history/index.ts";
import { applicationPlanOf, nameOfNode } from "../../../../model/history/index.ts";
import { isWaiting, lastSeenNs, tenuresIn } from "../../../../model/recipes/index.ts";
import {
  type JoinedLink,
  describeFault,
  faultIntervals,
  joinLinks,
  lettersIn,
  withServerNames,
} from "../../../text/fault-intervals.ts";
import type { History } from "../history/history.ts";

/**
 * A row above the operations: faults, what servers did, which clients believed that they led. Times are ns
 * since the run's start.
 */
export interface Band {
  readonly label: string;
  /** For the roles of a client: its name. */
  readonly client?: string;
  readonly spans: readonly Span[];
  readonly moments: readonly { readonly at: number; readonly label: string }[];
}

/** A message between two servers. */
export interface Arrow {
  readonly timeNs: number;
  /** The labels of bands. */
  readonly from: string;
  readonly to: string;
  readonly type?: string;
  readonly zxid?: number;
  readonly label: string;
}

/** A period within a band. */
export interface Span {
  readonly from: number;
  readonly to: number;
  readonly label: string;
  /** The name of a variable, such as "--kill". */
  readonly colour: string;
  /** For a server's span: what it did, and in which epoch. */
  readonly state?: string;
  readonly epoch?: number | undefined;
  /** For a fault: the links between servers that it affects. */
  readonly links?: readonly JoinedLink[];
  /** True if the operations below are shaded for this period. */
  readonly isShading?: true;
}

/**
 * The faults of a run. A step of a written schedule calls a server by a letter, as in "kill L". Its label
 * gets the real name from `servers`: "kill s2".
 */
export function faultBands(
  events: readonly Event[],
  originNs: number,
  spanNs: number,
  servers: readonly string[] = [],
): readonly Band[] {
  const letters = lettersIn(events, servers);
  const spans = faultIntervals(events, originNs + spanNs).map(
    ({ family, label: step, links = [], startNs, endNs }): Span => {
      const label = describeFault({ label: withServerNames(step, letters), links });
      // A family's colour is the CSS variable of its name. A history may have any text as a family.
      const colour = /^[a-z][a-z-]{0,30}$/.test(family) ? `--${family}` : "--fault";
      return {
        from: startNs - originNs,
        to: endNs - originNs,
        label,
        colour,
        links: joinLinks(links),
        isShading: true,
      };
    },
  );
  return inRows("faults", spans);
}

/**
 * What Jepsen's nemesis did. As in its own plots, "stop-X" ends "start-X". Other names, such as "kill" and
 * then "start", have no rule, and are only moments.
 */
export function nemesisBands(events: readonly Event[], originNs: number): readonly Band[] {
  const moments = events
    .filter(({ process }) => process === "nemesis")
    .map(({ f, time }) => ({ at: time - originNs, label: f }));
  const starts = new Map<string, number>();
  const spans: Span[] = [];
  for (const { at, label } of moments) {
    const start = label.replace(/\bstop\b/, "start");
    const from = starts.get(start);
    // Each operation is recorded twice: as it begins, and as it ends.
    if (start === label) starts.set(label, from ?? at);
    else if (starts.delete(start))
      spans.push({ from: from!, to: at, label: start, colour: "--fault", isShading: true });
  }
  spans.sort((a, b) => a.from - b.from);
  return moments.length === 0 ? [] : [...inRows("faults", spans), { label: "nemesis", spans: [], moments }];
}

/** A period in which a client waited to lead or to lock. `f` is the operation, such as "lead". */
type Wait = {
  readonly process: Event["process"];
  readonly f: string;
  readonly from: number;
  readonly to: number;
};

function recordedWaits({ operations, functions, processes }: History): readonly Wait[] {
  const waits: Wait[] = [];
  for (let row = 0; row < operations.count; row++) {
    const f = functions.at(operations.f(row));
    const from = operations.start(row);
    const to = operations.end(row);
    if (isWaiting(f)) waits.push({ process: processes.at(operations.process(row)), f, from, to });
  }
  return waits;
}

/** Implied events are not in the table of operations, so this pairs their invocations and completions. */
function impliedWaits(implied: readonly Event[], originNs: number): readonly Wait[] {
  const waits: Wait[] = [];
  const waitingSince = new Map<Event["process"], number>();
  for (const { process, type, f, time } of implied.filter((event) => isWaiting(event.f))) {
    const at = time - originNs;
    if (type === "invoke") waitingSince.set(process, at);
    else waits.push({ process, f, from: waitingSince.get(process) ?? at, to: at });
  }
  return waits;
}

/**
 * A row for each client of an election or a lock: when it waits, and when it leads or holds. The traffic of
 * an application records neither; `implied` has the events that were inferred from its requests.
 */
export function roleBands(history: History, implied: readonly Event[] = []): readonly Band[] {
  const { others, originNs, spanNs } = history.read;
  // A tenure is a period in which one client claims to lead or to hold the lock.
  const ofClients = tenuresIn([...others, ...implied]).filter(
    ({ process }) => nameOfNode(process) === undefined,
  );
  const probed = new Set([...probedTenures(others).values()].flat());
  const tenures = [...ofClients, ...probed];
  if (tenures.length === 0) return [];
  const waits = [...recordedWaits(history), ...impliedWaits(implied, originNs)];
  const role = waits.some(({ f }) => f !== "lead") ? "holds the lock" : "leads";
  const spans = waits.map(({ process, from, to }) => {
    const client = nameOfProcess(process);
    return { client, row: client, from, to, label: `${client} waits`, colour: "--looks" };
  });
  for (const tenure of tenures) {
    const { process, begin, end, key } = tenure;
    const isProbed = probed.has(tenure);
    const client = nameOfProcess(process);
    const endNs = isProbed ? Math.max(begin.time, lastSeenNs(tenure)) : end?.time;
    const to = endNs === undefined ? spanNs : endNs - originNs;
    const label = `${client} ${!isProbed ? role : key === undefined ? "leads" : `holds ${key}`}`;
    const row = isProbed && key !== undefined ? `${client}: ${key}` : client;
    spans.push({ client, row, from: begin.time - originNs, to, label, colour: "--leads" });
  }
  spans.sort((a, b) => a.client.localeCompare(b.client, "en", { numeric: true }) || a.from - b.from);
  return [...Map.groupBy(spans, ({ row }) => row)].map(([row, own]) => ({
    label: row === own[0]!.client ? `role of ${row}` : row,
    client: own[0]!.client,
    spans: own,
    moments: [],
  }));
}

/** A row for the times in which the probes showed two leaders, or none. */
export function leadershipBands({ read: { others, originNs } }: History): readonly Band[] {
  if (applicationPlanOf(others)?.hasProbe !== true) return [];
  const { overlaps, gaps } = leadershipIn(others);
  const spans = [...overlaps, ...gaps].map(({ fromNs, toNs, nodes, role }): Span => ({
    from: fromNs - originNs,
    to: toNs - originNs,
    label: `${nodes.length === 0 ? "no leader" : `${nodes.join(" and ")} both lead`}${role === undefined ? "" : ` (${role})`}`,
    colour: nodes.length === 0 ? "--looks" : "--violated",
  }));
  return inRows(
    "leaders",
    spans.sort((a, b) => a.from - b.from),
  );
}

/**
 * Puts each span into the first row that is free, so that none covers another one. The spans must be in the
 * order of their starts.
 */
function inRows(label: string, spans: readonly Span[]): readonly Band[] {
  const rows: { until: number; readonly spans: Span[] }[] = [];
  for (const span of spans) {
    let row = rows.find(({ until }) => until <= span.from);
    if (row === undefined) {
      row = { until: 0, spans: [] };
      rows.push(row);
    }
    row.until = span.to;
    row.spans.push(span);
  }
  return rows.map(({ spans }, index) => ({ label: index === 0 ? label : "", spans, moments: [] }));
}
