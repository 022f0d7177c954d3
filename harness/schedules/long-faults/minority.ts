import {
  type Fault,
  type Link,
  type ServerName,
  linksOf,
  serversOf,
  silences,
  traitsOf,
} from "../../../model/index.ts";
import { type EnsembleView, majorityOf } from "../faults/fault-family.ts";
import { linksAcross } from "../links.ts";

/**
 * The servers that a fault hits, if the others must serve without them; otherwise undefined. They must if
 * they are a quorum, and the victims are silent or do not lead. ZooKeeper does not promise to replace a leader
 * that is only slow, or half connected.
 */
export function victimsOf(fault: Fault, view: EnsembleView): readonly ServerName[] | undefined {
  const { process, seversLinks } = traitsOf(fault.kind);
  // Such a fault ends by itself.
  if (process === "restarted") return undefined;
  const links = linksOf(fault);
  const victims = links.length > 0 ? endsOf(links, view.leader) : serversOf(fault);
  if (victims.length === 0 || !isQuorum(without(view.voters, victims), view)) return undefined;

  const isHit = ([from, to]: Link): boolean => links.some((link) => link[0] === from && link[1] === to);
  const isSilent = silences(fault.kind) || (seversLinks && linksAcross(victims, view.servers).every(isHit));
  return isSilent || (view.leader !== undefined && !victims.includes(view.leader)) ? victims : undefined;
}

/** Few servers, of which each link has one. Among equals, the leader comes last. */
function endsOf(links: readonly Link[], leader: ServerName | undefined): readonly ServerName[] {
  const weight = (server: ServerName): number =>
    2 * links.filter((link) => link.includes(server)).length - Number(server === leader);
  const [busiest] = links.flat().toSorted((one, other) => weight(other) - weight(one));
  if (busiest === undefined) return [];
  const rest = links.filter((link) => !link.includes(busiest));
  return [busiest, ...endsOf(rest, leader)];
}

export function isQuorum(servers: readonly ServerName[], { voters }: EnsembleView): boolean {
  return servers.filter((server) => voters.includes(server)).length >= majorityOf(voters.length);
}

export function without(servers: readonly ServerName[], some: readonly ServerName[]): readonly ServerName[] {
  return servers.filter((server) => !some.includes(server));
}
