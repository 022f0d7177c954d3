export { linearizable, linearizableAsRead, linearizableTable } from "./linearizable.ts";
export type { LinearizabilityOptions } from "./linearizable.ts";
export type { LinearizabilityVerdict } from "./verdicts.ts";
export { isAcceptedBy } from "./objects.ts";
export {
  type Locate,
  operationsOf,
  PairedHistory,
  type RecordedOperation,
  type TimedOperation,
} from "./operations.ts";
export { linearizableInParallel } from "./parallel.ts";
export { observedValueOf } from "./specialised/index.ts";
export * from "./readings/index.ts";
export { ObjectCheck, type ObjectFinding } from "./object-check.ts";
export { type VerifiedOperation, type Witness, anyState, verify } from "./verify.ts";
