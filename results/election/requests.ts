import { type Event, fieldsOf } from "../../model/index.ts";

/* What the selection of events and the frames both need to know about a client's requests. */

/** A pause of this length is worth a remark: it points to a timeout or to a delay. */
export const pauseNs = 5e8;

/** The request of each reply. Only numbered processes send requests to ZooKeeper. */
export function invocationsOf(events: readonly Event[]): ReadonlyMap<Event, Event | undefined> {
  const open = new Map<Event["process"], Event>();
  const invocations = new Map<Event, Event | undefined>();
  for (const event of events.filter(({ process }) => typeof process === "number")) {
    if (event.type === "invoke") open.set(event.process, event);
    else invocations.set(event, open.get(event.process));
  }
  return invocations;
}

/** The znode that an event is about, if there is one. */
export function pathOf({ value }: Event): string | undefined {
  const { path } = fieldsOf(value);
  return typeof path === "string" && path.startsWith("/") ? path : undefined;
}
