import type { Workload } from "../../../../workloads/workload.ts";

const path = "/counter";

/**
 * The workload of r3531's witness: one counter beside 12 MB of ACLs, which is more than a socket buffers. It
 * has no checks of its own.
 */
export const largeAcls: Workload = {
  name: "large-acls",
  async setup(session) {
    await session.perform({ op: "create", path, data: "0", mode: "persistent" });
    for (let node = 0; node < 24; node++) {
      const acl = [
        { permissions: 31, scheme: "world", id: "anyone" },
        { permissions: 1, scheme: "digest", id: `${String(node).padEnd(500_000, "u")}:x` },
      ];
      await session.perform({ op: "create", path: `/acl-${node}`, data: "", mode: "persistent", acl });
    }
  },
  async work(worker) {
    const session = worker.session();
    while (await worker.pace()) await session.perform({ op: "setData", path, data: "1", version: -1 });
    await session.close();
  },
  async read(session) {
    await session.perform({ op: "getData", path }, { synced: true, final: true });
  },
  checks: [],
};
