import { randomInt } from "node:crypto";
import { readFileSync } from "node:fs";
import { networkInterfaces } from "node:os";
import { InputError, OperationError } from "../../../model/index.ts";
import { type Engine, engineFailure, isPodman, reasonOf } from "./engine.ts";

/** A range of IPv4 addresses: its first address as a number, and the number of fixed leading bits. */
export interface Subnet {
  /** A signed 32-bit integer, as bitwise operators produce it. So it is negative from 128.0.0.0 on. */
  readonly firstAddress: number;
  readonly prefixBits: number;
}

/** Reads "10.1.2.0/24"; undefined if it is not valid. Clears the bits after the prefix. */
export function parseSubnet(text: string): Subnet | undefined {
  const match = /^(\d{1,3})\.(\d{1,3})\.(\d{1,3})\.(\d{1,3})\/(\d{1,2})$/.exec(text);
  if (match === null) return undefined;
  const [a, b, c, d, prefixBits] = match.slice(1).map(Number) as [number, number, number, number, number];
  if (Math.max(a, b, c, d) > 255 || prefixBits > 32) return undefined;
  return { firstAddress: ((a << 24) | (b << 16) | (c << 8) | d) & maskOf(prefixBits), prefixBits };
}

/** The address at a position in a subnet. The gateway has position 1, the first server 2. */
export function addressIn(subnet: Subnet, position: number): string {
  const address = (subnet.firstAddress + position) >>> 0;
  return [24, 16, 8, 0].map((shift) => (address >>> shift) & 255).join(".");
}

export function showSubnet(subnet: Subnet): string {
  return `${addressIn(subnet, 0)}/${subnet.prefixBits}`;
}

/** Two subnets overlap only if one contains the other, so it is enough to compare the shorter prefix. */
export function overlap(a: Subnet, b: Subnet): boolean {
  const mask = maskOf(Math.min(a.prefixBits, b.prefixBits));
  return ((a.firstAddress ^ b.firstAddress) & mask) === 0;
}

function maskOf(prefixBits: number): number {
  // JavaScript takes a shift count modulo 32, so a shift by 32 would leave all bits set.
  return prefixBits === 0 ? 0 : -1 << (32 - prefixBits);
}

/** Private ranges for the networks of runs, in this order. The last one is for benchmarks (RFC 2544). */
const pools = ["10.199.0.0/16", "172.30.0.0/16", "192.168.0.0/16", "198.18.0.0/15"].map((pool) =>
  parseSubnet(pool)!,
);

/** Room for 60 servers. */
const networkBits = 26;

/**
 * The subnets that are not in use. The list starts at an arbitrary position in the first pool that has a free
 * subnet, so that concurrent runs rarely choose the same one.
 */
export function* freeSubnets(usedSubnets: readonly Subnet[], start: number): Generator<Subnet> {
  const size = 2 ** (32 - networkBits);
  for (const pool of pools) {
    const count = 2 ** (networkBits - pool.prefixBits);
    for (let i = 0; i < count; i++) {
      const subnet = {
        firstAddress: (pool.firstAddress + ((start + i) % count) * size) | 0,
        prefixBits: networkBits,
      };
      if (!usedSubnets.some((other) => overlap(subnet, other))) yield subnet;
    }
  }
}

/**
 * The ranges that this machine already routes, for example to a VPN or a company's network. The default route
 * does not count.
 */
function routedSubnets(): readonly Subnet[] {
  const interfaces = Object.values(networkInterfaces())
    .flatMap((addresses) => addresses ?? [])
    .filter(({ family }) => family === "IPv4")
    .map(({ cidr }) => parseSubnet(cidr ?? ""));
  let table = "";
  try {
    table = readFileSync("/proc/net/route", "utf8");
  } catch {
    // On systems other than Linux, only the interfaces are known.
  }
  const subnets = [...interfaces, ...parseRoutes(table)].filter((subnet) => subnet !== undefined);
  return subnets.filter(({ prefixBits }) => prefixBits > 0);
}

/**
 * Reads /proc/net/route. Its numbers are in the machine's byte order, which is little-endian wherever Node
 * runs.
 */
export function parseRoutes(table: string): readonly Subnet[] {
  const column = { destination: 1, mask: 7 };
  const parseAddress = (hex: string): number => Buffer.from(hex, "hex").readInt32LE(0);
  const [, ...rows] = table.split("\n").map((line) => line.trim().split(/\s+/));
  return rows
    .filter((fields) => fields.length > column.mask)
    .map((fields) => {
      const mask = parseAddress(fields[column.mask]!);
      return {
        firstAddress: parseAddress(fields[column.destination]!) & mask,
        // The number of leading ones in the mask.
        prefixBits: Math.clz32(~mask),
      };
    });
}

const attemptsMax = 64;

export interface NetworkOptions {
  readonly name: string;
  readonly labels: Record<string, string>;
  /** "10.1.2.0/24", to use exactly this one. */
  readonly subnet?: string;
  /** True if the Engine's host must get no address on it, so that its users cannot reach the containers. */
  readonly excludesHost?: boolean;
}

/**
 * Creates a bridge network on a subnet that overlaps no route and no other network. Throws InputError for an
 * invalid subnet, and OperationError "subnet" if the requested one, or every one, is in use.
 */
export async function createNetwork(
  engine: Engine,
  options: NetworkOptions,
): Promise<{ id: string; subnet: Subnet }> {
  const usedSubnets = [...routedSubnets(), ...(await engineSubnets(engine))];
  const candidates =
    options.subnet === undefined
      ? freeSubnets(usedSubnets, randomInt(2 ** 16))
      : [requireFreeSubnet(options.subnet, usedSubnets)];
  let attempts = 0;
  for (const subnet of candidates) {
    try {
      return { id: await create(engine, options, subnet), subnet };
    } catch (error) {
      attempts += 1;
      // If another process has taken this subnet in the meantime, the next one is tried.
      const isTaken = /overlap|already in use|address space/i.test(reasonOf(error));
      if (!isTaken || attempts === attemptsMax) {
        throw engineFailure("make the run's network", error);
      }
    }
  }
  throw new OperationError(
    "subnet",
    options.subnet === undefined
      ? "every private subnet that a run could use overlaps a route or a network of this machine"
      : `the subnet ${options.subnet} overlaps a network that was made just now`,
    "remove networks that nobody uses: `docker network prune`",
  );
}

function requireFreeSubnet(text: string, usedSubnets: readonly Subnet[]): Subnet {
  const subnet = parseSubnet(text);
  if (subnet === undefined || subnet.prefixBits < 8 || subnet.prefixBits > 28) {
    throw new InputError(
      `'${text}' is not a subnet for a run`,
      "expected an IPv4 range of /8 to /28, such as 10.77.0.0/24",
    );
  }
  const clash = usedSubnets.find((other) => overlap(subnet, other));
  if (clash === undefined) return subnet;
  throw new OperationError(
    "subnet",
    `the subnet ${text} overlaps ${showSubnet(clash)}, which this machine or another Docker network uses`,
    "choose another, or none: a free one is found",
  );
}

async function create(engine: Engine, options: NetworkOptions, subnet: Subnet): Promise<string> {
  // The option is Docker's own.
  const excludesHost = options.excludesHost === true && !(await isPodman(engine));
  const network = await engine.createNetwork({
    Name: options.name,
    Driver: "bridge",
    Internal: true,
    ...(excludesHost && { Options: { "com.docker.network.bridge.inhibit_ipv4": "true" } }),
    Labels: options.labels,
    IPAM: { Driver: "default", Config: [{ Subnet: showSubnet(subnet), Gateway: addressIn(subnet, 1) }] },
  });
  return network.id;
}

async function engineSubnets(engine: Engine): Promise<readonly Subnet[]> {
  const networks = await engine.listNetworks().catch((error: unknown) => {
    throw engineFailure("list its networks", error);
  });
  return networks
    .flatMap((network) => network.IPAM?.Config ?? [])
    .map((config) => parseSubnet(config.Subnet ?? ""))
    .filter((subnet) => subnet !== undefined);
}
