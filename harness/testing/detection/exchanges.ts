import { type Event, type JsonObject, fieldsOf } from "../../../model/index.ts";
import { isResponse } from "../../../model/history/index.ts";
import type { ClientRequest } from "../../../model/sequential/znodes/index.ts";

/** A request that a server has answered. */
export interface AnsweredRequest {
  readonly op: ClientRequest["op"] | "ping";
  readonly invocation: Event;
  readonly response: Event;
  /** The fields of the invocation's value. */
  readonly request: JsonObject;
}

/** In the order of the responses. */
export function exchangesIn(events: readonly Event[]): readonly AnsweredRequest[] {
  const invocations = new Map<number, Event>();
  const exchanges: AnsweredRequest[] = [];
  for (const event of events) {
    if (typeof event.process !== "number") continue;
    if (event.type === "invoke") invocations.set(event.process, event);
    if (!isResponse(event)) continue;
    const invocation = invocations.get(event.process)!;
    const op = event.f.replace("sync+", "") as AnsweredRequest["op"];
    exchanges.push({ op, invocation, response: event, request: fieldsOf(invocation.value) });
  }
  return exchanges;
}

/** The requests in a multi or a multiRead. Other requests have none. */
export function partsOf(request: JsonObject): readonly JsonObject[] {
  return (request["operations"] ?? []) as readonly JsonObject[];
}
