import { type Event, faultEvents } from "../../model/history/index.ts";
import type { ServerDisk, ServerName } from "../../model/index.ts";
import type { ReadServerLog } from "../server-logs/index.ts";
import { type LogClock, logClock } from "../server-logs/log-clock.ts";

/** What is known besides the findings. With less evidence, fewer findings get a cause. */
export interface CauseEvidence {
  /** The history, with its faults. */
  readonly events?: readonly Event[] | undefined;
  /** The logs of ZooKeeper's own servers. They name the releases, and show most triggers. */
  readonly logs?: readonly ReadServerLog[] | undefined;
  /** The history's time 0 on the clock of the logs, in ms. */
  readonly zeroMs?: number | undefined;
  readonly disks?: readonly ServerDisk[] | undefined;
  /** The release of servers whose logs do not name it. */
  readonly release?: string | undefined;
  /** The ids of defects that this build has fixed, whatever its release says. */
  readonly fixed?: readonly string[] | undefined;
  /**
   * True for zabcheck's embedded servers. They share no code with ZooKeeper, so nothing resembles its
   * defects.
   */
  readonly isEmbedded?: boolean | undefined;
  /** The observers that may learn from any follower, as with observer masters. */
  readonly relayed?: readonly ServerName[] | undefined;
}

/** Answers questions about the evidence. Times are in ns of the history's time, and infinite for "never". */
export class Facts {
  readonly events: readonly Event[];
  readonly faults: ReturnType<typeof faultEvents>;
  readonly logs: readonly ReadServerLog[];
  readonly disks: readonly ServerDisk[];
  readonly relayed: readonly ServerName[];
  readonly fixed: readonly string[];
  readonly clock: LogClock;
  readonly #release: string | undefined;

  constructor({
    events = [],
    logs = [],
    zeroMs = 0,
    disks = [],
    release,
    relayed = [],
    fixed = [],
  }: CauseEvidence) {
    this.events = events;
    this.faults = faultEvents(events);
    this.logs = logs;
    this.disks = disks;
    this.relayed = relayed;
    this.fixed = fixed;
    this.clock = logClock(events, zeroMs);
    this.#release = release;
  }

  /** The releases that these servers ran, or else those of the ensemble; empty if nothing names them. */
  releases(servers: readonly ServerName[]): readonly string[] {
    const ofServers = this.logs
      .filter(({ server }) => servers.includes(server))
      .flatMap(({ releases }) => releases);
    if (ofServers.length > 0) return [...new Set(ofServers)];
    const ofEnsemble = this.logs.flatMap(({ releases }) => releases);
    if (ofEnsemble.length > 0) return [...new Set(ofEnsemble)];
    return this.#release === undefined ? [] : [this.#release];
  }

  /** The first moment from `timeNs` on at which the server leads. */
  leadsFrom(server: ServerName, timeNs: number): number {
    const roleChanges = this.#eventsOf(server).filter(
      ({ kind }) => kind === "leads" || kind === "looks for a leader" || kind === "starts",
    );
    for (const [index, change] of roleChanges.entries()) {
      const endNs = roleChanges[index + 1]?.timeNs ?? Infinity;
      if (change.kind === "leads" && endNs > timeNs) {
        // A leader synchronizes its followers before it logs that it has a quorum. So its term counts from
        // the previous change.
        const start = roleChanges[index - 1] ?? change;
        return Math.max(timeNs, start.timeNs ?? timeNs);
      }
    }
    return Infinity;
  }

  /** When the server last looked for a leader before `timeNs`; `timeNs` itself if its log does not say. */
  startOfTerm(server: ServerName, timeNs: number): number {
    const found = this.#eventsOf(server).findLast(
      (event) => event.kind === "looks for a leader" && event.timeNs! <= timeNs,
    );
    return found?.timeNs ?? timeNs;
  }

  /** When the server next starts, or looks for a leader, after `timeNs`. */
  next(kind: "starts" | "looks for a leader", server: ServerName, timeNs: number): number {
    const found = this.#eventsOf(server).find(
      (event) => event.kind === kind && (event.timeNs ?? timeNs) > timeNs,
    );
    return found?.timeNs ?? Infinity;
  }

  /**
   * True if the server leads, or is synchronized by a leader, after `timeNs`; or if its log cannot tell when.
   */
  joinsAfter(server: ServerName, timeNs: number): boolean {
    return this.#eventsOf(server).some(
      (event) =>
        ["leads", "DIFF", "TRUNC", "SNAP"].includes(event.kind) && (event.timeNs ?? Infinity) > timeNs,
    );
  }

  /** When the server next gets an empty disk. It then fetches everything from its leader. */
  nextWipe(server: ServerName, timeNs: number): number {
    const found = this.faults.find(
      ({ repair, time }) => repair?.server === server && repair.isEmptied && time > timeNs,
    );
    return found?.time ?? Infinity;
  }

  /** The events in a server's log. A time is undefined if the clock cannot place it in the history. */
  #eventsOf(server: ServerName): readonly { readonly kind: string; readonly timeNs: number | undefined }[] {
    const events = this.logs.find((log) => log.server === server)?.events ?? [];
    return events.map(({ kind, timeMs }) => ({ kind, timeNs: this.clock(server, timeMs) }));
  }
}
