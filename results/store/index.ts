export * from "./find-run.ts";
export { makeNew, pointTo, stampOf, unwritable, whileWriting } from "./folders.ts";
export * from "./manifest.ts";
export * from "./manifest-schema.ts";
export * from "./recorder.ts";
export * from "./run-directory.ts";
export * from "./write-file.ts";
export * from "../schemas/run-evidence.ts";
export type * from "./log-pictures.ts";
