import { type SubRequest, ZnodeTree, childPath, parentPath } from "../../model/sequential/znodes/index.ts";

const quotaRoot = "/zookeeper/quota";
const counters = /^\/zookeeper\/quota(\/.+)\/zookeeper_stats$/;

/** ZooKeeper's quotas: `DataTree.updateQuotaStat` and `ZooKeeperServer.checkQuota`. */
export class Quotas {
  readonly #tree: ZnodeTree;
  /** By path with a quota: the fewest and the most znodes that it has had when a write was prepared. */
  readonly #counts = new Map<string, readonly [least: number, most: number]>();

  constructor(tree: ZnodeTree) {
    this.#tree = tree;
  }

  /** The beginning of the text that a znode with counters must have; undefined for other paths. */
  countersOf(path: string): string | undefined {
    const [, limited] = counters.exec(path) ?? [];
    if (limited === undefined) return undefined;
    const { count, bytes } = this.#usage(limited);
    return `count=${count},bytes=${bytes}`;
  }

  /**
   * Whether a hard limit refuses a write. The leader uses the counters of an earlier moment, so the response
   * is certain only if they have always been on one side of the limit. For example, with a limit of 5 and
   * counts between 4 and 5 so far, a create may get either response. Limits of bytes are not followed.
   *
   * Each call also records the current count in `#counts`.
   */
  refuses({ op, path }: SubRequest): "always" | "maybe" | "never" {
    if (op !== "create" && op !== "setData") return "never";
    // Walks up from the znode. The nearest path that has a quota decides.
    for (let limited = path; limited.includes("/") && limited !== "/"; limited = parentPath(limited)) {
      const limits = this.#tree.node(`${quotaRoot}${limited}/zookeeper_limits`)?.data;
      if (typeof limits !== "string") continue;
      if (/byteHardLimit=\d/.test(limits)) return "maybe";
      const limit = Number(/countHardLimit=(\d+)/.exec(limits)?.[1] ?? Infinity);
      const { count } = this.#usage(limited);
      const [leastBefore, mostBefore] = this.#counts.get(limited) ?? [count, count];
      const least = Math.min(leastBefore, count);
      const most = Math.max(mostBefore, count);
      this.#counts.set(limited, [least, most]);

      // A setData adds no znode, so a limit on their number cannot refuse it.
      if (op === "setData" || most < limit) return "never";
      return least >= limit ? "always" : "maybe";
    }
    return "never";
  }

  #usage(path: string): { count: number; bytes: number } {
    const node = this.#tree.node(path);
    const usage = { count: node === undefined ? 0 : 1, bytes: node?.dataLength ?? 0 };
    for (const child of node?.children ?? []) {
      const { count, bytes } = this.#usage(childPath(path, child));
      usage.count += count;
      usage.bytes += bytes;
    }
    return usage;
  }
}
