import type { Json } from "../../model/index.ts";
import { shared } from "../workloads/shared.ts";
import type { World } from "../run/world.ts";
import type { SubjectClient } from "./client.ts";
import type { AnswerShape } from "./lines.ts";
import type { SubjectTask } from "./task.ts";

/** The longest pause between two turns, and the longest stay in a group or behind a barrier, in ms. */
const restMs = 100;
const stayMs = 500;
const sliceMs = 50;

const names: AnswerShape = {
  expected: 'a list of names, such as {"value": ["1.0", "2.0"]}',
  accepts: (value) => Array.isArray(value) && value.every((each) => typeof each === "string"),
};

interface Member {
  readonly name: string;
  readonly client: SubjectClient;
  /** It belongs to the group for as long as this copy of its program lives. */
  readonly copy: number;
}

/** The member that each client is, if any. */
function groupOf(world: World): Map<SubjectClient, Member> {
  return shared(world, "group", () => new Map());
}

function isRight(listed: Json, group: ReadonlyMap<SubjectClient, Member>): boolean {
  const members = [...group.values()]
    .filter(({ client, copy }) => client.copy === copy)
    .map(({ name }) => name);
  return members.toSorted().join() === (listed as readonly string[]).toSorted().join();
}

/** Members come and go, and ask for the member list. A member that cannot be sure that it has left is terminated. */
export const membership: SubjectTask = {
  async turn(client, { random, world }) {
    const group = groupOf(world);
    await world.sleep(random.between(0, restMs));
    await client.perform("members", null, names);
    if (world.stopping) return;
    const name = client.uniqueName();
    const hasJoined = await client.perform("join", name);
    if (world.stopping && client.operation !== undefined) return;
    if (hasJoined !== undefined) {
      group.set(client, { name, client, copy: client.copy });
      let leftMs = client.keepMs;
      do {
        const pauseMs = random.between(1, stayMs);
        await client.pause(pauseMs);
        if (world.stopping) return;
        await client.perform("members", null, names);
        if (world.stopping) return;
        leftMs -= pauseMs;
      } while (leftMs > 0);
      group.delete(client);
      if ((await client.perform("leave", name)) !== undefined || client.operation !== undefined) return;
    }
    await client.restart();
  },
  async settle(client, { world }) {
    await client.finish();
    const settled = shared(world, "settled members", () => new Set<SubjectClient>());
    settled.add(client);
    while (settled.size < world.options.workers && !world.stopping) await world.sleep(sliceMs);
    await client.catchUp("members", names, (listed) => isRight(listed, groupOf(world)));
  },
};

/** The value that was written, in the form that `checkConfiguration` expects. Programs need not show the znode's version. */
const written: AnswerShape = {
  expected: 'the number that was written last, such as {"value": 7}, or null if there is none',
  accepts: (value) => value === null || typeof value === "number",
  read: (value) => ({ version: Number(value ?? -1), number: Number(value ?? -1) }),
};

/** The first client writes increasing numbers, and all others follow. */
export const configuration: SubjectTask = {
  async turn(client, { number, random, world }) {
    await world.sleep(random.between(0, restMs));
    if (number === 0) await client.perform("write", client.count());
    else await client.perform("read", null, written);
  },
  async settle(client, { number, world }) {
    const last = shared(world, "configuration", () => ({ number: -1 }));
    await client.finish();
    if (number === 0) {
      while (last.number === -1 && !world.stopping) {
        const next = client.count();
        if ((await client.perform("write", next)) !== undefined) last.number = next;
      }
      return;
    }
    while (last.number === -1 && !world.stopping) await world.sleep(sliceMs);
    await client.catchUp("read", written, (value) => (value as { number: number }).number === last.number);
  },
};

interface Rounds {
  /** The round that each client is in. */
  readonly current: Map<SubjectClient, number>;
  /** The rounds that a client left early. Nobody can count on getting through them. */
  readonly spoilt: Set<number>;
  /** The last round that all clients go through once the run ends. */
  last: number | undefined;
}

function roundsOf(world: World): Rounds {
  return shared(world, "rounds", () => ({ current: new Map(), spoilt: new Set(), last: undefined }));
}

/** How long clients may wait at a spoilt barrier before they are terminated, in session timeouts. */
const patienceTimeouts = 2;

/** Goes through the barrier of its current round, and moves to the next round. */
async function meet(client: SubjectClient, world: World, workMs: number): Promise<void> {
  const { current, spoilt } = roundsOf(world);
  const round = current.get(client) ?? 0;
  current.set(client, round);
  const barrier = { barrier: `${round}`, size: world.options.workers };
  const waiting = { isOver: false };
  const supervised = endIfSpoilt(client, world, round, waiting);
  let isThrough = false;
  if (client.operation === undefined) isThrough = (await client.perform("enter", barrier)) !== undefined;
  else if (client.operation === "enter") isThrough = (await client.finish()) !== undefined;
  if (isThrough) {
    await client.pause(workMs);
    isThrough = (await client.perform("leave", barrier)) !== undefined;
  } else if (client.operation === "leave") isThrough = (await client.finish()) !== undefined;
  waiting.isOver = true;
  await supervised;
  if (client.operation !== undefined) return;
  if (!isThrough) spoilt.add(round);
  current.set(client, round + 1);
}

async function endIfSpoilt(
  client: SubjectClient,
  world: World,
  round: number,
  waiting: { isOver: boolean },
): Promise<void> {
  const { spoilt } = roundsOf(world);
  const patience = patienceTimeouts * world.options.sessionTimeoutMs;
  for (let waitedMs = 0; !waiting.isOver && !world.stopping; await world.sleep(sliceMs)) {
    if (spoilt.has(round)) waitedMs += sliceMs;
    if (waitedMs > patience) return client.restart();
  }
}

/** All clients meet at one barrier after the other. */
export const doubleBarrier: SubjectTask = {
  turn: (client, { random, world }) => meet(client, world, random.between(0, restMs)),
  async settle(client, { world }) {
    const rounds = roundsOf(world);
    rounds.last ??= Math.max(...rounds.current.values()) + 1;
    while ((rounds.current.get(client) ?? 0) <= rounds.last && !world.stopping) await meet(client, world, 1);
  },
};
