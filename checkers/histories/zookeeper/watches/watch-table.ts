import { type WatcherKind, watchesOfKind } from "../../../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../../../model/zxid.ts";
import { appendTo } from "../../../support/collections.ts";
import type { ZnodeCall } from "../history/calls.ts";
import type { WatchCall } from "../history/zookeeper-history.ts";
import type { Contradiction } from "../scan/contradictions.ts";
import type { Known } from "../scan/servers.ts";
import {
  type CatchUp,
  catchUp,
  type Manager,
  type Mode,
  type RequestedWatch,
  typesReportedBy,
  type WatchedChanges,
  watchesOf,
} from "./changes.ts";
import { type Connection, isPlaced } from "./connections.ts";

/** A watch, with the transactions that it must report, and those that it may. */
export interface HeldWatch extends RequestedWatch {
  readonly call: ZnodeCall;
  /** It was set at this zxid. An unplaced watch was set at any time from then on, or never. */
  readonly after: Zxid;
  certainUpTo: Zxid;
  possibleUpTo: Zxid;
  /** Set if its setWatches may have reported a missed change instead of setting it. */
  readonly catchUp: CatchUp | undefined;
  /** The one event that a one-shot watch has sent. */
  event: WatchCall | undefined;
}

const managers: readonly Manager[] = ["data", "children"];
const modes: readonly Mode[] = ["one-shot", "persistent", "recursive"];

/** The watches of one path. In each list, a watch ends before the next one begins. */
type Slots = Record<Manager, Record<Mode, HeldWatch[]>>;

/** Follows the requests of a connection as its server's WatchManagers do. It does not look at events. */
export class WatchTable {
  /** False if the connection may have watches whose requests the history lacks. */
  readonly isComplete: boolean;
  readonly placed: Map<string, Slots> = new Map();
  /** By path: the watches of requests without a response or a zxid. */
  readonly unplaced: Map<string, HeldWatch[]> = new Map();
  /** By path: the placed watches that may have reported a missed change. */
  readonly catchingUp: Map<string, HeldWatch[]> = new Map();
  /** The placed watches of the last connection, in order. */
  current: HeldWatch[] = [];
  hasRecursive = false;
  readonly #changes: WatchedChanges;
  /** Before 3.9, a watch replaces one of another mode in its manager. */
  #modesCoexist: Known;
  #zxid: Zxid = 0;

  constructor(changes: WatchedChanges, isComplete: boolean) {
    this.#changes = changes;
    this.isComplete = isComplete;
  }

  /** Executes a connection's requests, and returns the responses that do not fit its watches. */
  execute(connection: Connection, modesCoexist: Known): Contradiction[] {
    for (const watch of this.current) watch.certainUpTo = watch.after;
    this.current = [];
    this.#modesCoexist = modesCoexist;
    const contradictions: Contradiction[] = [];
    for (const call of connection.calls) {
      const { op, error } = call;
      const isCertain = isPlaced(call, connection);
      if (isCertain) this.#zxid = Math.max(this.#zxid, call.zxid);
      if (isCertain && (op === "checkWatches" || op === "removeWatches"))
        contradictions.push(...this.#checkResult(call));
      // An exists sets its watch even with NoNode.
      if (error !== undefined && !(op === "exists" && error === "NoNode")) continue;
      if (op === "removeWatches")
        for (const [watch, isMeant] of this.#selectedBy(call)) this.#end(watch, isCertain && isMeant);
      if (call.setsWatches) watchesOf(call).forEach((watch, at) => this.#add(watch, call, isCertain, at));
    }
    return contradictions;
  }

  #add(requested: RequestedWatch, call: ZnodeCall, isCertain: boolean, at: number): void {
    const { manager, mode, path, awaitsCreation = false } = requested;
    const isOldHalf = manager === "children" && mode === "recursive";
    if (isOldHalf && this.#modesCoexist === true) return;
    this.hasRecursive ||= mode === "recursive";
    const isSetAgain = call.op === "setWatches" && mode === "one-shot";
    const known = isCertain ? this.#changes.catchUps.get(call)?.[at] : undefined;
    const outcome = isSetAgain ? (known ?? catchUp(requested, call)) : undefined;
    const after = this.#zxid;
    const watch: HeldWatch = {
      manager,
      mode,
      path,
      awaitsCreation,
      call,
      after,
      certainUpTo: isOldHalf && this.#modesCoexist === undefined ? after : Infinity,
      possibleUpTo: Infinity,
      catchUp: outcome?.reports === false ? undefined : outcome,
      event: undefined,
    };
    const slots = this.placed.getOrInsertComputed(path, newSlots)[manager];
    const previous = slots[mode].at(-1);
    if (isCertain) this.current.push(watch);
    // If the watch was there already, it stays even after a missed change was reported.
    if (isCertain && watch.catchUp !== undefined)
      appendTo(this.catchingUp, path, previous ? { ...watch } : watch);
    if (outcome?.reports === true) return;

    const replaces = isCertain && watch.catchUp === undefined && this.#modesCoexist === false;
    for (const other of modes)
      if (other !== mode && this.#modesCoexist !== true) this.#end(slots[other].at(-1), replaces);
    if (!isCertain) return appendTo(this.unplaced, path, watch);
    this.#end(previous, true);
    if (mode === "one-shot")
      watch.possibleUpTo = this.#changes.certainAfter(watch, after).next().value?.upTo ?? Infinity;
    slots[mode].push(watch);
  }

  #end(watch: HeldWatch | undefined, isCertain: boolean): void {
    if (watch === undefined) return;
    watch.certainUpTo = Math.min(watch.certainUpTo, this.#zxid);
    if (isCertain) watch.possibleUpTo = Math.min(watch.possibleUpTo, this.#zxid);
  }

  /** The watches that a checkWatches or removeWatches may mean, and whether it surely does. */
  *#selectedBy({ path, request: { kind } }: ZnodeCall): Generator<readonly [HeldWatch, boolean]> {
    // Some recorders leave out the kind of a checkWatches.
    const meant = watchesOfKind[(kind as WatcherKind | undefined) ?? "any"];
    for (const manager of meant.managers) {
      for (const mode of modes) {
        const watch = this.placed.get(path)?.[manager][mode].at(-1);
        if (watch === undefined || watch.possibleUpTo <= this.#zxid) continue;
        if (meant.mode === "any") yield [watch, kind !== undefined];
        else if (meant.mode === (mode === "one-shot" ? "standard" : mode)) yield [watch, true];
        // Before 3.9, a kind means the watches of all modes.
        else if (this.#modesCoexist !== true) yield [watch, this.#modesCoexist === false];
      }
    }
  }

  #checkResult(call: ZnodeCall): Contradiction[] {
    const { op, path, error } = call;
    const selected = [...this.#selectedBy(call)];
    const [held] = selected.find(([watch, isMeant]) => isMeant && this.#isHeld(watch)) ?? [];
    const wrong = (right: string, kind?: Contradiction["kind"]): Contradiction[] => [
      {
        call,
        path,
        kind,
        expected: { outcome: right },
        found: { outcome: error ?? "ok" },
        source: { witness: held?.call },
      },
    ];
    if (error !== undefined) return error === "NoWatcher" && held !== undefined ? wrong("ok") : [];
    if (selected.length === 0 && this.isComplete && !this.unplaced.has(path))
      return wrong(
        "NoWatcher",
        op === "checkWatches" && this.#modesCoexist !== true ? "foreign-watch" : undefined,
      );
    const halves = managers.map((manager) => this.placed.get(path)?.[manager].persistent.at(-1));
    const removesHalf =
      op === "removeWatches" &&
      managers.includes(call.request["kind"] as Manager) &&
      held?.mode === "persistent";
    return removesHalf && halves.every((half) => half && this.#isHeld(half))
      ? wrong("NoWatcher", "half-removed-watch")
      : [];
  }

  #isHeld(watch: HeldWatch): boolean {
    const { mode, path, after, certainUpTo } = watch;
    if (certainUpTo <= this.#zxid || watch.catchUp !== undefined) return false;
    const range = { after, upTo: this.#zxid };
    return (
      mode !== "one-shot" ||
      typesReportedBy(watch).every((type) => this.#changes.within(type, path, range).next().done)
    );
  }
}

function newSlots(): Slots {
  return {
    data: { "one-shot": [], persistent: [], recursive: [] },
    children: { "one-shot": [], persistent: [], recursive: [] },
  };
}
