import type { ServerName } from "../../../model/index.ts";
import { type EnsembleView, majorityOf } from "../faults/fault-family.ts";
import { isQuorum, without } from "./minority.ts";

/** The leader and enough others that the only quorum has every victim. Empty if no victim has a vote. */
export function awayForQuorum(victims: readonly ServerName[], view: EnsembleView): readonly ServerName[] {
  const { voters, leader } = view;
  if (!victims.some((victim) => voters.includes(victim))) return [];
  const leaderFirst = without(voters, victims).toSorted(
    (a, b) => Number(b === leader) - Number(a === leader),
  );
  return leaderFirst.slice(0, voters.length - majorityOf(voters.length));
}

/**
 * Two groups that are away one after the other. The first misses writes that the victims get. The second has
 * all other voters with those writes, so a victim wins the election. Empty if a victim leads already, or if
 * the second group would take the quorum away.
 */
export function awayForLeadership(
  victims: readonly ServerName[],
  view: EnsembleView,
): readonly (readonly ServerName[])[] {
  const { voters, leader } = view;
  if (leader === undefined || victims.includes(leader)) return [];
  const others = without(voters, victims);
  const first = without(others, [leader]).slice(0, voters.length - majorityOf(voters.length));
  const second = without(others, first);
  return first.length > 0 && isQuorum(without(voters, second), view) ? [first, second] : [];
}
