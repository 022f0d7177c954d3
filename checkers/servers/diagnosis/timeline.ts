/*
 * The timeline is the input of every rule. It has each server's incarnations, and then the last observations:
 * its disk and its response to `srvr`. Epochs order the terms of different servers, because their clocks may
 * disagree.
 */
import { epochOf, formatLoggedZxid } from "../../../model/index.ts";
import { sumBy } from "../../support/collections.ts";
import {
  type Incarnation,
  type ServerEvent,
  type Setback,
  describeDetails,
  stateOf,
} from "../server-logs/index.ts";
import { initialZxid } from "../../support/zxids.ts";
import { quietLeader } from "./leader-serves.ts";
import { type GivenServer, type Presence, type TimedServer, isServing } from "./server.ts";
import { bestFirst } from "./warnings.ts";

/**
 * Says for each server what is true now. A log that ends in service may only be the last word of a dead
 * server.
 */
export function timelineOf(given: readonly GivenServer[]): readonly TimedServer[] {
  const alone = given.map((server) => {
    const { disk, status, log } = server;
    const incarnations = log?.incarnations ?? [];
    const terms = incarnations.flatMap((each) => each.terms);
    const own = { ...server, id: disk?.id ?? status?.id ?? log?.id, incarnations, terms };
    return { ...own, now: lastObservationOf(own) };
  });
  const quiet = quietLeader(alone);
  const servers = alone.map((server): TimedServer =>
    server === quiet ? { ...server, now: { ...server.now, state: "serves", role: "leader" } } : server,
  );
  // Without the leader's files, a follower shows the newest epoch.
  const [newest] = bestFirst(servers.filter(isServing), ({ now, status }) => [
    status?.role === "leader",
    now.epoch ?? 0,
    now.role === "leader",
  ]);
  return servers.map((server) => {
    const now = newest === undefined || newest === server ? server.now : seenByLeader(server, newest);
    return { ...server, now: isUnreachable(server, servers) ? { ...now, state: "is unreachable" } : now };
  });
}

function lastObservationOf({ incarnations, terms, log, disk, status }: Omit<TimedServer, "now">): Presence {
  const last: Partial<Incarnation> & Pick<Incarnation, "terms"> = incarnations.at(-1) ?? { terms: [] };
  const term = last.terms.at(-1);
  const attempts = terms.slice(terms.findLastIndex(({ service }) => service !== undefined) + 1);
  const firstAttempt = attempts.find((each) => last.terms.includes(each));
  const epochs = [term?.epoch, status?.zxid && epochOf(status.zxid)];
  const state = stateOf(last);
  const output =
    state === "serves" && last.lastOutput?.isError && last.lastOutput.isForeign ? [last.lastOutput] : [];
  const logged = {
    state,
    role: term?.role,
    // A follower's zxid stays in the old epoch until the first write, so alone it proves nothing.
    epoch:
      (term?.epoch ?? disk?.currentEpoch) === undefined && status?.role !== "leader"
        ? undefined
        : Math.max(...[...epochs, disk?.currentEpoch?.epoch].map((each) => each ?? 0)),
    sinceMs: (last.end ?? term?.service ?? firstAttempt?.election ?? last.start)?.timeMs,
    reason: last.end?.reason ?? attempts.findLast(({ failure }) => failure !== undefined)?.failure,
    failedJoins: sumBy(attempts, ({ failedJoins }) => failedJoins),
    setbacks: [
      ...(last.setbacks?.all ?? []),
      ...output.map(({ quote, timeMs }): Setback => ({
        kind: "other-output",
        count: 1,
        sinceMs: timeMs,
        quote,
      })),
    ],
  };
  if (status?.role !== undefined && status.role !== "none") {
    // A response to srvr needs neither a session nor TLS, so it says nothing about refused clients.
    const setbacks = logged.setbacks.filter(
      ({ kind }) => kind === "refused-clients" || kind === "lasting-refusal",
    );
    return { ...logged, state: "serves", role: status.role, setbacks };
  }
  if (status?.role === "none")
    return logged.state === "serves" ? { ...logged, state: "joins", sinceMs: undefined } : logged;
  if (status?.isSilent === true && last.end === undefined) return { ...logged, state: "is silent" };
  // An idle follower of 3.4 logs nothing after its synchronization, so it seems to be joining forever.
  const mayRun34 = log?.releases.at(-1)?.startsWith("3.4.") ?? !terms.some(({ logsPhases }) => logsPhases);
  const isIdle = logged.state === "joins" && mayRun34 && term?.hasFoundLeader && term.failedJoins === 0;
  if (isIdle) return { ...logged, state: "serves", assumedAfter: "synchronization" };
  // A standalone server of 3.4 binds its port, and logs nothing more unless it has a snapshot to read.
  const isStandalone34 = term?.role === "standalone" && log?.releases.at(-1)?.startsWith("3.4.") === true;
  const hasStarted = logged.state === "starts" && isStandalone34 && last.hasBoundPort === true;
  return hasStarted ? { ...logged, state: "serves", assumedAfter: "start" } : logged;
}

/** A server that serves is in the newest epoch, and connected to its leader. */
function seenByLeader({ id, now, status, log, terms }: TimedServer, leader: TimedServer): Presence {
  const seemsUp = now.state === "serves" || (now.state === "unknown" && log !== undefined);
  if (!seemsUp || now.role === "standalone") return now;
  const term = leader.terms.at(-1);
  // The leader's log may be an earlier copy than its disk or its status.
  const connection =
    (term?.epoch ?? leader.now.epoch) === leader.now.epoch ? term?.learners.get(id ?? -1) : undefined;
  const isBehind = now.epoch !== undefined && leader.now.epoch !== undefined && now.epoch < leader.now.epoch;
  // A server that has joined since was only copied before the election.
  if (connection !== undefined && connection.end === undefined)
    return isBehind && now.role === "leader" ? { ...now, role: "follower" } : now;
  if (isBehind) return { ...now, state: "is left behind", sinceMs: leader.now.sinceMs };
  if (connection === undefined || status?.role !== undefined) return now;
  // It may have returned after the leader's log was copied. Two clocks alone cannot show that.
  const leftMs = connection.end?.timeMs;
  const joins = terms.filter(
    ({ hasFoundLeader, epoch }) => hasFoundLeader && (epoch ?? now.epoch) === now.epoch,
  ).length;
  const hasReturned = joins > connection.joins && (now.sinceMs ?? 0) >= (leftMs ?? 0);
  return hasReturned ? now : { ...now, state: "has left", sinceMs: leftMs };
}

/**
 * Without a quorum, only the survivors' elections show who is gone. One that never had a role may use a wrong
 * address.
 */
function isUnreachable(
  { id = -1, now, status, incarnations }: TimedServer,
  all: readonly TimedServer[],
): boolean {
  if (now.state !== "serves" || status?.role !== undefined) return false;
  return all.some((peer) => {
    const terms = peer.incarnations.at(-1)?.terms ?? [];
    const contact = terms.at(-1)?.contacts.latestWith(id);
    const isRefused = contact?.kind === "failed" && contact.isRefused;
    const refusedMs = isRefused ? (contact.timeMs ?? 0) : 0;
    return (
      peer.now.state === "joins" &&
      terms.some(({ role }) => role) &&
      refusedMs > (incarnations.at(-1)?.lastMs ?? Infinity)
    );
  });
}

/** The starts at which a server had less on its disk than before. */
export function shortStartsOf({ incarnations }: TimedServer): readonly Incarnation[] {
  let stored = initialZxid;
  return incarnations.filter((incarnation) => {
    const isShort = (incarnation.loaded ?? stored) < stored;
    stored = incarnation.stored ?? stored;
    return isShort;
  });
}

export interface TimelineEntry {
  /** In ms since 1970. */
  readonly timeMs: number;
  readonly server: string;
  readonly text: string;
  /** True for a failure, a start with less data, and the return to service after one of them. */
  readonly isNotable: boolean;
}

/** The events, complaints and exits in all logs, by time. Those without a time are left out. */
export function entriesOf(servers: readonly TimedServer[]): readonly TimelineEntry[] {
  const entries: TimelineEntry[] = [];
  for (const server of servers) {
    const add = (timeMs: number | undefined, text: string, isNotable = false): void => {
      if (timeMs !== undefined) entries.push({ timeMs, server: server.name, text, isNotable });
    };
    for (const event of server.log?.events ?? []) add(event.timeMs, describeEvent(event));
    for (const { timeMs, text, count } of server.log?.complaints ?? [])
      add(timeMs, count === 1 ? `logs ${text}` : `logs ${count} times: ${text}`);

    const shortStarts = shortStartsOf(server);
    for (const [at, incarnation] of server.incarnations.entries()) {
      const { start, loaded, terms, end } = incarnation;
      const isShort = shortStarts.includes(incarnation);
      if (isShort) add(start?.timeMs, `starts with less than it had, at ${formatLoggedZxid(loaded!)}`, true);
      if (isShort || server.incarnations[at - 1]?.end?.state === "has failed")
        add(
          terms.find(({ service, baseZxid }) => service && (!end || baseZxid !== undefined))?.service?.timeMs,
          "serves again",
          true,
        );
      if (end?.state === "has failed") add(end.timeMs, `exits with an error: ${end.reason}`, true);
      if (end?.state === "has stopped") add(end.timeMs, "stops");
    }
  }
  return entries.toSorted((a, b) => a.timeMs - b.timeMs);
}

function describeEvent(event: ServerEvent): string {
  const { kind } = event;
  const what = ["DIFF", "TRUNC", "SNAP"].includes(kind) ? `is synchronized by ${kind}` : kind;
  const details = describeDetails(event);
  return details === undefined ? what : `${what} (${details})`;
}
