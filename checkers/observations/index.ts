import type { ZookeeperHistory } from "../zookeeper/history/zookeeper-history.ts";
import { observeElections } from "./elections.ts";
import { observeHerds } from "./herds.ts";
import { observeLoad } from "./load.ts";
import type { Observation } from "./observation.ts";
import { observeSessions } from "./traffic.ts";

export type { Observation } from "./observation.ts";

/**
 * Says what the clients in a history did, without knowing their application. These are guesses, never
 * verdicts. O(n log n).
 */
export function observe(history: ZookeeperHistory, checkedElection?: string): readonly Observation[] {
  return [
    observeElections(history, checkedElection),
    observeSessions(history),
    observeHerds(history),
    ...observeLoad(history),
  ].filter(({ rows }) => rows.length > 0);
}
