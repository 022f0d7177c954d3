import { unknownBlame } from "../../../verdicts/blame.ts";
import { GuaranteeCheck } from "../../../verdicts/guarantee-check.ts";
import type { StepVisitor } from "../history/step-lists.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import type { WritesByZxid } from "../history/writes-by-zxid.ts";
import { referTo, referToWrite } from "../history/describe.ts";
import type { Verdict } from "../../../verdicts/verdict.ts";
import { type StatVisitor, forEachStat } from "../history/for-each-stat.ts";
import type { Step } from "../history/steps.ts";

/**
 * Writes take effect in real-time order: a write that began after another was acknowledged has a greater
 * zxid, and no two writes have the same one. The visitor receives the history's `writesWithZxid`, in the
 * order of their invocations.
 */
export function writeOrderVisitor(
  { newestReplies }: Pick<ZookeeperHistory, "newestReplies">,
  acknowledgedZxid: WritesByZxid,
  guarantee: GuaranteeCheck,
): StepVisitor {
  const newestBefore = newestReplies.writes.cursor();
  return (step) => {
    const before = newestBefore(step.invokedAt);
    if (before !== undefined && before.zxid >= step.zxid) {
      guarantee.broken({
        kind: "write-against-real-time",
        details: { write: referToWrite(step), earlier: referToWrite(before) },
        at: step.reply,
        with: [before.invocation, before.completion, step.invocation],
        blame: unknownBlame,
      });
    }
    const other = acknowledgedZxid.at(step.zxid);
    if (other !== undefined && other !== step) {
      // Of two writes at one zxid, `acknowledgedZxid` has the one that was answered later.
      guarantee.broken({
        kind: "repeated-zxid",
        details: { write: referToWrite(step), other: referToWrite(other) },
        at: other.reply,
        with: [step.invocation, other.invocation, step.reply],
        blame: unknownBlame,
      });
    }
  };
}

/**
 * Nothing is read before it is written: no reply shows a zxid above its own, and no write gets a zxid that a
 * reply had reached before the write began.
 */
export class FutureCheck {
  readonly #guarantee = new GuaranteeCheck(
    "never-from-the-future",
    "No response shows a write that had not happened yet.",
  );
  readonly #newestReadBefore: (index: number) => Step | undefined;

  constructor({ newestReplies }: Pick<ZookeeperHistory, "newestReplies">) {
    this.#newestReadBefore = newestReplies.reads.cursor();
  }

  readonly visit: StepVisitor = (step) => {
    if (!step.isAnswered || step.zxid <= 0) return;
    if (step.hasOwnZxid) this.#checkWrite(step);
    forEachStat(step, this.#checkStat);
  };

  #checkWrite(write: Step): void {
    const read = this.#newestReadBefore(write.invokedAt);
    this.#guarantee.checked();
    if (read === undefined || read.zxid < write.zxid) return;
    this.#guarantee.broken({
      kind: "write-behind-read",
      details: { read: referTo(read), write: referTo(write) },
      at: write.reply,
      with: [read.invocation, read.completion, write.invocation],
      blame: unknownBlame,
    });
  }

  readonly #checkStat: StatVisitor = (path, { czxid, mzxid, pzxid }, step) => {
    this.#guarantee.checked();
    if (mzxid <= step.zxid && pzxid <= step.zxid && czxid <= step.zxid) return;
    this.#guarantee.broken({
      kind: "stat-from-the-future",
      details: { operation: referTo(step), path, shown: Math.max(czxid, mzxid, pzxid) },
      at: step.reply,
      with: [step.invocation],
      path,
    });
  };

  verdict(): Verdict {
    return this.#guarantee.verdict("nothing is read before it is written", "responses");
  }
}
