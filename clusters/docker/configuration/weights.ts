import type { Grouping } from "./deployment.ts";

/**
 * The lines `group.N` and `weight.N` for these voters; none without a grouping. With them, servers count
 * votes with QuorumHierarchical. The quorums are still exactly the majorities, which all checks assume.
 */
export function weightLines(ids: readonly number[], grouping: Grouping | undefined): readonly string[] {
  if (grouping === undefined) return [];
  const groups = grouping === "together" ? [ids] : ids.map((id) => [id]);
  // Of n = 2k + 1 voters with the weights n and n + 1, any k + 1 outweigh the other k. If n is even, the
  // heavier half would be a quorum. A voter that is alone in its group may have any weight.
  const mayDiffer = grouping === "apart" || ids.length % 2 === 1;
  return [
    ...groups.map((members, index) => `group.${index + 1}=${members.join(":")}`),
    ...ids.map((id) => `weight.${id}=${ids.length + (mayDiffer ? id % 2 : 0)}`),
  ];
}
