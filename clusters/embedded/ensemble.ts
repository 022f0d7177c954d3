import type { Learner } from "./learner.ts";
import { LearnerLink, type SeeMessage } from "./learner-link.ts";
import type { Notification } from "./messages.ts";
import { durations, Route } from "./network.ts";
import type { EnsembleSettings } from "./options.ts";
import { Random } from "../../model/random.ts";
import { EmbeddedServer, type ServerContext } from "./server.ts";
import type { TracedAction } from "./trace.ts";
import { VirtualClock } from "./virtual-clock.ts";
import type { ServerId } from "./zab-state.ts";

/** The servers of one ensemble and the network between them. */
export class EmbeddedEnsemble implements ServerContext {
  readonly clock: VirtualClock = new VirtualClock();
  readonly settings: EnsembleSettings;
  readonly servers: readonly EmbeddedServer[];
  /** Draws the travel time of one message between a client and a server, in ns. */
  readonly clientLatency: () => number;
  /** The links between leaders and learners, for tests. `#addLink` drops those that are fully closed. */
  readonly links: Set<LearnerLink> = new Set();
  /** A link gets this listener when it is made, so set it before the start. */
  onMessage: SeeMessage | undefined;
  /** By sender, then by receiver. */
  readonly #routes: readonly (readonly Route[])[];
  /** Draws the travel time of one message between two servers, in ns. */
  readonly #serverLatency: () => number;
  /** The passwords of sessions are derived from it, so all servers know them without storing them. */
  readonly #secret: string;
  #onSteps: ((steps: readonly TracedAction[]) => void) | undefined;
  /** The steps of the protocol that `#onSteps` has not been given yet. */
  #steps: TracedAction[] = [];

  constructor(settings: EnsembleSettings, seed: number | string) {
    this.settings = settings;
    const random = new Random(seed);
    const { serverLatencyUs, clientLatencyUs, slowShare, retransmitMs } = settings.timing;
    this.#secret = random.fork("passwords").hex(16);
    this.#serverLatency = durations(random.fork("network"), serverLatencyUs, slowShare);
    this.clientLatency = durations(random.fork("clients"), clientLatencyUs, slowShare);
    const ids = Array.from({ length: settings.voters + settings.observers }, (_, id) => id);
    const retransmissions = random.fork("retransmissions");
    this.#routes = ids.map(() => ids.map(() => new Route(this.clock, retransmissions, retransmitMs)));
    this.servers = ids.map((id) => new EmbeddedServer(this, id, random.fork(`server ${id}`)));
  }

  /** The network from one server to another. */
  readonly route = (from: ServerId, to: ServerId): Route => this.#routes[from]?.[to] as Route;

  /** Tries once to connect a learner to the leader `to`. A failure is silent, and the caller tries again. */
  dial(from: EmbeddedServer, to: ServerId, caller: Learner): void {
    const leader = this.servers[to]!;
    const toLeader = this.route(from.id, to);
    const toLearner = this.route(to, from.id);
    const connect = (): void => {
      // A handshake needs both directions, and a caller that is still waiting for it.
      if (toLeader.isClosed || toLearner.isClosed || !caller.dialling) return;
      const link = new LearnerLink(
        this.clock,
        leader,
        from,
        { toLeader, toLearner },
        this.#serverLatency,
        this.onMessage,
      );
      if (!leader.accepts(link)) return;
      this.#addLink(link);
      caller.onConnected(link);
    };
    const extraNs = toLeader.extraNs() + toLearner.extraNs();
    this.clock.schedule(this.#serverLatency() + extraNs, { fire: connect }, leader.host);
  }

  /** Sends an election's datagram. It is lost if the route is closed on arrival, and waits if it is held. */
  notify(from: ServerId, to: ServerId, notification: Notification): void {
    const server = this.servers[to]!;
    const route = this.route(from, to);
    const extraNs = route.extraNsOfDatagram();
    const isLost = extraNs === undefined;
    if (isLost) return;
    const arrive = (): void => {
      if (route.holds(["NOTIFICATION"])) route.stall({ fire: arrive });
      else if (!route.isClosed) server.receiveNotification(notification);
    };
    this.clock.schedule(this.#serverLatency() + extraNs, { fire: arrive }, server.host);
  }

  passwordOf(session: string): string {
    return new Random(`${this.#secret}/${session}`).hex(32);
  }

  get tracing(): boolean {
    return this.#onSteps !== undefined;
  }

  traceStep(action: TracedAction): void {
    this.#steps.push(action);
  }

  /** From now on, calls `onSteps` after each event with the steps of the protocol. */
  trace(onSteps: (steps: readonly TracedAction[]) => void): void {
    this.#onSteps = onSteps;
    this.clock.afterEvent = () => this.settleSteps();
  }

  /** Reports the steps since the last call. Code that causes steps outside an event must call this itself. */
  settleSteps(): void {
    if (this.#steps.length === 0) return;
    const steps = this.#steps;
    this.#steps = [];
    this.#onSteps?.(steps);
  }

  #addLink(link: LearnerLink): void {
    for (const old of this.links) if (!old.leaderOpen && !old.learnerOpen) this.links.delete(old);
    this.links.add(link);
  }
}
