import { OperationError } from "../../../model/index.ts";
import type { Fault } from "../../../model/fault.ts";
import type { ServerName } from "../../../model/server-names.ts";
import { sideHost } from "../containers.ts";
import { toolText } from "../data-files.ts";
import type { DockerServer } from "../docker-server.ts";
import { openFilter } from "../packet-filter.ts";
import { tryOut } from "../try-out.ts";
import { type FaultEntry, type Mechanism, oneLine, type ProbeEnvironment } from "./effect.ts";
import { packetFiltering, probeFilter } from "./packets.ts";

/** The process of slow-links.pl for each member, with its arguments. */
const running = new WeakMap<DockerServer, { readonly pid: string; readonly words: string }>();

/**
 * Delays what a server sends, with slow-links.pl in its side container. Differs: netem is not used, even if
 * the kernel has it, so that there is one method that works everywhere.
 */
export const slowLinks: Mechanism = {
  // The process, its device and its route belong to the container.
  undo: (member) => [{ step: "remove", container: member.sideContainer }],
  async reconcile(member, inForce, { addressOf }) {
    const words = delayArguments(member.name, inForce, addressOf);
    const before = running.get(member);
    if ((before?.words ?? "") === words) return;
    if (before !== undefined) {
      running.delete(member);
      await member.side.run(`kill ${before.pid}`);
    }
    if (words !== "") running.set(member, { pid: await start(member, words), words });
  },
};

/** Arguments of the form ADDRESS=MIN-MAX, one for each address. Delays on the same link add up. */
function delayArguments(
  from: ServerName,
  inForce: readonly Fault[],
  addressOf: (server: ServerName) => string,
): string {
  const delays = new Map<string, [min: number, max: number]>();
  for (const fault of inForce) {
    if (fault.kind !== "delay") continue;
    for (const [sender, to] of fault.links) {
      if (sender !== from) continue;
      const [min, max] = delays.get(addressOf(to)) ?? [0, 0];
      delays.set(addressOf(to), [min + fault.delayMs[0], max + fault.delayMs[1]]);
    }
  }
  return [...delays]
    .map(([address, [min, max]]) => `${address}=${Math.round(min)}-${Math.round(max)}`)
    .toSorted()
    .join(" ");
}

async function start(member: DockerServer, words: string): Promise<string> {
  const log = "/tmp/slow-links";
  const { code, output } = await member.side.run(
    `rm -f ${log}; perl /zabcheck/slow-links.pl ${words} >${log} 2>&1 </dev/null & pid=$!
     for i in $(seq 200); do grep -q ready ${log} 2>/dev/null && break; kill -0 $pid 2>/dev/null || break; sleep 0.01; done
     grep -q ready ${log} && echo $pid || { cat ${log}; false; }`,
  );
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
    const filter = await probeFilter(environment, { ...openFilter, slowTo: ["192.0.2.255"] });
    if (filter !== undefined) return filter;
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
