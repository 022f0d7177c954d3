export { describeTreeDifference, type MissingEffect, type TreeDifference } from "./agreement.ts";
export { type ValueDifference } from "./responses.ts";
export { type NamedOverlap, type OwedResponse, type OwnedZnode } from "./coordination.ts";
export { describeBriefly, describeFinding, storedFinding } from "./describe.ts";
export { showPart, type Divergence, type ResponsePart, type StatMisfit } from "./reads.ts";
export {
  describeDoubt,
  describeExample,
  doubtFromHindrance,
  type Doubt,
  type RangeExample,
} from "./remarks.ts";
export {
  asKind,
  completeReport,
  type DetailsOf,
  type ReportWithout,
  type RuleReport,
  withRemarks,
} from "./report.ts";
export type { LastFault } from "./nodes.ts";
export { type BrokenLink } from "./links.ts";
export { complaintsMax, describeWarning, when, reasonOf } from "./servers.ts";
export {
  fileName,
  type KindOfChange,
  noticeOf,
  shortSeconds,
  type OperationReference,
  type RecordReference,
  type WriteReference,
} from "./words.ts";
export { describeLosses, describeWrite, type WriteLoss, type NamedCall } from "./writes.ts";
export { seconds } from "./words.ts";
export { beginsWithNode } from "./nodes.ts";
export { describeQuorum } from "./agreement.ts";
export { describeCounter } from "./servers.ts";
export { describeBaseline } from "./episodes.ts";
