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

/** What is wrong, in at most two lines. */
export function summaryOf(checks: readonly Verdict[], servers: readonly GivenServer[]): string {
  const outcome = worst(checks.map(({ verdict }) => verdict));
  const rank = outcome === "unknown" ? rankOfDoubt : rankOfProblem;
  const [first] = checks.filter(({ verdict }) => verdict === outcome).toSorted((a, b) => rank(a) - rank(b));
  if (first === undefined || outcome === "holds") return describeHealth(checks, servers);
  const findings = (first.findings ?? []).filter(({ severity }) => outcomeOfSeverity[severity] === outcome);
  const lead = leadOf(first, servers.length > 1 && findings.length === servers.length);
  const sentence = (text: string): string => `${lead}${text}${/[.?]$/.test(text) ? "" : "."}`;
  const whole = sentence(first.violation?.summary ?? first.detail);
  // The server that knows the reason for an outage need not be the one that proves it.
  const best = (first.name === "serves" ? first.findings?.find(hasReason) : undefined) ?? findings[0];
  const isWhole = best === undefined || (findings.includes(best) && inTwoLines(whole) === whole);
  return inTwoLines(isWhole ? whole : sentence(describeBriefly(best)));
}

function hasReason({ details }: Finding): boolean {
  return details?.["reason"] !== undefined;
}

function rankIn(order: readonly string[], name: string): number {
  return order.includes(name) ? order.indexOf(name) : order.length;
}

/** Servers that each run alone have different data, but that is only the consequence. */
function rankOfProblem({ name, findings = [] }: Verdict): number {
  return findings.filter(({ kind }) => kind === "standalone-server").length > 1 ? -1 : rankIn(byWeight, name);
}

/** What a log says comes before what is missing, so that one more file never hides it. */
function rankOfDoubt({ name, findings = [] }: Verdict): number {
  if (name === "server-logs" && findings[0]?.kind !== "unknown-error") return -2;
  if (name === "serves") return findings.some(hasReason) ? -1 : Infinity;
  return rankIn(["warnings", "server-logs", "files-read", "logs-readable", ...byWeight], name);
}

function leadOf({ name, verdict, counts }: Verdict, isAboutAll: boolean): string {
  if (verdict === "known-defect") return "A server showed a known defect: ";
  if (name === "serves") return isAboutAll && verdict === "violated" ? "No server serves; " : "";
  if (verdict === "unknown" && name === "server-logs")
    return "Inconclusive: a log reports a problem that the other files do not confirm. ";
  if (verdict === "unknown") return name === "warnings" ? "" : "Inconclusive: ";
  const missing = counts?.["missing"] ?? 0;
  return missing === 0 ? "" : `${missing} ${missing === 1 ? "transaction is" : "transactions are"} missing: `;
}

function describeHealth(checks: readonly Verdict[], servers: readonly GivenServer[]): string {
  const serving = servers.filter(isServing).length;
  const service =
    serving === 0
      ? "Service was not examined: add the servers' logs, or their responses to srvr."
      : `${serving === servers.length ? "Every server" : `${serving} of ${servers.length} servers`} served when last seen.`;
  if (servers.every(({ disk }) => disk === undefined))
    return `The given files show nothing wrong, but no disk was given. ${service}`;
  const transactions = checks.find(({ name }) => name === "nothing-missing")?.counts?.["transactions"] ?? 0;
  return `Nothing was found wrong in the ${transactions} transactions on the disks. ${service}`;
}

/** Cuts a text so that it fills at most two lines, if they are broken at spaces. */
export function inTwoLines(whole: string): string {
  const text = whole.replaceAll(/\s+/g, " ").replaceAll(/(\S{30})\S{10,}(\S{40})/g, "$1…$2");
  const second = text.lastIndexOf(" ", columnsMax) + 1;
  if (text.length <= second + columnsMax) return text;
  return `${text.slice(0, text.lastIndexOf(" ", second + columnsMax - 2))} …`;
}
