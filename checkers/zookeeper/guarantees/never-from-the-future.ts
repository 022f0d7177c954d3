import { unknownBlame } from "../../blame.ts";
import { GuaranteeCheck } from "../../guarantee-check.ts";
import type { Verdict } from "../../verdict.ts";
import { type StatVisitor, forEachStat } from "../history/for-each-stat.ts";
import type { StepVisitor } from "../history/show-steps.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import { referTo } from "./describe.ts";

/**
 * Nothing is read before it is written: no reply shows a zxid above its own, and no write gets a zxid that a
 * reply had reached before the write began.
 */
export class FutureCheck {
  readonly guarantee: GuaranteeCheck = new GuaranteeCheck(
    "never-from-the-future",
    "No response shows a write that had not happened yet.",
  );
  /** Receives all steps in the order of their invocations. */
  readonly visit: StepVisitor;

  constructor({ newestReplies }: Pick<ZookeeperHistory, "newestReplies">) {
    const { guarantee } = this;
    const checkStat: StatVisitor = (path, { czxid, mzxid, pzxid }, step) => {
      guarantee.checked();
      if (mzxid <= step.zxid && pzxid <= step.zxid && czxid <= step.zxid) return;
      guarantee.broken({
        kind: "stat-from-the-future",
        details: { operation: referTo(step), path, shown: Math.max(czxid, mzxid, pzxid) },
        at: step.reply,
        with: [step.invocation],
        path,
      });
    };
    const newestBefore = newestReplies.reads.cursor();
    this.visit = (step) => {
      if (!step.isAnswered || step.zxid <= 0) return;
      if (step.hasOwnZxid) {
        const reader = newestBefore(step.invokedAt);
        guarantee.checked();
        if (reader !== undefined && reader.zxid >= step.zxid) {
          guarantee.broken({
            kind: "write-behind-read",
            details: { read: referTo(reader), write: referTo(step) },
            at: step.reply,
            with: [reader.invocation, reader.completion, step.invocation],
            blame: unknownBlame,
          });
        }
      }
      forEachStat(step, checkStat);
    };
  }

  verdict(): Verdict {
    return this.guarantee.verdict("nothing is read before it is written", "responses");
  }
}
