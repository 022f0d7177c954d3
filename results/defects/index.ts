export * from "./excerpt.ts";
export * from "./markdown-table.ts";
