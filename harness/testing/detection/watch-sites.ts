import { isResponse } from "../../../model/history/index.ts";
import { type Event, fieldsOf } from "../../../model/index.ts";
import type { Random } from "../../../model/random.ts";
import { type WatchEvent, sessionsProcess, watchesProcess } from "../../../model/sequential/znodes/index.ts";
import { type HistoryEdit, type Site, offByOne, otherText, pickOther, withField } from "./corruption.ts";

const types = ["NodeCreated", "NodeDeleted", "NodeDataChanged", "NodeChildrenChanged"];
/** How many messages of its connection an event may pass. */
const distanceMax = 3;

const alterations: Readonly<Record<keyof WatchEvent, (event: Event, random: Random) => HistoryEdit>> = {
  type(event, random) {
    const after = pickOther(types, event.f, random);
    return { field: "f", before: event.f, after, edits: [{ replaced: event, by: [{ ...event, f: after }] }] };
  },
  path(event, random) {
    const before = String(fieldsOf(event.value)["path"]);
    const after = otherText(before, random);
    const changed = withField(event, ["value", "path"], after);
    return { field: "value.path", before, after, edits: [{ replaced: event, by: [changed] }] };
  },
  zxid(event, random) {
    const after = offByOne(event.zxid!, random);
    const changed = withField({ ...event, zxid: after }, ["value", "watchZxid"], after);
    return { field: "zxid", before: event.zxid!, after, edits: [{ replaced: event, by: [changed] }] };
  },
};

/** Loses, repeats, moves or alters a watch event. It always stays on its connection. */
export function watchSites(events: readonly Event[]): readonly Site[] {
  return connectionsIn(events).flatMap((messages) =>
    messages.flatMap((event, position) =>
      isWatchEvent(event) ? sitesOf(event, messages.slice(0, position), messages.slice(position + 1)) : [],
    ),
  );
}

function isWatchEvent({ process }: Event): boolean {
  return process === watchesProcess;
}

/** For each connection, what the server sent on it. */
function connectionsIn(events: readonly Event[]): readonly (readonly Event[])[] {
  const connections: Event[][] = [];
  const open = new Map<string, Event[]>();
  for (const event of events) {
    const key = `${event.session} ${event.server}`;
    if (event.process === sessionsProcess && event.f === "connect") {
      const messages: Event[] = [];
      connections.push(messages);
      open.set(key, messages);
    }
    if (event.process === sessionsProcess && event.f === "disconnect") open.delete(key);
    const isReply = typeof event.process === "number" && isResponse(event);
    if (isReply || isWatchEvent(event)) open.get(key)?.push(event);
  }
  return connections;
}

function sitesOf(event: Event, earlier: readonly Event[], later: readonly Event[]): readonly Site[] {
  const sites: Site[] = [];
  const add = (kind: string, corrupt: Site["corrupt"]): void => {
    sites.push({ kind: `watch: ${kind}`, message: event.f, event, corrupt });
  };
  const moved = (after: string, ...edits: HistoryEdit["edits"]): HistoryEdit => ({
    field: "position",
    before: event.index,
    after,
    edits,
  });
  const removal = { replaced: event, by: [] };

  add("lost", () => moved("none", removal));
  add("repeated", (random) => {
    const other = random.pick([event, ...later.slice(0, distanceMax)]);
    return moved(`also after ${other.index}`, { replaced: other, by: [other, event] });
  });
  if (later.length > 0)
    add("late", (random) => {
      const other = random.pick(later.slice(0, distanceMax));
      return moved(`after ${other.index}`, removal, { replaced: other, by: [other, event] });
    });
  if (earlier.length > 0)
    add("early", (random) => {
      const other = random.pick(earlier.slice(-distanceMax));
      return moved(`before ${other.index}`, removal, { replaced: other, by: [event, other] });
    });
  const next = later.slice(0, distanceMax).find(isWatchEvent);
  if (next !== undefined)
    add("swapped", () =>
      moved(`swapped with ${next.index}`, { replaced: event, by: [next] }, { replaced: next, by: [event] }),
    );
  for (const [field, alter] of Object.entries(alterations)) {
    if (field !== "zxid" || event.zxid !== undefined) add(field, (random) => alter(event, random));
  }
  return sites;
}
