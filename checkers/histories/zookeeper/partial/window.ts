import { type Event, isResponse } from "../../../../model/history/index.ts";
import { fieldsOf } from "../../../../model/json.ts";
import { sessionsProcess, watchesProcess } from "../../../../model/sequential/znodes/index.ts";
import { sumBy } from "../../../support/collections.ts";

/**
 * What `forget` leaves of a full window, as shares of its size:
 *
 *     | old events: some operations are chosen, up to 1/4 | newest events: 1/8 |
 */
const retainedShares = { newest: 1 / 8, chosen: 1 / 4 };
/** A list of names takes three times as much heap as its message, and an ordinary event about 500 bytes. */
const ordinaryMessageBytes = 170;
/**
 * The effect of these operations depends on all later watch events, so the window never retains their
 * responses.
 */
const longLivedWatchOps: ReadonlySet<string> = new Set(["setWatches", "addWatch"]);

/**
 * The part of an endless partial history that is in memory. It is a partial history itself: it has the newest
 * events, and of the older operations the last ones of each znode, session and server, and those whose watch
 * has not fired.
 *
 * Forgetting must never cause a false violation. Most checks look for two facts that contradict each other,
 * so with fewer facts they can only miss one. But the check of watches also reports what is absent:
 * - A watch whose event was forgotten would seem to have stayed silent. So an old read keeps its watch only
 *   while that is still waiting. Otherwise it stays as a plain read.
 * - An event whose watch was forgotten would seem to have no cause. That is reported only for a connection
 *   whose handshake is in the history, so old handshakes are forgotten.
 */
export class HistoryWindow {
  events: Event[] = [];
  /** How many operations were evicted, and how many of their watches may still have been pending. */
  readonly forgotten: { operations: number; watches: number } = { operations: 0, watches: 0 };
  readonly #size: number;
  #weight = 0;
  /** By index: the weights of the events that count as more than one. */
  #heavy = new Map<number, number>();
  #completeSince: number | undefined;
  /** The processes whose open invocation was forgotten, with its index. */
  readonly #orphans = new Map<Event["process"], number>();
  /**
   * The processes whose open invocation is one of `longLivedWatchOps`, and may have lost some of its events.
   */
  readonly #interrupted = new Map<Event["process"], number>();

  /** `size` is in events. A large event counts as several. */
  constructor(size: number) {
    this.#size = size;
  }

  get isFull(): boolean {
    return this.#weight >= this.#size;
  }

  /** The time from which on no event was forgotten. */
  get completeSince(): number {
    return this.#completeSince ?? 0;
  }

  /** `messageBytes` is the length of the message that the event has come from. */
  add(event: Event, messageBytes: number = 0): void {
    if (messageBytes > ordinaryMessageBytes)
      this.#heavy.set(event.index, messageBytes / ordinaryMessageBytes);
    this.#completeSince ??= event.time;
    // A completion without its invocation would make the history invalid.
    const completesForgotten = takeIfCompleted(this.#orphans, event);
    if (completesForgotten) return;
    // Without its response, a request explains events, but demands none.
    this.events.push(takeIfCompleted(this.#interrupted, event) ? { ...event, type: "info" } : event);
    this.#weight += this.#weightOf(event);
  }

  /** The size of an event, in ordinary events. */
  readonly #weightOf = ({ index }: Event): number => this.#heavy.get(index) ?? 1;

  /** The newest events that fill this size, as a history: like a capture that has begun later. */
  newest(size: number): readonly Event[] {
    const start = startOfNewest(this.events, size, this.#weightOf);
    if (start === 0) return this.events;
    const begun = new Set<Event["process"]>();
    return this.events.slice(start).filter(({ process, type }) => {
      if (type === "invoke") begun.add(process);
      return typeof process === "string" || begun.has(process);
    });
  }

  /** Evicts most of the old events. O(n). */
  forget(): void {
    const firstNewest = startOfNewest(this.events, retainedShares.newest * this.#size, this.#weightOf);
    const old = this.events.slice(0, firstNewest);
    const newestEvents = this.events.slice(firstNewest);

    this.events = this.#retainOrEvict(operationsNewestFirst(old, newestEvents));
    this.#weight = sumBy(this.events, this.#weightOf);
    this.#completeSince = undefined;
    // They pass through `add` again, which drops the completions whose invocations were just evicted.
    for (const event of newestEvents) this.add(event);
    const heavyEvents = this.events.filter(({ index }) => this.#heavy.has(index));
    this.#heavy = new Map(heavyEvents.map((event) => [event.index, this.#weightOf(event)]));
  }

  /**
   * Retains or evicts each old operation, and returns the retained events in order. It goes from newest to
   * oldest, so that a retained operation keeps the later ones that may explain it.
   */
  #retainOrEvict(operations: Iterable<OldOperation>): Event[] {
    const keysOfLaterOperations = new Set<string>();
    const chosenEvents: Event[] = [];
    let capacity = retainedShares.chosen * this.#size;

    for (const operation of operations) {
      const { invocation, completion } = operation;
      if (completion === undefined && longLivedWatchOps.has(invocation.f)) {
        this.#interrupted.set(invocation.process, invocation.index);
        this.forgotten.watches++;
        chosenEvents.push(invocation);
        continue;
      }
      if (capacity <= 0) {
        this.#evict(operation);
        continue;
      }

      const keys = completion === undefined ? [] : retentionKeys(completion);
      const isLastOfItsKind = keys.some((key) => !keysOfLaterOperations.has(key));
      for (const key of keys) keysOfLaterOperations.add(key);
      if (!isWorthRetaining(operation, isLastOfItsKind)) {
        this.#evict(operation);
        continue;
      }

      for (const event of eventsToRetain(operation)) {
        chosenEvents.push(event);
        capacity -= this.#weightOf(event);
      }
      // The operation stays, but `eventsToRetain` has removed a watch that may still be pending.
      if (operation.watch === "untraceable") this.forgotten.watches++;
    }
    return chosenEvents.sort((a, b) => a.index - b.index);
  }

  #evict({ invocation, completion, watch }: OldOperation): void {
    this.forgotten.operations++;
    if (watch !== "none" || longLivedWatchOps.has(invocation.f)) this.forgotten.watches++;
    if (completion === undefined) this.#orphans.set(invocation.process, invocation.index);
  }
}

/** A retained event can be added again, so not every event of such a process is the completion. */
function takeIfCompleted(open: Map<Event["process"], number>, { process, index }: Event): boolean {
  return index > (open.get(process) ?? Infinity) && open.delete(process);
}

/** The index from which the last events fill this capacity. */
function startOfNewest(
  events: readonly Event[],
  capacity: number,
  weightOf: (event: Event) => number,
): number {
  let start = events.length;
  let remaining = capacity;
  while (start > 0 && remaining > 0) {
    start -= 1;
    remaining -= weightOf(events[start]!);
  }
  return start;
}

interface OldOperation {
  readonly invocation: Event;
  /** Undefined unless it is among the old events, too. */
  readonly completion: Event | undefined;
  /**
   * The state of its one-shot watch:
   * - "none": it has set no watch, or the watch may have ended.
   * - "waiting": the watch has yet to fire.
   * - "untraceable": the request was sent before the reply to its handshake. So it names another session than
   *   its watch events do, and the window cannot tell whether the watch has fired.
   */
  readonly watch: "none" | "waiting" | "untraceable";
}

function* operationsNewestFirst(
  old: readonly Event[],
  newestEvents: readonly Event[],
): Generator<OldOperation> {
  // For each process, its first event among the newest ones, which may complete an old invocation. A Map
  // keeps the last entry of a key, so the list is reversed.
  const later = new Map(newestEvents.toReversed().map((event) => [event.process, event]));
  const waitingEvents = waitingWatches(old);
  // The loop goes backwards, so it meets each completion before its invocation.
  const completions = new Map<Event["process"], Event>();
  for (const event of old.toReversed()) {
    if (event.type !== "invoke") {
      completions.set(event.process, event);
      continue;
    }

    const completion = completions.get(event.process);
    if (!waitingEvents.has(event)) {
      yield { invocation: event, completion, watch: "none" };
      continue;
    }
    const sessionAtCompletion = (completion ?? later.get(event.process))?.session;
    const watch = event.session === sessionAtCompletion ? "waiting" : "untraceable";
    yield { invocation: event, completion, watch };
  }
}

/** The events of a retained operation. A read becomes a plain one, unless its watch is waiting. */
function eventsToRetain({ invocation, completion, watch }: OldOperation): readonly Event[] {
  const events = completion === undefined ? [invocation] : [invocation, completion];
  return watch === "waiting" ? events : events.map(withoutWatch);
}

function isWorthRetaining(
  { invocation, completion, watch }: OldOperation,
  isLastOfItsKind: boolean,
): boolean {
  // A retained sync could end up directly before an unrelated read, which would then count as a synced one.
  // A retained addAuth could seem to belong to a later connection.
  if (invocation.f === "sync" || invocation.f === "addAuth" || longLivedWatchOps.has(invocation.f))
    return false;
  const isOpen = completion === undefined;
  return isOpen || isLastOfItsKind || watch === "waiting";
}

/**
 * An operation stays if it is the last one with any of these keys: what it did to a znode ("ok setData /a"),
 * its session, or its server and second.
 */
function retentionKeys(completion: Event): readonly string[] {
  const { f, type, value, session = "", server, time } = completion;
  const { operations } = fieldsOf(value);
  const keys = (Array.isArray(operations) ? operations : [value]).map((part) => {
    const { op = f, path, acl } = fieldsOf(part) as { op?: string; path?: string; acl?: unknown };
    // An ACL that was replaced since may have hidden a watch event, so each different ACL is kept.
    return `${type} ${op} ${path} ${acl === undefined ? "" : JSON.stringify(acl)}`;
  });
  keys.push(f === "ping" ? `ping ${session}` : session);
  // One response for each second of a minute shows for how long a server has served an epoch.
  if (isResponse(completion)) keys.push(`${server} ${Math.floor(time / 1e9) % 60}`);
  return keys;
}

/** The invocations with a one-shot watch that nothing since can have ended. */
function waitingWatches(events: readonly Event[]): ReadonlySet<Event> {
  // By session, and then by the kind of read with its path, such as "getData /a".
  const bySession = new Map<string | undefined, Map<string, Event>>();
  for (const event of events) {
    const { process, type, f, session, value } = event;
    const { path, watch } = fieldsOf(value) as { path?: string; watch?: boolean };
    const mayEndAll = process === sessionsProcess || f === "setWatches";
    const mayEndThoseOfPath = process === watchesProcess || f === "removeWatches" || f === "addWatch";
    if (mayEndAll) {
      bySession.delete(session);
    } else if (mayEndThoseOfPath) {
      for (const read of ["exists", "getData", "getChildren"])
        bySession.get(session)?.delete(`${read} ${path}`);
    } else if (watch === true && type === "invoke") {
      bySession.getOrInsertComputed(session, () => new Map()).set(`${f} ${path}`, event);
    }
  }
  return new Set([...bySession.values()].flatMap((watches) => [...watches.values()]));
}

function withoutWatch(event: Event): Event {
  const fields = fieldsOf(event.value);
  return fields["watch"] === true ? { ...event, value: { ...fields, watch: false } } : event;
}
