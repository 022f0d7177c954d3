/* Compares the names under which servers were given with the addresses in their configurations. */
import type { Membership } from "../../../model/index.ts";
import type { GivenServer } from "./server.ts";

/** "zk1" for "zk1:2181", "http://zk1:8080/commands" and "zk1:2888:3888:participant". */
export function hostOf(address: string): string {
  return /^(?:https?:\/\/)?(\[.*?\]|[^:/]*)/.exec(address)![1]!;
}

const ipAddress = /^[\d.]+$|^\[/;

/** People write "zk1" and "zk1.example.org" for one host. */
export function shortHostOf(address: string): string {
  const host = hostOf(address).toLowerCase();
  return ipAddress.test(host) ? host : host.split(".")[0]!;
}

/** A server in a container often has such an address for itself. */
export function isWildcard(address: string): boolean {
  return /^(0\.0\.0\.0|\[[0:]*\])$/.test(hostOf(address));
}

/** The members that a server has named, with or without their weights. */
export function membersOf({ status }: GivenServer): Membership | undefined {
  return status?.membership ?? status?.votingView;
}

/**
 * True if the two have no address of any member in common. Ids and roles are alike in all ensembles, so only
 * the addresses can show that a server belongs to another one.
 */
export function areStrangers(one: GivenServer, other: GivenServer): boolean {
  const [ofOne, ofOther] = [quorumAddressesOf(one), quorumAddressesOf(other)];
  const shared = [...ofOne.keys()].filter((id) => ofOther.has(id));
  return shared.length > 0 && shared.every((id) => ofOne.get(id)!.isDisjointFrom(ofOther.get(id)!));
}

/** By id. A server also has the host under which it was given, since its peers may use that spelling. */
function quorumAddressesOf(server: GivenServer): ReadonlyMap<number, ReadonlySet<string>> {
  const byId = new Map<number, ReadonlySet<string>>();
  for (const [id, address] of membersOf(server)?.addresses ?? []) {
    if (isWildcard(address)) continue;
    const [port] = portsOf(address);
    const spellings = id === server.status?.id ? [address, server.name] : [address];
    byId.set(id, new Set(spellings.map((each) => `${hostOf(each).toLowerCase()}:${port}`)));
  }
  return byId;
}

/** True if `peer` looks for `server` somewhere else than where it listens. `all` speak for one with a wildcard. */
export function hasOtherAddressFor(
  peer: GivenServer,
  server: GivenServer,
  all: readonly GivenServer[],
): boolean {
  const lineIn = (holder: GivenServer): readonly string[] => {
    const line = membersOf(holder)?.addresses.get(server.status!.id!);
    return line === undefined || isWildcard(line) ? [] : [line];
  };
  const [line] = lineIn(peer);
  if (line === undefined) return false;
  const isAtGivenHost = shortHostOf(line) === shortHostOf(server.name);
  const references = lineIn(server).length > 0 ? lineIn(server) : all.flatMap(lineIn);
  return references.some(
    (other) =>
      portsOf(line).join() !== portsOf(other).join() || (!isAtGivenHost && areOtherHosts(line, other)),
  );
}

/** A name and an IP address may be one host. */
function areOtherHosts(one: string, other: string): boolean {
  const [first, second] = [shortHostOf(one), shortHostOf(other)];
  return first !== second && ipAddress.test(first) === ipAddress.test(second);
}

/** The quorum port and the election port. */
function portsOf(address: string): readonly string[] {
  return address.slice(hostOf(address).length).match(/\d+/g)?.slice(0, 2) ?? [];
}
