import { errorNumbers } from "./codes.ts";
import type { ErrorCode } from "./operations.ts";
import { type Spellings, constantOf, numbersAsSpellings, spellingsOf } from "./spellings.ts";

/*
 * How ZooKeeper's clients name errors: Java, kazoo, aiozk, C, Go and Node. The readers' tests have what
 * they print. A text that is not here gives no answer: nobody knows the outcome of its request.
 */

/** The only `error` that says that a request was never sent. A colon and a reason may follow. */
export const notSent = "not connected";

export function saysNotSent(error: unknown): boolean {
  return error === notSent || (typeof error === "string" && error.startsWith(`${notSent}:`));
}

/** Begins the `error` of a `fail` that is read as `info`, because its text is unknown. */
export const notUnderstood = "not understood: ";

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
    // C's zerror() mostly has the words of the name.
    constantOf(name).replaceAll("_", " ").toLowerCase(),
  ];
}

/** A client's own errors count as the loss of the connection, because the outcome is just as unknown. */
export const errorSpellings: Spellings<ErrorCode> = spellingsOf<ErrorCode>(
  {
    ...numbersAsSpellings(errorNumbers),
    SystemError: ["SystemZookeeperError", "ZKSystemError"],
    RuntimeInconsistency: ["run time inconsistency"],
    ConnectionLoss: [
      "ConnectionClosedError",
      "ConnectionDropped",
      "SessionLost",
      "ErrConnectionClosed",
      "ErrClosing",
      "ErrNoServer",
      "ZCLOSING",
      "zookeeper is closing",
      "zk: connection closed",
      "zk: could not connect to a server",
      "zk: zookeeper is closing",
    ],
    OperationTimeout: ["KazooTimeoutError", "TimeoutError"],
    BadArguments: ["invalid arguments", "zk: invalid arguments"],
    NewConfigNoQuorum: [
      "no quorum of new config is connected and up-to-date with the leader of last committed config - try invoking reconfiguration after new servers are connected and synced",
    ],
    ReconfigInProgress: [
      "ReconfigInProcess",
      "ReconfigInProcessError",
      "Another reconfiguration is in progress -- concurrent reconfigs not supported (yet)",
    ],
    APIError: ["zk: api error"],
    NoNode: ["zk: node does not exist"],
    NoAuth: ["not authenticated", "zk: not authenticated"],
    BadVersion: ["zk: version conflict"],
    NoChildrenForEphemerals: ["zk: ephemeral nodes may not have children"],
    NodeExists: ["zk: node already exists"],
    NotEmpty: ["Directory not empty", "zk: node has children"],
    SessionExpired: ["Session expired", "zk: session has been expired by the server"],
    InvalidCallback: ["Invalid callback"],
    InvalidACL: ["zk: invalid ACL specified"],
    AuthFailed: ["authentication failed", "zk: client authentication failed"],
    SessionMoved: [
      "Session moved",
      "session moved to another server, so operation is ignored",
      "zk: session moved to another server, so operation is ignored",
    ],
    NotReadOnly: [
      "NotReadOnlyCallError",
      "Not a read-only call",
      "state-changing request is passed to read-only server",
    ],
    EphemeralOnLocalSession: [
      "Ephemeral node on local session",
      "attempt to create ephemeral node on a local session",
    ],
    NoWatcher: ["No such watcher", "the watcher couldn't be found"],
    RequestTimeout: ["Unknown error REQUESTTIMEOUT"],
    ReconfigDisabled: [
      "Reconfig is disabled",
      "attempts to perform a reconfiguration operation when reconfiguration feature is disable",
      "attempts to perform a reconfiguration operation when reconfiguration feature is disabled",
    ],
    SessionClosedRequireSaslAuth: [
      "SessionClosedRequireSaslError",
      "SessionClosedRequireAuthException",
      "Session closed because client failed to authenticate",
      "session closed by server because client is required to do SASL authentication",
    ],
    QuotaExceeded: ["Quota has exceeded"],
    ThrottledOp: ["Op throttled due to high load", "Operation was throttled due to high load"],
  },
  regularErrors,
);

/** In a multi that failed, a part before the culprit has no error of its own. */
export const partErrorSpellings: Spellings<ErrorCode | "ok"> = new Map<string | number, ErrorCode | "ok">([
  ...errorSpellings,
  ...spellingsOf({ ok: [0, "0", "OK", "ZOK", "RolledBack", "RolledBackError"] }, () => []),
]);

/** What clients put around a spelling when they print an exception. */
const printedForms: readonly RegExp[] = [
  // Java's getMessage() and toString().
  /^(?:org\.apache\.zookeeper\.KeeperException\$\w+: )?KeeperErrorCode = (.+?)(?: for \/.*)?$/s,
  // The name of a class in Java, and repr() in Python.
  /^(?:org\.apache\.zookeeper\.KeeperException\$|kazoo\.exceptions\.)?(\w+)(?:\(.*\))?$/,
  // Node's toString().
  /^Exception: (\w+)\[-\d+\](?:@\/.*)?$/s,
  // Go, for a code without a name.
  /^unknown error: (-\d+)$/,
];

/** The error that a client means by a name, a number or a printed exception. */
export function errorNamed(given: unknown): ErrorCode | undefined {
  const plain = errorSpellings.get(given as string);
  if (plain !== undefined || typeof given !== "string") return plain;
  return printedForms.flatMap((form) => errorSpellings.get(form.exec(given)?.[1] ?? "") ?? [])[0];
}
