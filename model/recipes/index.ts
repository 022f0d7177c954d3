export * from "./claims.ts";
export * from "./barrier/index.ts";
export * from "./client-operations.ts";
export * from "./configuration/index.ts";
export * from "./decisions.ts";
export * from "../recipe-guarantees.ts";
export * from "./leader-election/index.ts";
export * from "./lock/index.ts";
export * from "./membership/index.ts";
export * from "./program-events.ts";
export * from "./queue/index.ts";
export * from "./script.ts";
export type {
  RecipeResponse,
  RecipeError,
  RecipeRequest,
  RecipeResult,
  ServiceStep,
} from "./service/index.ts";
export * from "./unique-ids/index.ts";
export { changed } from "./variant.ts";
