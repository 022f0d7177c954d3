export { checkConformance, type RecordEnd } from "./check.ts";
