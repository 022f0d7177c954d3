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
import { isUncheckedRead, kindNamed, type OperationKind } from "./operation-kinds.ts";
import { ListedEvents, type RecordedEvents } from "../../recorded-events.ts";
import { SeenPaths } from "./seen-paths.ts";
import { Lists } from "./step-lists.ts";
import { anybody, isUnknownSession, Step } from "./steps.ts";
import type { OtherResponse, SessionStep, WatchStep, ZookeeperHistory } from "./zookeeper-history.ts";

/**
 * Reads a history of znode operations (model/sequential/znodes/history-form.ts). Ignores other operations and events,
 * such as faults. Throws InputError if the history or a value does not have that form.
 */
export function readEvents(events: readonly Event[]): ZookeeperHistory {
  const intake = new StepReader(new ListedEvents(events));
  // forEach is faster here: V8 does not optimise a loop that runs only once, and would create an object for each
  // element.
  events.forEach((event) => intake.take(event));
  return intake.end();
}

/** Turns a history's events into steps, one event after the other. */
export class StepReader {
  readonly #events: RecordedEvents;
  readonly #rules: HistoryRules<Step | undefined>;
  readonly #paths = new SeenPaths();
  readonly #lists = new Lists();
  readonly #steps: Step[] = [];
  readonly #watches: WatchStep[] = [];
  readonly #sessions: SessionStep[] = [];
  readonly #others = new Map<string, number>();
  readonly #otherResponses: OtherResponse[] = [];
  #unknown: ZookeeperHistory["unknown"];
  readonly #locate: (event: EventHead) => string;
  readonly #ops = new Set<ZnodeRequest["op"]>();
  /** The number of invocations, including operations that are not ZooKeeper's. */
  operations = 0;

  /** `locate` names an event in error messages. */
  constructor(events: RecordedEvents, locate: (event: EventHead) => string = byIndex) {
    this.#events = events;
    this.#locate = locate;
    this.#rules = new HistoryRules(locate, (event: Event) => this.#invoked(event));
  }

  take(event: Event): void {
    const step = this.#rules.check(event);
    if (step !== undefined) {
      step.complete(event, this.#paths);
      this.#lists.completes(step);
      return;
    }
    const { index, f, session = "", server = "", zxid = 0 } = event;
    const watch = parseWatchEvent(event);
    const life = parseSessionEvent(event);
    if (watch !== undefined) this.#watches.push({ ...watch, index, server });
    if (life !== undefined && life.f !== "connect-failed" && life.f !== "wrong-password")
      this.#sessions.push({ index, what: life });
    if (zxid > 0 && isResponse(event) && isUncheckedRead(f))
      this.#otherResponses.push({ index, f, session, server, zxid });
  }

  end(): ZookeeperHistory {
    const steps = this.#steps;
    const [lists, watches, sessions, others] = [this.#lists, this.#watches, this.#sessions, this.#others];
    if (this.#ops.has("sync")) noteSyncs(steps);
    if (this.#ops.has("addAuth")) noteIdentities(steps, sessions);
    steps.forEach((step) => lists.add(step));
    const [events, otherResponses, unknown] = [this.#events, this.#otherResponses, this.#unknown];
    return Object.assign(lists, { events, steps, watches, sessions, others, otherResponses, unknown });
  }

  #invoked(event: Event): Step | undefined {
    this.operations++;
    if (checkedOperation(event) === undefined) {
      this.#noteOther(event);
      return undefined;
    }
    const step = new Step(event, kindNamed(event.f) as OperationKind, this.#paths, this.#events);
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

const nobody: readonly AuthId[] = [];
function noteIdentities(steps: readonly Step[], sessions: readonly SessionStep[]): void {
  if (steps.some((step) => isUnknownSession(step.session))) {
    for (const step of steps) step.identities = anybody;
    return;
  }
  const identities = new Map<string, readonly AuthId[]>();
  let connected = 0;
  for (const step of steps) {
    for (; connected < sessions.length; connected++) {
      const { index, what } = sessions[connected] as SessionStep;
      if (index > step.invokedAt) break;
      if (what.f === "connect") identities.delete(what.session);
    }
    const known = identities.get(step.session) ?? nobody;
    step.identities = known;
    if (step.op !== "addAuth" || step.outcome !== "ok") continue;
    const identity = authenticate(String(step.request["scheme"]), String(step.request["auth"]));
    if (identity === undefined) continue;
    identities.set(step.session, [...known, { ...identity, id: String(step.request["id"] ?? identity.id) }]);
  }
}

/** Marks reads that directly follow a sync on the same connection. */
function noteSyncs(steps: readonly Step[]): void {
  const lastSync = new Map<string, Step>();
  for (const step of steps) {
    step.syncedSince ??= syncBefore(lastSync.get(step.session), step);
    lastSync.delete(step.session);
    if (step.op === "sync" && step.outcome === "ok") lastSync.set(step.session, step);
  }
}

function syncBefore(sync: Step | undefined, { invokedAt, process, server }: Step): number | undefined {
  if (sync === undefined) return undefined;
  // A connection answers in order, so a pipelined read need not wait for the response to its sync.
  if (server !== "" && sync.server === server && sync.completedAt > invokedAt) return sync.invokedAt;
  if (sync.completedAt > invokedAt) return undefined;
  const sameServer = server === "" || sync.server === "" || sync.server === server;
  return sameServer && sync.process === process ? sync.invokedAt : undefined;
}
