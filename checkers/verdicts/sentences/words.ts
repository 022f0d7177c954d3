import { type Zxid, formatZxid } from "../../../model/zxid.ts";
import { type EventPlace, eventName } from "../event-names.ts";

/* What several families of sentences share: the references in details, and how they are written. */

/** One sentence for each entry of a table of details. */
export type Sentences<Details> = {
  readonly [name in keyof Details]: (details: Readonly<Details[name]>) => string;
};

export type Pair<Value> = readonly [Value, Value];
export type KindOfChange = "created" | "deleted" | "data" | "children";

/** An operation, by the place of its invocation. The server and the zxid are those of its response. */
export type OperationReference = EventPlace & { f: string; path: string; server: string; zxid: Zxid };

/** "getData /a (event 6)". */
export function nameOf(operation: OperationReference): string {
  const { f, path } = operation;
  return `${f}${path === "" ? "" : ` ${path}`} (${eventName(operation)})`;
}

/** An answered write. A refused one has an `error`, and a zxid too. */
export type WriteReference = OperationReference & { error?: string };

/** "acknowledged", or "refused with BadVersion". */
export function outcomeOf({ error }: WriteReference): string {
  return error === undefined ? "acknowledged" : `refused with ${error}`;
}

/** A watch event. */
export type Notice = { type: string; path: string; zxid: Zxid };

/** A watch event without the further fields that a checker keeps. */
export function noticeOf({ type, path, zxid }: Notice): Notice {
  return { type, path, zxid };
}

/** A record of a transaction log. Its subject is a path, an error, or the number of parts of a multi. */
export type RecordReference = {
  zxid: Zxid;
  type: string;
  subject: string | number | undefined;
  session: string;
  cxid: number;
  file: string;
  offset: number;
};

/** "setData /a by request 3 of session 0x1". */
export function describeRecord({ type, subject, cxid, session }: RecordReference): string {
  const what = subject === undefined ? type : `${type} ${type === "multi" ? "of " : ""}${subject}`;
  return `${what} by request ${cxid} of session ${session}`;
}

/** "log.100000001 at byte 16". */
export function placeOf({ file, offset }: RecordReference): string {
  return `${fileName(file)} at byte ${offset}`;
}

/** The last part of a file's path. */
export function fileName(path: string): string {
  return path.slice(path.lastIndexOf("/") + 1);
}

/** "1:2", or "1:2 to 1:5". */
export function zxidRange([from, to]: Pair<Zxid>): string {
  return from === to ? formatZxid(from) : `${formatZxid(from)} to ${formatZxid(to)}`;
}

/** "a, b and 4 more". */
export function firstOf(all: readonly string[], max: number): string {
  return all.slice(0, max).join(", ") + (all.length > max ? ` and ${all.length - max} more` : "");
}

/** "1.5 s". */
export function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`;
}

/** The same for a time that may be far below a second: "0.004 s". */
export function shortSeconds(ns: number): string {
  return `${(ns / 1e9).toFixed(ns < 1e8 ? 3 : 1)} s`;
}
