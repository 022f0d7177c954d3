import {
  type EnsembleTimeouts,
  type Event,
  type Fault,
  type FaultEvent,
  type Link,
  type ServerName,
  epochOf,
  linksOf,
  parseFaultEvent,
  parseServerFact,
  parseServiceFact,
  serversOf,
  silences,
  traitsOf,
} from "../../../../model/index.ts";
import { nsPerMs } from "../../../support/time-units.ts";
import type { Span } from "./spans.ts";
import { isWrite, showsAvailability } from "./write-waits.ts";

/** The state of the faults and the processes between two of their changes. */
export interface Situation extends Span {
  readonly since: Event;
  /** The servers that listen, and have no fault of their own. */
  readonly fit: ReadonlySet<ServerName>;
  /** The servers that are dead, frozen, or still starting. */
  readonly silent: ReadonlySet<ServerName>;
  /** The links with a fault, by `linkName`. A severed link carries nothing. */
  readonly faultyLinks: ReadonlyMap<string, "severed" | "impaired">;
  /** For links that had a fault: when TCP and the election have tried them again at the latest. */
  readonly retriedAtNs: ReadonlyMap<string, number>;
  /** The leader, if it is known, and its epoch has lasted from before this situation until after it. */
  readonly lastingLeader: ServerName | undefined;
}

export function linkName([from, to]: Link): string {
  return `${from} ${to}`;
}

/** Linux retransmits at least this often (TCP_RTO_MAX). An election's longest interval is shorter. */
const backoffMaxNs = 120e9;

/** The situations of a history, from its event `timeouts` on. */
export function situationsIn(events: readonly Event[], timeouts: EnsembleTimeouts): readonly Situation[] {
  const state = new EnsembleState(timeouts);
  const changes = events.flatMap((event) => (state.take(event) ? state.snapshot(event) : []));
  const endNs = events.at(-1)?.time ?? 0;
  return changes.map(({ epoch, ...change }, at) => {
    const untilNs = changes[at + 1]?.since.time ?? endNs;
    const lastingLeader = state.leaderIfLasting(epoch, untilNs);
    return { ...change, fromNs: change.since.time, untilNs, lastingLeader };
  });
}

type Snapshot = Omit<Situation, keyof Span | "lastingLeader"> & { readonly epoch: number };

/** A fault of a link, or several with gaps that were too short for a retransmission. */
interface LinkTrouble {
  readonly link: Link;
  readonly sinceNs: number;
  readonly healedNs: number;
}

interface ActiveFault {
  readonly fault: Fault;
  /** The servers that still have it. Those at the ends of a link have no fault of their own. */
  readonly servers: Set<ServerName>;
  /** Before that, it may have taken effect, or not. */
  isInForce: boolean;
  isBeingUndone: boolean;
}

class EnsembleState {
  readonly #timeouts: EnsembleTimeouts;
  readonly #faults = new Map<number, ActiveFault>();
  readonly #down = new Set<ServerName>();
  readonly #troubles = new Map<string, LinkTrouble>();
  readonly #leaders = new Map<number, ServerName>();
  #epoch = 0;
  /** When each epoch, and each server, has last answered a write. */
  readonly #epochWritesNs = new Map<number, number>();
  readonly #serverWritesNs = new Map<ServerName, number>();

  constructor(timeouts: EnsembleTimeouts) {
    this.#timeouts = timeouts;
  }

  /** True if the event begins a new situation. */
  take(event: Event): boolean {
    if (isWrite(event) && showsAvailability(event)) this.#noteWrite(event);
    const role = parseServerFact(event);
    if (role?.f === "role" && role.role === "leader") this.#leaders.set(epochOf(role.lastZxid), role.server);

    const fact = parseServiceFact(event);
    if (fact?.f === "down") this.#down.add(fact.server);
    if (fact?.f === "listens") this.#noteListening(fact.server);
    if (fact !== undefined) return fact.f === "timeouts" || fact.f === "down" || fact.f === "listens";

    const change = parseFaultEvent(event);
    return change !== undefined && this.#changeFault(change, event.time);
  }

  #noteWrite({ server, zxid = 0, time }: Event): void {
    this.#epoch = Math.max(this.#epoch, epochOf(zxid));
    this.#epochWritesNs.set(epochOf(zxid), time);
    if (server !== undefined) this.#serverWritesNs.set(server, time);
  }

  /** The undo of a power cut or a disk fault lasts until the servers serve, so it hides their election. */
  #noteListening(server: ServerName): void {
    this.#down.delete(server);
    for (const { servers, isBeingUndone } of this.#faults.values()) if (isBeingUndone) servers.delete(server);
  }

  #changeFault({ id, action, fault }: FaultEvent, nowNs: number): boolean {
    if (fault !== undefined) {
      if (onlyRestarts(fault)) return false;
      for (const link of linksOf(fault)) {
        const earlier = this.#troubles.get(linkName(link));
        const sinceNs = earlier !== undefined && this.#lasts(earlier, nowNs) ? earlier.sinceNs : nowNs;
        this.#troubles.set(linkName(link), { link, sinceNs, healedNs: Infinity });
      }
      const servers = new Set(linksOf(fault).length > 0 ? [] : serversOf(fault));
      this.#faults.set(id, { fault, servers, isInForce: false, isBeingUndone: false });
      return true;
    }
    const active = this.#faults.get(id);
    if (active === undefined) return false;
    if (action === "applied") active.isInForce = true;
    if (action === "undo") active.isBeingUndone = true;
    if (action !== "undone" && action !== "skipped") return action === "applied";

    this.#faults.delete(id);
    const stillFaulty = this.#faultyLinks();
    for (const [name, trouble] of this.#troubles) {
      if (trouble.healedNs === Infinity && !stillFaulty.has(name))
        this.#troubles.set(name, { ...trouble, healedNs: nowNs });
    }
    return true;
  }

  /** A link needs no more time once both of its servers have answered a write. */
  #lasts(trouble: LinkTrouble, nowNs: number): boolean {
    const isBack = (server: ServerName): boolean =>
      (this.#serverWritesNs.get(server) ?? 0) > trouble.healedNs;
    return nowNs < this.#retriedAtNs(trouble) && !trouble.link.every(isBack);
  }

  /**
   * Votes wait in TCP's queue, because the election's sockets have no timeout. TCP doubles its interval after
   * each loss, and so does an election that gets no reply. So the next try can be as far away as the trouble
   * has lasted. An attempt to connect that began in that time blocks the next one for `cnxTimeout`.
   */
  #retriedAtNs({ sinceNs, healedNs }: LinkTrouble): number {
    return healedNs + Math.min(healedNs - sinceNs, backoffMaxNs) + this.#timeouts.cnxTimeoutMs * nsPerMs;
  }

  #faultyLinks(): Situation["faultyLinks"] {
    const links = new Map<string, "severed" | "impaired">();
    for (const { fault, isInForce } of this.#faults.values()) {
      const isSevered = isInForce && traitsOf(fault.kind).seversLinks === true;
      for (const name of linksOf(fault).map(linkName))
        if (isSevered || !links.has(name)) links.set(name, isSevered ? "severed" : "impaired");
    }
    return links;
  }

  snapshot(since: Event): Snapshot {
    const fit = new Set(this.#timeouts.servers.filter((server) => !this.#down.has(server)));
    const silent = new Set(this.#down);
    for (const { fault, servers, isInForce } of this.#faults.values()) {
      // While the members change, the history does not say what a quorum is.
      if (traitsOf(fault.kind).hits === "members") fit.clear();
      for (const server of servers) {
        fit.delete(server);
        if (isInForce && silences(fault.kind)) silent.add(server);
      }
    }
    const retriedAtNs = new Map<string, number>();
    for (const [name, trouble] of this.#troubles)
      if (this.#lasts(trouble, since.time)) retriedAtNs.set(name, this.#retriedAtNs(trouble));
    return { since, fit, silent, faultyLinks: this.#faultyLinks(), retriedAtNs, epoch: this.#epoch };
  }

  /** Call it after the last event. */
  leaderIfLasting(epoch: number, untilNs: number): ServerName | undefined {
    return (this.#epochWritesNs.get(epoch) ?? 0) >= untilNs ? this.#leaders.get(epoch) : undefined;
  }
}

/** A rolling restart names all servers, but harms only the one that is down, and the history says which. */
function onlyRestarts({ kind }: Fault): boolean {
  const { hits, process, disk } = traitsOf(kind);
  return hits === "servers" && process === "restarted" && disk === "intact";
}
