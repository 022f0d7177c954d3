import fc, { type Arbitrary } from "fast-check";
import { numberOf, type AimedFamily, type FaultPlan } from "./fault-family.ts";

/**
 * Families that aim at a specific moment in the protocol. Each is a few kills at random intervals, in an order in which
 * ZooKeeper defects have been seen to lose data. Their waits time out, because other faults may overlap.
 */
export const aimedFamilies: readonly AimedFamily[] = [
  {
    name: "left-behind",
    summary: "kills one server, restarts another, then kills the leader and brings the first one back",
    // Scripts see the messages between the servers.
    needs: "hold",
    lastsMs: 8000,
    plans: ofThree({
      aloneMs: fc.integer({ min: 50, max: 1500 }),
      deathMs: fc.integer({ min: 50, max: 600 }),
      restMs: fc.integer({ min: 0, max: 1500 }),
    }),
    steps(plan) {
      const [one, other] = followers(plan);
      return [
        `kill ${one}`,
        wait(plan, "aloneMs"),
        `kill ${other}`,
        wait(plan, "deathMs"),
        `start ${other}`,
        `wait until ${other} serves or 5s`,
        wait(plan, "restMs"),
        "kill L",
        `start ${one}`,
        `wait until ${one} serves or 8s`,
        wait(plan, "restMs"),
      ];
    },
  },
  {
    name: "mid-join",
    summary: "strikes the leader or a server that joins it, between two messages of the synchronization",
    needs: "hold",
    lastsMs: 8000,
    plans: ofThree({
      at: fc.constantFrom("LEADERINFO", "DIFF,TRUNC,SNAP", "NEWLEADER", "ACK", "UPTODATE"),
      strike: fc.constantFrom("kill L", "kill L", "reset L", "kill joining", "kill all"),
      awayMs: fc.integer({ min: 50, max: 1500 }),
      restMs: fc.integer({ min: 0, max: 1000 }),
    }),
    steps(plan) {
      const [one, other] = followers(plan);
      const types = textOf(plan, "at", "NEWLEADER");
      const link = types === "ACK" ? `from ${one} to L` : `from L to ${one}`;
      const strike = textOf(plan, "strike", "kill L").replace("joining", one);
      const strikes = strike === "kill all" ? ["kill L", `kill ${one}`, `kill ${other}`] : [strike];
      return [
        `kill ${one}`,
        wait(plan, "awayMs"),
        `hold ${types} ${link}`,
        `start ${one}`,
        `wait for ${types} ${link} or 5s`,
        ...strikes,
        "release all",
        wait(plan, "restMs"),
        `start ${one}`,
        `start ${other}`,
        `wait until ${one} serves or 6s`,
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
    plans: ofThree({
      at: fc.constantFrom("DIFF,TRUNC,SNAP", "LEADERINFO", "UPTODATE", "UPTODATE"),
      servesMs: fc.integer({ min: 0, max: 1000 }),
      restMs: fc.integer({ min: 0, max: 1000 }),
    }),
    steps(plan) {
      const [one, other] = followers(plan);
      const types = textOf(plan, "at", "UPTODATE");
      return [
        "hold PROPOSAL from L to all",
        `wait for PROPOSAL from L to ${one} or 2s`,
        "wait 100ms",
        "kill L",
        `kill ${one}`,
        `kill ${other}`,
        "release all",
        `hold ${types} from L to ${one}`,
        "start L",
        `start ${one}`,
        `wait for ${types} from L to ${one} or 6s`,
        wait(plan, "servesMs"),
        "kill L",
        `kill ${one}`,
        "release all",
        `start ${one}`,
        `start ${other}`,
        `wait until ${one} serves or 6s`,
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
    plans: ofThree({
      awayMs: fc.integer({ min: 500, max: 2000 }),
      restMs: fc.integer({ min: 0, max: 1000 }),
    }),
    steps(plan) {
      return [
        "hold PROPOSAL from L to all",
        "wait for PROPOSAL from L to A or 2s",
        "wait 100ms",
        "reset L",
        "wait until L is down or 3s",
        "release all",
        wait(plan, "awayMs"),
        "undo reset L",
        "wait until L follows or 6s",
        wait(plan, "restMs"),
        "kill L",
        "wait 200ms",
        "start L",
        "wait until L serves or 4s",
      ];
    },
  },
];

/** With fewer than three servers there are not enough left to continue. */
function ofThree(
  parts: Readonly<Record<string, Arbitrary<string | number>>>,
): (voters: number) => Arbitrary<FaultPlan> | undefined {
  return (voters) => (voters < 3 ? undefined : fc.record({ ...parts, swapped: fc.boolean() }));
}

/** Two followers, in either order. */
function followers({ swapped }: FaultPlan): readonly [string, string] {
  return swapped === true ? ["B", "A"] : ["A", "B"];
}

function wait(plan: FaultPlan, name: string): string {
  return `wait ${Math.round(numberOf(plan, name, 500, [1, 60_000]))}ms`;
}

/** A word of a plan, which may come from a file. */
function textOf(plan: FaultPlan, name: string, usual: string): string {
  const value = plan[name];
  return typeof value === "string" ? value : usual;
}
