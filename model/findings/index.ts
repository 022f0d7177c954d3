export * from "./finding.ts";
export * from "./history-kinds.ts";
export * from "./recipe-kinds.ts";
export * from "./server-kinds.ts";
