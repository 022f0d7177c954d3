import { readFileSync } from "node:fs";
import { join } from "node:path";

/** Where Linux describes a cgroup's memory (Documentation/admin-guide: cgroup-v2, and cgroup-v1/memory). */
const versions = [
  {
    membership: /^0::(.*)/m,
    mount: "sys/fs/cgroup",
    limits: ["memory.max", "memory.high"],
    usage: "memory.current",
    cache: /^(?:in)?active_file (\d+)/gm,
  },
  {
    membership: /^\d+:memory:(.*)/m,
    mount: "sys/fs/cgroup/memory",
    limits: ["memory.limit_in_bytes"],
    usage: "memory.usage_in_bytes",
    cache: /^total_(?:in)?active_file (\d+)/gm,
  },
];

/**
 * The lowest limit of this process's cgroup and of those above it, and the least that is left in any of them.
 * Both are Infinity without a limit.
 *
 * Differs from `process.availableMemory`, which counts the cache of files as used. That cache grows until it
 * fills the cgroup, and gives way to any process.
 */
export function cgroupMemory(root = "/"): { readonly limitBytes: number; readonly availableBytes: number } {
  const memberships = textOf(join(root, "proc/self/cgroup"));
  let [limitBytes, availableBytes] = [Infinity, Infinity];
  for (const { membership, mount, limits, usage, cache } of versions) {
    const names = membership.exec(memberships)?.[1]?.split("/") ?? [];
    // A container may see only its own cgroup, which is then at the top.
    for (let depth = 1; depth <= names.length; depth++) {
      const read = (file: string): string => textOf(join(root, mount, ...names.slice(0, depth), file));
      const limit = Math.min(...limits.map((file) => Number(read(file)) || Infinity));
      if (limit > Number.MAX_SAFE_INTEGER) continue;
      const cached = read("memory.stat")
        .matchAll(cache)
        .reduce((sum, [, bytes]) => sum + Number(bytes), 0);
      limitBytes = Math.min(limitBytes, limit);
      availableBytes = Math.min(availableBytes, Math.max(0, limit - Number(read(usage)) + cached));
    }
  }
  return { limitBytes, availableBytes };
}

/** Empty if there is no such file. */
function textOf(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return "";
  }
}
