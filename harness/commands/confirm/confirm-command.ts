import { explore } from "../../../checkers/exploration/index.ts";
import { defectRows, repairs, zookeeperModel, type DefectRow } from "../../../model/zookeeper/index.ts";
import { defects, InputError, OperationError } from "../../../model/index.ts";
import { print, printJson } from "../../terminal/command-line.ts";
import { makeProgress } from "../../terminal/progress.ts";
import { translate } from "../../translation/index.ts";
import { demonstrateExhibit } from "../museum/demonstration.ts";
import type { Exhibit } from "../museum/index.ts";
import { measuredLine } from "../museum/measured.ts";
import type { ShowingFlags } from "../museum/options.ts";
import { perform } from "../museum/perform.ts";
import { confirmations, type Confirmation } from "./confirmations.ts";

/**
 * Finds a shortest path to a known defect in the model of an affected release, and makes stock servers follow it. Throws
 * InputError for a defect that cannot be shown this way, and any error from `run`.
 */
export async function confirmCommand(issue: string | undefined, flags: ShowingFlags): Promise<void> {
  if (issue === undefined) {
    if (flags.json === true) printJson({ confirmations });
    else for (const line of confirmations.flatMap(linesOf)) print(line);
    return;
  }
  const name = issue.replace(/^ZOOKEEPER-/i, "");
  const confirmation = confirmations.find(({ id }) => String(id) === name);
  if (confirmation === undefined) {
    throw new InputError(
      `stock servers have not performed what the model shows of '${issue}'`,
      `they have for ${confirmations.map(({ id }) => id).join(", ")}`,
    );
  }
  const { id, ...shown } = confirmation;
  const row = defectRows.find((each) => each.id === id)!;
  const { loses } = defects.find((defect) => defect.id === id)!;
  const steps = await stepsTo(row);
  const exhibit: Exhibit = {
    name,
    issue: Number(id),
    loses,
    affected: row.release,
    ...(row.fixed === undefined ? {} : { fixed: row.fixed }),
    ...shown,
    // The model has named the defect.
    ...(shown.outcome === "violated" ? { anyViolation: true } : {}),
    steps,
  };
  await perform(demonstrateExhibit(exhibit, flags.release), flags, `zabcheck confirm ${name}`);
}

/** The steps that make stock servers follow the model's counterexample. */
async function stepsTo({ id, release, bounds = {}, beside = [] }: DefectRow): Promise<readonly string[]> {
  const progress = await makeProgress();
  progress.stage(`exploring the servers of ${release}`);
  const parameters = { ...bounds, release, with: repairs(release, [id, ...beside]) };
  const { parameters: all, counterexample } = await explore(zookeeperModel, { parameters, symmetry: true });
  progress.done();
  const translation = counterexample === null ? undefined : translate(all, counterexample);
  if (translation !== undefined && "steps" in translation) return translation.steps;
  const reason = translation === undefined ? "nothing is broken" : translation.obstacle;
  throw new OperationError("confirm", `the model does not lead stock servers to ${id}: ${reason}`, "");
}

function linesOf({ id, measured }: Confirmation): readonly string[] {
  const { summary } = defects.find((defect) => defect.id === id)!;
  return [`${id}  ${summary}`, measuredLine(measured, `zabcheck confirm ${id}`)];
}
