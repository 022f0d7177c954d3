import type { WatchEventType, Zxid } from "../../../model/index.ts";
import type { ZnodeChange } from "../replay/state.ts";
import { CertainWatches } from "./certain-watches.ts";
import type { Step } from "../history/steps.ts";
import type { WatchStep } from "../history/zookeeper-history.ts";
import { firstAfter, type WatchedChanges } from "./watched-changes.ts";
import type { WatchViolations } from "./violations.ts";
import {
  eventByChange,
  kinds,
  removedKinds,
  type RequestedWatch,
  watchesOf,
  type WatchKind,
} from "./watch-kinds.ts";
import { Registration, WatchTable } from "./watch-table.ts";

const noChanges: readonly ZnodeChange[] = [];
const noWatches: readonly Registration[] = [];
/** Nobody knows when a possible watch was set. */
const unknownZxid = -1;

export interface HeldWatchesOptions {
  readonly changes: WatchedChanges;
  readonly violations: WatchViolations;
  /** True if watches of several modes coexist on the server, as they do since 3.9. */
  readonly modesCoexist: () => boolean;
}

/** Whether the history shows that a request has had its effect, or leaves that open. */
export type Certainty = "certain" | "possible";

/**
 * The watches that a server holds for a connection. A *certain* watch must send its events. A *possible* one
 * may exist: it can explain an event, but none is demanded from it.
 *
 * For example, a getData whose reply is lost leaves a possible watch. An event can prove that it was set
 * (`confirmIfSource`). In the other direction, a lost removeWatches makes a certain watch possible
 * (`demote`).
 *
 * A `Registration` is one watch, with the changes that it can report and the position of the next one. A
 * server keeps its watches in two *managers*, one for data and one for children. A watch's *mode* is
 * one-shot, persistent or recursive.
 */
export class HeldWatches {
  readonly certain: CertainWatches;
  /** Undefined until there is one. */
  #possible: WatchTable | undefined;
  readonly #options: HeldWatchesOptions;
  /** True once a persistent or recursive watch was set. Until then, all watches have the same mode. */
  #hasPersistent = false;

  constructor(options: HeldWatchesOptions) {
    this.#options = options;
    this.certain = new CertainWatches(options.violations);
  }

  get hasPossible(): boolean {
    return this.#possible !== undefined;
  }

  /** Watches that may exist and that may have sent the event. */
  matchingPossible(type: WatchEventType, path: string): readonly Registration[] {
    return this.#possible === undefined ? noWatches : this.#possible.matching(type, path);
  }

  /** True if possible watches of different requests may have sent the event. */
  hasRivalSources({ type, path }: WatchStep): boolean {
    const requests = new Set(this.matchingPossible(type, path).map(({ step }) => step));
    return [...requests].filter((step) => canReport(step, type)).length > 1;
  }

  /** Every watch that may have sent the event. */
  sourcesOf({ type, path }: WatchStep): readonly Registration[] {
    const certain = this.certain.matching(type, path);
    return this.#possible === undefined ? certain : [...certain, ...this.matchingPossible(type, path)];
  }

  /** A watch that may exist and explains the event, if no certain watch has to send it. */
  findPossibleSource({ type, path }: WatchStep): Registration | undefined {
    const isExpected = this.certain
      .matching(type, path)
      .some((watch) => watch.expects(type, path) !== undefined);
    if (isExpected) return undefined;
    return this.matchingPossible(type, path).find(({ step }) => canReport(step, type));
  }

  /** Adds a watch that a request sets. */
  register(kind: WatchKind, path: string, step: Step, certainty: Certainty): void {
    const { changes } = this.#options;
    const modesCoexist = this.#options.modesCoexist();
    if (!kinds[kind].isOneShot) this.#hasPersistent = true;

    // A server before 3.9 keeps one mode for each path in a manager, so a new watch replaces the old one.
    // The kind "recursive-children" exists only on such a server.
    if (kind === "recursive-children" && modesCoexist) return;
    if (this.#hasPersistent && !modesCoexist) {
      for (const other of kinds[kind].manager) this.#replace(other, kind, path, certainty);
    }

    if (certainty === "possible") return this.addPossible([{ kinds: [kind], path }], step);
    const reportable = changes.visible(kind, path);
    this.certain.set(new Registration(kind, path, step, step.zxid, reportable));
  }

  /** A watch of another mode replaces the existing one. */
  #replace(oldKind: WatchKind, newKind: WatchKind, path: string, certainty: Certainty): void {
    const watch = this.certain.get(oldKind, path);
    if (watch === undefined) return;
    // If the new watch may not have been set, the old one may have stayed. If both are of one kind, such a
    // watch exists either way, so it stays certain.
    if (certainty === "certain") this.certain.end(watch);
    else if (oldKind !== newKind) this.demote(watch);
  }

  addPossible(requestedWatches: readonly RequestedWatch[], step: Step): void {
    for (const { kinds: watchKinds, path } of requestedWatches)
      for (const kind of watchKinds) this.#addOnePossible(kind, path, step);
  }

  /** Requests for the same kind and path share one possible watch, which must explain all their events. */
  #addOnePossible(kind: WatchKind, path: string, step: Step): void {
    this.#possible ??= new WatchTable();
    const earlier = this.#possible.get(kind, path);
    // The earlier request may be able to report a creation, which this one cannot.
    const source = earlier === undefined || canReport(step, "NodeCreated") ? step : earlier.step;
    const watch = new Registration(kind, path, source, unknownZxid, noChanges);
    if (earlier?.isOneShot === true) {
      // The server may execute an unanswered request after the other request's watch has fired.
      const mayRenew = !step.isAnswered || !earlier.step.isAnswered;
      watch.renewals = earlier.renewals + (mayRenew ? 1 : 0);
    }
    this.#possible.set(watch);
  }

  /** From now on, the watch only may exist. */
  demote(watch: Registration): void {
    this.end(watch);
    this.addPossible([{ kinds: [watch.kind], path: watch.path }], watch.step);
  }

  /** It is no longer known which watches still exist, nor which events are due. */
  demoteAll(): void {
    for (const watch of this.certain.all()) this.demote(watch);
    this.certain.forget();
  }

  /** Removes the watches that a request removes. If that is only possible, they may still exist. */
  remove(step: Step, certainty: Certainty): void {
    for (const kind of removedKinds(step, this.#options.modesCoexist())) {
      const watch = this.certain.get(kind, step.path);
      if (certainty === "possible") {
        if (watch !== undefined) this.demote(watch);
        continue;
      }
      this.end(watch);
      this.#possible?.end(this.#possible.get(kind, step.path));
    }
  }

  /** Ends a watch, unless an unanswered request may set it again. */
  end(watch: Registration | undefined): void {
    if (watch !== undefined && watch.renewals > 0) {
      watch.renewals--;
      return;
    }
    this.certain.end(watch);
    this.#possible?.end(watch);
  }

  /** Moves a watch past its next change. That is its key in a heap, so a copy has to take its place. */
  skip(watch: Registration): void {
    this.end(watch);
    const { kind, path, step, zxid, changes } = watch;
    const copy = new Registration(kind, path, step, zxid, changes);
    copy.next = watch.next + 1;
    this.certain.set(copy);
  }

  /**
   * Makes a possible watch certain if it would have to send this event at this zxid. Returns true if so.
   */
  confirmIfSource(possible: Registration, { type, path }: WatchStep, zxid: Zxid): boolean {
    const { step } = possible;
    if (!canReport(step, type)) return false;
    const siblingWatches = this.#watchesOfSameRequest(possible);

    // Suppose that they were set just before this transaction.
    const watches = siblingWatches.map((watch) => {
      const changes = this.#options.changes.visible(watch.kind, watch.path);
      return new Registration(watch.kind, watch.path, step, zxid - 1, changes);
    });
    const triggeringChanges = watches.flatMap((watch) =>
      watch.changes.slice(watch.next, firstAfter(watch.changes, zxid)),
    );
    triggeringChanges.sort((a, b) => a.order - b.order);

    // A change that has fired a certain watch needs no second event.
    const first = triggeringChanges.find((change) => change.path === path && !this.certain.isFired(change));
    if (first === undefined || eventByChange[first.type] !== type) return false;
    // An earlier change of the same transaction would have used up a one-shot watch.
    if (possible.isOneShot && first !== triggeringChanges[0]) return false;

    // The supposition fits, so the certain watches replace the possible ones.
    for (const watch of siblingWatches) this.end(watch);
    for (const watch of watches) this.certain.setLate(watch, zxid);
    return true;
  }

  /** The watches that exist if this one does. One request sets a watch in both managers, or in neither. */
  #watchesOfSameRequest(possible: Registration): readonly Registration[] {
    const isThis = ({ kinds: watchKinds, path }: RequestedWatch): boolean =>
      path === possible.path && watchKinds.includes(possible.kind);
    const all = watchesOf(possible.step).find(isThis)?.kinds ?? [];
    const siblingWatches = all.map((kind) => this.#possible?.get(kind, possible.path));
    return siblingWatches.filter((watch): watch is Registration => watch?.step === possible.step);
  }
}

/** A getData that finds no node sets no watch, so its watch never reports a creation. */
function canReport({ op }: Step, type: WatchEventType): boolean {
  return !(op === "getData" && type === "NodeCreated");
}
