import {
  byIndex,
  type EventHead,
  HistoryRules,
  type Event,
  faultsProcess,
  isResponse,
} from "../../../../model/history/index.ts";
import {
  type AuthId,
  type ClientRequest,
  type InitialZnode,
  type ServerFact,
  authenticate,
  checkReport,
  checkedOperation,
  createsEphemeral,
  noOwner,
  parseInitialZnode,
  parseServerFact,
  parseSessionEvent,
  parseWatchEvent,
} from "../../../../model/sequential/znodes/index.ts";
import { initialZxid } from "../../../support/zxids.ts";
import { isUncheckedRead, findOperationKind, type OperationKind } from "./operation-kinds.ts";
import { ListedEvents, type RecordedEvents } from "../../../verdicts/recorded-events.ts";
import { EnsembleFacts } from "./ensemble-facts.ts";
import { FaultPeriods } from "./fault-periods.ts";
import { SeenPaths, Step, isUnknownSession, unknownServer } from "./steps.ts";
import { CompletionListsBuilder, listByInvocation } from "./step-lists.ts";
import type { OtherResponse, SessionStep, WatchStep, ZookeeperHistory } from "./zookeeper-history.ts";
import { SortedCursor } from "../../../support/collections.ts";

/**
 * Reads a history of znode operations (model/sequential/znodes/history-form.ts). Ignores other operations.
 * Throws InputError if the history or a value does not have that form.
 */
export function readEvents(events: readonly Event[]): ZookeeperHistory {
  const reader = new StepReader(new ListedEvents(events));
  // forEach is faster here: V8 does not optimise a loop that runs only once, and would create an object for
  // each element.
  events.forEach((event) => reader.addEvent(event));
  return reader.end();
}

export class StepReader {
  readonly #events: RecordedEvents;
  readonly #rules: HistoryRules<Step | undefined>;
  readonly #paths = new SeenPaths();
  readonly #completions = new CompletionListsBuilder();
  readonly #steps: Step[] = [];
  readonly #watches: WatchStep[] = [];
  readonly #sessions: SessionStep[] = [];
  readonly #attempts: SessionStep[] = [];
  readonly #faultEvents: Event[] = [];
  readonly #facts: ServerFact[] = [];
  readonly #initialZnodes: InitialZnode[] = [];
  readonly #endedByFault = new Map<string, number>();
  readonly #otherOperationCounts = new Map<string, number>();
  readonly #otherResponses: OtherResponse[] = [];
  /** By process: the index of its last such read. */
  readonly #otherRequests = new Map<Event["process"], number>();
  #firstUnknownRequest: ZookeeperHistory["unknown"];
  readonly #locate: (event: EventHead) => string;
  readonly #ops = new Set<ClientRequest["op"]>();
  readonly #globalSessions = new Set<string>();
  #firstIndex: number | undefined;
  /** The number of invocations, including operations that are not ZooKeeper's. */
  operations = 0;

  /** `locate` names an event in error messages. */
  constructor(events: RecordedEvents, locate: (event: EventHead) => string = byIndex) {
    this.#events = events;
    this.#locate = locate;
    this.#rules = new HistoryRules(locate, (event: Event) => this.#createStep(event));
  }

  addEvent(event: Event): void {
    this.#firstIndex ??= event.index;
    // For an invocation, `accept` calls `#createStep` and keeps the result. It returns that step only when it
    // gets the matching completion.
    const step = this.#rules.accept(event);
    if (step === undefined) return this.#takeOtherEvent(event);
    step.complete(event, this.#paths, this.#globalSessions);
    this.#noteGlobalSession(step);
    this.#completions.add(step);
  }

  /** Only a global session can own a znode. */
  #noteGlobalSession(step: Step): void {
    if (step.outcome !== "ok") return;
    if (step.createsEphemeral || (step.op === "multi" && createsEphemeral(step.writeRequest)))
      this.#globalSessions.add(step.session);
    else if (step.stat !== undefined && step.stat.ephemeralOwner !== noOwner)
      this.#globalSessions.add(step.stat.ephemeralOwner);
  }

  /** Keeps faults, facts, watch events, changes of connections, and the zxids of reads that are no steps. */
  #takeOtherEvent(event: Event): void {
    const { index, f, session = "", server = unknownServer, zxid = initialZxid } = event;
    if (event.process === faultsProcess) this.#faultEvents.push(event);
    checkReport(event);
    if (f === "session-ended") this.#endedByFault.set(String(event.value), index);
    const fact = parseServerFact(event);
    if (fact !== undefined) this.#facts.push(fact);
    const znode = parseInitialZnode(event);
    if (znode !== undefined) this.#initialZnodes.push(znode);
    const watch = parseWatchEvent(event);
    if (watch !== undefined) this.#watches.push({ ...watch, index, server });

    const sessionEvent = parseSessionEvent(event);
    const isOnlyAttempt = sessionEvent?.f === "connect-failed" || sessionEvent?.f === "wrong-password";
    if (sessionEvent !== undefined)
      (isOnlyAttempt ? this.#attempts : this.#sessions).push({ index, event: sessionEvent });

    if (!isUncheckedRead(f)) return;
    if (event.type === "invoke") this.#otherRequests.set(event.process, index);
    if (zxid > initialZxid && isResponse(event)) {
      const invokedAt = this.#otherRequests.get(event.process)!;
      this.#otherResponses.push({ index, invokedAt, f, path: "", session, server, zxid });
    }
  }

  end(): ZookeeperHistory {
    const steps = this.#steps;
    const sessions = this.#sessions;
    // `listByInvocation` reads `syncedSince`, so the reads must be marked first.
    if (this.#ops.has("sync")) markSyncedReads(steps);
    const completions = this.#completions.build();
    const invocations = listByInvocation(steps);
    const facts = new EnsembleFacts(this.#facts, sessions, invocations.writesWithZxid);
    assignIdentities(steps, sessions, facts.identities);
    return {
      ...completions,
      // Without any write, all that the reads show is older than the history.
      floor: steps.some(({ isWrite }) => isWrite) ? completions.floor : Infinity,
      ...invocations,
      // Some recorders count from 1.
      lacksBeginning: (this.#firstIndex ?? 0) > 1,
      events: this.#events,
      steps,
      watches: this.#watches,
      sessions,
      faults: new FaultPeriods(this.#faultEvents),
      initialZnodes: this.#initialZnodes,
      facts,
      globalSessions: this.#globalSessions,
      endedByFault: this.#endedByFault,
      attempts: this.#attempts,
      otherOperationCounts: this.#otherOperationCounts,
      otherResponses: this.#otherResponses,
      unknown: this.#firstUnknownRequest,
    };
  }

  #createStep(event: Event): Step | undefined {
    this.operations++;
    if (checkedOperation(event) === undefined) {
      this.#noteOther(event);
      return undefined;
    }
    const step = new Step(event, findOperationKind(event.f) as OperationKind, this.#paths, this.#events);
    this.#ops.add(step.op);
    this.#steps.push(step);
    return step;
  }

  #noteOther(event: Event): void {
    const { f, process, index } = event;
    if (f !== "ping") this.#otherOperationCounts.set(f, (this.#otherOperationCounts.get(f) ?? 0) + 1);
    // Requests belong to numbered processes; what clients do above znodes belongs to named ones.
    if (typeof process !== "number" || isUncheckedRead(f)) return;
    this.#firstUnknownRequest ??= { f, index, place: this.#locate(event) };
  }
}

/*
 * What a request may do or see depends on earlier requests of its connection: addAuth and sync. These
 * functions note that in the steps, which must be in the order of their invocations.
 */

/** Gives each step the identities that its connection had from its handshake, or had added with addAuth. */
function assignIdentities(
  steps: readonly Step[],
  sessions: readonly SessionStep[],
  ofHandshake: readonly AuthId[],
): void {
  // An addAuth without a session may have been that of any.
  const unnamedAt =
    steps.find(({ op, session }) => op === "addAuth" && isUnknownSession(session))?.invokedAt ?? Infinity;
  const logins = new Map<string, Login>();
  const sessionEvents = new SortedCursor(sessions, ({ index }) => index);
  for (const step of steps) {
    if (isUnknownSession(step.session)) {
      step.mayHaveMoreIdentities = true;
      continue;
    }
    while (sessionEvents.nextKey <= step.invokedAt) {
      const { event, index } = sessionEvents.take();
      const before = logins.get(event.session);
      // A client may send its addAuth before the handshake is answered.
      const isOpen = (before?.lastAddAuth?.completedAt ?? 0) > index;
      if (event.f === "connect") logins.set(event.session, newLogin(event.server, isOpen, ofHandshake));
      else if (event.f === "disconnect" && event.server === before?.server) logins.delete(event.session);
    }
    let login = logins.get(step.session);
    // Without its handshake, a connection may have any logins.
    if (login === undefined || (step.server !== login.server && step.server !== unknownServer)) {
      login = newLogin(step.server, true, ofHandshake);
      logins.set(step.session, login);
    }
    step.identities = login.identities;
    step.mayHaveMoreIdentities = login.isOpen || step.completedAt > unnamedAt;
    login.sent.push(step);
    if (step.op === "addAuth") addAuth(login, step);
  }
}

/** The authentication of a session's current connection. */
interface Login {
  identities: readonly AuthId[];
  /** True if it may have more identities. */
  isOpen: boolean;
  readonly server: string;
  lastAddAuth?: Step;
  /** The requests since then. */
  readonly sent: Step[];
}

function newLogin(server: string, isOpen: boolean, identities: readonly AuthId[]): Login {
  return { identities, isOpen, server, sent: [] };
}

function addAuth(login: Login, step: Step): void {
  login.lastAddAuth = step;
  // An addAuth overtakes the requests that still wait in the server.
  for (const earlier of login.sent.splice(0))
    if (earlier.completedAt > step.invokedAt) earlier.mayHaveMoreIdentities = true;
  const identity = identityAddedBy(step);
  if (identity !== undefined) login.identities = [...login.identities, identity];
  else if (step.outcome === "unknown" || step.outcome === "ok") login.isOpen = true;
}

function identityAddedBy(step: Step): AuthId | undefined {
  if (step.op !== "addAuth" || step.outcome !== "ok") return undefined;
  const { scheme, auth, id } = step.request;
  const identity = authenticate(String(scheme), String(auth));
  return identity && { ...identity, id: String(id ?? identity.id) };
}

/** Marks reads that directly follow a sync on the same connection. */
function markSyncedReads(steps: readonly Step[]): void {
  const lastSync = new Map<string, Step>();
  for (const step of steps) {
    const sync = lastSync.get(step.session);
    if (sync !== undefined && isOnSameConnection(sync, step)) step.syncedSince ??= sync.invokedAt;

    // A sync counts only for the very next step of its session.
    lastSync.delete(step.session);
    if (step.op === "sync" && step.outcome === "ok") lastSync.set(step.session, step);
  }
}

function isOnSameConnection(sync: Step, read: Step): boolean {
  const areServersKnown = sync.server !== unknownServer && read.server !== unknownServer;
  if (areServersKnown && sync.server !== read.server) return false;

  // A connection answers in order, so a client may send the read before its sync is answered. The two then
  // belong to different processes, and only their servers can show that both used one connection. Otherwise
  // the same process must have sent both.
  const isPipelined = sync.completedAt > read.invokedAt;
  return isPipelined ? areServersKnown : sync.process === read.process;
}
