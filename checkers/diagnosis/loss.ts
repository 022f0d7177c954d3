import { type ServerDisk, ZnodeTree, type Zxid, formatLoggedZxid } from "../../model/index.ts";
import { describeClaim, describeTreeDifference } from "../sentences/index.ts";
import { treeDifferences } from "../transaction-logs/index.ts";
import type { Verdict } from "../verdict.ts";
import { namesOf } from "../names-of.ts";
import { violationOn, verdictFromFindings } from "./members.ts";
import type { ExaminedServer } from "./server.ts";

/**
 * Detects a loss that all disks share, which a comparison of disks cannot see. For example, a server logs
 * that it refused a client that has seen zxid 5:20, and all disks end at 5:10. Then 5:11 to 5:20 are gone.
 * `voters` is the number of voters, if it is known.
 */
export function checkNothingForgotten(
  servers: readonly ExaminedServer[],
  voters: number | undefined,
): Verdict {
  const newest = Math.max(0, ...servers.map(newestZxidOf));
  const claims = servers.flatMap(claimsInLog);
  const [worst] = claims.filter(({ zxid }) => zxid > newest).sort((a, b) => b.zxid - a.zxid);
  const loss = worst && {
    ...violationOn([], { kind: "transactions-forgotten", details: { claim: worst, newest } }),
    zxid: worst.zxid,
  };
  const verdict = verdictFromFindings({
    name: "nothing-forgotten",
    meaning: "No client or log shows a later zxid than the servers have.",
    findings: loss === undefined ? [] : [loss],
    coverage: { examined: claims.length, skipped: 0 },
    detailIfHolds: `no log names a zxid after ${formatLoggedZxid(newest)}`,
  });

  if (worst === undefined || isLossProven(worst, servers, voters)) return verdict;

  // A server that was not given may have the transactions, so the loss is not proven.
  const { violation: _, findings = [], ...rest } = verdict;
  return {
    ...rest,
    findings: findings.map((finding) => ({ ...finding, severity: "undecided" })),
    verdict: "unknown",
    detail: `${describeClaim(worst)}, and the given files end at ${formatLoggedZxid(newest)}; another server may have the rest`,
  };
}

/** The operator may have given only some servers. True if these are enough to call the claimed zxid lost. */
function isLossProven(
  claim: ZxidClaim,
  servers: readonly ExaminedServer[],
  voters: number | undefined,
): boolean {
  // A committed transaction is on a majority, and any two majorities share a server. If the number of voters
  // is unknown, a single disk does not count as a majority.
  const diskCount = servers.filter(({ disk }) => disk !== undefined).length;
  const voterCount = voters ?? Math.max(2, servers.length);
  if (diskCount > voterCount / 2) return true;

  const hasRefusedClient = ({ log }: ExaminedServer): boolean => log?.facts?.refused?.seen === claim.zxid;
  return servers.length > 1 && servers.every(hasRefusedClient);
}

function newestZxidOf({ newest, status, log }: ExaminedServer): Zxid {
  return Math.max(newest ?? 0, status?.zxid ?? 0, log?.facts?.zxid ?? 0);
}

/** A server's log says that this zxid once existed. */
type ZxidClaim = {
  readonly zxid: Zxid;
  readonly server: string;
  /** True if a refused client had seen it; false if the server had applied it before a restart. */
  readonly isClients: boolean;
};

function claimsInLog({ name: server, log }: ExaminedServer): readonly ZxidClaim[] {
  const claims: ZxidClaim[] = [];
  const { refused, appliedBeforeStart = 0 } = log?.facts ?? {};
  if (refused !== undefined) claims.push({ zxid: refused.seen, server, isClients: true });
  if (appliedBeforeStart !== 0) claims.push({ zxid: appliedBeforeStart, server, isClients: false });
  return claims;
}

/**
 * The tree with which a server starts; undefined if that takes logs that were only skimmed, or a snapshot
 * that is too large.
 */
export function treeAtStart({ disk, start }: ExaminedServer): ZnodeTree | undefined {
  if (disk === undefined || start?.starts !== "yes") return undefined;
  const after = start.snapshot?.zxid ?? 0;
  if (isSkimmedAfter(disk, after)) return undefined;
  const tree = start.snapshot === undefined ? new ZnodeTree() : start.snapshot.readTree?.();
  if (tree === undefined) return undefined;

  for (const { transaction } of disk.logs.flatMap(({ records }) => records))
    if (transaction.header.zxid > after) tree.applyWithoutResponse(transaction.header, transaction.body);
  return tree;
}

function isSkimmedAfter({ skimmed = [] }: ServerDisk, zxid: Zxid): boolean {
  return skimmed.some(({ runs }) => runs.some(({ to }) => to > zxid));
}

const shownMax = 5;

/** How the znodes of each server differ from those of the newest, in sentences. */
export function differingZnodes(
  servers: readonly ExaminedServer[],
  newest: ExaminedServer,
): readonly string[] {
  const tree = treeAtStart(newest);
  if (tree === undefined) return [];
  return servers.flatMap((server) => {
    const other = server === newest ? undefined : treeAtStart(server);
    if (other === undefined) return [];
    const differences = [...treeDifferences({ name: newest.name, tree }, { name: server.name, tree: other })];
    // Differences in metadata are spelled out only if there are no others.
    const inContent = differences.filter(({ field }) => field === "missing" || field === "data");
    const shown = (inContent.length > 0 ? inContent : differences).slice(0, shownMax);
    const sentences = shown.map((difference) => describeTreeDifference(difference));
    const omitted = differences.length - shown.length;
    if (omitted > 0) sentences.push(`${omitted} more znodes differ between ${namesOf([newest, server])}`);
    return sentences;
  });
}
