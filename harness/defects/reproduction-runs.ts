import { explore } from "../../checkers/models/index.ts";
import { omitUndefined } from "../../checkers/support/collections.ts";
import type { ProgressListener } from "../../clusters/index.ts";
import {
  type Defect,
  type JsonObject,
  OperationError,
  assert,
  fieldsOf,
  isServerDefect,
} from "../../model/index.ts";
import { parametersOfExploration, zookeeperModel } from "../../model/zookeeper/index.ts";
import type { ModelPicture } from "../../results/index.ts";
import { formatStep } from "../schedules/step-text.ts";
import type { Progress } from "../io/terminal/progress.ts";
import { javaApplication, libraryPrograms } from "./libraries.ts";
import type { NamedReproduction } from "./reproductions.ts";
import { type Variant, variantOf } from "./variant.ts";
import { modelPicture } from "../schedules/from-model/model-picture.ts";
import { translate } from "../schedules/from-model/translation.ts";

/* Turns the reproductions in the defects' records into runs. */

/**
 * The options of a run in which three stock servers take steps while clients write. The steps end it before
 * its time.
 */
const runWithSteps = { cluster: "docker", time: "3m", sessionTimeout: "10s" } as const;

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
  // `application` names Java sources. They are built here, and a run gets the command that starts them.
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
  progress.phase(`exploring the servers of ${exploration.release}`);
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
