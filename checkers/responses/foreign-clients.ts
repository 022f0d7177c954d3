import { isRecord } from "../../model/json.ts";
import {
  type TransactionBody,
  type ZnodeTree,
  openAcl,
  isPermitted,
  permission,
  childPath,
} from "../../model/sequential/znodes/index.ts";

/** What is known about a history that was taken from the traffic of other people's clients. */
export interface ForeignClients {
  /**
   * The function that has replaced the data in the history; "unknown" if its key is lost. By default the data
   * are there.
   */
  readonly disguise?: ((data: string) => string) | "unknown" | undefined;
  /**
   * True if our own relays have recorded it. Then it shows in which order a session sent requests to
   * different servers.
   */
  readonly isRelayed?: true;
}

/** The errors that depend on identities, addresses and settings, which traffic does not show. */
export const circumstantialErrors: ReadonlySet<string | undefined> = new Set([
  "NoAuth",
  "InvalidACL",
  "QuotaExceeded",
  "Unimplemented",
  "NotReadOnly",
]);

/**
 * Reduces a request, a transaction or a result to what traffic shows reliably. Every ACL becomes the open
 * one, and data from a log are disguised like those in the history.
 */
export function comparable<Value>(
  value: Value,
  { disguise }: ForeignClients,
  source: "log" | "history",
): Value {
  const normalize = (part: unknown, name?: string): unknown => {
    if (name === "acl") return openAcl;
    if (name === "identities") return undefined;
    if (name === "data" && typeof part === "string") {
      // Without the key the data cannot be compared, so both sides get the same empty text.
      if (disguise === "unknown") return "";
      return source === "log" && disguise !== undefined ? disguise(part) : part;
    }
    if (Array.isArray(part)) return part.map((item) => normalize(item));
    return isRecord(part)
      ? Object.fromEntries(Object.entries(part).map(([key, item]) => [key, normalize(item, key)]))
      : part;
  };
  return normalize(value) as Value;
}

/**
 * The paths that not everybody could read at some time. Whether a client gets their events depends on who it
 * is.
 */
export class RestrictedPaths {
  readonly #paths = new Set<string>();

  constructor(tree: ZnodeTree) {
    const waiting = ["/"];
    for (let path = waiting.pop(); path !== undefined; path = waiting.pop()) {
      const node = tree.node(path);
      if (node !== undefined && !isPermitted(node.acl, permission.read, [])) this.#paths.add(path);
      for (const name of node?.children ?? []) waiting.push(childPath(path, name));
    }
  }

  /** Adds the paths to which a transaction gives a restrictive ACL. A path is never removed again. */
  note(body: TransactionBody): void {
    for (const part of body.type === "multi" ? body.transactions : [body])
      if ("acl" in part && !isPermitted(part.acl, permission.read, [])) this.#paths.add(part.path);
  }

  has(path: string): boolean {
    return this.#paths.has(path);
  }
}
