import { type TriggerKind, serverDefects } from "../../../model/defects/index.ts";
import { type Finding, type FindingKind, blamedServers } from "../../../model/findings/index.ts";
import {
  type Json,
  type ServerName,
  type Zxid,
  counterOf,
  fieldsOf,
  makeZxid,
  serversOf,
  traitsOf,
} from "../../../model/index.ts";
import type { DetailsOf } from "../../verdicts/sentences/index.ts";
import type { ReadServerLog, ZxidRange } from "../server-logs/index.ts";
import { startOfTime } from "../../support/time-units.ts";
import { afterAllZxids, initialZxid } from "../../support/zxids.ts";
import { changesOf } from "../restores/replay.ts";
import { Facts } from "./facts.ts";
import { accountsFor, stallIn } from "./stalls.ts";
import {
  countMax,
  parentPath,
  parseServerFact,
  parseSessionEvent,
  refusalIn,
} from "../../../model/sequential/znodes/index.ts";

/** A moment at which a server met the trigger of a known defect. Times are in ns of the history's time. */
export interface MetTrigger {
  readonly kind: TriggerKind;
  readonly server: ServerName;
  /** `startOfTime` if the server's clock cannot be trusted, so that it may precede any finding. */
  readonly timeNs: number;
  /** From then on, it can cause no new symptom. */
  readonly untilNs?: number | undefined;
  /** It explains only findings about these transactions. */
  readonly zxids?: ZxidRange | undefined;
  /** It explains only findings about this session. */
  readonly session?: string | undefined;
  /** True if it was met in our own restore of a snapshot, which does no harm to a server. */
  readonly isInCopy?: true;
  /** Limits its symptoms, for example to some znodes. */
  readonly concerns?: (finding: Finding) => boolean;
  /** The learner to which the server sent wrong data. The symptom shows there. */
  readonly learner?: ServerName | undefined;
}

/** How far a line of a server's log and its effect on a client may be apart. */
const sameMomentNs = 1e9;

/** True unless the finding names transactions outside of the range. */
export function isWithin({ zxid, lastZxid }: Finding, range: ZxidRange | undefined): boolean {
  if (range === undefined || zxid === undefined) return true;
  return range.after < zxid && (lastZxid ?? zxid) <= range.to;
}

/*
 * Collects triggers from the servers' logs, the faults, the disks and other findings.
 *
 * A trigger that is too wide would excuse a new bug. So each one is narrowed as far as the evidence allows:
 * to a span of time, a range of zxids, a session or a learner.
 */

/** Every trigger that the evidence shows. O(events) for each disk error. */
export function findTriggers(findings: readonly Finding[], facts: Facts): readonly MetTrigger[] {
  const loggedTriggers = facts.logs.flatMap((log) => [
    ...(log.triggers ?? []).flatMap((trigger) => resolveTrigger(trigger, log.server, facts)),
    ...powerCuts(log.server, facts),
  ]);
  return [
    ...loggedTriggers,
    ...tornRecords(loggedTriggers, findings),
    ...movedSessions(facts),
    ...optimizedWatchManagers(facts),
    ...sequenceOverflows(facts),
    ...paddedRecords(facts),
    ...triggersInFindings(findings, facts),
  ];
}

/** A history may state this setting, for servers whose logs are out of reach. */
function optimizedWatchManagers({ events }: Facts): readonly MetTrigger[] {
  return events.flatMap((event) => {
    const fact = parseServerFact(event);
    if (fact?.f !== "settings" || fact.optimizedWatches !== true) return [];
    return { kind: "optimized-watch-manager", server: fact.server, timeNs: startOfTime } as const;
  });
}

/** It explains only what is wrong with that file, or with no particular one. */
function paddedRecords({ disks }: Facts): readonly MetTrigger[] {
  return disks.flatMap(({ name: server, logs }) =>
    logs.flatMap(({ path, end }): readonly MetTrigger[] => {
      if (end.kind !== "damaged" || end.isPadded !== true) return [];
      const concerns = ({ file = path }: Finding): boolean => file === path;
      return [{ kind: "record-padded", server, timeNs: startOfTime, concerns }];
    }),
  );
}

const digestKinds: readonly FindingKind[] = ["digests-differ", "digest-unexplained", "digest-mismatch"];

/**
 * The create that takes a parent's count beyond its end. All servers apply it, so the trigger names none. It
 * explains what is wrong with that parent and its children, and with the digests, which name no znode.
 */
function sequenceOverflows({ disks, events }: Facts): readonly MetTrigger[] {
  const records = disks.flatMap(({ logs }) => logs).flatMap((log) => log.records);
  const logged = records.flatMap(({ transaction }) => changesOf(transaction));
  const answered = events.flatMap(({ type, value }) => {
    const { path, results } = type === "ok" ? fieldsOf(value) : {};
    return Array.isArray(results) ? results.map((result) => fieldsOf(result)["path"]) : path;
  });
  const parents = new Set(
    [...logged.map(({ path }) => path), ...answered]
      .filter((path): path is string => typeof path === "string" && path.endsWith(String(countMax)))
      .map(parentPath),
  );
  if (parents.size === 0) return [];
  const concerns = (finding: Finding): boolean => {
    const path = finding.path ?? fieldsOf(fieldsOf(finding.details as Json)["difference"])["path"];
    if (typeof path === "string") return parents.has(path) || parents.has(parentPath(path));
    return digestKinds.includes(finding.kind);
  };
  return [{ kind: "sequence-overflow", server: "", timeNs: startOfTime, concerns }];
}

type TriggerInLog = NonNullable<ReadServerLog["triggers"]>[number];

/**
 * Converts a logged trigger to the history's time, and narrows it with the other evidence. The result is
 * empty if that evidence rules it out. `triggerKinds` in model/defects says what each kind means.
 */
function resolveTrigger(trigger: TriggerInLog, server: ServerName, facts: Facts): readonly MetTrigger[] {
  const { kind, timeMs, untilMs, zxids } = trigger;
  // If the clock cannot place the line in the history, the trigger counts as earlier than every finding.
  const timeNs = facts.clock(server, timeMs) ?? startOfTime;
  const untilNs = facts.clock(server, untilMs);
  const met = { kind, server, timeNs };
  // Most kinds need no other evidence than the log's line.
  const asLogged = withLoggedLimits({ kind, server, timeNs, untilNs }, trigger, facts);

  switch (kind) {
    case "disk-error":
    case "disk-error-in-sync":
      return [{ ...met, zxids: zxidsAtRisk(server, timeNs, facts) }];
    case "diff-interrupted":
      return zxids === undefined
        ? []
        : [{ ...met, untilNs, concerns: (finding) => forgetsOnly(zxids, finding) }];
    case "new-log-deleted":
    case "open-log-deleted": {
      // The log names the lost range. As after a disk error, the loss ends with the server's next start.
      const { after, to } = zxids!;
      const atRisk = zxidsAtRisk(server, timeNs, facts);
      return [{ ...met, zxids: { after, to: Math.min(to, atRisk.to) } }];
    }
    case "snapshot-lacks-acl":
      // `restoreTriggers` knows more about what is wrong with a file.
      return [{ ...met, concerns: ({ file }) => file === undefined }];
    case "leads-after-diff":
      // This trigger counts from the election that began the server's term.
      return [{ kind, server, timeNs: facts.startOfTerm(server, timeNs), zxids }];
    case "session-relayed":
      // A leader can distinguish its own clients from those of its observers, so it is not affected.
      return asLogged.filter(
        ({ learner }) => learner === undefined || facts.leadsFrom(learner, timeNs) !== timeNs,
      );
    case "newer-session-refused":
      return [refusedSession(met, trigger, facts)];
    case "snap-behind-log":
      return isStockSnap(zxids!, timeNs, facts)
        ? [{ ...met, zxids, concerns: (finding) => keepsOnly(zxids!, finding) }]
        : [];
    case "learner-blocked-in-close":
    case "learner-blocked-in-flush":
    case "learner-blocked-in-ping":
    case "leader-blocked-in-close": {
      // An outage is found when it ends, which is after the stall. So this trigger has no `untilNs`.
      const stall = stallIn(server, trigger, facts);
      return stall === undefined
        ? []
        : [{ ...met, timeNs: stall.fromNs, concerns: (finding) => accountsFor(stall, finding, facts) }];
    }
    default:
      return asLogged;
  }
}

/**
 * A refusal explains only what the client was told. It changes no data, and does not end the session. The
 * server may log it after the client has read it.
 */
function refusedSession(met: MetTrigger, { session, zxids }: TriggerInLog, facts: Facts): MetTrigger {
  const concerns = (finding: Finding): boolean => {
    if (finding.kind !== "early-expiry" || finding.session !== session) return false;
    const isReported = facts.events.some(
      ({ f, index }) => f === "session-expired" && finding.events.includes(index),
    );
    // A stock server hangs up on a client that has seen a newer zxid, before it looks at the session.
    const hasSeenNewer = facts.events.some(
      (event) => event.session === session && (event.zxid ?? initialZxid) > zxids!.after,
    );
    return isReported && !hasSeenNewer && isOpenedWithin(session!, zxids!, facts);
  };
  return { ...met, timeNs: met.timeNs - sameMomentNs, session, concerns };
}

/**
 * Adds the limits that the server has logged. A log names a learner only by its id, so the result is empty if
 * no server's log has that id.
 */
function withLoggedLimits(
  met: MetTrigger,
  { zxids, session, learner: learnerId }: TriggerInLog,
  { logs }: Facts,
): readonly MetTrigger[] {
  if (learnerId === undefined) return [{ ...met, zxids }];
  const learner = logs.find((log) => log.id === learnerId)?.server;
  return learner === undefined ? [] : [{ ...met, zxids, session, learner }];
}

/** True if a follower reports a history that lacks a part of this DIFF, and nothing older. */
function forgetsOnly({ after, to }: ZxidRange, { kind, details }: Finding): boolean {
  if (kind !== "history-changed") return false;
  const reported = makeZxid(...(details as DetailsOf<"history-changed">).zxid);
  return after <= reported && reported < to;
}

/** To a learner that is ahead, a stock leader sends TRUNC, unless SNAP is forced or the zxid begins an epoch. */
function isStockSnap({ to: ownZxid }: ZxidRange, timeNs: number, { logs, clock }: Facts): boolean {
  const isForcedBy = ({ server, triggers = [] }: ReadServerLog): boolean =>
    triggers.some(
      ({ kind, timeMs }) =>
        kind === "snap-forced" && Math.abs((clock(server, timeMs) ?? Infinity) - timeNs) <= loggingLagNs,
    );
  return counterOf(ownZxid) === 0 || logs.some(isForcedBy);
}

/** True if the finding names a transaction, and that is in the range. Those about messages do so in their details. */
function keepsOnly({ after, to }: ZxidRange, { zxid, details }: Finding): boolean {
  const inDetails = fieldsOf(details as Json)["zxid"] as readonly [number, number] | undefined;
  const kept = zxid ?? (Array.isArray(inDetails) ? makeZxid(inDetails[0], inDetails[1]) : undefined);
  return kept !== undefined && after < kept && kept <= to;
}

/** How far a server's log and what its clients see may be apart. */
const loggingLagNs = 10e9;

/**
 * The transactions that a server can lose through a disk error. The range begins after the last zxid that it
 * served well before the error, because it had logged that one. It ends with the first new zxid after the
 * server's next start, because its memory then matches its disk again.
 */
function zxidsAtRisk(server: ServerName, timeNs: number, facts: Facts): ZxidRange {
  const safeAgainNs = facts.next("starts", server, timeNs) + loggingLagNs;
  let after = initialZxid;
  let newest = initialZxid;
  for (const { time, zxid, server: answering } of facts.events) {
    if (zxid === undefined) continue;
    if (answering === server && time < timeNs - loggingLagNs) after = Math.max(after, zxid);
    // A response from any server counts here. If the server never starts again, the range has no end.
    if (time > safeAgainNs && zxid > newest) return { after, to: zxid };
    newest = Math.max(newest, zxid);
  }
  return { after, to: afterAllZxids };
}

function powerCuts(server: ServerName, { faults }: Facts): readonly MetTrigger[] {
  return faults
    .filter(
      ({ fault }) =>
        fault !== undefined &&
        traitsOf(fault.kind).disk === "loses-unsynced" &&
        serversOf(fault).includes(server),
    )
    .map(({ time }) => ({ kind: "power-cut", server, timeNs: time }));
}

/**
 * A defect's record may name a kind of finding, such as a logged error, as its trigger. This set has the
 * triggers that explain other symptoms than themselves.
 */
const triggersWithOtherSymptoms: ReadonlySet<TriggerKind | undefined> = new Set(
  serverDefects
    .flatMap(({ mechanisms = [] }) => mechanisms)
    .filter(({ trigger, symptoms }) => symptoms.some((symptom) => symptom !== trigger))
    .map(({ trigger }) => trigger),
);

/**
 * The findings that act as triggers. Each is dated to the start of its server's term, because the faulty code
 * is at work from then on, and often logs its error last.
 */
function triggersInFindings(findings: readonly Finding[], facts: Facts): readonly MetTrigger[] {
  return findings
    .filter(({ kind }) => triggersWithOtherSymptoms.has(kind))
    .flatMap(({ kind, blame, timeNs = startOfTime, zxid, lastZxid }) =>
      blamedServers(blame).map((server) => ({
        kind,
        server,
        timeNs: facts.startOfTerm(server, timeNs),
        // A finding with a `lastZxid` is about the range from its `zxid` to that one.
        zxids: lastZxid === undefined ? undefined : { after: zxid! - 1, to: lastZxid },
      })),
    );
}

/**
 * The disk errors that have left a torn record. The server's own log reports only the error. The proof is
 * on its disk: intact records follow the point at which ZooKeeper stops reading, so they are lost.
 */
function tornRecords(
  loggedTriggers: readonly MetTrigger[],
  findings: readonly Finding[],
): readonly MetTrigger[] {
  const losses = findings.filter(
    ({ kind, severity }) => kind === "records-behind-end" && severity !== "warning",
  );
  const hasCausedLoss = ({ server, zxids }: MetTrigger): boolean =>
    losses.some((loss) => blamedServers(loss.blame).includes(server) && isWithin(loss, zxids));
  return loggedTriggers
    .filter(({ kind }) => kind === "disk-error")
    .filter(hasCausedLoss)
    .map((trigger) => ({ ...trigger, kind: "append-after-torn-record" }));
}

/**
 * A trigger for each response that a server skipped because the session had moved.
 *
 * If a write arrives through a server that no longer owns the session, the leader logs a SessionMoved error
 * (the *refusal*), and the write gets no response. The client notices that at the next response (the
 * *breach*).
 *
 * The refusal must not be newer than the breach. A client moves its session after any breach, so a later
 * refusal is an effect of the breach, and not its cause.
 */
function movedSessions({ disks, events }: Facts): readonly MetTrigger[] {
  const refusalZxids = new Map<string, Zxid>();
  const records = disks.flatMap(({ logs }) => logs).flatMap((log) => log.records);
  for (const { transaction } of records) {
    const { session, cxid, zxid } = transaction.header;
    if (refusalIn(transaction.body)?.error === "SessionMoved")
      refusalZxids.set(requestKey(session, cxid), zxid);
  }
  if (refusalZxids.size === 0) return [];

  return events.flatMap((event) => {
    const sessionEvent = parseSessionEvent(event);
    if (sessionEvent?.f !== "disconnect" || sessionEvent.breach?.kind !== "skipped") return [];
    const { server, session, breach } = sessionEvent;
    const refusal = refusalZxids.get(requestKey(session, breach.skippedXid));
    if (refusal === undefined || refusal > breach.zxid) return [];
    return { kind: "session-moved", server, session, timeNs: event.time, untilNs: event.time };
  });
}

function isOpenedWithin(session: string, { after, to }: ZxidRange, { disks }: Facts): boolean {
  const records = disks.flatMap(({ logs }) => logs).flatMap((log) => log.records);
  return records
    .map(({ transaction }) => transaction)
    .filter(({ header, body }) => body.type === "createSession" && header.session === session)
    .some(({ header }) => after < header.zxid && header.zxid <= to);
}

function requestKey(session: string, xid: number): string {
  return `${session} ${xid}`;
}
