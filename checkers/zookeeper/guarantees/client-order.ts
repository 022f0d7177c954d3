import type { Zxid } from "../../../model/zxid.ts";
import { blameAll, unknownBlame } from "../../blame.ts";
import { GuaranteeCheck } from "../../guarantee-check.ts";
import { LaterWrites } from "../history/later-writes.ts";
import type { StepVisitor } from "../history/show-steps.ts";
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
 */
export class ClientOrderCheck {
  readonly guarantee: GuaranteeCheck = new GuaranteeCheck(
    "client-order",
    "The writes of one client take effect in the order in which it sent them.",
  );
  readonly #last = new Map<string, Step>();
  /** The acknowledged writes of sessions in which an unanswered write took effect. */
  readonly #bySession: ReadonlyMap<string, Step[]>;
  readonly #appliedWrites: readonly AppliedWrite[];

  constructor(happened: readonly AppliedWrite[]) {
    this.#appliedWrites = happened;
    this.#bySession = new Map(happened.map(({ candidate }) => [candidate.step.session, []]));
  }

  /** Receives the steps of `positioned`, in the order of their invocations. */
  readonly visit: StepVisitor = (step) => {
    if (isUnknownSession(step.session)) return;
    this.#bySession.get(step.session)?.push(step);
    const before = this.#last.get(step.session);
    if (before !== undefined) this.guarantee.checked();
    if (before !== undefined && before.zxid >= step.zxid) {
      this.guarantee.broken({
        kind: "reordered-writes",
        details: { session: step.session, first: referTo(before), second: referTo(step) },
        at: step.reply,
        with: [before.invocation, before.completion, step.invocation],
        blame: unknownBlame,
      });
    }
    this.#last.set(step.session, step);
  };

  /** Call it after all steps have been seen. */
  checkUnanswered(): void {
    const byOwner = new Map<string, LaterWrites>();
    for (const { candidate, zxid } of this.#appliedWrites) {
      const { session, invokedAt } = candidate.step;
      this.guarantee.checked();
      let writes = byOwner.get(session);
      if (writes === undefined)
        byOwner.set(session, (writes = new LaterWrites(this.#bySession.get(session) ?? [])));
      const early = writes.findOvertaking(invokedAt, zxid);
      if (early === undefined) continue;
      this.guarantee.broken({
        kind: "late-write",
        details: {
          case: "overtaken-write",
          session,
          write: referTo(candidate.step),
          zxid,
          by: referTo(early),
        },
        at: early.reply,
        with: [candidate.step.invocation, early.invocation],
        blame: blameAll([candidate.step.server]),
        zxid,
      });
    }
  }
}
