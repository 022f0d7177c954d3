/* If several readings fit a history, each is checked. A verdict stands only if they agree. */
import { AmbiguousHistory } from "../../../../model/errors.ts";
import { downgradeToUnknown } from "../../../verdicts/uncertain.ts";
import { type Verdict, isUntested, outcomeOf } from "../../../verdicts/verdict.ts";
import { isNamedAs } from "./field-names.ts";
import { type Reading, optionsOf } from "./reading.ts";

/** A reading with its verdicts. A caller may add its own fields. */
export interface CheckedReading {
  readonly reading: Reading;
  readonly verdicts: readonly Verdict[];
}

/** The one that stands for all, and how many other readings were checked. */
export type Agreement<Checked> = Checked & { readonly others: number };

type Result = "violated" | "unknown" | "holds" | "not exercised";

function resultOf({ verdicts }: CheckedReading): Result {
  if (verdicts.every(isUntested)) return "not exercised";
  const outcome = outcomeOf(verdicts.filter((verdict) => !isUntested(verdict)));
  return outcome === "known-defect" ? "violated" : outcome;
}

const passes = (checked: CheckedReading): boolean => ["holds", "not exercised"].includes(resultOf(checked));
const isViolated = (checked: CheckedReading): boolean => resultOf(checked) === "violated";

/** The readings that can still matter. The caller adds each result to `checked` before it takes the next. */
export function* readingsToCheck(
  readings: readonly Reading[],
  checked: readonly CheckedReading[],
): Generator<Reading> {
  const withLikelihood = (wanted: string): readonly Reading[] =>
    readings.filter(({ likelihood }) => likelihood === wanted);
  yield* withLikelihood("likely");
  const exercisesNothing = (): boolean => checked.every((each) => resultOf(each) === "not exercised");
  if (checked.some(isViolated) || exercisesNothing()) yield* withLikelihood("weaker");
  if (exercisesNothing()) yield* withLikelihood("unlikely");
}

/** Checks a history under each reading that can matter. Throws like `agreementOf`. */
export function checkReadings<Checked extends CheckedReading>(
  readings: readonly Reading[],
  check: (reading: Reading) => Checked,
): Agreement<Checked> {
  const checked: Checked[] = [];
  for (const reading of readingsToCheck(readings, checked)) checked.push(check(reading));
  return agreementOf(checked);
}

const unclearSuccession =
  "this is a violation, unless a new process continues another client than its number suggests; name the owners";

/** Throws InputError, with the options that choose, if one reading is violated and another is not. */
export function agreementOf<Checked extends CheckedReading>(all: readonly Checked[]): Agreement<Checked> {
  // No option tells these apart, so their disagreement is no mistake of the user's.
  const alike = [...Map.groupBy(all, ({ reading }) => optionsOf(reading).join(" ")).values()];
  // Several clients may share a node, so a pass with such owners says little.
  const holding = alike
    .filter(([first]) => !isNamedAs("circumstance", first!.reading.owner ?? ""))
    .filter((group) => group.every((each) => resultOf(each) === "holds"));
  const holdsWithOtherOwners = ({ reading }: Checked): boolean =>
    holding.some(([other]) => other!.reading.key === reading.key && other!.reading.owner !== reading.owner);
  const checked = alike.map((group) => {
    const [violated, passing] = [group.find(isViolated), group.find(passes)];
    // Owners that the calls name are better evidence than the numbers of the processes.
    if (violated && passing)
      return holdsWithOtherOwners(violated) ? passing : doubted(violated, unclearSuccession);
    return violated ?? group.find((each) => !passes(each)) ?? group[0]!;
  });

  const [violated, passing] = [checked.find(isViolated), checked.find(passes)];
  if (violated !== undefined && passing !== undefined) throw disagreement(violated, passing);
  const others = checked.length - 1;
  const likely = checked.filter(({ reading }) => reading.likelihood !== "unlikely");
  const undecided = likely.find((each) => resultOf(each) === "unknown");
  if (violated !== undefined && undecided !== undefined)
    return {
      ...doubted(
        violated,
        `this is a violation with ${differences(violated, undecided)}, but not for certain with ${differences(undecided, violated)}`,
      ),
      others,
    };
  return {
    ...(violated ?? undecided ?? likely.find((each) => resultOf(each) === "holds") ?? likely[0]!),
    others,
  };
}

function doubted<Checked extends CheckedReading>(checked: Checked, why: string): Checked {
  return { ...checked, verdicts: checked.verdicts.map((verdict) => downgradeToUnknown(verdict, why)) };
}

/** The options of the first that the second lacks. */
function differences(one: CheckedReading, other: CheckedReading): string {
  const ofOther = optionsOf(other.reading);
  return optionsOf(one.reading)
    .filter((option) => !ofOther.includes(option))
    .join(" ");
}

function disagreement(violated: CheckedReading, passing: CheckedReading): AmbiguousHistory {
  const other = resultOf(passing) === "holds" ? "holds" : "exercises nothing";
  return new AmbiguousHistory(
    `the verdict depends on what the values mean: it is violated with ${differences(violated, passing)}, and ${other} with ${differences(passing, violated)}`,
    "add the options that are true of your history; docs/histories.md explains them",
  );
}
