import type { Json } from "../model/index.ts";
import type { Verdict } from "./verdict.ts";

const root = "acknowledged-writes";

/**
 * Marks the violations that a lost write explains: those whose evidence is the lost write itself. A check that found more
 * than it shows must mark its own verdict, because only it knows whether all of it has this cause.
 */
export function withSameCauses(verdicts: readonly Verdict[]): readonly Verdict[] {
  const lost = new Set(verdicts.flatMap((verdict) => (verdict.name === root ? eventsOf(verdict) : [])));
  if (lost.size === 0) return verdicts;
  return verdicts.map((verdict) => {
    const { name, violation, counts, sameCauseAs } = verdict;
    if (name === root || violation === undefined || sameCauseAs !== undefined) return verdict;
    const isOnlyOne = (counts?.["violations"] ?? 1) === 1;
    const isAboutLost = violation.events.some(({ index }) => lost.has(index));
    return isOnlyOne && isAboutLost ? { ...verdict, sameCauseAs: root } : verdict;
  });
}

/** The events of the lost writes: their requests and acknowledgements. */
function eventsOf({ verdict, evidence }: Verdict): readonly number[] {
  if (verdict !== "violated" || !Array.isArray(evidence)) return [];
  return (evidence as readonly { readonly [name: string]: Json }[]).flatMap(({ events }) =>
    Array.isArray(events) ? (events as readonly number[]) : [],
  );
}

/** A verdict, and the violations that have it as their cause. */
export interface VerdictGroup {
  readonly root: Verdict;
  readonly caused: readonly Verdict[];
}

/** Verdicts as people read them, in their order: one group for each cause, and apart from them those that nothing tested. */
export function groupByCause(verdicts: readonly Verdict[]): {
  readonly groups: readonly VerdictGroup[];
  readonly untested: readonly Verdict[];
} {
  const untested = verdicts.filter(({ vacuous, verdict }) => vacuous === true && verdict === "holds");
  const tested = verdicts.filter((verdict) => !untested.includes(verdict));
  const causeOf = ({ sameCauseAs }: Verdict): Verdict | undefined =>
    tested.find(({ name }) => name === sameCauseAs);
  const groups = tested
    .filter((verdict) => causeOf(verdict) === undefined)
    .map((verdict) => ({ root: verdict, caused: tested.filter((each) => causeOf(each) === verdict) }));
  return { groups, untested };
}
