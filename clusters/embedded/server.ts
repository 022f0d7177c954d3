import { type ZnodeServer, type ZnodeTree, serverName } from "../../model/index.ts";
import type { ServerRole } from "../cluster.ts";
import type { LogDamage } from "../../model/fault.ts";
import type { ServerName } from "../../model/server-names.ts";
import { ClientConnection, type ToClient, type ToServer } from "./client-connection.ts";
import { ClientService, type ServingProcess } from "./client-service.ts";
import { type ElectingServer, FastLeaderElection } from "./election.ts";
import type { Host } from "./event-queue.ts";
import { Follower } from "./follower.ts";
import { Leader } from "./leader.ts";
import type { Learner, LearnerProcess } from "./learner.ts";
import type { LearnerLink, LinkEnd } from "./learner-link.ts";
import type { Synchronization } from "./learner-sync.ts";
import type { LeaderRequest, LinkMessage, Notification } from "./messages.ts";
import { durations, type Pipe } from "./network.ts";
import { Observer } from "./observer.ts";
import type { ServerVariant, EnsembleSettings, Timing } from "./options.ts";
import type { CounterName, CountSurvivors } from "./replica.ts";
import type { Random } from "../../model/random.ts";
import type { TracedAction, TracedName } from "./trace.ts";
import type { VirtualClock } from "./virtual-clock.ts";
import { ZabState, type HistoryEntry, type ServerId } from "./zab-state.ts";

/** The tree is saved after this many transactions, so that a restart need not replay everything. */
const snapshotEvery = 20_000;
const notesMax = 10_000;

/** The parts of an ensemble that a server uses. */
export interface ServerContext {
  readonly clock: VirtualClock;
  readonly settings: EnsembleSettings;
  readonly servers: readonly EmbeddedServer[];
  /**
   * Tries to connect a learner to its leader. Success calls `caller.onConnected` later; failure is silent.
   */
  dial(from: EmbeddedServer, to: ServerId, caller: Learner): void;
  /** Sends an election's datagram, which may be lost. */
  notify(from: ServerId, to: ServerId, notification: Notification): void;
  passwordOf(session: string): string;
  /** True if a listener for steps is registered. */
  readonly tracing: boolean;
  traceStep(action: TracedAction): void;
}

/** The condition of a server's disk and clocks. */
export interface ServerConditions {
  readonly disk: "well" | "failing";
  /** The additional duration of an fsync. */
  readonly slowDiskMs: number;
  /** How far the wall clock is ahead. */
  readonly clockOffsetMs: number;
  /** The rate of the server's own timers; 1 is correct. */
  readonly clockRate: number;
}

const goodConditions: ServerConditions = { disk: "well", slowDiskMs: 0, clockOffsetMs: 0, clockRate: 1 };

/**
 * How a process ends. `killed`: its system keeps what was written. `power`: everything that was not synced is
 * lost. `disk`: the disk fails.
 */
export type Crash = "killed" | "power" | "disk";

const crashNotes: Readonly<Record<Crash, string>> = {
  killed: "is killed",
  power: "loses its power",
  disk: "ends: its log cannot be written",
};

/**
 * The life of a server's process. While it is `starting`, it reads its disk and has no open ports.
 *
 *     never-started ── boot ──> starting ── after a delay ──> listening
 *                                ^    │                           │
 *                           boot │    v crash                     │ crash
 *                                crashed <────────────────────────┘
 */
type ProcessState = "never-started" | "starting" | "listening" | "crashed";

/** A saved tree, which contains the first `applied` transactions of the history. */
interface SavedTree {
  readonly tree: ZnodeTree;
  readonly applied: number;
}

/**
 * One server: a process with a disk. The disk (`zab`'s epochs and history, and the newest snapshot) survives
 * a crash. Everything else is lost.
 *
 * A listening server is in an election, or it has a Leader or a Learner. `lead` and `follow` end the
 * election, and `lookForLeader` returns to it.
 *
 * The election, the roles and the service for clients are classes of their own. This one routes messages to
 * them, and owns what they share: the clocks, the disk and the tree. `zab.history` is the transaction log.
 * Its first `zab.lastCommitted` entries are committed, and its first `#appliedCount` entries are in the tree.
 *
 * A *variant* is a bug that is seeded on purpose, to show that the checkers find it.
 */
export class EmbeddedServer implements LearnerProcess, LinkEnd, ElectingServer, ServingProcess {
  readonly id: ServerId;
  readonly name: ServerName;
  readonly host: Host;
  readonly zab: ZabState = new ZabState();
  readonly service: ClientService;
  readonly settings: EnsembleSettings;
  readonly voters: readonly ServerId[];
  /** A log of what happened, in virtual time, for `collect`. */
  readonly notes: string[] = [];
  readonly counts: Record<CounterName, number> = { DIFF: 0, TRUNC: 0, SNAP: 0, election: 0 };
  readonly #ensemble: ServerContext;
  readonly #random: Random;
  readonly #election: FastLeaderElection;
  readonly #fsyncTime: () => number;
  #process: ProcessState = "never-started";
  /** At most one of these two roles exists at a time. */
  #leader: Leader | undefined;
  #learner: Learner | undefined;
  #tree: ZnodeServer<ClientConnection>;
  /** The number of transactions from the history that are in the tree. */
  #appliedCount = 0;
  #snapshot: SavedTree | undefined;
  #halfTicks = 0;
  /**
   * Matters only if the server `skipsSync`: the number of transactions that are really on disk. `#writeBack`
   * raises it from time to time, and `#dropUnwritten` cuts the history back to it.
   */
  #durableCount = 0;
  /** How many syncs a fault has failed or delayed. */
  diskFaultHits = 0;
  #conditions: ServerConditions = goodConditions;
  /** The server's monotonic clock showed `ns` at `sinceNs`, and has run at its rate since then. */
  #monotonicClock = { ns: 0, sinceNs: 0 };
  /**
   * Why the process cannot start; undefined if it can. `disk` lasts from a failed sync until the disk is well
   * again. `log` lasts from a flipped byte in the log until `repairLog`.
   */
  #bootFailure: "disk" | "log" | undefined;

  constructor(ensemble: ServerContext, id: ServerId, random: Random) {
    this.id = id;
    this.name = serverName(id + 1);
    this.host = { name: this.name, incarnation: 0, paused: false, backlog: [], eventNs: 0, freeNs: 0 };
    this.settings = ensemble.settings;
    this.voters = Array.from({ length: this.settings.voters }, (_, voter) => voter);
    this.#ensemble = ensemble;
    this.#random = random;
    this.#election = new FastLeaderElection(this);
    this.service = new ClientService(this);
    this.#tree = this.service.makeTree();
    this.#fsyncTime = durations(random.fork("disk"), this.timing.fsyncUs, this.timing.slowShare);
  }

  get timing(): Timing {
    return this.settings.timing;
  }

  get variant(): ServerVariant | undefined {
    return this.settings.variant;
  }

  get tree(): ZnodeServer<ClientConnection> {
    return this.#tree;
  }

  get appliedCount(): number {
    return this.#appliedCount;
  }

  /** True if the process exists. It listens a little later. */
  get isUp(): boolean {
    return this.#process === "starting" || this.#process === "listening";
  }

  get listens(): boolean {
    return this.#process === "listening";
  }

  get leader(): Leader | undefined {
    return this.#leader;
  }

  /** The connection with this server's leader. */
  get link(): LearnerLink | undefined {
    return this.#learner?.link;
  }

  /** The role that the server reports. A paused or dead server does not answer. */
  get role(): ServerRole {
    if (!this.isUp || this.host.paused || !this.service.serving) return "none";
    if (this.#leader !== undefined) return this.settings.voters === 1 ? "standalone" : "leader";
    return this.isVoter(this.id) ? "follower" : "observer";
  }

  now(): number {
    return this.#ensemble.clock.now();
  }

  /** The server's wall clock, in ms since 1970. */
  wallMs(): number {
    return this.settings.epochMs + Math.floor(this.now() / 1e6) + this.#conditions.clockOffsetMs;
  }

  /** The server's monotonic clock in ns, which decides when sessions expire. */
  localNs(): number {
    return this.#monotonicClock.ns + (this.now() - this.#monotonicClock.sinceNs) * this.#conditions.clockRate;
  }

  get conditions(): ServerConditions {
    return this.#conditions;
  }

  setConditions(conditions: ServerConditions): void {
    // The clock is read at its old rate first, so that a new rate does not make it jump.
    this.#monotonicClock = { ns: this.localNs(), sinceNs: this.now() };
    this.#conditions = conditions;
    if (conditions.disk === "well" && this.#bootFailure === "disk") this.#bootFailure = undefined;
  }

  /** True from a crash until the next boot. */
  get hasCrashed(): boolean {
    return this.#process === "crashed";
  }

  /** True if the process would start. */
  get canBoot(): boolean {
    return this.#bootFailure === undefined;
  }

  isVoter(id: ServerId): boolean {
    return id >= 0 && id < this.settings.voters;
  }

  isQuorum(count: number): boolean {
    return count * 2 > this.settings.voters;
  }

  nameOf(id: ServerId): ServerName {
    return this.#ensemble.servers[id]!.name;
  }

  passwordOf(session: string): string {
    return this.#ensemble.passwordOf(session);
  }

  /** Calls `done` after a delay on the server's own clock, unless the server crashes first. */
  after(ms: number, done: () => void): void {
    const delayNs = Math.round((ms * 1e6) / this.#conditions.clockRate);
    this.#ensemble.clock.schedule(delayNs, { fire: done }, this.host);
  }

  /**
   * Calls `done` when everything that was written is on disk. If the disk fails, the server exits. Differs:
   * ZooKeeper returns to the election in the same process, and continues its log after the hole
   * (ZOOKEEPER-4882).
   */
  fsync(done: () => void): void {
    const fire = (): void => {
      if (this.#conditions.disk === "well") return done();
      this.diskFaultHits++;
      this.crash("disk");
    };
    const slowNs = this.#conditions.slowDiskMs * 1e6;
    if (slowNs > 0) this.diskFaultHits++;
    this.#ensemble.clock.schedule(this.#fsyncTime() + slowNs, { fire }, this.host);
  }

  /** Only with a variant: the server does not wait for the disk. */
  get skipsSync(): boolean {
    return this.variant === "ack-before-log" || this.variant === "unsynced-log";
  }

  /** Reports a step of the model by its name. */
  traceStep(name: TracedName, first: ServerId, second?: ServerId): void {
    if (!this.#ensemble.tracing) return;
    this.#ensemble.traceStep(second === undefined ? [name, first] : [name, first, second]);
  }

  note(text: string): void {
    if (this.notes.length < notesMax) this.notes.push(`${(this.now() / 1e9).toFixed(6)} ${text}`);
  }

  count(what: CounterName): void {
    this.counts[what]++;
  }

  // ---- the life of the process

  boot(): void {
    this.#process = "starting";
    this.note("starts");
    this.#restoreSnapshot();
    this.after(this.#random.between(this.timing.bootMs, this.timing.bootMs * 2), () => {
      this.#process = "listening";
      this.#halfTick();
      this.lookForLeader("started");
    });
    if (this.skipsSync) this.#writeBack();
  }

  /** The process ends. The beginning of a write in progress may be on disk, except after a power cut. */
  crash(how: Crash = "killed"): void {
    if (!this.isUp) return;
    this.#process = "crashed";
    this.note(crashNotes[how]);
    if (how === "disk") this.#bootFailure = "disk";

    const countSurvivors: CountSurvivors = (transactions) =>
      how === "killed" ? this.#random.between(0, transactions) : 0;
    this.#leader?.crash(countSurvivors);
    this.#learner?.crash(countSurvivors);
    this.#leader = undefined;
    this.#learner = undefined;

    // The timers of the old process must not fire in the next one.
    this.host.incarnation++;
    this.host.backlog = [];
    this.#election.forget();
    this.service.stop("the server was killed");
    // With `unsynced-log`, the operating system has the writes, so only a power cut loses them.
    if (this.variant === "ack-before-log" || how === "power") this.#dropUnwritten();

    // The disk does not say what was committed, so the next process has to learn that again.
    this.#becomeLooking();
    this.zab.lastCommitted = 0;
    this.#appliedCount = 0;
    this.#tree = this.service.makeTree();
    this.traceStep("leaves", this.id);
  }

  /**
   * Damages the log of a server that is not running. `torn`: the last transaction is lost. `flipped`: the
   * server notices the damage when it starts, and exits. `repairLog` undoes it.
   */
  damageLog(damage: LogDamage): void {
    if (this.isUp) throw new Error(`${this.name} is up`);
    if (damage === "flipped") this.#bootFailure = "log";
    // A copy, because others may have captured the log.
    else this.zab.history = this.zab.history.slice(0, -1);
    this.#durableCount = Math.min(this.#durableCount, this.zab.history.length);
    this.note(`finds its log ${damage}`);
  }

  repairLog(): void {
    if (this.#bootFailure === "log") this.#bootFailure = undefined;
  }

  // ---- roles

  /** Returns to the election. */
  lookForLeader(reason: string): void {
    this.note(`looks for a leader: ${reason}`);
    this.service.stop(`${this.name} has no leader`);
    this.#leader = undefined;
    this.#learner = undefined;
    if (this.variant === "ack-before-log") this.#dropUnwritten();
    this.#becomeLooking();
    if (this.settings.voters === 1 && this.isVoter(this.id)) this.lead();
    else this.#election.start();
  }

  lead(): void {
    this.#election.stop();
    this.zab.role = "LEADING";
    this.zab.zabState = "DISCOVERY";
    this.#leader = new Leader(this);
    this.note("was elected");
    if (this.settings.voters === 1) this.#leader.leadAlone();
  }

  follow(leader: ServerId): void {
    this.#election.stop();
    this.zab.role = "FOLLOWING";
    this.zab.zabState = "DISCOVERY";
    this.#learner = this.isVoter(this.id) ? new Follower(this, leader) : new Observer(this, leader);
  }

  /** A learner wants to connect. Returns false if the leader refuses. */
  accepts(link: LearnerLink): boolean {
    if (this.#leader === undefined) return false;
    if (!this.isVoter(link.learner.id)) return this.#leader.acceptObserver(link);
    this.#leader.accept(link);
    return true;
  }

  receiveFromLearner(link: LearnerLink, message: LinkMessage): void {
    if (link.leaderOpen) this.#leader?.receive(link, message);
  }

  receiveFromLeader(link: LearnerLink, message: LinkMessage): void {
    if (link.learnerOpen) this.#learner?.receive(message);
  }

  resetFromLeader(link: LearnerLink): void {
    if (link.learnerOpen && this.link === link) this.#learner?.shutdown("its connection was reset");
  }

  resetFromLearner(link: LearnerLink): void {
    if (link.leaderOpen) this.#leader?.resetFrom(link);
  }

  linkBreaks(link: LearnerLink): void {
    if (this.link === link) this.#learner?.linkBreaks();
  }

  receiveNotification(notification: Notification): void {
    if (this.listens) this.#election.receive(notification);
  }

  notify(to: ServerId, notification: Notification): void {
    this.#ensemble.notify(this.id, to, notification);
  }

  dial(leader: ServerId, caller: Learner): void {
    this.#ensemble.dial(this, leader, caller);
  }

  // ---- the tree

  /** Adopts another history. The transactions that were applied must be a prefix of it. */
  adopt(history: HistoryEntry[]): void {
    if (history === this.zab.history) return;
    // Servers share their entries as objects. If the last applied one is in its place, so are those before
    // it.
    const lastApplied = this.#appliedCount === 0 ? undefined : this.zab.history[this.#appliedCount - 1];
    const losesApplied = lastApplied !== undefined && history[this.#appliedCount - 1] !== lastApplied;
    if (losesApplied) this.#discardTree();
    this.zab.history = history;
    this.zab.lastCommitted = Math.min(this.zab.lastCommitted, history.length);
    this.#durableCount = history.length;
  }

  /** Takes the tree of a SNAP if it is newer than this server's. */
  restore({ tree, applied }: Extract<Synchronization, { kind: "SNAP" }>): void {
    if (applied <= this.#appliedCount) return;
    this.#tree.restore(tree);
    this.#appliedCount = applied;
  }

  /** Applies all committed transactions, and answers the clients of this server. */
  applyCommitted(): void {
    const { history, lastCommitted } = this.zab;
    while (this.#appliedCount < lastCommitted) {
      const transaction = history[this.#appliedCount++]!;
      const { header, body, origin } = transaction;
      if (origin?.server === this.id) this.service.beforeApply(origin.request);
      const response = this.#tree.apply(header, body);
      this.#leader?.onApplied(transaction);
      if (origin !== undefined && origin.server === this.id) this.service.onApplied(origin.request, response);
      // This ends the session's connection, so it must come after the reply to closeSession.
      if (body.type === "closeSession") this.service.onSessionClosed(header.session);
    }
    if (this.#appliedCount - (this.#snapshot?.applied ?? 0) >= snapshotEvery) this.#takeSnapshot();
  }

  // ---- clients

  acceptClient(toClient: Pipe<ToClient>): ClientConnection {
    const connection = new ClientConnection(toClient);
    this.service.accept(connection);
    return connection;
  }

  receiveFromClient(connection: ClientConnection, message: ToServer): void {
    this.service.receive(connection, message);
  }

  /** Sends a request to the leader. It is lost if there is none. */
  submit(request: LeaderRequest): void {
    if (this.#leader !== undefined) this.#leader.submit(request);
    else this.link?.toLeader.send({ type: "REQUEST", request });
  }

  /** Asks the leader whether a session is alive. Its answer reaches `service.onRevalidated` with `token`. */
  revalidate(session: string, token: object): void {
    if (this.#leader !== undefined) {
      this.service.onRevalidated(token, this.#leader.revalidate(session, this.id));
    } else this.link?.toLeader.send({ type: "REVALIDATE", session, token });
  }

  #becomeLooking(): void {
    this.zab.role = "LOOKING";
    this.zab.zabState = "ELECTION";
  }

  /** As in ZooKeeper, a leader acts twice in each tick. A learner acts once. */
  #halfTick(): void {
    this.after(this.timing.tickMs / 2, () => this.#halfTick());
    this.#leader?.halfTick();
    if (this.#halfTicks++ % 2 === 0) this.#learner?.tick();
  }

  #takeSnapshot(): void {
    const copy = this.service.makeTree();
    copy.restore(this.#tree.tree);
    this.#snapshot = { tree: copy.tree, applied: this.#appliedCount };
  }

  #restoreSnapshot(): void {
    // If the log has lost its end, the snapshot may be ahead of it. The tree is then rebuilt from the log.
    if (this.#snapshot === undefined || this.#snapshot.applied > this.zab.history.length) return;
    this.#tree.restore(this.#snapshot.tree);
    this.#appliedCount = this.#snapshot.applied;
  }

  /** Reached only with a variant: the applied transactions are no longer a prefix of the history. */
  #discardTree(): void {
    if (this.variant === undefined) throw new Error(`${this.name}: a committed transaction is gone`);
    this.#snapshot = undefined;
    this.#tree = this.service.makeTree();
    this.#appliedCount = 0;
    this.zab.lastCommitted = 0;
  }

  /** Only with a variant: transactions that are not on disk yet are lost. */
  #dropUnwritten(): void {
    const { zab } = this;
    if (!this.skipsSync || this.#durableCount >= zab.history.length) return;
    zab.history = zab.history.slice(0, this.#durableCount);
    if (this.#appliedCount > this.#durableCount) this.#discardTree();
    zab.lastCommitted = Math.min(zab.lastCommitted, this.#durableCount);
  }

  /** Only with a variant: the operating system writes the unsynced log to the disk from time to time. */
  #writeBack(): void {
    this.#durableCount = this.zab.history.length;
    this.after(this.timing.writeBackMs, () => this.#writeBack());
  }
}
