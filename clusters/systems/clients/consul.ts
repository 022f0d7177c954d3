import type { Json } from "../../../model/index.ts";
import type { ClientOptions, Grant, SystemClient } from "./client.ts";
import { HttpServers, ifFound } from "./http-servers.ts";

interface Pair {
  /** In base64. */
  readonly Value: string;
  readonly ModifyIndex: number;
  /** Increases with each new holder. */
  readonly LockIndex: number;
  /** The session that holds it. */
  readonly Session?: string;
}

/** Talks to Consul's HTTP interface. */
export function consulClient({ servers, firstServer, sessionMs, settings }: ClientOptions): SystemClient {
  const timeoutMs = sessionMs / 2;
  // Reads stay on their server even when writes have to move to another.
  const forReads = new HttpServers(servers, firstServer, timeoutMs);
  const forWrites = new HttpServers(servers, firstServer, timeoutMs);
  const { reads = "default", lockDelay } = settings;
  const mode = reads === "default" ? "" : reads;

  const put = async <Reply>(path: string, body = ""): Promise<Reply> =>
    JSON.parse((await forWrites.request(`/v1/${path}`, { method: "PUT", body })).text) as Reply;
  /** Undefined if there is nothing. */
  async function get<Reply>(path: string, via = forReads, consistency = mode): Promise<Reply | undefined> {
    const response = await ifFound(
      via.request(`/v1/kv/${path}${path.includes("?") ? "&" : "?"}${consistency}`),
    );
    return response === undefined ? undefined : (JSON.parse(response.text) as Reply);
  }
  const readLatest = async (key: string): Promise<Pair | undefined> =>
    (await get<readonly Pair[]>(key, forWrites, "consistent"))?.[0];

  const sessions = { put, readLatest, sessionMs, lockDelay };

  return {
    async connect() {
      await get("register");
    },
    async read() {
      const [pair] = (await get<readonly Pair[]>("register")) ?? [];
      return pair === undefined ? null : fromBase64(pair.Value);
    },
    async write(value) {
      await put("kv/register", String(value));
    },
    async exchange(old: Json, value: Json) {
      const pair = await readLatest("register");
      if ((pair === undefined ? null : fromBase64(pair.Value)) !== old) return false;
      // Consul compares indexes, not values. Index 0 requires that the key does not exist.
      return put(`kv/register?cas=${pair?.ModifyIndex ?? 0}`, String(value));
    },
    lock: async () =>
      (await readLatest("lock"))?.Session === undefined ? claim("lock", "release", sessions) : undefined,
    join: (name) => claim(`members/${name}`, "delete", sessions),
    members: async () =>
      ((await get<readonly string[]>("members/?keys")) ?? []).map((key) => key.replace("members/", "")),
  };
}

/** The requests and settings with which a client manages its sessions. */
interface Sessions {
  readonly put: <Reply>(path: string, body?: string) => Promise<Reply>;
  /** Reads a key in Consul's mode "consistent"; undefined if it does not exist. */
  readonly readLatest: (key: string) => Promise<Pair | undefined>;
  readonly sessionMs: number;
  readonly lockDelay: string | undefined;
}

/**
 * Ties a key to a new session, unless it belongs to another one. `behavior` is what Consul does with the
 * key when the session ends: it releases a lock, and deletes a member.
 */
async function claim(
  key: string,
  behavior: "release" | "delete",
  { put, readLatest, sessionMs, lockDelay }: Sessions,
): Promise<Grant | undefined> {
  const session = JSON.stringify({ TTL: `${sessionMs}ms`, LockDelay: lockDelay, Behavior: behavior });
  const { ID } = await put<{ readonly ID: string }>("session/create", session);
  const destroySession = (): Promise<boolean> => put(`session/destroy/${ID}`);
  if (!(await put<boolean>(`kv/${key}?acquire=${ID}`))) {
    await destroySession();
    return undefined;
  }
  // The session may have ended since it acquired the key. The index would then be the next holder's token.
  const pair = await readLatest(key);
  if (pair?.Session !== ID) {
    await destroySession();
    return undefined;
  }
  const isLock = behavior === "release";
  return {
    ...(isLock && { token: pair.LockIndex }),
    keep: async () => (await ifFound(put(`session/renew/${ID}`))) !== undefined,
    async giveBack() {
      // Without this, the next holder would have to wait for the lock-delay.
      if (isLock) await put(`kv/${key}?release=${ID}`);
      await destroySession();
    },
  };
}

function fromBase64(text: string): string {
  return Buffer.from(text, "base64").toString();
}
