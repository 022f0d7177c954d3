import * as fc from "fast-check";
import type { Link } from "../../../model/index.ts";
import { linksAcross, linksBetween } from "../links.ts";
import { numberOf, rotated, type EnsembleView, type FaultPlan } from "./fault-family.ts";

/**
 * The links that a network fault affects: those of the leader or of one server, in one or both directions, or
 * all links.
 */
export function linkPlans(
  servers: number,
): fc.Arbitrary<{ readonly around: string; readonly first: number; readonly direction: string }> {
  return fc.record({
    around: fc.constantFrom("leader", "leader", "one", "all"),
    first: fc.nat(servers - 1),
    direction: fc.constantFrom("both", "both", "from", "to"),
  });
}

/** The links that such a plan means now; none if the plan needs a leader and nobody leads. */
export function linksOfPlan(plan: FaultPlan, view: EnsembleView): readonly Link[] {
  const { servers, leader } = view;
  if (plan["around"] === "all") return linksBetween(servers, servers);
  const first = numberOf(plan, "first", 0);
  const middle = plan["around"] === "leader" ? leader : rotated(servers, first)[0];
  if (middle === undefined) return [];
  return linksAcross([middle], servers).filter(([from, to]) => {
    if (plan["direction"] === "from") return from === middle;
    return plan["direction"] === "to" ? to === middle : true;
  });
}
