import {
  explore,
  withDefects,
  type Counterexample,
  type ExplorationResult,
} from "../../../checkers/exploration/index.ts";
import type { Parameters } from "../../../model/index.ts";
import { zookeeperModel } from "../../../model/zookeeper/index.ts";
import { translate, type TranslatedSchedule } from "./translation.ts";

/** The parameters of `zookeeper` whose steps stock servers can almost always take. */
const performable: readonly string[] = [
  "release",
  "with",
  "without",
  "transactions",
  "epochs",
  "crashes",
  "departures",
  "committedLog",
];

/** Some paths meet an obstacle even without those steps, so several seeds are tried. */
const seedsMax = 4;
const walksMax = 20_000;
/** How long `withDefects` may take to find out which known defects a path needs. */
const attributionMs = 10_000;

/**
 * Finds a schedule for the defect that random walks have found, if their own path cannot be translated. Walks
 * with all faults often take a snapshot or fail a disk where a lost connection would do. So this function
 * walks again with only the simplest faults. Undefined if that does not lead to the same defect.
 */
export async function scheduleNear(
  { parameters: all, walks }: Pick<ExplorationResult, "parameters" | "walks">,
  original: Counterexample,
): Promise<TranslatedSchedule | undefined> {
  // The parameters that are left out get their defaults.
  const parameters: Parameters = Object.fromEntries(
    Object.entries(all).filter(([name]) => performable.includes(name)),
  );
  for (let tried = 0; tried < seedsMax; tried++) {
    const seed = (walks?.seed ?? 0) + tried;
    const found = await explore(zookeeperModel, {
      parameters,
      mode: "simulation",
      symmetry: true,
      seed,
      walksMax,
    });
    if (found.counterexample === null) return undefined;
    // This adds `issues` to the counterexample.
    const { result } = await withDefects(zookeeperModel, found, { timeMs: attributionMs });
    const simpler = result.counterexample!;
    const translation = translate(found.parameters, simpler);
    if (showsSameDefect(original, simpler) && "steps" in translation) return translation;
  }
  return undefined;
}

/**
 * `issues` are the known defects that a path needs. Both paths must share one of them. If the original needs
 * none, the other must need none either, and must violate the same property.
 */
function showsSameDefect({ issues = [], property }: Counterexample, other: Counterexample): boolean {
  if (other.issues === undefined) return false;
  if (issues.length === 0) return other.issues.length === 0 && other.property === property;
  return other.issues.some((issue) => issues.includes(issue));
}
