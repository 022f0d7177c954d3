import { serverDefects } from "../../../model/defects/index.ts";
import type { LogFindingKind } from "../../../model/index.ts";
import { inWords } from "../../../model/plural.ts";
import { type Zxid, epochOf, formatLoggedZxid } from "../../../model/zxid.ts";
import { type BrokenLink, describeLink } from "./links.ts";
import { type Sentences, fileName } from "./words.ts";

/** Equal lines of a log. `quote` is the first one, or the text of a user's pattern. */
type LogLines = {
  server: string;
  count: number;
  timeMs?: number | undefined;
  zeroMs?: number | undefined;
  quote?: string | undefined;
  /** At most one for each line: the transaction that it warns about. */
  zxids?: readonly Zxid[] | undefined;
};

/** What keeps a server from starting, and where it is on the disk. */
type StartProblem = { file?: string | undefined; offset?: number | undefined; reason: string };

/** `reason` is a warning in the server's own log, or in that of `loggedBy`. */
type Outage = {
  server: string;
  /** Set if the links should name the server by its myid. */
  id?: number | undefined;
  links?: readonly BrokenLink[];
  reason?: string | undefined;
  loggedBy?: string | undefined;
  /** What another program has last written to the log of a server that has not started. */
  lastLine?: string | undefined;
};

/** A zxid in a server's log: one that a client had seen, or its own. */
type ZxidClaim = { server: string; zxid: Zxid; isClients: boolean };

/** A server has continued from this zxid. */
type Rewind = { server: string; zxid: Zxid; timeMs: number | undefined };

/** The details of findings about what servers log, and the state of an ensemble. */
export interface ServerDetails extends Record<LogFindingKind, LogLines> {
  "cannot-start": { server: string; release: string; refusal: string } & StartProblem;
  "may-not-start": { server: string; reason: string };
  "server-down": Outage;
  "not-serving": Outage;
  "no-sign-of-service": Outage;
  "unfinished-start": Outage;
  "refuses-clients": Outage & { count: number; sinceMs: number | undefined };
  "keeps-refusing": Outage & { count: number; sinceMs: number | undefined };
  "ends-with-error": Outage;
  "no-service-after-error": Outage & { sinceMs: number | undefined };
  "cannot-join": Outage & { failedJoins: number };
  "without-leader": Outage & { forMs: number };
  "repeated-outages": Outage & { outages: number; sinceMs: number };
  "duplicate-id": { servers: readonly string[]; id: string };
  "given-twice": { servers: readonly string[] };
  "standalone-server": { server: string };
  "starts-standalone": { server: string };
  "epoch-ahead": { server: string; epoch: number; others: readonly string[] };
  "split-brain": { servers: readonly string[] };
  "configurations-differ": { groups: readonly { servers: readonly string[]; voters: string }[] };
  "transactions-forgotten": { claim: ZxidClaim; newest: Zxid; isProven: boolean };
  "epoch-forgotten": { claim: ZxidClaim; newest: Zxid; isProven: boolean };
  "log-without-info": { servers: readonly string[] };
  "history-rewound": Rewind & { claim: ZxidClaim };
  "short-leader": Rewind;
  "dropped-tail": Rewind & { from: Zxid; wasLeaderEmpty: boolean };
  "mixed-log": { server: string };
  "may-lead": { server: string };
  "repeated-epoch": Omit<Rewind, "zxid"> & { epoch: number };
  "crash-loop": Outage & { starts: number; sinceMs: number | undefined };
  gone: Outage & {
    state: "is silent" | "is left behind" | "has left" | "is unreachable";
    sinceMs: number | undefined;
    /** Why a running server's status could not be had. */
    failure?: string | undefined;
  };
  /** `haveAllServed` is true if all given servers served until then. */
  stopped: { server: string; wasLeader: boolean; haveAllServed: boolean; timeMs: number | undefined };
  "voters-missing": { leader: string; voters: number; inSync: number };
  "failure-counted": { server: string; counter: string; value: number; meaning: string };
  "no-recovery": { isDown: boolean; waited: string; error: string; hint: string };
}

/** Their sentences. */
export const serverSentences: Sentences<ServerDetails> = {
  "unknown-error": (lines) =>
    `${describePlace(lines)}: ${lines.quote ?? `It logged more than ${complaintsMax} kinds of errors`}.`,
  "repeated-error": (lines) => `${describePlace(lines)}: It keeps logging: ${lines.quote}.`,
  "jvm-error": (lines) => `${describePlace(lines)}: ${lines.quote}.`,
  "unread-layout": ({ server, quote }) =>
    `The layout of the log of ${server} is not understood, so that log can show no loss or outage: ${quote}`,
  "known-exception": (lines) => `${describePlace(lines)}: ${lines.quote}`,
  "user-pattern": (lines) => `${describePlace(lines)}: ${lines.quote}`,
  "digest-mismatch": logs(
    "Its digest differs from the one that the leader logged with the same transaction.",
  ),
  "replay-overtakes-commit": logs(
    "It could not replay its log at the end of a term, while the thread that applies commits still ran.",
  ),
  "request-too-long": logs("It refused a request above jute.maxbuffer."),
  "cannot-truncate": logs("It could not truncate its log as its leader asked, and exits."),
  "zxid-order-warning": logs("It warns that its log has transactions twice or out of order."),
  "snapshot-survives-truncation": logs(
    "Its leader had it truncate its log, and it continued with a snapshot that holds the truncated transactions.",
  ),
  "serves-too-early": logs(
    "It began to serve before it had applied all of its synchronization, and so refused a client that had seen more.",
  ),
  "commit-failed": logs("After a mismatch of digests, a committed write failed with a NullPointerException."),
  "refuses-current-epoch": asRecorded("refuses-current-epoch"),
  "refuses-accepted-epoch": asRecorded("refuses-accepted-epoch"),
  "refuses-without-snapshot": asRecorded("refuses-without-snapshot"),
  "refuses-empty-log": asRecorded("refuses-empty-log"),
  "unreadable-check": asRecorded("unreadable-check"),
  "commit-without-proposal": asRecorded("commit-without-proposal"),
  "commit-skips-proposal": asRecorded("commit-skips-proposal"),
  "unexpected-ack": asRecorded("unexpected-ack"),
  "monitor-without-server": asRecorded("monitor-without-server"),
  "log-thread-outlives-term": asRecorded("log-thread-outlives-term"),
  "acl-missing": asRecorded("acl-missing"),
  "refuses-missing-acl": asRecorded("refuses-missing-acl"),
  "refuses-zeroed-log": asRecorded("refuses-zeroed-log"),
  "refuses-hole": asRecorded("refuses-hole"),
  "cannot-start": (details) =>
    `${details.server} will not start ${details.refusal === "unused-logs" ? "with its data" : `on ${details.release}`}: ${reasonOf(details)}`,
  "may-not-start": ({ server, reason }) => `${server} may not start: ${reason}`,
  "server-down": (outage) => `${outage.server} ended with an error${quoted(outage)}`,
  "not-serving": (outage) => causeFirst(outage, "does not serve"),
  "no-sign-of-service": (outage) => causeFirst(outage, "is not seen to serve clients at the end of its log"),
  "unfinished-start": (outage) =>
    `${outage.server} has not finished its start at the end of its log${quoted(outage)}`,
  "refuses-clients": (outage) =>
    `${outage.server} has refused clients ${times(outage.count)}${when("since", outage.sinceMs)}, and shows no new session${quoted(outage)}`,
  "keeps-refusing": (outage) =>
    `${outage.server} keeps refusing clients, ${times(outage.count)}${when("since", outage.sinceMs)}${quoted(outage)}`,
  "ends-with-error": (outage) =>
    `${outage.server} served, but its log ends with an error of another program${quoted(outage)}`,
  "no-service-after-error": (outage) =>
    `${outage.server} shows no new session after an error${when("at", outage.sinceMs)}${quoted(outage)}`,
  "cannot-join": (outage) =>
    `${outage.server} does not serve, and has failed ${outage.failedJoins} times to join a leader${quoted(outage)}`,
  "without-leader": (outage) =>
    causeFirst(outage, `has been without a leader for ${Math.round(outage.forMs / 60_000)} minutes`),
  "repeated-outages": (outage) =>
    `${outage.server} stopped serving ${times(outage.outages)}${when("since", outage.sinceMs)}, more often than servers started${quoted(outage)}`,
  "duplicate-id": ({ servers, id }) => `${inWords(servers)} have the same id, ${id}`,
  "given-twice": ({ servers }) =>
    `${inWords(servers)} answer alike, so they are one server under two names, or copies of one server: give each server once`,
  "standalone-server": ({ server }) => `${server} runs standalone, apart from the others`,
  "starts-standalone": ({ server }) =>
    `the zoo.cfg of ${server} lists no other server, so it will start standalone, apart from the others`,
  "epoch-ahead": ({ server, epoch, others }) =>
    `${server} has accepted epoch ${epoch}, so it cannot join a leader that ${inWords(others)} elect without it`,
  "split-brain": ({ servers }) => `${inWords(servers)} each lead`,
  "configurations-differ": ({ groups }) =>
    "the configurations differ: " +
    groups.map(({ servers, voters }) => `the voters of ${inWords(servers)} are ${voters}`).join(", and "),
  "transactions-forgotten": ({ claim, newest, isProven }) =>
    isProven
      ? `Transactions were lost: ${describeClaim(claim)}, and no server has more than ${formatLoggedZxid(newest)}`
      : `${describeClaim(claim)}, and the given files end at ${formatLoggedZxid(newest)}; another server may have the rest`,
  "epoch-forgotten": ({ claim, newest, isProven }) =>
    isProven
      ? `Epoch ${epochOf(claim.zxid)} was lost: ${describeClaim(claim)}, and no server has more than ${formatLoggedZxid(newest)}`
      : `${describeClaim(claim)}, and the given files end before that epoch; another server may have it`,
  "log-without-info": ({ servers }) =>
    `${servers.length === 1 ? "the log" : "the logs"} of ${inWords(servers)} ${servers.length === 1 ? "lacks" : "lack"} ZooKeeper's lines of the level INFO, which alone show a loss of data or a dead follower`,
  "history-rewound": ({ server, claim, zxid, timeMs }) =>
    `Transactions were lost${when("by", timeMs)}: ${server} served only ${formatLoggedZxid(zxid)}, but ${describeClaim(claim)}`,
  "short-leader": ({ server, zxid, timeMs }) =>
    `Transactions were lost${when("at", timeMs)}: ${server} started with ${zxid === 0 ? "an empty disk" : `an older disk, at ${formatLoggedZxid(zxid)}`}, and the ensemble continued from that`,
  "dropped-tail": ({ server, from, zxid, timeMs, wasLeaderEmpty }) =>
    `${server} gave up its transactions up to ${formatLoggedZxid(from)}${when("at", timeMs)}, for a leader ${wasLeaderEmpty ? "that began empty and had" : "of the same epoch that had only"} ${formatLoggedZxid(zxid)}`,
  "repeated-epoch": ({ server, epoch, timeMs }) =>
    `${server} established epoch ${epoch}${when("at", timeMs)}, which had been established before, as after a quorum has lost its data`,
  "mixed-log": ({ server }) =>
    `The log of ${server} changes its myid or goes back in time, so only its last part was followed: give each log file as it is`,
  "may-lead": ({ server }) =>
    `${server} does not serve clients, which is right only if it leads with leaderServes=no: give all servers, and allow conf`,
  "crash-loop": (loop) =>
    `${loop.server} is in a crash loop, with ${loop.starts} starts${when("since", loop.sinceMs)}${quoted(loop)}`,
  gone(outage) {
    const { server, state, sinceMs, failure } = outage;
    const sign = {
      "is silent":
        failure === undefined ? "its response to srvr is empty" : `it does not answer (${failure})`,
      "is left behind": `it has not joined the newest epoch${when("of", sinceMs)}`,
      "has left": `its leader lost it${when("at", sinceMs)}`,
      "is unreachable": "its election port refuses connections",
    }[state];
    return `${server} seems to be down or cut off, because ${sign}${quoted(outage)}`;
  },
  stopped({ server, wasLeader, haveAllServed, timeMs }) {
    const subject = wasLeader ? `the leader ${server}` : server;
    const event = haveAllServed
      ? `All served${when("until", timeMs)}${timeMs === undefined ? " until" : ", when"} ${subject} stopped`
      : `${wasLeader ? `The leader ${server}` : server} stopped${when("at", timeMs)}`;
    return `${event}: its log ends, and the others cannot connect to it`;
  },
  "voters-missing": ({ leader, voters, inSync }) =>
    `${leader} leads, but ${voters - inSync === 1 ? "one voter is" : `${voters - inSync} voters are`} missing: it has ${inSync - 1} of ${voters - 1} followers in sync`,
  "failure-counted": describeCounter,
  "no-recovery": ({ isDown, waited, error, hint }) =>
    `${isDown ? "A server is down" : `Some server is still unavailable ${waited}`} after every fault was undone: ${error} (${hint})`,
};

/** The number of distinct complaints that are kept for a server. */
export const complaintsMax = 100;

/** The record of a known defect says what the lines of its own patterns mean. */
function asRecorded(kind: LogFindingKind): (lines: LogLines) => string {
  const signatures = serverDefects.flatMap(({ logPatterns = [] }) => logPatterns);
  return logs(signatures.find((signature) => signature.kind === kind)!.summary);
}

function logs(sentence: string): (lines: LogLines) => string {
  return (lines) => `${describePlace(lines)}: ${sentence}`;
}

/** "s2, 3 times, first at 12.3 s". */
function describePlace({ server, count, timeMs, zeroMs }: LogLines): string {
  const often = count === 1 ? server : `${server}, ${count} times`;
  if (timeMs === undefined) return often;
  const time =
    zeroMs === undefined
      ? new Date(timeMs).toISOString().replace("T", " ").replace("Z", "")
      : `${((timeMs - zeroMs) / 1000).toFixed(1)} s`;
  return `${often}${count === 1 ? "" : ", first"} at ${time}`;
}

/** " at 2024-05-01 12:00:00", or nothing without a time. */
export function when(preposition: string, timeMs: number | undefined): string {
  return timeMs === undefined
    ? ""
    : ` ${preposition} ${new Date(timeMs).toISOString().replace("T", " ").slice(0, 19)}`;
}

function times(count: number): string {
  return count === 1 ? "once" : `${count} times`;
}

/** An address at which something else answers is the subject. The server that tries it is only a witness. */
function causeFirst(outage: Outage, predicate: string): string {
  const { server, links = [] } = outage;
  const intercepted = links.find(({ kind }) => kind === "intercepted");
  if (intercepted === undefined) return `${server} ${predicate}${quoted(outage)}`;
  const cause = describeLink(intercepted, server, server);
  return `${cause[0]!.toUpperCase()}${cause.slice(1)}. So ${server} does not serve`;
}

function quoted({ server, id, links = [], reason, loggedBy, lastLine }: Outage): string {
  if (links.length > 0) {
    const name = id === undefined ? server : `server ${id}`;
    const clauses = links.map((link, at) =>
      describeLink(link, name, at === 0 && id !== undefined ? name : "it"),
    );
    if (reason !== undefined) clauses.push(`${loggedBy ?? "it"} logs: ${reason}`);
    return `: ${clauses.join("; ")}`;
  }
  if (lastLine !== undefined)
    return `${reason === undefined ? "" : `: ${reason}`}; its last output is: ${lastLine}`;
  if (reason === undefined) return "";
  return loggedBy === undefined ? `: ${reason}` : `, and ${loggedBy} logs: ${reason}`;
}

/** One of a server's metrics, with what it means. */
export function describeCounter({
  server,
  counter,
  value,
  meaning,
}: ServerDetails["failure-counted"]): string {
  return `${server} reports that ${meaning} (${counter} is ${value})`;
}

/** A group of warnings that decides nothing. `outages` counts those that followed it at once. */
export function describeWarning(warning: {
  readonly servers: readonly string[];
  readonly quote: string;
  readonly count: number;
  readonly outages: number;
  readonly lastMs: number | undefined;
}): string {
  const { servers, quote, count, outages, lastMs } = warning;
  return outages === 0
    ? `${inWords(servers)} warned ${times(count)}${when(count === 1 ? "at" : "until", lastMs)}: ${quote}`
    : `${inWords(servers)} stopped serving ${times(outages)}, just after this warning: ${quote}`;
}

/** The reason, after the file and the byte if they are known. */
export function reasonOf({ file, offset, reason }: StartProblem): string {
  if (file === undefined) return reason;
  return `${fileName(file)}${offset === undefined ? "" : `, byte ${offset}`}: ${reason}`;
}

/** "s1 refused a client that had seen 1:5". */
function describeClaim({ server, zxid, isClients }: ZxidClaim): string {
  const who = isClients ? `${server} refused a client that had seen` : `${server} had applied`;
  return `${who} ${formatLoggedZxid(zxid)}`;
}
