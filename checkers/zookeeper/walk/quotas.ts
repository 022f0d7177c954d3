import { parentPath } from "../../../model/sequential/znodes/index.ts";
import { sumBy } from "../../collections.ts";
import { isServerManaged } from "../history/server-managed.ts";
import type { Comparison } from "./comparison.ts";
import type { Known, KnownServers } from "./servers.ts";
import type { ZnodeEffect } from "./timeline.ts";
import type { KnownZnode } from "./znode.ts";

const quotaRoot = "/zookeeper/quota";

/**
 * ZooKeeper's quotas, which the znode model lacks: `DataTree.updateQuotaStat`, `ZooKeeperServer.checkQuota`.
 */
export class Quotas {
  readonly #compare: Comparison;
  readonly #servers: KnownServers;
  /** By the path of a quota: the fewest and the most znodes that it has had at a write. */
  readonly #counts = new Map<string, { readonly least: number; readonly most: number }>();

  constructor(comparison: Comparison, servers: KnownServers) {
    this.#compare = comparison;
    this.#servers = servers;
  }

  /** Checks the data of a quota's counters, which begin like "count=3,bytes=17". Ignores other znodes. */
  checkCounters(node: KnownZnode, data: string | null): void {
    if (!isServerManaged(node.path)) return;
    const { settings, knowsClients } = this.#servers;
    // The embedded ensemble does not count, and so keeps the data that were written.
    const isUncounted = (settings?.quotas ?? "ignored") === "ignored" && data === node.data;
    const isComparable = knowsClients && node.data !== undefined && !isUncounted;
    const nodes = isComparable ? this.#subtree(parentPath(node.path).slice(quotaRoot.length)) : undefined;
    const bytes = sumBy(nodes ?? [], ({ dataLength }) => dataLength ?? Number.NaN);
    if (nodes === undefined || Number.isNaN(bytes)) {
      this.#compare.isFull = false;
      return;
    }
    const expected = `count=${nodes.length},bytes=${bytes}`;
    if (/^count=-?\d+,bytes=-?\d+/.exec(data ?? "")?.[0] !== expected)
      this.#compare.differsIn(node, "data", { data: expected }, { data });
  }

  /**
   * Whether a hard limit refuses a write. Call it before each write and each deletion. The leader uses the
   * counters of an earlier moment, so the response is certain only if they have always been on one side of
   * the limit. Limits of bytes are not followed.
   */
  refuses({ op, path: written }: ZnodeEffect): Known {
    if (this.#servers.settings?.quotas !== "enforced") return false;
    for (let path = written; path !== "/"; path = parentPath(path)) {
      const limits = this.#compare.tree.find(`${quotaRoot}${path}/zookeeper_limits`);
      if (limits === undefined || limits.exists === false) continue;
      if (limits.exists === undefined || limits.data === undefined) return undefined;
      const { least, most } = this.#recordCount(path);
      if (op !== "create" && op !== "setData") return false;
      const countLimit = Number(/countHardLimit=(\d+)/.exec(limits.data ?? "")?.[1] ?? Number.NaN);
      if (op === "create" && most >= countLimit) return least >= countLimit ? true : undefined;
      return /byteHardLimit=\d/.test(limits.data ?? "") ? undefined : false;
    }
    return false;
  }

  #recordCount(path: string): { readonly least: number; readonly most: number } {
    const count = this.#subtree(path)?.length;
    const { least, most } = this.#counts.get(path) ?? { least: Infinity, most: 0 };
    const range = { least: Math.min(least, count ?? 0), most: Math.max(most, count ?? Infinity) };
    this.#counts.set(path, range);
    return range;
  }

  #subtree(path: string): readonly KnownZnode[] | undefined {
    const root = this.#compare.tree.find(path);
    return root && this.#compare.tree.subtree(root);
  }
}
