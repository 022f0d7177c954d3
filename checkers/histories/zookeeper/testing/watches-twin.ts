import {
  type Event,
  parentPath,
  parseSessionEvent,
  parseWatchEvent,
  type WatcherKind,
  type WatchEventType,
  type Zxid,
} from "../../../../model/index.ts";
import { readEvents } from "../history/read-events.ts";
import type { ZnodeCall } from "../history/calls.ts";

/*
 * The slow twin of checkWatches. It follows each session's connections and tries every way in which the
 * server may have answered. There are several, because the history has a response when it was noted, which
 * may be later than it was sent.
 *
 * A server applies transactions and executes the requests of the connection in order. It sends watch events
 * and answers in that order. A response shows the tree at its zxid. A request without a response may have
 * been executed at any zxid, or never. Watches disappear with the connection. If they are set again, each of
 * them first reports what has changed since the zxid in the request. There are two kinds of servers: those
 * that send the zxids of events, and those (before 3.9) that do not, and on which the modes of a connection's
 * watches of a path replace each other.
 */
interface WatchReport {
  readonly type: WatchEventType;
  readonly path: string;
  readonly zxid: Zxid;
}

type Manager = "data" | "child";

interface Watch {
  readonly manager: Manager;
  readonly mode: "standard" | "persistent" | "recursive";
  readonly path: string;
}

interface Connection {
  readonly isOld: boolean;
  readonly zxid: Zxid;
  readonly watches: readonly Watch[];
  /**
   * Events of the changes at `zxid`, or of missed changes, that are not sent yet. Those of one path are sent
   * in order.
   */
  readonly pending: readonly WatchReport[];
}

type Item =
  | { readonly what: "call" | "note" | "loss"; readonly call: ZnodeCall }
  | { readonly what: "event"; readonly told: WatchReport; readonly index: number }
  | { readonly what: "cut" };

/**
 * A request without a reply. A setWatches that the server has executed still has to report missed changes.
 */
interface Open {
  readonly call: ZnodeCall;
  readonly isTakenUp: boolean;
}

/** For events that report missed changes, and for servers that do not send zxids. */
const unknownZxid = -1;

/** One change of the tree. A creation and a deletion also change the parent's children. */
interface Change {
  readonly type: Exclude<WatchEventType, "NodeChildrenChanged">;
  readonly path: string;
  readonly zxid: Zxid;
}

function changesOf(calls: readonly ZnodeCall[]): Change[] {
  const writes = calls.filter(({ isWrite, outcome }) => isWrite && outcome === "ok");
  writes.sort((a, b) => a.zxid - b.zxid);
  const changes: Change[] = [];
  const owners = new Map<string, string>();
  const make = (op: string, path: string, mode: unknown, { zxid, session }: ZnodeCall): void => {
    if (op === "setData") changes.push({ type: "NodeDataChanged", path, zxid });
    if (op === "create") changes.push({ type: "NodeCreated", path, zxid });
    if (op === "delete") changes.push({ type: "NodeDeleted", path, zxid });
    if (op === "delete") owners.delete(path);
    if (op === "create" && String(mode).startsWith("ephemeral")) owners.set(path, session);
  };
  for (const call of writes) {
    const { op, path, createdPath, session, mode } = call;
    if (op === "closeSession") {
      for (const [each, owner] of owners) if (owner === session) make("delete", each, undefined, call);
    } else if (op === "multi") {
      const results = call.results ?? [];
      call.operations.forEach((part, i) => {
        const result = results[i];
        const at = result?.op === "create" ? result.path : part.path;
        make(part.op, at, "mode" in part ? part.mode : undefined, call);
      });
    } else make(op, op === "create" ? createdPath : path, mode, call);
  }
  return changes;
}

/** The watches of a manager that such an event triggers. */
function firedBy(
  watches: readonly Watch[],
  manager: Manager,
  type: WatchEventType,
  path: string,
): readonly Watch[] {
  return watches.filter((watch) => {
    if (watch.manager !== manager) return false;
    if (watch.mode !== "recursive") return watch.path === path;
    const isBelow = watch.path === path || path.startsWith(watch.path === "/" ? "/" : `${watch.path}/`);
    return isBelow && type !== "NodeChildrenChanged";
  });
}

/** The connection after all changes up to a zxid; undefined if an earlier event should have been sent. */
function advance(from: Connection, zxid: Zxid, changes: readonly Change[]): Connection | undefined {
  if (zxid < from.zxid) return undefined;
  let watches = from.watches;
  const pending = [...from.pending];
  const trigger = (managers: readonly Manager[], type: WatchEventType, path: string, at: Zxid): void => {
    const fired = managers.flatMap((manager) => firedBy(watches, manager, type, path));
    if (fired.length > 0) pending.push({ type, path, zxid: at });
    watches = watches.filter((watch) => watch.mode !== "standard" || !fired.includes(watch));
  };
  for (const change of changes) {
    const { type, path } = change;
    if (change.zxid <= from.zxid || change.zxid > zxid) continue;
    trigger(type === "NodeDeleted" ? ["data", "child"] : ["data"], type, path, change.zxid);
    if (type !== "NodeDataChanged") trigger(["child"], "NodeChildrenChanged", parentPath(path), change.zxid);
  }
  return pending.some((told) => told.zxid < zxid) ? undefined : { ...from, zxid, watches, pending };
}

function add(watches: readonly Watch[], isOld: boolean, watch: Watch): readonly Watch[] {
  const isReplaced = (each: Watch): boolean =>
    each.manager === watch.manager && each.path === watch.path && (isOld || each.mode === watch.mode);
  return [...watches.filter((each) => !isReplaced(each)), watch];
}

function addLasting(watches: readonly Watch[], isOld: boolean, mode: string, path: string): readonly Watch[] {
  if (mode === "persistent") {
    const data = add(watches, isOld, { manager: "data", mode: "persistent", path });
    return add(data, isOld, { manager: "child", mode: "persistent", path });
  }
  const data = add(watches, isOld, { manager: "data", mode: "recursive", path });
  return isOld ? add(data, isOld, { manager: "child", mode: "recursive", path }) : data;
}

function withoutRemoved(watches: readonly Watch[], isOld: boolean, call: ZnodeCall): readonly Watch[] {
  const kind = call.request["kind"] as WatcherKind;
  const isRemoved = ({ manager, mode, path }: Watch): boolean => {
    if (path !== call.path) return false;
    if (kind === "any") return true;
    if (kind === "persistent") return isOld || mode === "persistent";
    if (kind === "persistent-recursive") return manager === "data" && (isOld || mode === "recursive");
    return manager === (kind === "data" ? "data" : "child") && (isOld || mode === "standard");
  };
  return watches.filter((watch) => !isRemoved(watch));
}

/** The connection after the server has answered at `zxid`. `found` is true if the request found its node. */
function answeredAt(
  from: Connection,
  call: ZnodeCall,
  zxid: Zxid,
  found: boolean,
  changes: readonly Change[],
): Connection | undefined {
  const now = advance(from, zxid, changes);
  if (now === undefined || now.pending.length > 0) return undefined;
  const { watches, isOld } = now;
  const { op, path } = call;
  if (op === "removeWatches") return found ? { ...now, watches: withoutRemoved(watches, isOld, call) } : now;
  if (!call.setsWatches || !(found || op === "exists")) return now;
  if (op === "addWatch")
    return { ...now, watches: addLasting(watches, isOld, call.request["mode"] as string, path) };
  const manager = op === "getChildren" ? "child" : "data";
  return { ...now, watches: add(watches, isOld, { manager, mode: "standard", path }) };
}

interface Node {
  mzxid: Zxid;
  pzxid: Zxid;
}

/** The nodes that exist at a zxid. */
function nodesAt(zxid: Zxid, changes: readonly Change[]): ReadonlyMap<string, Node> {
  const nodes = new Map<string, Node>();
  for (const change of changes) {
    if (change.zxid > zxid) break;
    const { type, path } = change;
    const node = nodes.get(path);
    if (type === "NodeCreated") nodes.set(path, { mzxid: change.zxid, pzxid: change.zxid });
    else if (type === "NodeDeleted") nodes.delete(path);
    else if (node !== undefined) node.mzxid = change.zxid;
    const parent = nodes.get(parentPath(path));
    if (type !== "NodeDataChanged" && parent !== undefined) parent.pzxid = change.zxid;
  }
  return nodes;
}

/** The connection after the server has executed a setWatches, which has to report missed changes. */
function takenUp(from: Connection, call: ZnodeCall, changes: readonly Change[]): Connection | undefined {
  const now = advance(from, call.zxid, changes);
  if (now === undefined || now.pending.length > 0) return undefined;
  const { isOld } = now;
  const nodes = nodesAt(call.zxid, changes);
  const relative = call.request["relativeZxid"] as number;
  const paths = (name: string): readonly string[] => call.request[name] as readonly string[];
  const pending: WatchReport[] = [];
  let watches = now.watches;
  const notify = (type: WatchEventType, path: string): unknown =>
    pending.push({ type, path, zxid: unknownZxid });
  const watch = (manager: Manager, path: string): void => {
    watches = add(watches, isOld, { manager, mode: "standard", path });
  };
  for (const path of paths("data")) {
    const node = nodes.get(path);
    if (node === undefined) notify("NodeDeleted", path);
    else if (node.mzxid > relative) notify("NodeDataChanged", path);
    else watch("data", path);
  }
  for (const path of paths("exists")) {
    if (nodes.has(path)) notify("NodeCreated", path);
    else watch("data", path);
  }
  for (const path of paths("children")) {
    const node = nodes.get(path);
    if (node === undefined) notify("NodeDeleted", path);
    else if (node.pzxid > relative) notify("NodeChildrenChanged", path);
    else watch("child", path);
  }
  for (const path of paths("persistent")) watches = addLasting(watches, isOld, "persistent", path);
  for (const path of paths("persistentRecursive")) watches = addLasting(watches, isOld, "recursive", path);
  return { ...now, watches, pending };
}

/** The connection after the next event, for each way in which it can have been sent. */
function told(from: Connection, event: WatchReport, changes: readonly Change[]): readonly Connection[] {
  const isMissed = event.zxid === unknownZxid && from.pending.some(({ zxid }) => zxid === unknownZxid);
  const zxids =
    isMissed || event.zxid !== unknownZxid ? [event.zxid] : [from.zxid, ...changes.map(({ zxid }) => zxid)];
  return [...new Set(zxids)].flatMap((zxid) => {
    if (!isMissed && (event.zxid !== unknownZxid) === from.isOld) return [];
    const now = isMissed ? from : advance(from, zxid, changes);
    const first = now?.pending.findIndex(
      ({ path, type }) => path === event.path && (!isMissed || type === event.type),
    );
    if (now === undefined || first === undefined || now.pending[first]?.type !== event.type) return [];
    if ((now.pending[first]?.zxid === unknownZxid) !== isMissed) return [];
    return [{ ...now, pending: now.pending.toSpliced(first, 1) }];
  });
}

/** True if a server that keeps the guarantees of watches can have caused what the session saw. */
function isLegalFor(session: string, events: readonly Event[], calls: readonly ZnodeCall[]): boolean {
  const changes = changesOf(calls);
  const own = new Map<number, ZnodeCall>();
  for (const call of calls)
    if (call.session === session) own.set(call.invokedAt, call).set(call.completedAt, call);
  const items = events.flatMap((event): Item[] => {
    const watch = parseWatchEvent(event);
    if (watch !== undefined)
      return watch.session === session ? [{ what: "event", told: watch, index: event.index }] : [];
    if (event.f === "disconnect")
      return parseSessionEvent(event)?.session === session ? [{ what: "cut" }] : [];
    const call = own.get(event.index);
    if (call === undefined) return [];
    if (event.index === call.invokedAt) return [{ what: "call", call }];
    return [{ what: call.isAnswered ? "note" : "loss", call }];
  });
  /** A server cannot report a write that nobody has sent yet. */
  const isSentAfter = (zxid: Zxid, index: number): boolean =>
    calls.some(
      (call) => call.isWrite && call.outcome === "ok" && call.zxid === zxid && call.invokedAt > index,
    );
  const fail = new Set<string>();
  /** What may have happened in the meantime to the first of the open requests. */
  const silently = (at: number, now: Connection, [first, ...others]: readonly Open[]): boolean => {
    if (first === undefined) return false;
    const { call, isTakenUp } = first;
    if (!call.isAnswered) return lossesAt(now, call, changes).some((next) => goesOn(at, next, others));
    if (call.op !== "setWatches")
      return goesOn(at, answeredAt(now, call, call.zxid, call.outcome === "ok", changes), others);
    if (isTakenUp) return now.pending.length === 0 && goesOn(at, now, others);
    return goesOn(at, takenUp(now, call, changes), [{ call, isTakenUp: true }, ...others]);
  };
  const goesOn = (at: number, now: Connection | undefined, open: readonly Open[]): boolean => {
    if (now === undefined) return false;
    const key = JSON.stringify([at, now, open.map(({ call, isTakenUp }) => [call.invokedAt, isTakenUp])]);
    if (fail.has(key)) return false;
    const legal = tries(at, now, open);
    if (!legal) fail.add(key);
    return legal;
  };
  const tries = (at: number, now: Connection, open: readonly Open[]): boolean => {
    const item = items[at];
    if (item === undefined) return true;
    if (silently(at, now, open)) return true;
    if (item.what === "cut") return begin(at + 1);
    if (item.what === "call") return goesOn(at + 1, now, [...open, { call: item.call, isTakenUp: false }]);
    if (item.what === "event")
      return told(now, item.told, changes).some(
        (next) => !isSentAfter(next.zxid, item.index) && goesOn(at + 1, next, open),
      );
    if (item.what === "loss") return goesOn(at + 1, now, open);
    return open.every(({ call }) => call !== item.call) && goesOn(at + 1, now, open);
  };
  const begin = (at: number): boolean =>
    [false, true].some((isOld) => goesOn(at, { isOld, zxid: 0, watches: [], pending: [] }, []));
  return begin(0);
}

/** Every way in which an unanswered request may have been executed. */
function lossesAt(now: Connection, call: ZnodeCall, changes: readonly Change[]): readonly Connection[] {
  const zxids = new Set([now.zxid, ...changes.map(({ zxid }) => zxid)]);
  return [...zxids].flatMap((zxid) => {
    const found = call.op === "addWatch" || nodesAt(zxid, changes).has(call.path);
    return answeredAt(now, call, zxid, found, changes) ?? [];
  });
}

/** True if servers that keep the guarantees of watches can have caused what all sessions saw. */
export function isLegal(events: readonly Event[]): boolean {
  const { calls } = readEvents(events);
  const sessions = new Set(events.flatMap((event) => parseWatchEvent(event)?.session ?? []));
  for (const { setsWatches, session } of calls) if (setsWatches) sessions.add(session);
  return [...sessions].every((session) => isLegalFor(session, events, calls));
}
