import { type Zxid, formatLoggedZxid, type Finding } from "../../model/index.ts";
import { unknownBlame } from "../blame.ts";
import { maxBy } from "../collections.ts";
import { describeClaim } from "../sentences/index.ts";
import type { Verdict } from "../verdict.ts";
import { initialZxid, newestOf } from "../zxids.ts";
import type { ExaminedServer } from "./server.ts";
import { verdictFromFindings } from "./verdicts.ts";

/**
 * Detects a loss that all disks share, which a comparison of disks cannot see. For example, a server logs
 * that it refused a client that has seen zxid 5:20, and all disks end at 5:10. Then 5:11 to 5:20 are gone.
 * `voters` is the number of voters, if it is known.
 */
export function checkNothingForgotten(
  servers: readonly ExaminedServer[],
  voters: number | undefined,
): Verdict {
  const newest = newestOf(servers.map(newestZxidOf));
  const claims = servers.flatMap(claimsInLog);
  const check = {
    name: "nothing-forgotten",
    meaning: "No client or log shows a later zxid than the servers have.",
    coverage: { examined: claims.length, skipped: 0 },
    detailIfHolds: `no log names a zxid after ${formatLoggedZxid(newest)}`,
  };

  const claim = maxBy(claims, ({ zxid }) => zxid);
  if (claim === undefined || claim.zxid <= newest) return verdictFromFindings({ ...check, findings: [] });

  const isProven = isLossProven(claim, servers, voters);
  const loss: Finding = {
    kind: "transactions-forgotten",
    details: { claim, newest },
    severity: isProven ? "violation" : "undecided",
    blame: unknownBlame,
    events: [],
    zxid: claim.zxid,
  };
  const verdict = verdictFromFindings({ ...check, findings: [loss] });
  if (isProven) return verdict;

  // The verdict is unknown. The finding's own sentence would state the loss as a fact.
  const detail = `${describeClaim(claim)}, and the given files end at ${formatLoggedZxid(newest)}; another server may have the rest`;
  return { ...verdict, detail };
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

  // Without enough disks, it suffices that there are several servers, and each has refused that zxid.
  const hasRefusedClient = ({ log }: ExaminedServer): boolean => log?.facts?.refused?.seen === claim.zxid;
  return servers.length > 1 && servers.every(hasRefusedClient);
}

function newestZxidOf({ newestZxid, status, log }: ExaminedServer): Zxid {
  return newestOf([newestZxid, status?.zxid, log?.facts?.zxid].filter((zxid) => zxid !== undefined));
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
  const { refused, appliedBeforeStart = initialZxid } = log?.facts ?? {};
  if (refused !== undefined) claims.push({ zxid: refused.seen, server, isClients: true });
  if (appliedBeforeStart !== initialZxid) claims.push({ zxid: appliedBeforeStart, server, isClients: false });
  return claims;
}
