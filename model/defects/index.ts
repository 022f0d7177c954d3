export * from "./catalogue.ts";
export * from "./defect.ts";
export * from "./triggers.ts";
