import { sideHost } from "../containers.ts";
import { tryOut } from "../try-out.ts";
import { filterOf, filterPrograms, openFilter, type PacketFilter, tableOf } from "../packet-filter.ts";
import { cuts } from "./message-rules.ts";
import { type FaultEntry, type Mechanism, oneLine, type TrialEnvironment } from "./effect.ts";

/** Determines whose packets arrive. */
export const packets: Mechanism = {
  undo: (member) => [{ step: "open-network", container: member.sideContainer }],
  async settle(member, inForce, { addressOf }) {
    await member.setFilter(filterOf(member.name, inForce, addressOf));
  },
  async hindrance(member) {
    return (await member.isFiltered()) ? "still has a packet filter" : undefined;
  },
};

const address = "192.0.2.255";

export const partition: FaultEntry = entry("iptables beside the server drops what arrives", {
  ...openFilter,
  dropFrom: [address],
});
export const reset: FaultEntry = {
  ...entry("iptables beside the server answers with resets", { ...openFilter, resetFrom: [address] }),
  mechanisms: [cuts, packets],
};
export const loss: FaultEntry = entry("iptables beside the server drops at random", {
  ...openFilter,
  loseFrom: [{ address, share: 0.5 }],
});

function entry(how: string, attempt: PacketFilter): FaultEntry {
  return { how, mechanisms: [packets], probe: (place) => probeFilter(place, attempt) };
}

/** Installs a filter in a container without a server. */
export function probeFilter(place: TrialEnvironment, attempt: PacketFilter): Promise<string | undefined> {
  return probeTable(place, tableOf(attempt));
}

/** The same, with a table in iptables-restore format. */
export async function probeTable(place: TrialEnvironment, table: string): Promise<string | undefined> {
  if (place.sideLacks !== undefined) return place.sideLacks;
  const script = filterPrograms.map((program) => `printf '%s' "$TABLE" | ${program}`).join(" || ");
  const env = [`TABLE=${table}`];
  const host = sideHost(false);
  const { engine, labels, sideImage } = place;
  const { code, output } = await tryOut(engine, labels, { image: sideImage, script, host, env });
  if (code === 0) return undefined;
  return `iptables works in no container here, neither by nftables nor by the old tables: ${oneLine(output)}`;
}
