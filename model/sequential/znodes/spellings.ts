import type { Stat } from "../../history/events.ts";
import { createFlags, errorNumbers, eventTypeNumbers } from "./codes.ts";
import type { AddWatchMode, CreateMode, ErrorCode, WatchEventType, WatcherKind } from "./operations.ts";

/*
 * How ZooKeeper's clients spell what a history records: Java, kazoo, aiozk, C, Go and Node. Each table leads
 * from all accepted spellings to the one that zabcheck writes. The JSON Schema lists the same.
 */

export type Spellings<Name extends string> = ReadonlyMap<string | number, Name>;

function spellingsOf<Name extends string>(
  others: { readonly [name in Name]: readonly (string | number)[] },
  regular: (name: string) => readonly (string | number)[],
): Spellings<Name> {
  const names = Object.keys(others) as Name[];
  return new Map(
    names.flatMap((name) => [name, ...regular(name), ...others[name]].map((each) => [each, name])),
  );
}

/** "NO_NODE" for "NoNode", and "PERSISTENT_TTL" for "persistent-ttl". */
function constantOf(name: string): string {
  return name.replaceAll(/(?<=[a-z])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])|-/g, "_").toUpperCase();
}

function listsOf<Name extends string>(numbers: { readonly [name in Name]: number }): Record<Name, number[]> {
  const entries = Object.entries<number>(numbers).map(([name, number]) => [name, [number]]);
  return Object.fromEntries(entries) as Record<Name, number[]>;
}

function regularErrors(name: string): readonly (string | number)[] {
  const upper = name.toUpperCase();
  const number = errorNumbers[name as ErrorCode];
  return [
    number,
    String(number),
    `${name}Error`,
    `${name}Exception`,
    `Err${name}`,
    upper,
    `Z${upper}`,
    constantOf(name),
  ];
}

/** A client's own errors count as the loss of the connection, because the outcome is just as unknown. */
export const errorSpellings: Spellings<ErrorCode> = spellingsOf<ErrorCode>(
  {
    ...listsOf(errorNumbers),
    SystemError: ["SystemZookeeperError", "ZKSystemError"],
    ConnectionLoss: [
      "ConnectionClosedError",
      "ConnectionDropped",
      "SessionLost",
      "ErrConnectionClosed",
      "ErrClosing",
      "ZCLOSING",
      "zk: connection closed",
      "zk: zookeeper is closing",
    ],
    OperationTimeout: ["KazooTimeoutError", "TimeoutError"],
    BadArguments: ["zk: invalid arguments"],
    NewConfigNoQuorum: [],
    ReconfigInProgress: ["ReconfigInProcess", "ReconfigInProcessError"],
    NoNode: ["zk: node does not exist"],
    NoAuth: ["zk: not authenticated"],
    BadVersion: ["zk: version conflict"],
    NoChildrenForEphemerals: ["zk: ephemeral nodes may not have children"],
    NodeExists: ["zk: node already exists"],
    NotEmpty: ["zk: node has children"],
    SessionExpired: ["zk: session has been expired by the server"],
    InvalidACL: ["zk: invalid ACL specified"],
    AuthFailed: ["zk: client authentication failed"],
    SessionMoved: ["zk: session moved to another server, so operation is ignored"],
    NotReadOnly: ["NotReadOnlyCallError"],
    SessionClosedRequireSaslAuth: [
      "SessionClosedRequireSaslError",
      "SessionClosedRequireAuthException",
      "SESSIONCLOSEDREQUIRESASLAUTH",
    ],
  },
  regularErrors,
);

/** In a multi that failed, a part before the culprit has no error of its own. */
export const partErrorSpellings: Spellings<ErrorCode | "ok"> = new Map<string | number, ErrorCode | "ok">([
  ...errorSpellings,
  ...spellingsOf({ ok: [0, "0", "OK", "ZOK", "RolledBack", "RolledBackError"] }, () => []),
]);

export const modeSpellings: Spellings<CreateMode> = spellingsOf<CreateMode>(
  {
    ...listsOf(createFlags),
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
  { children: [1, "Children"], data: [2, "Data"], any: [3, "Any"] },
  (name) => [constantOf(name)],
);

export const eventTypeSpellings: Spellings<WatchEventType> = spellingsOf<WatchEventType>(
  {
    ...listsOf(eventTypeNumbers),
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

/**
 * Why a request was not sent: words, or a code of the operating system. The name of an exception and a
 * client's message are not such reasons, because they may well stand for a request that was sent.
 */
export const reasonInWords: RegExp =
  /^(?!KeeperErrorCode|Exception: |zk: )(?:[\s\S]* [\s\S]*|(?!-?\d+$)[^A-Z]*|E[A-Z_]+)$/;
