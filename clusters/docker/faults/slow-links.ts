import { OperationError } from "../../../model/index.ts";
import type { Fault } from "../../../model/fault.ts";
import type { ServerName } from "../../../model/server-names.ts";
import type { AddressBook } from "../network/address-book.ts";
import { sideHost } from "../engine/containers.ts";
import { toolText } from "../data-files.ts";
import type { DockerServer } from "../server/docker-server.ts";
import { openFilter } from "../network/packet-filter.ts";
import { tryOut } from "../engine/try-out.ts";
import type { FaultEntry, Mechanism, ProbeEnvironment } from "./effect.ts";
import { oneLine } from "../../host-tools/tool.ts";
import { packetFiltering, probeFilter } from "./packets.ts";

/*
 * The fault `delay`. Each server has a *side container*, which shares its network. There, the packet filter
 * marks the packets for the slow links, and tools/slow-links.pl holds each marked packet before it sends it
 * on. That program takes its delays as arguments, so it is restarted whenever they change.
 */

/** A server or a node. Its side container has the program at `slowLinksPath`. */
type Sender = Pick<DockerServer, "name" | "side">;

export const slowLinksPath = "/zabcheck/slow-links.pl";

/** The process of slow-links.pl for each sender that has one, with the arguments that it was given. */
const processes = new WeakMap<Sender, { readonly pid: string; readonly delays: string }>();

/**
 * Delays what a server sends, with slow-links.pl in its side container. Differs: netem is not used, even if
 * the kernel has it, so that there is one method that works everywhere.
 */
export const slowLinks: Mechanism = {
  // The process, its device and its route belong to the container.
  undo: (member) => [{ step: "remove", container: member.sideContainer }],
  reconcile: (member, inForce, { addresses }) => setDelays(member, inForce, addresses),
};

/** Gives a sender the delays of these faults. Idempotent. Throws OperationError. */
export async function setDelays(
  member: Sender,
  inForce: readonly Fault[],
  book: Pick<AddressBook, "addressesOf">,
): Promise<void> {
  const delays = delayArguments(member.name, inForce, book);
  const oldProcess = processes.get(member);
  if ((oldProcess?.delays ?? "") === delays) return;

  if (oldProcess !== undefined) {
    processes.delete(member);
    await member.side.run(`kill ${oldProcess.pid}`);
  }
  if (delays !== "") processes.set(member, { pid: await startProcess(member, delays), delays });
}

/**
 * The range of the delay in ms for each receiver, such as "10.0.0.2=50-200 10.0.0.3=10-20". Delays on the
 * same link add up. Empty if no link from this server is slow.
 */
function delayArguments(
  from: ServerName,
  inForce: readonly Fault[],
  book: Pick<AddressBook, "addressesOf">,
): string {
  const delays = new Map<string, [min: number, max: number]>();
  for (const fault of inForce) {
    if (fault.kind !== "delay") continue;
    for (const [sender, to] of fault.links) {
      if (sender !== from) continue;
      for (const address of book.addressesOf(to)) {
        const [min, max] = delays.get(address) ?? [0, 0];
        delays.set(address, [min + fault.delayMs[0], max + fault.delayMs[1]]);
      }
    }
  }
  return [...delays]
    .map(([address, [min, max]]) => `${address}=${Math.round(min)}-${Math.round(max)}`)
    .toSorted()
    .join(" ");
}

/** Starts slow-links.pl in the background, waits until it is ready, and returns its process id. */
async function startProcess(member: Sender, delays: string): Promise<string> {
  const log = "/tmp/slow-links";
  const isReady = `grep -q ready ${log}`;
  const isAlive = "kill -0 $pid";
  const script = [
    `rm -f ${log}`,
    `perl ${slowLinksPath} ${delays} >${log} 2>&1 </dev/null &`,
    "pid=$!",
    // Poll for about two seconds, until the program has printed "ready" or has died.
    "for i in $(seq 200); do",
    `  ${isReady} 2>/dev/null && break`,
    `  ${isAlive} 2>/dev/null || break`,
    "  sleep 0.01",
    "done",
    // Print the process id, or else print the program's output and fail.
    `${isReady} && echo $pid || { cat ${log}; false; }`,
  ].join("\n");

  const { code, output } = await member.side.run(script);
  if (code === 0) return output.trim();
  throw new OperationError(
    "slow-links",
    `the links of ${member.name} could not be made slow: ${oneLine(output)}`,
    "leave `delay` out of --faults",
  );
}

export const delay: FaultEntry = {
  how: "a sidecar delays packets on a TUN device",
  // The process starts before the marks that route packets to it. When the fault is undone, the held packets
  // are still sent.
  mechanisms: [slowLinks, packetFiltering],
  needs: "slow-links",
  async probe(environment: ProbeEnvironment) {
    // First, can the kernel mark packets? No host has this address, which is reserved for documentation.
    const filterProblem = await probeFilter(environment, { ...openFilter, slowTo: ["192.0.2.255"] });
    if (filterProblem !== undefined) return filterProblem;

    // Second, does the program work? Its text arrives in an environment variable. Without arguments, it only
    // sets up its network device and exits.
    const { engine, labels, toolsImage } = environment;
    const script = `printf '%s' "$SLOW_LINKS" >/tmp/slow-links.pl; perl /tmp/slow-links.pl`;
    const env = [`SLOW_LINKS=${toolText("slow-links.pl")}`];
    const { code, output } = await tryOut(engine, labels, {
      image: toolsImage,
      script,
      host: sideHost({ slowLinks: true }),
      env,
    });
    return code === 0 ? undefined : `packets cannot be held in user space here: ${oneLine(output)}`;
  },
};
