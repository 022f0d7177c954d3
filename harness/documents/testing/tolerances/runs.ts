import type { RunTolerance } from "../../../../checkers/index.ts";
import type { ToleranceRow } from "./row.ts";

export const runTolerances: Record<RunTolerance, ToleranceRow> = {};
