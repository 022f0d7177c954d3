import {
  nameOfNode,
  byIndex,
  bystanders,
  EventTable,
  HistoryRules,
  type Event,
  isResponse,
} from "../../../../model/history/index.ts";
import {
  type AuthId,
  type InitialZnode,
  type ServerFact,
  type ZnodeResult,
  authenticate,
  checkReport,
  checkedOperation,
  createsEphemeral,
  noOwner,
  notUnderstood,
  parseInitialZnode,
  parseServerFact,
  parseSessionEvent,
  parseWatchEvent,
  watchesProcess,
} from "../../../../model/sequential/znodes/index.ts";
import { initialZxid } from "../../../support/zxids.ts";
import { isUncheckedRead, findOperationKind, type OperationKind } from "./operation-kinds.ts";
import { ListedEvents, type RecordedEvents } from "../../../verdicts/recorded-events.ts";
import { EnsembleFacts } from "./ensemble-facts.ts";
import { FaultPeriods } from "./fault-periods.ts";
import { CallTable } from "./call-table.ts";
import { ZnodeCall, isUnknownSession, unknownServer } from "./calls.ts";
import { CompletionListsBuilder, listByInvocation } from "./call-lists.ts";
import type { OtherResponse, SessionCall, WatchCall, ZookeeperHistory } from "./zookeeper-history.ts";
import { SortedCursor } from "../../../support/collections.ts";

/**
 * Reads a history of znode operations (model/sequential/znodes/history-form.ts). Ignores other operations.
 * Throws InputError if the history or a value does not have that form.
 */
export function readEvents(events: readonly Event[]): ZookeeperHistory {
  const reader = new CallReader(new ListedEvents(events), EventTable.of(events));
  // forEach is faster here: V8 does not optimise a loop that runs only once, and would create an object for
  // each element.
  events.forEach((event) => reader.addEvent(event));
  return reader.end();
}

/** True for faults, changes of connections and facts. They are few, so they always stay in memory. */
export function isReport({ process, type, f }: Event): boolean {
  if (typeof process === "number" || process === watchesProcess) return false;
  return (
    bystanders.has(process) || (type === "info" && (nameOfNode(process) !== undefined || f === "program"))
  );
}

export class CallReader {
  readonly #events: RecordedEvents;
  readonly #rules: HistoryRules<ZnodeCall | undefined>;
  readonly #table: CallTable;
  #position = -1;
  readonly #completions = new CompletionListsBuilder();
  readonly #calls: ZnodeCall[] = [];
  readonly #watches: WatchCall[] = [];
  readonly #sessions: SessionCall[] = [];
  readonly #attempts: SessionCall[] = [];
  readonly #reports: Event[] = [];
  readonly #facts: ServerFact[] = [];
  readonly #initialZnodes: InitialZnode[] = [];
  readonly #endedByFault = new Map<string, number>();
  readonly #otherOperationCounts = new Map<string, number>();
  readonly #unknownErrorCounts = new Map<string, number>();
  readonly #otherResponses: OtherResponse[] = [];
  /** By process: the index of its last such read. */
  readonly #otherRequests = new Map<Event["process"], number>();
  #firstUnknownRequest: ZookeeperHistory["unknown"];
  readonly #locate: (event: Event) => string;
  readonly #globalSessions = new Set<string>();
  /** The number of invocations, including operations that are not ZooKeeper's. */
  operations = 0;

  /** `table` must have each event before it is added here. `locate` names an event in error messages. */
  constructor(events: RecordedEvents, table: EventTable, locate: (event: Event) => string = byIndex) {
    this.#events = events;
    this.#table = new CallTable(events, table);
    this.#locate = locate;
    this.#rules = new HistoryRules(locate, (event: Event) => this.#createCall(event));
  }

  addEvent(event: Event): void {
    this.#position++;
    // For an invocation, `accept` calls `#createCall` and keeps the result. It returns that call only when it
    // gets the matching completion.
    const call = this.#rules.accept(event);
    if (call === undefined) return this.#takeOtherEvent(event);
    call.complete(event, this.#position, this.#globalSessions);
    this.#noteGlobalSession(call, event);
    this.#completions.add(call);
    if (event.error?.startsWith(notUnderstood) === true) {
      const text = event.error.slice(notUnderstood.length);
      this.#unknownErrorCounts.set(text, (this.#unknownErrorCounts.get(text) ?? 0) + 1);
    }
  }

  /** Only a global session can own a znode. */
  #noteGlobalSession(call: ZnodeCall, { value }: Event): void {
    if (call.outcome !== "ok") return;
    const owner = (value as ZnodeResult).stat?.ephemeralOwner ?? noOwner;
    if (call.createsEphemeral || (call.op === "multi" && createsEphemeral(call.writeRequest)))
      this.#globalSessions.add(call.session);
    else if (owner !== noOwner) this.#globalSessions.add(owner);
  }

  /** Keeps faults, facts, watch events, changes of connections, and the zxids of reads that are no calls. */
  #takeOtherEvent(event: Event): void {
    const { index, f, session = "", server = unknownServer, zxid = initialZxid } = event;
    if (isReport(event)) this.#reports.push(event);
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
    const calls = this.#calls;
    const sessions = this.#sessions;
    // `listByInvocation` reads `syncedSince`, so the reads must be marked first.
    if (calls.some(({ op }) => op === "sync")) markSyncedReads(calls);
    const completions = this.#completions.build();
    const invocations = listByInvocation(calls);
    const facts = new EnsembleFacts(this.#facts, sessions, invocations.writesWithZxid);
    assignIdentities(calls, sessions, facts.identities);
    return {
      ...completions,
      // Without any write, all that the reads show is older than the history.
      floor: calls.some(({ isWrite }) => isWrite) ? completions.floor : Infinity,
      ...invocations,
      // Some recorders count from 1.
      lacksBeginning: this.#table.eventTable.indexAt(0) > 1,
      events: this.#events,
      calls,
      reports: this.#reports,
      watches: this.#watches,
      sessions,
      faults: new FaultPeriods(this.#reports),
      initialZnodes: this.#initialZnodes,
      facts,
      globalSessions: this.#globalSessions,
      endedByFault: this.#endedByFault,
      attempts: this.#attempts,
      otherOperationCounts: this.#otherOperationCounts,
      unknownErrorCounts: this.#unknownErrorCounts,
      otherResponses: this.#otherResponses,
      unknown: this.#firstUnknownRequest,
    };
  }

  #createCall(event: Event): ZnodeCall | undefined {
    this.operations++;
    if (checkedOperation(event) === undefined) {
      this.#noteOther(event);
      return undefined;
    }
    const call = new ZnodeCall(
      event,
      this.#position,
      findOperationKind(event.f) as OperationKind,
      this.#table,
    );

    this.#calls.push(call);
    return call;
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
 * functions note that in the calls, which must be in the order of their invocations.
 */

/** Gives each call the identities that its connection had from its handshake, or had added with addAuth. */
function assignIdentities(
  calls: readonly ZnodeCall[],
  sessions: readonly SessionCall[],
  ofHandshake: readonly AuthId[],
): void {
  // An addAuth without a session may have been that of any.
  const addAuths = calls.filter(({ op }) => op === "addAuth");
  const hasAddAuth = addAuths.length > 0;
  const unnamedAt = addAuths.find(({ session }) => isUnknownSession(session))?.invokedAt ?? Infinity;
  const logins = new Map<string, Login>();
  const sessionEvents = new SortedCursor(sessions, ({ index }) => index);
  for (const call of calls) {
    if (isUnknownSession(call.session)) {
      call.doubtIdentities();
      continue;
    }
    while (sessionEvents.nextKey <= call.invokedAt) {
      const { event, index } = sessionEvents.take();
      const before = logins.get(event.session);
      // A client may send its addAuth before the handshake is answered.
      const isOpen = (before?.lastAddAuth?.completedAt ?? 0) > index;
      if (event.f === "connect") logins.set(event.session, newLogin(event.server, isOpen, ofHandshake));
      else if (event.f === "disconnect" && event.server === before?.server) logins.delete(event.session);
    }
    let login = logins.get(call.session);
    // Without its handshake, a connection may have any logins.
    if (login === undefined || (call.server !== login.server && call.server !== unknownServer)) {
      login = newLogin(call.server, true, ofHandshake);
      logins.set(call.session, login);
    }
    call.identities = login.identities;
    if (login.isOpen || call.completedAt > unnamedAt) call.doubtIdentities();
    if (hasAddAuth) login.sent.push(call);
    if (call.op === "addAuth") addAuth(login, call);
  }
}

/** The authentication of a session's current connection. */
interface Login {
  identities: readonly AuthId[];
  /** True if it may have more identities. */
  isOpen: boolean;
  readonly server: string;
  lastAddAuth?: ZnodeCall;
  /** The requests since then. */
  readonly sent: ZnodeCall[];
}

function newLogin(server: string, isOpen: boolean, identities: readonly AuthId[]): Login {
  return { identities, isOpen, server, sent: [] };
}

function addAuth(login: Login, call: ZnodeCall): void {
  login.lastAddAuth = call;
  // An addAuth overtakes the requests that still wait in the server.
  for (const earlier of login.sent.splice(0))
    if (earlier.completedAt > call.invokedAt) earlier.doubtIdentities();
  const identity = identityAddedBy(call);
  if (identity !== undefined) login.identities = [...login.identities, identity];
  else if (call.outcome === "unknown" || call.outcome === "ok") login.isOpen = true;
}

function identityAddedBy(call: ZnodeCall): AuthId | undefined {
  if (call.op !== "addAuth" || call.outcome !== "ok") return undefined;
  const { scheme, auth, id } = call.request;
  const identity = authenticate(String(scheme), String(auth));
  return identity && { ...identity, id: String(id ?? identity.id) };
}

/** Marks reads that directly follow a sync on the same connection. */
function markSyncedReads(calls: readonly ZnodeCall[]): void {
  const lastSync = new Map<string, ZnodeCall>();
  for (const call of calls) {
    const sync = lastSync.get(call.session);
    if (sync !== undefined && isOnSameConnection(sync, call)) call.syncedSince ??= sync.invokedAt;

    // A sync counts only for the very next call of its session.
    lastSync.delete(call.session);
    if (call.op === "sync" && call.outcome === "ok") lastSync.set(call.session, call);
  }
}

function isOnSameConnection(sync: ZnodeCall, read: ZnodeCall): boolean {
  const areServersKnown = sync.server !== unknownServer && read.server !== unknownServer;
  if (areServersKnown && sync.server !== read.server) return false;

  // A connection answers in order, so a client may send the read before its sync is answered. The two then
  // belong to different processes, and only their servers can show that both used one connection. Otherwise
  // the same process must have sent both.
  const isPipelined = sync.completedAt > read.invokedAt;
  return isPipelined ? areServersKnown : sync.process === read.process;
}
