import type { Event, Finding, Json } from "../../model/index.ts";
import { fieldsOf } from "../../model/json.ts";
import { parentPath } from "../../model/sequential/znodes/index.ts";

const writes: ReadonlySet<string> = new Set(["create", "delete", "setData", "setACL", "multi"]);

/**
 * Returns a test for the znodes that can be wrong on a server which lacks, or wrongly keeps, the transactions
 * in the zxid ranges of these findings. A write affects its znode, the znode's parent and its descendants.
 * For example, a write of /a/b affects /a, /a/b and /a/b/c, but not /a/x. O(events).
 */
export function touchedZnodes(
  findings: readonly Finding[],
  events: readonly Event[],
): (path: string) => boolean {
  const isInRange = (zxid: number): boolean =>
    findings.some((finding) => finding.zxid! <= zxid && zxid <= (finding.lastZxid ?? finding.zxid!));
  const subtreeRoots = new Set<string>();
  const parents = new Set<string>();
  for (const { type, f, value, zxid = 0 } of events) {
    if (!writes.has(f) || type === "invoke" || type === "fail") continue;
    for (const { path, mode = "persistent" } of partsOf(value).map(fieldsOf)) {
      // The server deletes ephemeral, container and TTL znodes by itself, at a zxid that no event shows.
      const mayVanish = mode !== "persistent" && mode !== "persistent-sequential";
      // A write without a response (`info`) has an unknown zxid, too.
      const mayBeInRange = type === "info" || isInRange(zxid) || mayVanish;
      if (typeof path !== "string" || !mayBeInRange) continue;
      // The name of a sequential znode depends on all its siblings.
      subtreeRoots.add(String(mode).includes("sequential") ? parentPath(path) : path);
      parents.add(parentPath(path));
    }
  }
  const isInSubtrees = (path: string): boolean =>
    subtreeRoots.has(path) || (path !== "/" && isInSubtrees(parentPath(path)));
  return (path) => parents.has(path) || isInSubtrees(path);
}

/** The operations of a multi, or else the write itself. */
function partsOf(value: Json): readonly Json[] {
  const { operations } = fieldsOf(value);
  return Array.isArray(operations) ? operations : [value];
}
