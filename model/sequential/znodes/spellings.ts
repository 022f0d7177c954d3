import type { Stat } from "../../history/events.ts";
import { createFlags, eventTypeNumbers } from "./codes.ts";
import type { AddWatchMode, CreateMode, WatchEventType, WatcherKind } from "./operations.ts";

/*
 * How ZooKeeper's clients spell what a history records: Java, kazoo, aiozk, C, Go and Node. Each table leads
 * from all accepted spellings to the one that zabcheck writes. The JSON Schema lists the same.
 */

export type Spellings<Name extends string> = ReadonlyMap<string | number, Name>;

export function spellingsOf<Name extends string>(
  others: { readonly [name in Name]: readonly (string | number)[] },
  regular: (name: string) => readonly (string | number)[],
): Spellings<Name> {
  const names = Object.keys(others) as Name[];
  return new Map(
    names.flatMap((name) => [name, ...regular(name), ...others[name]].map((each) => [each, name])),
  );
}

/** "NO_NODE" for "NoNode", and "PERSISTENT_TTL" for "persistent-ttl". */
export function constantOf(name: string): string {
  return name.replaceAll(/(?<=[a-z])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])|-/g, "_").toUpperCase();
}

export function numbersAsSpellings<Name extends string>(numbers: { readonly [name in Name]: number }): Record<
  Name,
  number[]
> {
  const entries = Object.entries<number>(numbers).map(([name, number]) => [name, [number]]);
  return Object.fromEntries(entries) as Record<Name, number[]>;
}

export const modeSpellings: Spellings<CreateMode> = spellingsOf<CreateMode>(
  {
    ...numbersAsSpellings(createFlags),
    "persistent-ttl": [createFlags["persistent-ttl"], "PERSISTENT_WITH_TTL"],
    "persistent-sequential-ttl": [createFlags["persistent-sequential-ttl"], "PERSISTENT_SEQUENTIAL_WITH_TTL"],
  },
  (name) => [constantOf(name)],
);

export const watchModeSpellings: Spellings<AddWatchMode> = spellingsOf(
  { persistent: [0], "persistent-recursive": [1] },
  (name) => [constantOf(name)],
);

export const watcherKindSpellings: Spellings<WatcherKind> = spellingsOf(
  {
    children: [1, "Children"],
    data: [2, "Data"],
    any: [3, "Any"],
    persistent: [4, "Persistent"],
    "persistent-recursive": [5, "PersistentRecursive"],
  },
  (name) => [constantOf(name)],
);

export const eventTypeSpellings: Spellings<WatchEventType> = spellingsOf<WatchEventType>(
  {
    ...numbersAsSpellings(eventTypeNumbers),
    NodeCreated: [eventTypeNumbers.NodeCreated, "CREATED", "ZOO_CREATED_EVENT"],
    NodeDeleted: [eventTypeNumbers.NodeDeleted, "DELETED", "ZOO_DELETED_EVENT"],
    NodeDataChanged: [eventTypeNumbers.NodeDataChanged, "CHANGED", "ZOO_CHANGED_EVENT"],
    NodeChildrenChanged: [eventTypeNumbers.NodeChildrenChanged, "CHILD", "ZOO_CHILD_EVENT"],
  },
  (name) => [constantOf(name), `Event${name}`],
);

/** In the order of the protocol, which is also that of kazoo's tuple. */
export const statFieldSpellings: Spellings<keyof Stat> = spellingsOf<keyof Stat>(
  {
    czxid: ["creation_transaction_id"],
    mzxid: ["last_modified_transaction_id"],
    ctime: [],
    mtime: [],
    version: [],
    cversion: ["children_version"],
    aversion: ["acl_version"],
    ephemeralOwner: ["owner_session_id"],
    dataLength: [],
    numChildren: ["children_count"],
    pzxid: [],
  },
  (name) => [name[0]!.toUpperCase() + name.slice(1), constantOf(name).toLowerCase()],
);

export const statFields: readonly (keyof Stat)[] = [...new Set(statFieldSpellings.values())];

/** An integer of 64 bits as text: decimal, or hex after "0x". */
export const integerText: RegExp = /^(?:-?(?:0|[1-9]\d{0,19})|-?0[xX][\da-fA-F]{1,16})$/;
