import type { WatchEventType, Zxid } from "../../../model/index.ts";
import type { MissedChange } from "./changes-while-disconnected.ts";
import type { Step } from "../history/steps.ts";
import { firstAfter, type WatchedChanges } from "./watched-changes.ts";
import { pathsOf, type WatchList } from "./watch-kinds.ts";

/** A watch in a setWatches whose change was missed, or may have been. */
interface Missed {
  readonly list: WatchList;
  readonly path: string;
  /** Undefined if unknown. */
  readonly type: WatchEventType | undefined;
  /** True if it must be reported. */
  readonly isRequired: boolean;
  isDelivered: boolean;
}

/**
 * A setWatches that a server is answering. A client sends it after a reconnect, with its watches and the last
 * zxid that it has seen. For each watch, the server either reports a change that the client has missed, or
 * sets the watch again. Then it replies.
 *
 * This class matches the events with the expected reports. That can be ambiguous: if /a has a data watch and
 * a child watch, one NodeDeleted does not say which of them has fired.
 */
export class AnsweredSetWatches {
  readonly step: Step;
  /** By path. */
  readonly #missed = new Map<string, Missed[]>();
  readonly #deliveredPaths = new Set<string>();
  /** Paths of events that may be one of these reports, or may come from a watch that exists by now. */
  readonly doubtful: string[] = [];

  /** `missed` is undefined if the tree at that time is unknown. If ACLs may hide events, none is demanded. */
  constructor(
    step: Step,
    missed: readonly MissedChange[] | undefined,
    changes: WatchedChanges,
    mayHide: (path: string) => boolean,
  ) {
    this.step = step;
    const isPredictable = (path: string): boolean =>
      missed !== undefined && !changes.isUncertain(path) && !mayHide(path);
    // Where the replay knows all changes of a path, it says exactly what the server reports.
    for (const change of missed ?? []) {
      const { list, path } = change;
      if (!isPredictable(path)) continue;
      this.#add({ list, path, type: change.type, isRequired: true, isDelivered: false });
    }
    // Elsewhere each watch may report something, and has to if a known change is visible.
    for (const list of ["data", "exists", "children"] as const) {
      for (const path of pathsOf(step, list)) {
        if (isPredictable(path)) continue;
        const isRequired = !mayHide(path) && list !== "exists" && hasChanged(step, list, path, changes);
        this.#add({ list, path, type: undefined, isRequired, isDelivered: false });
      }
    }
  }

  #add(missed: Missed): void {
    const known = this.#missed.get(missed.path);
    if (known === undefined) this.#missed.set(missed.path, [missed]);
    else known.push(missed);
  }

  #missedAt(path: string): readonly Missed[] {
    return this.#missed.get(path) ?? [];
  }

  /** Takes an event as the report of a missed change. Returns false if none is left. */
  consume(type: WatchEventType, path: string): boolean {
    const found = this.#missedAt(path).filter((change) => !change.isDelivered && mayReportAs(change, type));
    const match = found.find(({ isRequired }) => isRequired) ?? found[0];
    if (match === undefined) return false;
    match.isDelivered = true;
    this.#deliveredPaths.add(path);
    return true;
  }

  /** Missed changes that must still be reported. */
  undelivered(): readonly Missed[] {
    return [...this.#missed.values()]
      .flat()
      .filter(
        ({ isRequired, isDelivered, path }) => isRequired && !isDelivered && !this.doubtful.includes(path),
      );
  }

  markDoubtful(path: string): void {
    this.doubtful.push(path);
  }

  /** True if the watch is set. It is not set if it reported a missed change. Undefined if that is unknown. */
  sets(list: WatchList, path: string): boolean | undefined {
    if (this.doubtful.includes(path)) return undefined;
    const missed = this.#missedAt(path).find((change) => change.list === list);
    if (missed === undefined) return true;
    const hasFired = missed.isDelivered || missed.isRequired;
    if (hasFired) return this.#isOneOfSeveral(missed) ? undefined : false;
    // Its report was optional, but an event that was matched with another watch may have been that report.
    return this.#deliveredPaths.has(path) ? undefined : true;
  }

  /** True if another watch of the path may have sent this report. */
  #isOneOfSeveral({ path, type }: Missed): boolean {
    return (
      type === undefined && this.#missedAt(path).some((change) => !change.isDelivered && !change.isRequired)
    );
  }
}

function mayReportAs({ list, type }: Missed, delivered: WatchEventType): boolean {
  if (type !== undefined) return type === delivered;
  if (list === "exists") return delivered === "NodeCreated";
  return (
    delivered === "NodeDeleted" || delivered === (list === "data" ? "NodeDataChanged" : "NodeChildrenChanged")
  );
}

/** True if something certainly changed between what the client had seen and the response. */
function hasChanged(step: Step, list: "data" | "children", path: string, changes: WatchedChanges): boolean {
  const reportable = changes.reportable(list, path);
  const first = reportable[firstAfter(reportable, step.request["relativeZxid"] as Zxid)];
  return first !== undefined && first.zxid <= step.zxid;
}
