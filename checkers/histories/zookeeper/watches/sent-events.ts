import { permission } from "../../../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../../../model/zxid.ts";
import { searchFirst, searchIndex } from "../../../../model/ascending.ts";
import { placeOfEvent } from "../../../verdicts/event-names.ts";
import { noticeOf } from "../../../verdicts/sentences/index.ts";
import { hasZxid } from "../../../support/zxids.ts";
import { configPath } from "../history/server-managed.ts";
import { type OtherResponse, type WatchCall, changeByEvent } from "../history/zookeeper-history.ts";
import type { ZxidSpan } from "../scan/gaps.ts";
import type { ZnodeChange, KnownAcl } from "../scan/znode.ts";
import { type WatchedChanges, pathsUpwards, typesReportedBy } from "./changes.ts";
import type { HeldWatch, WatchTable } from "./watch-table.ts";
import type { BrokenGuarantee, GuaranteeCheck } from "../../../verdicts/guarantee-check.ts";
import type { RecordedEvents } from "../../../verdicts/recorded-events.ts";
import type { KnownServers } from "../scan/servers.ts";
import type { Connection, ServerProgress } from "./connections.ts";

/** What the two checks of a connection share. */
export interface WatchContext {
  readonly connection: Connection;
  readonly progress: ServerProgress;
  readonly table: WatchTable;
  /** True if its server is known to send the zxids of events, as 3.9 and later do. */
  readonly sendsZxids: boolean;
  readonly hasOneClock: boolean;
  readonly changes: WatchedChanges;
  readonly servers: KnownServers;
  readonly events: RecordedEvents;
  readonly guarantee: GuaranteeCheck;
  /** `evidence` has indexes of events. The first is the one that cannot be explained. */
  readonly report: (
    finding: BrokenGuarantee,
    event: Pick<WatchCall, "type" | "path" | "zxid">,
    evidence: readonly number[],
  ) => void;
}

type WrongEvent =
  | "unexpected-watch-event"
  | "watch-event-without-change"
  | "early-watch-event"
  | "repeated-watch-event"
  | "watch-event-without-zxid";

/**
 * Every event needs a change and a watch, and comes in the order of the zxids. An event without a zxid gets
 * the earliest change that fits, which leaves the most for the events after it.
 */
export class SentEvents {
  readonly #context: WatchContext;
  /** How many events each change has caused. */
  readonly #uses = new Map<ZnodeChange, number>();
  /**
   * By path: the types of the last events that have no zxid, and got a change that may not have happened.
   * They may report the first parts of the next multi instead.
   */
  readonly #unsettled = new Map<string, Set<ZnodeChange["type"]>>();

  constructor(context: WatchContext) {
    this.#context = context;
  }

  check(event: WatchCall): void {
    const { progress, sendsZxids, guarantee } = this.#context;
    const { index, zxid, session } = event;
    guarantee.checked();
    if (event.path === configPath) guarantee.count("in part");
    let kind: WrongEvent | undefined;
    if (hasZxid(event)) {
      if (this.#checkOrder(event)) kind = this.#explain(event, { after: zxid - 1, upTo: zxid });
    } else {
      const after = Math.max(
        progress.responseBefore(index)?.zxid ?? 0,
        (progress.eventBefore(index)?.zxid ?? 0) - 1,
      );
      if (this.#isMissedChange(event, after)) return;
      const upTo = progress.responseAfter(index)?.zxid ?? Infinity;
      kind = sendsZxids ? "watch-event-without-zxid" : this.#explain(event, { after, upTo });
    }
    if (kind === undefined) return;
    const { table, report } = this.#context;
    const details = { session, event: noticeOf(event) };
    // Wrong data on a server can explain the others, but not an event that nobody has asked for.
    const wasAskedFor = !table.isComplete || pathsUpwards(event.path).some((path) => table.placed.has(path));
    report(
      wasAskedFor ? { kind, details } : { kind, details: { ...details, case: "unwatched-event" } },
      event,
      [index],
    );
  }

  /** Returns false if the event has come too late. */
  #checkOrder(event: WatchCall): boolean {
    const { progress, report, events } = this.#context;
    const { index, zxid, session } = event;
    const placeAt = (at: number) => placeOfEvent(events.at(at));
    const referTo = (to: OtherResponse) => ({
      f: to.f,
      path: to.path,
      ...placeAt(to.invokedAt),
      server: to.server,
      zxid: to.zxid,
    });
    const before = progress.responseBefore(index);
    if (before !== undefined && before.zxid >= zxid) {
      const details = { event: noticeOf(event), reply: referTo(before) };
      report({ kind: "late-watch-event", details }, event, [index, before.invokedAt, before.index]);
      return false;
    }
    const earlier = progress.eventBefore(index);
    if (earlier !== undefined && earlier.zxid > zxid) {
      const details = {
        session,
        earlier: earlier.zxid,
        toldAt: placeAt(earlier.index),
        event: noticeOf(event),
      };
      report({ kind: "reordered-watch-events", details }, event, [index, earlier.index]);
      return false;
    }
    const next = progress.responseAfter(index);
    if (next !== undefined && next.zxid < zxid) {
      const details = { operation: referTo(next), told: zxid, toldAt: placeAt(index) };
      report({ kind: "response-behind-watch-event", details }, event, [next.index, next.invokedAt, index]);
    }
    return true;
  }

  /** A setWatches reports missed changes without a zxid, just before its response. */
  #isMissedChange(event: WatchCall, after: Zxid): boolean {
    const { table, guarantee, servers } = this.#context;
    const { index, path } = event;
    const fitting = (table.catchingUp.get(path) ?? []).filter((watch) => {
      const isInTime = index < watch.call.completedAt && after <= watch.after;
      const isGuarded = event.type !== "NodeDeleted" && servers.have("missedEventsNeedRead") === true;
      if (!isInTime || watch.event !== undefined || !catchesUp(watch, event)) return false;
      return !(isGuarded && this.#isHidden(watch.catchUp!.acl, event));
    });
    const watch = fitting.find(({ catchUp }) => catchUp!.reports) ?? fitting[0];
    if (watch !== undefined) {
      watch.event = event;
      return true;
    }
    // The history may lack the setWatches.
    if (!table.isComplete && after === 0) {
      guarantee.tolerate("events of unseen setWatches");
      return true;
    }
    if (table.unplaced.get(path)?.some((each) => catchesUp(each, event)) !== true) return false;
    // If a lasting watch can have sent it too, it proves nothing about the one-shot watch.
    const others = this.#context.sendsZxids ? [] : this.#watchesFor(event, { after, upTo: Infinity });
    return others.length > 0 || this.#useUnplaced(event);
  }

  /** Uses up the first change and the watches that explain the event, or says what is missing. */
  #explain(event: WatchCall, range: ZxidSpan): WrongEvent | undefined {
    const { changes, hasOneClock } = this.#context;
    let lack: WrongEvent = hasZxid(event) ? "watch-event-without-change" : "unexpected-watch-event";
    for (const change of changes.within(changeByEvent[event.type]!, event.path, range)) {
      if (hasOneClock && event.index < (change.sentAt ?? 0))
        return hasZxid(event) ? "early-watch-event" : lack;
      const uses = this.#uses.get(change) ?? 0;
      lack = uses < change.times ? "unexpected-watch-event" : "repeated-watch-event";
      if (uses >= change.times) continue;
      if (this.#context.servers.have("eventsNeedRead") === true && this.#isHidden(change.acl, event))
        continue;
      const overlap = { after: Math.max(range.after, change.after), upTo: Math.min(range.upTo, change.upTo) };
      const after = overlap.after < overlap.upTo ? this.#fire(event, change, overlap) : undefined;
      if (after === undefined) continue;
      this.#uses.set(change, uses + 1);
      if (hasZxid(event) || change.status !== "possible") this.#unsettled.delete(change.path);
      else this.#unsettled.getOrInsertComputed(change.path, () => new Set()).add(change.type);
      // The events of one znode keep the order of the parts of a multi.
      for (let each = change.previous; each && !this.#uses.has(each); each = each.previous)
        this.#uses.set(each, 1);
      if (!hasZxid(event)) this.#context.progress.date(event, after + 1);
      return undefined;
    }
    return lack;
  }

  /** Returns the earliest zxid in the range after which a watch can have sent the event. */
  #fire(event: WatchCall, change: ZnodeChange, range: ZxidSpan): Zxid | undefined {
    const { table } = this.#context;
    const isNext = (watch: HeldWatch): boolean => this.#isNextFor(watch, change);
    const watches = this.#watchesFor(event, range).filter(isNext);
    const unplaced =
      table.unplaced
        .get(event.path)
        ?.filter((watch) => canSend(watch, event) && watch.after < range.upTo && isNext(watch)) ?? [];
    const starts = [...watches, ...unplaced].map((watch) => Math.max(watch.after, range.after));
    const after = table.isComplete ? Math.min(...starts) : range.after;
    for (const watch of watches) if (watch.mode === "one-shot" && watch.after <= after) watch.event = event;
    if (watches.length > 0) return after;
    if (table.isComplete) return unplaced.length > 0 && this.#useUnplaced(event) ? after : undefined;
    this.#context.guarantee.tolerate("events of older watches");
    return after;
  }

  /**
   * Of the changes that a multi makes to a znode, a one-shot watch reports the first, and others skip none.
   */
  #isNextFor(watch: HeldWatch, change: ZnodeChange): boolean {
    let earlier = change.previous;
    while (earlier !== undefined && !typesReportedBy(watch).includes(earlier.type))
      earlier = earlier.previous;
    if (earlier === undefined || watch.mode === "one-shot") return earlier === undefined;
    return (
      this.#uses.has(earlier) ||
      this.#unsettled.get(earlier.path)?.has(earlier.type) === true ||
      this.#context.servers.permit(earlier.acl?.options, permission.read, watch.call) !== true
    );
  }

  /** The first watch of each kind that can have sent the event, except the unplaced one-shot watches. */
  #watchesFor(event: WatchCall, { after, upTo }: ZxidSpan): HeldWatch[] {
    const { placed, unplaced, hasRecursive } = this.#context.table;
    const watches: HeldWatch[] = [];
    const fits = (watch: HeldWatch): boolean =>
      watch.event === undefined && watch.after < Math.min(upTo, watch.possibleUpTo) && canSend(watch, event);
    for (const path of hasRecursive ? pathsUpwards(event.path) : [event.path]) {
      const slots = placed.get(path);
      if (slots === undefined) continue;
      for (const list of [...Object.values(slots.data), ...Object.values(slots.children)]) {
        let at = searchIndex(list, ({ possibleUpTo }) => possibleUpTo > after);
        while (at < list.length && list[at]!.after < upTo && !fits(list[at]!)) at++;
        if (at < list.length && fits(list[at]!)) watches.push(list[at]!);
      }
      const lasting = unplaced.get(path)?.find((watch) => watch.mode !== "one-shot" && fits(watch));
      if (lasting !== undefined) watches.push(lasting);
    }
    return watches;
  }

  #useUnplaced(event: WatchCall): boolean {
    const isAssigned = this.#assignUnplaced(event, new Set());
    if (isAssigned) this.#context.guarantee.tolerate("events of unanswered requests");
    return isAssigned;
  }

  /** Gives the event an unplaced one-shot watch of its own. This is Kuhn's search for an augmenting path. */
  #assignUnplaced(event: WatchCall, tried: Set<HeldWatch>): boolean {
    const watches = this.#context.table.unplaced
      .get(event.path)!
      .filter((watch) => watch.mode === "one-shot" && canSend(watch, event));
    const free = watches.find((watch) => watch.event === undefined);
    for (const watch of free === undefined ? watches : [free]) {
      if (tried.has(watch)) continue;
      tried.add(watch);
      if (watch.event !== undefined && !this.#assignUnplaced(watch.event, tried)) continue;
      watch.event = event;
      return true;
    }
    return false;
  }

  /** A connection only gains identities, so its next request has all that it had at the event. */
  #isHidden(acl: KnownAcl | undefined, { index }: WatchCall): boolean {
    const { connection, servers } = this.#context;
    const next = searchFirst(connection.calls, ({ invokedAt }) => invokedAt > index);
    return next !== undefined && servers.permit(acl?.options, permission.read, next) === false;
  }
}

function canSend(watch: HeldWatch, { type, path, index }: WatchCall): boolean {
  if (index < watch.call.invokedAt || (path !== watch.path && watch.mode !== "recursive")) return false;
  if (type === "NodeCreated" && watch.mode === "one-shot" && watch.call.op === "getData") return false;
  return typesReportedBy(watch).includes(changeByEvent[type]!);
}

/** True if the watch's setWatches can have reported this event as a missed change. */
export function catchesUp({ call, catchUp }: HeldWatch, event: WatchCall): boolean {
  return (
    !hasZxid(event) &&
    call.invokedAt < event.index &&
    catchUp?.types.includes(changeByEvent[event.type]!) === true
  );
}
