import type { OperationReference, WriteReference } from "../../../verdicts/sentences/index.ts";
import type { Step } from "./steps.ts";

/** A step as the details of a finding name it. */
export function referTo({ kind, path, invocation, server, zxid }: Step): OperationReference {
  return { f: kind.f, path, ...invocation.place, server, zxid };
}

/** The same for a write that may have been refused, where the sentence says how it was answered. */
export function referToWrite(step: Step): WriteReference {
  return step.error === undefined ? referTo(step) : { ...referTo(step), error: step.error };
}
