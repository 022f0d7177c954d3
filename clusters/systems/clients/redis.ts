import { Redis } from "ioredis";
import type { Json } from "../../../model/index.ts";
import type { ClientOptions, Grant, SystemClient } from "./client.ts";

const lock = "lock";
const register = "register";
const reconnectMs = 100;

/** Each script acts only if the lock KEYS[1] still has the owner ARGV[1], and otherwise returns 0. */
const extendScript = `return redis.call("get", KEYS[1]) == ARGV[1] and redis.call("pexpire", KEYS[1], ARGV[2]) or 0`;
const releaseScript = `return redis.call("get", KEYS[1]) == ARGV[1] and redis.call("del", KEYS[1]) or 0`;

/** A replica refuses a write with READONLY, even if that replica used to be the master. */
const isRefusedByReplica = (error: unknown): boolean => String(error).includes("READONLY");

/**
 * The lock from Redis's documentation (SET NX PX), on the single master that Sentinel names. With `wait=all`,
 * a write counts only once every replica has it.
 */
export function redisClient(options: ClientOptions): SystemClient {
  const { servers, addresses, firstServer, sessionMs, settings, name } = options;
  const timeoutMs = sessionMs / 2;
  const connections = servers.map((server) => connectionTo(server, timeoutMs));
  // `servers` and `addresses` list all Redis servers first, and then their Sentinels.
  const dataServers = connections.slice(0, addresses.length / 2);
  const sentinels = connections.slice(dataServers.length);
  const master = async (): Promise<Redis> =>
    dataServers[addresses.indexOf(await masterAddress(sentinels, firstServer))]!;
  const awaitedReplicas = settings["wait"] === "all" ? dataServers.length - 1 : 0;
  /** Each attempt to take the lock has its own owner, so a late release cannot end a newer grant. */
  let attempts = 0;

  /** With `wait=all`, rejects unless all replicas have this connection's writes. */
  async function awaitReplicas(server: Redis): Promise<void> {
    if (awaitedReplicas === 0) return;
    const count = await server.wait(awaitedReplicas, timeoutMs / 2);
    if (count < awaitedReplicas) throw new Error(`only ${count} of ${awaitedReplicas} replicas have it`);
  }

  async function take(): Promise<Grant | undefined> {
    const server = await master();
    const owner = `${name}.${attempts++}`;
    if ((await server.set(lock, owner, "PX", sessionMs, "NX")) === null) return undefined;
    try {
      await awaitReplicas(server);
    } catch (error) {
      await unlock(server, owner);
      throw error;
    }
    return { giveBack: () => unlock(server, owner), keep: () => extend(server, owner) };
  }

  async function extend(server: Redis, owner: string): Promise<boolean> {
    const isExtended = (await server.eval(extendScript, 1, lock, owner, sessionMs)) === 1;
    if (isExtended) await awaitReplicas(server);
    return isExtended;
  }

  return {
    async connect() {
      await (await master()).ping();
    },
    read: async () => (await master()).get(register),
    async write(value: Json) {
      const server = await master();
      await server.set(register, String(value));
      await awaitReplicas(server);
    },
    lock: take,
  };
}

/** Asks the Sentinels in turn, beginning at `first`. An answer is [address, port] of the master. */
async function masterAddress(sentinels: readonly Redis[], first: number): Promise<string> {
  for (const i of sentinels.keys()) {
    const sentinel = sentinels[(first + i) % sentinels.length]!;
    const found = await sentinel.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "main").catch(() => null);
    if (Array.isArray(found)) return String(found[0]);
  }
  throw new Error("no Sentinel answers");
}

/** If the server has become a replica, the lock cannot be deleted there, and is left to expire. */
async function unlock(server: Redis, owner: string): Promise<void> {
  await server.eval(releaseScript, 1, lock, owner).catch((error: unknown) => {
    if (!isRefusedByReplica(error)) throw error;
  });
}

/** Sends each command once, and reports its failure. */
function connectionTo(server: string, timeoutMs: number): Redis {
  const [host = "", port] = server.split(":");
  const connection = new Redis(Number(port), host, {
    connectTimeout: timeoutMs,
    commandTimeout: timeoutMs,
    maxRetriesPerRequest: 0,
    retryStrategy: () => reconnectMs,
  });
  // An error of the connection also rejects its commands, so the event can be ignored.
  connection.on("error", () => {});
  return connection;
}
