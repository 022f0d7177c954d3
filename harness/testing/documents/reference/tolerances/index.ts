import { historyTolerances } from "./histories.ts";
import { recipeTolerances } from "./recipes.ts";
import { serverTolerances } from "./servers.ts";
import { runTolerances } from "./runs.ts";
import type { ToleranceRow } from "./row.ts";

/** Every tolerance, by heading. The types ensure that none is missing. */
export const toleranceList: Record<string, Record<string, ToleranceRow>> = {
  "In histories": historyTolerances,
  "In recipes and applications": recipeTolerances,
  "In disks and logs": serverTolerances,
  "In messages and runs": runTolerances,
};
