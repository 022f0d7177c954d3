import type { WatchEventType, Zxid } from "../../../model/index.ts";
import type { ZnodeChange } from "../replay/state.ts";
import type { Step } from "../history/steps.ts";
import { firstAfter } from "./watched-changes.ts";
import { ByKind, changeByEvent, kinds, pathsUpwards, type WatchKind } from "./watch-kinds.ts";

/** A watch that a server holds for a connection. */
export class Registration {
  readonly kind: WatchKind;
  readonly path: string;
  readonly step: Step;
  /** The zxid at which it was set. It reports later changes. */
  readonly zxid: Zxid;
  /** The changes that it has to report, in order; empty if no event can be demanded. */
  readonly changes: readonly ZnodeChange[];
  /** The index of the next one. */
  next: number;
  /** True if it was triggered, replaced or removed, or if its connection has ended. */
  isOver = false;
  /** For a possible one-shot watch: how many unanswered requests may set it again after it has fired. */
  renewals = 0;

  constructor(kind: WatchKind, path: string, step: Step, zxid: Zxid, changes: readonly ZnodeChange[]) {
    this.kind = kind;
    this.path = path;
    this.step = step;
    this.zxid = zxid;
    this.changes = changes;
    this.next = firstAfter(changes, zxid);
  }

  /** The zxid of the next change that it has to report; Infinity if none is known. */
  get dueZxid(): Zxid {
    return this.changes[this.next]?.zxid ?? Infinity;
  }

  get isOneShot(): boolean {
    return kinds[this.kind].isOneShot;
  }

  /** The next change that it has to report, if it has this type and path. */
  expects(type: WatchEventType, path: string): ZnodeChange | undefined {
    const change = this.changes[this.next];
    return change?.path === path && change.type === changeByEvent[type] ? change : undefined;
  }
}

/** True if a watch of this kind reports such a change. */
export function reports(kind: WatchKind, watchedPath: string, type: WatchEventType, path: string): boolean {
  const change = changeByEvent[type];
  return change !== undefined && kinds[kind].reports.has(change) && covers(kind, watchedPath, path);
}

/** True if a watch of this kind at one path also covers another path. */
export function covers(kind: WatchKind, watchedPath: string, path: string): boolean {
  if (watchedPath === path) return true;
  return kinds[kind].isRecursive && (watchedPath === "/" || path.startsWith(`${watchedPath}/`));
}

const allKinds = Object.keys(kinds) as readonly WatchKind[];

/** Watches by kind and path. */
export class WatchTable {
  readonly #watches = new ByKind<Registration>();

  get(kind: WatchKind, path: string): Registration | undefined {
    return this.#watches.get(kind, path);
  }

  /** Adds a watch. It replaces one of the same kind and path. */
  set(registration: Registration): void {
    const { kind, path } = registration;
    const old = this.#watches.get(kind, path);
    if (old !== undefined) old.isOver = true;
    this.#watches.set(kind, path, registration);
  }

  /** Marks a watch as over, and removes it if this table has it. A newer one in its place stays. */
  end(registration: Registration | undefined): void {
    if (registration === undefined) return;
    registration.isOver = true;
    const { kind, path } = registration;
    if (this.#watches.get(kind, path) === registration) this.#watches.delete(kind, path);
  }

  all(): readonly Registration[] {
    return allKinds.flatMap((kind) => [...this.#watches.of(kind)]);
  }

  /** Every watch that may have sent such an event. */
  matching(type: WatchEventType, path: string): readonly Registration[] {
    const registrations: Registration[] = [];
    for (const kind of allKinds) {
      if (!this.#watches.has(kind)) continue;
      // A recursive watch may be on any ancestor of the changed path.
      for (const watchedPath of kinds[kind].isRecursive ? pathsUpwards(path) : [path]) {
        const registration = this.#watches.get(kind, watchedPath);
        if (registration !== undefined && reports(kind, watchedPath, type, path))
          registrations.push(registration);
      }
    }
    return registrations;
  }
}
