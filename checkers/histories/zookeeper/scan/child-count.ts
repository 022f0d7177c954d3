import { MinHeap } from "../../../../model/min-heap.ts";
import type { Era } from "./gaps.ts";

/**
 * Which known children of a znode surely exist. A Stat after each gap must not cost a visit to each child. So
 * a child is visited only if it has changed, or if it is *due*: a gap may have changed whether it exists.
 */
export class ChildCount<Child extends { readonly exists: boolean | undefined }> {
  readonly present: Set<Child> = new Set();
  readonly uncertain: Set<Child> = new Set();
  readonly changed: Set<Child>;
  readonly #queue = new MinHeap<{ readonly child: Child; readonly due: Era }>(
    (one, other) => one.due - other.due,
  );
  /** The queue's other entries for a child are outdated. */
  readonly #dues = new Map<Child, Era>();

  constructor(children: Iterable<Child>) {
    this.changed = new Set(children);
  }

  /** `visit` brings a child up to this era, and returns when it is due again; undefined if it is no child. */
  update(era: Era, visit: (child: Child) => Era | undefined): void {
    const isDue = ({ due }: { readonly due: Era }): boolean => due <= era;
    for (let next = this.#queue.popIf(isDue); next !== undefined; next = this.#queue.popIf(isDue))
      if (this.#dues.get(next.child) === next.due) this.changed.add(next.child);
    for (const child of this.changed) {
      const due = visit(child);
      this.changed.delete(child);
      for (const each of [this.present, this.uncertain, this.#dues]) each.delete(child);
      if (due === undefined) continue;
      (child.exists === true ? this.present : this.uncertain).add(child);
      if (due === Infinity) continue;
      this.#dues.set(child, due);
      this.#queue.push({ child, due });
    }
  }
}
