import type { Zxid } from "../../../../model/zxid.ts";
import { type Operations, noName, unknownZxid } from "./operations.ts";
import type { History } from "./history.ts";

/** When a client first got a response with this zxid or a later one, in ns since the run's start. */
export function firstResponseTime({ count, zxid, end }: Operations, wanted: Zxid): number | undefined {
  let first = Infinity;
  for (let row = 0; row < count; row++) if (zxid[row]! >= wanted) first = Math.min(first, end(row));
  return first === Infinity ? undefined : first;
}

/**
 * The highest zxid that each server had shown in its responses by a given moment. The server had applied at
 * least that much; no client knows how much more.
 */
export function appliedBy({ operations, servers }: History, moment: number): ReadonlyMap<string, Zxid> {
  const { count, server, zxid, end } = operations;
  const newestByServer = new Map<string, Zxid>();
  for (let row = 0; row < count; row++) {
    if (end(row) > moment) continue;
    if (zxid[row] === unknownZxid || server(row) === noName) continue;
    const name = servers.at(server(row));
    newestByServer.set(name, Math.max(newestByServer.get(name) ?? 0, zxid[row]!));
  }
  return new Map([...newestByServer].sort(([a], [b]) => a.localeCompare(b, "en", { numeric: true })));
}

/** The highest zxid in any response up to this time; 0 before the first response. */
export function newestZxidAt({ count, zxid, end }: Operations, timeNs: number): Zxid {
  let newest = 0;
  for (let row = 0; row < count; row++) if (end(row) <= timeNs) newest = Math.max(newest, zxid[row]!);
  return newest;
}
