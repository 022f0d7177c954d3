import { type SubRequest, ZnodeTree, childPath, parentPath } from "../../model/sequential/znodes/index.ts";

const quotaRoot = "/zookeeper/quota";
const counters = /^\/zookeeper\/quota(\/.+)\/zookeeper_stats$/;

/** The fewest and the most znodes that a subtree has had. */
interface CountRange {
  readonly least: number;
  readonly most: number;
}

interface Quota {
  /** The root of the limited subtree. */
  readonly path: string;
  /** The data of its znode `zookeeper_limits`, which may contain "countHardLimit=5". */
  readonly limits: string;
}

/** Whether a hard limit refuses a write. "maybe" means that either response is right. */
export type QuotaRefusal = "always" | "maybe" | "never";

/** ZooKeeper's quotas: `DataTree.updateQuotaStat` and `ZooKeeperServer.checkQuota`. */
export class Quotas {
  readonly #tree: ZnodeTree;
  /** By the path of a quota: its counts at the writes so far. */
  readonly #countRanges = new Map<string, CountRange>();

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
   * Records the count of znodes at a write, and says whether a hard limit refuses the write. The leader uses
   * the counters of an earlier moment, so the response is certain only if they have always been on one side
   * of the limit. For example, with a limit of 5 and counts between 4 and 5 so far, a create may get either
   * response. Limits of bytes are not followed.
   */
  recordAndPredictRefusal({ op, path }: SubRequest): QuotaRefusal {
    const quota = this.#nearestQuota(path);
    if (quota === undefined) return "never";
    // The count before a delete matters, too: the leader uses it while that delete is in flight.
    const { least, most } = this.#recordCount(quota.path);
    if (op !== "create" && op !== "setData") return "never";

    const countLimit = Number(/countHardLimit=(\d+)/.exec(quota.limits)?.[1] ?? Infinity);
    // A setData adds no znode, so a limit on their number cannot refuse it.
    if (op === "create" && least >= countLimit) return "always";
    if (op === "create" && most >= countLimit) return "maybe";
    return /byteHardLimit=\d/.test(quota.limits) ? "maybe" : "never";
  }

  /** Records the count of znodes before the leader removes this one without a client's request. */
  recordRemoval(path: string): void {
    const quota = this.#nearestQuota(path);
    if (quota !== undefined) this.#recordCount(quota.path);
  }

  /** The quota of a znode, or else that of its nearest ancestor that has one. */
  #nearestQuota(znode: string): Quota | undefined {
    for (let path = znode; path.includes("/") && path !== "/"; path = parentPath(path)) {
      const limits = this.#tree.node(`${quotaRoot}${path}/zookeeper_limits`)?.data;
      if (typeof limits === "string") return { path, limits };
    }
    return undefined;
  }

  /** Widens the range of a subtree by its current count. */
  #recordCount(path: string): CountRange {
    const { count } = this.#usage(path);
    const before = this.#countRanges.get(path) ?? { least: count, most: count };
    const range = { least: Math.min(before.least, count), most: Math.max(before.most, count) };
    this.#countRanges.set(path, range);
    return range;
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
