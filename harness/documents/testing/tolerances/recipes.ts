import type { RecipeTolerance } from "../../../../checkers/index.ts";
import type { ToleranceRow } from "./row.ts";

export const recipeTolerances: Record<RecipeTolerance, ToleranceRow> = {};
