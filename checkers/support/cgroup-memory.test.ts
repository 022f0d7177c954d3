import { mkdirSync, mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { cgroupMemory } from "./cgroup-memory.ts";

test.each([
  ["no cgroups", "", {}, [Infinity, Infinity]],
  ["no limit", "0::/a", { "a/memory.max": "max", "a/memory.current": "5" }, [Infinity, Infinity]],
  [
    "a cache of files, which is available",
    "0::/",
    {
      "memory.max": "100",
      "memory.current": "90",
      "memory.stat": "file 70\ninactive_file 20\nactive_file 30",
    },
    [100, 60],
  ],
  [
    "a fuller cgroup above it",
    "0::/a/b",
    { "a/memory.high": "200", "a/memory.current": "190", "a/b/memory.max": "100", "a/b/memory.current": "5" },
    [100, 10],
  ],
  [
    "version 1, in a container that sees only its own cgroup",
    "4:memory:/docker/1f\n0::/",
    {
      "memory/memory.limit_in_bytes": "100",
      "memory/memory.usage_in_bytes": "90",
      "memory/memory.stat": "inactive_file 1\ntotal_inactive_file 20",
    },
    [100, 30],
  ],
])("the memory of a process with %s", (_, memberships, files, [limitBytes, availableBytes]) => {
  using root = mkdtempDisposableSync(join(tmpdir(), "zabcheck-cgroup-"));
  for (const [name, text] of Object.entries({ ...files, "../../../proc/self/cgroup": memberships })) {
    const path = join(root.path, "sys/fs/cgroup", name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, `${text}\n`);
  }
  expect(cgroupMemory(root.path)).toEqual({ limitBytes, availableBytes });
});
