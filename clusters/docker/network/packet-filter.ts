import { OperationError } from "../../../model/index.ts";
import type { Fault, Link } from "../../../model/fault.ts";
import type { ServerName } from "../../../model/server-names.ts";
import type { AddressBook } from "./address-book.ts";
import type { Shell } from "../engine/shell.ts";

/**
 * The packet filter of one server, by address: what happens to packets that it receives and that it sends.
 */
export interface PacketFilter {
  readonly dropFrom: readonly string[];
  /** TCP packets from these addresses are answered with a reset. */
  readonly resetFrom: readonly string[];
  /** This share of the packets from an address is dropped at random. */
  readonly loseFrom: readonly { readonly address: string; readonly share: number }[];
  /** Packets to these addresses are marked for slow-links.pl. */
  readonly slowTo: readonly string[];
}

export const openFilter: PacketFilter = { dropFrom: [], resetFrom: [], loseFrom: [], slowTo: [] };

/** The filter of `server` for all these faults together. Two losses on one link are independent. */
export function filterOf(
  server: ServerName,
  inForce: readonly Fault[],
  book: Pick<AddressBook, "addressesOf">,
): PacketFilter {
  const senders = (links: readonly Link[], network?: number): readonly string[] =>
    links.flatMap(([from, to]) => (to === server ? book.addressesOf(from, network) : []));
  const receivers = (links: readonly Link[]): readonly string[] =>
    links.flatMap(([from, to]) => (from === server ? book.addressesOf(to) : []));
  const dropFrom: string[] = [];
  const resetFrom: string[] = [];
  const slowTo: string[] = [];
  // By address: the share of its packets that no fault drops.
  const passing = new Map<string, number>();
  for (const fault of inForce) {
    if (fault.kind === "partition") dropFrom.push(...senders(fault.cuts));
    else if (fault.kind === "cut-address") dropFrom.push(...senders(fault.links, fault.network));
    else if (fault.kind === "reset") resetFrom.push(...senders(fault.links));
    else if (fault.kind === "delay") slowTo.push(...receivers(fault.links));
    else if (fault.kind === "loss") {
      for (const address of senders(fault.links))
        passing.set(address, (passing.get(address) ?? 1) * (1 - fault.share));
    }
  }
  // The lists are sorted, so that equal filters give equal tables, and an unchanged one is not set again.
  return {
    dropFrom: [...new Set(dropFrom)].toSorted(),
    resetFrom: [...new Set(resetFrom)].toSorted(),
    loseFrom: [...passing].map(([address, share]) => ({ address, share: 1 - share })).toSorted(byAddress),
    slowTo: [...new Set(slowTo)].toSorted(),
  };
}

function byAddress(one: { readonly address: string }, other: { readonly address: string }): number {
  return one.address < other.address ? -1 : 1;
}

/** The marks for slow-links.pl: on packets that it should hold, and on those that it has held. */
const marks = { held: "0x7a", sent: "0x7b" } as const;

/**
 * The whole table in the format of iptables-restore, which applies it at once. Packets are dropped where they
 * arrive, because a drop at the sender would be an error in its system calls. The table of marks is only
 * changed if links can be slow, because a kernel may lack it.
 */
export function tableOf(filter: PacketFilter, withMarks: boolean = filter.slowTo.length > 0): string {
  const { dropFrom, resetFrom, loseFrom, slowTo } = filter;
  const lose = loseFrom.map(
    ({ address, share }) =>
      `-A INPUT -s ${address}/32 -m statistic --mode random --probability ${share.toFixed(6)} -j DROP`,
  );
  return [
    // "*" names a table. ":" gives a chain its default, here to accept. "-A" appends a rule to a chain.
    "*filter",
    ":INPUT ACCEPT [0:0]",
    ":FORWARD ACCEPT [0:0]",
    ":OUTPUT ACCEPT [0:0]",
    ...dropFrom.map((address) => `-A INPUT -s ${address}/32 -j DROP`),
    // Resets themselves pass. Otherwise nobody would receive them if both directions are reset.
    ...resetFrom.map(
      (address) =>
        `-A INPUT -s ${address}/32 -p tcp -m tcp ! --tcp-flags RST RST -j REJECT --reject-with tcp-reset`,
    ),
    ...lose,
    "COMMIT",
    ...(withMarks ? markTableOf(slowTo) : []),
    "",
  ].join("\n");
}

/** Marks the packets to these addresses for slow-links.pl, except those that it has already delayed. */
function markTableOf(slowTo: readonly string[]): readonly string[] {
  return [
    "*mangle",
    ":PREROUTING ACCEPT [0:0]",
    ":INPUT ACCEPT [0:0]",
    ":FORWARD ACCEPT [0:0]",
    ":OUTPUT ACCEPT [0:0]",
    ":POSTROUTING ACCEPT [0:0]",
    ...slowTo.map(
      (address) =>
        `-A OUTPUT -d ${address}/32 -m mark ! --mark ${marks.sent} -j MARK --set-mark ${marks.held}`,
    ),
    "COMMIT",
  ];
}

/** The programs for the two packet filters of Linux. A kernel may have only one. */
export const filterPrograms: readonly string[] = [
  "iptables-nft-restore",
  "iptables-legacy-restore",
  "iptables-restore",
];

/**
 * Finds the program that works in this namespace; undefined if none does, because the program, a permission
 * or kernel support is missing.
 */
export async function findPacketFilter(shell: Shell): Promise<string | undefined> {
  // The trial sets a real rule and removes it again. Its address is reserved for documentation (RFC 5737).
  const attempt = tableOf({ ...openFilter, dropFrom: ["192.0.2.255"] });
  for (const program of filterPrograms) {
    const { code } = await shell.run(program, attempt);
    if (code === 0 && (await shell.run(program, tableOf(openFilter))).code === 0) return program;
  }
  return undefined;
}

/** Replaces the current filter. Throws OperationError "packet-filter". */
export async function setPacketFilter(shell: Shell, program: string, table: string): Promise<void> {
  const { code, output } = await shell.run(program, table);
  if (code === 0) return;
  throw new OperationError(
    "packet-filter",
    `a server's packet filter could not be set: ${output.replaceAll(/\s+/g, " ").trim()}`,
    "does the Docker host's kernel allow iptables in containers with NET_ADMIN?",
  );
}
