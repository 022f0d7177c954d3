import { basename } from "node:path";
import { explore } from "../../checkers/exploration/index.ts";
import { omitUndefined } from "../../checkers/omit-undefined.ts";
import type { ProgressListener } from "../../clusters/index.ts";
import {
  type Defect,
  InputError,
  type JsonObject,
  OperationError,
  type Reproduction,
  type ServerDefect,
  assert,
  defects,
  fieldsOf,
  isRecord,
  isServerDefect,
  serverDefects,
  shortId,
} from "../../model/index.ts";
import { parametersOfExploration, zookeeperModel } from "../../model/zookeeper/index.ts";
import type { ModelPicture } from "../../results/index.ts";
import { formatStep } from "../faults/step-text.ts";
import type { RunOptions } from "../run/spec.ts";
import { hintOfNames } from "../terminal/names.ts";
import type { Progress } from "../terminal/progress.ts";
import { javaApplication, libraryPrograms } from "./libraries.ts";
import { modelPicture } from "./translation/model-picture.ts";
import { translate } from "./translation/translation.ts";

/*
 * Turns the reproductions in the defects' records into runs.
 *
 * A reproduction has two sides that differ in one choice, such as a release with the defect and one with the
 * fix. It may also mark steps or options as decisive. Its control run leaves those out, to show that the
 * symptom depends on them.
 */

/** One way to show a defect. */
export interface NamedReproduction {
  /** As in `zabcheck reproduce 4394-loss`. */
  readonly name: string;
  readonly defect: Defect;
  readonly reproduction: Reproduction;
}

const otherProductsDefects = defects.filter((defect) => !isServerDefect(defect));

/** All reproductions. Those of ZooKeeper's servers come first. */
export const reproductions: readonly NamedReproduction[] = [
  ...serverDefects,
  ...otherProductsDefects,
].flatMap(reproductionsOf);

function reproductionsOf(defect: Defect): readonly NamedReproduction[] {
  return (defect.reproductions ?? []).map((reproduction) => {
    const suffix = reproduction.name === undefined ? "" : `-${reproduction.name}`;
    return { name: shortId(defect.id) + suffix, defect, reproduction };
  });
}

/** Throws InputError for an unknown name, and for a defect that has no reproduction. */
export function findReproduction(name: string): NamedReproduction {
  const isNamed = (each: string): boolean => shortId(each).toLowerCase() === shortId(name).toLowerCase();
  const reproduction = reproductions.find((reproduction) => isNamed(reproduction.name));
  if (reproduction !== undefined) return reproduction;
  const defect = serverDefects.find(({ id }) => isNamed(id));
  const names = reproductions.map((reproduction) => reproduction.name);
  if (defect === undefined)
    throw new InputError(`unknown defect '${name}'`, hintOfNames(shortId(name), names));
  throw new InputError(
    `${defect.id} has no reproduction on real servers yet`,
    defect.explorations === undefined
      ? `there are: ${names.join(", ")}`
      : `the model shows it: zabcheck explore zookeeper --defect ${shortId(defect.id)}`,
  );
}

/** One way to show a defect of ZooKeeper's servers. */
export interface ServerReproduction extends NamedReproduction {
  readonly defect: ServerDefect;
}

/** Like `findReproduction`, and also throws InputError for a defect of another product. */
export function findServerReproduction(given: string): ServerReproduction {
  const { name, defect, reproduction } = findReproduction(given);
  if (isServerDefect(defect)) return { name, defect, reproduction };
  throw new InputError(
    `${name} is a defect of ${defect.product}, and not of a build of ZooKeeper`,
    "see: zabcheck defects",
  );
}

/** What `reproduce all` tries: the first reproduction of each harmful defect, open or fixed. */
export const reproductionsForBuilds: readonly ServerReproduction[] = serverDefects
  .filter((defect) => defect.reproductions !== undefined && defect.harmless === undefined)
  .map(({ id }) => findServerReproduction(id));

/** The options of a run that describe a user's own build. */
export type OwnBuild = { readonly [option in "distribution" | "image" | "fixed"]?: string };

/** Undefined if the options name no build. */
export function nameOfBuild({
  image,
  distribution,
}: Pick<RunOptions, "image" | "distribution">): string | undefined {
  return image ?? (distribution === undefined ? undefined : basename(distribution));
}

/**
 * The options of a run in which three stock servers take steps while clients write. The steps end it before
 * its time.
 */
const runWithSteps = { cluster: "docker", time: "3m", sessionTimeout: "10s" } as const;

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
  const controlOptions = { ...run, ...applicationOptions };
  return omitUndefined({
    compares,
    run: isControl ? controlOptions : { ...controlOptions, ...decisiveOptions },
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

/**
 * The run of one side of a reproduction. What `choice` is depends on `compares`: a release of ZooKeeper by
 * default, "name=value" for an option, and otherwise what `libraryPrograms` takes. Throws OperationError if a
 * library cannot be installed.
 */
export async function specOfReproduction(
  { compares, run = {} }: Variant,
  choice: string,
  steps: readonly string[] | undefined,
  onProgress: ProgressListener,
): Promise<{ readonly workload: string; readonly options: JsonObject }> {
  const { workload = "register", options: workloadOptions, application, ...recordOptions } = run;
  const appOptions = application === undefined ? {} : await javaApplication(String(application), onProgress);
  const side = { choice, workload: String(workload), workloadOptions: fieldsOf(workloadOptions) };
  const sideOptions = await optionsOfSide(compares, side, onProgress);
  return {
    workload: side.workload,
    // The options in the defect's record override those of the side.
    options: { ...sideOptions, ...recordOptions, ...appOptions, ...omitUndefined({ schedule: steps }) },
  };
}

interface ChosenSide {
  readonly choice: string;
  readonly workload: string;
  readonly workloadOptions: JsonObject;
}

/** The options of a run that put a side's choice into effect. Their field `options` is for the workload. */
async function optionsOfSide(
  compares: Variant["compares"],
  { choice, workload, workloadOptions }: ChosenSide,
  onProgress: ProgressListener,
): Promise<JsonObject> {
  if (compares === undefined) {
    // The choice is a release. At a low rate, servers are synchronized by DIFF. With 20 keys, clients read a
    // write before it is lost, and rarely overwrite it before the end.
    const keys = workload === "register" ? { keys: 20 } : {};
    return { ...runWithSteps, release: choice, rate: 30, options: { ...keys, ...workloadOptions } };
  }
  if (compares === "option") {
    const [name = "", value = ""] = choice.split("=");
    return { options: { ...workloadOptions, [name]: value } };
  }
  const program = await libraryPrograms[compares](choice, onProgress);
  return { faults: "none", options: workloadOptions, program };
}

/** The steps of a run, and the end of the counterexample if they follow one. */
export interface ReproductionSteps {
  /** Undefined if the reproduction has no steps, and needs only its options. */
  readonly steps: readonly string[] | undefined;
  readonly model?: ModelPicture;
}

/** The steps of a reproduction. Those from the model follow its shortest path to the defect. */
export async function stepsOf(
  { defect, reproduction }: NamedReproduction,
  progress: Progress,
  isControl: boolean = false,
): Promise<ReproductionSteps> {
  const { steps } = variantOf(reproduction, { isControl });
  if (steps !== "from the model") return { steps };

  const [exploration] = isServerDefect(defect) ? (defect.explorations ?? []) : [];
  assert(exploration !== undefined, `an exploration in the record of ${defect.id}`);
  progress.stage(`exploring the servers of ${exploration.release}`);
  const { parameters, counterexample } = await explore(zookeeperModel, {
    parameters: parametersOfExploration(defect.id, exploration),
    symmetry: true,
  });
  progress.done();

  if (counterexample === null) throw untranslatable(defect, "nothing is broken");
  const translation = translate(parameters, counterexample);
  if ("obstacle" in translation) throw untranslatable(defect, translation.obstacle);
  return { steps: translation.steps.map(formatStep), model: modelPicture(parameters, counterexample) };
}

function untranslatable({ id }: Defect, obstacle: string): OperationError {
  return new OperationError("step", `the model does not lead stock servers to ${id}: ${obstacle}`, "");
}
