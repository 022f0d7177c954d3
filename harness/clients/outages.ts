/*
 * An outage is a period in which some client waits, and no write completes. A client waits while its write is
 * open, and after it has lost its connection. Time in which no client wants anything is not an outage,
 * and neither is an idle phase of the run.
 */
import { isWrite, showsAvailability } from "../../checkers/index.ts";
import { nsPerMs } from "../../checkers/support/time-units.ts";
import { type Event, parseFaultEvent, parseSessionEvent } from "../../model/index.ts";
import { beginsIdle } from "../../model/recipes/index.ts";
import type { WriteOutage } from "../../results/index.ts";
import { isOwnDeparture } from "./departures.ts";

/** The longest outage up to `untilNs`, in the history's time. Undefined if no client tried to write. */
export function longestOutage(events: readonly Event[], untilNs: number): WriteOutage | undefined {
  return meterOf(events, untilNs).longest(untilNs);
}

/** The sum of the outages up to `untilNs`, in ms. */
export function totalOutageMs(events: readonly Event[], untilNs: number): number {
  return meterOf(events, untilNs).totalMs(untilNs);
}

/** The length of the idle phases up to `untilNs`, in ms. */
export function totalIdleMs(events: readonly Event[], untilNs: number): number {
  return meterOf(events, untilNs).idleMs(untilNs);
}

function meterOf(events: readonly Event[], untilNs: number): OutageMeter {
  const meter = new OutageMeter();
  meter.stopAt(untilNs);
  for (const event of events) meter.add(event);
  return meter;
}

/** A shorter wait is the latency of a write, and does not count in a sum of outages. */
const summedFromNs = 1e9;

interface Period {
  readonly fromNs: number;
  readonly untilNs: number;
}

/** Where the meter is within an outage. `sinceNs` is when the outage began. */
type OutageState =
  | { readonly kind: "none" }
  | { readonly kind: "waiting"; readonly sinceNs: number }
  /**
   * A client has reconnected while no write was open. The outage ended there, unless the next write fails.
   */
  | { readonly kind: "reconnected"; readonly sinceNs: number; readonly reconnectedNs: number }
  /** The first write after that reconnection has begun. */
  | {
      readonly kind: "retrying";
      readonly sinceNs: number;
      readonly reconnectedNs: number;
      readonly retriedNs: number;
    };

/**
 * Measures outages in events that arrive one by one. It keeps at most one number for each second.
 *
 * A reconnection ends an outage only tentatively. Take a client that is disconnected at 1 s, reconnects at
 * 3 s and sends a write at 8 s. If the write completes at 9 s, the outages are 1–3 s and 8–9 s. If it gets no
 * response, the outage that began at 1 s continues.
 */
export class OutageMeter {
  readonly #writingProcesses = new Set<Event["process"]>();
  #hasWrites = false;
  /** The beginning of the current idle phase, and the length of the earlier ones. */
  #idleSinceNs: number | undefined;
  #idleNs = 0;
  /** True if a client has lost its connection, and none has connected since. */
  #isCutOff = false;
  /** The sessions that their clients have closed, until their connections end. */
  readonly #closedSessions = new Set<string | undefined>();
  #stoppedNs = Infinity;
  #state: OutageState = { kind: "none" };
  #longest: Period = { fromNs: 0, untilNs: 0 };
  /** By its beginning: the length of each outage that counts in the sum. */
  readonly #lengthsNs = new Map<number, number>();
  /** The ids of the faults that have taken effect and were not undone yet. */
  readonly #activeFaults = new Set<number>();
  /**
   * When the last fault was undone, and the longest outage since then. Undefined if another fault has begun
   * after that.
   */
  #recovery: { readonly healedNs: number; longestNs: number } | undefined;

  /** Clients give up at the end of the workload, so later events say nothing about outages. */
  stopAt(timeNs: number): void {
    this.#stoppedNs = timeNs;
  }

  add(event: Event): void {
    // Faults are followed even after the stop, because the last of them may be undone only then.
    this.#addFaultEvent(event);
    if (event.time > this.#stoppedNs) return;

    const { process, type, time } = event;
    if (event.f === "closeSession" && type === "ok") this.#closedSessions.add(event.session);
    if (!isWrite(event)) this.#addSessionEvent(event);
    else if (type === "invoke") this.#beginWrite(process, time);
    else this.#endWrite(process, event);
    this.#followIdlePhase(event);
  }

  /** Undefined if no client tried to write. */
  longest(nowNs: number): WriteOutage | undefined {
    if (!this.#hasWrites) return undefined;
    this.#measureUntil(nowNs);
    const { fromNs, untilNs } = this.#longest;
    return { ms: Math.round((untilNs - fromNs) / nsPerMs), fromMs: Math.round(fromNs / nsPerMs) };
  }

  /** The sum of the outages of a second or more. */
  totalMs(nowNs: number): number {
    this.#measureUntil(nowNs);
    // An outage that a reconnection has not ended contains the wait for the write after it.
    let totalNs = 0;
    let countedToNs = 0;
    for (const [fromNs, lengthNs] of [...this.#lengthsNs].sort(([a], [b]) => a - b)) {
      totalNs += Math.max(0, fromNs + lengthNs - Math.max(fromNs, countedToNs));
      countedToNs = Math.max(countedToNs, fromNs + lengthNs);
    }
    return Math.round(totalNs / nsPerMs);
  }

  /** The sum of the idle phases. */
  idleMs(nowNs: number): number {
    return Math.round((this.#idleNs + nowNs - (this.#idleSinceNs ?? nowNs)) / nsPerMs);
  }

  /**
   * The longest outage after the end of the last fault, in ms. Undefined unless all faults ended before
   * `nowNs`.
   */
  longestAfterFaultsMs(nowNs: number): number | undefined {
    if (!this.#hasWrites || this.#activeFaults.size > 0) return undefined;
    if (this.#recovery === undefined || this.#recovery.healedNs >= nowNs) return undefined;
    this.#measureUntil(nowNs);
    return Math.round(this.#recovery.longestNs / nsPerMs);
  }

  /** In an idle phase, only a write that is still open waits. */
  #followIdlePhase(event: Event): void {
    const begins = beginsIdle(event);
    if (begins !== undefined) {
      this.#idleNs += event.time - (this.#idleSinceNs ?? event.time);
      this.#idleSinceNs = begins ? event.time : undefined;
    }
    if (this.#idleSinceNs !== undefined && this.#writingProcesses.size === 0) {
      this.#measureUntil(event.time);
      this.#state = { kind: "none" };
    }
    // Clients that have no connection by now begin to wait.
    if (begins === false && this.#state.kind === "none" && this.#isCutOff)
      this.#state = { kind: "waiting", sinceNs: event.time };
  }

  #addFaultEvent(event: Event): void {
    const fault = parseFaultEvent(event);
    if (fault?.action === "apply") this.#recovery = undefined;
    if (fault?.action === "applied") this.#activeFaults.add(fault.id);
    if (fault?.action === "undone") {
      this.#activeFaults.delete(fault.id);
      this.#recovery = { healedNs: event.time, longestNs: 0 };
    }
  }

  #beginWrite(process: Event["process"], timeNs: number): void {
    this.#hasWrites = true;
    this.#writingProcesses.add(process);
    const state = this.#state;
    if (state.kind === "none") this.#state = { kind: "waiting", sinceNs: timeNs };
    if (state.kind === "reconnected") this.#state = { ...state, kind: "retrying", retriedNs: timeNs };
  }

  #endWrite(process: Event["process"], event: Event): void {
    this.#writingProcesses.delete(process);
    if (!showsAvailability(event)) {
      this.#continueOutage();
      return;
    }
    this.#measureUntil(event.time);
    // This write has ended the outage. If another client still waits, the next outage begins right now.
    const isAnotherWriteOpen = this.#writingProcesses.size > 0;
    this.#state = isAnotherWriteOpen ? { kind: "waiting", sinceNs: event.time } : { kind: "none" };
  }

  #addSessionEvent(event: Event): void {
    const session = parseSessionEvent(event);
    if (session?.f === "connect") this.#connect(event.time);
    if (session?.f !== "disconnect") return;
    // A relay does not know why an application's connection has ended.
    const wasClosed = this.#closedSessions.delete(session.session);
    if (!wasClosed && !isOwnDeparture(session.reason)) this.#loseConnection(event.time);
  }

  #connect(timeNs: number): void {
    this.#isCutOff = false;
    // While a write is open, its client still waits, so a reconnection ends nothing.
    if (this.#state.kind !== "waiting" || this.#writingProcesses.size > 0) return;
    this.#state = { ...this.#state, kind: "reconnected", reconnectedNs: timeNs };
  }

  #loseConnection(timeNs: number): void {
    this.#isCutOff = true;
    if (this.#state.kind === "waiting" || this.#state.kind === "retrying") {
      this.#continueOutage();
      return;
    }
    // No client was waiting, so an earlier outage is over, and a new one begins.
    this.#measureUntil(timeNs);
    this.#state = { kind: "waiting", sinceNs: timeNs };
  }

  /** If there was a reconnection, it has not helped, so it does not end the outage. */
  #continueOutage(): void {
    if (this.#state.kind !== "none") this.#state = { kind: "waiting", sinceNs: this.#state.sinceNs };
  }

  /** Records the current outage up to now, without the idle time between a reconnection and its retry. */
  #measureUntil(nowNs: number): void {
    const state = this.#state;
    if (state.kind === "none") return;
    this.#record({ fromNs: state.sinceNs, untilNs: state.kind === "waiting" ? nowNs : state.reconnectedNs });
    if (state.kind === "retrying") this.#record({ fromNs: state.retriedNs, untilNs: nowNs });
  }

  /** It does no harm to record the same outage again. */
  #record({ fromNs, untilNs }: Period): void {
    if (untilNs - fromNs > this.#longest.untilNs - this.#longest.fromNs) this.#longest = { fromNs, untilNs };
    if (untilNs - fromNs >= summedFromNs) this.#lengthsNs.set(fromNs, untilNs - fromNs);

    const recovery = this.#recovery;
    if (recovery === undefined) return;
    const afterFaultsNs = untilNs - Math.max(fromNs, recovery.healedNs);
    recovery.longestNs = Math.max(recovery.longestNs, afterFaultsNs);
  }
}
