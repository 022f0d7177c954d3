/*
 * With leaderServes=no, a healthy leader says at its client port that it does not serve, exactly like a server
 * without a quorum. Only the responses of the others can tell the two apart.
 */
import type { TimedServer } from "./server.ts";

/** The only server that says so, if others follow, and none that was given leads them. */
export function possibleQuietLeader(servers: readonly TimedServer[]): TimedServer | undefined {
  const [candidate, ...others] = servers.filter(
    ({ status }) => status?.role === "none" && !status.isReadOnly,
  );
  if (candidate === undefined || others.length > 0) return undefined;
  if (!servers.some(({ status }) => status?.role === "follower")) return undefined;
  const hasOtherLeader = servers.some(
    (server) => server !== candidate && server.now.state === "serves" && server.now.role === "leader",
  );
  const lastTerm = candidate.terms.at(-1);
  return hasOtherLeader || (lastTerm !== undefined && lastTerm.role !== "leader") ? undefined : candidate;
}

/** It is the leader if all other voters have answered as followers, and no other member is left that it could be. */
export function quietLeader(servers: readonly TimedServer[]): TimedServer | undefined {
  const candidate = possibleQuietLeader(servers);
  const others = servers.filter((server) => server !== candidate).map(({ status }) => status);
  const membership = others.find((status) => status?.membership !== undefined)?.membership;
  if (membership === undefined || others.some((status) => status?.id === undefined)) return undefined;
  const unnamed = [...membership.addresses.keys()].filter(
    (id) => !others.some((status) => status!.id === id),
  );
  return unnamed.length === 1 && membership.participants.includes(unnamed[0]!) ? candidate : undefined;
}
