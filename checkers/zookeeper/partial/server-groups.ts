import { groupBy } from "../../group-by.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";

/**
 * Groups the servers that are known to be of one ensemble: they share a session, or a znode with its zxid and
 * time of creation.
 */
export class ServerGroups {
  /** By server: the one that stands for its group. */
  readonly #groupOf = new Map<string, string>();

  get groups(): readonly (readonly string[])[] {
    return [...groupBy([...this.#groupOf.keys()], (server) => this.#groupOf.get(server)!).values()];
  }

  /** Adds the evidence of a history, or of one more window of it. */
  add({ answered }: ZookeeperHistory): void {
    for (const { server } of answered) if (!this.#groupOf.has(server)) this.#groupOf.set(server, server);
    if (this.groups.length === 1) return;
    const firstServerByKey = new Map<string, string>();
    const mergeByKey = (server: string, key: string): void => {
      if (!firstServerByKey.has(key)) firstServerByKey.set(key, server);
      const oldGroup = this.#groupOf.get(server)!;
      const newGroup = this.#groupOf.get(firstServerByKey.get(key)!)!;
      if (oldGroup === newGroup) return;
      for (const [member, group] of this.#groupOf)
        if (group === oldGroup) this.#groupOf.set(member, newGroup);
    };
    for (const { server, session, stat } of answered) {
      mergeByKey(server, session);
      if (stat !== undefined && stat.czxid > 0) mergeByKey(server, `${stat.czxid} ${stat.ctime}`);
    }
  }
}
