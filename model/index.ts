// These two stay outside the command line's bundle. With `export *`, each command would load all the others.
export {
  EventError,
  InputError,
  OperationError,
  type OperationErrorCode,
  assert,
  locatingErrors,
  messageOf,
} from "./errors.ts";
export { learnSecrets, redact, redactData, redactionMark } from "./secrets.ts";
export * from "./random.ts";
export type * from "./server-config.ts";
export * from "./server-disk.ts";
export * from "./sequential/index.ts";
export * from "./specification/index.ts";
export * from "./defects/index.ts";
export * from "./quorum/index.ts";

export * from "./history/index.ts";
export * from "./json.ts";
export * from "./releases.ts";
export * from "./plural.ts";
export * from "./zxid.ts";

export * from "./breakpoint.ts";
export * from "./client-fault.ts";
export * from "./fault.ts";
export * from "./server-names.ts";
export * from "./findings/index.ts";
