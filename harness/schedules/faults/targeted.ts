import * as fc from "fast-check";
import * as step from "../build-steps.ts";
import { parseMessageTypes } from "../step-arguments.ts";
import { parseStep } from "../step-text.ts";
import type { ScheduleStep } from "../step.ts";
import { numberOf, type TargetedFamily, type FaultPlan } from "./fault-family.ts";

/**
 * Families that aim at a specific moment in the protocol. Each is a few kills at random intervals, in an
 * order in which ZooKeeper defects have been seen to lose data. Their waits time out, because other faults
 * may overlap: the last argument of an `await...` step is its limit in ms.
 *
 * L is the leader when the steps begin, and A and B are two of its followers. When the steps end, all faults
 * that they leave are undone, so dead servers start again. Every family needs "hold", because its script
 * watches the messages between the servers.
 */
export const targetedFamilies: readonly TargetedFamily[] = [
  {
    name: "left-behind",
    summary: "kills one server, restarts another, then kills the leader and brings the first one back",
    needs: "hold",
    lastsMs: 8000,
    plans: plansForThreeOrMore({
      aloneMs: fc.integer({ min: 50, max: 1500 }),
      deathMs: fc.integer({ min: 50, max: 600 }),
      restMs: fc.integer({ min: 0, max: 1500 }),
    }),
    steps(plan) {
      const [lagging, restarted] = followers(plan);
      return [
        // One follower misses all writes from now on.
        step.kill(lagging),
        wait(plan, "aloneMs"),
        // The other follower restarts, and synchronizes with L.
        step.kill(restarted),
        wait(plan, "deathMs"),
        step.start(restarted),
        step.awaitRole(restarted, "serves", 5000),
        wait(plan, "restMs"),
        // L dies, so the lagging follower must catch up from the restarted one.
        step.kill("L"),
        step.start(lagging),
        step.awaitRole(lagging, "serves", 8000),
        wait(plan, "restMs"),
      ];
    },
  },
  {
    name: "mid-join",
    summary: "hits the leader or a server that joins it, between two messages of the synchronization",
    needs: "hold",
    lastsMs: 8000,
    plans: plansForThreeOrMore({
      at: fc.constantFrom("LEADERINFO", "DIFF,TRUNC,SNAP", "NEWLEADER", "ACK", "UPTODATE"),
      inject: fc.constantFrom("kill L", "kill L", "reset L", "kill joining", "kill all"),
      awayMs: fc.integer({ min: 50, max: 1500 }),
      restMs: fc.integer({ min: 0, max: 1000 }),
    }),
    steps(plan) {
      const [joining, other] = followers(plan);
      const types = parseMessageTypes(textOf(plan, "at", "NEWLEADER"));
      // Of the drawn messages, only the ACK goes from the follower to the leader.
      const [from, to] = types[0] === "ACK" ? [joining, "L"] : ["L", joining];
      const injection = textOf(plan, "inject", "kill L").replace("joining", joining);
      const injections =
        injection === "kill all" ? ["L", joining, other].map(step.kill) : [parseStep(injection)];
      return [
        // A follower falls behind.
        step.kill(joining),
        wait(plan, "awayMs"),
        // It returns, and its synchronization stops at the message that `at` names.
        step.hold(types, from, to),
        step.start(joining),
        step.awaitMessage(types, from, to, 5000),
        // The fault hits while that message is held.
        ...injections,
        step.releaseAll,
        wait(plan, "restMs"),
        // The followers start, if they are dead, and try to form a quorum.
        step.start(joining),
        step.start(other),
        step.awaitRole(joining, "serves", 6000),
        wait(plan, "restMs"),
      ];
    },
  },
  {
    name: "lone-log",
    summary:
      "has the leader log writes alone; all die, it returns with one other, and both die while that one joins",
    needs: "hold",
    lastsMs: 12_000,
    plans: plansForThreeOrMore({
      at: fc.constantFrom("DIFF,TRUNC,SNAP", "LEADERINFO", "UPTODATE", "UPTODATE"),
      servesMs: fc.integer({ min: 0, max: 1000 }),
      restMs: fc.integer({ min: 0, max: 1000 }),
    }),
    steps(plan) {
      const [joining, other] = followers(plan);
      const types = parseMessageTypes(textOf(plan, "at", "UPTODATE"));
      return [
        // L gets time to log proposals that reach no follower. Then all three servers die.
        step.hold(["PROPOSAL"], "L", "all"),
        step.awaitMessage(["PROPOSAL"], "L", joining, 2000),
        step.sleep(100),
        step.kill("L"),
        step.kill(joining),
        step.kill(other),
        step.releaseAll,
        // L returns with one follower. Their synchronization stops at the message that `at` names, and
        // both die again.
        step.hold(types, "L", joining),
        step.start("L"),
        step.start(joining),
        step.awaitMessage(types, "L", joining, 6000),
        wait(plan, "servesMs"),
        step.kill("L"),
        step.kill(joining),
        step.releaseAll,
        // The two followers form a quorum without L.
        step.start(joining),
        step.start(other),
        step.awaitRole(joining, "serves", 6000),
        wait(plan, "restMs"),
      ];
    },
  },
  {
    name: "deposed-leader",
    summary:
      "deposes a leader with writes that only it has, and lets it join the next one in the same process",
    needs: "hold",
    lastsMs: 8000,
    plans: plansForThreeOrMore({
      awayMs: fc.integer({ min: 500, max: 2000 }),
      restMs: fc.integer({ min: 0, max: 1000 }),
    }),
    steps(plan) {
      return [
        // L gets time to log proposals that reach no follower.
        step.hold(["PROPOSAL"], "L", "all"),
        step.awaitMessage(["PROPOSAL"], "L", "A", 2000),
        step.sleep(100),
        // L is cut off and stops leading, but its process lives on. The others can elect a leader.
        step.fault("reset", "L"),
        step.awaitRole("L", "is down", 3000),
        step.releaseAll,
        wait(plan, "awayMs"),
        // L joins the new leader, with whatever it has kept in memory.
        step.undo("reset", "L"),
        step.awaitRole("L", "follows", 6000),
        wait(plan, "restMs"),
        // L restarts, and so must rebuild its tree from its disk.
        step.kill("L"),
        step.sleep(200),
        step.start("L"),
        step.awaitRole("L", "serves", 4000),
      ];
    },
  },
  {
    name: "truncation",
    summary: "has the leader log writes alone, and lets it join the next one before that commits any",
    needs: "hold",
    lastsMs: 6000,
    plans: plansForThreeOrMore({ restarts: fc.boolean(), restMs: fc.integer({ min: 200, max: 1000 }) }),
    steps(plan) {
      return [
        // L gets time to log proposals that reach no follower. The hold also keeps the next leader from
        // committing. After a commit in its own epoch, that leader would send L a snapshot instead of TRUNC.
        step.hold(["PROPOSAL"], "all", "all"),
        step.awaitMessage(["PROPOSAL"], "L", "A", 2000),
        step.sleep(200),
        // L is cut off, and the others elect a leader. UPTODATE shows that this leader has a quorum.
        step.fault("reset", "L"),
        plan["restarts"] === true ? step.kill("L") : step.awaitRole("L", "is down", 3000),
        step.awaitMessage(["UPTODATE"], "all", "all", 4000),
        // L returns. The proposals stay held until its synchronization has begun.
        step.undo("reset", "L"),
        step.start("L"),
        step.awaitMessage(["TRUNC", "DIFF", "SNAP"], "all", "L", 6000),
        step.releaseAll,
        step.awaitRole("L", "serves", 4000),
        wait(plan, "restMs"),
      ];
    },
  },
  {
    name: "restarts",
    summary: "kills all servers under load, twice, so that each must rebuild its tree from its own disk",
    needs: "hold",
    lastsMs: 8000,
    plans: plansForThreeOrMore({ restMs: fc.integer({ min: 300, max: 1500 }) }),
    steps(plan) {
      const once = [
        step.kill("all"),
        step.start("all"),
        step.awaitRole("all", "serves", 10_000),
        wait(plan, "restMs"),
      ];
      return [...once, ...once];
    },
  },
  {
    name: "slow-power-cut",
    summary: "slows down all disks, and then cuts the power of all servers",
    needs: "hold",
    alsoNeeds: ["slow-disk", "power-cut"],
    lastsMs: 8000,
    plans: plansForThreeOrMore({
      delayMs: fc.integer({ min: 200, max: 900 }),
      slowMs: fc.integer({ min: 1000, max: 2500 }),
    }),
    steps(plan) {
      return [
        step.fault("slow-disk", "all", msOf(plan, "delayMs")),
        wait(plan, "slowMs"),
        step.fault("power-cut", "all"),
        step.undo("slow-disk", "all"),
        step.start("all"),
        step.awaitRole("all", "serves", 10_000),
      ];
    },
  },
  {
    name: "late-requests",
    summary: "delays the requests that a follower forwards, while its clients move to other servers",
    needs: "hold",
    lastsMs: 5000,
    plans: plansForThreeOrMore({
      firstMs: fc.integer({ min: 1400, max: 1900 }),
      secondMs: fc.integer({ min: 1400, max: 2400 }),
    }),
    steps(plan) {
      const [one, other] = followers(plan);
      return [
        step.hold(["REQUEST"], one, "L"),
        wait(plan, "firstMs"),
        step.releaseAll,
        step.sleep(500),
        step.hold(["REQUEST"], other, "L"),
        wait(plan, "secondMs"),
      ];
    },
  },
];

/** With fewer than three servers there are not enough left to continue. */
function plansForThreeOrMore(
  parts: Readonly<Record<string, fc.Arbitrary<string | number | boolean>>>,
): (voters: number) => fc.Arbitrary<FaultPlan> | undefined {
  return (voters) => (voters < 3 ? undefined : fc.record({ ...parts, swapped: fc.boolean() }));
}

/** Two followers, in either order. */
function followers({ swapped }: FaultPlan): readonly [string, string] {
  return swapped === true ? ["B", "A"] : ["A", "B"];
}

function wait(plan: FaultPlan, name: string): ScheduleStep {
  return step.sleep(msOf(plan, name));
}

/** A time of a plan, which may come from a file. */
function msOf(plan: FaultPlan, name: string): number {
  const defaultMs = 500;
  return Math.max(1, Math.round(numberOf(plan, name, defaultMs)));
}

/** A word of a plan, which may come from a file. */
function textOf(plan: FaultPlan, name: string, usual: string): string {
  const value = plan[name];
  return typeof value === "string" ? value : usual;
}
