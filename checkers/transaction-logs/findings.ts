import {
  type Json,
  type LogFile,
  type LoggedTransaction,
  type TransactionBody,
  type Zxid,
  formatZxid,
  hexZxid,
  type Symptom,
  issuesWith,
} from "../../model/index.ts";
import type { Outcome, Verdict } from "../verdict.ts";

/** The properties in the order in which they are reported, each with its promise. */
export const logChecks = {
  "logs-readable": "Every server can read back what it wrote.",
  epochs: "The epochs that a server noted are not older than what it logged.",
  "zxid-order": "Every server logs transactions in the order of their zxids.",
  "same-transaction": "Servers that logged the same zxid logged the same transaction.",
  "prefixes-agree": "The logs of two servers are equal from their newest snapshots on, up to what both have.",
  "nothing-missing": "No server skips a committed transaction.",
  "nothing-kept": "No server keeps a transaction that was never committed.",
  digests: "Servers that applied the same transactions have the same znodes.",
  "acknowledged-on-disk": "Every acknowledged write is on a quorum of the servers.",
  "failed-writes": "A write that a server refused has no effect.",
  "unanswered-writes": "Each write without an answer either happened or did not.",
} as const;

export type LogCheck = keyof typeof logChecks;

export type Severity =
  | "violation"
  /** Nothing was lost, but the server did what only a known defect makes it do. */
  | "defect"
  /** It cannot be decided from what was given. */
  | "undecided"
  /** Legal, and worth knowing. */
  | "warning";

/** From the worst to the best. */
const outcomes: { readonly [severity in Severity]: Outcome } = {
  violation: "violated",
  defect: "known-defect",
  undecided: "unknown",
  warning: "holds",
};

/** Something on a disk that is wrong, or worth knowing. */
export interface DiskFinding {
  readonly check: LogCheck;
  readonly severity: Severity;
  readonly server: string;
  readonly text: string;
  /** One of the transactions that it is about, as a clause. */
  readonly example?: string;
  readonly zxid?: Zxid;
  /** If the finding covers several transactions: the last one. */
  readonly to?: Zxid;
  /** The number of transactions. */
  readonly count?: number;
  readonly file?: string;
  readonly offset?: number;
  /** Known defects with this symptom may explain it. */
  readonly symptom?: Symptom;
}

/** A record with the file that contains it. */
export interface LoggedRecord {
  readonly zxid: Zxid;
  readonly record: LoggedTransaction;
  readonly file: LogFile;
}

/** "1:3", or "1:3 to 1:7". */
export function zxidRange(from: Zxid, to: Zxid): string {
  return from === to ? formatZxid(from) : `${formatZxid(from)} to ${formatZxid(to)}`;
}

/** "log.100000001 at byte 338" needs no path: a server's logs have different names. */
export function placeOf(entry: LoggedRecord): string {
  return `${fileName(entry.file.path)} at byte ${entry.record.offset}`;
}

export function fileName(path: string): string {
  return path.slice(path.lastIndexOf("/") + 1);
}

/** "setData /a by request 2 of session 0x1000012ab340000". */
export function describeTransaction(record: LoggedTransaction): string {
  const { header, body } = record.transaction;
  return `${describeBody(body)} by request ${header.cxid} of session ${header.session}`;
}

function describeBody(body: TransactionBody): string {
  if (body.type === "multi") return `multi of ${body.transactions.length}`;
  if (body.type === "error") return `error ${body.error}`;
  return "path" in body ? `${body.type} ${body.path}` : body.type;
}

/** A finding at a record. */
export function at(
  check: LogCheck,
  severity: DiskFinding["severity"],
  server: string,
  entry: LoggedRecord,
  text: string,
): DiskFinding {
  return {
    check,
    severity,
    server,
    text,
    zxid: entry.zxid,
    file: entry.file.path,
    offset: entry.record.offset,
  };
}

/** How many findings a verdict's evidence lists, and how many its text. */
const listedMax = 100;
const shownMax = 4;

/** Builds one check's verdict from its findings. `held` describes what was compared, for use if nothing is wrong. */
export function verdictOf(
  name: LogCheck,
  findings: readonly DiskFinding[],
  held: string,
  counts: { readonly [name: string]: number },
  vacuous = false,
): Verdict {
  const own = findings.filter((finding) => finding.check === name);
  const of = (severity: Severity): readonly DiskFinding[] =>
    own.filter((finding) => finding.severity === severity);
  const worst = (["violation", "defect", "undecided"] as const).find((severity) => of(severity).length > 0);
  const warnings = of("warning");
  const found = worst === undefined ? [] : of(worst);
  const summary = worst === undefined ? held : listed(found, shownMax);
  const example = found[0]?.example === undefined ? "" : `; ${found[0].example}`;
  const warned = warnings.length === 0 ? "" : `; warning: ${listed(warnings, 1)}`;
  const outcome = worst === undefined ? "holds" : outcomes[worst];
  const issues = issuesWith(...new Set(found.flatMap(({ symptom }) => symptom ?? [])));
  const sorted = (Object.keys(outcomes) as Severity[]).flatMap(of);
  return {
    name,
    verdict: outcome,
    meaning: logChecks[name],
    detail: `${summary}${example}${warned}`,
    ...(vacuous && worst === undefined ? { vacuous } : {}),
    ...(outcome === "violated" ? { violation: { summary, events: [] } } : {}),
    ...(issues.length === 0 ? {} : { issues }),
    counts: { ...counts, violations: of("violation").length, warnings: warnings.length },
    ...(own.length === 0 ? {} : { evidence: { findings: sorted.slice(0, listedMax).map(jsonOf) } }),
  };
}

function listed(findings: readonly DiskFinding[], max: number): string {
  const more = findings.length > max ? ` (and ${findings.length - max} more)` : "";
  return `${findings
    .slice(0, max)
    .map(({ text }) => text)
    .join("; ")}${more}`;
}

function jsonOf(finding: DiskFinding): Json {
  const { severity, server, text, example, zxid, to, file, offset } = finding;
  return {
    severity,
    server,
    text: example === undefined ? text : `${text}; ${example}`,
    ...(zxid === undefined ? {} : { zxid: hexZxid(zxid) }),
    ...(to === undefined || to === zxid ? {} : { to: hexZxid(to) }),
    ...(file === undefined ? {} : { file }),
    ...(offset === undefined ? {} : { offset }),
  };
}
