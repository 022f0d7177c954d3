import { countFrom, nodeName, parentPath, sequenceNumber, type Zxid } from "../../model/index.ts";
import { firstAtLeast } from "../ascending.ts";
import { groupBy } from "../group-by.ts";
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

/** A candidate whose sequence number is not above that of an earlier one. */
interface SequenceDecrease {
  readonly later: Candidacy;
  /** The candidate with the greatest number before `later`. */
  readonly earlier: Candidacy;
}

/**
 * Finds the decreases among the candidates with an exact zxid. The numbers start again when the parent is
 * deleted, so only the candidates of one life of the parent are compared. `parentDeletedAt` is ascending.
 */
export function findDecreasingNumbers(
  candidacies: readonly Candidacy[],
  parentDeletedAt: readonly Zxid[],
): SequenceDecrease[] {
  const exactCandidacies = sortByCreation(candidacies.filter(({ isZxidExact }) => isZxidExact));
  // The number of earlier deletions identifies a life of the parent.
  const lives = groupBy(exactCandidacies, ({ createdAt }) => firstAtLeast(parentDeletedAt, createdAt));
  return [...lives.values()].flatMap(findDecreasesInOneLife);
}

function findDecreasesInOneLife(candidacies: readonly Candidacy[]): SequenceDecrease[] {
  const decreases: SequenceDecrease[] = [];
  let greatest: Candidacy | undefined;
  for (const candidacy of candidacies) {
    // Sequence numbers wrap around, so `countFrom` compares them.
    if (greatest === undefined || countFrom(greatest.sequence, candidacy.sequence) > 0) greatest = candidacy;
    else decreases.push({ later: candidacy, earlier: greatest });
  }
  return decreases;
}

function sortByCreation(candidacies: readonly Candidacy[]): Candidacy[] {
  return candidacies.toSorted((a, b) => a.createdAt - b.createdAt || countFrom(b.sequence, a.sequence));
}
