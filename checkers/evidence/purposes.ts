import { checkRows } from "../verdicts/checks/index.ts";
import { zookeeperChecks } from "../verdicts/checks/zookeeper.ts";
import { type Verdict, isUntested } from "../verdicts/verdict.ts";

/** Some checks, of which a pass must have exercised at least one. */
export interface Purpose {
  readonly checks: readonly string[];
  /** What to change otherwise. By default, what the first check advises for a run. */
  readonly advice?: string;
}

/** For input that exists to test ZooKeeper's responses. */
export function zookeeperPurpose(advice?: string): Purpose {
  return { checks: Object.keys(zookeeperChecks), ...(advice !== undefined && { advice }) };
}

const usualAdvice = "increase --time or --rate";

/**
 * Makes the first check of each purpose `unknown` if none of them was exercised. A new violation needs no
 * such proof that the test could fail, and says more without it.
 */
export function requireExercised(
  verdicts: readonly Verdict[],
  purposes: readonly Purpose[],
): readonly Verdict[] {
  const isNewViolation = ({ verdict, causedBy, isUnchecked }: Verdict): boolean =>
    verdict === "violated" && causedBy === undefined && isUnchecked !== true;
  if (verdicts.some(isNewViolation)) return verdicts;

  const adviceFor = new Map<Verdict, string>();
  for (const { checks, advice } of purposes) {
    const members = checks.flatMap((check) => verdicts.filter(({ name }) => name === check));
    const [first] = members;
    if (first !== undefined && members.every(isUntested))
      adviceFor.set(first, advice ?? checkRows.get(first.name)?.advice ?? usualAdvice);
  }
  return verdicts.map((verdict) => {
    const advice = adviceFor.get(verdict);
    if (advice === undefined) return verdict;
    return { ...verdict, verdict: "unknown", detail: `not exercised: ${verdict.detail}; ${advice}` };
  });
}
