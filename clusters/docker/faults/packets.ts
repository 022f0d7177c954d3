/*
 * The faults that a packet filter beside each server injects: partitions, resets and packet loss. Each has a
 * probe, which installs a sample filter in a temporary container to see whether this machine's kernel has
 * the modules for it. A probe returns the reason for a failure, or undefined after a success.
 */
import { type ProgressListener, oneLine } from "../../host-tools/tool.ts";
import { sideHost } from "../engine/containers.ts";
import { connectEngine } from "../engine/engine.ts";
import { dockerfileStageImage } from "../images/tools-image.ts";
import { temporaryLabels } from "../engine/owner.ts";
import { tryOut } from "../engine/try-out.ts";
import {
  filterOf,
  filterPrograms,
  openFilter,
  type PacketFilter,
  tableOf,
} from "../network/packet-filter.ts";
import { relayResets } from "./message-rules.ts";
import { type FaultEntry, type Mechanism, type ProbeEnvironment, releaseOlderThan } from "./effect.ts";

/** Keeps a server's packet filter equal to what all faults in force demand together. */
export const packetFiltering: Mechanism = {
  undo: (member) => [{ step: "open-network", container: member.sideContainer }],
  async reconcile(member, inForce, { addresses }) {
    await member.setFilter(filterOf(member.name, inForce, addresses));
  },
  async findLeftover(member) {
    return (await member.isFiltered()) ? "still has a packet filter" : undefined;
  },
};

/** The sample filters use an address that is reserved for documentation (RFC 5737), so no host has it. */
const address = "192.0.2.255";
const dropping: PacketFilter = { ...openFilter, dropFrom: [address] };
const resetting: PacketFilter = { ...openFilter, resetFrom: [address] };
const losing: PacketFilter = { ...openFilter, loseFrom: [{ address, share: 0.5 }] };

export const partition: FaultEntry = {
  how: "iptables in a sidecar drops incoming packets",
  mechanisms: [packetFiltering],
  probe: (environment) => probeFilter(environment, dropping),
};

export const cutAddress: FaultEntry = {
  ...partition,
  needs: "two-addresses",
  whyUnsupported(environment) {
    const old = releaseOlderThan("3.6.0", environment);
    return old === undefined ? undefined : `a server of ZooKeeper ${old} has only one address`;
  },
};

export const reset: FaultEntry = {
  how: "iptables in a sidecar answers with resets",
  mechanisms: [relayResets, packetFiltering],
  probe: (environment) => probeFilter(environment, resetting),
};

export const loss: FaultEntry = {
  how: "iptables in a sidecar drops at random",
  mechanisms: [packetFiltering],
  probe: (environment) => probeFilter(environment, losing),
};

/**
 * The reason why this machine cannot partition servers; undefined if it can. Throws OperationError without an
 * Engine.
 */
export async function probePartitions(progress: ProgressListener): Promise<string | undefined> {
  const engine = await connectEngine();
  const toolsImage = await dockerfileStageImage(engine, "tools", progress);
  return probeFilter({ engine, toolsImage, labels: temporaryLabels("probe") }, dropping);
}

type ProbedEngine = Pick<ProbeEnvironment, "engine" | "labels" | "toolsImage">;

/** Installs a filter in a container without a server. */
export function probeFilter(environment: ProbedEngine, attempt: PacketFilter): Promise<string | undefined> {
  return probeTable(environment, tableOf(attempt));
}

/** The same, with a table in iptables-restore format. */
export async function probeTable(environment: ProbedEngine, table: string): Promise<string | undefined> {
  // Offer the table to each variant of iptables-restore, until one accepts it.
  const script = filterPrograms.map((program) => `printf '%s' "$TABLE" | ${program}`).join(" || ");
  const env = [`TABLE=${table}`];
  const host = sideHost({ slowLinks: false });
  const { engine, labels, toolsImage } = environment;
  const { code, output } = await tryOut(engine, labels, { image: toolsImage, script, host, env });
  if (code === 0) return undefined;
  return `neither iptables-nft nor iptables-legacy works in containers on this machine: ${oneLine(output)}`;
}
