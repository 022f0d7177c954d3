import { isStat, type Event } from "../../../../model/history/index.ts";
import { type Json, isRecord } from "../../../../model/json.ts";
import type { Zxid } from "../../../../model/zxid.ts";
import type { Change, TimedWatch } from "../history/changes.ts";
import { deletion, impliedChanges, type TreeSighting } from "./implied-changes.ts";

type Fields = { readonly [name: string]: Json | undefined };
type Watch = { path: string; session: string; setAt: Zxid; firedAt: Zxid };
type WatchKind = "data" | "children";

/**
 * Gathers what clients' responses say about the znodes and the watches, so that the page can show them at any
 * zxid. What nobody wrote or read is missing. `applyEvent` gets the events in order. A watch that never fires
 * or ends has Infinity as that zxid.
 */
export class ObservedTree {
  readonly #sightings: TreeSighting[] = [];
  readonly #watches: Watch[] = [];
  /** The watches that have not fired, by `keyOf`. */
  readonly #waiting = new Map<string, Watch>();
  /** When each session ended. */
  readonly #ends = new Map<string, Zxid>();
  /** The greatest zxid so far. It dates events that have none. */
  #latest: Zxid = 0;

  applyEvent(event: Event): void {
    const { process, type, f, zxid, session, value, error } = event;
    if (!isRecord(value)) return;
    this.#latest = Math.max(this.#latest, zxid ?? 0);
    // "sync+getData" is a read after a sync, and shows the same as a plain one.
    const op = f.replace("sync+", "");
    // An `exists` that finds nothing still sets its watch.
    const isAnswered = type === "ok" || (op === "exists" && error === "NoNode");
    if (process === "watches") {
      // This process records the watch events that clients get. `f` is the type, such as "NodeDeleted".
      this.#fire(f, value, session, zxid ?? this.#latest);
    } else if (f === "session-expired" || (f === "closeSession" && type === "ok")) {
      this.#endSession(session, zxid ?? this.#latest);
    } else if (zxid !== undefined && isAnswered) {
      const parts = f === "multi" ? partsOf(value) : [{ op, fields: value }];
      for (const part of parts) this.#takeResponse(part.op, part.fields, zxid, session);
    }
  }

  get changes(): readonly Change[] {
    return impliedChanges(this.#sightings);
  }

  get watches(): readonly TimedWatch[] {
    return this.#watches.map((watch) => ({ ...watch, endedAt: this.#ends.get(watch.session) ?? Infinity }));
  }

  #takeResponse(op: string, fields: Fields, zxid: Zxid, session: string | undefined): void {
    const { path, watch } = fields;
    if (typeof path !== "string") return;
    if (watch === true && session !== undefined) {
      const kind = op === "getChildren" ? "children" : "data";
      this.#addWatch(kind, { path, session, setAt: zxid, firedAt: Infinity });
    }
    const sighting = sightingOf(op, path, fields, zxid, session);
    if (sighting !== undefined) this.#sightings.push(sighting);
  }

  /** A server holds one watch for each key, so setting it again before it fires changes nothing. */
  #addWatch(kind: WatchKind, watch: Watch): void {
    const key = keyOf(kind, watch.path, watch.session);
    if (this.#waiting.has(key)) return;
    this.#waiting.set(key, watch);
    this.#watches.push(watch);
  }

  #fire(type: string, { path, watchZxid }: Fields, session: string | undefined, zxid: Zxid): void {
    // Only newer servers say which transaction fired a watch.
    if (type === "NodeDeleted" && typeof watchZxid === "number" && watchZxid > 0)
      this.#sightings.push(deletion(String(path), watchZxid));
    for (const kind of kindsFiredBy(type)) {
      const key = keyOf(kind, String(path), session);
      const watch = this.#waiting.get(key);
      // `#watches` has the same object, and keeps it.
      if (watch !== undefined) watch.firedAt = zxid;
      this.#waiting.delete(key);
    }
  }

  #endSession(session: string | undefined, zxid: Zxid): void {
    // An end may be reported several times. The first report is the closest to it.
    if (session === undefined || this.#ends.has(session)) return;
    this.#ends.set(session, zxid);
    this.#sightings.push({ kind: "ended", zxid, session });
  }
}

/** What the response to one operation shows of the znode at `path`; undefined if it shows nothing. */
function sightingOf(
  op: string,
  path: string,
  { data, stat, children }: Fields,
  zxid: Zxid,
  session: string | undefined,
): TreeSighting | undefined {
  const author = session === undefined ? {} : { session };
  if (op === "delete") return { ...deletion(path, zxid), ...author };
  if (!isStat(stat)) return undefined;

  const znode = { zxid, path, data: typeof data === "string" ? data : null, stat };
  if (op === "create") return { ...znode, ...author, kind: "created" };
  if (op === "setData") return { ...znode, ...author, kind: "written" };
  if (op === "getData") return { ...znode, kind: "seen" };
  if (!Array.isArray(children)) return undefined;
  // The list has been the same since the last change of the children, so it is dated by that `pzxid`.
  return { kind: "listed", zxid: stat.pzxid, path, names: children.map(String), stat };
}

function kindsFiredBy(eventType: string): readonly WatchKind[] {
  if (eventType === "NodeDeleted") return ["data", "children"];
  return eventType === "NodeChildrenChanged" ? ["children"] : ["data"];
}

function keyOf(kind: WatchKind, path: string, session: string | undefined): string {
  return `${kind} ${session} ${path}`;
}

/** The parts of a multi with their results. */
function partsOf({
  operations,
  results,
}: Fields): readonly { readonly op: string; readonly fields: Fields }[] {
  if (!Array.isArray(operations) || !Array.isArray(results)) return [];
  return (operations as readonly Json[]).flatMap((operation, index) => {
    const result = (results as readonly Json[])[index];
    if (!isRecord(operation) || !isRecord(result)) return [];
    // The result's fields win. For a sequential create, it has the path that was really created.
    return [{ op: String(operation["op"]), fields: { ...operation, ...result } }];
  });
}
