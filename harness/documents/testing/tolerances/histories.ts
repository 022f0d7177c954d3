import type { HistoryTolerance } from "../../../../checkers/index.ts";
import type { ToleranceRow } from "./row.ts";

export const historyTolerances: Record<HistoryTolerance, ToleranceRow> = {};
