import type { Event, Finding, Json } from "../../model/index.ts";
import { fieldsOf } from "../../model/json.ts";
import { parentPath } from "../../model/sequential/znodes/index.ts";
import { initialZxid } from "../zxids.ts";

const writes: ReadonlySet<string> = new Set(["create", "delete", "setData", "setACL", "multi"]);

/**
 * Returns a test for the znodes that can be wrong on a server which lacks, or wrongly keeps, the transactions
 * in the zxid ranges of these findings. Each finding must have a `zxid`.
 *
 * A write affects its znode, the znode's parent and its descendants. For example, a write of /a/b affects /a,
 * /a/b and /a/b/c, but not /a/x. O(events).
 */
export function touchedZnodes(
  findings: readonly Finding[],
  events: readonly Event[],
): (path: string) => boolean {
  const isInRange = (zxid: number): boolean =>
    findings.some((finding) => finding.zxid! <= zxid && zxid <= (finding.lastZxid ?? finding.zxid!));

  const subtreeRoots = new Set<string>();
  const parents = new Set<string>();
  for (const { path, zxid, isSequential, mayVanish } of possibleWrites(events)) {
    const mayBeInRange = zxid === "unknown" || isInRange(zxid) || mayVanish;
    if (!mayBeInRange) continue;
    // The name of a sequential znode depends on all its siblings.
    subtreeRoots.add(isSequential ? parentPath(path) : path);
    parents.add(parentPath(path));
  }

  const isInSubtrees = (path: string): boolean =>
    subtreeRoots.has(path) || (path !== "/" && isInSubtrees(parentPath(path)));
  return (path) => parents.has(path) || isInSubtrees(path);
}

/** A write of one znode that has taken effect, or may have. */
interface PossibleWrite {
  readonly path: string;
  /** Unknown if the write got no response. */
  readonly zxid: number | "unknown";
  readonly isSequential: boolean;
  /** The server deletes ephemeral, container and TTL znodes by itself, at a zxid that no event shows. */
  readonly mayVanish: boolean;
}

function* possibleWrites(events: readonly Event[]): Generator<PossibleWrite> {
  for (const { type, f, value, zxid = initialZxid } of events) {
    if (!writes.has(f) || type === "invoke" || type === "fail") continue;
    // Only a create has a mode. With the default, other writes are neither sequential nor vanishing.
    for (const { path, mode = "persistent" } of partsOf(value).map(fieldsOf)) {
      if (typeof path !== "string") continue;
      yield {
        path,
        zxid: type === "info" ? "unknown" : zxid,
        isSequential: String(mode).includes("sequential"),
        mayVanish: mode !== "persistent" && mode !== "persistent-sequential",
      };
    }
  }
}

/** The operations of a multi, or else the write itself. */
function partsOf(value: Json): readonly Json[] {
  const { operations } = fieldsOf(value);
  return Array.isArray(operations) ? operations : [value];
}
