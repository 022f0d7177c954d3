export { linearizable, linearizableOperations } from "./linearizable.ts";
export type { LinearizabilityOptions, LinearizabilityVerdict } from "./linearizable.ts";
export { splitByIndependentKey } from "./independent.ts";
export { operationsOf, type TimedOperation } from "./operations.ts";
export { linearizableInParallel } from "./parallel.ts";
