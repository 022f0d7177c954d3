import type { ServerEventKind } from "../../checkers/index.ts";
import { faultsProcess } from "../../model/history/index.ts";
import {
  pairOperations,
  parseSessionEvent,
  parseWatchEvent,
  type Event,
  fieldsOf,
  faultEvents,
  parseFaultEvent,
} from "../../model/index.ts";
import {
  faultIntervals,
  faultLabel,
  type EffectName,
  type FaultEvidence,
  type FaultInterval,
  type FaultOutcome,
} from "../../results/index.ts";
import { isOwnDeparture } from "../clients/departures.ts";
import { type Schedule, faultsIn } from "../faults/schedule.ts";

/*
 * Collects evidence that each fault has disturbed the ensemble, because a run that passes under harmless
 * faults says little. Effects are assigned by time alone: an election, a lost connection or a slow response
 * counts for every fault in whose *window* it falls.
 */

/** A server's event, with its time on the history's clock. */
export interface PlacedServerEvent {
  readonly kind: ServerEventKind;
  readonly timeNs: number;
}

/**
 * An event this soon after a fault was undone still counts as its effect, unless the next fault has begun.
 */
const aftermathNs = 2e9;

/**
 * A response is slow if it took this many times as long as responses without faults. A fault has an effect if
 * a tenth of the responses are slow.
 */
const slowFactor = 3;
const slowQuantile = 0.9;

/** The time during which events count as effects of one fault, and their counts. */
interface Window {
  readonly interval: FaultInterval;
  readonly endNs: number;
  readonly effects: Map<EffectName, number>;
}

/**
 * For each fault of the schedule: the state of the ensemble when it began, and what happened while it was in
 * force.
 */
export function faultEvidence(
  events: readonly Event[],
  schedule: Schedule,
  serverEvents: readonly PlacedServerEvent[],
): readonly FaultEvidence[] {
  const windows = windowsOf(faultIntervals(events));
  countServerEvents(windows, serverEvents);
  countHistoryEvents(windows, events);
  countSlowResponses(windows, events);
  const outcomes = faultOutcomes(events);
  const pending = pendingAtFaults(events);
  return faultsIn(schedule).map(({ id, family, plan }): FaultEvidence => {
    const window = windows.get(id);
    return {
      id,
      family,
      label: window?.interval.label ?? faultLabel({ family, plan }),
      outcome: "not reached",
      ...outcomes.get(id),
      ...(window === undefined ? {} : { fromMs: Math.round(window.interval.startNs / 1e6) }),
      operationsInFlight: pending.get(id)?.operations ?? 0,
      watchesPending: pending.get(id)?.watches ?? 0,
      effects: Object.fromEntries(window?.effects ?? []),
    };
  });
}

/** From the beginning of each fault until shortly after its end, or until the next fault begins. */
function windowsOf(intervals: readonly FaultInterval[]): ReadonlyMap<number, Window> {
  return new Map(
    intervals.map((interval) => {
      const next = intervals.filter(({ startNs }) => startNs >= interval.endNs).map(({ startNs }) => startNs);
      const endNs = Math.min(interval.endNs + aftermathNs, ...next);
      return [interval.id, { interval, endNs, effects: new Map<EffectName, number>() }];
    }),
  );
}

function countEffect(windows: ReadonlyMap<number, Window>, name: EffectName, timeNs: number): void {
  for (const { interval, endNs, effects } of windows.values()) {
    if (timeNs >= interval.startNs && timeNs <= endNs) effects.set(name, (effects.get(name) ?? 0) + 1);
  }
}

const effectOfServers: { readonly [kind in ServerEventKind]: EffectName | undefined } = {
  starts: "restarts",
  "looks for a leader": undefined,
  follows: undefined,
  observes: undefined,
  leads: "elections",
  "is deposed": "deposed leaders",
  DIFF: "synchronizations",
  TRUNC: "synchronizations",
  SNAP: "synchronizations",
  "keeps truncated transactions in its snapshot": undefined,
  "serves before it has caught up": undefined,
};

function countServerEvents(
  windows: ReadonlyMap<number, Window>,
  serverEvents: readonly PlacedServerEvent[],
): void {
  for (const { kind, timeNs } of serverEvents) {
    const effect = effectOfServers[kind];
    if (effect !== undefined) countEffect(windows, effect, timeNs);
  }
}

function countHistoryEvents(windows: ReadonlyMap<number, Window>, events: readonly Event[]): void {
  for (const event of events) {
    if (isUnanswered(event)) countEffect(windows, "unanswered", event.time);
    else if (isInvoluntaryEnd(event)) countEffect(windows, "disconnections", event.time);
  }
}

/** True if the event ends a request with an unknown outcome. Only requests have numbered processes. */
export function isUnanswered({ process, type }: Event): boolean {
  return typeof process === "number" && type === "info";
}

/** True if the client lost its connection. */
export function isInvoluntaryEnd(event: Event): boolean {
  const session = parseSessionEvent(event);
  return session?.f === "disconnect" && !isOwnDeparture(session.reason);
}

/** Compares responses with those at times without faults. If there are no such times, nothing is counted. */
function countSlowResponses(windows: ReadonlyMap<number, Window>, events: readonly Event[]): void {
  if (windows.size === 0) return;

  const baselineLatencies: number[] = [];
  const samples = [...windows.values()].map((window) => ({ ...window, latencies: [] as number[] }));
  for (const { process, invocation, completion } of pairOperations(events)) {
    const isAnsweredRequest =
      typeof process === "number" && completion !== undefined && completion.type !== "info";
    if (!isAnsweredRequest) continue;
    const latencyNs = completion.time - invocation.time;
    let overlapsFault = false;
    for (const { interval, endNs, latencies } of samples) {
      if (completion.time < interval.startNs || invocation.time > endNs) continue;
      overlapsFault = true;
      latencies.push(latencyNs);
    }
    if (!overlapsFault) baselineLatencies.push(latencyNs);
  }

  const baselineNs = tailLatency(baselineLatencies);
  if (baselineNs === undefined) return;
  const slowNs = slowFactor * baselineNs;
  for (const { effects, latencies } of samples) {
    const tailNs = tailLatency(latencies);
    if (tailNs === undefined || tailNs < slowNs) continue;
    effects.set("slow responses", latencies.filter((latencyNs) => latencyNs >= slowNs).length);
  }
}

function tailLatency(values: readonly number[]): number | undefined {
  const sorted = Float64Array.from(values).sort();
  return sorted[Math.floor(slowQuantile * (sorted.length - 1))];
}

/** The outcome of a fault, with the reason if it had no effect. */
export interface FaultResult {
  readonly outcome: FaultOutcome;
  readonly reason?: string;
}

/** By the fault's position in the schedule. A fault that was not reached has no entry. */
export function faultOutcomes(events: readonly Event[]): ReadonlyMap<number, FaultResult> {
  const outcomes = new Map<number, FaultResult>();
  for (const { id, action, error } of faultEvents(events)) {
    const why = error === undefined ? {} : { reason: error };
    if (action === "applied") outcomes.set(id, { outcome: "applied" });
    else if (action === "skipped" || action === "unfired") outcomes.set(id, { outcome: action, ...why });
    // A fault that could not be undone must have been applied.
    else if (action === "failed" && !outcomes.has(id)) outcomes.set(id, { outcome: "failed", ...why });
  }
  return outcomes;
}

/** The operations in progress when each fault was applied. */
function pendingAtFaults(
  events: readonly Event[],
): ReadonlyMap<number, { readonly operations: number; readonly watches: number }> {
  const pending = new Map<number, { operations: number; watches: number }>();
  const open = new Map<number | string, Event>();
  const watches = new PendingWatches();
  for (const event of events) {
    const { process, type } = event;
    if (typeof process === "number") {
      if (type === "invoke") open.set(process, event);
      else {
        const invocation = open.get(process);
        open.delete(process);
        if (invocation !== undefined) watches.onCompletion(invocation, event);
      }
    } else if (process === faultsProcess) {
      const fault = parseFaultEvent(event);
      if (fault?.action === "apply") pending.set(fault.id, { operations: open.size, watches: watches.size });
    } else watches.onNotification(event);
  }
  return pending;
}

/**
 * One-shot watches that are set and were not triggered yet. They move with their session and end when it
 * expires.
 */
class PendingWatches {
  /** A watch is stored as its kind and its path: `data /a` or `children /a`. */
  readonly #bySession = new Map<string, Set<string>>();

  get size(): number {
    let size = 0;
    for (const paths of this.#bySession.values()) size += paths.size;
    return size;
  }

  onCompletion(invocation: Event, completion: Event): void {
    const { watch, path } = fieldsOf(invocation.value);
    const { session } = completion;
    if (session === undefined) return;
    if (invocation.f === "closeSession" && completion.type === "ok") this.#bySession.delete(session);
    if (watch !== true || typeof path !== "string") return;
    const isSet = completion.type === "ok" || (invocation.f === "exists" && completion.error === "NoNode");
    if (!isSet) return;
    const paths = this.#bySession.get(session) ?? new Set();
    this.#bySession.set(session, paths);
    paths.add(`${invocation.f === "getChildren" ? "children" : "data"} ${path}`);
  }

  onNotification(event: Event): void {
    const fired = parseWatchEvent(event);
    if (fired !== undefined) {
      const paths = this.#bySession.get(fired.session);
      if (fired.type !== "NodeChildrenChanged") paths?.delete(`data ${fired.path}`);
      if (fired.type === "NodeChildrenChanged" || fired.type === "NodeDeleted")
        paths?.delete(`children ${fired.path}`);
    }
    const session = parseSessionEvent(event);
    if (session?.f === "session-expired") this.#bySession.delete(session.session);
  }
}
