import type { ExplorationResult } from "../../../checkers/models/index.ts";
import { type Impact, type ServerDefect, impacts, plural, shortId } from "../../../model/index.ts";
import { commandLines, paragraph, wrapList } from "../../io/terminal/summary.ts";
import type { DefectChoice } from "./known-defects.ts";

/**
 * After a counterexample, which fills the screen, only one line mentions the other defects. After a pass,
 * all of them are named, so that nobody takes the pass to mean that the release has none.
 */
export function briefDefectLines(choice: DefectChoice, result: ExplorationResult): readonly string[] {
  const others = otherDefects(choice, result);
  // The defects are sorted by impact, so the first one that the model can show is the worst.
  const worst = others.find(isInModel);
  if (result.counterexample === null || worst === undefined) return defectLines(choice, result);
  return commandLines(commandFor(worst, result), `${plural(others.length, "more defect")}, such as: `);
}

/** Says what was chosen, and names the other defects, the worst first, with the command that shows them. */
export function defectLines(choice: DefectChoice, result: ExplorationResult): readonly string[] {
  const release = String(result.parameters["release"]);
  const others = otherDefects(choice, result);
  const lead =
    result.counterexample === null
      ? `${release} has known defects that this search did not reach, by impact:`
      : `${release} has more known defects, by impact:`;
  const lines = ["", ...paragraph(describeChoice(choice, release) + (others.length === 0 ? "" : lead))];

  const inModel = others.filter(isInModel);
  for (const impact of impacts) {
    const defects = inModel.filter((defect) => defect.impact === impact);
    if (defects.length > 0) lines.push(...wrapList(`  ${labelOf(impact)}: `, namesOf(defects)));
  }
  const outside = others.filter((defect) => !isInModel(defect));
  if (outside.length > 0)
    lines.push(...wrapList("  not in the model (see zabcheck defects): ", namesOf(outside)));

  const [worst] = inModel;
  if (worst !== undefined) lines.push(...commandLines(commandFor(worst, result), "  to explore one: "));
  return lines;
}

/** The defects of the servers that this exploration has not shown. */
function otherDefects({ present }: DefectChoice, result: ExplorationResult): readonly ServerDefect[] {
  const shown = (result.counterexamples ?? [result.counterexample]).flatMap(
    (counterexample) => counterexample?.issues ?? [],
  );
  return present.filter(({ id }) => !shown.includes(id));
}

function isInModel({ explorations }: ServerDefect): boolean {
  return explorations !== undefined;
}

function commandFor({ id }: ServerDefect, { parameters }: ExplorationResult): string {
  return `zabcheck explore zookeeper --release ${String(parameters["release"])} --defect ${shortId(id)}`;
}

function namesOf(defects: readonly ServerDefect[]): string {
  return defects.map(({ id }) => shortId(id)).join(", ");
}

function labelOf(impact: Impact): string {
  return impact === "none" ? "no known impact" : impact;
}

function describeChoice({ chosen, present }: DefectChoice, release: string): string {
  if (chosen === undefined) return "";
  const absence = present.includes(chosen) ? "" : `The modelled ${release} does not have that defect. `;
  return `The search used the bounds in which ${chosen.id} shows. ${absence}The model ran with the fixes of other defects. `;
}
