import { Random, type MessageType } from "../../../model/index.ts";
import type { ScheduleStep } from "../../faults/step.ts";
import * as step from "../../faults/build-steps.ts";

/** How an order of messages is drawn. */
export type Strategy = "delays" | "priorities";

/**
 * Draws the steps of a schedule (docs/schedules.md): servers die and return while clients write, and individual messages
 * between them are late. The seed decides everything.
 *
 * - `delays`: a few messages are held, each until some steps later. Emmi, Qadeer and Rakamaric, Delay-bounded scheduling,
 *   POPL 2011.
 * - `priorities`: at any time one connection has the lowest priority, and nothing passes on it. The few points at which this
 *   changes are drawn in advance. Burckhardt et al., A randomized scheduler with probabilistic guarantees of finding bugs,
 *   ASPLOS 2010.
 *
 * Differs: both order events of threads. Here they order messages, and only relative to the deaths and returns of servers.
 */
export function drawOrder(strategy: Strategy, seed: number): readonly ScheduleStep[] {
  const random = new Random(seed).fork(strategy);
  const deaths = drawDeaths(random);
  const before: ScheduleStep[][] = Array.from({ length: deaths.length + 1 }, () => []);
  const moments = Array.from({ length: random.between(1, changesMax) }, () => random.below(deaths.length));
  moments.sort((one, other) => one - other);
  for (const [index, moment] of moments.entries()) {
    const types = strategy === "delays" ? random.pick(messageTypes) : everyType;
    const [from, to] = drawLink(random);
    const end =
      strategy === "delays"
        ? Math.min(deaths.length, moment + random.between(1, delayMax))
        : (moments[index + 1] ?? deaths.length);
    before[moment]!.push(step.hold(types, from, to), step.awaitMessage(types, from, to, 1000));
    before[end]!.unshift({ do: "release", types, from, to });
  }
  const steps = before.flatMap((inserted, index) => [...inserted, ...deaths.slice(index, index + 1)]);
  return [...steps, step.releaseAll, ...returning, step.sleep(1000), step.end];
}

const changesMax = 3;
/** The maximum number of steps for which a message is held. */
const delayMax = 4;
const servers = ["A", "B", "L"] as const;
const messageTypes: readonly (readonly MessageType[])[] = [
  ["DIFF", "TRUNC", "SNAP"],
  ["PROPOSAL"],
  ["COMMIT"],
  ["NEWLEADER"],
  ["UPTODATE"],
  ["ACK"],
];
const everyType = messageTypes.flat();
const returning = servers.flatMap((server) => [step.start(server), step.awaitRole(server, "serves", 20000)]);

/** Two to four deaths, and what comes between them. At most two servers are dead at a time. */
function drawDeaths(random: Random): readonly ScheduleStep[] {
  const dead: string[] = [];
  const steps = [step.sleep(500)];
  for (let left = random.between(2, 4); left > 0;) {
    const alive = servers.filter((server) => !dead.includes(server));
    const returns = dead.length === 2 || (dead.length === 1 && random.chance(0.5));
    if (returns) steps.push(step.start(dead.splice(random.below(dead.length), 1)[0]!));
    else {
      const victim = random.pick(alive);
      dead.push(victim);
      steps.push(step.kill(victim));
      left--;
    }
    steps.push(
      random.pick([step.sleep(100), step.sleep(500), step.awaitMessage(["UPTODATE"], "all", "all", 10000)]),
    );
  }
  return steps;
}

function drawLink(random: Random): readonly [from: string, to: string] {
  const from = random.pick(servers);
  return [from, random.pick(servers.filter((server) => server !== from))];
}
