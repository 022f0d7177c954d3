/*
 * ZAB's invariants on the timeline. They find a loss that all disks share, which no comparison of disks can
 * see. Most compare two moments of the past, so later writes cannot hide it.
 */
import {
  type Finding,
  type ServerDisk,
  type Zxid,
  counterOf,
  epochOf,
  successorOf,
} from "../../../model/index.ts";
import { unknownBlame } from "../../verdicts/blame.ts";
import { maxBy, sumBy } from "../../support/collections.ts";
import { names } from "../names-of.ts";
import { type Term, lagMsMax } from "../server-logs/index.ts";
import { type Voting, runsOf } from "../transaction-logs/index.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import { initialZxid, newestOf } from "../../support/zxids.ts";
import { type ExaminedServer, hasOnlyMyid, isServing, lastLoggedZxid } from "./server.ts";
import { shortStartsOf } from "./timeline.ts";
import { undecidedOn, verdictFromFindings, violationOn } from "./verdicts.ts";

/**
 * A log says that this zxid was committed: a refused client had seen it, or else the server has served it.
 */
type Claim = { readonly zxid: Zxid; readonly server: string; readonly isClients: boolean };

const kind = "history-rewound";

/** A server stops reading requests when this many are open: the default of globalOutstandingLimit. */
const openProposalsPerServerMax = 1000;

export function checkNothingForgotten(
  servers: readonly ExaminedServer[],
  voting: Voting,
  isOfRun: boolean,
): Verdict {
  const allClaims = servers.flatMap(({ name, terms }) => terms.flatMap((term) => claimsOf(name, term)));
  const claims = allClaims.filter(namesTransaction);
  const tails = servers.flatMap((server) => findDroppedTails(server, servers));
  // Injected faults keep proposals open for long, and a follower that returns then drops them rightly.
  const openMax = isOfRun ? openProposalsPerServerMax * Math.max(voting.voterCount, servers.length) : 0;
  const suspiciousTails = tails
    .filter(({ finding, length }) => length > openMax || finding.severity === "violation")
    .map(({ finding }) => finding);
  const all = [
    ...findMissingNow(servers, claims, voting),
    ...servers.flatMap(findShortLeaders),
    ...findRepeatedEpochs(servers),
    ...servers.flatMap((server) => findLostCommits(server, claims)),
    ...suspiciousTails,
    ...findForgottenEpoch(servers, allClaims, voting),
  ].map(doubtIfUntimed);
  // One loss breaks several of these invariants, on several servers.
  const clearest = all.find(({ severity }) => severity === "violation") ?? all[0];
  const refusingLeaders = servers
    .flatMap(({ terms }) => terms)
    .filter((term) => isInCharge(term) && term.refusal);
  const tolerated = {
    "clients ahead of a leader": refusingLeaders.length,
    "tails dropped in a run": tails.length - suspiciousTails.length,
    "replaced disks": sumBy(servers, (server) => shortStartsOf(server).length),
  };
  return verdictFromFindings({
    name: "nothing-forgotten",
    findings: clearest === undefined ? findLogsWithoutInfo(servers) : [clearest],
    coverage: { examined: claims.length, skipped: 0 },
    tolerated: clearest === undefined ? tolerated : {},
    detailIfHolds: "no log names a committed zxid that the servers lacked later",
  });
}

/** Without times, lines that were pasted twice look like a return to the past. */
function doubtIfUntimed(finding: Finding): Finding {
  return finding.kind === kind && finding.details?.["timeMs"] === undefined
    ? { ...finding, severity: "undecided" }
    : finding;
}

function claimsOf(server: string, { service, baseZxid, snapshotZxid, refusal }: Term): readonly Claim[] {
  const served = snapshotZxid ?? (service && baseZxid) ?? initialZxid;
  const claims = [
    { server, zxid: served, isClients: false },
    { server, zxid: refusal?.seen ?? initialZxid, isClients: true },
  ];
  return claims.filter(({ zxid }) => zxid !== initialZxid);
}

/** A zxid with the counter 0 only proves that its epoch was established. */
function namesTransaction({ zxid }: Claim): boolean {
  return counterOf(zxid) > 0;
}

function findLogsWithoutInfo(servers: readonly ExaminedServer[]): readonly Finding[] {
  const lacking = names(servers.filter(({ log }) => log?.lacksInfo === true));
  return lacking.length === 0
    ? []
    : [undecidedOn(lacking, { kind: "log-without-info", details: { servers: lacking } })];
}

function isInCharge({ role }: Term): boolean {
  return role === "leader" || role === "standalone";
}

/** The last observations: some server has each committed zxid. */
function findMissingNow(
  servers: readonly ExaminedServer[],
  claims: readonly Claim[],
  voting: Voting,
): readonly Finding[] {
  const newest = newestNow(servers);
  const claim = maxBy(claims, ({ zxid }) => zxid);
  if (claim === undefined || claim.zxid <= newest) return [];

  // If one dataLogDir was not collected, a disk without transaction logs proves nothing.
  const mayLackLogs = servers.some(lacksLoggedTransactions);
  const witnesses = servers.filter(({ disk }) => disk !== undefined && !(mayLackLogs && hasNoLogs(disk)));
  // Any two quorums overlap. If the voters are only a guess, one disk is no quorum.
  const hasQuorum = voting.isQuorum(witnesses) && (voting.isKnown || witnesses.length > 1);
  const doAllRefuse =
    servers.length > 1 &&
    servers.every(({ terms }) => terms.some(({ refusal }) => refusal?.seen === claim.zxid));
  const isProven = hasQuorum || doAllRefuse;
  return [
    {
      kind: "transactions-forgotten",
      details: { claim, newest, isProven },
      severity: isProven ? "violation" : "undecided",
      blame: unknownBlame,
      events: [],
      zxid: claim.zxid,
    },
  ];
}

function newestNow(servers: readonly ExaminedServer[]): Zxid {
  // A log may have been copied after its disk, but it cannot be ahead of a disk that has nothing.
  const zxids = servers.flatMap((server) => [
    server.newestZxid,
    server.status?.zxid,
    hasOnlyMyid(server) ? undefined : lastLoggedZxid(server),
  ]);
  return newestOf(zxids.filter((zxid) => zxid !== undefined));
}

/** Some server is in each epoch that was established, or in a later one. Its zxid shows that only after a write. */
function findForgottenEpoch(
  servers: readonly ExaminedServer[],
  claims: readonly Claim[],
  voting: Voting,
): readonly Finding[] {
  const claim = maxBy(claims, ({ zxid }) => zxid);
  if (claim === undefined || namesTransaction(claim)) return [];
  const newest = newestNow(servers);
  const epochs = servers.flatMap(({ now, disk }) => [now.epoch ?? 0, disk?.currentEpoch?.epoch ?? 0]);
  if (epochOf(claim.zxid) <= Math.max(epochOf(newest), ...epochs)) return [];

  // Not every release logs the epoch that a server joins. The leader's is the newest, if we have it.
  const hasLeader = servers.some(
    (server) => isServing(server) && server.now.role === "leader" && server.now.epoch,
  );
  if (!hasLeader && servers.some(({ now, terms }) => now.epoch === undefined && terms.at(-1)?.election))
    return [];

  const withEpochs = servers.filter(({ disk }) => disk?.currentEpoch !== undefined);
  const refusesForLong = ({ refusal }: Term): boolean =>
    refusal?.seen === claim.zxid && refusal.forMs > lagMsMax;
  const isProven =
    (voting.isQuorum(withEpochs) && (voting.isKnown || withEpochs.length > 1)) ||
    (servers.length > 2 && servers.every(({ terms }) => terms.some(refusesForLong)));
  return [
    {
      kind: "transactions-forgotten",
      details: { case: "epoch-forgotten", claim, newest, isProven },
      severity: isProven ? "violation" : "undecided",
      blame: unknownBlame,
      events: [],
    },
  ];
}

function hasNoLogs(disk: ServerDisk): boolean {
  return runsOf(disk).length === 0;
}

/** True if a server's messages name a later transaction than its disk has, and that has no transaction log. */
function lacksLoggedTransactions(server: ExaminedServer): boolean {
  const { disk, newestZxid = initialZxid } = server;
  if (disk === undefined || !hasNoLogs(disk) || hasOnlyMyid(server)) return false;
  const logged = lastLoggedZxid(server) ?? initialZxid;
  return counterOf(logged) > 0 && logged > newestZxid;
}

/**
 * A server never begins with less than it had. That is how a disk is replaced, so it does harm only if it
 * then leads.
 */
function findShortLeaders(server: ExaminedServer): readonly Finding[] {
  return shortStartsOf(server).flatMap(({ terms, loaded }) => {
    const first = terms.find(({ baseZxid }) => baseZxid !== undefined);
    if (first === undefined || !isInCharge(first)) return [];
    return violationOn([server], {
      kind,
      details: { case: "short-leader", server: server.name, zxid: loaded!, timeMs: first.service?.timeMs },
    });
  });
}

/** An epoch is established once, unless a quorum has forgotten its promises. */
function findRepeatedEpochs(servers: readonly ExaminedServer[]): readonly Finding[] {
  const established = servers.flatMap((server) =>
    server.terms.flatMap(({ established: when, epoch }) =>
      when && epoch ? { server, epoch, timeMs: when.timeMs } : [],
    ),
  );
  return [...Map.groupBy(established, ({ epoch }) => epoch)].flatMap(([epoch, terms]) => {
    // One line may have been given twice.
    if (new Set(terms.map(({ timeMs }) => timeMs)).size < 2) return [];
    const { server, timeMs } = maxBy(terms, (term) => term.timeMs ?? 0)!;
    return violationOn([server], {
      kind,
      details: { case: "repeated-epoch", server: server.name, epoch, timeMs },
    });
  });
}

/** What was committed is never truncated: each term begins with all that was committed before it. */
function findLostCommits(server: ExaminedServer, allClaims: readonly Claim[]): readonly Finding[] {
  const { name, terms } = server;
  let served: Claim | undefined;
  for (const term of terms) {
    const { service, baseZxid, established, epoch = 0, refusal } = term;
    const lost = (claim: Claim, zxid: Zxid, timeMs: number | undefined): readonly Finding[] => [
      violationOn([server], { kind, details: { server: name, claim, zxid, timeMs } }),
    ];
    // Its own log gives the order for a follower. A leader comes after all older epochs, in any log.
    const earlier = established ? allClaims.filter(({ zxid }) => epochOf(zxid) < epoch) : [];
    const claim = maxBy(served ? [served, ...earlier] : earlier, ({ zxid }) => zxid);
    if (service && claim && baseZxid !== undefined && baseZxid < claim.zxid)
      return lost(claim, baseZxid, service.timeMs);

    const own = claimsOf(name, term).filter(namesTransaction);
    const ofClient = own.find(({ isClients }) => isClients);
    if (refusal && ofClient && isInCharge(term)) {
      // A client of a later epoch only shows that this leader is deposed.
      const isLasting = refusal.forMs > lagMsMax && epochOf(refusal.seen) === epochOf(refusal.own);
      if (term.role === "standalone" || isLasting) return lost(ofClient, refusal.own, refusal.timeMs);
    }
    served = own.find(({ isClients }) => !isClients) ?? served;
  }
  return [];
}

/** `length` counts the dropped transactions of the follower's last epoch. */
type DroppedTail = { readonly finding: Finding; readonly length: number };

/**
 * A follower has dropped transactions for a leader that began empty, or that had itself proposed them. No log
 * says whether they were committed. But if the follower served before that leader's epoch began, they belong
 * to an earlier life of the ensemble.
 */
function findDroppedTails(server: ExaminedServer, all: readonly ExaminedServer[]): readonly DroppedTail[] {
  const emptyLeaders = all
    .flatMap(({ terms }) => terms)
    .filter(({ established, baseZxid }) => established && baseZxid === initialZxid);
  return server.terms.flatMap(({ service, ownZxid = initialZxid, baseZxid, epoch }) => {
    if (service === undefined || baseZxid === undefined || counterOf(ownZxid) === 0) return [];
    const leader = emptyLeaders.find((term) => term.epoch === (epoch ?? epochOf(baseZxid)));
    const isOwnEpoch = epochOf(ownZxid) === (epoch ?? leader?.epoch);
    if (isOwnEpoch ? ownZxid <= baseZxid : leader === undefined) return [];
    const details = {
      case: "dropped-tail",
      server: server.name,
      from: ownZxid,
      wasLeaderEmpty: leader !== undefined,
      zxid: baseZxid,
      timeMs: service.timeMs,
    } as const;
    const hasServedBefore = server.terms.some(
      (term) => (term.service?.timeMs ?? NaN) < (leader?.election?.timeMs ?? NaN),
    );
    const finding = hasServedBefore
      ? violationOn([server], { kind, details })
      : undecidedOn([server.name], { kind, details });
    const kept = baseZxid < ownZxid ? baseZxid : initialZxid;
    return { finding, length: ownZxid - successorOf(kept, ownZxid, server.disk?.firstCounter) + 1 };
  });
}
