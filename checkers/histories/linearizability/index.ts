export { acceptedBy, linearizable, linearizableOperations } from "./linearizable.ts";
export type { LinearizabilityOptions } from "./linearizable.ts";
export type { LinearizabilityVerdict } from "./verdicts.ts";
export { splitByIndependentKey } from "./independent.ts";
export { operationsOf, type TimedOperation } from "./operations.ts";
export { linearizableInParallel } from "./parallel.ts";
export { observedValueOf } from "./specialised/index.ts";
