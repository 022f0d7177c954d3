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
  readonly isOwed: boolean;
  isTold: boolean;
}

/**
 * A setWatches that a server is answering. The server reports the missed changes of each watch separately, and then
 * replies. They are known exactly if no change of the path can have been overlooked.
 */
export class AnsweredSetWatches {
  readonly step: Step;
  /** By path. */
  readonly #missed = new Map<string, Missed[]>();
  readonly #toldOf = new Set<string>();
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
    for (const each of missed ?? []) {
      const { list, path } = each;
      if (changes.isUncertain(path) || mayHide(path)) continue;
      this.#add({ list, path, type: each.type, isOwed: true, isTold: false });
    }
    for (const list of ["data", "exists", "children"] as const) {
      for (const path of pathsOf(step, list)) {
        if (missed !== undefined && !changes.isUncertain(path) && !mayHide(path)) continue;
        const isOwed = !mayHide(path) && list !== "exists" && hasChanged(step, list, path, changes);
        this.#add({ list, path, type: undefined, isOwed, isTold: false });
      }
    }
  }

  #add(missed: Missed): void {
    const known = this.#missed.get(missed.path);
    if (known === undefined) this.#missed.set(missed.path, [missed]);
    else known.push(missed);
  }

  #of(path: string): readonly Missed[] {
    return this.#missed.get(path) ?? [];
  }

  /** Takes an event as the report of a missed change. Returns false if none is left. */
  tell(type: WatchEventType, path: string): boolean {
    const found = this.#of(path).filter((each) => !each.isTold && mayBe(each, type));
    const one = found.find(({ isOwed }) => isOwed) ?? found[0];
    if (one === undefined) return false;
    one.isTold = true;
    this.#toldOf.add(path);
    return true;
  }

  /** Missed changes that must still be reported. */
  owed(): readonly Missed[] {
    return [...this.#missed.values()]
      .flat()
      .filter(({ isOwed, isTold, path }) => isOwed && !isTold && !this.doubtful.includes(path));
  }

  doubt(path: string): void {
    this.doubtful.push(path);
  }

  /** True if the watch is set. It is not set if it reported a missed change. Undefined if that is unknown. */
  sets(list: WatchList, path: string): boolean | undefined {
    if (this.doubtful.includes(path)) return undefined;
    const missed = this.#of(path).find((each) => each.list === list);
    if (missed === undefined) return true;
    if (missed.isTold || missed.isOwed) return this.#isOneOfSeveral(missed) ? undefined : false;
    return this.#toldOf.has(path) ? undefined : true;
  }

  /** True if another watch of the path may have sent this report. */
  #isOneOfSeveral({ path, type }: Missed): boolean {
    return type === undefined && this.#of(path).some((each) => !each.isTold && !each.isOwed);
  }
}

function mayBe({ list, type }: Missed, told: WatchEventType): boolean {
  if (type !== undefined) return type === told;
  if (list === "exists") return told === "NodeCreated";
  return told === "NodeDeleted" || told === (list === "data" ? "NodeDataChanged" : "NodeChildrenChanged");
}

/** True if something certainly changed between what the client had seen and the response. */
function hasChanged(step: Step, list: "data" | "children", path: string, changes: WatchedChanges): boolean {
  const told = changes.of(list, path);
  const first = told[firstAfter(told, step.request["relativeZxid"] as Zxid)];
  return first !== undefined && first.zxid <= step.zxid;
}
