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

/**
 * Finds a schedule for the defect that random walks have found, if their own path has none. Walks with all
 * faults often take a snapshot or fail a disk where a lost connection would do. So this walks again with only
 * the simplest faults. Undefined if that does not lead to the same defect.
 */
export async function scheduleNear(
  { parameters: all, walks }: Pick<ExplorationResult, "parameters" | "walks">,
  { issues = [], property }: Counterexample,
): Promise<TranslatedSchedule | undefined> {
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
    const other = (await withDefects(zookeeperModel, found, { timeMs: 10_000 })).result.counterexample!;
    const isSame =
      issues.length === 0
        ? other.issues?.length === 0 && other.property === property
        : other.issues?.some((issue) => issues.includes(issue));
    const translation = translate(found.parameters, other);
    if (isSame === true && "steps" in translation) return translation;
  }
  return undefined;
}
