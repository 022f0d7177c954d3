import { groupBy } from "../../group-by.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";

/** Groups the servers that are known to be of one ensemble: they share a session, or a znode with its zxid and time of creation. */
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
    const firstWith = new Map<string, string>();
    const shows = (server: string, sign: string): void => {
      if (!firstWith.has(sign)) firstWith.set(sign, server);
      const [own, other] = [this.#groupOf.get(server)!, this.#groupOf.get(firstWith.get(sign)!)!];
      if (own === other) return;
      for (const [each, group] of this.#groupOf) if (group === own) this.#groupOf.set(each, other);
    };
    for (const { server, session, stat } of answered) {
      shows(server, session);
      if (stat !== undefined && stat.czxid > 0) shows(server, `${stat.czxid} ${stat.ctime}`);
    }
  }
}
