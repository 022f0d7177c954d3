import type { Fault, JsonObject } from "../../model/index.ts";
import type { Random } from "../../model/random.ts";
import { delay } from "./faults/delay.ts";
import type { FaultPlan } from "./faults/fault-family.ts";
import { partition } from "./faults/partition.ts";
import { linksAcross } from "./links.ts";

/*
 * The plans of faults between nodes are those of the servers' families `partition` and `delay`. The fault's
 * target takes the place of the leader, and has the position 0.
 */

/** What a plan means for these nodes; undefined if it leaves no link to hit. */
export function faultBetweenNodes(
  kind: "partition" | "delay",
  plan: FaultPlan,
  target: string,
  names: readonly string[],
): Fault | undefined {
  const { from } = plan;
  if (typeof from === "string")
    return from === target ? undefined : { kind: "partition", cuts: linksAcross([target], [target, from]) };
  const servers = [target, ...names.filter((name) => name !== target)];
  const view = { servers, voters: servers, spares: [], leader: target };
  return kind === "partition"
    ? partition.resolve({ shape: "leader-alone", ...plan }, view)
    : delay.resolve({ around: "leader", minMs: 200, ...plan }, view);
}

/** A partition that costs its target some links. */
export function drawPartition(random: Random, nodes: number): JsonObject {
  const oneWay = { shape: "one-way", direction: random.pick(["from", "to"]) };
  // The last node is the bridge. With three nodes, halves would leave the target alone.
  const plans = [{}, oneWay, { shape: "bridge", first: nodes - 1 }, { shape: "halves" }];
  return random.pick(plans.slice(0, nodes < 3 ? 2 : nodes < 5 ? 3 : 4));
}

export function drawDelay(random: Random): JsonObject {
  return { minMs: 50 + random.below(450), spreadMs: random.pick([5, 50, 200, 700]) };
}
