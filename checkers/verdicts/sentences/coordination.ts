import { nameOfProcess } from "../../../model/history/index.ts";
import { type Zxid, formatZxid } from "../../../model/zxid.ts";
import { type EventPlace, eventName } from "../event-names.ts";
import { type Sentences, type Pair, type OperationReference, nameOf, seconds } from "./words.ts";

/** Two clients that had one role. */
export type NamedOverlap = { older: number | string; newer: number | string; role: "leader" | "lock" };

/** What a program has not answered. Without a request, it has not said that it leads. */
export type OwedResponse = { command: string; request?: string | undefined };

/** An ephemeral znode and its owner. */
export type OwnedZnode = { name: string; session: string; client?: string | undefined };

/** The details of findings about locks, elections and barriers. */
export interface CoordinationDetails {
  "barrier-passed-early": {
    barrier: string;
    size: number;
    /** Both are absent if the search has not ended, so that no response is known to be early. */
    process?: number | string;
    passed?: EventPlace;
    /** Absent if enough had arrived, but not those of its round. */
    there?: number | undefined;
  };
  "overlapping-writers": { write: OperationReference; token: number; earlier: number };
  "write-under-read-lock": { read: OperationReference; version: number; earlier: number };
  herd: { path: string; sessions: Pair<string> };
  "live-sessions": { overlap: NamedOverlap };
  "new-session": { overlap: NamedOverlap };
  "leaving-leader": { overlap: NamedOverlap };
  "unexpected-exit": { process: number | string; how: string };
  "ignored-expiry": { overlap: NamedOverlap };
  "role-within-session": { overlap: NamedOverlap; afterMs: number; sessionMs: number };
  "unaware-holder": { overlap: NamedOverlap; awakeMs: number; sessionMs: number; isEndless: boolean };
  overtaken: { overlap: NamedOverlap; awakeMs: number; sessionMs: number };
  "repeated-token": { process: number | string; other: number | string; token: number | string };
  "falling-token": { process: number | string; token: number | string; floor: number | string };
  "equal-candidates": { path: string; earlier: string };
  "falling-candidates": { path: string; earlier: string };
  "malformed-tokens": { operation: OperationReference; data: string };
  "tokens-out-of-order": { operation: OperationReference; token: Zxid };
  "guard-goes-back": { operation: OperationReference; token: Zxid; earlier: Zxid };
  "falling-fence": {
    process: number | string;
    token: number | string;
    other: number | string;
    earlier: number | string;
  };
  "two-holders": {
    lock: string;
    process: number | string;
    given: EventPlace;
    holder: number | string;
    since: EventPlace;
  };
  "no-progress": {
    process: string;
    f: string;
    waitedNs: number;
    awaited?: string | OwedResponse | undefined;
    znodes: readonly OwnedZnode[];
  };
}

/** Their sentences. */
export const coordinationSentences: Sentences<CoordinationDetails> = {
  "barrier-passed-early": ({ process, barrier, passed, there, size }) => {
    if (process === undefined || passed === undefined)
      return `no rounds of ${size} were found that explain the barrier ${barrier}`;
    const when =
      there === undefined
        ? `before all ${size} of its round had arrived`
        : `when only ${there} of ${size} had arrived`;
    return `${nameOfProcess(process)} passed ${barrier} at ${eventName(passed)}, ${when}`;
  },
  "overlapping-writers": ({ write, token, earlier }) =>
    `${nameOf(write)} has fencing token ${token}, but follows a write with token ${earlier}, as if both clients held the lock`,
  "write-under-read-lock": ({ read, version, earlier }) =>
    `${nameOf(read)} shows version ${version}, but an earlier read under the same read lock showed ${earlier}`,
  herd: ({ path, sessions }) =>
    `herd effect: the departure of ${path} woke two sessions, ${sessions.join(" and ")}`,
  "live-sessions": ({ overlap }) => `${both(overlap)}, and nothing shows that either session has ended`,
  "new-session": ({ overlap }) =>
    `${both(overlap)}: ${nameOfProcess(overlap.older)} claims with a new session, which owns no znode`,
  "leaving-leader": ({ overlap }) =>
    `${both(overlap)}: ${nameOfProcess(overlap.older)} is leaving, and must send {"event": "leader", "value": false} before it lets go`,
  "unexpected-exit": ({ process, how }) =>
    `${nameOfProcess(process)} ended with ${how}, although its connection was healthy (see ${nameOfProcess(process)}.txt)`,
  "ignored-expiry": ({ overlap }) =>
    `${both(overlap)}: ${nameOfProcess(overlap.older)} was told that its session has ended, and does not step down`,
  "role-within-session": ({ overlap, afterMs, sessionMs }) =>
    `${both(overlap)}: ${nameOfProcess(overlap.older)} began ${afterMs} ms before, so its lease of ${seconds(sessionMs)} ` +
    "cannot have expired",
  "unaware-holder": ({ overlap, awakeMs, sessionMs, isEndless }) =>
    `${both(overlap)}${isEndless ? " to the end" : ""}: ${nameOfProcess(overlap.older)} has been awake for ${seconds(awakeMs)} ` +
    `without contact, and must step down within its timeout of ${seconds(sessionMs)}`,
  overtaken: ({ overlap, awakeMs, sessionMs }) =>
    `${both(overlap)}: ${nameOfProcess(overlap.older)} was awake and kept its claim for ${seconds(awakeMs)} after ` +
    `${nameOfProcess(overlap.newer)} took over, and must step down within its timeout of ${seconds(sessionMs)}`,
  "repeated-token": ({ process, other, token }) =>
    `${nameOfProcess(process)} and ${nameOfProcess(other)} have the same fencing token ${token}`,
  "falling-token": ({ process, token, floor }) =>
    `${nameOfProcess(process)} got the fencing token ${token}, although its turn came after that of ${floor}`,
  "equal-candidates": ({ path, earlier }) =>
    `${path} and ${earlier} have the same number: both can be the lowest`,
  "falling-candidates": ({ path, earlier }) =>
    `${path} was created after ${earlier}, and its number is not greater`,
  "malformed-tokens": ({ operation, data }) =>
    `${nameOf(operation)} holds ${JSON.stringify(data)}, which is not a list of tokens`,
  "tokens-out-of-order": ({ operation, token }) =>
    `${nameOf(operation)}: token ${formatZxid(token)} was accepted after a later one`,
  "guard-goes-back": ({ operation, token, earlier }) =>
    `${nameOf(operation)} at ${formatZxid(operation.zxid)} ends in token ${formatZxid(token)}, ` +
    `after ${formatZxid(earlier)} had been accepted`,
  "falling-fence": ({ process, token, other, earlier }) =>
    `${nameOfProcess(process)} was given the token ${token} after ${nameOfProcess(other)} was given ${earlier}`,
  "two-holders": ({ lock, process, given, holder, since }) =>
    `${nameOfProcess(process)} acquired the lock${lock === "null" ? "" : ` ${lock}`} (${eventName(given)}) ` +
    `while ${nameOfProcess(holder)} held it since ${eventName(since)}`,
  "no-progress": ({ process, f, waitedNs, awaited, znodes }) =>
    `${nameOfProcess(process)} still waits ${/^(?:lead|acquire)/.test(f) ? "for its turn" : `in ${f}`}, ` +
    `${seconds(waitedNs / 1e6)} after all faults have ended` +
    (awaited === undefined ? "" : `. ${waitsFor(process, awaited)}`) +
    (znodes.length === 0 ? "" : `. Ephemeral znodes at the end: ${withOwners(znodes)}`),
};

function both({ older, newer, role }: NamedOverlap): string {
  return `${nameOfProcess(older)} and ${nameOfProcess(newer)} both ${role === "leader" ? "lead" : "hold the lock"}`;
}

function waitsFor(client: string, awaited: string | OwedResponse): string {
  if (typeof awaited === "string") return `It waits for ${awaited}`;
  const { command, request } = awaited;
  const what =
    request === undefined ? "has joined, and never says that it leads" : `does not answer ${request}`;
  return `'${command}' ${what} (see ${nameOfProcess(client)}.txt)`;
}

const znodesShown = 8;

function withOwners(znodes: readonly OwnedZnode[]): string {
  const lines = znodes.map(
    ({ name, session, client }) => `${name} (${client === undefined ? "" : `${client}, `}session ${session})`,
  );
  const more = lines.length > znodesShown ? `, and ${lines.length - znodesShown} more` : "";
  return lines.toSorted().slice(0, znodesShown).join(", ") + more;
}
