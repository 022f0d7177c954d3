import type { Finding, ServerName } from "../../model/index.ts";
import { countOf } from "../../model/plural.ts";
import { describeFinding } from "./sentences/index.ts";
import { type Verdict, violatedWith } from "./verdict.ts";
import { blameAll } from "./blame.ts";
import { omitUndefined } from "../support/collections.ts";

/** What a check says about itself. The built-in ones are in `checks/`. */
export interface Declaration {
  readonly name: string;
  readonly meaning?: string;
  /** Its cover condition, which completes "the evidence lacks ...". */
  readonly cover?: string | undefined;
}

/** Why a check cannot hold. */
export interface Failure extends Pick<Verdict, "detail" | "violation"> {
  readonly verdict: "violated" | "unknown";
}

/** Some cases of a check, and how many of them it has skipped or forgiven instead of judging them. */
export interface CaseShare {
  /** Absent for the cases of all servers together. */
  readonly server?: ServerName | undefined;
  readonly cases: number;
  readonly skipped: number;
  readonly forgiven: number;
  /** What the cases are: "writes". */
  readonly unit: string;
  readonly why: string;
}

/** All that a checker can say. It has no way to say `holds`. */
export interface CheckReport
  extends
    Declaration,
    Pick<Verdict, "findings" | "coverage" | "tolerated" | "counts" | "messages" | "evidence"> {
  /** By default, the gravest finding. A check that has a better sentence, or no finding, gives it here. */
  readonly failure?: Failure | undefined;
  /** What it has seen, if it has found nothing. */
  readonly detail: string;
  /** How often its cover condition was met. */
  readonly covered: number;
  readonly shares?: readonly CaseShare[];
}

/** So few cases may go unjudged by chance, even if they are most of what a server has answered. */
const unjudgedByChanceMax = 10;

/**
 * The only way from a report to `holds`. The first case that fits decides:
 *
 *     the check has found something                          violated, or unknown if it is in doubt
 *     most cases of some server were skipped or forgiven     unknown
 *     all cases were skipped, however few                    unknown
 *     no case that met the cover condition was judged        not exercised: `holds` with `vacuous`
 *     otherwise                                              holds
 */
export function conclude(report: CheckReport): Verdict {
  const { name, cover, failure: given, detail, shares = [], ...figures } = report;
  const { findings = [] } = report;
  const failure = given ?? gravestOf(findings);
  if (failure !== undefined) return { name, ...failure, ...figures };

  const unjudged = mostlyUnjudged(shares);
  if (unjudged !== undefined)
    return { name, ...undecided(describeFinding(unjudged)), ...figures, findings: [unjudged, ...findings] };
  const all = shares.find(({ server }) => server === undefined);
  if (all !== undefined && all.skipped > 0 && all.skipped === all.cases)
    return {
      name,
      ...undecided(`${countOf(all.cases, all.unit)} could not be checked: ${all.why}`),
      ...figures,
    };

  const isAnyJudged = all === undefined || all.cases > all.skipped + all.forgiven;
  if (report.covered > 0 && isAnyJudged) return { name, verdict: "holds", detail, ...figures };
  const lack = cover === undefined ? detail : `the evidence lacks ${cover}`;
  return { name, verdict: "holds", vacuous: true, detail: lack, ...figures };
}

/** The failure of a check that cannot tell. */
export function undecided(detail: string): Failure {
  return { verdict: "unknown", detail };
}

/** The fields of a check that cannot tell because of something that it has seen, and that no rule names. */
export function unexplained(text: string): {
  readonly failure: Failure;
  readonly findings: readonly Finding[];
} {
  const finding = { kind: "other", severity: "undecided", blame: { oneOf: [] }, events: [] } as const;
  return { failure: undecided(text), findings: [{ ...finding, details: { text } }] };
}

/** The verdict of a check that is another check of some derived input, with its own cover condition. */
export function concludeAs(declaration: Declaration, inner: Verdict, covered: number): Verdict {
  const { verdict, vacuous: _, violation, detail, ...figures } = inner;
  const failure: Failure | undefined =
    verdict === "holds"
      ? undefined
      : { verdict: verdict === "violated" ? verdict : "unknown", detail, ...(violation && { violation }) };
  return conclude({ ...figures, ...declaration, failure, detail, covered });
}

function gravestOf(findings: readonly Finding[]): Failure | undefined {
  const serious = findings.filter(({ severity }) => severity !== "warning");
  const violations = serious.filter(({ severity }) => severity !== "undecided");
  if (violations.length > 0) return violatedWith(violations.map(describeFinding).join("; "));
  return serious.length === 0 ? undefined : undecided(serious.map(describeFinding).join("; "));
}

function mostlyUnjudged(shares: readonly CaseShare[]): Finding | undefined {
  for (const { server, cases, skipped, forgiven, unit, why } of shares) {
    const unjudged = skipped + forgiven;
    if (unjudged <= Math.max(unjudgedByChanceMax, cases / 2)) continue;
    const details = omitUndefined({ unjudged, cases, unit, server, why });
    return { kind: "mostly-refused", severity: "undecided", blame: blameAll([server]), events: [], details };
  }
  return undefined;
}
