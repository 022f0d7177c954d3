export * from "./catalogue.ts";
export * from "./defect.ts";
