import {
  type EvidenceSource,
  type Finding,
  type FindingKind,
  sourceOf,
} from "../../../model/findings/index.ts";
import type {
  Divergence,
  ResponsePart,
  StatMisfit,
  TreeDifference,
  ValueDifference,
} from "../sentences/index.ts";

/** What a finding is about. It has no time, server, path or value, so it is the same in every run. */
export interface Subject {
  readonly title: string;
  /** The part of the tree that is wrong: a field of the Stat, "ACL", "data", "session" or `existence`. */
  readonly field?: string;
  /** The part of the tree from which the wrong result follows. */
  readonly dependsOn?: string;
}

/** Stands for a field if a znode is missing, or is there and should not be. */
const existence = "existence";

/** Every lost or surplus write changes these fields. So unrelated bugs often share them. */
export const commonFields: ReadonlySet<string> = new Set([existence, "data", "version", "mzxid", "czxid"]);

/** The details that can name a subject. Their types are the same in all kinds. */
interface SubjectDetails {
  readonly exception?: string;
  /** Where a crash has left the files: "FileTxnLog.commit before FileChannel.force". */
  readonly place?: string;
  readonly quote?: string;
  readonly invariant?: string;
  /** A refused write whose effect a response shows. */
  readonly applied?: unknown;
  readonly write?: unknown;
  readonly servers?: readonly string[];
  /** The servers that have the transactions which a log lacks. */
  readonly loggers?: readonly string[];
  readonly expected?: unknown;
  readonly found?: ResponsePart;
  readonly difference?: TreeDifference | ValueDifference | Divergence;
  readonly wrong?: StatMisfit;
}

/**
 * The subject of a finding of this check. The first case that fits decides:
 *
 *     it has a known cause      the defect             ZOOKEEPER-3023
 *     it has an exception       its class and frame    NullPointerException in Learner.syncWithLeader
 *     one without a frame       what has failed        cannot start from a snapshot: IOException
 *     it quotes a log           the line's beginning   logged "Committing zxid N but next pending"
 *     it names lost data        what is missing        transactions missing from a log
 *     it names a field          that field             wrong cversion
 *     it has a wrong outcome    the error              missing BadVersion error
 *     otherwise                 its kind               commit without quorum
 */
export function subjectOf(finding: Finding, check: string): Subject {
  const { kind, causes } = finding;
  if (causes?.[0] !== undefined) return { title: causes[0] };
  if (kind === "other") return { title: check };
  const details = (finding.details ?? {}) as SubjectDetails;
  const text = details.exception ?? details.quote;
  if (text !== undefined)
    return { title: exceptionIn(text, failedStart(kind, details)) ?? `logged "${beginningOf(text)}"` };
  if (details.applied !== undefined) return { title: "refused write took effect", field: existence };
  if (details.invariant !== undefined) return { title: details.invariant };
  if (details.loggers !== undefined) return { title: "transactions missing from a log" };

  // A write that no disk has is the lost write that responses show.
  if (details.write !== undefined && details.servers?.length === 0) return kindSubject("lost-write");
  if (details.wrong !== undefined) {
    // Either of its two values may be the wrong one.
    const [first = ""] = Object.keys(details.wrong);
    return { title: `inconsistent ${first}`, dependsOn: first };
  }

  const field = fieldOf(details);
  if (field !== undefined && !commonFields.has(field)) return { title: `wrong ${field}`, field };
  const compared = field === undefined ? outcomeSubject(details) : fieldSubject(field, sourceOf(kind));
  if (compared !== undefined && (details.found === undefined || plainComparisons.has(kind))) return compared;
  return { ...compared, ...kindSubject(kind) };
}

/** These kinds say no more about a response than its values do. The last two also guess at a cause. */
const plainComparisons: ReadonlySet<FindingKind> = new Set([
  "wrong-read",
  "wrong-write-result",
  "stale-acl",
  "stale-children",
]);

function fieldSubject(field: string, source: EvidenceSource): Subject {
  const what = field === existence ? "missing or extra znode" : `wrong ${field}`;
  return { title: `${what} ${source === "disks" ? "on disk" : "in responses"}`, field };
}

function kindSubject(kind: FindingKind): Subject {
  const title = kind.replaceAll("-", " ");
  if (kind === "version-goes-back") return { title, dependsOn: "version" };
  // A sequential znode gets its number from the cversion of its parent.
  return kind.endsWith("-sequence-number") ? { title, dependsOn: "cversion" } : { title };
}

/** The field that each error tests, in the order in which a server mostly tests them. */
const testedFields: ReadonlyMap<string, string> = new Map([
  ["NoAuth", "ACL"],
  ["NoNode", existence],
  ["BadVersion", "version"],
  ["NodeExists", existence],
  ["NotEmpty", existence],
]);

/** The first test that fails decides the outcome. So the earlier of two outcomes is at fault. */
function rankOfOutcome(outcome: string): number {
  const position = [...testedFields.keys()].indexOf(outcome);
  return position !== -1 ? position : testedFields.size + Number(outcome === "ok");
}

function outcomeSubject(details: SubjectDetails): Subject | undefined {
  const parts = partsOf(details);
  if (parts.some((part) => "created" in part))
    return { title: "wrong name of a new znode", dependsOn: "cversion" };
  const [expected, found] = parts.map((part) => ("outcome" in part ? part.outcome : undefined));
  if (expected === undefined || found === undefined) return undefined;
  const isUnexpected = rankOfOutcome(found) < rankOfOutcome(expected);
  const title = isUnexpected ? `unexpected ${found} error` : `missing ${expected} error`;
  const dependsOn = testedFields.get(isUnexpected ? found : expected);
  return dependsOn === undefined ? { title } : { title, dependsOn };
}

/** What a response should show and what it shows; for a multi, in its first wrong operation. */
function partsOf({ expected, found }: SubjectDetails): readonly ResponsePart[] {
  if (found === undefined) return [];
  return [expected as ResponsePart, found].map((part) => ("op" in part ? part.result : part));
}

function fieldOf(details: SubjectDetails): string | undefined {
  const { difference } = details;
  if (difference !== undefined) return differingField(difference);
  const [expected, found] = partsOf(details);
  if (expected === undefined || found === undefined) return undefined;
  if ("outcome" in expected && "outcome" in found) {
    if (expected.outcome === found.outcome) return expected.data === found.data ? "version" : "data";
    return [expected, found].every(({ outcome }) => showsExistence.has(outcome)) ? existence : undefined;
  }
  return fieldIn(found) ?? fieldIn(expected);
}

const showsExistence: ReadonlySet<string> = new Set(["ok", "NoNode", "NodeExists"]);

function fieldIn(part: ResponsePart): string | undefined {
  if ("field" in part) return fieldNamed(part.field);
  if ("exists" in part || "child" in part || "endedSession" in part) return existence;
  if ("children" in part) return "list of children";
  return "data" in part ? "data" : undefined;
}

function differingField(difference: TreeDifference | ValueDifference | Divergence): string | undefined {
  if ("field" in difference) return fieldNamed(difference.field);
  // "ops[1].stat.mzxid".
  if ("place" in difference)
    return fieldNamed(/(\w+)(\[\d+\])*$/.exec(difference.place)?.[1] ?? "transaction");
  if ("stats" in difference) return difference.stats[0]?.field;
  if ("data" in difference) return "data";
  return "lacksStat" in difference ? undefined : existence;
}

/** Responses, transactions and snapshots have different names for these fields. */
const commonNames: { readonly [name: string]: string } = {
  acl: "ACL",
  parentCVersion: "cversion",
  missing: existence,
  count: "number of descendants",
  "a count of results of": "number of results",
  "a count of users of": "number of users",
  "a count of created children of": "cversion",
  "a count of deleted children of": "cversion",
  "the ephemeral znode": "list of ephemeral znodes",
};

function fieldNamed(name: string): string {
  return commonNames[name] ?? name;
}

/** Undefined for a finding of any other kind. */
function failedStart(kind: FindingKind, { place }: SubjectDetails): string | undefined {
  if (kind === "restore-failed") return "cannot start from a snapshot";
  if (kind !== "crash-prevents-start") return undefined;
  return `cannot start after a crash${place === undefined ? "" : ` in ${withoutNumbers(place.split(" ")[0]!)}`}`;
}

/**
 * "EOFException in FileTxnLog.truncate". The message is left out, because it has values. A class without a
 * frame says too little, so it follows `failure`.
 */
function exceptionIn(text: string, failure: string | undefined): string | undefined {
  const [, name, rest = ""] = /\b(?:[a-z][\w$]*\.)+([\w$]*(?:Exception|Error))\b(.*)/s.exec(text) ?? [];
  const frame = / at ([A-Z][\w$]*\.[\w$<>]+)/.exec(rest)?.[1];
  if (frame !== undefined) return `${name} in ${withoutNumbers(frame)}`;
  return name === undefined || failure === undefined ? name : `${failure}: ${name}`;
}

/** The numbers of lambdas and anonymous classes can change with each build. */
function withoutNumbers(method: string): string {
  return method.replaceAll(/\$\d+/g, "");
}

const wordsMax = 6;

/** The first words of a line. A word with a digit or a slash is a value, and becomes "N". */
function beginningOf(line: string): string {
  const words = line.trim().split(/\s+/).slice(0, wordsMax);
  return words.map((word) => (/[\d/]/.test(word) ? "N" : word.slice(0, 40))).join(" ");
}
