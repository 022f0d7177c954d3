import type { Random } from "../../../model/index.ts";
import { upTo } from "./row.ts";
import type { Load } from "./traffic-files.ts";

/* What clients do at a server, for some size. */

export interface MixOptions {
  readonly znodes?: number;
  readonly clients?: number;
  readonly dataBytes?: number;
  /** The shares of writes, of the reads that set a watch, and of the writes that get no response. */
  readonly writing?: number;
  readonly watching?: number;
  readonly unanswered?: number;
}

export function readsAndWrites(operations: number, random: Random, options: MixOptions = {}): Load {
  const { znodes = random.between(50, 500), clients = random.between(8, 40), dataBytes = 8 } = options;
  const { writing = random.between(20, 50) / 100, watching = 0, unanswered = 0 } = options;
  return (traffic) => {
    for (const at of upTo(znodes)) traffic.create(0, `/app/n${at}`);
    for (const at of upTo(operations)) {
      const [client, path] = [random.below(clients), `/app/n${random.below(znodes)}`];
      if (random.chance(writing))
        traffic.set(client, path, String(at).padEnd(dataBytes), !random.chance(unanswered));
      else traffic.send(client, { op: "getData", path, watch: random.chance(watching) });
    }
  };
}

function shuffled(count: number, random: Random): readonly number[] {
  return upTo(count)
    .map((at) => [random.next(), at + 1] as const)
    .sort(([one], [other]) => one - other)
    .map(([, client]) => client);
}

const close = { op: "closeSession" } as const;

function ephemerals(isCloseAnswered: boolean): (size: number, random: Random) => Load {
  return (size, random) => (traffic) => {
    const parents = upTo(random.between(1, 3)).map((at) => traffic.create(0, `/app/p${at}`));
    for (const at of upTo(size)) traffic.create(at + 1, `${random.pick(parents)}/e${at}`, "ephemeral");
    for (const client of shuffled(size, random)) {
      traffic.send(client, close, isCloseAnswered);
      traffic.send(0, { op: "exists", path: random.pick(parents) });
    }
  };
}

function watchesOfOne(isRecursive: boolean): (size: number, random: Random) => Load {
  return (size, random) => (traffic) => {
    for (const at of upTo(size)) {
      const path = traffic.create(0, `/app/n${at + 1}`);
      traffic.send(
        1,
        isRecursive
          ? { op: "addWatch", path, mode: "persistent-recursive" }
          : { op: "getData", path, watch: true },
      );
    }
    for (const at of shuffled(size, random)) {
      traffic.set(0, `/app/n${at}`, "x");
      traffic.send(1, { op: "exists", path: "/app" });
    }
  };
}

/** By name: the usual size, and the load for a size. */
export const loads: Readonly<Record<string, readonly [number, (size: number, random: Random) => Load]>> = {
  operations: [20_000, readsAndWrites],
  "operations with timeouts": [10_000, (size, random) => readsAndWrites(size, random, { unanswered: 0.05 })],
  "operations with watches": [10_000, (size, random) => readsAndWrites(size, random, { watching: 0.3 })],
  "bytes in each value": [
    30_000,
    (dataBytes, random) => readsAndWrites(500, random, { dataBytes, znodes: 10 }),
  ],
  "children of one znode": [10_000, (size, random) => readsAndWrites(size, random, { znodes: size })],
  "sessions at once, with ephemerals": [3000, ephemerals(true)],
  "sessions at once, which vanish": [2000, ephemerals(false)],
  "sessions in turn": [
    3000,
    (size, random) => (traffic) => {
      for (const client of shuffled(size, random)) {
        traffic.create(client, "/app/e-", "ephemeral-sequential");
        traffic.send(client, close, random.chance(0.8));
        traffic.send(0, { op: "getChildren", path: "/app" });
      }
    },
  ],
  "sessions that watch one znode": [
    1000,
    (size, random) => (traffic) => {
      for (const round of upTo(random.between(3, 6))) {
        for (const client of shuffled(size, random))
          traffic.send(client, { op: "getData", path: "/app", watch: true });
        traffic.set(0, "/app", String(round));
      }
    },
  ],
  "watches of one session": [3000, watchesOfOne(false)],
  "recursive watches of one session": [1000, watchesOfOne(true)],
  "parts in each multi": [
    500,
    (size, random) => (traffic) => {
      for (const multi of upTo(random.between(5, 15))) {
        const paths = upTo(size).map((at) => `/app/m${multi}-${at}`);
        const operations = paths.map(
          (path) => ({ op: "create", path, data: "", mode: "persistent" }) as const,
        );
        traffic.send(0, { op: "multi", operations });
      }
    },
  ],
};

/** Candidates at /app/lock, of which a few wait at a time. */
export function turnsAtLock(turns: number, random: Random): Load {
  const clients = random.between(3, 10);
  return (traffic) => {
    traffic.create(0, "/app/lock");
    const join = (client: number): string => traffic.create(client, "/app/lock/c-", "ephemeral-sequential");
    const paths = upTo(clients).map(join);
    for (const turn of upTo(turns)) {
      const client = turn % clients;
      traffic.send(client, { op: "getChildren", path: "/app/lock" });
      traffic.set(client, "/app", String(turn));
      traffic.send(client, { op: "delete", path: paths[client]!, version: -1 });
      paths[client] = join(client);
    }
  };
}
