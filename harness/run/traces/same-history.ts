import { type Verdict, declared, conclude, undecided } from "../../../checkers/index.ts";
import {
  type Event,
  type Json,
  fieldsOf,
  isRecord,
  noOwner,
  serversProcess,
  watchesProcess,
} from "../../../model/index.ts";
import { guardPath } from "../../../model/recipes/index.ts";

/** The name of the verdict. */
export const sameHistory = "same-history";

/**
 * Compares a real history with the model's, up to ids and times. A run's final reads may follow it. A
 * difference is `unknown`, because the servers, the model or the machine may have caused it.
 */
export function compareWithModel(model: readonly Event[], real: readonly Event[]): Verdict {
  const expected = normalForm(model);
  const found = normalForm(real.filter(({ process }) => process !== serversProcess));
  const at = expected.findIndex((line, index) => line !== found[index]);
  const examined = at === -1 ? expected.length : at;
  const report = {
    ...declared("same-history"),
    detail: `all ${examined} events equal the model's, up to ids and times`,
    covered: examined,
    coverage: { examined, skipped: expected.length - examined },
  };
  if (at === -1) return conclude(report);
  const evidence = { event: at, model: expected[at]!, ensemble: found[at] ?? "nothing" };
  const detail = `The first difference is event ${at}. The ensemble has ${evidence.ensemble}; the model has ${evidence.model}`;
  return conclude({ ...report, failure: undecided(detail), evidence });
}

/**
 * The fields that may differ from the model's: times, servers, positions in a log that has other transactions
 * too, and the length of data that may contain ids.
 */
const ignoredFields: ReadonlySet<string> = new Set([
  "ctime",
  "mtime",
  "timeoutMs",
  "server",
  "lastZxidSeen",
  "relativeZxid",
  "watchZxid",
  "dataLength",
]);

/** The fields whose values are ids of sessions or transactions. */
const idFields: ReadonlySet<string> = new Set([
  "session",
  "ephemeralOwner",
  "czxid",
  "mzxid",
  "pzxid",
  "token",
]);

/** Numbers ids in the order in which they first appear: the sessions 0xa, 0xb, 0xa become #1, #2, #1. */
class IdNumbering {
  // `noOwner` marks a persistent znode. It is not an id, and must stay as it is.
  readonly #numbers = new Map<string, string>([[noOwner, noOwner]]);

  /** Returns the number of an id. A new id gets the next number. */
  assign(id: string): string {
    const number = this.#numbers.get(id) ?? `#${this.#numbers.size}`;
    this.#numbers.set(id, number);
    return number;
  }
}

/** One line for each event. Two histories give the same lines if they differ only by a renaming of ids. */
function normalForm(events: readonly Event[]): readonly string[] {
  const numbering = new IdNumbering();
  const lines = events.map((event) => {
    const { process, type, f, session, error } = event;
    const words = [
      process,
      type,
      f,
      error,
      normalValue(event, numbering),
      session && numbering.assign(session),
    ];
    return words.filter((word) => word !== undefined).join(" ");
  });
  sortAdjacentWatchEvents(lines, events);
  return lines;
}

/** An event's value as JSON, with numbered ids and without `ignoredFields`. */
function normalValue({ f, value }: Event, numbering: IdNumbering): string {
  const isValueAnId = f === "session" || f === "session-ended";
  return JSON.stringify(value, (key: string, field: Json): unknown => {
    if (ignoredFields.has(key)) return undefined;
    // Neither the order of children nor that of an object's fields has a meaning.
    if (Array.isArray(field)) return key === "children" ? (field as string[]).toSorted() : field;
    if (isRecord(field))
      return Object.fromEntries(Object.entries(field).toSorted(([a], [b]) => (a < b ? -1 : 1)));

    // JSON.stringify passes the whole value with the key "".
    const isId = key === "" ? isValueAnId : idFields.has(key);
    if (isId) return numbering.assign(String(field));
    // The guarded znode's data lists fencing tokens, which are ids too.
    const hasTokens = key === "data" && fieldsOf(value)["path"] === guardPath;
    return hasTokens ? String(field).replaceAll(/\d+/g, (token) => numbering.assign(token)) : field;
  });
}

/**
 * Sorts each series of consecutive watch events, because the end of a session deletes its znodes in no
 * defined order. Where the order of events is defined, the watch checkers check it.
 */
function sortAdjacentWatchEvents(lines: string[], events: readonly Event[]): void {
  let start = 0;
  while (start < lines.length) {
    let end = start;
    while (events[end]?.process === watchesProcess) end++;
    lines.splice(start, end - start, ...lines.slice(start, end).toSorted());
    start = end + 1;
  }
}
