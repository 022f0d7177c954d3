import { type Zxid, formatZxid, epochOf } from "../../../model/zxid.ts";
import { type EventPlace, eventName } from "../event-names.ts";
import {
  type Sentences,
  type Pair,
  type KindOfChange,
  type OperationReference,
  type WriteReference,
  nameOf,
  outcomeOf,
  firstOf,
} from "./words.ts";

/** Two values of a response that exclude each other. */
export type StatMisfit =
  | { cversion: number; numChildren: number }
  | { ephemeralOwner: string; numChildren: number }
  | { dataLength: number; bytes: number }
  | { numChildren: number; listed: number };

/**
 * The part of a response in which it differs from the tree. A finding has two: what was expected, and what
 * was found. The first field of each case identifies it, except that an `outcome` can also have `data`.
 */
export type ResponsePart =
  /** "ok" or an error code, with what was read. */
  | { outcome: string; data?: string | null | undefined; version?: number | undefined }
  /** A field of the Stat, or of a rarer result. */
  | { field: string; value: number | string; bound?: "at least" | "at most" | undefined }
  | { exists: boolean }
  /** The response lacks a znode that only the end of this session can have deleted. */
  | { endedSession: string }
  /** The transaction with the zxid that was found has done something else. */
  | { isOtherTransaction: true }
  /** The response shows a part of this unanswered multi, which also has the `otherPart`. */
  | { partOf: OperationReference }
  | { otherPart: string; path: string }
  | { hasTransaction: true }
  | { hasStat: boolean }
  /** The path that a create returns. */
  | { created: string }
  | { data: string | null }
  | { child: string; isListed: boolean }
  /** A list of children; "distinct" stands for any list without duplicates. */
  | { children: "distinct" | readonly string[] }
  /** One operation of a multi. */
  | { op: string; path: string; result: ResponsePart };

/** How the second of two final reads differs from the first. */
export type Divergence =
  /** Null stands for success. */
  | { errors: Pair<string | null> }
  /** The children that only the first has, and those that only the second has. */
  | { lacks: readonly string[]; besides: readonly string[] }
  | { data: Pair<string | null> }
  | { lacksStat: true }
  | { stats: readonly { field: string; values: Pair<number | string> }[] };

type ContradictionDetails = {
  operation: OperationReference;
  path: string;
  expected: ResponsePart;
  found: ResponsePart;
  /** The operations from which `expected` follows. */
  given: readonly OperationReference[];
  /** The transaction from which it follows, if only a log has that. */
  logged?: Zxid | undefined;
  /** The event that shows a write without a response. */
  shownBy?: EventPlace | undefined;
};

const contradictionKinds = [
  "contradiction",
  "wrong-read",
  "wrong-write-result",
  "times-differ",
  "ignored-quota",
  "stale-acl",
  "stale-children",
  "stale-quota",
  "unlogged-write",
  "multi-without-stat",
  "exists-without-permission",
  "foreign-watch",
  "half-removed-watch",
] as const;

type Contradictions = Record<(typeof contradictionKinds)[number], ContradictionDetails>;

/** The details of findings about responses that do not fit the tree. */
export interface ReadDetails extends Contradictions {
  "stat-from-the-future": { operation: OperationReference; path: string; shown: Zxid };
  "inconsistent-stat": { operation: OperationReference; path: string; wrong: StatMisfit };
  "stale-read": { read: OperationReference; missed: WriteReference; ageMs: number; boundMs: number };
  "stale-sync-in-epoch": {
    read: OperationReference;
    missed: OperationReference;
    role?: string;
    otherServer?: string;
  };
  "stale-sync": { read: OperationReference; missed: WriteReference };
  "unwritten-data": { read: OperationReference; path: string; data?: string | null | undefined };
  "unrequested-change": { shownBy: EventPlace; zxid: Zxid; path: string; type: KindOfChange };
  "replicas-diverge": { first: OperationReference; second: OperationReference; difference: Divergence };
}

/** Their sentences. */
export const readSentences: Sentences<ReadDetails> = {
  "stat-from-the-future": ({ operation, path, shown }) =>
    `${nameOf(operation)} was answered at zxid ${formatZxid(operation.zxid)} and shows zxid ${formatZxid(shown)} on ${path}`,
  "inconsistent-stat": ({ operation, path, wrong }) =>
    `${nameOf(operation)} shows ${misfit(wrong)} of ${path}`,
  "stale-read": ({ read, missed, ageMs, boundMs }) =>
    `${nameOf(read)} misses ${nameOf(missed)}, ${outcomeOf(missed)} ${ageMs.toFixed(1)} ms before it began; ` +
    `the bound is ${boundMs} ms`,
  "stale-sync-in-epoch": ({ read, missed, role, otherServer }) => {
    const seen = `${nameOf(read)} on ${read.server || "an unknown server"} misses ${nameOf(missed)}, although both are of epoch ${epochOf(read.zxid)}`;
    if (role !== undefined)
      return `${seen}; that server's role is ${role}, so its sync must wait for that write`;
    if (otherServer === undefined) return `${seen}; it has missed that write for longer than a leader can`;
    return `${seen}; so does a read on ${otherServer}, and only one of them can lead`;
  },
  "stale-sync": ({ read, missed }) =>
    `${nameOf(read)} misses ${nameOf(missed)}, which a later leader had ${outcomeOf(missed)}`,
  "unwritten-data": ({ read, path, data }) =>
    path === read.path
      ? `${nameOf(read)} shows ${JSON.stringify(data)} in a version for which no client sent it`
      : `${nameOf(read)} shows ${path}, which no client tried to create`,
  "unrequested-change": ({ shownBy, zxid, path, type }) =>
    `${eventName(shownBy)} shows that at zxid ${formatZxid(zxid)} ${path} was ${changeNames[type]}, ` +
    "which no client requested",
  ...(Object.fromEntries(
    contradictionKinds.map((kind) => [kind, describeContradiction]),
  ) as Sentences<Contradictions>),
  "replicas-diverge": ({ first, second, difference }) =>
    `in the end ${first.server} answers ${nameOf(first)} and ${second.server} answers ${nameOf(second)}: ` +
    showDivergence(difference),
};

function describeContradiction(details: ContradictionDetails): string {
  const { operation, path, expected, found, given, logged, shownBy } = details;
  const reasons = given.map(nameOf);
  if (logged !== undefined) reasons.unshift(`the log at ${formatZxid(logged)}`);
  if (shownBy !== undefined) reasons.push(eventName(shownBy));
  const why = reasons.length === 0 ? "" : `, given ${reasons.join(" and ")}`;
  // A closeSession has no result. Its transaction names the znodes that it deletes.
  if (operation.f === "closeSession" && "field" in expected && expected.field === "ephemeralOwner")
    return `${nameOf(operation)} deleted ${path}, which has ${showPart(expected)}${why}`;
  const subject = `${nameOf(operation)} ${operation.zxid > 0 ? `at zxid ${formatZxid(operation.zxid)} answered` : "got no response, but implies"}`;
  if ("hasTransaction" in expected) return `${subject} ${showPart(found)}, but it has no such transaction`;
  // The path of a wrong outcome is that of its cause, such as the parent.
  const isPlaceClear =
    ["child", "op", "created", "partOf"].some((name) => name in found) ||
    ("outcome" in found && operation.path !== "");
  const place = path === operation.path || isPlaceClear ? "" : ` on ${path}`;
  return `${subject} ${showPart(found)}${place}; expected ${showPart("op" in expected ? expected.result : expected)}${why}`;
}

/** The caller continues with "of /path", so a phrase that ends in a clause also ends in a comma. */
function misfit(wrong: StatMisfit): string {
  if ("bytes" in wrong) return `dataLength ${wrong.dataLength} with ${wrong.bytes} bytes`;
  const children = `numChildren ${wrong.numChildren}`;
  if ("listed" in wrong) return `${children} with a list of ${wrong.listed} children`;
  if ("cversion" in wrong)
    return `cversion ${wrong.cversion} and ${children}, which no node can have together,`;
  return `${children}, though it is ephemeral,`;
}

const changeNames = {
  created: "created",
  deleted: "deleted",
  data: "given other data",
  children: "given other children",
} as const;

/** One side of a contradiction, in words. */
export function showPart(part: ResponsePart): string {
  // This test must come before that for `data`, because an outcome can have data, too.
  if ("outcome" in part) {
    const data = part.data === undefined ? "" : ` ${brief(part.data)}`;
    return `${part.outcome}${data}${part.version === undefined ? "" : ` in version ${part.version}`}`;
  }
  if ("field" in part) return showField(part.field, part.value) + (part.bound ? ` ${part.bound}` : "");
  if ("exists" in part) return part.exists ? "that the znode exists" : "that there is no such znode";
  if ("endedSession" in part)
    return `as if session ${part.endedSession} had ended, which also owns the znode`;
  if ("isOtherTransaction" in part) return "another zxid, as that transaction made no such change";
  if ("hasTransaction" in part) return "a transaction";
  if ("partOf" in part) return `as if ${nameOf(part.partOf)} had succeeded`;
  if ("otherPart" in part) return `the effect of its ${part.otherPart} ${part.path} too`;
  if ("hasStat" in part) return part.hasStat ? "a Stat" : "without a Stat";
  if ("created" in part) return part.created;
  if ("data" in part) return brief(part.data);
  if ("child" in part) return part.isListed ? `${part.child} among the children` : `no ${part.child}`;
  if ("children" in part) return part.children === "distinct" ? "each child once" : part.children.join(" ");
  return `${showPart(part.result)} for its ${part.op} ${part.path}`;
}

/** "mzxid 1:3". A zxid below 2^32 has no epoch, and is shown as a plain number. */
function showField(field: string, value: number | string): string {
  const isZxid = field.endsWith("zxid") && typeof value === "number" && value >= 2 ** 32;
  return `${field} ${isZxid ? formatZxid(value) : value}`;
}

const dataCharactersMax = 120;

function brief(data: string | null): string {
  const text = JSON.stringify(data);
  return text.length <= dataCharactersMax ? text : `${text.slice(0, dataCharactersMax)}...`;
}

const listedMax = 20;

function showDivergence(how: Divergence): string {
  if ("errors" in how)
    return `${how.errors[0] ?? "a node"} on the first, ${how.errors[1] ?? "a node"} on the second`;
  if ("data" in how) return `data ${brief(how.data[0])} on the first, ${brief(how.data[1])} on the second`;
  if ("lacksStat" in how) return "only one has a Stat";
  if ("stats" in how) {
    const shown = (side: 0 | 1): string =>
      how.stats.map(({ field, values }) => showField(field, values[side])).join(", ");
    return `${shown(0)} on the first; ${shown(1)} on the second`;
  }
  const lacks = how.lacks.length === 0 ? [] : [`lacks ${firstOf(how.lacks, listedMax)}`];
  const besides = how.besides.length === 0 ? [] : [`has ${firstOf(how.besides, listedMax)} besides`];
  return `the second ${[...lacks, ...besides].join("; ")}`;
}
