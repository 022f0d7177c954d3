import type { OperationReference, WriteReference } from "../../../verdicts/sentences/index.ts";
import type { ZnodeCall } from "./calls.ts";

/** A call as the details of a finding name it. */
export function referTo({ kind, path, invocation, server, zxid }: ZnodeCall): OperationReference {
  return { f: kind.f, path, ...invocation.place, server, zxid };
}

/** The same for a write that may have been refused, where the sentence says how it was answered. */
export function referToWrite(call: ZnodeCall): WriteReference {
  return call.error === undefined ? referTo(call) : { ...referTo(call), error: call.error };
}
