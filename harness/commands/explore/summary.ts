import {
  describeBounds,
  describeEffort,
  describeKind,
  detailsOf,
  pathRows,
  type Counterexample,
  type ExplorationResult,
} from "../../../checkers/models/index.ts";
import type { Incident } from "../../../checkers/verdicts/incidents/index.ts";
import { type Outcome, type Verdict, isUntested, outcomeOf } from "../../../checkers/verdicts/verdict.ts";
import { isMeasuring, plural, type Model, type ModelDefinition } from "../../../model/index.ts";
import { describeSmallerBounds, endedEarly, isWithinSmallerBounds } from "../../../results/text/index.ts";
import { briefVerdictLines } from "../../io/terminal/brief-verdicts.ts";
import { marked, namesLine } from "../../io/terminal/marked-lines.ts";
import {
  commandLines,
  commandOf,
  fileLine,
  shortPath,
  type TerminalSummary,
  wrap,
  wrapList,
  paragraph,
} from "../../io/terminal/summary.ts";
import { briefDefectLines, defectLines } from "./defect-lines.ts";
import type { ShownExploration } from "./histories.ts";
import { joinSteps } from "./joined-steps.ts";
import type { DefectChoice } from "./known-defects.ts";
import { labelSteps } from "./step-labels.ts";
import { counterexamplesOf, linesOf, pathHeading, searchLines, type ShownDetails, whyLines } from "./text.ts";

/** Longer remarks are cut, so that the summary fits on a screen. */
const remarkLinesMax = 2;

/** An exploration, with everything that its terminal summary needs. */
export interface ExplorationView {
  readonly definition: ModelDefinition;
  readonly model: Model<unknown>;
  readonly explored: ShownExploration;
  readonly shown: ShownDetails;
  /** True if the user asked for changes or watched values. */
  readonly wantsValues: boolean;
  /** Lines about the files that were written. */
  readonly writtenFileLines: readonly string[];
  /** Where it is kept. */
  readonly directory: string | null;
  /** The arguments after `zabcheck explore`. */
  readonly commandArguments: readonly string[];
  /** For the model `zookeeper`. */
  readonly choice: DefectChoice | undefined;
}

/** What an exploration prints at its end. */
export function explorationTerminalSummary(view: ExplorationView): TerminalSummary {
  const { explored, shown, writtenFileLines, directory, choice } = view;
  const { result } = explored;
  const outcome = outcomeOf(result.verdicts);
  const briefDefects = choice === undefined ? [] : briefDefectLines(choice, result);
  const allDefects = choice === undefined ? [] : defectLines(choice, result);
  const reportLines = directory === null ? [] : [fileLine("report", `${directory}/report.html`)];
  return {
    brief: () => [...briefLines(view), ...briefDefects, ...writtenFileLines],
    full: () => [
      ...linesOf(explored, shown, directory),
      ...departureLines(view),
      ...allDefects,
      ...writtenFileLines,
    ],
    outcome,
    about: describeOutcome(result, outcome),
    next: [...reportLines, ...commandLines(nextCommand(view))],
  };
}

function describeOutcome(result: ExplorationResult, outcome: Outcome): string {
  const { counterexample, ending } = result;
  const effort = describeEffort(result);
  if (counterexample !== null)
    return `${describeKind(counterexample)}; ${plural(counterexample.steps.length, "step")}; ${effort}`;

  const isHarmless = result.variant !== null && outcome === "holds";
  const which = result.notChecked.length === 0 ? "property" : "checked property";
  const subject = isHarmless ? `the variant ${result.variant} departs, and breaks no ${which}` : result.model;
  const end = ending === "interrupted" ? `; ${endedEarly}` : "";
  return `${subject} within these bounds${describeSmallerBounds(result.verdicts)}; ${effort}${end}`;
}

function nextCommand({ explored, directory, commandArguments }: ExplorationView): string {
  if (explored.result.counterexample === null) return commandOf("explore", commandArguments[0]!, "--help");
  if (directory !== null) return commandOf("serve", shortPath(directory), "--open");
  return commandOf(
    "explore",
    ...commandArguments.filter((word) => word !== "--verbose" && word !== "-v"),
    "--verbose",
  );
}

/**
 * The summary without `--verbose`. It has these parts, in this order:
 *
 *     MODEL: its bounds
 *     variant NAME: what it changes      only with a variant
 *     the steps of each counterexample   or, without any, the variant's departure and what was never reached
 *     the properties that were skipped
 *     the verdicts
 */
function briefLines(view: ExplorationView): readonly string[] {
  const { result } = view.explored;
  const { variant } = view.shown;
  const paths = counterexamplesOf(result);

  // A pass holds only within its bounds, so all of them are shown. A counterexample is valid whatever the
  // bounds were, so they are cut to one line.
  const head = `${result.model}: `;
  const bounds = boundsOf(view);
  const lines = paths.length === 0 ? [...wrapList(head, bounds)] : [...wrap(head, bounds, { linesMax: 1 })];
  if (variant !== undefined)
    lines.push(...wrap(`variant ${result.variant}: `, variant, { linesMax: remarkLinesMax }));

  for (const [index, path] of paths.entries()) {
    if (index > 0) lines.push("");
    if (paths.length > 1 || path.kind === "witness") lines.push(...paragraph(pathHeading(path, result)));
    for (const line of briefPath(path, view)) lines.push(line);
  }
  if (paths.length === 0) lines.push(...departureLines(view), ...coverageLines(view));
  return [...lines, ...skippedLines(result), ...verdictLines(view)];
}

function departureLines(view: ExplorationView): readonly string[] {
  const { departure, result } = view.explored;
  if (departure === undefined) return [];
  const { model, path } = departure;
  return briefPath(path, { ...view, model, shown: { ...view.shown, ...labelSteps(model, result) } });
}

function skippedLines({ notChecked }: ExplorationResult): readonly string[] {
  const propertiesByReason = Map.groupBy(notChecked, ({ reason }) => reason);
  return [...propertiesByReason].flatMap(([reason, properties]) =>
    namesLine("skipped", `${reason}: `, properties),
  );
}

function verdictLines(view: ExplorationView): readonly string[] {
  const { result } = view.explored;
  const verdicts = result.verdicts.map(shortenVerdict);
  const violatedVerdicts = verdicts.filter(({ verdict }) => verdict === "violated");
  if (violatedVerdicts.length === 0) {
    // A list of several verdicts may only count some of them, or leave out their reasons.
    const own = verdicts.filter(({ name }) => view.explored.own?.includes(name));
    const smaller = verdicts.filter((verdict) => isWithinSmallerBounds(verdict) && !own.includes(verdict));
    const others = verdicts.filter((verdict) => !own.includes(verdict) && !smaller.includes(verdict));
    const lists = [
      ...own.map((verdict) => [verdict]),
      ...Map.groupBy(smaller, ({ detail }) => detail).values(),
      others,
    ];
    return lists.flatMap((list) => briefVerdictLines(list));
  }

  const explain = ({ title }: Incident): readonly string[] => expressionLines(title, view);
  return [...othersLine(verdicts, result), ...briefVerdictLines(violatedVerdicts, explain)];
}

/** Shows why a property's expression is false, unless the model explains its steps in sentences. */
function expressionLines(name: string, { model, explored, shown }: ExplorationView): readonly string[] {
  const path = counterexamplesOf(explored.result).find(({ property }) => property === name);
  const { step, explanation } = model.presentation ?? {};
  const hasSentences = step !== undefined || explanation !== undefined;
  if (path === undefined || hasSentences) return [];
  return whyLines(shown.whyOf(path)).flatMap((line) => {
    const indent = /^ */.exec(line)![0];
    return wrap(`     ${indent}`, line, { linesMax: remarkLinesMax });
  });
}

/** Beside a violation, the other properties are only counted: "3 hold, 1 not exercised, 2 not decided". */
function othersLine(verdicts: readonly Verdict[], { ending }: ExplorationResult): readonly string[] {
  const count = (outcome: Outcome): number => verdicts.filter(({ verdict }) => verdict === outcome).length;
  const untested = verdicts.filter(isUntested);
  // A property that holds only because nothing has exercised it is not counted as holding.
  const holding = count("holds") - untested.filter(({ verdict }) => verdict === "holds").length;
  const undecided = count("unknown");
  const parts: string[] = [];
  if (holding > 0) parts.push(`${holding} ${holding === 1 ? "holds" : "hold"}`);
  if (untested.length > 0) parts.push(`${untested.length} not exercised`);
  if (undecided > 0)
    parts.push(`${undecided} not decided${ending === "violation" ? "; --continue checks them" : ""}`);
  return parts.length === 0 ? [] : marked("others", parts.join(", "));
}

/** The bounds, without the switches that are off as usual. The variant has a line of its own. */
function boundsOf({ definition, explored: { result }, choice }: ExplorationView): string {
  // A bound of 0 limits a pass, but says nothing about a counterexample.
  const offValues: readonly unknown[] = result.counterexample === null ? [false] : [false, 0, "none"];
  const parameters = Object.entries(result.parameters).filter(([name, value]) => {
    const isOffByDefault = offValues.includes(value) && definition.parameters[name]?.default === value;
    // With a chosen defect, `with` lists the fixes of all others. `defectLines` says that more briefly.
    const isShownElsewhere = name === "with" && choice?.chosen !== undefined;
    return !isOffByDefault && !isShownElsewhere;
  });
  return describeBounds({ ...result, parameters: Object.fromEntries(parameters), variant: null });
}

/**
 * The verdict with shorter texts. `verdict.brief` omits the bounds, which the summary's first line already
 * has.
 */
function shortenVerdict(verdict: Verdict): Verdict {
  const { violation } = verdict;
  const detail = verdict.brief ?? verdict.detail;
  if (violation === undefined) return { ...verdict, detail };
  const summary = verdict.brief ?? violation.summary;
  const shortened = { ...verdict, detail, violation: { ...violation, summary } };

  // The description of a known defect takes the place of the property's meaning.
  const hasKnownDefect = (verdict.issues ?? []).length > 0;
  if (hasKnownDefect) delete shortened.meaning;
  return shortened;
}

/**
 * The measures, and the witnesses and actions that the search never met. They are printed only without a
 * counterexample, because a search that ends early has missed much.
 */
function coverageLines({ explored: { result }, shown: { measures } }: ExplorationView): readonly string[] {
  const unseen = result.witnesses.filter(({ name, seen }) => !seen && !isMeasuring(measures, name));
  const idle = result.actions.filter(({ generated }) => generated === 0);
  return [
    ...searchLines(result),
    ...measures.flatMap(({ name, greatest }) => marked("measured", `${name}: ${greatest} at most`)),
    ...namesLine("coverage", "not exercised: ", unseen),
    ...namesLine("coverage", "actions never enabled: ", idle),
  ];
}

/** A sentence for each step. None is left out: a shortest path needs every one of them. */
function briefPath(path: Counterexample, { model, shown, wantsValues }: ExplorationView): readonly string[] {
  const words = shown.wordsOf(path);
  const details = detailsOf(model, path);
  // A step has the model's full explanation, or else a short phrase. With neither, its changes are shown.
  const sentences = details.steps.map(({ explanation }, index) => explanation ?? words[index] ?? null);
  const rows = pathRows(path, sentences, { ...shown, isCompact: !wantsValues }, shown.departureOf(path));

  // `joinSteps` joins consecutive steps of one actor, so a step without an actor gets its own line.
  const actorOf = (stepNumber: number): string | undefined => {
    const index = stepNumber - 1;
    const hasExplanation = details.steps[index]?.explanation !== null;
    const showsChanges = wantsValues || sentences[index] === null;
    if (hasExplanation || showsChanges) return undefined;
    // The first parameter of a step is taken as its actor.
    return JSON.stringify(path.steps[index]!.parameters[0]);
  };

  // The changes that stand in for a missing sentence can fill a screen, so they are cut unless asked for.
  const hasUnwantedChanges = !wantsValues && sentences.includes(null);
  const linesMax = hasUnwantedChanges ? remarkLinesMax : Infinity;
  return joinSteps(rows, actorOf).flatMap(([head, text]) => wrap(head, text, { linesMax }));
}
