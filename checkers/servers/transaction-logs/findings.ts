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
import { type CheckCoverage, type Verdict, violatedWith } from "../../verdicts/verdict.ts";
import { type Tolerated, sumTolerated } from "../../verdicts/tolerances/index.ts";
import { type CheckName, declared } from "../../verdicts/checks/index.ts";
import { type Failure, conclude, undecided } from "../../verdicts/conclude.ts";

export const checkOfKind: { readonly [kind in DiskFindingKind]: CheckName } = {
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
  /** How often the cover condition was met; by default, once for each examined case. */
  readonly covered?: number;
  /** Set if the check must be `unknown` when it was not exercised: why it was not. */
  readonly doubtIfUncovered?: string | undefined;
}

export function buildVerdict(
  name: CheckName,
  allFindings: readonly DiskFinding[],
  compared: CheckSummary,
): Verdict {
  const { detailIfHolds, coverage, counts, doubtIfUncovered, covered = coverage.examined } = compared;
  const findings = allFindings.filter(({ kind }) => checkOfKind[kind] === name);
  const withSeverity = (severity: Severity): readonly DiskFinding[] =>
    findings.filter((finding) => finding.severity === severity);

  // The sentence describes only the gravest findings, which `severities` begins with, and one warning.
  const gravest = severities.find((severity) => severity !== "warning" && withSeverity(severity).length > 0);
  const warnings = withSeverity("warning");
  const warned = warnings.length === 0 ? "" : `; warning: ${describeFindings(warnings, 1)}`;
  const failure = (severity: Severity): Failure => {
    const summary = describeFindings(withSeverity(severity), shownMax);
    const detail = `${summary}${describeExample(withSeverity(severity)[0]!.details)}${warned}`;
    return severity === "undecided" ? undecided(detail) : { ...violatedWith(summary), detail };
  };
  const doubt = covered === 0 && doubtIfUncovered !== undefined ? undecided(doubtIfUncovered) : undefined;
  return conclude({
    ...declared(name),
    failure: gravest ? failure(gravest) : doubt,
    detail: `${detailIfHolds}${warned}`,
    covered,
    findings: severities.flatMap(withSeverity).map(asFinding),
    coverage,
    ...sumTolerated([compared]),
    counts: { ...counts, violations: withSeverity("violation").length, warnings: warnings.length },
  });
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
