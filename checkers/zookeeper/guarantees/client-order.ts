import type { Zxid } from "../../../model/zxid.ts";
import { blameAll, unknownBlame } from "../../blame.ts";
import { getOrCreate } from "../../collections.ts";
import { GuaranteeCheck } from "../../guarantee-check.ts";
import type { Verdict } from "../../verdict.ts";
import { LaterWrites } from "../history/later-writes.ts";
import { isUnknownSession, type Step } from "../history/steps.ts";
import type { UnansweredWrite } from "../replay/unanswered-writes.ts";
import { referTo } from "./describe.ts";

/** An unanswered write that took effect, with its zxid. */
export interface AppliedWrite {
  readonly candidate: UnansweredWrite;
  readonly zxid: Zxid;
}

/**
 * The writes of one client take effect in the order in which it sent them. That includes unanswered writes:
 * if one took effect, it did so before every later write of its session.
 *
 * `answeredWrites` have their own zxids, and are in the order of their invocations.
 */
export function checkClientOrder(
  answeredWrites: readonly Step[],
  appliedWrites: readonly AppliedWrite[],
): Verdict {
  const guarantee = new GuaranteeCheck(
    "client-order",
    "The writes of one client take effect in the order in which it sent them.",
  );
  checkAnswered(answeredWrites, guarantee);
  checkUnanswered(appliedWrites, answeredWrites, guarantee);
  return guarantee.verdict("a client's writes apply in the order in which it sent them", "pairs of writes");
}

/** Each answered write has a greater zxid than the previous one of its session. */
function checkAnswered(answeredWrites: readonly Step[], guarantee: GuaranteeCheck): void {
  const lastBySession = new Map<string, Step>();
  for (const step of answeredWrites) {
    if (isUnknownSession(step.session)) continue;
    const before = lastBySession.get(step.session);
    lastBySession.set(step.session, step);
    if (before === undefined) continue;

    guarantee.checked();
    if (before.zxid >= step.zxid) {
      guarantee.broken({
        kind: "reordered-writes",
        details: { session: step.session, first: referTo(before), second: referTo(step) },
        at: step.reply,
        with: [before.invocation, before.completion, step.invocation],
        blame: unknownBlame,
      });
    }
  }
}

/** No unanswered write is overtaken by an answered one that its session has sent later. */
function checkUnanswered(
  appliedWrites: readonly AppliedWrite[],
  answeredWrites: readonly Step[],
  guarantee: GuaranteeCheck,
): void {
  // Only the sessions that have an applied write are indexed.
  const answeredBySession = new Map<string, Step[]>();
  for (const { candidate } of appliedWrites) answeredBySession.set(candidate.step.session, []);
  for (const step of answeredWrites) {
    if (!isUnknownSession(step.session)) answeredBySession.get(step.session)?.push(step);
  }

  const laterBySession = new Map<string, LaterWrites>();
  for (const { candidate, zxid } of appliedWrites) {
    const { session, invokedAt } = candidate.step;
    guarantee.checked();
    const laterWrites = getOrCreate(
      laterBySession,
      session,
      () => new LaterWrites(answeredBySession.get(session) ?? []),
    );
    const overtaking = laterWrites.findOvertaking(invokedAt, zxid);
    if (overtaking === undefined) continue;
    guarantee.broken({
      kind: "late-write",
      details: {
        case: "overtaken-write",
        session,
        write: referTo(candidate.step),
        zxid,
        by: referTo(overtaking),
      },
      at: overtaking.reply,
      with: [candidate.step.invocation, overtaking.invocation],
      blame: blameAll([candidate.step.server]),
      zxid,
    });
  }
}
