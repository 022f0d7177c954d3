/*
 * An outage is a period in which some client waits, and no write completes. A client waits while its write is
 * open, and after it has lost its connection. Time in which no client wants anything is not an outage.
 */
import { type Event, isResponse, parseFaultEvent, parseSessionEvent } from "../../model/index.ts";
import type { WriteOutage } from "../../results/index.ts";
import { isOwnDeparture } from "./departures.ts";

const writes: ReadonlySet<string> = new Set(["create", "delete", "setData", "setACL", "multi"]);

/** Only a leader with a quorum gives these errors, so they show that the ensemble is available. */
const committedErrors: ReadonlySet<string> = new Set(["BadVersion", "NodeExists", "NoNode", "NotEmpty"]);

/** The longest outage up to `untilNs`, in the history's time. Undefined if no client tried to write. */
export function longestOutage(events: readonly Event[], untilNs: number): WriteOutage | undefined {
  const meter = new OutageMeter();
  meter.stopAt(untilNs);
  for (const event of events) meter.add(event);
  return meter.longest(untilNs);
}

interface Period {
  readonly fromNs: number;
  readonly untilNs: number;
}

/**
 * Measures outages in events that arrive one by one. Its memory does not grow with the history.
 *
 * A reconnection ends an outage only tentatively. Take a client that is disconnected at 1 s, reconnects at
 * 3 s and sends a write at 8 s. If the write completes at 9 s, the outages are 1–3 s and 8–9 s. If it gets no
 * response, the outage that began at 1 s continues.
 */
export class OutageMeter {
  readonly #writingProcesses = new Set<number>();
  #hasWrites = false;
  #stoppedNs = Infinity;
  /** The beginning of the current outage. */
  #waitingSinceNs: number | undefined;
  /**
   * When a client reconnected while no write was open. The outage ended there, unless the next write fails.
   */
  #reconnectedNs: number | undefined;
  /** When the first write after that reconnection began. */
  #retriedNs: number | undefined;
  #longest: Period = { fromNs: 0, untilNs: 0 };
  /** The ids of the faults that have taken effect and were not undone yet. */
  readonly #activeFaults = new Set<number>();
  /** The time since a fault was last undone; undefined if another fault has begun after that. */
  #recovery: { readonly healedNs: number; longestNs: number } | undefined;

  /** Clients give up at the end of the workload, so later events say nothing about outages. */
  stopAt(timeNs: number): void {
    this.#stoppedNs = timeNs;
  }

  add(event: Event): void {
    this.#addFaultEvent(event);
    if (event.time > this.#stoppedNs) return;
    if (typeof event.process === "number" && writes.has(event.f)) this.#addWrite(event.process, event);
    else this.#addSessionEvent(event);
  }

  /** Undefined if no client tried to write. */
  longest(nowNs: number): WriteOutage | undefined {
    if (!this.#hasWrites) return undefined;
    this.#measureUntil(nowNs);
    const { fromNs, untilNs } = this.#longest;
    return { ms: Math.round((untilNs - fromNs) / 1e6), fromMs: Math.round(fromNs / 1e6) };
  }

  /**
   * The longest outage after the end of the last fault, in ms. Undefined unless all faults ended before
   * `nowNs`.
   */
  longestAfterFaultsMs(nowNs: number): number | undefined {
    if (!this.#hasWrites || this.#activeFaults.size > 0) return undefined;
    if (this.#recovery === undefined || this.#recovery.healedNs >= nowNs) return undefined;
    this.#measureUntil(nowNs);
    return Math.round(this.#recovery.longestNs / 1e6);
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

  #addWrite(process: number, event: Event): void {
    const { type, time, error = "" } = event;
    if (type === "invoke") {
      this.#hasWrites = true;
      this.#writingProcesses.add(process);
      this.#waitingSinceNs ??= time;
      if (this.#reconnectedNs !== undefined) this.#retriedNs ??= time;
      return;
    }
    this.#writingProcesses.delete(process);
    if (type === "ok" || (isResponse(event) && committedErrors.has(error))) {
      this.#measureUntil(time);
      this.#waitingSinceNs = this.#writingProcesses.size > 0 ? time : undefined;
    }
    this.#forgetReconnection();
  }

  #addSessionEvent(event: Event): void {
    const session = parseSessionEvent(event);
    if (session?.f === "connect" && this.#waitingSinceNs !== undefined && this.#writingProcesses.size === 0)
      this.#reconnectedNs ??= event.time;
    if (session?.f !== "disconnect" || isOwnDeparture(session.reason)) return;
    const wasIdle = this.#reconnectedNs !== undefined && this.#retriedNs === undefined;
    if (wasIdle) this.#measureUntil(event.time);
    if (wasIdle || this.#waitingSinceNs === undefined) this.#waitingSinceNs = event.time;
    this.#forgetReconnection();
  }

  #forgetReconnection(): void {
    this.#reconnectedNs = undefined;
    this.#retriedNs = undefined;
  }

  /** Records the current outage up to now, without the idle time between a reconnection and its retry. */
  #measureUntil(nowNs: number): void {
    if (this.#waitingSinceNs === undefined) return;
    this.#record({ fromNs: this.#waitingSinceNs, untilNs: this.#reconnectedNs ?? nowNs });
    if (this.#retriedNs !== undefined) this.#record({ fromNs: this.#retriedNs, untilNs: nowNs });
  }

  #record({ fromNs, untilNs }: Period): void {
    if (untilNs - fromNs > this.#longest.untilNs - this.#longest.fromNs) this.#longest = { fromNs, untilNs };
    const recovery = this.#recovery;
    if (recovery !== undefined)
      recovery.longestNs = Math.max(recovery.longestNs, untilNs - Math.max(fromNs, recovery.healedNs));
  }
}
