import { type MutableObject, stepInPlace } from "../in-place.ts";
import type { SequentialSpecification } from "../specification.ts";

/** One `acquire` that has not been released. It is the argument of that call, and of its `release`. */
export type LockHold = { readonly lock: string; readonly owner: string; readonly shared: boolean };

/**
 * The locks of the recipe. A hold excludes those of other owners on its lock, unless both are shared. An owner
 * never waits for itself, and releases only what it holds.
 */
export const recipeLock: SequentialSpecification<readonly LockHold[]> = {
  name: "lock",
  initial: [],
  key: (holds) =>
    String(holds.map(({ lock, owner, shared }) => JSON.stringify([lock, owner, shared])).sort()),
  step: stepInPlace(mutableLocks),
};

function mutableLocks(state: readonly LockHold[]): MutableObject<readonly LockHold[]> {
  const byLock = Map.groupBy(state, ({ lock }) => lock);
  return {
    apply({ f, argument }) {
      const hold = argument as LockHold;
      const holds = byLock.getOrInsertComputed(hold.lock, () => []);
      if (f === "acquire") {
        holds.push(hold);
        return holds.every(({ owner, shared }) => owner === hold.owner || (shared && hold.shared));
      }
      const at = holds.findIndex(({ owner, shared }) => owner === hold.owner && shared === hold.shared);
      return at !== -1 && holds.splice(at, 1).length > 0;
    },
    snapshot: () => [...byLock.values()].flat(),
  };
}
