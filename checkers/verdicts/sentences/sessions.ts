import { type Zxid, formatZxid } from "../../../model/zxid.ts";
import { type EventPlace, eventName } from "../event-names.ts";
import { type Sentences, type Pair, type OperationReference, nameOf, seconds } from "./words.ts";
import { countOf, formatCount } from "../../../model/plural.ts";

/** Two responses to one session. */
type StepBack = { session: string; earlier: OperationReference; later: OperationReference };

/** `machineMs` is the part of the wait in which the machine held up the servers. */
type LongWait = { server: string; waitedMs: number; boundMs: number; machineMs?: number };

/** The details of findings about sessions and connections. */
export interface SessionDetails {
  "missing-ephemeral": { session: string; path: string; server?: string | undefined };
  "surviving-ephemeral": { name: string };
  "skipped-response": {
    server: string;
    answered?: string | undefined;
    answeredXid: number;
    skipped?: string | undefined;
    skippedXid: number;
  };
  "malformed-response": { reason: string };
  "admin-command-fails": { server: string; command: string; failure: string };
  "session-goes-back": StepBack;
  "stale-after-move": StepBack;
  "version-goes-back": {
    session: string;
    earlier: OperationReference;
    later: OperationReference;
    versions: Pair<number>;
  };
  "success-after-session-end": { session: string; end: EventPlace; operation: OperationReference };
  "early-expiry": { session: string; timeoutMs: number; afterMs: number };
  "late-expiry": { session: string; timeoutMs: number; afterMs: number; path: string };
  "repeated-session-id": { session: string; server: string };
  "unmoved-session": { session: string; operation: OperationReference };
  "mostly-refused": {
    unjudged: number;
    cases: number;
    unit: string;
    server?: string | undefined;
    why: string;
  };
  unavailable: LongWait;
  "stalled-request": LongWait & { f: string };
  "leaderless-session": { server: string; session: string };
  "no-back-pressure": { server: string; held: number; limit: number; bound: number };
  "wrong-password-accepted": { server: string; session: string };
  "live-session-expired": { session: string; timeoutNs: number; afterNs: number; server: string };
  "busy-session-expired": { session: string; afterMs: number; server: string };
  "two-epochs": { servers: Pair<string>; epochs: Pair<number>; overlapMs: number };
  "unguarded-write": {
    write: OperationReference;
    session: string;
    guarded: string;
    election: string;
    owner: string | undefined;
  };
  "lost-update": {
    session: string;
    guarded: string;
    write: OperationReference;
    read: OperationReference;
    missed: OperationReference;
  };
  "behind-handshake": { operation: OperationReference; seen: Zxid };
}

/** Their sentences. */
export const sessionSentences: Sentences<SessionDetails> = {
  "missing-ephemeral": ({ session, path, server }) =>
    `session ${session} created ${path}, but does not find it at ${server ?? "a server"}`,
  "surviving-ephemeral": ({ name }) => `${name} still exists at the end, although its session has ended`,
  "skipped-response": ({ server, answered, answeredXid, skipped, skippedXid }) =>
    `${server} answered ${answered ?? "a request"} (xid ${answeredXid}) ` +
    `before ${skipped ?? "another"} (xid ${skippedXid}), which the same session had sent first`,
  "malformed-response": ({ reason }) => reason,
  "admin-command-fails": ({ server, command, failure }) =>
    `${server} served its clients, but its admin server failed at /commands/${command}: ${failure}`,
  "session-goes-back": wentBack,
  "stale-after-move": (details) =>
    `${wentBack(details)}, having moved from ${details.earlier.server} to ${details.later.server}`,
  "version-goes-back": ({ session, earlier, later, versions }) =>
    `session ${session} saw version ${versions[0]} of ${later.path} with ${nameOf(earlier)}, ` +
    `then version ${versions[1]} with ${nameOf(later)}`,
  "success-after-session-end": ({ session, end, operation }) =>
    `session ${session} had ended at ${eventName(end)}, but ${nameOf(operation)} succeeded`,
  "early-expiry": ({ session, timeoutMs, afterMs }) =>
    `session ${session} with a timeout of ${timeoutMs} ms was expired ${afterMs.toFixed(0)} ms after it was opened`,
  "late-expiry": ({ session, timeoutMs, afterMs, path }) =>
    `session ${session} with a timeout of ${timeoutMs} ms still owned ${path} after ${seconds(afterMs)} without a connection`,
  "repeated-session-id": ({ session, server }) =>
    `${server} opened a new session with the id ${session}, which was in use`,
  "unmoved-session": ({ session, operation }) =>
    `${nameOf(operation)} failed with SessionMoved on the first connection of session ${session}`,
  "mostly-refused": ({ unjudged, cases, unit, server, why }) =>
    `${formatCount(unjudged)} of ${countOf(cases, unit)}${server === undefined ? "" : ` on ${server}`} could not be checked: ${why}`,
  unavailable: (wait) =>
    `${wait.server} answered no write for ${seconds(wait.waitedMs)}, although it and a quorum had no fault; ` +
    describeBound(wait),
  "stalled-request": (wait) =>
    `${wait.server} left its only client's ${wait.f} unanswered for ${seconds(wait.waitedMs)}, ` +
    `although there was no fault; ${describeBound(wait)}`,
  "leaderless-session": ({ server, session }) =>
    `${server} had no leader, and accepted the global session ${session}`,
  "no-back-pressure": ({ server, held, limit, bound }) =>
    `${server} held ${held} unanswered requests of one connection, although globalOutstandingLimit=${limit} allows at most ${bound}`,
  "wrong-password-accepted": ({ server, session }) =>
    `${server} let a client with a wrong password resume session ${session}`,
  "live-session-expired": ({ session, timeoutNs, afterNs, server }) =>
    `session ${session} with a timeout of ${Math.round(timeoutNs / 1e6)} ms was expired ` +
    `${Math.round(afterNs / 1e6)} ms after a request that ${server} answered, ` +
    "although that server reached its leader and the history has no fault in that time",
  "busy-session-expired": ({ session, afterMs, server }) =>
    `session ${session} had expired ${seconds(afterMs)} after a request that ${server} answered`,
  "two-epochs": ({ servers, epochs, overlapMs }) =>
    `split brain: ${servers[0]} still served epoch ${epochs[0]}, ${seconds(overlapMs)} after ${servers[1]} served epoch ${epochs[1]}`,
  "unguarded-write": ({ write, session, guarded, election, owner }) =>
    `session ${session} wrote ${guarded} at ${formatZxid(write.zxid)} without owning ${election}` +
    (owner === undefined ? "" : `; the last known owner was session ${owner}`),
  "lost-update": ({ session, guarded, write, read, missed }) =>
    `session ${session} read ${guarded} at ${formatZxid(read.zxid)}, another session wrote it at ${formatZxid(missed.zxid)}, ` +
    `and the first overwrote that at ${formatZxid(write.zxid)} without reading again or naming a version`,
  "behind-handshake": ({ operation, seen }) =>
    `${operation.server} answered ${nameOf(operation)} at ${formatZxid(operation.zxid)}, ` +
    `although the client had seen ${formatZxid(seen)}`,
};

function describeBound({ boundMs, machineMs = 0 }: LongWait): string {
  return `the bound is ${seconds(boundMs)}, and the machine explains ${seconds(machineMs)} more`;
}

function wentBack({ session, earlier, later }: StepBack): string {
  const before = `session ${session} was at zxid ${formatZxid(earlier.zxid)} with ${nameOf(earlier)}`;
  return `${before}; ${nameOf(later)} was answered at ${formatZxid(later.zxid)}`;
}
