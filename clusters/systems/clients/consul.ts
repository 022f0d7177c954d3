import type { Json } from "../../../model/index.ts";
import type { ClientOptions, Grant, SystemClient } from "./client.ts";
import { HttpServers, ifFound } from "./http-servers.ts";

/** A key's entry in Consul's store (KVPair). */
interface Pair {
  /** In base64. */
  readonly Value: string;
  readonly ModifyIndex: number;
  /** Increases with each new holder. */
  readonly LockIndex: number;
  /** The session that holds it. */
  readonly Session?: string;
}

/** The requests that a client sends to Consul's HTTP interface. */
class ConsulApi {
  // Reads stay on their server even when writes have to move to another.
  readonly #forReads: HttpServers;
  readonly #forWrites: HttpServers;
  /** The query parameter for the run's setting `reads`. Consul's default mode needs none. */
  readonly #readMode: string;

  constructor({ servers, firstServer, sessionMs, settings }: ClientOptions) {
    const timeoutMs = sessionMs / 2;
    this.#forReads = new HttpServers(servers, firstServer, timeoutMs);
    this.#forWrites = new HttpServers(servers, firstServer, timeoutMs);
    const { reads = "default" } = settings;
    this.#readMode = reads === "default" ? "" : reads;
  }

  async put<Reply>(path: string, body = ""): Promise<Reply> {
    const { text } = await this.#forWrites.request(`/v1/${path}`, { method: "PUT", body });
    return JSON.parse(text) as Reply;
  }

  /** Reads a key in the mode that the run has chosen; undefined if the key does not exist. */
  async read(key: string): Promise<Pair | undefined> {
    return (await getList<Pair>(this.#forReads, `${key}?${this.#readMode}`))[0];
  }

  /** Reads a key as a step of a write, always in the mode "consistent". */
  async readLatest(key: string): Promise<Pair | undefined> {
    return (await getList<Pair>(this.#forWrites, `${key}?consistent`))[0];
  }

  /** Lists the keys with a prefix, in the mode that the run has chosen. */
  keys(prefix: string): Promise<readonly string[]> {
    return getList<string>(this.#forReads, `${prefix}?keys&${this.#readMode}`);
  }
}

/** The store answers every read with a list, or with the status 404 if it finds nothing. */
async function getList<Item>(servers: HttpServers, query: string): Promise<readonly Item[]> {
  const response = await ifFound(servers.request(`/v1/kv/${query}`));
  return response === undefined ? [] : (JSON.parse(response.text) as readonly Item[]);
}

/** Talks to Consul's HTTP interface. */
export function consulClient(options: ClientOptions): SystemClient {
  const api = new ConsulApi(options);
  return {
    async connect() {
      await api.read("register");
    },
    read: async () => valueOfPair(await api.read("register")),
    async write(value) {
      await api.put("kv/register", String(value));
    },
    async exchange(old: Json, value: Json) {
      const pair = await api.readLatest("register");
      if (valueOfPair(pair) !== old) return false;
      // Consul compares indexes, not values. Index 0 requires that the key does not exist.
      return api.put<boolean>(`kv/register?cas=${pair?.ModifyIndex ?? 0}`, String(value));
    },
    lock: () => takeLock(api, options),
    join: (name) => joinGroup(api, name, options),
    members: async () => (await api.keys("members/")).map((key) => key.replace("members/", "")),
  };
}

async function takeLock(api: ConsulApi, options: ClientOptions): Promise<Grant | undefined> {
  const holder = (await api.readLatest("lock"))?.Session;
  if (holder !== undefined) return undefined;
  const session = await createSession(api, "release", options);
  const pair = await acquireOrDestroy(api, session, "lock");
  if (pair === undefined) return undefined;
  return {
    token: pair.LockIndex,
    keep: () => renewSession(api, session),
    async giveBack() {
      // Without this, the next holder would have to wait for the lock-delay.
      await api.put(`kv/lock?release=${session}`);
      await destroySession(api, session);
    },
  };
}

async function joinGroup(api: ConsulApi, name: string, options: ClientOptions): Promise<Grant | undefined> {
  const session = await createSession(api, "delete", options);
  const pair = await acquireOrDestroy(api, session, `members/${name}`);
  if (pair === undefined) return undefined;
  return { keep: () => renewSession(api, session), giveBack: () => destroySession(api, session) };
}

/** Ties a key to a session. If another session holds the key, it destroys ours and returns undefined. */
async function acquireOrDestroy(api: ConsulApi, session: string, key: string): Promise<Pair | undefined> {
  if (await api.put<boolean>(`kv/${key}?acquire=${session}`)) {
    // The session may have ended since it acquired the key. The index would then be the next holder's token.
    const pair = await api.readLatest(key);
    if (pair?.Session === session) return pair;
  }
  await destroySession(api, session);
  return undefined;
}

/** Returns the session's id. `behavior` is what Consul does with the session's keys when it ends. */
async function createSession(
  api: ConsulApi,
  behavior: "release" | "delete",
  { sessionMs, settings }: ClientOptions,
): Promise<string> {
  const body = JSON.stringify({
    TTL: `${sessionMs}ms`,
    LockDelay: settings["lockDelay"],
    Behavior: behavior,
  });
  const { ID } = await api.put<{ readonly ID: string }>("session/create", body);
  return ID;
}

/** False if the session has ended. */
async function renewSession(api: ConsulApi, session: string): Promise<boolean> {
  return (await ifFound(api.put(`session/renew/${session}`))) !== undefined;
}

async function destroySession(api: ConsulApi, session: string): Promise<void> {
  await api.put(`session/destroy/${session}`);
}

/** A key that does not exist has the value null. */
function valueOfPair(pair: Pair | undefined): string | null {
  return pair === undefined ? null : Buffer.from(pair.Value, "base64").toString();
}
