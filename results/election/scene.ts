import {
  childPath,
  type Event,
  fieldsOf,
  nameOfProcess,
  noOwner,
  parentPath,
  type Picture,
  type PictureItem,
  type PicturePart,
  sequenceNumber,
  watchesProcess,
} from "../../model/index.ts";
import { clientsOfSessions, isWaiting } from "../../model/recipes/index.ts";
import { shortName, type WinnerRole } from "./sentences.ts";

/*
 * Besides requests, replies and watch events, the history of an election has these events about a client:
 *
 *     session            it has got the session in `value`
 *     believes           it claims to lead, or to hold the lock; `believes-no-more` ends the claim
 *     session-ended      the session in `value` has ended, and the client does not know that yet
 *     session-expired    the client has learned that its session has ended
 *     frozen, awake      its process is paused, and runs again
 *     killed             its process is gone
 */

/** The lane and the box of the servers. */
export const service = "ZooKeeper";

interface Znode {
  /** Undefined if it is persistent, or if its owner is unknown. */
  session?: string | undefined;
  /** The reply to its create, or the end of that request without one. */
  readonly creation: Event | undefined;
}

interface Client {
  /** It believes that it leads, or that it holds the lock. */
  claims: boolean;
  /** It has been asked to lead or to lock, and that operation has not ended. */
  waits: boolean;
  /** One of the phrases of `conditionAfter`; undefined while nothing is wrong with the client. */
  condition: string | undefined;
  session?: string;
  readonly watches: Set<string>;
}

/** The events that change a client's condition. Undefined means that it is back to normal. */
const conditionAfter: ReadonlyMap<string, string | undefined> = new Map([
  ["session-ended", "its session has ended, and it does not know"],
  ["session-expired", "it knows that its session has expired"],
  ["disconnect", "disconnected"],
  ["frozen", "frozen"],
  ["awake", undefined],
  ["connect", undefined],
]);

/** A picture shows this many children of a znode, and this many of a client's latest watches. */
const znodesMax = 12;
const watchesMax = 2;

/**
 * The znodes and the clients of an election, as far as the events until now show them. Call `applyEvent` for
 * each event in order, and `picture` wherever a step needs one.
 *
 * The history has only what clients saw, so the znodes are inferred. One appears when a create succeeds or a
 * reply shows it. It disappears when a reply or a watch event shows it gone, or when its session ends.
 */
export class ElectionScene {
  readonly znodes: Map<string, Znode> = new Map();
  readonly #clients = new Map<string, Client>();
  /** The process "program-N" of each session. */
  readonly #programsBySession: ReadonlyMap<string, Event["process"]>;
  readonly #endedSessions = new Set<string | undefined>();
  /** Creates that ended without a reply. Each may explain a znode that a later reply shows. */
  readonly #unansweredCreates: Event[] = [];
  /** The highest zxid that any client has seen so far. A reply with a lower one is *late*. */
  #latestZxid = 0;

  constructor(events: readonly Event[]) {
    this.#programsBySession = clientsOfSessions(events);
  }

  /** "c1"; undefined for an event of the harness. */
  clientOf({ process, session }: Pick<Event, "process" | "session">): string | undefined {
    // "client-1" and "program-1" name a client. Any other process belongs to the owner of its session.
    const namesClient = /^(?:client|program)-\d/.test(String(process));
    return namesClient ? nameOfProcess(process) : this.#clientOfSession(session);
  }

  /** The client that owns a znode now; undefined if none does. */
  ownerOf(path: string): string | undefined {
    return this.#clientOfSession(this.znodes.get(path)?.session);
  }

  #clientOfSession(session: string | undefined): string | undefined {
    const process = session === undefined ? undefined : this.#programsBySession.get(session);
    return process === undefined ? undefined : nameOfProcess(process);
  }

  /** True if a reply to getChildren is late, and lists a znode that is gone. */
  isOutdated({ value, zxid = Infinity }: Event): boolean {
    const { path, children } = fieldsOf(value);
    if (zxid >= this.#latestZxid || !Array.isArray(children)) return false;
    return children.some((name) => !this.znodes.has(childPath(String(path), String(name))));
  }

  /** Advances the scene by one event. */
  applyEvent(event: Event): void {
    const name = this.clientOf(event);
    if (name === undefined) return;
    this.#changeClient(this.#ensureClient(name), event);

    const { type, f, session, value, zxid = 0 } = event;
    if (f === "session-ended") this.#endSession(String(value));
    else if (f === "session-expired" || (f === "closeSession" && type === "ok")) this.#endSession(session);
    else if (f === "create" && type === "info") this.#unansweredCreates.push(event);
    else if (type !== "invoke") this.#changeZnodes(event);
    this.#latestZxid = Math.max(this.#latestZxid, zxid);
  }

  /** A box for the service, with a row of znodes for each parent, and a box for each of these clients. */
  picture(clients: readonly string[], role: WinnerRole): Picture {
    const paths = [...this.znodes.keys()].sort((a, b) => (sequenceNumber(a) ?? 0) - (sequenceNumber(b) ?? 0));
    const rows = [...new Set(paths.map(parentPath))].map((label) => {
      const children = paths.filter((path) => parentPath(path) === label);
      const more = children.length > znodesMax ? [{ text: `${children.length - znodesMax} more` }] : [];
      return {
        label,
        items: [...children.slice(0, znodesMax).map((path) => this.#drawZnode(path)), ...more],
      };
    });
    return [{ name: service, rows }, ...clients.map((name) => this.#drawClient(name, role))];
  }

  #ensureClient(name: string): Client {
    if (!this.#clients.has(name))
      this.#clients.set(name, { claims: false, waits: false, condition: undefined, watches: new Set() });
    return this.#clients.get(name)!;
  }

  #changeClient(client: Client, { process, type, f, value, error }: Event): void {
    const { path, watch } = fieldsOf(value);
    if (f === "believes") client.claims = true;
    if (f === "believes-no-more" || f === "killed") client.claims = false;
    if (f === "session") client.session = String(value);
    if (isWaiting(f)) client.waits = type === "invoke";
    if (conditionAfter.has(f)) client.condition = conditionAfter.get(f);
    // Only `exists` sets a watch on a znode that is missing.
    const canSetWatch = type === "ok" || (f.endsWith("exists") && error === "NoNode");
    if (watch === true && canSetWatch) client.watches.add(String(path));
    const hasWatchFired = process === watchesProcess;
    if (hasWatchFired) client.watches.delete(String(path));
    if (["session-ended", "session-expired", "closeSession", "killed"].includes(f)) client.watches.clear();
  }

  /** Learns from a reply or a watch event which znodes exist, and who owns them. */
  #changeZnodes(event: Event): void {
    // With Infinity, an event without a zxid never counts as late.
    const { type, f, value, error, session, zxid = Infinity } = event;
    const { path } = fieldsOf(value);
    if (typeof path !== "string") return;
    const isCreated = f === "create" && type === "ok";
    // The reply may be recorded after the end of its session, which has already deleted an ephemeral znode.
    if (isCreated && !this.#endedSessions.has(session)) this.#add(path, event);

    // A late reply, or one of a server that lags, shows an earlier state: a znode that it lacks may have been
    // created again since. A sequential name is not used twice, so there even a late reply counts.
    const isLate = zxid < this.#latestZxid;
    const isGone = f === "NodeDeleted" || error === "NoNode" || (f === "delete" && type === "ok");
    const mayExistAgain = isLate && sequenceNumber(path) === undefined;
    if (isGone && !mayExistAgain) this.znodes.delete(path);
    if (!isLate) this.#learnExistingZnodes(path, event);
  }

  /** A reply about `path` can show znodes in three ways: by a list, by NodeExists, or by a Stat's owner. */
  #learnExistingZnodes(path: string, { value, error }: Event): void {
    const { children, stat } = fieldsOf(value);
    if (Array.isArray(children)) {
      this.#setChildren(path, new Set(children.map((name) => childPath(path, String(name)))));
    }
    if (error === "NodeExists") this.#discover(path);
    const { ephemeralOwner = noOwner } = fieldsOf(stat);
    if (ephemeralOwner !== noOwner) {
      this.#discover(path);
      this.znodes.get(path)!.session = String(ephemeralOwner);
    }
  }

  #setChildren(parent: string, paths: ReadonlySet<string>): void {
    for (const path of this.znodes.keys())
      if (parentPath(path) === parent && !paths.has(path)) this.znodes.delete(path);
    for (const path of paths) this.#discover(path);
  }

  /** Adds a znode if the scene lacks it. Such a znode may come from a create whose reply was lost. */
  #discover(path: string): void {
    if (this.znodes.has(path)) return;
    // A sequential create asks for the path without its ten digits.
    const requestedPaths = [path, path.replace(/\d{10}$/, "")];
    const creates = this.#unansweredCreates;
    const creation = creates.findLast(({ value }) =>
      requestedPaths.includes(String(fieldsOf(value)["path"])),
    );
    // One create explains only one znode.
    if (creation !== undefined) creates.splice(creates.indexOf(creation), 1);
    this.#add(path, creation);
  }

  #add(path: string, creation: Event | undefined): void {
    const isEphemeral = String(fieldsOf(creation?.value)["mode"]).startsWith("ephemeral");
    this.znodes.set(path, { creation, session: isEphemeral ? creation?.session : undefined });
  }

  /** Removes the ephemeral znodes of a session. */
  #endSession(session: string | undefined): void {
    this.#endedSessions.add(session);
    for (const [path, znode] of this.znodes) if (znode.session === session) this.znodes.delete(path);
  }

  #drawZnode(path: string): PictureItem {
    const { session, creation } = this.znodes.get(path)!;
    const watchers = [...this.#clients].filter(([, { watches }]) => watches.has(path)).map(([name]) => name);
    const notes: string[] = [];
    if (session !== undefined) notes.push(`owner ${this.ownerOf(path) ?? session}`);
    else if (creation !== undefined) notes.push("persistent");
    if (creation?.type === "info") notes.push("its create got no reply");
    if (watchers.length > 0) notes.push(`watched by ${watchers.join(", ")}`);
    return { text: shortName(path), notes };
  }

  #drawClient(name: string, role: WinnerRole): PicturePart {
    const { claims, waits, condition, watches, session } = this.#ensureClient(name);
    const paths = [...this.znodes.keys()];
    // The scene need not know a parent itself. It exists if it has a child.
    const exists = (path: string): boolean =>
      paths.some((each) => each === path || parentPath(each) === path);
    const facts = [...watches]
      .slice(-watchesMax)
      .map((path) => `watches ${shortName(path)}${exists(path) ? "" : ", which is gone"}`);
    if (condition !== undefined) facts.unshift(condition);
    if (session !== undefined) facts.push(`session ${session}`);
    if (claims) return { name, role, tone: "leads", facts };
    if (!waits) return { name, role: "out", facts };
    return {
      name,
      role: "waiting",
      tone: "looks",
      facts: watches.size === 0 ? [...facts, "has no watch"] : facts,
    };
  }
}
