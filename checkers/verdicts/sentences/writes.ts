import type { Json } from "../../../model/index.ts";
import { inWords, plural } from "../../../model/plural.ts";
import { type Zxid, formatZxid } from "../../../model/zxid.ts";
import { type EventPlace, eventName, eventNames } from "../event-names.ts";
import {
  type Sentences,
  type Pair,
  type OperationReference,
  type WriteReference,
  nameOf,
  firstOf,
  outcomeOf,
} from "./words.ts";

/** `write` took effect at `zxid`, behind the write `after`, although its session had sent it first. */
type LateWrite = { write: WriteReference; zxid: Zxid; after: OperationReference };

/** A write that later responses lack. */
export type WriteLoss = {
  write: { kind: string; path: string; data: string | null };
  /** The server that acknowledged it; "" if that is unknown. */
  server: string;
  isAcknowledged: boolean;
  sentNs: number;
  /** When it was acknowledged, or else when a response showed it. */
  knownNs: number;
  /** When a response lacked it. */
  missingNs: number;
  missingOn: "all" | readonly string[];
  /** True if each server has shown it again. */
  isHealed: boolean;
  /** A refused write that explains the same responses, if it took effect. */
  refusal?: WriteReference | undefined;
};

/** An operation on any data type. A specification may have its own notation for calls. */
export type NamedCall = {
  call: string | { f: string; argument: Json; result: Json | undefined };
  process: number | string;
  invocation: EventPlace;
  completion?: EventPlace | undefined;
};

/** The details of findings about the order and the durability of writes. */
export interface WriteDetails {
  "write-across-clocks": { write: OperationReference; earlier: OperationReference };
  "write-against-real-time": { write: WriteReference; earlier: WriteReference };
  "repeated-zxid": { write: WriteReference; other: WriteReference };
  "name-given-again": { path: string; later: OperationReference; earlier: OperationReference };
  "reordered-writes": LateWrite;
  "late-write": LateWrite;
  "late-write-after-return": LateWrite;
  "late-write-after-end": LateWrite;
  "repeated-write": LateWrite;
  "version-minus-one": { write: OperationReference; path: string; field: "version" | "aversion" };
  "missing-sequence-number": { create: OperationReference; path: string };
  "repeated-sequence-number": {
    first: OperationReference;
    second: OperationReference;
    number: number;
    isAtLimit: boolean;
  };
  "falling-sequence-number": { first: OperationReference; second: OperationReference; numbers: Pair<number> };
  "number-against-real-time": {
    first: OperationReference;
    second: OperationReference;
    numbers: Pair<number>;
  };
  "lost-write": WriteLoss;
  "missing-write": WriteLoss;
  "lost-observed-write": WriteLoss;
  "not-linearizable": {
    /** The call that the sentence names as unexplained. */
    earliest: NamedCall;
    /** The calls with which it conflicts. */
    others: readonly NamedCall[];
    /** The states from which these calls may have started. */
    states: readonly string[];
    /** Calls without a response that `others` need. Each takes effect at most once. */
    unanswered?: readonly NamedCall[];
    /** A later event. Until then, unanswered operations could have explained these calls. */
    proof?: EventPlace;
    /** A bound that `earliest` breaks, or how many unanswered calls of each kind are too few to explain it. */
    count?: {
      what?: string;
      least?: number;
      most?: number;
      acquires?: number;
      releases?: number;
      writes?: number;
      changes?: number;
      enqueues?: number;
      dequeues?: number;
    };
    /** The time ran out while `earliest` was located, or `others` reduced. So they may be innocent. */
    timedOut?: "locating" | "reducing";
  };
  "write-behind-read": { read: OperationReference; write: OperationReference };
}

/** Their sentences. */
export const writeSentences: Sentences<WriteDetails> = {
  "write-across-clocks": ({ write, earlier }) =>
    `${notAbove(write, earlier)}, which was answered before it began`,
  "write-against-real-time": ({ write, earlier }) =>
    `${notAbove(write, earlier)}, which was ${outcomeOf(earlier)} before it began`,
  "repeated-zxid": repeatedZxid,
  "name-given-again": ({ path, later, earlier }) =>
    `${nameOf(later)} got the name ${path}, which ${nameOf(earlier)} had got in another epoch`,
  "reordered-writes": lateWrite,
  "late-write": lateWrite,
  "late-write-after-return": lateWrite,
  "late-write-after-end": (details) => `${lateWrite(details)}, and after the end of that session`,
  "repeated-write": ({ write, zxid }) => `${tookEffect(write, zxid)}, for the second time`,
  "version-minus-one": ({ write, path, field }) =>
    `${nameOf(write)} gave ${path} the ${field} -1, so a write that expects it matches any ${field}`,
  "missing-sequence-number": ({ create, path }) =>
    `${nameOf(create)} was answered ${path}, which is not its path with a sequence number`,
  "repeated-sequence-number": ({ first, second, number, isAtLimit }) =>
    `${nameOf(first)} and ${nameOf(second)} both got the sequence number ${number}` +
    (isAtLimit ? ", at which releases from 3.6.0 on stop counting" : ""),
  "falling-sequence-number": ({ first, second, numbers }) =>
    `${nameOf(first)} was given ${numbers[0]} at zxid ${formatZxid(first.zxid)}, ` +
    `${nameOf(second)} ${numbers[1]} at the later ${formatZxid(second.zxid)}`,
  "number-against-real-time": ({ first, second, numbers }) =>
    `${nameOf(first)} had been given ${numbers[0]} before ${nameOf(second)} began, which was given ${numbers[1]}`,
  "lost-write": describeLosses,
  "missing-write": describeLosses,
  "lost-observed-write": describeLosses,
  "not-linearizable": notLinearizable,
  "write-behind-read": ({ read, write }) =>
    `${nameOf(read)} was answered at zxid ${formatZxid(read.zxid)} before ${nameOf(write)} began, ` +
    `which got zxid ${formatZxid(write.zxid)}`,
};

function notLinearizable(details: WriteDetails["not-linearizable"]): string {
  const { earliest, others, states, unanswered = [], proof, timedOut } = details;
  if (timedOut === "locating")
    return "no order explains all responses; the search for the wrong one ran out of time";
  if (timedOut === "reducing")
    return `${nameOfCall(earliest)} can't be explained; the search for what it contradicts ran out of time`;
  if (details.count !== undefined) return beyondCount(details, details.count);
  return (
    `${nameOfCall(earliest)} can't be explained ${describeOtherCalls(others)}${describeStartStates(states)}` +
    (unanswered.length === 0
      ? ""
      : `, even with the unanswered ${inWords(unanswered.map(nameOfCall))}, which ${unanswered.length === 1 ? "takes" : "each take"} effect at most once`) +
    (proof === undefined ? "" : `; until ${eventName(proof)}, unanswered operations could explain that`)
  );
}

function beyondCount(
  { earliest, others }: WriteDetails["not-linearizable"],
  count: NonNullable<WriteDetails["not-linearizable"]["count"]>,
): string {
  const { what, least, most, acquires, releases, writes, changes, enqueues, dequeues } = count;
  const call = `${nameOfCall(earliest)} can't be explained`;
  if (acquires !== undefined)
    return `${call}: acquires and releases cannot take turns up to it, even with the ${acquires} acquires and ${releases} releases that have no response`;
  if (releases !== undefined)
    return `${call}: the lock was not free, and earlier conflicts have needed all ${releases} releases that may have happened unseen`;
  if (writes !== undefined)
    return `${call}: only a write without a response fits after ${nameOfCall(others[0]!)}, and earlier reads have needed all ${writes} that fit`;
  if (changes !== undefined)
    return `${call}: every order up to it needs more writes without a response than the ${changes} that can have changed the value by then`;
  if (enqueues !== undefined)
    return `${call}: the values dequeued up to it fit no order of the enqueues, even with the ${enqueues} enqueues and ${dequeues} dequeues that have no response`;
  const since = others[0] === undefined ? "the beginning" : nameOfCall(others[0]);
  const bound = least === undefined ? `at most ${most}` : `at least ${least}`;
  return `${call}: with the operations since ${since}, ${what} was ${bound}, even with those that have no response`;
}

function notAbove(write: OperationReference, earlier: OperationReference): string {
  return `${nameOf(write)} got zxid ${formatZxid(write.zxid)}, not above ${formatZxid(earlier.zxid)} of ${nameOf(earlier)}`;
}

function repeatedZxid({ write, other }: WriteDetails["repeated-zxid"]): string {
  const zxid = formatZxid(write.zxid);
  if (write.error === other.error)
    return `${nameOf(write)} and ${nameOf(other)} were both ${outcomeOf(write)} at zxid ${zxid}`;
  const refused = other.error === undefined ? write : other;
  const rest = refused === write ? other : write;
  return (
    `${nameOf(refused)} was ${outcomeOf(refused)}, and has no zxid of its own: ` +
    `${zxid} is that of ${nameOf(rest)}, which was ${outcomeOf(rest)}`
  );
}

function tookEffect(write: WriteReference, zxid: Zxid): string {
  return `${nameOf(write)} ${write.error === undefined ? "took effect" : `was ${outcomeOf(write)}`} at ${formatZxid(zxid)}`;
}

function lateWrite({ write, zxid, after }: LateWrite): string {
  return `${tookEffect(write, zxid)}, after ${nameOf(after)}, which its session sent later`;
}

/** The number of lost writes in the sentence. The evidence lists more of them. */
const namedMax = 3;

/**
 * One loss in full, and the names of those like it. `partly` counts further ones on only some servers.
 * "1 acknowledged write was lost: create /a, acknowledged by s1 at 1.2 s, missing everywhere from 3.4 s on".
 */
export function describeLosses(
  first: WriteLoss,
  others: readonly WriteLoss[] = [],
  partly: number = 0,
): string {
  const names = others.map(({ write }) => describeWrite(write));
  const { refusal } = first;
  const alternative = refusal === undefined ? "" : ", unless a refused write took effect";
  const clauses = [`${lossHeadline(first, others)}${alternative}: ${describeLoss(first)}`];
  if (refusal !== undefined)
    clauses.push(`${nameOf(refusal)} would explain that, but was ${outcomeOf(refusal)}`);
  if (names.length > 0) clauses.push(`also ${firstOf(names, namedMax)}`);
  if (partly !== 0) clauses.push(`${partly} more ${partly === 1 ? "is" : "are"} missing on some servers`);
  return clauses.join("; ");
}

/** "1 acknowledged write was lost", or "2 writes are missing on s1". */
function lossHeadline(first: WriteLoss, others: readonly WriteLoss[]): string {
  const all = [first, ...others];
  const writes = plural(
    all.length,
    all.every((loss) => loss.isAcknowledged) ? "acknowledged write" : "write",
  );
  const [were, are] = all.length === 1 ? ["was", "is"] : ["were", "are"];
  if (first.missingOn === "all") return `${writes} ${were} lost`;
  return `${writes} ${first.isHealed ? were : are} missing ${whereMissing(first)}`;
}

function describeLoss(loss: WriteLoss): string {
  const { write, server, sentNs, knownNs, missingNs } = loss;
  const byServer = server === "" ? "" : ` by ${server}`;
  const proof = loss.isAcknowledged
    ? `acknowledged${byServer} at ${inSeconds(knownNs)}`
    : `sent at ${inSeconds(sentNs)} and seen at ${inSeconds(knownNs)}`;
  const when = loss.isHealed ? `at ${inSeconds(missingNs)}` : `from ${inSeconds(missingNs)} on`;
  return `${describeWrite(write)}, ${proof}, missing ${whereMissing(loss)} ${when}`;
}

function whereMissing({ missingOn }: WriteLoss): string {
  return missingOn === "all" ? "everywhere" : `on ${missingOn.join(" and ") || "a server"}`;
}

function inSeconds(ns: number): string {
  return `${(ns / 1e9).toFixed(ns < 1e9 ? 3 : 1)} s`;
}

/** Longer data are left out of a sentence. */
const shownDataLengthMax = 60;

/** A write with its path and data: `setData /a "x"`. */
export function describeWrite({ kind, path, data }: WriteLoss["write"]): string {
  const isShown = kind !== "delete" && data !== null && data !== "" && data.length <= shownDataLengthMax;
  return isShown ? `${kind} ${path} ${JSON.stringify(data)}` : `${kind} ${path}`;
}

const shownMax = 8;

function describeOtherCalls(calls: readonly NamedCall[]): string {
  if (calls.length === 0) return "whatever else happened";
  const more = calls.length > shownMax ? ` and ${calls.length - shownMax} more` : "";
  return `together with ${calls.slice(-shownMax).map(nameOfCall).join("; ")}${more}`;
}

function describeStartStates(states: readonly string[]): string {
  if (states.length === 0) return "";
  const more = states.length > shownMax ? " or others" : "";
  return `, starting from ${states.slice(0, shownMax).join(" or ")}${more}`;
}

function nameOfCall({ call, process, invocation, completion }: NamedCall): string {
  // JSON.stringify returns undefined for an unknown result, which is then shown as "?".
  const words =
    typeof call === "string"
      ? call
      : `${call.f} ${JSON.stringify(call.argument)} -> ${JSON.stringify(call.result) ?? "?"}`;
  return `${words} (process ${process}, ${eventNames(invocation, completion)})`;
}
