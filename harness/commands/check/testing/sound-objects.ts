import type { Json } from "../../../../model/index.ts";
import type { Random } from "../../../../model/random.ts";
import type { PendingCall, SoundObject } from "./sound-histories.ts";

type Asked = Omit<PendingCall, "client">;

/** An object for clients that never wait. `calls` are drawn at random. */
function object(
  calls: (fresh: number, random: Random) => readonly Asked[],
  apply: (call: PendingCall) => Json,
): SoundObject {
  return { ask: (_, __, fresh, random) => random.pick(calls(fresh, random)), apply };
}

/** Values of a register: fresh ones, or a few that repeat. */
function register(valuesMax: number): SoundObject {
  let held: Json = null;
  const value = (fresh: number, random: Random): number =>
    valuesMax === Infinity ? fresh : random.below(valuesMax);
  return object(
    (fresh, random) => [
      { f: "read", value: null },
      { f: "write", value: value(fresh, random) },
    ],
    ({ f, value: written }) => (f === "read" ? held : (held = written)),
  );
}

function casRegister(): SoundObject {
  let held: Json = null;
  return object(
    (_, random) => [
      { f: "read", value: null },
      { f: "write", value: random.below(5) },
      { f: "cas", value: [random.below(5), random.below(5)] },
    ],
    ({ f, value }) => {
      if (f === "read") return held;
      if (f === "write") return (held = value);
      const [old, next] = value as readonly [Json, Json];
      if (held !== old) return false;
      held = next;
      return value;
    },
  );
}

/** Jepsen's independent keys, each a register. */
function registersByKey(): SoundObject {
  const held = new Map<Json, Json>();
  return object(
    (_, random) => [
      { f: "read", value: [random.below(2), null] },
      { f: "write", value: [random.below(2), random.below(5)] },
    ],
    ({ f, value }) => {
      const [key, written] = value as readonly [Json, Json];
      if (f === "write") held.set(key, written);
      return [key, held.get(key) ?? null];
    },
  );
}

function versionedRegister(): SoundObject {
  let [data, version] = ["", 0];
  return object(
    (fresh, random) => [
      { f: "getData", value: { path: "/a" } },
      { f: "setData", value: { path: "/a", data: String(fresh), version: random.pick([-1, version]) } },
    ],
    ({ f, value }) => {
      const asked = value as { readonly data: string; readonly version: number };
      if (f === "setData" && asked.version !== -1 && asked.version !== version)
        return { error: "BadVersion" };
      if (f === "setData") [data, version] = [asked.data, version + 1];
      return { data, stat: { version } };
    },
  );
}

function keyValue(): SoundObject {
  const held = new Map<string, string>();
  return object(
    (fresh, random) => {
      const key = random.pick(["a", "b"]);
      const value = `${fresh} `;
      return [
        { f: "get", value: { key } },
        { f: "put", value: { key, value } },
        { f: "append", value: { key, value } },
      ];
    },
    ({ f, value: given }) => {
      const { key, value } = given as { readonly key: string; readonly value: string };
      const before = held.get(key) ?? "";
      if (f !== "get") held.set(key, f === "append" ? before + value : value);
      return { key, value: f === "get" ? before : value };
    },
  );
}

function set(): SoundObject {
  const held = new Set<Json>();
  return object(
    (fresh, random) => [
      { f: "add", value: fresh },
      { f: "remove", value: random.below(fresh) },
      { f: "contains", value: random.below(fresh) },
      { f: "read", value: null },
    ],
    ({ f, value }) => {
      if (f === "read") return [...held];
      if (f === "contains") return held.has(value);
      if (f === "add") held.add(value);
      else held.delete(value);
      return value;
    },
  );
}

/** Elements are put in and taken out; `place` selects the next one to take. */
function container(
  put: string,
  take: string,
  place: (held: readonly number[]) => number,
  valuesMax: number = Infinity,
): SoundObject {
  const held: number[] = [];
  return object(
    (fresh, random) => [
      { f: put, value: valuesMax === Infinity ? fresh : random.below(valuesMax) },
      { f: take, value: null },
    ],
    ({ f, value }) => {
      if (f === take) return held.splice(place(held), 1)[0] ?? null;
      held.push(value as number);
      return value;
    },
  );
}

function counter(): SoundObject {
  let sum = 0;
  return object(
    (_, random) => [
      { f: "add", value: random.between(-2, 5) },
      { f: "read", value: null },
    ],
    ({ f, value }) => (f === "read" ? sum : ((sum += value as number), value)),
  );
}

function appendList(): SoundObject {
  const held: Json[] = [];
  return object(
    (fresh) => [
      { f: "append", value: fresh },
      { f: "read", value: null },
    ],
    ({ f, value }) => (f === "read" ? [...held] : (held.push(value), value)),
  );
}

function ids(): SoundObject {
  let given = 0;
  return object(
    () => [{ f: "generate", value: null }],
    () => ++given,
  );
}

interface LockOptions {
  /** How a call names its caller and its lock. */
  readonly valueOf: (client: number, lock: number) => Json;
  readonly locks?: number;
  readonly permits?: number;
  /** How often its owner may acquire it again. */
  readonly again?: number;
  /** Some acquire for reading, and share it. */
  readonly isShared?: boolean;
}

/** Locks whose clients wait for each other, and release what they hold. */
function lock({ valueOf, locks = 1, permits = 1, again = 0, isShared = false }: LockOptions): SoundObject {
  const held: { readonly client: number; readonly lock: number; readonly isRead: boolean }[] = [];
  /** For each client: what it has acquired and not released, as far as it knows. */
  const own = new Map<number, { readonly lock: number; readonly mode: string }[]>();
  return {
    isNeverLate: true,
    ask(client, _, __, random) {
      const holds = own.get(client) ?? [];
      own.set(client, holds);
      const last = holds.at(-1);
      if (last !== undefined && (holds.length > again || random.chance(0.6)))
        return { f: `release${last.mode}`, value: valueOf(client, last.lock) };
      const mode = isShared ? random.pick(["-read", "-write"]) : "";
      return { f: `acquire${mode}`, value: valueOf(client, last?.lock ?? random.below(locks)) };
    },
    apply({ client, f, value }) {
      const of = [...Array(locks).keys()].find(
        (each) => JSON.stringify(valueOf(client, each)) === JSON.stringify(value),
      ) as number;
      const holds = own.get(client) as { readonly lock: number; readonly mode: string }[];
      const mode = f.replace(/^[a-z]+/, "");
      const isRead = mode === "-read";
      if (f.startsWith("release")) {
        const at = held.findIndex((each) => each.client === client && each.lock === of);
        held.splice(at, 1);
        holds.pop();
        return value;
      }
      const others = held.filter((each) => each.lock === of && (again === 0 || each.client !== client));
      const excluding = others.filter((each) => !isRead || !each.isRead);
      if (excluding.length >= permits) return undefined;
      held.push({ client, lock: of, isRead });
      holds.push({ lock: of, mode });
      return value;
    },
  };
}

/** Members join and leave; the list is always current. */
function membership(): SoundObject {
  const members = new Set<Json>();
  return object(
    (fresh, random) => [
      { f: "join", value: `m${fresh}` },
      { f: "leave", value: `m${random.below(fresh)}` },
      { f: "members", value: null },
    ],
    ({ f, value }) => {
      if (f === "join") members.add(value);
      if (f === "leave") members.delete(value);
      return f === "members" ? [...members] : value;
    },
  );
}

/** A reusable barrier for all clients: nobody passes until all have arrived. A call may be sent again. */
function barrier(size: number, value: Json): SoundObject {
  /** For each client: how many sides it has reached. The odd ones are entries. */
  const reached = Array<number>(size).fill(0);
  return {
    isNeverLate: true,
    ask: (_, last) => ({ f: last?.f === "enter" ? "leave" : "enter", value }),
    apply({ client, f }) {
      if (reached[client]! % 2 === Number(f === "leave")) reached[client]!++;
      return reached.every((count) => count >= reached[client]!) ? value : undefined;
    },
  };
}

export interface SoundType {
  readonly what: string;
  /** The types of `--as` that fit this object. */
  readonly as: readonly string[];
  readonly initial?: string;
  make(): SoundObject;
}

const byProcess = (): Json => null;
const byOwner = (client: number): Json => ({ owner: `c${client}` });

/** An object for each type of history. Some objects serve several types. */
export const soundTypes: readonly SoundType[] = [
  {
    what: "a register whose values differ",
    as: ["register", "cas-register"],
    make: () => register(Infinity),
  },
  { what: "a register whose values repeat", as: ["register", "cas-register"], make: () => register(4) },
  { what: "a register with compare-and-set", as: ["cas-register"], make: casRegister },
  { what: "registers by key", as: ["register", "cas-register"], make: registersByKey },
  { what: "a znode with versions", as: ["versioned-register"], make: versionedRegister },
  { what: "strings by key", as: ["kv"], make: keyValue },
  { what: "a set", as: ["set"], make: set },
  { what: "a queue", as: ["queue", "recipe-queue"], make: () => container("enqueue", "dequeue", () => 0) },
  {
    what: "a queue whose values repeat",
    as: ["queue", "recipe-queue"],
    make: () => container("enqueue", "dequeue", () => 0, 3),
  },
  { what: "a stack", as: ["stack"], make: () => container("push", "pop", (held) => held.length - 1) },
  {
    what: "a priority queue",
    as: ["priority-queue"],
    make: () => container("insert", "delete-min", (held) => held.indexOf(Math.min(...held))),
  },
  { what: "a counter", as: ["counter"], make: counter },
  { what: "a list", as: ["append-list"], make: appendList },
  { what: "a source of ids", as: ["unique-ids", "ids", "increasing-ids"], make: ids },
  {
    what: "a lock that names nobody",
    as: ["mutex", "lock", "owner-aware-mutex", "reentrant-mutex"],
    make: () => lock({ valueOf: byProcess }),
  },
  {
    what: "a lock whose calls name their owners",
    as: ["mutex", "lock", "owner-aware-mutex"],
    make: () => lock({ valueOf: byOwner }),
  },
  {
    what: "a lock whose values are owners",
    as: ["lock", "mutex"],
    make: () => lock({ valueOf: (client) => `c${client}` }),
  },
  {
    what: "locks by name",
    as: ["lock", "mutex"],
    make: () => lock({ valueOf: (_, each) => `lock-${each}`, locks: 3 }),
  },
  {
    what: "locks by number",
    as: ["lock", "mutex"],
    make: () => lock({ valueOf: (_, each) => each, locks: 3 }),
  },
  {
    what: "a re-entrant lock",
    as: ["reentrant-mutex", "lock"],
    make: () => lock({ valueOf: byOwner, again: 2 }),
  },
  {
    what: "a semaphore",
    as: ["semaphore"],
    initial: "2",
    make: () => lock({ valueOf: byOwner, permits: 2 }),
  },
  {
    what: "a read/write lock",
    as: ["read-write-lock", "lock"],
    make: () => lock({ valueOf: byOwner, isShared: true }),
  },
  { what: "a group", as: ["membership"], make: membership },
  { what: "a barrier", as: ["barrier"], make: () => barrier(4, { barrier: "b", size: 4 }) },
];
