import { Random } from "../../model/index.ts";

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
export function drawOrder(strategy: Strategy, seed: number): readonly string[] {
  const random = new Random(seed).fork(strategy);
  const deaths = drawDeaths(random);
  const before: string[][] = Array.from({ length: deaths.length + 1 }, () => []);
  const moments = Array.from({ length: random.between(1, changesMax) }, () => random.below(deaths.length));
  moments.sort((one, other) => one - other);
  for (const [index, moment] of moments.entries()) {
    const types = strategy === "delays" ? random.pick(messageTypes) : everyType;
    const [from, to] = drawLink(random);
    const messages = `${types} from ${from} to ${to}`;
    const end =
      strategy === "delays"
        ? Math.min(deaths.length, moment + random.between(1, delayMax))
        : (moments[index + 1] ?? deaths.length);
    before[moment]!.push(`hold ${messages}`, `wait for ${messages} or 1s`);
    before[end]!.unshift(`release ${messages}`);
  }
  const steps = before.flatMap((inserted, index) => [...inserted, ...deaths.slice(index, index + 1)]);
  return [...steps, "release all", ...returning, "wait 1s", "end"];
}

const changesMax = 3;
/** The maximum number of steps for which a message is held. */
const delayMax = 4;
const servers = ["A", "B", "L"] as const;
const messageTypes = ["DIFF,TRUNC,SNAP", "PROPOSAL", "COMMIT", "NEWLEADER", "UPTODATE", "ACK"] as const;
const everyType = messageTypes.join(",");
const returning = servers.flatMap((server) => [`start ${server}`, `wait until ${server} serves or 20s`]);

/** Two to four deaths, and what comes between them. At most two servers are dead at a time. */
function drawDeaths(random: Random): readonly string[] {
  const dead: string[] = [];
  const steps: string[] = ["wait 500ms"];
  for (let left = random.between(2, 4); left > 0;) {
    const alive = servers.filter((server) => !dead.includes(server));
    const returns = dead.length === 2 || (dead.length === 1 && random.chance(0.5));
    if (returns) steps.push(`start ${dead.splice(random.below(dead.length), 1)[0]!}`);
    else {
      const victim = random.pick(alive);
      dead.push(victim);
      steps.push(`kill ${victim}`);
      left--;
    }
    steps.push(random.pick(["wait 100ms", "wait 500ms", "wait for UPTODATE from all to all or 10s"]));
  }
  return steps;
}

function drawLink(random: Random): readonly [from: string, to: string] {
  const from = random.pick(servers);
  return [from, random.pick(servers.filter((server) => server !== from))];
}
