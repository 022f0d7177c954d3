import { parentPath } from "../../../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../../../model/zxid.ts";
import { sumBy } from "../../../support/collections.ts";
import { isServerManaged } from "../history/server-managed.ts";
import type { WritePart } from "../history/calls.ts";
import type { Comparison } from "./comparison.ts";
import type { InFlight } from "./leader.ts";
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
  readonly #inFlight: InFlight;
  /**
   * By a quota's path and a response of `refuses`: the last write before which its count gave that response.
   */
  readonly #lastGiven = new Map<string, Zxid>();
  /** True if `refuses` would have said the opposite before a write that may still be in flight. */
  mayBeStale = false;

  constructor(comparison: Comparison, servers: KnownServers, inFlight: InFlight) {
    this.#inFlight = inFlight;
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
   * Whether a hard limit refuses a write. Call it before each write and each deletion. Limits of bytes are
   * not followed.
   */
  refuses({ op, path: written }: ZnodeEffect): Known {
    this.mayBeStale = false;
    if (this.#servers.settings?.quotas !== "enforced") return false;
    for (let path = written; path !== "/"; path = parentPath(path)) {
      const limits = this.#compare.tree.find(`${quotaRoot}${path}/zookeeper_limits`);
      if (limits === undefined || limits.exists === false) continue;
      if (limits.exists === undefined || limits.data === undefined) return undefined;
      const isFull = this.#isFull(
        path,
        Number(/countHardLimit=(\d+)/.exec(limits.data ?? "")?.[1] ?? Infinity),
      );
      if (op !== "create" && op !== "setData") return false;
      const opposite = this.#lastGiven.get(`${path} ${!isFull}`);
      this.mayBeStale = op === "create" && opposite !== undefined && this.#inFlight.mayHold(opposite);
      if (op === "create" && isFull !== false) return isFull;
      return /byteHardLimit=\d/.test(limits.data ?? "") ? undefined : false;
    }
    return false;
  }

  /** True if a release that validates quotas may refuse this write: its data are not well-formed. */
  mayBeMalformed(part: WritePart): boolean {
    if (!("data" in part) || this.#servers.have("validatesMore") === false) return false;
    const [isQuota, limited] =
      /^\/zookeeper\/quota(\/.+)?\/zookeeper_(?:limits|stats)$/.exec(part.path) ?? [];
    return isQuota !== undefined && (limited === undefined || !isWellFormed(part.data));
  }

  #isFull(path: string, limit: number): Known {
    const count = limit === Infinity ? 0 : this.#subtree(path)?.length;
    const isFull = count === undefined ? undefined : count >= limit;
    for (const each of isFull === undefined ? [true, false] : [isFull])
      this.#lastGiven.set(`${path} ${each}`, this.#inFlight.zxid);
    return isFull;
  }

  #subtree(path: string): readonly KnownZnode[] | undefined {
    const root = this.#compare.tree.find(path);
    return root && this.#compare.tree.subtree(root);
  }
}

/**
 * Pairs of a name and a number, as in `count=5,bytes=-1=;countHardLimit=9` (`StatsTrack.isValidStatsData`).
 */
function isWellFormed(data: string | null | undefined): boolean {
  return typeof data === "string" && /^(\w+=-?\d{1,18}=?([,;]|$))*$/.test(data);
}
