import { type Zxid, formatZxid, epochOf } from "../../model/zxid.ts";
import { type EventPlace, eventName } from "../event-names.ts";
import {
  type Sentences,
  type Pair,
  type KindOfChange,
  type OperationReference,
  nameOf,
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
  /** A field of the Stat. With `isBound`, the value is an upper limit. */
  | { field: string; value: number | string; isBound?: boolean | undefined }
  | { isSessionOver: true }
  /** The path that a create returns. */
  | { created: string }
  | { data: string | null }
  /** The znode exists, in this version. */
  | { nodeVersion: number }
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
  | { stats: readonly { field: string; values: Pair<number> }[] };

/** The details of findings about responses that do not fit the tree. */
export interface ReadDetails {
  "stat-from-the-future": { operation: OperationReference; path: string; shown: Zxid };
  "inconsistent-stat": { operation: OperationReference; path: string; wrong: StatMisfit };
  "times-differ": {
    operation: OperationReference;
    path: string;
    times: { field: "ctime" | "mtime"; now: number; before: number };
  };
  "stale-read": { read: OperationReference; missed: OperationReference; ageMs: number; boundMs: number };
  "stale-sync-in-epoch": { read: OperationReference; missed: OperationReference; otherServer: string };
  "stale-sync": { read: OperationReference; missed: OperationReference };
  "unwritten-data": { read: OperationReference; path: string; data?: string | null | undefined };
  "unrequested-change": { shownBy: EventPlace; zxid: Zxid; path: string; type: KindOfChange };
  contradiction: {
    operation: OperationReference;
    path: string;
    expected: ResponsePart;
    found: ResponsePart;
    given?: OperationReference | undefined;
    /** A later read that rules out the deletion which would explain the response. */
    rival?: OperationReference | undefined;
  };
  "replicas-diverge": { first: OperationReference; second: OperationReference; difference: Divergence };
}

/** Their sentences. */
export const readSentences: Sentences<ReadDetails> = {
  "stat-from-the-future": ({ operation, path, shown }) =>
    `${nameOf(operation)} was answered at zxid ${formatZxid(operation.zxid)} and shows zxid ${formatZxid(shown)} on ${path}`,
  "inconsistent-stat": ({ operation, path, wrong }) =>
    `${nameOf(operation)} shows ${misfit(wrong)} of ${path}`,
  "times-differ": ({ operation, path, times }) =>
    `${nameOf(operation)} shows ${times.field} ${times.now} after ${times.field} ${times.before} ` +
    `of the same transaction of ${path}`,
  "stale-read": ({ read, missed, ageMs, boundMs }) =>
    `${nameOf(read)} misses ${nameOf(missed)}, acknowledged ${ageMs.toFixed(1)} ms before it began; ` +
    `the bound is ${boundMs} ms`,
  "stale-sync-in-epoch": ({ read, missed, otherServer }) =>
    `${nameOf(read)} on ${read.server} misses ${nameOf(missed)}, although both are of epoch ${epochOf(read.zxid)}; ` +
    `so does a read on ${otherServer}, and only one of them can lead`,
  "stale-sync": ({ read, missed }) =>
    `${nameOf(read)} misses ${nameOf(missed)}, which a later leader had acknowledged`,
  "unwritten-data": ({ read, path, data }) =>
    path === read.path
      ? `${nameOf(read)} shows ${JSON.stringify(data)} in a version for which no client sent it`
      : `${nameOf(read)} shows ${path}, which no client tried to create`,
  "unrequested-change": ({ shownBy, zxid, path, type }) =>
    `${eventName(shownBy)} shows that at zxid ${formatZxid(zxid)} ${path} was ${changeNames[type]}, ` +
    "which no client requested",
  contradiction: ({ operation, path, expected, found, given, rival }) =>
    `${nameOf(operation)} at zxid ${formatZxid(operation.zxid)} answered ${showPart(found)}` +
    `${path === operation.path || "child" in found ? "" : ` on ${path}`}; expected ${showPart(expected)}` +
    (given === undefined ? "" : `, given ${nameOf(given)}`) +
    (rival === undefined ? "" : `; the later ${nameOf(rival)} rules out an unseen deletion`),
  "replicas-diverge": ({ first, second, difference }) =>
    `in the end ${first.server} answers ${nameOf(first)} and ${second.server} answers ${nameOf(second)}: ` +
    showDivergence(difference),
};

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

function showPart(part: ResponsePart): string {
  // This test must come before that for `data`, because an outcome can have data, too.
  if ("outcome" in part) {
    const data = part.data === undefined ? "" : ` ${JSON.stringify(part.data)}`;
    return `${part.outcome}${data}${part.version === undefined ? "" : ` in version ${part.version}`}`;
  }
  if ("field" in part) return showField(part.field, part.value) + (part.isBound === true ? " at most" : "");
  if ("isSessionOver" in part) return "SessionExpired, as the session has ended";
  if ("created" in part) return part.created;
  if ("data" in part) return JSON.stringify(part.data);
  if ("nodeVersion" in part) return `a node in version ${part.nodeVersion}`;
  if ("child" in part) return part.isListed ? `${part.child} among the children` : `no ${part.child}`;
  if ("children" in part) return part.children === "distinct" ? "each child once" : part.children.join(" ");
  return `${part.op} ${part.path} in the multi: ${showPart(part.result)}`;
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
