/* Gives the servers the addresses and names of an `AddressBook`, from their side containers. */
import { OperationError } from "../../../model/index.ts";
import type { AddressBook } from "../network/address-book.ts";
import { inParallel } from "../all.ts";
import type { DockerServer } from "./docker-server.ts";

/** A server and its side container share this folder. */
const hostsPath = "/logs/hosts";
const cacheSettingsFile = "conf/name-cache.security";

/**
 * With these, a JVM (9 or later) reads our hosts file for each lookup, and never asks a name server. The
 * Engine's own names would not do: they cannot change while the side container runs.
 */
export const hostNameFlags: readonly string[] = [
  `-Djdk.net.hosts.file=${hostsPath}`,
  `-Djava.security.properties=/${cacheSettingsFile}`,
];

/** By default, a JVM remembers an address for 30 s, and a failure for 10 s. That outlasts our faults. */
export const hostNameFiles: Readonly<Record<string, string>> = {
  [cacheSettingsFile]: "networkaddress.cache.ttl=1\nnetworkaddress.cache.negative.ttl=1\n",
};

/** Adds the server's current addresses. To a peer, it then sends from its address on that peer's network. */
export async function addAddresses(member: DockerServer, book: AddressBook): Promise<void> {
  if (book.isPlain) return;
  const peers = book.servers.filter((server) => server !== member.name);
  const commands = book.currentOf(member.name).flatMap((own, network) => {
    const targets = peers.flatMap((peer) => book.addressesOf(peer, network));
    const routes = targets.map((target) => `route replace ${target}/32 dev eth0 src ${own}`);
    return [`address replace ${own}/32 dev eth0`, ...routes];
  });
  await runBeside(member, "ip -batch -", commands.join("\n"));
}

/** Removes the server's current addresses. The kernel removes their routes. */
export async function removeAddresses(member: DockerServer, book: AddressBook): Promise<void> {
  const commands = book.currentOf(member.name).map((own) => `address delete ${own}/32 dev eth0`);
  await runBeside(member, "ip -batch -", commands.join("\n"));
}

/**
 * Writes the hosts file of each of these servers, in place. A reader could find a truncated file empty, and a
 * temporary file that vanishes would fail the `chown` of a server that starts.
 */
export async function publishNames(members: readonly DockerServer[], book: AddressBook): Promise<void> {
  if (!book.hasHostNames) return;
  await inParallel(members, (member) => runBeside(member, `cat 1<>${hostsPath}`, book.hostsFile()));
}

async function runBeside(member: DockerServer, command: string, input: string): Promise<void> {
  const { code, output } = await member.side.run(command, input);
  if (code === 0) return;
  throw new OperationError(
    "addresses",
    `the addresses of ${member.name} could not be set: ${output.replaceAll(/\s+/g, " ").trim()}`,
    "does the Engine grant NET_ADMIN to containers?",
  );
}
