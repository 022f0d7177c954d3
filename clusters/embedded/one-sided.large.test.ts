import { expect, it } from "vitest";
import { judgeState, stateKey, successors, type Model, type Now } from "../../model/index.ts";
import type { Zab } from "../../model/zab/index.ts";
import { oneSidedZab } from "./testing/one-sided-zab.ts";

// The embedded ensemble is compared with a variant of the published model, so the variant's own invariants are
// explored.
it("Zab keeps its invariants if each end of a connection fails separately", { timeout: 1_800_000 }, () => {
  const zab = oneSidedZab.build({ servers: 2, transactions: 1, failures: 3, epochs: 3 }) as Model<Zab>;
  const seen = new Set<string>(zab.initial.map((state) => stateKey(state, ["pc"])));
  const broken = new Set<string>();
  let frontier: readonly Zab[] = zab.initial;
  while (frontier.length > 0 && broken.size === 0) {
    const next: Zab[] = [];
    for (const { state } of frontier.flatMap((each) => successors(zab, each))) {
      const key = stateKey(state, ["pc"]);
      if (seen.has(key) || zab.constraint?.(state as Now<Zab>) === false) continue;
      seen.add(key);
      next.push(state);
      for (const invariant of zab.invariants ?? [])
        if (judgeState(invariant, state as Now<Zab>) === false) broken.add(invariant.name);
    }
    frontier = next;
  }
  expect([...broken]).toEqual([]);
  expect(seen.size).toBeGreaterThan(5_000);
});
