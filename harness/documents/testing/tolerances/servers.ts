import type { ServerTolerance } from "../../../../checkers/index.ts";
import type { ToleranceRow } from "./row.ts";

export const serverTolerances: Record<ServerTolerance, ToleranceRow> = {};
