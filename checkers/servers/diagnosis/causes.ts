import { type Finding, formatLoggedZxid, inWords, plural, serverDefect } from "../../../model/index.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import type { ExaminedServer } from "./server.ts";

const typesMax = 4;

/** For each known defect that a verdict blames: what it does, and the releases that fix it. */
export function describeCauses(checks: readonly Verdict[]): readonly string[] {
  const issues = new Map(checks.flatMap(({ issues = [] }) => issues).map((each) => [each.issue, each]));
  return Array.from(issues.values(), ({ issue, summary, fixedIn }) => {
    const branches = serverDefect(issue)?.mergedInto;
    const merged = branches === undefined ? "" : ` Its fix is merged into ${inWords(branches)}.`;
    const fix =
      fixedIn.length === 0
        ? `No release fixes it yet.${merged}`
        : `Fixed in ${inWords(fixedIn)}: upgrade after the repair.`;
    return `${issue}: ${summary} ${fix}`;
  });
}

/** For each range of missing transactions: who lacks it, and of which kinds they are. */
export function describeExtent(
  checks: readonly Verdict[],
  servers: readonly ExaminedServer[],
): readonly string[] {
  const findings = checks.find(({ name }) => name === "nothing-missing")?.findings ?? [];
  return findings
    .filter(({ severity }) => severity === "violation")
    .flatMap((each) => extentOf(each, servers) ?? []);
}

function extentOf(
  { zxid, lastZxid = zxid, witnesses = [], details }: Finding,
  servers: readonly ExaminedServer[],
): string | undefined {
  const logs = servers.find(({ name }) => name === witnesses[0])?.disk?.logs ?? [];
  const types = logs
    .flatMap(({ records }) => records)
    .filter(({ transaction: { header } }) => header.zxid >= zxid! && header.zxid <= lastZxid!)
    .map(({ transaction }) => transaction.body.type);
  if (types.length === 0) return undefined;
  const groups = [...Map.groupBy(types, (type) => type)].toSorted(([, a], [, b]) => b.length - a.length);
  const shown = groups.slice(0, typesMax).map(([type, { length }]) => `${length} ${type}`);
  const range =
    zxid === lastZxid
      ? formatLoggedZxid(zxid!)
      : `${formatLoggedZxid(zxid!)} to ${formatLoggedZxid(lastZxid!)}`;
  return `${String(details?.["server"])} lacks ${plural(types.length, "transaction")}, ${range}: ${inWords(groups.length > typesMax ? [...shown, "others"] : shown)}.`;
}
