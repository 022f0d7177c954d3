export { linearizable, linearizableTable } from "./linearizable.ts";
export type { LinearizabilityOptions } from "./linearizable.ts";
export type { LinearizabilityVerdict } from "./verdicts.ts";
export { splitByIndependentKey } from "./independent.ts";
export { acceptedBy } from "./objects.ts";
export { operationsOf, PairedHistory, type RecordedOperation } from "./operations.ts";
export { linearizableInParallel } from "./parallel.ts";
export { observedValueOf } from "./specialised/index.ts";
