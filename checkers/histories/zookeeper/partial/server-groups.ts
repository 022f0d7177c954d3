import type { ZookeeperHistory } from "../history/zookeeper-history.ts";

/**
 * Groups the servers that are known to be of one ensemble: they share a session, or a znode with its zxid and
 * time of creation.
 */
export class ServerGroups {
  /** By server: the one that stands for its group. */
  readonly #groupOf = new Map<string, string>();

  get groups(): readonly (readonly string[])[] {
    return [...Map.groupBy([...this.#groupOf.keys()], (server) => this.#groupOf.get(server)!).values()];
  }

  /** Adds the evidence of a history, or of one more window of it. */
  add({ answered }: ZookeeperHistory): void {
    for (const { server } of answered) if (!this.#groupOf.has(server)) this.#groupOf.set(server, server);
    if (this.groups.length === 1) return;

    // A key is a session, or the czxid and ctime of a znode. All servers that show one key form one group.
    const firstServerByKey = new Map<string, string>();
    for (const { server, session, stat } of answered) {
      const keys = [session];
      // The znodes that every ensemble starts with have the czxid 0, so they prove nothing.
      if (stat !== undefined && stat.czxid > 0) keys.push(`${stat.czxid} ${stat.ctime}`);
      for (const key of keys) {
        const firstServer = firstServerByKey.getOrInsertComputed(key, () => server);
        this.#mergeGroups(server, firstServer);
      }
    }
  }

  #mergeGroups(server: string, other: string): void {
    const oldGroup = this.#groupOf.get(server)!;
    const newGroup = this.#groupOf.get(other)!;
    if (oldGroup === newGroup) return;
    for (const [member, group] of this.#groupOf) if (group === oldGroup) this.#groupOf.set(member, newGroup);
  }
}
