import { InputError, type ServerName } from "../../../model/index.ts";
import type { Deployment } from "../configuration/deployment.ts";
import { type Subnet, addressIn, showSubnet } from "../engine/subnet.ts";

/** A server's host names, one for each network that it may be on. The domain is reserved (RFC 2606). */
function hostNamesOf(server: ServerName): readonly string[] {
  return [`${server}.zabcheck.test`, `${server}-b.zabcheck.test`];
}

/** A server gets its first address again after this many moves, or sooner in a small subnet. */
const movesMax = 8;

/** The addresses of one server on one network. It has one at a time, and takes them in turn. */
type Ring = readonly string[];

interface Entry {
  readonly engineAddress: string;
  /** One for each network. */
  readonly rings: readonly Ring[];
  moves: number;
  /** False while its names do not resolve. */
  isListed: boolean;
}

/**
 * Which addresses and names the servers of a run have. It only keeps the books; `addressing.ts` applies them.
 *
 * The Engine gives each server one address, which never changes. Our clients use it, as they would use a
 * Service of Kubernetes. In a plain ensemble, so do the other servers. With host names or two addresses, they
 * use further ones. These come from the same subnet, because the Engine drops packets with any others.
 *
 * No address ever belongs to two servers. So packet filters and relays need not hear of a move.
 */
export class AddressBook {
  /** The address of the container through which clients enter. */
  readonly entrance: string;
  readonly hasHostNames: boolean;
  readonly hasTwoAddresses: boolean;
  /** True if the servers use only the Engine's addresses. */
  readonly isPlain: boolean;
  readonly #entries = new Map<ServerName, Entry>();

  /** Throws InputError if the subnet is too small. */
  constructor(subnet: Subnet, servers: readonly ServerName[], deployment: Deployment) {
    this.hasTwoAddresses = deployment.hasTwoAddresses === true;
    const networks = this.hasTwoAddresses ? 2 : 1;
    this.hasHostNames = deployment.hasHostNames === true;
    this.isPlain = !this.hasHostNames && !this.hasTwoAddresses;
    // The gateway has the first address. The servers follow, then the entrance, and then the rings.
    this.entrance = addressIn(subnet, servers.length + 2);
    let next = servers.length + 3;
    const broadcast = 2 ** (32 - subnet.prefixBits) - 1;
    const room = Math.floor((broadcast - next) / (servers.length * networks));
    // A server that moves needs a second address to move to.
    const length = this.hasHostNames ? Math.max(2, Math.min(movesMax, room)) : 1;
    if (!this.isPlain && length > room) {
      throw new InputError(
        `the subnet ${showSubnet(subnet)} is too small for the addresses of ${servers.length} servers`,
        "use fewer servers",
      );
    }
    const takeRing = (): Ring => Array.from({ length }, () => addressIn(subnet, next++));
    for (const [index, server] of servers.entries()) {
      const engineAddress = addressIn(subnet, index + 2);
      const rings = this.isPlain ? [[engineAddress]] : Array.from({ length: networks }, takeRing);
      this.#entries.set(server, { engineAddress, rings, moves: 0, isListed: true });
    }
  }

  get servers(): readonly ServerName[] {
    return [...this.#entries.keys()];
  }

  engineAddressOf(server: ServerName): string {
    return this.#entries.get(server)!.engineAddress;
  }

  /** Every address that the server may ever use towards other servers: on one network, or on all. */
  addressesOf(server: ServerName, network?: number): readonly string[] {
    const { rings } = this.#entries.get(server)!;
    return network === undefined ? rings.flat() : (rings[network] ?? []);
  }

  /** Its latest address on each network. */
  currentOf(server: ServerName): readonly string[] {
    const { rings, moves } = this.#entries.get(server)!;
    return rings.map((ring) => ring[moves % ring.length]!);
  }

  /** What zoo.cfg calls the server on each network. */
  hostsOf(server: ServerName): readonly string[] {
    const addresses = this.currentOf(server);
    return this.hasHostNames ? hostNamesOf(server).slice(0, addresses.length) : addresses;
  }

  /** From now on, the server's names do not resolve. */
  unlist(server: ServerName): void {
    this.#entries.get(server)!.isListed = false;
  }

  /** Gives the server its next addresses, and its names resolve to them. */
  move(server: ServerName): void {
    const entry = this.#entries.get(server)!;
    entry.moves += 1;
    entry.isListed = true;
  }

  /** The text of a hosts file. It always has the same length, so that one write replaces all of it. */
  hostsFile(): string {
    const lines = [...this.#entries].flatMap(([server, { isListed }]) =>
      this.currentOf(server).map((address, network) => {
        const line = `${address.padEnd("255.255.255.255".length)} ${hostNamesOf(server)[network]}`;
        return isListed ? line : "#".repeat(line.length);
      }),
    );
    // A JVM looks up its own host name, which is that of its server.
    return [`127.0.0.1 localhost ${this.servers.join(" ")}`, ...lines, ""].join("\n");
  }
}
