import { type LinedEvent, eventName } from "../../checkers/verdicts/event-names.ts";
import { type Event, nameOfProcess } from "../../model/history/index.ts";
import { type Json, isRecord } from "../../model/json.ts";
import { formatZxid } from "../../model/zxid.ts";
import { hasTime } from "./numbering.ts";

const briefCharactersMax = 160;
const jsonCharactersMax = 120;

/** The value of an invocation without braces and quotes: "/a data=x version=3". */
export function brief(value: Json): string {
  if (!isRecord(value)) return cut(show(value), briefCharactersMax);
  const fields = Object.entries(value).map(([name, field]) =>
    name === "path" ? show(field) : `${name}=${show(field)}`,
  );
  return cut(fields.join(" "), briefCharactersMax);
}

/**
 * What a completion adds to its request, whose fields it repeats: a znode's data, version and children, as in
 * "x, version 4". A value with none of these is shown whole.
 */
export function result(value: Json): string {
  if (!isRecord(value)) return cut(show(value), briefCharactersMax);
  const parts: string[] = [];
  if ("data" in value) parts.push(show(value["data"] ?? null));
  if (isRecord(value["stat"])) parts.push(`version ${show(value["stat"]["version"] ?? null)}`);
  if (Array.isArray(value["children"]))
    parts.push(`${value["children"].length} children: ${value["children"].slice(0, 4).map(show).join(" ")}`);
  return parts.length === 0 ? brief(value) : cut(parts.join(", "), briefCharactersMax);
}

/** A text has no quotes unless it is empty, and would be invisible without them. */
function show(value: Json): string {
  return typeof value === "string" && value !== "" ? value : JSON.stringify(value);
}

/** Shortens a text to this length, and marks the cut with "…". */
export function cut(text: string, charactersMax: number): string {
  return text.length <= charactersMax ? text : `${text.slice(0, charactersMax - 1)}…`;
}

/** An event on one line, for terminals and tickets. An event of a file without indexes is named by its line. */
export function formatEvent(event: LinedEvent, isBrief: boolean = false): string {
  const when = hasTime(event) ? ` at ${(event.time / 1e9).toFixed(3)} s` : "";
  return `${eventName(event)}${when}: ${describeEvent(event, isBrief)}`;
}

/** The same without its name and time. `isBrief` shows only what was asked, or what was answered. */
export function describeEvent(event: Event, isBrief: boolean): string {
  const { process, type, f, value, server, zxid, error } = event;
  const evidence = [server, zxid === undefined ? undefined : `zxid ${formatZxid(zxid)}`, error].filter(
    (part) => part !== undefined,
  );
  const summarize = type === "ok" ? result : brief;
  const shown = isBrief ? summarize(value) : cut(JSON.stringify(value), jsonCharactersMax);
  // "client-1" is shown as "c1". A numbered process keeps its number.
  const actor = typeof process === "string" ? nameOfProcess(process) : process;
  // In a successful response, null is a result. Elsewhere it means that there is no value.
  const action = `${actor} ${type} ${f}${value === null && type !== "ok" ? "" : ` ${shown}`}`;
  return `${action} ${evidence.join(", ")}`.trimEnd();
}
