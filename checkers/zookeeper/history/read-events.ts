import {
  byIndex,
  type EventHead,
  HistoryRules,
  type Event,
  isResponse,
} from "../../../model/history/index.ts";
import {
  authenticate,
  type AuthId,
  checkedOperation,
  parseSessionEvent,
  parseWatchEvent,
  type ZnodeRequest,
} from "../../../model/sequential/znodes/index.ts";
import { isUncheckedRead, findOperationKind, type OperationKind } from "./operation-kinds.ts";
import { ListedEvents, type RecordedEvents } from "../../recorded-events.ts";
import { SeenPaths } from "./seen-paths.ts";
import { StepListsBuilder } from "./step-lists.ts";
import { superUser, isUnknownSession, Step } from "./steps.ts";
import type { OtherResponse, SessionStep, WatchStep, ZookeeperHistory } from "./zookeeper-history.ts";

/**
 * Reads a history of znode operations (model/sequential/znodes/history-form.ts). Ignores other operations and
 * events, such as faults. Throws InputError if the history or a value does not have that form.
 */
export function readEvents(events: readonly Event[]): ZookeeperHistory {
  const reader = new StepReader(new ListedEvents(events));
  // forEach is faster here: V8 does not optimise a loop that runs only once, and would create an object for
  // each element.
  events.forEach((event) => reader.take(event));
  return reader.end();
}

/** Turns a history's events into steps, one event after the other. A step is a request with its response. */
export class StepReader {
  readonly #events: RecordedEvents;
  readonly #rules: HistoryRules<Step | undefined>;
  readonly #paths = new SeenPaths();
  readonly #lists = new StepListsBuilder();
  readonly #steps: Step[] = [];
  readonly #watches: WatchStep[] = [];
  readonly #sessions: SessionStep[] = [];
  /** The operations that do not become steps: how often each name occurs. */
  readonly #others = new Map<string, number>();
  /** Responses to reads whose results are not checked, but which show a zxid. */
  readonly #otherResponses: OtherResponse[] = [];
  /** The first request that is neither a step nor a known read. */
  #unknown: ZookeeperHistory["unknown"];
  readonly #locate: (event: EventHead) => string;
  readonly #ops = new Set<ZnodeRequest["op"]>();
  /** The number of invocations, including operations that are not ZooKeeper's. */
  operations = 0;

  /** `locate` names an event in error messages. */
  constructor(events: RecordedEvents, locate: (event: EventHead) => string = byIndex) {
    this.#events = events;
    this.#locate = locate;
    this.#rules = new HistoryRules(locate, (event: Event) => this.#createStep(event));
  }

  take(event: Event): void {
    // The rules call `#createStep` for an invocation, and return that step with its completion.
    const step = this.#rules.check(event);
    if (step !== undefined) {
      step.complete(event, this.#paths);
      this.#lists.addCompleted(step);
      return;
    }
    const { index, f, session = "", server = "", zxid = 0 } = event;
    const watch = parseWatchEvent(event);
    const sessionEvent = parseSessionEvent(event);
    if (watch !== undefined) this.#watches.push({ ...watch, index, server });
    const isOnlyAttempt = sessionEvent?.f === "connect-failed" || sessionEvent?.f === "wrong-password";
    if (sessionEvent !== undefined && !isOnlyAttempt) this.#sessions.push({ index, event: sessionEvent });
    if (zxid > 0 && isResponse(event) && isUncheckedRead(f))
      this.#otherResponses.push({ index, f, session, server, zxid });
  }

  end(): ZookeeperHistory {
    const steps = this.#steps;
    const lists = this.#lists;
    const sessions = this.#sessions;
    if (this.#ops.has("sync")) markSyncedReads(steps);
    if (this.#ops.has("addAuth")) assignIdentities(steps, sessions);
    steps.forEach((step) => lists.addInvoked(step));
    return Object.assign(lists, {
      events: this.#events,
      steps,
      watches: this.#watches,
      sessions,
      others: this.#others,
      otherResponses: this.#otherResponses,
      unknown: this.#unknown,
    });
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
    if (f !== "ping") this.#others.set(f, (this.#others.get(f) ?? 0) + 1);
    // Requests belong to numbered processes; what clients do above znodes belongs to named ones.
    if (typeof process !== "number" || isUncheckedRead(f)) return;
    this.#unknown ??= { f, index, place: this.#locate(event) };
  }
}

const noIdentities: readonly AuthId[] = [];

/** Gives each step the identities that its connection had added with addAuth. A reconnect resets them. */
function assignIdentities(steps: readonly Step[], sessions: readonly SessionStep[]): void {
  // An addAuth cannot be matched with the requests of an unknown session, so everything is permitted.
  if (steps.some((step) => isUnknownSession(step.session))) {
    for (const step of steps) step.identities = superUser;
    return;
  }
  const identities = new Map<string, readonly AuthId[]>();
  let nextSessionEvent = 0;
  for (const step of steps) {
    for (; nextSessionEvent < sessions.length; nextSessionEvent++) {
      const { index, event } = sessions[nextSessionEvent] as SessionStep;
      if (index > step.invokedAt) break;
      if (event.f === "connect") identities.delete(event.session);
    }
    const known = identities.get(step.session) ?? noIdentities;
    step.identities = known;
    if (step.op !== "addAuth" || step.outcome !== "ok") continue;
    const identity = authenticate(String(step.request["scheme"]), String(step.request["auth"]));
    if (identity === undefined) continue;
    identities.set(step.session, [...known, { ...identity, id: String(step.request["id"] ?? identity.id) }]);
  }
}

/** Marks reads that directly follow a sync on the same connection. */
function markSyncedReads(steps: readonly Step[]): void {
  const lastSync = new Map<string, Step>();
  for (const step of steps) {
    step.syncedSince ??= syncBefore(lastSync.get(step.session), step);
    lastSync.delete(step.session);
    if (step.op === "sync" && step.outcome === "ok") lastSync.set(step.session, step);
  }
}

/** The index of the sync's invocation, if the step follows that sync on the same connection. */
function syncBefore(sync: Step | undefined, { invokedAt, process, server }: Step): number | undefined {
  if (sync === undefined) return undefined;
  // A connection answers in order, so a pipelined read need not wait for the response to its sync.
  const isPipelined = sync.completedAt > invokedAt;
  if (isPipelined) return server !== "" && sync.server === server ? sync.invokedAt : undefined;
  // Otherwise the same process must have sent both. A server that is unknown ("") may be the same one.
  const sameServer = server === "" || sync.server === "" || sync.server === server;
  return sameServer && sync.process === process ? sync.invokedAt : undefined;
}
