import { type Event, isResponse } from "../../../model/history/index.ts";
import { fieldsOf } from "../../../model/json.ts";
import { sessionsProcess, watchesProcess } from "../../../model/sequential/znodes/index.ts";

/** The shares of a full window that stay: its newest events, and chosen older ones. */
const stays = { newest: 1 / 8, chosen: 1 / 4 };
/** Their effect depends on every watch event since. */
const lastingWatches: ReadonlySet<string> = new Set(["setWatches", "addWatch"]);

/**
 * The part of an endless partial history that is in memory. It is a partial history itself: it has the newest events, and of the
 * older operations the last ones of each znode, session and server, and those whose watch has not fired.
 *
 * Fewer facts cannot contradict each other more. Only watches are checked by what is absent. So an old operation keeps its watch
 * only if no event of it was forgotten, and handshakes are forgotten, because they claim that all watches are known.
 */
export class HistoryWindow {
  events: Event[] = [];
  /** The operations that have left it, and the watches that may have been waiting then. */
  readonly forgotten: { operations: number; watches: number } = { operations: 0, watches: 0 };
  readonly #size: number;
  #weight = 0;
  /** The processes whose open invocation was forgotten. */
  readonly #orphans = new Set<Event["process"]>();

  /** `size` is in events. A large event counts as several. */
  constructor(size: number) {
    this.#size = size;
  }

  get isFull(): boolean {
    return this.#weight >= this.#size;
  }

  add(event: Event): void {
    if (this.#orphans.delete(event.process)) return;
    this.events.push(event);
    this.#weight += weightOf(event);
  }

  /** Makes room. O(n). */
  forget(): void {
    const { events } = this;
    let cut = events.length;
    for (let room = stays.newest * this.#size; cut > 0 && room > 0;) room -= weightOf(events[--cut]!);
    this.events = this.#chosenOf(events.slice(0, cut), events.slice(cut));
    this.#weight = this.events.reduce((sum, event) => sum + weightOf(event), 0);
    for (const event of events.slice(cut)) this.add(event);
  }

  /** Goes back in time, so that whatever may excuse an operation is chosen before it. */
  #chosenOf(old: readonly Event[], newest: readonly Event[]): Event[] {
    const later = new Map(newest.toReversed().map((event) => [event.process, event]));
    const waiting = waitingWatches(old);
    const completions = new Map<Event["process"], Event>();
    const topics = new Set<string>();
    const chosen: Event[] = [];
    let room = stays.chosen * this.#size;
    for (const event of old.toReversed()) {
      if (event.type !== "invoke") {
        completions.set(event.process, event);
        continue;
      }
      const completion = completions.get(event.process);
      // A request that came before the reply to its handshake names another session than its watch events do.
      const keepsWatch =
        waiting.has(event) && event.session === (completion ?? later.get(event.process))?.session;
      const known = topics.size;
      if (completion !== undefined && room > 0) for (const topic of topicsOf(completion)) topics.add(topic);
      const isWanted = completion === undefined || topics.size > known || keepsWatch;
      if (isWanted && room > 0 && event.f !== "sync" && !lastingWatches.has(event.f)) {
        for (const each of completion === undefined ? [event] : [event, completion]) {
          chosen.push(keepsWatch ? each : withoutWatch(each));
          room -= weightOf(each);
        }
        if (waiting.has(event) && !keepsWatch) this.forgotten.watches++;
        continue;
      }
      this.forgotten.operations++;
      if (waiting.has(event) || lastingWatches.has(event.f)) this.forgotten.watches++;
      if (completion === undefined) this.#orphans.add(event.process);
    }
    return chosen.sort((a, b) => a.index - b.index);
  }
}

/** An operation stays if it is the last one with any of these. */
function topicsOf(completion: Event): readonly string[] {
  const { f, type, value, session = "", server, time } = completion;
  const { operations } = fieldsOf(value);
  const topics = (Array.isArray(operations) ? operations : [value]).map((part) => {
    const { op = f, path, acl } = fieldsOf(part) as { op?: string; path?: string; acl?: unknown };
    // An ACL that was replaced since may have hidden a watch event.
    return `${type} ${op} ${path} ${acl === undefined ? "" : JSON.stringify(acl)}`;
  });
  topics.push(f === "ping" ? `ping ${session}` : session);
  // One response for each second of a minute shows for how long a server has served an epoch.
  if (isResponse(completion)) topics.push(`${server} ${Math.floor(time / 1e9) % 60}`);
  return topics;
}

/** The invocations with a one-shot watch that nothing since can have ended. */
function waitingWatches(events: readonly Event[]): ReadonlySet<Event> {
  const bySession = new Map<string | undefined, Map<string, Event>>();
  for (const event of events) {
    const { process, type, f, session, value } = event;
    const { path, watch } = fieldsOf(value) as { path?: string; watch?: boolean };
    if (process === sessionsProcess || f === "setWatches") bySession.delete(session);
    else if (process === watchesProcess || f === "removeWatches" || f === "addWatch")
      for (const read of ["exists", "getData", "getChildren"])
        bySession.get(session)?.delete(`${read} ${path}`);
    else if (watch === true && type === "invoke")
      bySession.set(session, (bySession.get(session) ?? new Map()).set(`${f} ${path}`, event));
  }
  return new Set([...bySession.values()].flatMap((own) => [...own.values()]));
}

function withoutWatch(event: Event): Event {
  const fields = fieldsOf(event.value);
  return fields["watch"] === true ? { ...event, value: { ...fields, watch: false } } : event;
}

/** An ordinary event takes about 500 bytes. */
function weightOf({ value }: Event): number {
  return Math.max(1, bytesOf(value) / 500);
}

function bytesOf(value: unknown): number {
  if (typeof value === "string") return 24 + value.length;
  if (typeof value !== "object" || value === null) return 8;
  let bytes = 24;
  for (const name in value) bytes += bytesOf(value[name as keyof object]);
  return bytes;
}
