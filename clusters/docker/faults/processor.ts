import type { DockerServer } from "../server/docker-server.ts";
import { type FaultEntry, hits, type Mechanism } from "./effect.ts";

const limits = new WeakMap<DockerServer, number>();

/** Limits the processor time of the server's container with the kernel's quota. */
export const processor: Mechanism = {
  undo: (member) => [{ step: "unlimit", container: member.serverContainer }],
  async reconcile(member, inForce) {
    const shares = hits(member.name, inForce, "cpu-throttle").map((fault) => fault.share);
    const share = shares.length === 0 ? undefined : Math.min(...shares);
    if (limits.get(member) === share) return;
    await member.limitProcessor(share);
    if (share === undefined) limits.delete(member);
    else limits.set(member, share);
  },
  async findLeftover(member) {
    return (await member.state()).isLimited ? "is still CPU-throttled" : undefined;
  },
};

export const cpuThrottle: FaultEntry = {
  how: "a CPU quota for the container",
  mechanisms: [processor],
  async probe({ engine }) {
    const { CpuCfsQuota } = (await engine.info()) as { CpuCfsQuota?: boolean };
    return CpuCfsQuota === true ? undefined : "the Docker host's kernel does not support CPU quotas";
  },
};
