import type { Json } from "../../../model/index.ts";
import type { ClientOptions, Grant, SystemClient } from "./client.ts";
import { HttpServers, ifFound } from "./http-servers.ts";

interface Range {
  readonly kvs?: readonly { readonly key: string; readonly value: string }[];
}

/** 64-bit numbers are strings. */
interface Transaction {
  readonly header: { readonly revision: string };
  readonly succeeded?: boolean;
}

const register = "register";
const lock = "lock";
const members = "members/";
/** A condition of a transaction. A key that does not exist has version 0. */
const isAbsent = { target: "VERSION", version: "0" };

/** Talks to etcd's HTTP gateway, in which keys and values are base64. */
export function etcdClient(options: ClientOptions): SystemClient {
  const { servers, firstServer, sessionMs, settings } = options;
  const timeoutMs = sessionMs / 2;
  // Reads stay on their server even when writes have to move to another.
  const forReads = new HttpServers(servers, firstServer, timeoutMs);
  const forWrites = new HttpServers(servers, firstServer, timeoutMs);
  const isSerializable = settings["reads"] === "serializable";
  const send = async <Reply>(path: string, body: object, via = forWrites): Promise<Reply> => {
    const { text } = await via.request(`/v3/${path}`, { method: "POST", body: JSON.stringify(body) });
    return JSON.parse(text) as Reply;
  };
  const range = (key: string, bounds: object = {}): Promise<Range> =>
    send("kv/range", { key: toBase64(key), serializable: isSerializable, ...bounds }, forReads);

  return {
    async connect() {
      await range(register);
    },
    async read() {
      const { kvs: [found] = [] } = await range(register);
      return found === undefined ? null : fromBase64(found.value);
    },
    async write(value) {
      await send("kv/put", { key: toBase64(register), value: toBase64(value) });
    },
    async exchange(old, value) {
      const key = toBase64(register);
      const hasOldValue = old === null ? isAbsent : { target: "VALUE", value: toBase64(old) };
      const { succeeded } = await send<Transaction>("kv/txn", {
        compare: [{ key, ...hasOldValue }],
        success: [{ request_put: { key, value: toBase64(value) } }],
      });
      return succeeded === true;
    },
    lock: async () => ((await range(lock)).kvs === undefined ? claim(lock, send, options) : undefined),
    join: (member) => claim(`${members}${member}`, send, options),
    async members() {
      // "0" follows "/" in ASCII, so this range has every key with the prefix.
      const { kvs = [] } = await range(members, { range_end: toBase64("members0") });
      return kvs.map(({ key }) => fromBase64(key).slice(members.length));
    },
  };
}

type Send = <Reply>(path: string, body: object) => Promise<Reply>;

/** Puts a key that disappears with this client, unless another client holds it. */
async function claim(
  key: string,
  send: Send,
  { name, sessionMs }: ClientOptions,
): Promise<Grant | undefined> {
  const { ID } = await send<{ readonly ID: string }>("lease/grant", { TTL: Math.ceil(sessionMs / 1000) });
  const giveBack = async (): Promise<void> => {
    await ifFound(send("lease/revoke", { ID }));
  };
  const { succeeded, header } = await send<Transaction>("kv/txn", {
    compare: [{ key: toBase64(key), ...isAbsent }],
    success: [{ request_put: { key: toBase64(key), value: toBase64(name), lease: ID } }],
  });
  if (succeeded !== true) {
    await giveBack();
    return undefined;
  }
  return {
    token: Number(header.revision),
    giveBack,
    async keep() {
      const { result } = await send<{ readonly result: { readonly TTL?: string } }>("lease/keepalive", {
        ID,
      });
      // An expired lease has a TTL of 0, which the gateway omits.
      return result.TTL !== undefined;
    },
  };
}

function toBase64(value: Json): string {
  return Buffer.from(typeof value === "string" ? value : JSON.stringify(value)).toString("base64");
}

function fromBase64(text: string): string {
  return Buffer.from(text, "base64").toString();
}
