import type { Finding } from "../../../model/index.ts";
import { formatCount } from "../../../model/plural.ts";
import { maxBy, minBy } from "../../support/collections.ts";
import { initialZxid } from "../../support/zxids.ts";
import { namesOf } from "../names-of.ts";
import { describeBriefly, when } from "../../verdicts/sentences/index.ts";
import { type Verdict, outcomeOf, outcomeOfSeverity } from "../../verdicts/verdict.ts";
import { type ExaminedServer, type TimedServer, isServingClients, missingFilesOf } from "./server.ts";

/*
 * Chooses the one sentence with which `diagnose` begins. It takes the checks with the worst verdict, picks
 * the most important of them, and then that check's main finding. An *outage* is a server that does not
 * serve, which the check "serves" reports.
 *
 * The sentence is a prefix (`prefixOf`) and the check's own text, or else a statement of health:
 *
 *     violated       3 transactions are missing: <text>.
 *     known-defect   A server showed a known defect: <text>.
 *     unknown        Inconclusive: <text>.
 *     holds          Nothing was found wrong in the 80 transactions on the disks. Every server served ...
 */

/** The properties that matter most, in this order: the first violated one gives the summary. */
const checksByImportance = [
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

/** The findings of these checks may be long past, so the summary first says who serves now. */
const aboutThePast = ["nothing-forgotten", "server-logs"];

const columnsMax = 100;

/**
 * What is wrong, in at most two lines. It describes the most important of the checks with the worst verdict.
 * If no check has found harm, the operator may have come because of the `observed` warning.
 */
export function summaryOf(
  checks: readonly Verdict[],
  servers: readonly ExaminedServer[],
  observed: string | undefined,
): string {
  const outcome = outcomeOf(checks);
  const worstChecks = checks.filter(({ verdict }) => verdict === outcome);
  const mainCheck = outcome === "unknown" ? mainDoubtOf(worstChecks) : mainProblemOf(worstChecks);
  if (outcome === "holds" || mainCheck === undefined) {
    if (observed === undefined) return describeHealth(checks, servers);
    const service = servers.every(isServingClients) ? `${describeNow(servers)}.` : describeService(servers);
    return inTwoLines(`${service} ${withFullStop(observed)}`);
  }

  const problem = describeProblem(mainCheck, servers);
  const isOnlyGap = outcome === "unknown" && !["serves", "server-logs"].includes(mainCheck.name);
  return isOnlyGap && observed !== undefined ? inTwoLines(`${problem} ${withFullStop(observed)}`) : problem;
}

function mainProblemOf(checks: readonly Verdict[]): Verdict | undefined {
  // Servers that each run alone also have different data. The summary names the cause, not that consequence.
  const hasStandaloneServers = ({ findings = [] }: Verdict): boolean =>
    findings.filter(({ kind }) => kind === "standalone-server").length > 1;
  return checks.find(hasStandaloneServers) ?? firstInOrder(checks, checksByImportance);
}

/**
 * Chooses among unknown verdicts. What a log says comes before what is missing, so that an additional file
 * which cannot be read never hides it.
 */
function mainDoubtOf(checks: readonly Verdict[]): Verdict | undefined {
  // What else such a log seems to show may be wrong.
  const misread = checks.find(({ findings = [] }) => findings[0]?.kind === "unread-layout");
  if (misread !== undefined) return misread;
  const outage = checks.find(({ name }) => name === "serves");
  // A server that is gone now matters more than anything that was logged before.
  const isGone = ({ details }: Finding): boolean =>
    details?.["case"] !== "no-sign-of-service" && details?.["case"] !== "unfinished-start";
  if (outage?.findings?.some(isGone)) return outage;
  const recognizedError = checks.find(
    ({ name, findings = [] }) => name === "server-logs" && findings[0]?.kind !== "unknown-error",
  );
  if (recognizedError !== undefined) return recognizedError;

  // An outage comes next if its reason is known, and last otherwise.
  if (outage?.findings?.some(hasReason) === true) return outage;

  const otherChecks = checks.filter((check) => check !== outage);
  const order = ["server-logs", "files-read", "logs-readable", ...checksByImportance];
  return firstInOrder(otherChecks, order) ?? outage;
}

/** Checks that the order does not name come last. */
function firstInOrder(checks: readonly Verdict[], order: readonly string[]): Verdict | undefined {
  return minBy(checks, ({ name }) => (order.includes(name) ? order.indexOf(name) : order.length));
}

function hasReason({ details }: Finding): boolean {
  return (
    (details?.["reason"] ?? details?.["links"] ?? details?.["lastLine"]) !== undefined ||
    details?.["case"] === "stopped"
  );
}

/** The check's full text, or a brief one about its main finding if the full text is too long or omits it. */
function describeProblem(check: Verdict, servers: readonly TimedServer[]): string {
  const allFindings = check.findings ?? [];
  // Only the findings that are as grave as the verdict have caused it.
  const decisiveFindings = allFindings.filter(
    ({ severity }) => outcomeOfSeverity[severity] === check.verdict,
  );
  const isAboutAll = servers.length > 1 && decisiveFindings.length === servers.length;
  const isPast =
    (aboutThePast.includes(check.name) && allFindings[0]?.kind !== "unread-layout") ||
    allFindings[0]?.details?.["case"] === "repeated-outages";
  const now = isPast ? describeNow(servers) : undefined;
  const sentence = (text: string): string => {
    const problem = withFullStop(prefixOf(check, isAboutAll) + text);
    if (now === undefined) return problem;
    if (check.verdict !== "violated") return `${now}. ${problem}`;
    // The first sentence is the page's headline, so it must not be good news alone.
    const beginsWithName = servers.some(({ name }) => problem.startsWith(`${name} `));
    return `${now}, but ${beginsWithName ? problem : problem[0]!.toLowerCase() + problem.slice(1)}`;
  };
  const fullText = sentence(check.violation?.summary ?? check.detail);

  // The server that knows the reason for an outage need not be the one that proves it.
  const findingWithReason = check.name === "serves" ? allFindings.find(hasReason) : undefined;
  const mainFinding = findingWithReason ?? decisiveFindings[0];
  if (mainFinding === undefined) return inTwoLines(fullText);

  const fitsUncut = inTwoLines(fullText) === fullText;
  // After a cause, the sentences of its witnesses say nothing new.
  if (fitsUncut && decisiveFindings.includes(mainFinding) && mainFinding.details?.["case"] !== "stopped")
    return fullText;
  return inTwoLines(sentence(describeBriefly(mainFinding)));
}

function describeNow(servers: readonly TimedServer[]): string | undefined {
  const serving = servers.filter(isServingClients);
  if (serving.length === 0) return undefined;
  if (serving.length < servers.length)
    return `${serving.length} of ${servers.length} servers ${serving.length === 1 ? "serves" : "serve"}`;
  const subject = servers.length === 1 ? `${servers[0]!.name} serves` : "All servers serve";
  const repaired = servers.filter(({ incarnations }) => incarnations.at(-2)?.end?.state === "has failed");
  const last = maxBy(repaired, ({ now }) => now.sinceMs ?? 0);
  return last === undefined ? subject : `${subject} again${when("since", last.now.sinceMs)}`;
}

function withFullStop(text: string): string {
  return /[.?]$/.test(text) ? text : `${text}.`;
}

/** The words before a check's own text. `isAboutAll` says that it has a finding for every server. */
function prefixOf({ name, verdict, counts, findings = [] }: Verdict, isAboutAll: boolean): string {
  if (verdict === "known-defect") return "A server showed a known defect: ";
  if (verdict === "unknown") return prefixOfDoubt(name, findings[0]);

  if (name === "serves") return isAboutAll ? "No server serves; " : "";
  const missing = counts?.["missing"] ?? 0;
  if (missing === 0) return "";
  return missing === 1 ? "1 transaction is missing: " : `${missing} transactions are missing: `;
}

function prefixOfDoubt(checkName: string, first: Finding | undefined): string {
  if (checkName === "serves") return "";
  if (first?.kind === "unread-layout") return "";
  if (first?.kind === "jvm-error") return "A log shows an error of the JVM. ";
  if (checkName === "server-logs")
    return "Inconclusive: a log reports a problem that the other files do not confirm. ";
  return "Inconclusive: ";
}

function describeService(servers: readonly TimedServer[]): string {
  const serving = servers.filter(isServingClients).length;
  if (serving === 0) return "Service was not examined: add the servers' logs, or their responses to srvr.";
  const subject = serving === servers.length ? "Every server" : `${serving} of ${servers.length} servers`;
  return `${subject} served when last seen.`;
}

function describeHealth(checks: readonly Verdict[], servers: readonly ExaminedServer[]): string {
  const service = describeService(servers);
  if (servers.every(({ disk, log, status }) => (disk ?? log) === undefined && status?.role !== undefined))
    return `${servers.length === 1 ? "The server serves" : describeNow(servers)}, and no response shows anything wrong. No disk or log was examined.`;
  if (servers.every(({ disk }) => disk === undefined))
    return `The given files show nothing wrong, but no disk was given. ${service}`;
  const transactions = checks.find(({ name }) => name === "nothing-missing")?.counts?.["transactions"] ?? 0;
  if (transactions === 0)
    return `The disks have no transaction, as in an ensemble that has had no client. ${service}`;
  const sound = `Nothing was found wrong in the ${formatCount(transactions)} transactions on the disks`;
  return inTwoLines(`${sound}${describeAbsentData(servers)}. ${service}`);
}

/** A minority of such disks breaks no check, but nobody should take them for copies of the data. */
function describeAbsentData(servers: readonly ExaminedServer[]): string {
  const withDisks = servers.filter(({ disk }) => disk !== undefined);
  const empty = withDisks.filter(({ newestZxid }) => newestZxid === initialZxid);
  if (empty.length > 0) return `, but none is on that of ${namesOf(empty)}`;
  const withoutLogs = withDisks.filter((server) => missingFilesOf(server)?.part === "dataLogDir");
  return withoutLogs.length > 0 ? `, but ${namesOf(withoutLogs)} came without transaction logs` : "";
}

/** Cuts a text so that it fills at most two lines, if they are broken at spaces. */
export function inTwoLines(whole: string): string {
  // A word of 80 characters or more, such as a path, keeps only its first 30 and its last 40.
  const text = whole.replaceAll(/\s+/g, " ").replaceAll(/(\S{30})\S{10,}(\S{40})/g, "$1…$2");
  // The first line ends at its last space. The rest of its width is lost, so less than two full lines fit.
  const secondLineStart = text.lastIndexOf(" ", columnsMax) + 1;
  const lengthMax = secondLineStart + columnsMax;
  if (text.length <= lengthMax) return text;
  const ellipsis = " …";
  return text.slice(0, text.lastIndexOf(" ", lengthMax - ellipsis.length)) + ellipsis;
}
