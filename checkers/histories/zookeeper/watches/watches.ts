import { type Zxid, counterOf, epochOf } from "../../../../model/zxid.ts";
import type { GuaranteeCheck } from "../../../verdicts/guarantee-check.ts";
import { EventReference } from "../../../verdicts/recorded-events.ts";
import { asKind, type Doubt } from "../../../verdicts/sentences/index.ts";
import { hasZxid } from "../../../support/zxids.ts";
import { referTo } from "../history/describe.ts";
import { type ZnodeCall, isUnknownSession } from "../history/calls.ts";
import {
  type WatchCall,
  type ZookeeperHistory,
  changeByEvent,
  eventByChange,
} from "../history/zookeeper-history.ts";
import { reportContradiction } from "../scan/contradictions.ts";
import type { ZxidScan } from "../scan/zxid-scan.ts";
import { type WatchedChanges, typesReportedBy } from "./changes.ts";
import { connectionsOf, ServerProgress } from "./connections.ts";
import { SentEvents, type WatchContext, catchesUp } from "./sent-events.ts";
import { type HeldWatch, WatchTable } from "./watch-table.ts";
import { permission } from "../../../../model/sequential/znodes/index.ts";
import { searchFirst, searchIndex } from "../../../../model/ascending.ts";
import { appendTo } from "../../../support/collections.ts";
import { placeOfEvent } from "../../../verdicts/event-names.ts";
import type { ZnodeChange, KnownAcl } from "../scan/znode.ts";
import { beginCheck } from "../../../verdicts/checks/index.ts";

/** Checks the watch events of each connection by the changes that the scan has found (README.md). */
export function checkWatches(
  history: ZookeeperHistory,
  scan: ZxidScan,
  changes: WatchedChanges,
  { hasOneClock, isInWireOrder }: { readonly hasOneClock: boolean; readonly isInWireOrder: boolean },
): GuaranteeCheck {
  const { servers, isWhole } = scan.options;
  const { events, floor } = history;
  const guarantee = beginCheck("watches");
  changes.collect(scan.tree, scan.timeline, history.watches);
  const shared = { changes, servers, events, guarantee, hasOneClock };
  const sessionDoubt = findDoubt(history);
  // Only the first transaction of an ensemble rules out older watches. An older znode makes them likely.
  const hasPast = counterOf(floor) > 1 || epochOf(floor) > 1;
  const isExcerpt = !isWhole || [...scan.timeline.datedChanges.keys()].some((zxid) => zxid < floor);

  for (const connections of connectionsOf(history, isWhole)) {
    let table!: WatchTable;
    let startDoubt: Doubt | undefined;
    for (const connection of connections) {
      if (connection.start !== "continued") {
        const isNew = connection.start === "handshake" || (isWhole && connection !== connections[0]);
        table = new WatchTable(changes, isNew || !isExcerpt);
        startDoubt = !isNew && hasPast ? "older-watch" : undefined;
      } else {
        const waiting = table.current.filter(
          ({ event, certainUpTo }) => event === undefined && certainUpTo === Infinity,
        );
        if (waiting.length > 0) guarantee.count("watches not followed to their end", waiting.length);
      }
      const report: WatchContext["report"] = (finding, { type, path, zxid }, evidence) => {
        const [at, ...others] = evidence.map((index) => new EventReference(events, index));
        const lacksWatch = finding.kind === "unexpected-watch-event" && table.isComplete;
        const doubt = finding.doubt ?? sessionDoubt ?? (lacksWatch ? startDoubt : undefined);
        const isOptimized =
          type === "NodeDeleted" && (servers.settings?.optimizedWatches ?? history.facts.hasOptimizedWatches);
        const named = isOptimized ? asKind("wrong-child-watch", finding) : finding;
        guarantee.broken({ ...named, at, with: others, path, zxid, doubt });
      };
      const sendsZxids = connection.events.some(hasZxid) || servers.have("eventZxids");
      for (const wrong of table.execute(connection, sendsZxids)) {
        const doubt = sessionDoubt ?? (wrong.call.outcome === "ok" ? startDoubt : undefined);
        guarantee.broken({ ...reportContradiction(wrong, events), doubt });
      }
      if (connection.events.length + table.current.length === 0) continue;
      const progress = new ServerProgress(connection, isInWireOrder);
      checkEvents({ connection, progress, table, sendsZxids: sendsZxids === true, report, ...shared });
    }
  }
  return guarantee;
}

function checkEvents(context: WatchContext): void {
  const sent = new SentEvents(context);
  for (const event of context.connection.events) sent.check(event);
  const owed = new OwedEvents(context);
  for (const watch of context.table.current) owed.check(watch);
}

/** A request without a session may have changed the watches of any, or have ended its connection. */
function findDoubt({ watching, open }: ZookeeperHistory): Doubt | undefined {
  const unknown = [...watching, ...open].find(({ session }) => isUnknownSession(session));
  return unknown && { withoutSession: referTo(unknown) };
}

/** An event, and the newest transaction that it can have reported. */
interface Arrival {
  readonly event: WatchCall;
  readonly upTo: Zxid;
}

const hiddenByAcl = "an ACL may hide them";

/** The changes of one queue need one event each. A change without a queue uses up no event. */
function queueOf(watch: HeldWatch, change: ZnodeChange, mayBeHidden: boolean): string | undefined {
  const queue = `${watch.manager} ${watch.mode} ${watch.path.length} ${change.path}`;
  if (watch.mode === "one-shot") return mayBeHidden ? undefined : queue;
  // A change that the history only suggests may be one that was matched already.
  if (change.status !== "made") return undefined;
  // A hidden change must not take the event of a visible one, so it competes only within its multi.
  return mayBeHidden ? `${change.upTo} ${change.type} ${queue}` : queue;
}

/** A watch that surely exists must report a change that has surely happened, before any later message. */
class OwedEvents {
  readonly #context: WatchContext;
  /** By path, in order. */
  readonly #arrivals = new Map<string, Arrival[]>();
  /** By `queueOf`: how many of the path's events the changes of that queue have passed. */
  readonly #passed = new Map<string, number>();
  readonly #logins: readonly ZnodeCall[];
  readonly #caughtUp = new Set<WatchCall>();
  /** Several watches share one event, so they also share a finding. */
  readonly #missed = new Set<string>();

  constructor(context: WatchContext) {
    this.#context = context;
    this.#logins = context.connection.calls.filter(({ op }) => op === "addAuth");
    let upTo = Infinity;
    for (const event of context.connection.events.toReversed()) {
      upTo = hasZxid(event)
        ? event.zxid
        : Math.min(upTo, context.progress.responseAfter(event.index)?.zxid ?? upTo);
      appendTo(this.#arrivals, event.path, { event, upTo });
    }
    for (const arrivals of this.#arrivals.values()) arrivals.reverse();
  }

  /** Call it for the watches of the connection, in order. */
  check(watch: HeldWatch): void {
    if (watch.catchUp !== undefined && !this.#checkCatchUp(watch)) return;
    const { changes, progress } = this.#context;
    for (const change of changes.certainAfter(watch, watch.after)) {
      const dueAt = progress.dueAt(change.upTo);
      if (change.upTo > watch.certainUpTo) return;
      if (dueAt === undefined) return this.#noteIfUnderWay(watch, change);
      this.#checkChange(watch, change, dueAt);
      if (watch.mode === "one-shot") return;
    }
  }

  /** No message has followed the change. If the connection was still open, its event may have been lost. */
  #noteIfUnderWay(watch: HeldWatch, { path, after, shownAt = Infinity }: ZnodeChange): void {
    const { connection, guarantee } = this.#context;
    const hasArrived = watch.event !== undefined || (this.#arrivals.get(path)?.at(-1)?.upTo ?? 0) > after;
    if (!hasArrived && shownAt < connection.endsAt) guarantee.tolerate("events under way");
  }

  /** Returns true if the setWatches has reported no missed change, and so must have set the watch. */
  #checkCatchUp(watch: HeldWatch): boolean {
    const { servers, guarantee, report } = this.#context;
    const { call, path, manager } = watch;
    const { reports, types, acl } = watch.catchUp!;
    const candidates = (this.#arrivals.get(path) ?? [])
      .map(({ event }) => event)
      .filter((event) => event.index < call.completedAt && catchesUp(watch, event));
    const isVisible =
      types[0] === "deleted" || servers.have("missedEventsNeedRead") === false || this.#mayRead(acl, watch);
    if (reports !== true) return isVisible && candidates.length === 0;

    const event = candidates.find((each) => !this.#caughtUp.has(each));
    if (event !== undefined) this.#caughtUp.add(event);
    else if (!isVisible) guarantee.notChecked(hiddenByAcl);
    else {
      const details = {
        setBy: referTo(call),
        list: manager,
        path,
        since: call.request["relativeZxid"] as Zxid,
      };
      const missing = { type: eventByChange[types[0]!], path, zxid: call.zxid };
      report({ kind: "missed-change-on-reconnect", details }, missing, [call.completedAt, call.invokedAt]);
    }
    return false;
  }

  #checkChange(watch: HeldWatch, change: ZnodeChange, dueAt: number): void {
    const { servers, guarantee, sendsZxids } = this.#context;
    // The usual case needs no look at the gaps.
    if (sendsZxids && watch.event?.zxid === change.upTo && watch.event.index < dueAt) return;
    const triggers = this.#triggersOf(watch, change);
    const mayHide = servers.have("eventsNeedRead") !== false;
    // Only a multi that replaces the znode can have brought a new ACL, and that begins with a deletion.
    const meetsFirstAcl = watch.mode === "one-shot" || change.type === "deleted";
    const isVisible = ({ acl }: ZnodeChange): boolean =>
      this.#mayRead(acl, watch) || (meetsFirstAcl && this.#mayRead(acl?.first, watch));
    const doubtful = mayHide ? triggers.filter((trigger) => !isVisible(trigger)) : [];
    const queue = queueOf(watch, change, doubtful.length > 0);
    if (triggers.length === 0 || this.#findEvent(watch, triggers, dueAt, queue)) return;
    const key = `${change.type} ${change.upTo} ${change.path}`;
    if (this.#missed.has(key)) return;
    this.#missed.add(key);
    if (doubtful.every(({ acl }) => this.#presumablyReads(acl, watch)))
      this.#report(watch, change, dueAt, doubtful.length > 0);
    else if (doubtful.some(({ acl }) => servers.permit(acl?.options, permission.read, watch.call) !== false))
      guarantee.notChecked(hiddenByAcl);
  }

  /**
   * The watch has fired for one of these. A one-shot watch may do so for an unknown change before this one.
   */
  #triggersOf(watch: HeldWatch, change: ZnodeChange): readonly ZnodeChange[] {
    const isOneShot = watch.mode === "one-shot";
    const triggers = change.status === "made" ? [change] : [];
    if (!isOneShot && triggers.length > 0) return triggers;
    const range = { after: isOneShot ? watch.after : change.after, upTo: change.upTo };
    for (const type of isOneShot ? typesReportedBy(watch) : [change.type]) {
      for (const other of this.#context.changes.within(type, change.path, range)) {
        if (other.status !== "possible") continue;
        triggers.push({
          ...other,
          after: Math.max(other.after, range.after),
          upTo: Math.min(other.upTo, range.upTo),
        });
      }
    }
    return triggers;
  }

  #findEvent(watch: HeldWatch, triggers: readonly ZnodeChange[], dueAt: number, queue?: string): boolean {
    const { path } = triggers[0]!;
    const arrivals = this.#arrivals.get(path) ?? [];
    const after = triggers.reduce((least, trigger) => Math.min(least, trigger.after), Infinity);
    const first = searchIndex(
      arrivals,
      ({ upTo, event }) => upTo > after && event.index > watch.call.invokedAt,
    );
    const passed = queue === undefined ? 0 : (this.#passed.get(queue) ?? 0);
    for (let at = Math.max(first, passed); at < arrivals.length; at++) {
      const { event, upTo } = arrivals[at]!;
      if (event.index > dueAt) break;
      const reports = (trigger: ZnodeChange): boolean =>
        trigger.type === changeByEvent[event.type] && trigger.after < upTo && event.zxid <= trigger.upTo;
      if (!triggers.some(reports)) continue;
      if (queue !== undefined) this.#passed.set(queue, at + 1);
      return true;
    }
    return false;
  }

  /** True if the client could read before the gaps, and nothing shows that they have changed the ACL. */
  #presumablyReads(acl: KnownAcl | undefined, watch: HeldWatch): boolean {
    for (let before = acl?.presumed; before !== undefined; before = before.presumed) {
      if (this.#mayRead(before, watch)) return true;
      if (before.options !== undefined) break;
    }
    return false;
  }

  /** True if the ACL, or a read of this connection that it has permitted, shows that the client may read. */
  #mayRead(acl: KnownAcl | undefined, { call }: HeldWatch): boolean {
    const { servers, connection } = this.#context;
    if (servers.permit(acl?.options, permission.read, call) === true) return true;
    const read = searchFirst(
      acl?.readers?.get(call.session) ?? [],
      ({ invokedAt }) => invokedAt >= call.invokedAt,
    );
    if (read === undefined || read === call) return read === call;
    const isOnConnection =
      read.server === call.server && read.invokedAt <= connection.calls.at(-1)!.invokedAt;
    // The read may owe its permission to a later login.
    const hasNewLogin = this.#logins.some(
      ({ invokedAt, completedAt }) => completedAt > call.invokedAt && invokedAt < read.completedAt,
    );
    return isOnConnection && !hasNewLogin;
  }

  #report(
    watch: HeldWatch,
    { type, path, after, upTo, shownAt }: ZnodeChange,
    dueAt: number,
    isPresumed: boolean,
  ): void {
    const { call, manager, mode } = watch;
    const event = { type: eventByChange[type], path, zxid: upTo };
    const details = {
      watch: { kind: mode === "one-shot" ? manager : mode, path: watch.path, zxid: call.zxid },
      setBy: referTo(call),
      event,
      after: after === upTo - 1 ? undefined : after,
      shownBy: placeOfEvent(this.#context.events.at(dueAt)),
    };
    const evidence = [dueAt, call.invokedAt, call.completedAt, ...(shownAt === undefined ? [] : [shownAt])];
    const doubt = isPresumed ? "unseen-acl" : undefined;
    this.#context.report({ kind: "missed-watch-event", details, doubt }, event, evidence);
  }
}
