import type { Capacity } from "../../../../model/index.ts";
import type { TimedOperation } from "../operations.ts";
import { type Contradiction, timelineOf } from "./contradiction.ts";

/**
 * Counts the holds that are certain: from the response to an acquire to the call of a release. Each conflict among
 * them needs a release without a response. This finds the acquire for which none is left.
 */
export function refuteCapacity(operations: readonly TimedOperation[], capacity: Capacity): Contradiction[] {
  const changes = operations.map((operation) => capacity.changeBy(operation));
  /** For each pool: a lower bound of its holds, the size of its open calls, and its last acquire. */
  const pools = new Map<string, { least: number; open: number; last: number }>();
  const held = new Map<string, number>();
  const update = (name: string, least: number): void => {
    const pool = pools.get(name)!;
    pool.least = Math.max(least, -pool.open);
    if (pool.least > 0) held.set(name, pool.least);
    else held.delete(name);
  };
  let [spares, used] = [0, 0];

  for (const entry of timelineOf(operations, [...operations.keys()])) {
    const at = entry < 0 ? ~entry : entry;
    const { pools: names = [], by = 0 } = changes[at] ?? {};
    if (operations[at]!.return === Infinity || names.length === 0) {
      if (entry >= 0) spares += Math.max(0, -by);
      continue;
    }
    for (const name of names) {
      const pool = pools.getOrInsertComputed(name, () => ({ least: 0, open: 0, last: at }));
      pool.open += entry < 0 ? -Math.abs(by) : Math.abs(by);
      update(name, pool.least + (entry < 0 ? Math.max(by, 0) : Math.min(by, 0)));
    }
    if (entry >= 0 || by < 0) continue;

    for (
      let conflict = capacity.conflictIn(held);
      conflict.length > 0;
      conflict = capacity.conflictIn(held)
    ) {
      const others = conflict.map((name) => pools.get(name)!.last).filter((other) => other !== at);
      if (++used > spares)
        return [{ involved: [...others, at], ...(spares > 0 && { count: { releases: spares } }) }];
      for (const name of conflict) update(name, held.get(name)! - 1);
    }
    for (const name of names) pools.get(name)!.last = at;
  }
  return [];
}
