import type { FindingKind, Finding } from "../../../model/index.ts";
import type { AgreementDetails } from "./agreement.ts";
import type { ResponseDetails } from "./responses.ts";
import type { CollectionDetails } from "./collections.ts";
import type { CoordinationDetails } from "./coordination.ts";
import type { NodeDetails } from "./nodes.ts";
import type { DiskDetails } from "./disks.ts";
import type { EpisodeDetails } from "./episodes.ts";
import type { MessageDetails } from "./messages.ts";
import type { ReadDetails } from "./reads.ts";
import type { Remarks } from "./remarks.ts";
import type { LineageDetails } from "./repairs.ts";
import type { ServerDetails } from "./servers.ts";
import type { SessionDetails } from "./sessions.ts";
import type { WatchDetails } from "./watches.ts";
import type { WriteDetails } from "./writes.ts";

/*
 * The types that make the compiler check a report against its sentence. A report names the sentence in one of
 * two ways:
 *
 *     { kind: "herd", details: { path, sessions } }                        by its kind
 *     { kind: "wrong-read", details: { case: "contradiction", ... } }      by a *case*, which overrides that
 *
 * A new sentence needs no change here. A new family of sentences needs a line in `AllDetails`.
 */

/** The details of every sentence, by the name of its kind or its case. */
export type AllDetails = WriteDetails &
  ReadDetails &
  SessionDetails &
  WatchDetails &
  ResponseDetails &
  CoordinationDetails &
  NodeDetails &
  CollectionDetails &
  DiskDetails &
  AgreementDetails &
  MessageDetails &
  EpisodeDetails &
  LineageDetails &
  ServerDetails & { other: { text: string } };

/** A kind or a case. */
type Name = keyof AllDetails;

/** The details of one kind or case. */
export type DetailsOf<Of extends Name> = Readonly<AllDetails[Of]>;

/**
 * The kinds whose sentences take exactly these details. The pairs test that each type is assignable to the
 * other. Indexing with `FindingKind` then collects the kinds that have passed.
 */
type KindWith<Details> = {
  [kind in FindingKind]: [Details, AllDetails[kind]] extends [AllDetails[kind], Details] ? kind : never;
}[FindingKind];

// In the next three types, `Omitted` names a detail that is left out; it is `never` for a complete report.
// `Names extends ...` makes a type a union with one member for each name.

/**
 * A report whose kind selects its sentence. Kinds with equal details are interchangeable, so a rule can
 * choose among them at run time: `kind: hasMoved ? "stale-after-move" : "session-goes-back"`.
 */
type ByKind<Names extends Name, Omitted extends string> = Names extends FindingKind
  ? {
      readonly kind: KindWith<AllDetails[Names]>;
      readonly details: Omit<DetailsOf<Names>, Omitted> & { readonly case?: never };
    }
  : never;

/** Details that select their sentence themselves: `{ case: "gives-unknown", zxid, ... }`. */
type ByCase<Names extends Name, Omitted extends string> = Names extends Name
  ? Omit<DetailsOf<Names>, Omitted> & { readonly case: Names }
  : never;

/** A report in either form. With a case, it can have any kind. */
type Reports<Names extends Name, Omitted extends string> =
  | ByKind<Names, Omitted>
  | { readonly kind: FindingKind; readonly details: ByCase<Names, Omitted> };

/** What a rule reports: a kind with its details. `details.case` can choose another sentence. */
export type RuleReport = Reports<FindingKind | Name, never>;

/** The kinds and cases whose details have this field. */
type Having<Field extends string> = {
  [name in Name]: Field extends keyof AllDetails[name] ? name : never;
}[Name];

/** A report that lacks one detail, because only the rule's caller knows it. */
export type ReportWithout<Field extends string> = Reports<Having<Field>, Field>;

/**
 * Adds the detail that a report lacks: `completeReport("sender", sender, report)`. `value` must have the type
 * that some sentence gives this field. `NoInfer` lets the first argument alone decide `Field`.
 */
export function completeReport<Field extends string, Kind extends FindingKind>(
  field: Field,
  value: Extract<AllDetails[Name], Record<Field, unknown>>[Field],
  report: NoInfer<ReportWithout<Field>> & { readonly kind: Kind; readonly details: object },
): RuleReport & { readonly kind: Kind };
// With the exact types in the body, the compiler would take 18 s to compare every pair of reports.
export function completeReport(field: string, value: unknown, report: unknown): unknown {
  const { kind, details } = report as Pick<Finding, "kind" | "details">;
  return { kind, details: { [field]: value, ...details } };
}

/** Adds details that any kind can have. */
export function withRemarks<Found extends Pick<Finding, "kind" | "details">>(
  report: Found,
  remarks: Remarks,
): Found {
  return { ...report, details: { ...report.details, ...remarks } };
}

/** Gives a report a more exact kind. It keeps its sentence: its own case, or else its old kind. */
export function asKind<Found extends Pick<Finding, "kind" | "details">>(
  kind: FindingKind,
  report: Found,
): Found {
  return { ...report, kind, details: { case: report.kind, ...report.details } };
}
