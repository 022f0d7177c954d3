import {
  describeBounds,
  describeKind,
  detailsOf,
  findingOf,
  pathLines,
  withoutBounds,
  type Counterexample,
} from "../../../checkers/exploration/index.ts";
import { worst, type Verdict } from "../../../checkers/verdict.ts";
import { isMeasuring, plural, type Model, type ModelDefinition } from "../../../model/index.ts";
import { briefVerdictLines, marked, namesLine } from "../../terminal/brief-verdicts.ts";
import {
  commandLines,
  commandOf,
  fileLine,
  shortPath,
  type Story,
  wrap,
  wrapList,
} from "../../terminal/story.ts";
import type { ShownExploration } from "./histories.ts";
import { joinSteps } from "./joined-steps.ts";
import { type DefectChoice, defectLines } from "./known-defects.ts";
import { counterexamplesOf, linesOf, pathHeading, type ShownDetails, whyLines } from "./text.ts";

/** An exploration, and all that is needed to tell it. */
export interface ToldExploration {
  readonly definition: ModelDefinition;
  readonly model: Model<unknown>;
  readonly explored: ShownExploration;
  readonly shown: ShownDetails;
  /** True if the user asked for changes or watched values, and so wants every step. */
  readonly wantsValues: boolean;
  /** Lines about the files that were written. */
  readonly written: readonly string[];
  /** Where it is kept. */
  readonly directory: string | null;
  /** The arguments after `zabcheck explore`. */
  readonly words: readonly string[];
  /** For the model `zookeeper`. */
  readonly choice: DefectChoice | undefined;
}

/** A path with gaps is hard to follow, so it is shown whole up to this many steps. Of a longer one, the last few are shown. */
const stepsMax = 20;
const lastSteps = 14;

/** What an exploration tells at its end. */
export function explorationStory(told: ToldExploration): Story {
  const { explored, shown, written, directory, words, choice } = told;
  const { result } = explored;
  const { counterexample, distinct, seconds, ending } = result;
  const states = `${ending === "complete" ? "all " : ""}${plural(distinct, "state")} in ${seconds.toFixed(1)} s`;
  const next =
    counterexample === null
      ? commandOf("explore", words[0]!, "--help")
      : directory === null
        ? commandOf("explore", ...words.filter((word) => word !== "--verbose" && word !== "-v"), "--verbose")
        : commandOf("serve", shortPath(directory), "--open");
  const defects = (isBrief: boolean): readonly string[] =>
    choice === undefined ? [] : defectLines(choice, result, isBrief);
  return {
    brief: () => [...briefLines(told), ...defects(true), ...written],
    full: () => [...linesOf(explored, shown, directory), ...defects(false), ...written],
    outcome: worst(result.verdicts.map(({ verdict }) => verdict)),
    about:
      counterexample === null
        ? `${result.model} within these bounds; explored ${states}`
        : `${describeKind(counterexample)}; ${plural(counterexample.steps.length, "step")}; explored ${states}`,
    next: [
      ...(directory === null ? [] : [fileLine("report", `${directory}/report.html`)]),
      ...commandLines(next),
    ],
  };
}

function briefLines(told: ToldExploration): readonly string[] {
  const { result } = told.explored;
  const { variant, whyOf } = told.shown;
  const paths = counterexamplesOf(result);
  const verdicts = result.verdicts.map((verdict) => briefly(verdict, told));
  // Models that have sentences for their steps need no expressions.
  const why = ({ name }: Verdict): readonly string[] => {
    const path = paths.find(({ property }) => property === name);
    const { step, explanation } = told.model.presentation ?? {};
    if (path === undefined || (step ?? explanation) !== undefined) return [];
    return whyLines(whyOf(path)).flatMap((line) => wrap(`     ${/^ */.exec(line)![0]}`, line, 2));
  };
  return [
    ...wrapList(`${result.model}: `, boundsOf(told)),
    ...(variant === undefined ? [] : wrap(`variant ${result.variant}: `, variant, 2)),
    ...paths.flatMap((path, index) => [
      ...(index === 0 ? [] : [""]),
      ...(paths.length > 1 || path.kind === "witness" ? wrap("", pathHeading(path, result.mode)) : []),
      ...briefPath(path, told),
    ]),
    ...(paths.length === 0 ? coverageLines(told) : []),
    ...[...new Set(result.notJudged.map(({ reason }) => reason))].flatMap((reason) =>
      namesLine(
        "skipped",
        `${reason}: `,
        result.notJudged.filter((each) => each.reason === reason),
      ),
    ),
    ...briefVerdictLines(verdicts, why),
  ];
}

/** The bounds, without the switches that are off as usual. The variant has a line of its own. */
function boundsOf({ definition, explored: { result }, choice }: ToldExploration): string {
  // A bound of 0 limits a pass, but says nothing about a counterexample.
  const off: readonly unknown[] = result.counterexample === null ? [false] : [false, 0, "none"];
  const parameters = Object.entries(result.parameters)
    .filter(([name, value]) => !off.includes(value) || definition.parameters[name]?.default !== value)
    // A sentence at the end says that all other defects are repaired.
    .filter(([name]) => name !== "with" || choice?.chosen === undefined);
  return describeBounds({ ...result, parameters: Object.fromEntries(parameters), variant: null });
}

/** The first line has the bounds, so a verdict need not repeat them. A model may have a sentence for what broke. */
function briefly(verdict: Verdict, { model, explored: { result } }: ToldExploration): Verdict {
  const { name, violation } = verdict;
  const detail = withoutBounds(verdict.detail, result);
  if (verdict.verdict === "unknown" && result.ending === "violation" && detail.endsWith("judges it"))
    return { ...verdict, detail: "not decided; --continue judges them" };
  if (violation === undefined) return { ...verdict, detail };
  const path = counterexamplesOf(result).find(({ property }) => property === name);
  const sentence = path === undefined ? undefined : findingOf(model, path)?.sentence;
  const summary = sentence === undefined || sentence.startsWith(name) ? violation.summary : sentence;
  return {
    ...verdict,
    detail,
    violation: { ...violation, summary: summary.replace(`${name} is broken`, "broken") },
  };
}

/** What the search never met. After a violation that says little, because the search has ended early. */
function coverageLines({ explored: { result }, shown: { measures } }: ToldExploration): readonly string[] {
  const unseen = result.witnesses.filter(({ name, seen }) => !seen && !isMeasuring(measures, name));
  const idle = result.actions.filter(({ generated }) => generated === 0);
  return [
    ...measures.flatMap(({ name, greatest }) => marked("measured", `${name}: ${greatest} at most`)),
    ...namesLine("NOT SEEN", "", unseen),
    ...namesLine("NOT SEEN", "steps: ", idle),
  ];
}

/** A sentence for each step. Of a long path, the first steps are left out. */
function briefPath(path: Counterexample, { model, shown, wantsValues }: ToldExploration): readonly string[] {
  const words = shown.wordsOf(path);
  const sentences = detailsOf(model, path).steps.map(
    ({ explanation }, index) => explanation ?? words[index] ?? null,
  );
  const all = pathLines(path, sentences, { ...shown, isCompact: !wantsValues });
  // The steps of a loop, and those that show a trap, are the point of a path.
  const leading = path.loop?.at ?? Math.min(path.steps.length, path.length - 1);
  const isWhole = wantsValues || path.steps.length <= stepsMax;
  const left = isWhole ? 0 : Math.min(path.steps.length - lastSteps, leading - 1);
  const lineOf = (step: number): number => all.findIndex((line) => line.trimStart().startsWith(`${step}. `));
  const lines =
    left < 2
      ? all
      : [
          ...all.slice(0, lineOf(1)),
          `     ${left} earlier steps; --verbose shows them`,
          ...all.slice(lineOf(left + 1)),
        ];
  return (wantsValues ? lines : joinSteps(lines)).flatMap((line) => {
    const [head] = /^ *(?:[\d-]+\. )?/.exec(line)!;
    return wrap(head, line.slice(head.length), wantsValues ? Infinity : 2);
  });
}
