import type { ClientRequest, WatchEvent, ZnodeResponse, ZnodeRequest, Zxid } from "../../model/index.ts";

/**
 * The watches of a session, which its client sets again on each new connection: ZooKeeper's ZKWatchManager.
 */
export class ClientWatches {
  readonly #paths = {
    data: new Set<string>(),
    // Watches on znodes that were missing. An `exists` on a znode that is there sets a data watch.
    exists: new Set<string>(),
    children: new Set<string>(),
    persistent: new Set<string>(),
    persistentRecursive: new Set<string>(),
  };

  /** Adds or removes the watch of a request that got its response. */
  onResponse(request: ClientRequest, { error }: ZnodeResponse): void {
    const { data, exists, children, persistent, persistentRecursive } = this.#paths;
    if (request.op === "addWatch" && error === null) {
      (request.mode === "persistent" ? persistent : persistentRecursive).add(request.path);
    } else if (request.op === "removeWatches" && error === null) {
      const removed = {
        data: [data, exists],
        children: [children],
        persistent: [persistent],
        "persistent-recursive": [persistentRecursive],
        any: Object.values(this.#paths),
      };
      for (const paths of removed[request.kind]) paths.delete(request.path);
    } else if ("watch" in request && request.watch === true) {
      if (error === null) (request.op === "getChildren" ? children : data).add(request.path);
      else if (request.op === "exists" && error === "NoNode") exists.add(request.path);
    }
  }

  /** Removes the one-shot watches that an event has triggered. */
  onWatchEvent({ type, path }: WatchEvent): void {
    const { data, exists, children } = this.#paths;
    // A deletion triggers all three kinds of watch on its path.
    if (type !== "NodeChildrenChanged") for (const paths of [data, exists]) paths.delete(path);
    if (type === "NodeChildrenChanged" || type === "NodeDeleted") children.delete(path);
  }

  /**
   * The request that sets the watches again; undefined if there are none. `relativeZxid` is the last zxid
   * that the client has seen. The server at once triggers the one-shot watches whose znodes have changed
   * since.
   */
  setWatches(relativeZxid: Zxid): ZnodeRequest | undefined {
    if (Object.values(this.#paths).every(({ size }) => size === 0)) return undefined;
    const { data, exists, children, persistent, persistentRecursive } = this.#paths;
    return {
      op: "setWatches",
      relativeZxid,
      data: [...data],
      exists: [...exists],
      children: [...children],
      persistent: [...persistent],
      persistentRecursive: [...persistentRecursive],
    };
  }

  clear(): void {
    for (const paths of Object.values(this.#paths)) paths.clear();
  }
}
