import type { Zxid } from "../../../model/zxid.ts";
import { firstThat } from "../../ascending.ts";
import { groupBy } from "../../group-by.ts";
import { GuaranteeCheck } from "../../guarantee-check.ts";
import { EventReference } from "../../recorded-events.ts";
import { inOrderOfEvents } from "../history/moments.ts";
import type { Step } from "../history/steps.ts";
import type { OtherResponse, WatchStep, ZookeeperHistory } from "../history/zookeeper-history.ts";
import { referTo } from "../guarantees/describe.ts";
import { eventOf, isSet, pathsUpwards, watchesOf } from "../watches/watch-kinds.ts";
import { referToChange } from "./contradictions.ts";
import { type HistoryFacts, type KnownChange, type Lifetime, PathFacts, changeAfter } from "./facts.ts";
import { placeOfEvent } from "../../event-names.ts";

/** A known change that a watch has to report. */
interface Owed {
  readonly step: Step;
  readonly path: string;
  readonly change: KnownChange;
}

/** The changes that a persistent watch has to report, in order, and how many of them are past. */
interface Standing {
  readonly owed: readonly Owed[];
  next: number;
}

/** What is known of the watches of one connection. Its keys are "data PATH" and "children PATH". */
class ConnectionWatches {
  /** True if the history has it from its handshake on. */
  readonly isWhole: boolean;
  readonly owed = new Map<string, Owed>();
  /** The least zxid in `owed`, or a smaller one. */
  firstOwed: Zxid = Infinity;
  /** By path. */
  readonly standing = new Map<string, Standing>();
  /** The one-shot watches that may be set. */
  readonly armed = new Set<string>();
  /** The paths that may have a persistent watch. */
  readonly persistent = new Set<string>();
  /** The zxids of the events since the last response, by "type path"; -1 if the server sends none. */
  readonly received = new Map<string, Zxid[]>();
  /** By "type path": the zxid of the last such event; Infinity if the server sends none. */
  readonly lastEvent = new Map<string, Zxid>();
  /** The watches of requests without a response yet, with the number of these requests. */
  readonly asked = new Map<string, number>();
  /** The path of the last event, if it was a deletion that ended both a data watch and a child watch. */
  endedBoth: string | undefined;

  constructor(isWhole: boolean) {
    this.isWhole = isWhole;
  }

  /** The watches on this path may be gone, and owe nothing. */
  forget(path: string): void {
    for (const kind of ["data", "children"]) this.owed.delete(`${kind} ${path}`);
    this.standing.delete(path);
  }
}

/**
 * Finds watches that stayed silent although their connection got a response from after a known change, and events without a
 * watch. It checks only watches whose request is in the history. O(n log n) for one-shot watches.
 */
export function checkKnownWatches(history: ZookeeperHistory, facts: HistoryFacts): GuaranteeCheck {
  return new KnownWatches(history, facts).check();
}

class KnownWatches {
  readonly #guarantee = new GuaranteeCheck(
    "watches",
    "A watch reports a change once, and before its client can read the change.",
  );
  readonly #history: ZookeeperHistory;
  readonly #facts: HistoryFacts;
  /** By session and server. */
  readonly #connections = new Map<string, ConnectionWatches>();
  /** Before 3.9, a watch replaces one of another mode on its path. Only from 3.9 on do events have zxids. */
  readonly #modesCoexist: boolean;

  constructor(history: ZookeeperHistory, facts: HistoryFacts) {
    this.#history = history;
    this.#facts = facts;
    this.#modesCoexist = history.watches.some(({ zxid }) => zxid > 0);
  }

  check(): GuaranteeCheck {
    const { watching } = this.#history;
    if (watching.length === 0) return this.#guarantee;
    for (const moment of inOrderOfEvents(this.#history, watching)) {
      if ("life" in moment) {
        const { life } = moment;
        if ("server" in life) this.#restart(life.session, life.server, life.f === "connect");
      } else if ("watch" in moment)
        this.#fired(this.#of(moment.watch.session, moment.watch.server), moment.watch);
      else if ("asked" in moment) this.#ask(moment.asked, 1);
      else if ("answered" in moment) this.#answered(moment.answered);
      else {
        const own = this.#of(moment.other.session, moment.other.server);
        this.#findSilent(own, moment.other);
        own.received.clear();
      }
    }
    return this.#guarantee;
  }

  #restart(session: string, server: string, isConnect: boolean): void {
    const [before, own] = [this.#of(session, server), new ConnectionWatches(isConnect)];
    this.#connections.set(`${session} ${server}`, own);
    if (!isConnect || before.isWhole) return;
    // A client may send requests before its handshake is answered.
    for (const [key, count] of before.asked) own.asked.set(key, count);
    for (const path of before.persistent) own.persistent.add(path);
  }

  #of(session: string, server: string): ConnectionWatches {
    let own = this.#connections.get(`${session} ${server}`);
    if (own === undefined)
      this.#connections.set(`${session} ${server}`, (own = new ConnectionWatches(false)));
    return own;
  }

  /** An event may overtake the response to the request that set its watch. */
  #ask(step: Step, by: 1 | -1): void {
    const own = this.#of(step.session, step.server);
    for (const {
      kinds: [kind],
      path,
    } of watchesOf(step)) {
      const key = `${kind} ${path}`;
      if (kind === "data" || kind === "children") own.asked.set(key, (own.asked.get(key) ?? 0) + by);
      else own.persistent.add(path);
      if (own.asked.get(key) === 0) own.asked.delete(key);
    }
  }

  #fired(own: ConnectionWatches, { type, path, index, zxid }: WatchStep): void {
    const keys = kindsEndedBy(type).map((kind) => `${kind} ${path}`);
    const isExplained =
      keys.some((key) => own.armed.has(key) || own.asked.has(key)) ||
      pathsUpwards(path).some((above) => own.persistent.has(above));
    if (own.isWhole && keys.length > 0 && !isExplained)
      this.#guarantee.broken({
        kind:
          type === "NodeDeleted" && own.endedBoth === path ? "wrong-child-watch" : "unexpected-watch-event",
        details: { case: "unwatched-event", event: placeOfEvent(this.#history.events.at(index)), type, path },
        at: new EventReference(this.#history.events, index),
        path,
      });
    if (own.isWhole || keys.some((key) => own.owed.has(key))) this.#guarantee.checked();
    own.endedBoth = keys.filter((key) => own.armed.has(key)).length === 2 ? path : undefined;
    for (const key of keys) own.owed.delete(key);
    for (const key of keys) own.armed.delete(key);
    const key = `${type} ${path}`;
    if (own.received.get(key)?.push(zxid) === undefined) own.received.set(key, [zxid]);
    own.lastEvent.set(key, zxid > 0 ? zxid : Infinity);
  }

  #answered(step: Step): void {
    const own = this.#of(step.session, step.server);
    const { op, path, zxid } = step;
    // A server removes the watches of a session before it deletes its znodes.
    if (zxid > 0 && op !== "closeSession") this.#findSilent(own, { index: step.completedAt, f: op, zxid });
    const wanted = watchesOf(step);
    if (op === "removeWatches") own.forget(path);
    for (const {
      kinds: [kind],
      path: watched,
      list,
    } of isSet(step) ? wanted : []) {
      const isOneShot = kind === "data" || kind === "children";
      if (isOneShot) own.armed.add(`${kind} ${watched}`);
      if (!this.#modesCoexist) {
        // Within setWatches too, where the persistent watches come last.
        if (isOneShot) own.standing.delete(watched);
        else own.forget(watched);
      }
      if (zxid <= 0) continue;
      // An old server reports the changes that setWatches finds with the mode that the path had last.
      if (!isOneShot && (this.#modesCoexist || list === undefined))
        own.standing.set(watched, this.#standing(step, watched, kind === "recursive"));
      else if (isOneShot) this.#owe(own, step, kind, watched);
    }
    this.#ask(step, -1);
    if (zxid > 0) own.received.clear();
  }

  #findSilent(own: ConnectionWatches, response: Pick<OtherResponse, "index" | "f" | "zxid">): void {
    const { index, f, zxid } = response;
    const report = ({ step: setting, path, change }: Owed): void =>
      this.#guarantee.broken({
        kind: "missed-watch-event",
        details: {
          case: "unreported-change",
          setBy: referTo(setting),
          path,
          change: referToChange(change),
          response: { f, zxid, ...placeOfEvent(this.#history.events.at(index)) },
        },
        at: new EventReference(this.#history.events, index),
        with: [setting.reply, change.shownBy],
        path,
        zxid: change.zxid,
      });
    if (own.firstOwed <= zxid) {
      own.firstOwed = Infinity;
      for (const [key, owed] of own.owed) {
        if (owed.change.zxid > zxid) own.firstOwed = Math.min(own.firstOwed, owed.change.zxid);
        else if (own.owed.delete(key)) report(owed);
      }
    }
    for (const watch of own.standing.values()) {
      // One event serves all watches of a connection.
      const left = new Map<string, Zxid[]>();
      for (
        let owed = watch.owed[watch.next];
        owed !== undefined && owed.change.zxid <= zxid;
        owed = watch.owed[++watch.next]
      )
        if (!hasReceived(own, owed, left)) report(owed);
    }
  }

  #owe(own: ConnectionWatches, step: Step, kind: "data" | "children", path: string): void {
    const facts = this.#facts.byPath.get(path);
    const key = `${kind} ${path}`;
    // setWatches reports a missed change at once, instead of setting the watch.
    if (
      facts === undefined ||
      own.owed.has(key) ||
      (step.op === "setWatches" && [...own.received.keys()].some((each) => each.endsWith(` ${path}`)))
    )
      return;
    const undated = facts.undated(kind);
    const changes = [
      undated[firstThat(undated.length, (at) => undated[at]!.after! >= step.zxid)],
      changeAfter(kind === "children" ? facts.childChanges : facts.changes, step.zxid),
      kind === "data" ? this.#facts.endOfOwner(step.stat) : undefined,
    ];
    const [change] = changes.filter((each) => each !== undefined).sort((a, b) => a.zxid - b.zxid);
    if (change === undefined || change.zxid <= step.zxid) return;
    // The event may have overtaken this response.
    if (own.received.get(`${eventOf[change.type]} ${path}`)?.includes(change.zxid) === true) return;
    if (this.#mayBeHidden(step, path, facts.lifetimeAt(change)))
      return this.#guarantee.notChecked("an ACL may hide them");
    own.owed.set(key, { step, path, change });
    own.firstOwed = Math.min(own.firstOwed, change.zxid);
  }

  #standing(step: Step, watched: string, isRecursive: boolean): Standing {
    const { byPath } = this.#facts;
    const paths = isRecursive
      ? [...byPath.keys()].filter(
          (path) => path === watched || path.startsWith(watched === "/" ? watched : `${watched}/`),
        )
      : [watched];
    const owed = paths.flatMap((path) => {
      const facts = byPath.get(path) ?? new PathFacts();
      const later = [
        ...facts.changes,
        ...facts.undated("data"),
        ...(isRecursive ? [] : [...facts.childChanges, ...facts.undated("children")]),
      ].filter(({ after, zxid }) => (after === undefined ? zxid > step.zxid : after >= step.zxid));
      const distinct = new Map(later.map((change) => [`${change.zxid} ${change.type}`, change]));
      const byZnode = groupBy([...distinct.values()], (change) => facts.lifetimeAt(change).from);
      const visible = [...byZnode.values()].flatMap((changes) => {
        if (!this.#mayBeHidden(step, path, facts.lifetimeAt(changes[0]!))) return changes;
        this.#guarantee.notChecked("an ACL may hide them", changes.length);
        return [];
      });
      return visible.flatMap((change) =>
        Array.from({ length: Math.max(1, change.times ?? 1) }, () => ({ step, path, change })),
      );
    });
    return { owed: owed.sort((a, b) => a.change.zxid - b.change.zxid), next: 0 };
  }

  /**
   * A server sends an event only to a client that may read the znode. Somebody outside the history may have set its ACL.
   * Another znode at the same path says nothing about it, and neither does a read with other credentials or a later ACL.
   */
  #mayBeHidden(watch: Step, path: string, { from, to }: Lifetime): boolean {
    const { sightings } = this.#facts.byPath.get(path)!;
    const firstFrom = (zxid: Zxid): number =>
      firstThat(sightings.length, (at) => sightings[at]!.step.zxid >= zxid);
    const first = firstFrom(Math.max(from, watch.zxid + 1));
    if ((sightings[first]?.stat.aversion ?? 0) > 0 || this.#facts.hasNewAcl(path)) return true;
    if (watch.readsTree && watch.outcome === "ok") return false;
    if (this.#facts.isOpenlyCreated(path, from) && !this.#history.unreadable.has(path)) return false;
    return !sightings
      .slice(first, firstFrom(to))
      .some(({ step, stat }) => step.op === "getData" && stat.aversion === 0 && isSameReader(step, watch));
  }
}

/** True if the read comes from the session of the watch, with no credentials that the watch lacked. */
function isSameReader(read: Step, watch: Step): boolean {
  return (
    read.session === watch.session &&
    read.identities.every(({ scheme, id }) =>
      watch.identities.some((had) => had.scheme === scheme && had.id === id),
    )
  );
}

/** Looks for the event of a change, and takes it out of `left`, which has the events that no earlier change has taken. */
function hasReceived(
  { received, lastEvent }: ConnectionWatches,
  { path, change }: Owed,
  left: Map<string, Zxid[]>,
): boolean {
  const key = `${eventOf[change.type]} ${path}`;
  if (change.after !== undefined) return (lastEvent.get(key) ?? 0) > change.after;
  if (!left.has(key)) left.set(key, [...(received.get(key) ?? [])]);
  const zxids = left.get(key)!;
  const at = zxids.findIndex((zxid) => zxid === change.zxid || zxid <= 0);
  if (at === -1) return false;
  zxids.splice(at, 1);
  return true;
}

function kindsEndedBy(type: string): readonly string[] {
  if (type === "NodeChildrenChanged") return ["children"];
  if (type === "NodeDeleted") return ["data", "children"];
  return type === "NodeCreated" || type === "NodeDataChanged" ? ["data"] : [];
}
