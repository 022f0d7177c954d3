import { type Event, faultEvents } from "../../../model/history/index.ts";
import { epochOf } from "../../../model/zxid.ts";
import { maxBy } from "../../support/collections.ts";
import type { Finding, AutomaticRepair, ServerDisk, ServerName, Zxid } from "../../../model/index.ts";
import type { ReadServerLog } from "../server-logs/index.ts";
import { type LogClock, logClock } from "../server-logs/log-clock.ts";
import { endOfTime } from "../../support/time-units.ts";

/** What is known besides the findings. With less evidence, fewer findings get a cause. */
export interface CauseEvidence {
  /** The history, with its faults. */
  readonly events?: readonly Event[] | undefined;
  /** The logs of ZooKeeper's own servers. They name the releases, and show most triggers. */
  readonly logs?: readonly ReadServerLog[] | undefined;
  /** The history's time 0 on the clock of the logs, in ms. */
  readonly zeroMs?: number | undefined;
  readonly disks?: readonly ServerDisk[] | undefined;
  /** The run's repairs. The history lacks those that came after its last fault was undone. */
  readonly repairs?: readonly AutomaticRepair[] | undefined;
  /** The release of servers whose logs do not name it. */
  readonly release?: string | undefined;
  /** The ids of defects that this build has fixed, whatever its release says. */
  readonly fixed?: readonly string[] | undefined;
  /** The ids of defects whose patches were asked for, but do not fit this build. */
  readonly unpatchable?: readonly string[] | undefined;
  /**
   * True for zabcheck's embedded servers. They share no code with ZooKeeper, so nothing resembles its
   * defects.
   */
  readonly isEmbedded?: boolean | undefined;
  /** True for a run, whose checks end at the first harmful defect (cutoff.ts). */
  readonly isRun?: boolean | undefined;
}

/** Answers questions about the evidence. Times are in ns of the history's time; "never" is `endOfTime`. */
export class Facts {
  readonly events: readonly Event[];
  readonly faults: ReturnType<typeof faultEvents>;
  readonly logs: readonly ReadServerLog[];
  readonly disks: readonly ServerDisk[];
  readonly fixed: readonly string[];
  readonly unpatchable: readonly string[];
  readonly clock: LogClock;
  readonly #release: string | undefined;
  readonly #repairs: readonly AutomaticRepair[];
  #terms: readonly { server: ServerName; epoch: number | undefined; fromNs: number }[] | undefined;

  constructor(evidence: CauseEvidence) {
    const { events = [], logs = [], zeroMs = 0, disks = [], repairs = [], release, fixed = [] } = evidence;
    this.events = events;
    this.faults = faultEvents(events);
    this.logs = logs;
    this.disks = disks;
    this.fixed = fixed;
    this.unpatchable = evidence.unpatchable ?? [];
    this.clock = logClock(events, zeroMs);
    this.#release = release;
    const recorded = this.faults.flatMap(({ repair }) => repair ?? []);
    this.#repairs = [...recorded, ...repairs];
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

  /** The releases that a server ran from `timeNs` on. Only their defects can follow a trigger then. */
  releasesFrom(server: ServerName, timeNs: number): readonly string[] {
    const replaced = this.logs.find((log) => log.server === server)?.replacedReleases;
    return this.releases([server]).filter(
      (release) => timeNs <= (this.clock(server, replaced?.get(release)) ?? Infinity),
    );
  }

  /** The first moment from `timeNs` on at which the server leads; `endOfTime` if it never does. */
  leadsFrom(server: ServerName, timeNs: number): number {
    const roleChanges = this.#eventsOf(server).filter(
      ({ kind }) => kind === "leads" || kind === "looks for a leader" || kind === "starts",
    );
    for (const [index, change] of roleChanges.entries()) {
      // A role lasts until the next change. If the time of that is unknown, we assume that the role never
      // ends.
      const endNs = roleChanges[index + 1]?.timeNs ?? endOfTime;
      if (change.kind === "leads" && endNs > timeNs) {
        // A leader synchronizes its followers before it logs that it has a quorum. So its term counts from
        // the previous change.
        const start = roleChanges[index - 1] ?? change;
        return Math.max(timeNs, start.timeNs ?? timeNs);
      }
    }
    return endOfTime;
  }

  /** The leader of this zxid's epoch, or else the newest one at that time. Undefined if no log shows one. */
  leaderAt({ zxid, timeNs = endOfTime }: Pick<Finding, "zxid" | "timeNs">): ServerName | undefined {
    this.#terms ??= this.logs.flatMap(({ server, events }) =>
      events
        .filter(({ kind }) => kind === "leads")
        .map(({ epoch, timeMs }) => ({ server, epoch, fromNs: this.clock(server, timeMs) ?? endOfTime })),
    );
    if (zxid !== undefined) return this.#terms.find(({ epoch }) => epoch === epochOf(zxid))?.server;
    return maxBy(
      this.#terms.filter(({ fromNs }) => fromNs < timeNs),
      ({ fromNs }) => fromNs,
    )?.server;
  }

  /** When the server last looked for a leader before `timeNs`; `timeNs` itself if its log does not say. */
  startOfTerm(server: ServerName, timeNs: number): number {
    const elections = this.#timesOf("looks for a leader", server);
    return elections.findLast((electionNs) => electionNs <= timeNs) ?? timeNs;
  }

  next(kind: "starts" | "looks for a leader", server: ServerName, timeNs: number): number {
    return this.#timesOf(kind, server).find((eventNs) => eventNs > timeNs) ?? endOfTime;
  }

  /** When the server first read the snapshot with this zxid; undefined if its log does not say. */
  firstLoad(server: ServerName, zxid: Zxid): number | undefined {
    return this.clock(server, this.logs.find((log) => log.server === server)?.loadedSnapshots?.get(zxid));
  }

  /** When the server next gets an empty disk. It then fetches everything from its leader. */
  nextWipe(server: ServerName, timeNs: number): number {
    const wipes = this.#repairs.filter((repair) => repair.server === server && repair.isEmptied);
    const times = wipes.flatMap((wipe) => wipe.timeNs ?? []);
    return Math.min(endOfTime, ...times.filter((wipeNs) => wipeNs > timeNs));
  }

  #timesOf(kind: string, server: ServerName): readonly number[] {
    const events = this.#eventsOf(server).filter((event) => event.kind === kind);
    return events.map(({ timeNs }) => timeNs).filter((timeNs) => timeNs !== undefined);
  }

  /** The events in a server's log. A time is undefined if the clock cannot place it in the history. */
  #eventsOf(server: ServerName): readonly { readonly kind: string; readonly timeNs: number | undefined }[] {
    const events = this.logs.find((log) => log.server === server)?.events ?? [];
    return events.map(({ kind, timeMs }) => ({ kind, timeNs: this.clock(server, timeMs) }));
  }
}
