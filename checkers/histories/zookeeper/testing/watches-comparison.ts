import * as fc from "fast-check";
import { expect } from "vitest";
import { type Event, watchesProcess } from "../../../../model/index.ts";
import { checkZookeeper } from "../check.ts";
import { damaged, historyOf, lossyPlan, mortalPlan, type Plan } from "./watched-histories.ts";
import { isLegal } from "./watches-twin.ts";

export interface WatchesComparison {
  readonly events: readonly Event[];
  readonly legal: boolean;
  /** True if a request was lost on a connection without zxids. Then the check may miss violations. */
  readonly isLoose: boolean;
  readonly fast: string;
  readonly detail: string;
  /** The kind of the first finding. */
  readonly kind: string | undefined;
}

/** Checks the watches of a history, and asks the twin. `alter` adds damage to that of the plan. */
export function compare(plan: Plan, alter: (event: Event) => Event = (event) => event): WatchesComparison {
  const told = damaged(historyOf(plan), plan).map(alter);
  const {
    verdict = "holds",
    detail = "",
    findings,
  } = checkZookeeper(told).find(({ name }) => name === "watches") ?? {};
  return {
    events: told,
    legal: isLegal(told),
    isLoose: losesWithoutZxid(told),
    fast: verdict,
    detail,
    kind: findings?.[0]?.kind,
  };
}

function losesWithoutZxid(events: readonly Event[]): boolean {
  /** By session: the events of its connection, and a lost request. */
  const connections = new Map<string, Event[]>();
  for (const event of events) {
    const session = event.session ?? "";
    const seen = connections.get(session) ?? [];
    if (event.f === "disconnect") {
      connections.delete(session);
      const told = seen.filter(({ process }) => process === watchesProcess);
      const isTold = told.length > 0 && told.every(({ zxid }) => zxid === undefined);
      if (isTold && told.length < seen.length) return true;
    } else if (event.process === watchesProcess || event.error === "the connection was lost")
      connections.set(session, [...seen, event]);
  }
  return false;
}

/** The names of the features that a history exercises. */
function exercised(events: readonly Event[]): readonly string[] {
  const names = new Set<string>();
  const open = new Map<string, number>();
  const mode = (event: Event): unknown => (event.value as { readonly mode?: unknown }).mode;
  const again = events.some(({ type, f }) => type === "ok" && f === "setWatches");
  for (const event of events) {
    if (event.process === watchesProcess && event.zxid === undefined) names.add(again ? "missed" : "old");
    if (event.f === "addWatch" && mode(event) === "persistent-recursive") names.add("recursive");
    if (event.f === "multi" && event.type === "ok") names.add("multi");
    if (event.f === "removeWatches" && event.type === "ok") names.add("removed");
    if (event.type === "info" && event.error !== undefined) names.add("unanswered");
    if (typeof event.process !== "number") continue;
    const now = (open.get(event.session ?? "") ?? 0) + (event.type === "invoke" ? 1 : -1);
    open.set(event.session ?? "", now);
    if (now > 1) names.add("pipelined");
  }
  return [...names];
}

/**
 * Expects no false alarm in `numRuns` histories, and that the check finds 99.7 % of the twin's violations. It
 * does not try each way of matching events that lack zxids. Counts the outcomes and the features that were
 * exercised.
 */
export async function compareMany(
  plans: fc.Arbitrary<Plan>,
  numRuns: number,
): Promise<ReadonlyMap<string, number>> {
  const counts = new Map<string, number>();
  const count = (name: string): unknown => counts.set(name, (counts.get(name) ?? 0) + 1);
  await fc.assert(
    fc.property(plans, (plan) => {
      const { events, legal, isLoose, fast, detail } = compare(plan);
      if (legal) expect([fast, detail]).toEqual(["holds", detail]);
      else if (!isLoose) count(fast === "violated" ? "found" : "missed violation");
      if (plan.damage === "none") expect(legal).toBe(true);
      count(`${plan.damage} ${fast}`);
      for (const name of exercised(events)) count(name);
    }),
    { numRuns },
  );
  expect(counts.get("missed violation") ?? 0).toBeLessThanOrEqual(0.003 * counts.get("found")!);
  return counts;
}

/**
 * Expects that legal histories hold even if nodes change unseen. Counts the violations that are still found.
 */
export async function neverBlames(numRuns: number): Promise<number> {
  let broken = 0;
  await fc.assert(
    fc.property(mortalPlan, (plan) => {
      const { legal, fast } = compare(plan);
      if (legal) expect(fast).toBe("holds");
      else if (fast === "violated") broken++;
    }),
    { numRuns },
  );
  return broken;
}

/**
 * Expects that correct servers are never blamed, whatever is lost. Counts the violations that are still found
 * for wrong ones.
 */
export async function neverBlamesLosses(numRuns: number): Promise<number> {
  let broken = 0;
  await fc.assert(
    fc.property(lossyPlan, (plan) => {
      const { fast, detail } = compare({ ...plan, damage: "none" });
      expect([fast, detail]).toEqual(["holds", detail]);
      if (compare(plan).fast === "violated") broken++;
    }),
    { numRuns },
  );
  return broken;
}
