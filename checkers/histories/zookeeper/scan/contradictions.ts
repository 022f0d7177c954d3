import type { FindingKind } from "../../../../model/findings/index.ts";
import { blameOneOf, unknownBlame } from "../../../verdicts/blame.ts";
import type { BrokenGuarantee } from "../../../verdicts/guarantee-check.ts";
import { EventReference, type RecordedEvents } from "../../../verdicts/recorded-events.ts";
import type { ResponsePart } from "../../../verdicts/sentences/index.ts";
import { referTo } from "../history/describe.ts";
import type { ZnodeCall } from "../history/calls.ts";
import type { Provenance } from "./znode.ts";

/** How a response differs from what is known of a znode. */
export interface Mismatch {
  readonly path: string;
  readonly expected: ResponsePart;
  readonly found: ResponsePart;
  /** Absent if the response contradicts itself or its request. */
  readonly source?: Provenance | undefined;
  /** By default, a wrong read or a wrong result of a write. */
  readonly kind?: FindingKind | undefined;
}

/** A response, and the events that it contradicts. */
export interface Contradiction extends Mismatch {
  readonly call: ZnodeCall;
  /** For a placed write: the index of the event that shows that it succeeded. */
  readonly shownAt?: number | undefined;
  /** The later response that may be the wrong one instead: `keptBy`, unless another server confirms it. */
  readonly rival?: ZnodeCall | undefined;
  /** The unanswered multi of which the response shows only a part. */
  readonly tornMulti?: ZnodeCall;
  /** True for a write whose transaction is in the log. */
  readonly isLogged?: boolean;
}

export function reportContradiction(contradiction: Contradiction, events: RecordedEvents): BrokenGuarantee {
  const {
    call,
    path,
    expected,
    found,
    shownAt,
    rival,
    source: { write, witness, keptBy } = {},
  } = contradiction;
  const others = [...new Set([write?.call, witness, keptBy])].filter(
    (other): other is ZnodeCall => other !== undefined && other !== call,
  );
  const proof = write?.shownAt === undefined ? undefined : new EventReference(events, write.shownAt);
  // A response from which the tree has learnt may be the wrong one.
  const suspects = [call, witness, rival, proof?.read()].filter((each) => each !== undefined);
  // The leader decides the outcome of a write, and a history need not say who led. Its server adds the Stat.
  const isOfServer =
    !call.isWrite || (contradiction.isLogged === true && ("field" in found || "hasStat" in found));
  return {
    kind: contradiction.kind ?? (call.isWrite ? "wrong-write-result" : "wrong-read"),
    details: {
      case: "contradiction",
      operation: referTo(call),
      path,
      expected,
      found,
      given: others.map(referTo),
      logged: write?.call === undefined && proof === undefined ? write?.zxid : undefined,
      shownBy: proof?.place,
    },
    at: shownAt === undefined ? (call.completion ?? call.invocation) : new EventReference(events, shownAt),
    with: [
      call.invocation,
      contradiction.tornMulti?.invocation,
      proof,
      ...others.flatMap(({ invocation, completion }) => [invocation, completion]),
    ],
    blame: isOfServer ? blameOneOf(suspects.map(({ server }) => server)) : unknownBlame,
    path,
  };
}
