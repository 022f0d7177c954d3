import type { Finding } from "../../model/index.ts";
import { describeBriefly } from "../sentences/index.ts";
import { type Verdict, outcomeOfSeverity, worst } from "../verdict.ts";
import type { GivenServer } from "./server.ts";
import { isServing } from "./service.ts";

/** The properties that matter most, in this order: the first violated one gives the summary. */
const byWeight = [
  "one-history",
  "nothing-forgotten",
  "nothing-missing",
  "acknowledged-on-disk",
  "starts",
  "one-ensemble",
  "serves",
  "nothing-kept",
  "zxid-order",
];

/** The width of the terminal. */
const columnsMax = 100;

/**
 * What is wrong, in at most two lines. It describes the most important of the checks with the worst verdict.
 */
export function summaryOf(checks: readonly Verdict[], servers: readonly GivenServer[]): string {
  const outcome = worst(checks.map(({ verdict }) => verdict));
  const rank = outcome === "unknown" ? rankOfDoubt : rankOfProblem;
  const [first] = checks.filter(({ verdict }) => verdict === outcome).toSorted((a, b) => rank(a) - rank(b));
  if (first === undefined || outcome === "holds") return describeHealth(checks, servers);
  return describeProblem(first, servers.length);
}

function describeProblem(check: Verdict, serverCount: number): string {
  const allFindings = check.findings ?? [];
  const findings = allFindings.filter(({ severity }) => outcomeOfSeverity[severity] === check.verdict);
  const isAboutAll = serverCount > 1 && findings.length === serverCount;
  const prefix = prefixOf(check, isAboutAll);
  const sentence = (text: string): string => `${prefix}${text}${/[.?]$/.test(text) ? "" : "."}`;
  const full = sentence(check.violation?.summary ?? check.detail);

  // The server that knows the reason for an outage need not be the one that proves it.
  const withReason = check.name === "serves" ? allFindings.find(hasReason) : undefined;
  const mainFinding = withReason ?? findings[0];
  if (mainFinding === undefined) return inTwoLines(full);
  // The verdict's full text is better, if it includes the main finding and fits.
  if (findings.includes(mainFinding) && inTwoLines(full) === full) return full;
  return inTwoLines(sentence(describeBriefly(mainFinding)));
}

function hasReason({ details }: Finding): boolean {
  return details?.["reason"] !== undefined;
}

function rankIn(order: readonly string[], name: string): number {
  return order.includes(name) ? order.indexOf(name) : order.length;
}

/** Ranks before and after all that `rankIn` returns. */
const ranks = { first: -2, second: -1, last: Infinity };

/** The lowest rank gives the summary. */
function rankOfProblem({ name, findings = [] }: Verdict): number {
  // Servers that each run alone have different data, but that is only the consequence.
  const standaloneCount = findings.filter(({ kind }) => kind === "standalone-server").length;
  return standaloneCount > 1 ? ranks.first : rankIn(byWeight, name);
}

/**
 * Like `rankOfProblem`, for unknown verdicts. What a log says comes before what is missing, so that one more
 * file never hides it: first a recognized error, then the reason why a server does not serve.
 */
function rankOfDoubt({ name, findings = [] }: Verdict): number {
  if (name === "server-logs" && findings[0]?.kind !== "unknown-error") return ranks.first;
  if (name === "serves") return findings.some(hasReason) ? ranks.second : ranks.last;
  return rankIn(["warnings", "server-logs", "files-read", "logs-readable", ...byWeight], name);
}

function prefixOf({ name, verdict, counts }: Verdict, isAboutAll: boolean): string {
  if (verdict === "known-defect") return "A server showed a known defect: ";
  if (name === "serves") return isAboutAll && verdict === "violated" ? "No server serves; " : "";
  if (verdict === "unknown" && name === "server-logs")
    return "Inconclusive: a log reports a problem that the other files do not confirm. ";
  if (verdict === "unknown") return name === "warnings" ? "" : "Inconclusive: ";
  const missing = counts?.["missing"] ?? 0;
  return missing === 0 ? "" : `${missing} ${missing === 1 ? "transaction is" : "transactions are"} missing: `;
}

function describeService(servers: readonly GivenServer[]): string {
  const serving = servers.filter(isServing).length;
  if (serving === 0) return "Service was not examined: add the servers' logs, or their responses to srvr.";
  const subject = serving === servers.length ? "Every server" : `${serving} of ${servers.length} servers`;
  return `${subject} served when last seen.`;
}

function describeHealth(checks: readonly Verdict[], servers: readonly GivenServer[]): string {
  const service = describeService(servers);
  if (servers.every(({ disk }) => disk === undefined))
    return `The given files show nothing wrong, but no disk was given. ${service}`;
  const transactions = checks.find(({ name }) => name === "nothing-missing")?.counts?.["transactions"] ?? 0;
  return `Nothing was found wrong in the ${transactions} transactions on the disks. ${service}`;
}

/** Cuts a text so that it fills at most two lines, if they are broken at spaces. */
export function inTwoLines(whole: string): string {
  // A word of 80 characters or more, such as a path, loses its middle.
  const text = whole.replaceAll(/\s+/g, " ").replaceAll(/(\S{30})\S{10,}(\S{40})/g, "$1…$2");
  const secondLineStart = text.lastIndexOf(" ", columnsMax) + 1;
  const lengthMax = secondLineStart + columnsMax;
  if (text.length <= lengthMax) return text;
  const ellipsis = " …";
  return text.slice(0, text.lastIndexOf(" ", lengthMax - ellipsis.length)) + ellipsis;
}
