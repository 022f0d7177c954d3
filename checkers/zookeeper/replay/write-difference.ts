import type {
  ErrorCode,
  SubRequest,
  SubResult,
  TransactionBody,
  WriteRequest,
} from "../../../model/sequential/znodes/index.ts";
import type { ResponsePart } from "../../sentences/index.ts";
import type { Step } from "../history/steps.ts";
import { type Mismatch, fieldMismatch, responseOf } from "./differences.ts";

/**
 * How the response to a write differs from the transaction that the replay prepares. For example, the tree
 * has /a in version 3, and a setData returns version 6. Both succeed, so `predicted` and `actual` are
 * undefined, and `version` is 6. The finding says that version 4 was `expected`, and 6 was `found`.
 */
export interface WriteDifference {
  /** The write, or the first part of a multi that differs. */
  readonly request: SubRequest | { readonly op: "setACL"; readonly path: string; readonly version: number };
  readonly path: string;

  // The repairs (repairs.ts) choose by these fields what to insert or to learn.
  /** The error of the replay's transaction; undefined for a success. */
  readonly predicted: ErrorCode | undefined;
  /** The error in the response; undefined for a success. */
  readonly actual: ErrorCode | undefined;
  /** The version in the response. It is present only if the version is what differs. */
  readonly version?: number | undefined;
  /** The path that a successful create returned, whether or not the path is what differs. */
  readonly created?: string | undefined;

  // If no repair helps, the finding shows these two.
  readonly expected: ResponsePart;
  readonly found: ResponsePart;
}

/** The first thing that differs, with the `version` of a `WriteDifference`. */
type WriteMismatch = Mismatch & { readonly version?: number };

/**
 * Compares the response to a write with `body`, the transaction that a leader would make of the request on
 * the replayed tree: first the outcome, then the created path or the new version. Undefined if they agree.
 */
export function writeDifference(
  step: Step,
  request: WriteRequest,
  body: TransactionBody,
): WriteDifference | undefined {
  if (request.op === "multi") return multiDifference(step, request.operations, body);
  if (request.op === "reconfig" || request.op === "closeSession") return undefined;

  const predicted = body.type === "error" ? body.error : undefined;
  const actual = step.error;
  // `createdPath` is "" unless the step is a successful create.
  const created = step.createdPath === "" ? undefined : step.createdPath;
  const mismatch: WriteMismatch | undefined =
    predicted === actual
      ? (pathMismatch(body, created) ?? versionMismatch(body, step.stat?.version))
      : { expected: { outcome: predicted ?? "ok" }, found: responseOf(step) };
  if (mismatch === undefined) return undefined;

  const { version, expected, found } = mismatch;
  return { request, path: request.path, predicted, actual, version, created, expected, found };
}

/** Compares each part in the same way. */
function multiDifference(
  step: Step,
  operations: readonly SubRequest[],
  body: TransactionBody,
): WriteDifference | undefined {
  if (body.type !== "multi") return undefined;
  const { results } = step;
  for (const [index, request] of operations.entries()) {
    const part = body.transactions[index];
    const result = results?.[index];
    const predicted = part?.type === "error" ? part.error : undefined;
    // Without results, it is unknown which part failed. The multi's error then counts for the predicted part.
    const actual = results === undefined && predicted !== undefined ? step.error : errorOf(result);
    const created = result?.op === "create" ? result.path : undefined;
    const seenVersion = result?.op === "setData" ? result.stat.version : undefined;

    const mismatch: WriteMismatch | undefined =
      outcomeMismatch(predicted, actual) ?? pathMismatch(part, created) ?? versionMismatch(part, seenVersion);
    if (mismatch !== undefined) {
      const { op, path } = request;
      const { version, found } = mismatch;
      // The finding must name the part of the multi.
      const expected = { op, path, result: mismatch.expected };
      return { request, path, predicted, actual, version, created, expected, found };
    }
    // Both fail at this part, so the later ones were not executed.
    if (predicted !== undefined) return undefined;
  }
  return undefined;
}

/** In a failed multi, even the parts before the failing one have an error result, with the code "ok". */
function errorOf(result: SubResult | undefined): ErrorCode | undefined {
  return result?.op === "error" && result.error !== "ok" ? result.error : undefined;
}

function outcomeMismatch(
  predicted: ErrorCode | undefined,
  actual: ErrorCode | undefined,
): Mismatch | undefined {
  if (predicted === actual) return undefined;
  return { expected: { outcome: predicted ?? "ok" }, found: { outcome: actual ?? "ok" } };
}

function pathMismatch(body: TransactionBody | undefined, created: string | undefined): Mismatch | undefined {
  if (body === undefined || created === undefined) return undefined;
  if (!("path" in body) || body.path === created) return undefined;
  return { expected: { created: body.path }, found: { created } };
}

function versionMismatch(
  body: TransactionBody | undefined,
  version: number | undefined,
): WriteMismatch | undefined {
  if (body?.type !== "setData" || version === undefined) return undefined;
  if (version === body.version) return undefined;
  return { version, ...fieldMismatch("version", body.version, version) };
}
