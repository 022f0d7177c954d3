export * from "./excerpt.ts";
export { parseFinding } from "./finding-text.ts";
export * from "./markdown-table.ts";
export * from "./markdown.ts";
export * from "./report.ts";
