import { type Event, faultEvents } from "../../../model/index.ts";

/* The cover conditions that recipes share. A client alone, without a fault, cannot break most guarantees. */

/** One client's use of one lock, barrier or znode. */
export interface Use {
  readonly key: unknown;
  readonly client: unknown;
}

/** The number of uses whose key some other client uses as well. */
export function countContended(uses: readonly Use[], contenders: readonly Use[] = uses): number {
  const clientsByKey = new Map<unknown, Set<unknown>>();
  for (const { key, client } of contenders)
    clientsByKey.getOrInsertComputed(key, () => new Set()).add(client);
  return uses.filter(({ key, client }) => {
    const clients = clientsByKey.get(key);
    return clients !== undefined && clients.size > Number(clients.has(client));
  }).length;
}

/** The number of items that follow another one with their key. */
export function countRepeated(keys: readonly unknown[]): number {
  return keys.length - new Set(keys).size;
}

export function hasFaults(events: readonly Event[]): boolean {
  return faultEvents(events).some(({ action }) => action === "applied");
}
