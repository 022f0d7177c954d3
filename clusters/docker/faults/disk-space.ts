import type { DockerServer } from "../server/docker-server.ts";
import { hits, type Mechanism } from "./effect.ts";

const full = new WeakSet<DockerServer>();

/** Fills the server's disk, or frees it again. */
export const diskSpace: Mechanism = {
  // The disk is removed with its keeper.
  undo: () => [],
  async reconcile(member, inForce, { disks }) {
    const isFull = hits(member.name, inForce, "disk-full").length > 0;
    if (disks === undefined || isFull === full.has(member)) return;
    if (isFull) {
      full.add(member);
      await disks.fill(member.name);
    } else {
      await disks.empty(member.name);
      full.delete(member);
    }
  },
  async findLeftover(member, { disks }) {
    const reason = disks === undefined ? await member.machine.tryDisk() : await disks.tryDisk(member.name);
    return reason === undefined ? undefined : `has a disk that cannot be written: ${reason}`;
  },
};
