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

/** How the response to a write differs from the transaction that the replay prepares. */
export interface WriteDifference {
  readonly request: SubRequest | { readonly op: "setACL"; readonly path: string; readonly version: number };
  readonly path: string;
  /** The error of the replay's transaction, and that in the response; undefined for a success. */
  readonly predicted: ErrorCode | undefined;
  readonly actual: ErrorCode | undefined;
  /** The version in the response, if it is not the predicted one. */
  readonly version?: number | undefined;
  /** The path that a create returned. */
  readonly created?: string | undefined;
  readonly expected: ResponsePart;
  readonly found: ResponsePart;
}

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
  // `createdPath` is "" unless the step is a successful create.
  const created = step.createdPath || undefined;
  const write = { request, path: request.path, predicted, actual: step.error, created };
  if (predicted !== step.error)
    return { ...write, expected: { outcome: predicted ?? "ok" }, found: responseOf(step) };

  const mismatch = pathMismatch(body, created) ?? versionMismatch(body, step.stat?.version);
  return mismatch && { ...write, ...mismatch };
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
    const version = result?.op === "setData" ? result.stat.version : undefined;

    const mismatch =
      outcomeMismatch(predicted, actual) ?? pathMismatch(part, created) ?? versionMismatch(part, version);
    if (mismatch !== undefined) {
      const { op, path } = request;
      // This replaces `mismatch.expected` below, so that the finding names the part of the multi.
      const expected = { op, path, result: mismatch.expected };
      return { request, path, predicted, actual, created, ...mismatch, expected };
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
): (Mismatch & { readonly version: number }) | undefined {
  if (body?.type !== "setData" || version === undefined) return undefined;
  if (version === body.version) return undefined;
  return { version, ...fieldMismatch("version", body.version, version) };
}
