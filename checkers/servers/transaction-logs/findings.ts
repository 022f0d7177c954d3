import {
  type DiskFindingKind,
  type Finding,
  type LogFile,
  type LoggedTransaction,
  type TransactionBody,
  type Zxid,
  type Severity,
  severities,
} from "../../../model/index.ts";
import { omitUndefined } from "../../support/collections.ts";
import {
  type RecordReference,
  type RuleReport,
  describeBriefly,
  describeExample,
  describeFinding,
} from "../../verdicts/sentences/index.ts";
import { type CheckCoverage, type Verdict, outcomeOfSeverity } from "../../verdicts/verdict.ts";
import { type Tolerated, sumTolerated } from "../../verdicts/tolerances.ts";

/** The properties in the order in which they are reported, each with its guarantee. */
export const logChecks = {
  "logs-readable": "Every server can read back what it wrote.",
  epochs: "A server's epoch files are not older than its logged transactions.",
  "zxid-order": "Every server logs transactions in the order of their zxids.",
  "same-transaction": "Servers that logged the same zxid logged the same transaction.",
  "prefixes-agree": "The logs of two servers are equal from their newest snapshots on, up to what both have.",
  "nothing-missing": "No server skips a committed transaction.",
  "nothing-kept": "No server keeps a transaction that was never committed.",
  digests: "Servers that applied the same transactions have the same znodes.",
  "acknowledged-on-disk": "Every acknowledged write is on a quorum of the servers.",
  "failed-writes": "A write that a server refused has no effect.",
  "unanswered-writes": "Each write without a response either happened or did not.",
} as const;

export type LogCheck = keyof typeof logChecks;

export const checkOfKind: { readonly [kind in DiskFindingKind]: LogCheck } = {
  "unread-log": "logs-readable",
  "ignored-file": "logs-readable",
  "torn-log": "logs-readable",
  "damaged-log": "logs-readable",
  "records-behind-end": "logs-readable",
  "accepted-epoch-behind": "epochs",
  "current-epoch-behind": "epochs",
  "logged-out-of-order": "zxid-order",
  "logged-twice": "zxid-order",
  "zxid-logged-differently": "same-transaction",
  "conflicting-transactions": "same-transaction",
  "prefixes-differ": "prefixes-agree",
  "hole-in-log": "nothing-missing",
  "epoch-end-missing": "nothing-missing",
  "uncommitted-kept": "nothing-kept",
  "digest-unexplained": "digests",
  "snapshot-differs-from-log": "digests",
  "trees-differ": "digests",
  "digests-differ": "digests",
  "snapshots-differ": "digests",
  "write-not-on-quorum": "acknowledged-on-disk",
  "write-skipped": "acknowledged-on-disk",
  "write-without-effect": "acknowledged-on-disk",
  "write-replaced": "acknowledged-on-disk",
  "failed-write-logged": "failed-writes",
};

/** Something on a disk that is wrong, or worth knowing. */
export type DiskFinding = RuleReport & {
  readonly kind: DiskFindingKind;
  readonly severity: Severity;
  readonly server: string;
  /** If two disks differ, and either may be the wrong one: the other server. */
  readonly otherServer?: string | undefined;
  readonly witnesses?: readonly string[] | undefined;
  readonly zxid?: Zxid;
  /** If the finding covers several transactions: the last one. */
  readonly to?: Zxid;
  /** The number of transactions. */
  readonly count?: number;
  readonly file?: string;
  readonly offset?: number;
};

export interface LoggedRecord {
  readonly zxid: Zxid;
  readonly record: LoggedTransaction;
  readonly file: LogFile;
}

export function referToRecord({ record, file }: Pick<LoggedRecord, "record" | "file">): RecordReference {
  const { header, body } = record.transaction;
  const { zxid, session, cxid } = header;
  return {
    zxid,
    type: body.type,
    subject: subjectOf(body),
    session,
    cxid,
    file: file.path,
    offset: record.offset,
  };
}

function subjectOf(body: TransactionBody): RecordReference["subject"] {
  if (body.type === "multi") return body.transactions.length;
  if (body.type === "error") return body.error;
  return "path" in body ? body.path : undefined;
}

export function recordLocation(
  server: string,
  { zxid, file, record }: LoggedRecord,
): Pick<DiskFinding, "server" | "zxid" | "file" | "offset"> {
  return { server, zxid, file: file.path, offset: record.offset };
}

const shownMax = 4;

export interface CheckSummary {
  readonly detailIfHolds: string;
  readonly coverage: CheckCoverage;
  readonly counts: { readonly [name: string]: number };
  readonly tolerated?: Tolerated;
  readonly isVacuous?: boolean;
}

export function buildVerdict(
  name: LogCheck,
  allFindings: readonly DiskFinding[],
  compared: CheckSummary,
): Verdict {
  const { detailIfHolds, coverage, counts, isVacuous = false } = compared;
  const findings = allFindings.filter(({ kind }) => checkOfKind[kind] === name);
  const withSeverity = (severity: Severity): readonly DiskFinding[] =>
    findings.filter((finding) => finding.severity === severity);

  // `severities` begins with the gravest. Having no findings is treated like having only warnings: it holds.
  const worst = severities.find((severity) => withSeverity(severity).length > 0) ?? "warning";
  const outcome = outcomeOfSeverity[worst];

  // The sentence describes only the findings that decide the outcome, and one warning.
  const warnings = withSeverity("warning");
  const decisiveFindings = outcome === "holds" ? [] : withSeverity(worst);
  const summary = outcome === "holds" ? detailIfHolds : describeFindings(decisiveFindings, shownMax);
  const example = describeExample(decisiveFindings[0]?.details ?? {});
  const warned = warnings.length === 0 ? "" : `; warning: ${describeFindings(warnings, 1)}`;
  return {
    name,
    verdict: outcome,
    meaning: logChecks[name],
    detail: `${summary}${example}${warned}`,
    ...(isVacuous && outcome === "holds" ? { vacuous: true } : {}),
    findings: severities.flatMap(withSeverity).map(asFinding),
    coverage,
    ...sumTolerated([compared]),
    ...(outcome === "violated" ? { violation: { summary, events: [], isInDetail: true } } : {}),
    counts: { ...counts, violations: withSeverity("violation").length, warnings: warnings.length },
  };
}

function describeFindings(findings: readonly DiskFinding[], max: number): string {
  const describe = (finding: DiskFinding): string =>
    "doubt" in finding.details ? describeFinding(finding) : describeBriefly(finding);
  const more = findings.length > max ? ` (and ${findings.length - max} more)` : "";
  return `${findings.slice(0, max).map(describe).join("; ")}${more}`;
}

function asFinding(finding: DiskFinding): Finding {
  const { kind, severity, server, witnesses, details, zxid, to, file, offset } = finding;
  const otherServer = finding.otherServer ?? server;
  return omitUndefined({
    kind,
    severity,
    blame: otherServer === server ? { all: [server] } : { oneOf: [server, otherServer].toSorted() },
    witnesses,
    zxid,
    lastZxid: to === zxid ? undefined : to,
    file,
    offset,
    events: [],
    details,
  });
}
