import type { FindingDetails } from "../../../model/index.ts";
import { type Zxid, formatZxid } from "../../../model/zxid.ts";
import {
  type RecordReference,
  describeRecord,
  placeOf,
  type OperationReference,
  type WriteReference,
  nameOf,
  outcomeOf,
} from "./words.ts";

/** Details that a finding of any kind can have. `applied` precedes its sentence, and the others follow. */
export type Remarks = { doubt?: Doubt; example?: RangeExample; applied?: AppliedWrite };

/** A refused write, and a response that shows its change at `zxid`. */
type AppliedWrite = { write: WriteReference; shownBy: OperationReference; zxid: Zxid };

type PlainDoubt =
  | "unanswered-arrival"
  | "reused-barrier"
  | "many-rounds"
  | "search-limit"
  | "thread-pool"
  | "mixed-sizes"
  | "unknown-settings"
  | "unseen-partition"
  | "unneeded-session"
  | "dropped-end"
  | "unseen-deletions"
  | "unseen-acl"
  | "unseen-crash"
  | "older-watch"
  | "unknown-clocks"
  | "unseen-requests"
  | "blind-write"
  | "partly-released"
  | "session-unseen"
  | "unseen-expiry"
  | "frequent-faults"
  | "busy-machine"
  | "unmeasured-machine"
  | "unseen-lag"
  | "unseen-stall"
  | "unseen-move"
  | "local-session"
  | "still-busy";

/** Why a finding may have an explanation after all. A hindrance is quoted from the history. */
export type Doubt = PlainDoubt | { hindrance: string } | { withoutSession: OperationReference };

/** The first of `count` transactions in a row, and where the blamed server has it behind the end of a log. */
export type RangeExample = {
  record: RecordReference;
  count: number;
  behindEnd: { file: string; offset: number } | undefined;
};

const doubts: { readonly [doubt in PlainDoubt]: string } = {
  "unanswered-arrival": "its client may have been there before, in an operation that was not answered",
  "reused-barrier": "the barrier was reused, and no size is given",
  "mixed-sizes": "its participants give different sizes",
  "many-rounds": "there are too many ways to form rounds, so not all were tried",
  "search-limit": "the search has reached its limit, so it may have missed an order that explains it",
  "thread-pool": "some processes leave for others, so the history does not show who has left",
  "unseen-partition":
    "that is too early, unless its server was cut off from the leader or somebody else closed it",
  "unneeded-session": "a part of it is stuck, unless it no longer needs that session",
  "dropped-end": "it may have logged an end of that session which the next leader dropped",
  "unseen-deletions": "writes were lost, unless its parent was deleted unseen; --logs can tell",
  "unseen-acl": "the event was lost, unless an ACL that the history lacks has hidden it; --logs can tell",
  "unseen-crash": "no fault of the run explains that",
  "older-watch": "the history lacks the beginning of that connection, which may have set the watch",
  "unknown-clocks": "the captures' clocks may differ; --clock-error says by how much",
  "unknown-settings":
    "the ensemble is split, unless a long syncLimit, read-only mode or wrong clocks explain it",
  "blind-write": "that loses an update unless the new data does not depend on the old",
  "unseen-requests": "transactions that the history lacks may have made it the owner",
  "partly-released": "it had released it before, though not as often as acquired",
  "session-unseen": "the history lacks requests or replies that might show it",
  "unseen-expiry": "a session may have expired, but the history does not show that",
  "frequent-faults": "that is the sum of the times between faults, and each fault may have ended an election",
  "busy-machine": "the machine was too busy to tell whether the servers were slow",
  "unmeasured-machine": "a busy machine may explain it, because the servers' processor time was not measured",
  "unseen-lag":
    "that is too stale, unless a long syncLimit, read-only mode or an unrecorded fault explains it",
  "unseen-stall": "that is too late, unless the leader stood still or had lost its quorum",
  "unseen-move": "that is wrong, unless the history lacks a handshake of that session",
  "local-session": "with localSessionsEnabled, the leader may have taken it for a local session",

  "still-busy": "its client was still busy when the time was up",
};

/** The doubt that follows from what has hindered a run, if anything has. */
export function doubtFromHindrance(hindrance: string | undefined): Doubt | undefined {
  return hindrance === undefined ? undefined : { hindrance };
}

/** A doubt as a clause. */
export function describeDoubt(doubt: Doubt): string {
  if (typeof doubt === "string") return doubts[doubt];
  if ("hindrance" in doubt) return doubt.hindrance;
  return `the history does not record the session of ${nameOf(doubt.withoutSession)}, which may have changed what is watched`;
}

/** "create /a (event 4) was refused with NodeExists, but ...; ", or nothing. */
export function describeApplied(details: FindingDetails): string {
  const { applied } = details as Remarks;
  if (applied === undefined) return "";
  const { write, shownBy, zxid } = applied;
  return `${nameOf(write)} was ${outcomeOf(write)}, but ${nameOf(shownBy)} shows its effect at zxid ${formatZxid(zxid)}; `;
}

/** "; it is setData /a ...", or nothing if the details have no example. */
export function describeExample(details: FindingDetails): string {
  const { example } = details as Remarks;
  if (example === undefined) return "";
  const { record, count, behindEnd } = example;
  const which = count === 1 ? "it is" : `the first of these ${count} is`;
  const fate =
    behindEnd && `; it follows the end-of-log marker of ${behindEnd.file}, at byte ${behindEnd.offset}`;
  return `; ${which} ${describeRecord(record)} (${placeOf(record)})${fate ?? ""}`;
}
