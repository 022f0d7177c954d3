import {
  type Divergence,
  fileName,
  type OperationReference,
  type RecordReference,
  type ResponsePart,
  showPart,
  type StatMisfit,
  type TreeDifference,
  type ValueDifference,
} from "../../../../checkers/verdicts/sentences/index.ts";
import type { Finding } from "../../../../model/findings/index.ts";
import { fieldsOf } from "../../../../model/index.ts";
import type { Json } from "../../../../model/json.ts";
import { formatZxid } from "../../../../model/zxid.ts";
import { type Field, partsOf, resultFields, showValue } from "./event-words.ts";
import type { ProofStep } from "./proof.ts";

/** The values that a finding has compared, side by side. */
export interface Comparison {
  /** What the values belong to: a znode, a session or a transaction. "" if the sentence says enough. */
  readonly subject: string;
  /** "Expected" and "Observed", or two servers of which either may be wrong. */
  readonly sides: readonly string[];
  readonly rows: readonly ComparedField[];
  /** The other fields of the observed response. The check says nothing about them. */
  readonly rest: readonly Field[];
}

interface ComparedField {
  readonly field: string;
  /** One for each side. */
  readonly values: readonly string[];
  readonly differs: boolean;
}

type Pair<Value> = readonly [Value, Value];

/** The details that hold a comparison. Their types are the same in all kinds. */
interface ComparedDetails {
  readonly operation?: OperationReference;
  readonly path?: string;
  readonly expected?: ResponsePart | number | string;
  readonly found?: ResponsePart;
  readonly wrong?: StatMisfit;
  readonly difference?: TreeDifference | ValueDifference | Divergence;
  readonly first?: OperationReference;
  readonly second?: OperationReference;
  readonly logged?: { readonly zxid: number };
  readonly server?: string;
  readonly servers?: readonly string[];
  readonly digests?: Pair<string>;
  readonly one?: RecordReference | string;
  readonly other?: RecordReference;
  readonly epoch?: number;
  readonly mode?: string;
}

const expectedAndObserved = ["Expected", "Observed"];

/** Undefined for a finding that has compared no values. `steps` are those of its proof. */
export function comparisonOf(finding: Finding, steps: readonly ProofStep[]): Comparison | undefined {
  const details = (finding.details ?? {}) as ComparedDetails;
  const { expected, found, wrong, difference, digests, servers = [], one, other } = details;
  if (typeof expected === "object" && found !== undefined) return ofResponse(expected, found, details, steps);
  if (wrong !== undefined) {
    const rows = Object.entries(wrong).map(([field, value]) => ({ ...row(field, value), differs: true }));
    return withRest({ subject: details.path ?? "", sides: ["Observed"], rows, rest: [] }, details, steps);
  }
  if (difference !== undefined) {
    if ("on" in difference) return ofTrees(difference, details);
    return "place" in difference
      ? ofTransaction(difference, details)
      : ofReplicas(difference, details, steps);
  }
  if (digests !== undefined) {
    return { subject: "", sides: servers, rows: [row("digest", ...digests)], rest: [] };
  }
  if (typeof one === "object" && other !== undefined) {
    const fields = ["type", "subject", "session", "cxid"] as const;
    const rows = fields.map((field) => row(field, one[field], other[field]));
    return ifDifferent({ subject: `transaction ${formatZxid(one.zxid)}`, sides: servers, rows, rest: [] });
  }
  // A message has one value that the model computes, too.
  const sent = (["epoch", "mode"] as const).find((field) => details[field] !== undefined);
  if (sent === undefined || expected === undefined || typeof expected === "object") return undefined;
  return ifDifferent({
    subject: "",
    sides: expectedAndObserved,
    rows: [row(sent, expected, details[sent])],
    rest: [],
  });
}

/** The difference may be in a value that the details lack. A table of equal values would then mislead. */
function ifDifferent(comparison: Comparison): Comparison | undefined {
  return comparison.rows.some(({ differs }) => differs) ? comparison : undefined;
}

function row(field: string, ...values: readonly (Json | undefined)[]): ComparedField {
  return textRow(field, ...values.map((value) => showValue(field, value)));
}

function textRow(field: string, ...values: readonly string[]): ComparedField {
  return { field, values, differs: new Set(values).size > 1 };
}

function ofResponse(
  expected: ResponsePart,
  found: ResponsePart,
  details: ComparedDetails,
  steps: readonly ProofStep[],
): Comparison | undefined {
  // Here the response is not wrong in itself. The log lacks its transaction.
  if ("hasTransaction" in expected) return undefined;
  const subject = "op" in found ? `${found.op} ${found.path}` : (details.path ?? "");
  const [left, right] = [expected, found].map((part) => ("op" in part ? part.result : part));
  const comparison = { subject, sides: expectedAndObserved, rows: responseRows(left!, right!), rest: [] };
  return withRest(comparison, "op" in found ? { ...details, path: found.path } : details, steps);
}

function responseRows(expected: ResponsePart, found: ResponsePart): readonly ComparedField[] {
  const wanted = new Map(fieldsOfPart(expected));
  const rows = fieldsOfPart(found).flatMap(([field, value]) =>
    wanted.has(field) ? [textRow(field, wanted.get(field)!, value)] : [],
  );
  const areComparable = rows.some(({ differs }) => differs);
  return areComparable ? rows : [textRow("response", showPart(expected), showPart(found))];
}

/** None for a part that only words can describe. */
function fieldsOfPart(part: ResponsePart): readonly Field[] {
  if ("field" in part) {
    // The names of counts are made to stand before a path: "a count of created children of".
    const field = part.field.replace(/^a count of (.*) of$/, "$1");
    const value = showValue(field, part.value);
    return [[field, part.bound === undefined ? value : `${part.bound} ${value}`]];
  }
  if ("exists" in part) return [["znode", presence(part.exists)]];
  if ("hasStat" in part) return [["Stat", presence(part.hasStat)]];
  if ("child" in part) return [[`child ${fileName(part.child)}`, part.isListed ? "listed" : "not listed"]];
  if ("created" in part) return [["path", part.created]];
  if ("children" in part) return [["children", showPart(part)]];
  if (!("outcome" in part || "data" in part)) return [];
  return Object.entries(part).flatMap(([field, value]): readonly Field[] =>
    value === undefined ? [] : [[field, showValue(field, value)]],
  );
}

function presence(isPresent: boolean): string {
  return isPresent ? "present" : "missing";
}

/** Adds the fields of the response that the rows do not show. */
function withRest(comparison: Comparison, details: ComparedDetails, steps: readonly ProofStep[]): Comparison {
  const isShown = ([name, value]: Field): boolean =>
    comparison.rows.some(
      ({ field, values }) => field === (name === "error" ? "outcome" : name) && values.at(-1) === value,
    );
  const results = resultsOf(details.operation, details.path, steps);
  // A multi can have several operations on one znode. The wrong one has the observed value.
  const fields = results.find((each) => each.some(isShown)) ?? (results.length === 1 ? results[0]! : []);
  return { ...comparison, rest: fields.filter((field) => !isShown(field)) };
}

/** The fields of an operation's response; for a multi, those of each of its operations on `path`. */
function resultsOf(
  operation: OperationReference | undefined,
  path: string | undefined,
  steps: readonly ProofStep[],
): readonly (readonly Field[])[] {
  const [request, response] = steps.find(({ events }) => events[0]!.index === operation?.index)?.events ?? [];
  if (request === undefined || response === undefined) return [];
  const { value, stat } = response;
  const result = stat === undefined ? value : { ...fieldsOf(value), stat: { ...stat } };
  const parts = partsOf(response)?.filter((part) =>
    [part.request, part.result].some((each) => fieldsOf(each)["path"] === path),
  );
  return (parts ?? [{ request: request.value, result }]).map(resultFields);
}

/** The trees that zabcheck computes itself, by their names in a `TreeDifference`. */
const references: ReadonlyMap<string, string> = new Map([
  ["log", "from the log"],
  ["the model", "from the model"],
]);

function ofTrees(difference: TreeDifference, { server }: ComparedDetails): Comparison {
  const subject = difference.field === "session" ? `session ${difference.session}` : difference.path;
  const rows = treeRows(difference);
  const { on } = difference;
  const reference = on.findIndex((name) => references.has(name));
  if (reference === -1) return { subject, sides: on, rows, rest: [] };
  const observed = on[1 - reference] === "snapshot" ? `in the snapshot of ${server}` : `on ${server}`;
  return {
    subject,
    sides: [`Expected ${references.get(on[reference]!)}`, `Observed ${observed}`],
    rows: rows.map((each) => (reference === 0 ? each : { ...each, values: each.values.toReversed() })),
    rest: [],
  };
}

function treeRows(difference: TreeDifference): readonly ComparedField[] {
  switch (difference.field) {
    case "missing":
      return [textRow("znode", `created by ${formatZxid(difference.created)}`, presence(false))];
    case "session":
      return [
        textRow("session", ...difference.values.map((ms) => (ms === null ? "closed" : `timeout ${ms} ms`))),
      ];
    case "data":
      return [row("data", ...difference.values), row("mzxid", ...difference.written)];
    default:
      return [row(difference.field, ...difference.values)];
  }
}

function ofTransaction(difference: ValueDifference, { logged }: ComparedDetails): Comparison {
  const subject = logged === undefined ? "" : `transaction ${formatZxid(logged.zxid)}`;
  return { subject, sides: expectedAndObserved, rows: [valueRow(difference)], rest: [] };
}

function valueRow(difference: ValueDifference): ComparedField {
  const { place } = difference;
  if ("length" in difference) return row(`number of ${place}`, difference.expectedLength, difference.length);
  if ("missing" in difference) return textRow(place, `with ${difference.missing}`, "without it");
  if ("extra" in difference) return textRow(place, "without it", `with ${difference.extra}`);
  if ("hasDuplicate" in difference) return textRow(place, "each once", "a duplicate");
  return row(place, difference.expected, difference.found);
}

/** Two final reads. The fields in which they agree follow those in which they differ. */
function ofReplicas(
  difference: Divergence,
  details: ComparedDetails,
  steps: readonly ProofStep[],
): Comparison {
  const { first, second } = details;
  const [left = [], right = []] = [first, second].map((read) => resultsOf(read, read?.path, steps)[0]);
  const rows = replicaRows(
    difference,
    left.some(([name]) => name === "czxid"),
  );
  const others = new Map(right);
  const otherRows = left
    .filter(([name]) => name !== "children" && others.has(name) && !rows.some(({ field }) => field === name))
    .map(([name, value]) => textRow(name, value, others.get(name)!));
  return {
    subject: first?.path ?? "",
    sides: [first?.server || "The first read", second?.server || "The second read"],
    rows: [...rows, ...otherRows].sort((a, b) => Number(b.differs) - Number(a.differs)),
    rest: [],
  };
}

/** A stored finding keeps only the beginning of a long list, so its length says nothing. */
const childrenMax = 10;

function replicaRows(difference: Divergence, hasFirstStat: boolean): readonly ComparedField[] {
  if ("errors" in difference) return [row("outcome", ...difference.errors.map((error) => error ?? "ok"))];
  if ("data" in difference) return [row("data", ...difference.data)];
  if ("stats" in difference) return difference.stats.map(({ field, values }) => row(field, ...values));
  if ("lacksStat" in difference) return [textRow("Stat", presence(hasFirstStat), presence(!hasFirstStat))];
  const list = (names: readonly string[]): string =>
    names.slice(0, childrenMax).join(", ") + (names.length > childrenMax ? " and more" : "") || "none";
  return [textRow("children only here", list(difference.lacks), list(difference.besides))];
}
