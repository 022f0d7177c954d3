import type { Event, Json } from "../../../model/index.ts";
import type { Random } from "../../../model/random.ts";

/** One thing in a history that can be corrupted. */
export interface Site {
  /** Its row in the table, such as "stat.version" or "watch lost". */
  readonly kind: string;
  /** The type of the message, such as "getData", "multi/create" or "NodeDeleted". */
  readonly message: string;
  readonly event: Event;
  corrupt(random: Random): HistoryEdit;
}

export interface HistoryEdit {
  readonly field: string;
  readonly before: Json;
  readonly after: Json;
  /** Each edit replaces one event of the history by any number of events. */
  readonly edits: readonly { readonly replaced: Event; readonly by: readonly Event[] }[];
}

/** The corrupted history. New events get the time of the one that they replace. */
export function applyChange(events: readonly Event[], { edits }: HistoryEdit): readonly Event[] {
  return renumbered(
    events.flatMap((event) => {
      const edit = edits.find(({ replaced }) => replaced === event);
      return edit?.by.map((each) => ({ ...each, time: event.time })) ?? event;
    }),
  );
}

export function renumbered(events: readonly Event[]): readonly Event[] {
  return events.map((event, index) => (event.index === index ? event : { ...event, index }));
}

/** The way to a nested field, such as `["value", "results", 0, "path"]`. */
export type Keys = readonly (string | number)[];

/** A copy of an event in which one nested field has another value. */
export function withField(event: Event, keys: Keys, value: Json): Event {
  const copy = structuredClone(event);
  const parent = keys.slice(0, -1).reduce<object>((outer, key) => Reflect.get(outer, key), copy);
  Reflect.set(parent, keys.at(-1)!, value);
  return copy;
}

/** One more or one less, but never negative. */
export function offByOne(value: number, random: Random): number {
  return value > 0 && random.chance(0.5) ? value - 1 : value + 1;
}

export function pickOther<Value>(values: readonly Value[], old: Value, random: Random): Value {
  return random.pick(values.filter((value) => value !== old));
}

/** Changes the last character, so that the length stays and a sequence number remains a number. */
export function otherText(text: string | null, random: Random): string {
  if (text === null || text === "" || text === "/") return `${text ?? ""}a`;
  const characters = /\d$/.test(text) ? "0123456789" : "abc";
  return text.slice(0, -1) + pickOther(characters.split(""), text.slice(-1), random);
}
