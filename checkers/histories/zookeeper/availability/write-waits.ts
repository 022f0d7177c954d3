import { type Event, type ServerName, isResponse, parseServiceFact } from "../../../../model/index.ts";
import { nsPerMs } from "../../../support/time-units.ts";
import type { Span } from "./spans.ts";

const writes: ReadonlySet<string> = new Set(["create", "delete", "setData", "setACL", "multi"]);

/** Only a leader with a quorum gives these errors, so they show that the ensemble is available. */
const committedErrors: ReadonlySet<string> = new Set(["BadVersion", "NodeExists", "NoNode", "NotEmpty"]);

/** True for both events of a client's write. */
export function isWrite({ process, f }: Event): boolean {
  return typeof process === "number" && writes.has(f);
}

/** True if a quorum has committed the write that this event completes. */
export function showsAvailability(completion: Event): boolean {
  if (completion.type === "ok") return true;
  return isResponse(completion) && committedErrors.has(completion.error ?? "");
}

/** A client that has failed tries again within this time: a pause, and a handshake that times out. */
export const retryMs = 1500;

/** The time from an attempt to write through a server until that server next answers any write. */
export interface WriteWait {
  readonly server: ServerName;
  readonly first: Event;
  /** The response, or else the last sign that a client still waited. */
  last: Event;
  /** The times in which a client waited or retried. Nobody knows whether the server was back in between. */
  readonly spans: Span[];
  wasRefused: boolean;
  isAnswered: boolean;
}

/** The waits at all servers. Those without a response come last. */
export function* writeWaitsIn(events: readonly Event[]): Generator<WriteWait> {
  const waits = new Map<ServerName, WriteWait>();
  const openWrites = new Map<ServerName, Set<Event["process"]>>();
  for (const event of events) {
    const fact = parseServiceFact(event);
    const isRefusal = fact?.f === "refuses";
    const server = isRefusal ? fact.server : event.server;
    if (server === undefined || !(isRefusal || isWrite(event))) continue;

    const open = openWrites.getOrInsertComputed(server, () => new Set());
    const wait = waits.getOrInsertComputed(server, () => waitFrom(event, server));
    extend(wait, event, open.size > 0);
    if (isRefusal) wait.wasRefused = true;
    else if (event.type === "invoke") open.add(event.process);
    else open.delete(event.process);
    if (isRefusal || !showsAvailability(event)) continue;

    wait.isAnswered = true;
    yield wait;
    if (open.size > 0) waits.set(server, waitFrom(event, server));
    else waits.delete(server);
  }
  for (const wait of waits.values()) {
    if (openWrites.get(wait.server)!.size > 0) extend(wait, events.at(-1)!, true);
    yield wait;
  }
}

function waitFrom(first: Event, server: ServerName): WriteWait {
  return { server, first, last: first, spans: [], wasRefused: false, isAnswered: false };
}

function extend(wait: WriteWait, event: Event, hasOpenWrite: boolean): void {
  const { spans, last } = wait;
  wait.last = event;
  const wasIdle = !hasOpenWrite && event.time - last.time > retryMs * nsPerMs;
  if (wasIdle || event.time === last.time) return;
  const fromNs = spans.at(-1)?.untilNs === last.time ? spans.pop()!.fromNs : last.time;
  spans.push({ fromNs, untilNs: event.time });
}
