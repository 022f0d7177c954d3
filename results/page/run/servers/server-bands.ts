import {
  describeDetails,
  readServerLines,
  type ServerEvent,
} from "../../../../checkers/servers/server-logs/index.ts";
import { keepsDead, serversOf, silences } from "../../../../model/fault.ts";
import { type Event, faultEvents } from "../../../../model/history/index.ts";
import { epochOf } from "../../../../model/zxid.ts";
import { faultIntervals } from "../../../text/fault-intervals.ts";
import type { Arrow, Band, Span } from "../timeline/bands.ts";
import { type Death, findDeaths, type Signs } from "./deaths.ts";

/** A server's log, and how its clock relates to the run's. */
export interface ServerLogText {
  readonly server: string;
  readonly text: string;
  readonly kind: "embedded" | "zookeeper";
  /** The history's time 0 on the clock of the log, in ms. */
  readonly zeroMs: number;
}

const serverStates = ["leads", "follows", "observes", "looks", "down", "paused"] as const;
type ServerState = (typeof serverStates)[number];

const stateAfter: { readonly [kind in ServerEvent["kind"]]?: ServerState } = {
  leads: "leads",
  follows: "follows",
  observes: "observes",
  "looks for a leader": "looks",
  starts: "looks",
  "is deposed": "looks",
};

const stateLabels: { readonly [state in ServerState]: string } = {
  leads: "leads",
  follows: "follows",
  observes: "observes",
  looks: "looks for a leader",
  down: "is down",
  paused: "is paused",
};

const eventLabels: { readonly [kind in ServerEvent["kind"]]?: string } = {
  DIFF: "synchronized by DIFF",
  TRUNC: "synchronized by TRUNC",
  SNAP: "synchronized by SNAP",
  "is deposed": "deposed as leader",
  "keeps truncated transactions in its snapshot": "kept transactions that its leader had it truncate",
  "serves before it has caught up": "served before it had applied its synchronization",
};

interface TimedEvent extends ServerEvent {
  /** ns since the run's start. */
  readonly timeNs: number;
}

/**
 * What a server did during a run, from its log and from the faults in the history: its role and epoch, how it
 * was synchronized, when it was down, and what its log complains about.
 * Undefined if its log has another format.
 */
export async function serverBand(
  { server, text, kind, zeroMs }: ServerLogText,
  events: readonly Event[],
  { originNs, spanNs }: { readonly originNs: number; readonly spanNs: number },
  signs: Omit<Signs, "kills">,
): Promise<Band | undefined> {
  const log = await readServerLines(text.split(/\r?\n/), { server, kind });
  if (log === undefined) return undefined;
  // From the log's clock to the history's, and from there to the timeline's, which starts at `originNs`.
  const toRunTime = (timeMs: number): number => (timeMs - zeroMs) * 1e6 - originNs;
  const placed = log.events.flatMap((event): readonly TimedEvent[] =>
    event.timeMs === undefined ? [] : [{ ...event, timeNs: toRunTime(event.timeMs) }],
  );
  const complaints = log.complaints.flatMap(({ timeMs, text }) =>
    timeMs === undefined ? [] : [{ at: toRunTime(timeMs), label: text }],
  );
  const moments = [...momentsOf(placed), ...complaints].filter(({ at }) => at >= 0 && at <= spanNs);
  const downtimes = findDowntimes(server, events, originNs, spanNs);
  const kills = downtimes.filter(({ state }) => state === "down");
  const pauses = downtimes.filter(({ state }) => state === "paused");
  return {
    label: server,
    spans: spansOf(placed, findDeaths(log, toRunTime, { ...signs, kills }), pauses, spanNs),
    moments: moments.toSorted((one, other) => one.at - other.at),
  };
}

function momentsOf(events: readonly TimedEvent[]): Band["moments"] {
  return events.flatMap(({ kind, timeNs, ...event }) => {
    const details = describeDetails(event);
    const label = eventLabels[kind];
    if (label === undefined) return [];
    return [{ at: timeNs, label: details === undefined ? label : `${label}, ${details}` }];
  });
}

/** A period in which a fault kept a server from running. */
interface Downtime {
  readonly state: "down" | "paused";
  readonly from: number;
  readonly to: number;
}

/**
 * Each state lasts until the next one begins. So a server is down until its log says that it starts. A pause
 * leaves the role as it is, and overlaps it; see `withPausesApart`.
 */
function spansOf(
  events: readonly TimedEvent[],
  deaths: readonly Death[],
  pauses: readonly Downtime[],
  spanNs: number,
): readonly Span[] {
  const logged = events.flatMap(({ kind, timeNs, epoch }) => {
    const state = stateAfter[kind];
    return state === undefined ? [] : [spanOf(state, timeNs, spanNs, epoch)];
  });
  const down = deaths.map(({ at, reason }) => {
    const span = spanOf("down", at, spanNs);
    return reason === undefined ? span : { ...span, label: `${span.label}: ${reason}` };
  });
  // The sort is stable, so a death follows a role with the same time.
  const changes = [...logged, ...down].toSorted((a, b) => a.from - b.from);
  const spans = changes
    .map((span, i) => ({
      ...span,
      from: Math.max(0, span.from),
      to: Math.min(spanNs, changes[i + 1]?.from ?? spanNs),
    }))
    .filter(({ from, to }) => from < to);
  // A fault can pause a server that is down. That changes nothing.
  let paused = pauses.map(({ from, to }) => spanOf("paused", from, to));
  for (const span of spans.filter(({ state }) => state === "down"))
    paused = paused.flatMap((pause) => subtract(pause, span));
  return [...spans, ...paused];
}

function spanOf(state: ServerState, from: number, to: number, epoch?: number): Span {
  const label = epoch === undefined ? stateLabels[state] : `${stateLabels[state]}, epoch ${epoch}`;
  return { from, to, label, colour: `--${state}`, state, epoch };
}

/** The faults that stopped a server, according to the history. */
function findDowntimes(
  server: string,
  events: readonly Event[],
  originNs: number,
  spanNs: number,
): readonly Downtime[] {
  // Only a fault's event "apply" names its servers, and only its interval has its end. The id connects the
  // two.
  const stateByFaultId = new Map<number, Downtime["state"]>();
  for (const { id, fault } of faultEvents(events)) {
    if (fault !== undefined && silences(fault.kind) && serversOf(fault).includes(server))
      stateByFaultId.set(id, keepsDead(fault.kind) ? "down" : "paused");
  }
  return faultIntervals(events, originNs + spanNs).flatMap(({ id, startNs, endNs }) => {
    const state = stateByFaultId.get(id);
    return state === undefined ? [] : [{ state, from: startNs - originNs, to: endNs - originNs }];
  });
}

/**
 * Names the leader in the spans of followers and observers: the server that led the same epoch. The log of a
 * real server may not name the epoch. Its leader is then the sender of LEADERINFO.
 */
export function withLeaders(bands: readonly Band[], messages: readonly Arrow[]): readonly Band[] {
  const greetings = messages.filter(({ type }) => type === "LEADERINFO");
  const describeLeader = (server: string, span: Span): string | undefined => {
    const leader = bands.find(({ spans }) =>
      spans.some(({ state, epoch }) => state === "leads" && epoch === span.epoch),
    );
    if (leader !== undefined && span.epoch !== undefined) return `${leader.label}, epoch ${span.epoch}`;
    // Spans are cut off at time 0, so a message from before the run counts as sent at 0.
    const last = greetings.findLast(
      ({ to, timeNs }) => to === server && timeNs < span.to && Math.max(0, timeNs) >= span.from,
    );
    return last && `${last.from}, epoch ${epochOf(last.zxid ?? 0)}`;
  };
  const named = (server: string, span: Span): Span => {
    const { state } = span;
    if (state !== "follows" && state !== "observes") return span;
    const term = describeLeader(server, span);
    return term === undefined ? span : { ...span, label: `${stateLabels[state]} ${term}` };
  };
  return bands.map((band) => ({ ...band, spans: band.spans.map((span) => named(band.label, span)) }));
}

/** Cuts the pauses out of a server's roles, so that their labels do not overlap. */
export function withPausesApart(band: Band): Band {
  const pauses = band.spans.filter(({ state }) => state === "paused");
  let roles = band.spans.filter(({ state }) => state !== "paused");
  for (const pause of pauses) roles = roles.flatMap((role) => subtract(role, pause));
  return { ...band, spans: [...roles, ...pauses] };
}

/** The parts of a span before and after another one. */
function subtract(span: Span, other: Span): readonly Span[] {
  const before = { ...span, to: Math.min(span.to, other.from) };
  const after = { ...span, from: Math.max(span.from, other.to) };
  return [before, after].filter(({ from, to }) => from < to);
}
