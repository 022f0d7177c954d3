import { type Event, nameOfProcess } from "../../model/history/index.ts";
import { type Json, isRecord } from "../../model/json.ts";
import { formatZxid } from "../../model/zxid.ts";

/** The value of an invocation without braces and quotes. */
export function brief(value: Json): string {
  return cut(
    isRecord(value)
      ? Object.entries(value)
          .map(([k, v]) => (k === "path" ? show(v) : `${k}=${show(v)}`))
          .join(" ")
      : show(value),
    160,
  );
}

/** The new information in a completion's value: data and version of a znode, or all of it. */
export function result(value: Json): string {
  if (!isRecord(value)) return cut(show(value), 160);
  const parts: string[] = [];
  if ("data" in value) parts.push(show(value["data"] ?? null));
  if (isRecord(value["stat"])) parts.push(`version ${show(value["stat"]["version"] ?? null)}`);
  if (Array.isArray(value["children"]))
    parts.push(`${value["children"].length} children: ${value["children"].slice(0, 4).map(show).join(" ")}`);
  return parts.length === 0 ? brief(value) : cut(parts.join(", "), 160);
}

function show(value: Json): string {
  return typeof value === "string" ? (value === "" ? '""' : value) : JSON.stringify(value);
}

/** Shortens a text to this length, and marks the cut with "…". */
export function cut(text: string, charactersMax: number): string {
  return text.length <= charactersMax ? text : `${text.slice(0, charactersMax - 1)}…`;
}

/**
 * An event on one line, for terminals and tickets. An event of a file without indexes is named by its `line`.
 * `isBrief` shows only what was asked, or what was answered.
 */
export function formatEvent(event: Event & { readonly line?: number }, isBrief: boolean = false): string {
  const { index, line, time, process, type, f, value, server, zxid, error } = event;
  const evidence = [server, zxid === undefined ? undefined : `zxid ${formatZxid(zxid)}`, error].filter(
    (part) => part !== undefined,
  );
  const name = line === undefined ? `event ${index}` : `line ${line}`;
  const shown = isBrief ? (type === "ok" ? result : brief)(value) : cut(JSON.stringify(value), 120);
  const who = typeof process === "string" ? nameOfProcess(process) : process;
  const what = `${who} ${type} ${f}${value === null && type !== "ok" ? "" : ` ${shown}`}`;
  return `${name} at ${(time / 1e9).toFixed(3)} s: ${what} ${evidence.join(", ")}`.trimEnd();
}
