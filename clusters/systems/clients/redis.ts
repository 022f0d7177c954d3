import { Redis } from "ioredis";
import type { Json } from "../../../model/index.ts";
import type { ClientOptions, Grant, SystemClient } from "./client.ts";

const lock = "lock";
const register = "register";

/** Each works only if the key has the expected value. */
const extend = `return redis.call("get", KEYS[1]) == ARGV[1] and redis.call("pexpire", KEYS[1], ARGV[2]) or 0`;
const release = `return redis.call("get", KEYS[1]) == ARGV[1] and redis.call("del", KEYS[1]) or 0`;

/** A replica's response to a write, even if that replica used to be the master. */
const isReplica = (error: unknown): boolean => String(error).includes("READONLY");

/**
 * The lock from Redis's documentation (SET NX PX), on the single master that Sentinel names. With `wait=all`,
 * a write counts only once every replica has it.
 */
export function redisClient(options: ClientOptions): SystemClient {
  const { servers, addresses, firstServer, sessionMs, settings, name } = options;
  const timeoutMs = sessionMs / 2;
  const connections = servers.map((server) => connectionTo(server, timeoutMs));
  // The first half are the Redis servers, and the second half their Sentinels.
  const dataServers = connections.slice(0, addresses.length / 2);
  const sentinels = connections.slice(dataServers.length);
  const replicas = settings["wait"] === "all" ? dataServers.length - 1 : 0;
  let attempts = 0;

  /** Asks the Sentinels, the nearest one first. */
  async function master(): Promise<Redis> {
    for (const i of sentinels.keys()) {
      const sentinel = sentinels[(firstServer + i) % sentinels.length]!;
      const found = await sentinel.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "main").catch(() => null);
      if (Array.isArray(found)) return dataServers[addresses.indexOf(String(found[0]))]!;
    }
    throw new Error("no Sentinel answers");
  }

  /** Rejects unless all replicas have this connection's writes. */
  async function confirm(server: Redis): Promise<void> {
    if (replicas === 0) return;
    const count = await server.wait(replicas, timeoutMs / 2);
    if (count < replicas) throw new Error(`only ${count} of ${replicas} replicas have it`);
  }

  async function take(): Promise<Grant | undefined> {
    const server = await master();
    const owner = `${name}.${attempts++}`;
    if ((await server.set(lock, owner, "PX", sessionMs, "NX")) === null) return undefined;
    try {
      await confirm(server);
    } catch (error) {
      await unlock(server, owner);
      throw error;
    }
    return {
      giveBack: () => unlock(server, owner),
      async keep() {
        const isExtended = (await server.eval(extend, 1, lock, owner, sessionMs)) === 1;
        if (isExtended) await confirm(server);
        return isExtended;
      },
    };
  }

  return {
    async connect() {
      await (await master()).ping();
    },
    read: async () => (await master()).get(register),
    async write(value: Json) {
      const server = await master();
      await server.set(register, String(value));
      await confirm(server);
    },
    lock: take,
  };
}

async function unlock(server: Redis, owner: string): Promise<void> {
  await server.eval(release, 1, lock, owner).catch((error: unknown) => {
    if (!isReplica(error)) throw error;
  });
}

/** Sends each command once, and reports its failure. */
function connectionTo(server: string, timeoutMs: number): Redis {
  const [host = "", port] = server.split(":");
  const connection = new Redis(Number(port), host, {
    connectTimeout: timeoutMs,
    commandTimeout: timeoutMs,
    maxRetriesPerRequest: 0,
    retryStrategy: () => 100,
  });
  // Each command reports it, too.
  connection.on("error", () => {});
  return connection;
}
