/*
 * One search cannot afford large bounds, single steps and histories together. So a model can ask for further
 * searches (`ModelDefinition.furtherSearches`). A property holds only if it holds in each search that has it.
 */
import {
  inPhase,
  noProperty,
  undecided,
  type ExplorationOptions,
  type ExplorationResult,
  type SearchSummary,
} from "../../../checkers/models/index.ts";
import { omitUndefined } from "../../../checkers/support/collections.ts";
import { isUntested, type Verdict } from "../../../checkers/verdicts/verdict.ts";
import type { ModelDefinition } from "../../../model/index.ts";
import type { ShownExploration } from "./histories.ts";
import {
  combineVerdicts,
  graphNamesIn,
  namesIn,
  optionsOf,
  whyStopped,
  type MadeSearch,
  type RunSearch,
  type Search,
} from "./searches.ts";
import { isAbandoned, whatMustFit, withPostponed } from "./smaller-bounds.ts";

/**
 * Runs the searches within one deadline. The first one with a counterexample is the result, so its
 * parameters may differ from those that the user gave. Otherwise the verdicts and the coverage are combined.
 * If it `continues`, the later searches add their verdicts to that result, but not their paths.
 */
export async function searchAll(
  definition: ModelDefinition,
  searches: readonly Search[],
  options: ExplorationOptions,
  run: RunSearch,
  continues: boolean = false,
): Promise<ShownExploration> {
  const [first, ...further] = searches as readonly [Search, ...Search[]];
  const main = await run(first.model, {
    ...options,
    ...(first.parameters && { parameters: first.parameters }),
  });
  const { ending, mode } = main.result;
  if (ending !== "complete" || mode !== "breadth-first") {
    const isCut = mode === "breadth-first" && whyStopped(options) === ending && further.length > 0;
    return isCut ? { ...main, result: { ...main.result, skippedSearches: further.length } } : main;
  }

  const made = [...(await withPostponed(definition, { model: first.model, explored: main }, options, run))];
  const broken = (): MadeSearch | undefined =>
    made.find(({ explored }) => explored.result.counterexample !== null);
  const skipped = [...further];
  while (skipped.length > 0 && whyStopped(options) === undefined && (continues || broken() === undefined)) {
    const phase = inPhase(`search ${searches.length - skipped.length + 1} of ${searches.length}`, options);
    const search = skipped.shift()!;
    const explored = await run(search.model, {
      ...optionsOf(search, phase),
      ...(search.isLivenessOnly && { graphMustFit: whatMustFit(main.result) }),
    });
    made.push(...(await withPostponed(definition, withWhatCounts(search, explored), phase, run)));
  }

  const shown = (broken() ?? made[0]!).explored;
  if (broken() !== undefined && !continues) return shown;
  return further.length === 0 && made.length === 1
    ? shown
    : { ...shown, result: combine(shown.result, made, skipped, options) };
}

function withWhatCounts({ model, isSafetyOnly }: Search, explored: ShownExploration): MadeSearch {
  const { result } = explored;
  // What only this search leaves out, the user has not switched off.
  const notChecked = isSafetyOnly === true ? [] : result.notChecked;
  const verdicts = isAbandoned({ model, explored })
    ? result.verdicts.filter(({ name }) => result.postponed?.includes(name))
    : result.verdicts;
  return { model, explored: { ...explored, result: { ...result, verdicts, notChecked } } };
}

function summaryOf({ model, explored: { result } }: MadeSearch): SearchSummary {
  const { parameters, ending, distinct, verdicts, reduction = model.reduction } = result;
  const histories = verdicts.find(({ counts }) => counts !== undefined)?.counts?.["histories"];
  return omitUndefined({ parameters, ending, distinct, reduction, histories });
}

function combine(
  main: ExplorationResult,
  made: readonly MadeSearch[],
  skipped: readonly Search[],
  options: ExplorationOptions,
): ExplorationResult {
  const all = made.map(({ explored }) => explored.result);
  const byName = <T extends { readonly name: string }>(items: readonly T[]) => [
    ...Map.groupBy(items, ({ name }) => name).values(),
  ];
  const searches = made.filter((each) => !isAbandoned(each)).map(summaryOf);
  const cut = searches.find(({ ending }) => ending !== "complete")?.ending;
  const ending = (skipped.length > 0 ? whyStopped(options) : cut) ?? "complete";
  const unfinished = [
    ...skipped.flatMap(checkedIn),
    ...all
      .filter((result) => result.ending === ending)
      .flatMap(({ verdicts }) => verdicts.map(({ name }) => name)),
  ];
  const verdicts = byName(
    all.flatMap((result) => result.verdicts.filter(({ name }) => name !== noProperty)),
  ).map((group) =>
    (ending === "interrupted" || ending === "time") && unfinished.includes(group[0]!.name)
      ? unfinishedVerdict(group, ending)
      : combineVerdicts(group),
  );
  const witnesses = main.witnesses.map((witness) => ({
    ...witness,
    seen: all.some((result) => result.witnesses.some(({ name, seen }) => name === witness.name && seen)),
  }));
  return {
    ...main,
    ending,
    verdicts: verdicts.length === 0 ? main.verdicts : verdicts,
    notChecked: byName(all.flatMap((result) => result.notChecked)).map(([first]) => first!),
    witnesses,
    searches,
    ...(skipped.length > 0 && { skippedSearches: skipped.length }),
  };
}

function checkedIn({ model, isSafetyOnly }: Search): readonly string[] {
  return namesIn(model).filter((name) => isSafetyOnly !== true || !graphNamesIn(model).includes(name));
}

const stops = {
  interrupted: "a signal stopped zabcheck before its other searches had finished",
  time: "the time ran out before its other searches had finished; raise --time",
};

/** For a property that an unfinished search has: says what the finished ones have shown. */
function unfinishedVerdict(verdicts: readonly Verdict[], ending: keyof typeof stops): Verdict {
  const combined = combineVerdicts(verdicts);
  const passed = verdicts.filter(({ verdict }) => verdict === "holds");
  if (combined.verdict === "violated" || passed.length === 0) return combined;
  const { name, meaning, brief, detail } = passed.find((verdict) => !isUntested(verdict)) ?? passed[0]!;
  return { name, ...omitUndefined({ meaning }), ...undecided(`${brief ?? detail}; but ${stops[ending]}`) };
}
