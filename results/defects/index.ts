export * from "./excerpt.ts";
export * from "./markdown-table.ts";
export * from "./markdown.ts";
export * from "./report.ts";
