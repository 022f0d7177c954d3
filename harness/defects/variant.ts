import { omitUndefined } from "../../checkers/support/collections.ts";
import { type Reproduction, isRecord } from "../../model/index.ts";

/*
 * A reproduction has two sides that differ in one choice, such as a release with the defect and one with the
 * fix. It may also mark steps or options as decisive. Its control run leaves those out, to show that the
 * symptom depends on them.
 */

/** A reproduction's steps and options, with or without those that are decisive. */
export interface Variant extends Pick<Reproduction, "compares" | "run"> {
  readonly steps?: readonly string[] | "from the model";
}

/** The run that shows the defect, or its control run. */
export function variantOf(
  { compares, run, application, decisiveOptions, steps }: Reproduction,
  { isControl = false }: { readonly isControl?: boolean } = {},
): Variant {
  const applicationOptions = application === undefined ? {} : { workload: "app", application };
  const commonOptions = { ...run, ...applicationOptions };
  return omitUndefined({
    compares,
    run: isControl ? commonOptions : { ...commonOptions, ...decisiveOptions },
    steps: stepsOfVariant(steps, isControl),
  });
}

function stepsOfVariant(steps: Reproduction["steps"], isControl: boolean): Variant["steps"] {
  if (steps === undefined || steps === "from the model") return steps;
  return steps.flatMap((step) => {
    if (typeof step === "string") return [step];
    // A control run replaces the decisive steps with those in `otherwise`, or simply skips them.
    return isControl ? (step.otherwise ?? []) : step.decisive;
  });
}

/** What the control run lacks: "the step 'reset A'". Undefined if the reproduction has no control run. */
export function describeDecisive({ steps, decisiveOptions = {} }: Reproduction): string | undefined {
  // A plain step is a string, and a group of decisive steps is an object.
  const listed = steps === undefined || steps === "from the model" ? [] : steps;
  const firstGroup = listed.find((step) => typeof step !== "string");
  if (firstGroup !== undefined) return `the step '${firstGroup.decisive[0]}'`;

  // Otherwise an option is decisive. Its value is an object of settings, a list of flags, or a single value.
  const [value] = Object.values(decisiveOptions);
  if (value === undefined) return undefined;
  return isRecord(value)
    ? `the setting ${Object.keys(value).join(", ")}`
    : [value].flat().map(String).join(" ");
}
