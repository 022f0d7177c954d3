import * as fc from "fast-check";
import type { Link, ServerName } from "../../../model/index.ts";
import { linksAcross } from "../links.ts";
import {
  majorityOf,
  numberOf,
  rotated,
  targets,
  type EnsembleView,
  type FaultFamily,
  type FaultPlan,
} from "./fault-family.ts";

/**
 * Links between servers are cut. Clients still reach every server.
 *
 * Shapes:
 * - `leader-alone`: the leader is isolated.
 * - `one`: any server is isolated.
 * - `halves`: a minority is separated from the others.
 * - `one-way`: the leader no longer hears the others, or they no longer hear it.
 * - `ring`: every voter hears a majority, and no two hear the same one (Jepsen's majorities ring).
 * - `bridge`: there are two halves, and one server that hears both.
 */
export const partition: FaultFamily = {
  name: "partition",
  summary: "cuts links: one server or the leader alone, halves, one way, a ring of majorities, a bridge",
  needs: "partition",
  plans(voters, observers): fc.Arbitrary<FaultPlan> | undefined {
    const servers = voters + observers;
    if (servers < 2) return undefined;
    const first = fc.nat(servers - 1);
    const shape = <S extends string>(name: S): fc.Arbitrary<S> => fc.constant(name);
    return fc.oneof(
      { arbitrary: fc.record({ shape: shape("leader-alone") }), weight: 4 },
      { arbitrary: fc.record({ shape: shape("one"), first }), weight: 1 },
      { arbitrary: fc.record({ shape: shape("halves"), first }), weight: 2 },
      {
        arbitrary: fc.record({ shape: shape("one-way"), direction: fc.constantFrom("from", "to") }),
        weight: 2,
      },
      ...(voters > 2
        ? [
            { arbitrary: fc.record({ shape: shape("ring"), first }), weight: 1 },
            { arbitrary: fc.record({ shape: shape("bridge"), first }), weight: 1 },
          ]
        : []),
    );
  },
  resolve(plan, view) {
    const cuts = cutsOf(plan, view);
    return cuts.length === 0 ? undefined : { kind: "partition", cuts };
  },
};

function cutsOf(plan: FaultPlan, view: EnsembleView): readonly Link[] {
  const { leader, servers, voters } = view;
  const circle = rotated(voters, numberOf(plan, "first", 0));
  switch (plan["shape"]) {
    case "leader-alone":
      return leader === undefined ? [] : linksAcross([leader], servers);
    case "one":
      return linksAcross(targets({ ...plan, target: "one" }, view), servers);
    case "halves":
      return linksAcross(circle.slice(0, voters.length - majorityOf(voters.length)), servers);
    case "one-way":
      if (leader === undefined) return [];
      return linksAcross([leader], servers).filter(
        ([from, to]) => (plan["direction"] === "from" ? from : to) === leader,
      );
    case "ring":
      return ring(circle);
    case "bridge":
      return bridge(circle, servers);
    default:
      return [];
  }
}

/** Each server hears the majority centred on it, and nobody else. */
function ring(circle: readonly ServerName[]): readonly Link[] {
  const majority = majorityOf(circle.length);
  const before = Math.floor(majority / 2);
  return circle.flatMap((hearer, i) => {
    const heard = Array.from(
      { length: majority },
      (_, k) => circle[(i - before + k + circle.length) % circle.length],
    );
    return circle.filter((server) => !heard.includes(server)).map((server): Link => [server, hearer]);
  });
}

/**
 * The first server in the circle hears everybody. The two halves of the others do not hear each other.
 * Observers belong to the second half.
 */
function bridge(circle: readonly ServerName[], servers: readonly ServerName[]): readonly Link[] {
  const rest = servers.filter((server) => server !== circle[0]);
  const half = circle.slice(1, 1 + Math.floor((circle.length - 1) / 2));
  return linksAcross(half, rest);
}
