import type { Event, Finding, Json } from "../../model/index.ts";
import { fieldsOf } from "../../model/json.ts";
import { parentPath } from "../../model/sequential/znodes/index.ts";

const writes: ReadonlySet<string> = new Set(["create", "delete", "setData", "setACL", "multi"]);

/**
 * Returns a test for the znodes that can be wrong on a server which lacks, or wrongly keeps, the transactions
 * that these findings name. A write without a response may be one of them. So may the end of a session, or of
 * a container, which no client requests. A write affects its znode, the znode's parent and its descendants.
 * O(events).
 */
export function touchedZnodes(
  located: readonly Finding[],
  events: readonly Event[],
): (path: string) => boolean {
  const isNamed = (zxid: number): boolean =>
    located.some((finding) => finding.zxid! <= zxid && zxid <= (finding.lastZxid ?? finding.zxid!));
  const touched = new Set<string>();
  const parents = new Set<string>();
  for (const { type, f, value, zxid = 0 } of events) {
    if (!writes.has(f) || type === "invoke" || type === "fail") continue;
    for (const { path, mode = "persistent" } of partsOf(value).map(fieldsOf)) {
      const mayVanish = mode !== "persistent" && mode !== "persistent-sequential";
      const mayBeNamed = type === "info" || isNamed(zxid) || mayVanish;
      if (typeof path !== "string" || !mayBeNamed) continue;
      // The name of a sequential znode depends on all its siblings.
      touched.add(String(mode).includes("sequential") ? parentPath(path) : path);
      parents.add(parentPath(path));
    }
  }
  const isInTouched = (path: string): boolean =>
    touched.has(path) || (path !== "/" && isInTouched(parentPath(path)));
  return (path) => parents.has(path) || isInTouched(path);
}

/** The operations of a multi, or else the write itself. */
function partsOf(value: Json): readonly Json[] {
  const { operations } = fieldsOf(value);
  return Array.isArray(operations) ? operations : [value];
}
