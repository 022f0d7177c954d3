/* Puts into words what the clients of the ZAB model do and see. */
import { fieldsOf } from "../json.ts";
import {
  eventsOf,
  nameOf,
  type Breach,
  type BreachDescription,
  type RecordedHistory,
} from "../specification/index.ts";
import type { Clients } from "./client-history.ts";
import { serversOf } from "./properties.ts";
import type { Zab } from "./protocol/state.ts";

/** The clients' variables are absent in most searches. */
type State = Zab & Partial<Clients>;

/** "w1", or "no write": what the last read of a history has returned. */
export function describeLastRead(history: RecordedHistory): string {
  const read = eventsOf(history).findLast(({ type, f }) => type === "ok" && f.endsWith("getData"))!;
  return String(fieldsOf(read.value)["data"]) || "no write";
}

/** The operations that a variant's own step has begun or answered. */
export function describeOperations(before: State, after: State): readonly string[] {
  const clauses = serversOf(after).flatMap((server) => {
    const [wasOpen, isOpen] = [before, after].map(
      ({ addedReads }) => (addedReads?.[server] ?? null) !== null,
    );
    if (isOpen === wasOpen || after.delivered[server] === null) return [];
    if (isOpen) return [`a client begins a read at ${nameOf(server)}`];
    const data = after.history?.length ? ` with ${describeLastRead(after.history)}` : "";
    return [`${nameOf(server)} answers the read${data}`];
  });
  if (clauses.length === 0 && after.reads !== before.reads)
    clauses.push(
      `a client reads${after.history?.length ? `, and sees ${describeLastRead(after.history)}` : ""}`,
    );
  const answered = (before.waiting ?? []).filter(
    ({ write, server }) =>
      after.delivered[server] !== null && after.waiting?.every((open) => open.write !== write),
  );
  return [
    ...clauses,
    ...answered.map(({ write, server }) => `${nameOf(server)} answers the write w${write}`),
  ];
}

/** For a guarantee about histories that the last step has broken by answering a read. */
export function describeWrongRead({ property, before, now }: Breach<State>): BreachDescription | undefined {
  const events = eventsOf(now.history ?? []);
  const read = events.findLast(({ type, f }) => type === "ok" && f.endsWith("getData"));
  const countAnswered = ({ history = [] }: State): number =>
    eventsOf(history).filter(({ type, f }) => type === "ok" && f.endsWith("getData")).length;
  if (read?.server === undefined || countAnswered(now) === countAnswered(before)) return undefined;
  const versionOf = ({ value }: (typeof events)[number]): number =>
    Number(fieldsOf(fieldsOf(value)["stat"])["version"]);
  const invoked = events.findLastIndex(({ type, process }) => type === "invoke" && process === read.process);
  const newer = events
    .slice(0, invoked)
    .findLast((event) => event.type === "ok" && versionOf(event) > versionOf(read));
  const harm =
    newer === undefined
      ? `which breaks ${property}`
      : `although a client had got ${String(fieldsOf(newer.value)["data"])} from ${newer.server} before: a stale read`;
  return {
    sentence: `${read.server} answers a read with ${describeLastRead(now.history!)}, ${harm}`,
    marked: [read.server],
  };
}
