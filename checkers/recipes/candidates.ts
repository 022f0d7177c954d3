import { countFrom, nodeName, parentPath, sequenceNumber, type Zxid } from "../../model/index.ts";
import type { ZnodeChange } from "../zookeeper/replay/state.ts";

/** The creation of one znode of a candidate. */
export interface Candidacy {
  readonly path: string;
  readonly sequence: number;
  readonly createdAt: Zxid;
  /** True if that is its exact zxid. Otherwise only its order among the answered operations is known. */
  readonly isZxidExact: boolean;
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
    for (const { type, zxid, isZxidExact } of list)
      if (type === "created") candidacies.push({ path, sequence, createdAt: zxid, isZxidExact });
  }
  return candidacies;
}

/**
 * Candidates whose number is not above all earlier numbers, each with the candidate that had the greatest.
 * Considers only candidates with a known zxid. Numbers restart when the parent is deleted; `endings` has
 * those zxids in order.
 */
export function findDecreasingNumbers(
  candidacies: readonly Candidacy[],
  endings: readonly Zxid[],
): (readonly [later: Candidacy, earlier: Candidacy])[] {
  const found: (readonly [Candidacy, Candidacy])[] = [];
  let greatest: Candidacy | undefined;
  let ended = 0;
  for (const candidacy of sortByCreation(candidacies.filter(({ isZxidExact }) => isZxidExact))) {
    for (; ended < endings.length && (endings[ended] as Zxid) < candidacy.createdAt; ended++)
      greatest = undefined;
    if (greatest === undefined || countFrom(greatest.sequence, candidacy.sequence) > 0) greatest = candidacy;
    else found.push([candidacy, greatest]);
  }
  return found;
}

function sortByCreation(candidacies: readonly Candidacy[]): Candidacy[] {
  return candidacies.toSorted((a, b) => a.createdAt - b.createdAt || countFrom(b.sequence, a.sequence));
}
