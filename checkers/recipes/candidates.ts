import { countFrom, nodeName, parentPath, sequenceNumber, type Zxid } from "../../model/index.ts";
import type { ZnodeChange } from "../zookeeper/replay/state.ts";

/** The life of one znode of a candidate, or of a client that waits for a lock, in zxids. */
export interface Candidacy {
  readonly path: string;
  readonly sequence: number;
  readonly createdAt: Zxid;
  /** True if that is its exact zxid. Otherwise only its order among the answered operations is known. */
  readonly exact: boolean;
  /** Infinity while it lives. */
  readonly deletedAt: Zxid;
}

/** The interval in which a candidate was the lowest: from one zxid up to, but not including, another. */
export interface Reign {
  readonly candidacy: Candidacy;
  readonly from: Zxid;
  readonly until: Zxid;
}

/** Every candidate below `parent` that the history created. */
export function candidaciesBelow(
  parent: string,
  changes: ReadonlyMap<string, readonly ZnodeChange[]>,
): Candidacy[] {
  const candidacies: Candidacy[] = [];
  for (const [path, list] of changes) {
    const sequence = sequenceNumber(nodeName(path));
    if (sequence === undefined || parentPath(path) !== parent) continue;
    let created: ZnodeChange | undefined;
    const end = (deletedAt: Zxid): void => {
      if (created === undefined) return;
      candidacies.push({ path, sequence, createdAt: created.zxid, exact: created.exact, deletedAt });
      created = undefined;
    };
    for (const change of list) {
      if (change.type === "created") created = change;
      else if (change.type === "deleted") end(change.zxid);
    }
    end(Infinity);
  }
  return candidacies;
}

/**
 * The lowest candidate for each range of zxids. O(n log n). Numbers grow with zxids (`numbersThatFall` reports exceptions),
 * so the next to reign is the oldest candidate that still exists when its predecessor is gone.
 */
export function reignsOf(candidacies: readonly Candidacy[]): Reign[] {
  const reigns: Reign[] = [];
  let free: Zxid = 0;
  for (const candidacy of inOrderOfBirth(candidacies)) {
    const from = Math.max(free, candidacy.createdAt);
    if (candidacy.deletedAt <= from) continue;
    reigns.push({ candidacy, from, until: candidacy.deletedAt });
    free = candidacy.deletedAt;
  }
  return reigns;
}

/**
 * Candidates whose number is not above all earlier numbers, each with the candidate that had the greatest. Considers only
 * candidates with a known zxid. Numbers restart when the parent is deleted; `endings` has those zxids in order.
 */
export function numbersThatFall(
  candidacies: readonly Candidacy[],
  endings: readonly Zxid[],
): (readonly [later: Candidacy, earlier: Candidacy])[] {
  const found: (readonly [Candidacy, Candidacy])[] = [];
  let greatest: Candidacy | undefined;
  let ended = 0;
  for (const candidacy of inOrderOfBirth(candidacies.filter(({ exact }) => exact))) {
    for (; ended < endings.length && (endings[ended] as Zxid) < candidacy.createdAt; ended++)
      greatest = undefined;
    if (greatest === undefined || countFrom(greatest.sequence, candidacy.sequence) > 0) greatest = candidacy;
    else found.push([candidacy, greatest]);
  }
  return found;
}

function inOrderOfBirth(candidacies: readonly Candidacy[]): Candidacy[] {
  return candidacies.toSorted((a, b) => a.createdAt - b.createdAt || countFrom(b.sequence, a.sequence));
}
